// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import io.varve.admin.CommandFailure;
import io.varve.admin.inside.InnerCluster;
import io.varve.admin.recovery.ReviewedRestore;
import io.varve.admin.recovery.TopicsRestored;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.console.site.Job;
import io.varve.console.site.Problem;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.topic.TopicRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// Plans a restore of topics, and offers to run it. Thread-safe.
public final class TopicRestorePages {
    private static final String BESIDE = "-restored";
    private static final Map<ReviewedRestore.Step, String> STEPS =
            Map.of(
                    ReviewedRestore.Step.FLUSH, "Writing the newest records to the bucket",
                    ReviewedRestore.Step.RESTORE, "Checking the plan, and opening the topics",
                    ReviewedRestore.Step.GROUPS, "Setting the offsets of groups");

    private final Site site;
    private final BucketReads reads;
    private final Plans plans;

    /// Which topics are to come back, and how.
    ///
    /// @param topics each a name or `NAME.ID`
    /// @param at, point neither: the newest state
    /// @param undelete topics that exist are not meant
    /// @param as the new name, in which `{topic}` stands for each topic's own
    /// @param inPlace a topic that has the name now is deleted
    public record Wish(
            List<String> topics,
            @Nullable String at,
            @Nullable String point,
            @Nullable Boolean undelete,
            @Nullable String as,
            @Nullable Boolean inPlace,
            @Nullable Boolean withGroups,
            @Nullable Long offsetGap) {}

    /// @param offer null when something is lost, so that the plan cannot be run
    public record Planned(ReviewedRestore.Plan plan, Plans.@Nullable Offer offer) {}

    /// @param as the new name that the form suggests or was given
    /// @param planned null when there is a problem
    public record Page(
            String title,
            When when,
            TopicRequest request,
            String as,
            @Nullable Planned planned,
            @Nullable Problem problem) {}

    TopicRestorePages(Site site, BucketReads reads, Plans plans) {
        this.site = site;
        this.reads = reads;
        this.plans = plans;
    }

    List<Route> routes() {
        return List.of(
                site.page("/recovery/topics", this::page),
                site.form("/recovery/undelete", this::undelete),
                site.post(
                                "/api/v1/recovery/topics/plan",
                                visit -> {
                                    visit.user().requireOnCluster(AclOperation.ALTER);
                                    return plan(
                                            visit, request(visit.body(Wish.class)), "/recovery");
                                })
                        .describe(
                                "Plans a restore or an undelete of topics; changes nothing",
                                Planned.class)
                        .taking(Wish.class));
    }

    private TopicRequest request(Wish wish) throws CommandFailure {
        if (wish.topics() == null
                || wish.topics().isEmpty()
                || wish.topics().stream().anyMatch(Objects::isNull)) {
            throw new CommandFailure(
                    new Failure("no topics are named", "give topics, as a list of names"));
        }
        String as = Objects.requireNonNullElse(wish.as(), TopicRequest.Naming.TOPIC);
        if (wish.topics().size() > 1 && !as.contains(TopicRequest.Naming.TOPIC)) {
            throw new CommandFailure(
                    new Failure(
                            "several topics cannot get one name",
                            "write " + TopicRequest.Naming.TOPIC + BESIDE));
        }
        return TopicRequest.of(
                new TopicRequest.Choice(wish.topics(), isSet(wish.undelete())),
                When.of(wish.at(), wish.point(), site).moment(),
                new TopicRequest.Naming(as, isSet(wish.inPlace())),
                isSet(wish.withGroups()),
                Objects.requireNonNullElse(wish.offsetGap(), 0L));
    }

    private static boolean isSet(@Nullable Boolean option) {
        return Objects.requireNonNullElse(option, false);
    }

    private HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.ALTER);
        List<String> topics = MomentPages.chosen(visit, "topic");
        When when = When.of(visit, site);
        boolean beside = visit.flag("beside");
        String as =
                visit.parameter("as")
                        .orElse(
                                (topics.size() == 1
                                                ? withoutId(topics.getFirst())
                                                : TopicRequest.Naming.TOPIC)
                                        + BESIDE);
        TopicRequest request =
                request(
                        new Wish(
                                topics,
                                when.at() == null ? null : when.at().toString(),
                                when.point(),
                                visit.flag("undelete"),
                                beside ? as : null,
                                !beside,
                                visit.flag("groups"),
                                visit.number("gap", 0, RecoveryOptions.OFFSET_GAP_MAX, 0)));
        if (!Loading.waits(visit)) {
            return new Loading(title(request), null, "Making the plan. Nothing is changed")
                    .render(visit);
        }
        try {
            return visit.render(
                    "recovery/topics",
                    new Page(
                            title(request),
                            when,
                            request,
                            as,
                            plan(visit, request, visit.query().target()),
                            null));
        } catch (CommandFailure e) {
            // The place of a refusal is only the console's own broker.
            Problem problem =
                    e.kind() == CommandFailure.Kind.CONFLICT
                            ? new Problem(
                                    e.kind().status(),
                                    e.failure().what(),
                                    e.failure().remedy(),
                                    e.details())
                            : Problem.of(e);
            return visit.render(
                    "recovery/topics", new Page(title(request), when, request, as, null, problem));
        }
    }

    private static String withoutId(String name) {
        return name.replaceFirst("(?<=.)\\.[\\w-]{22}$", "");
    }

    private static String title(TopicRequest request) {
        List<String> names = request.choice().names();
        return request.choice().deletedOnly()
                ? "Undelete " + named(names.stream().map(TopicRestorePages::withoutId).toList())
                : "Restore " + named(names);
    }

    private static String named(List<String> topics) {
        return topics.size() == 1 ? topics.getFirst() : topics.size() + " topics";
    }

    private Planned plan(Visit visit, TopicRequest request, String page)
            throws CommandFailure, InterruptedException {
        ReviewedRestore.Plan plan =
                reads.alone(() -> new ReviewedRestore(visit.cluster()).plan(request));
        if (!plan.review().lost().isEmpty()) {
            return new Planned(plan, null);
        }

        ReviewedRestore.Approved approved = plan.approved(request);
        return new Planned(
                plan,
                plans.offer(
                        visit.user(),
                        plan.replaced().isEmpty() ? null : named(plan.replaced()),
                        List.of(),
                        new Plans.Order(
                                title(request), page, (user, job) -> run(approved, user, job))));
    }

    private TopicsRestored run(ReviewedRestore.Approved plan, HttpUser user, Job job)
            throws CommandFailure, InterruptedException {
        job.report(new Job.Step("Waiting for other plans to end"));
        return reads.alone(() -> {
            try (InnerCluster cluster = site.open(user)) {
                return new ReviewedRestore(cluster)
                        .run(
                                plan,
                                step ->
                                        job.report(
                                                new Job.Step(
                                                        STEPS.getOrDefault(step, ""),
                                                        List.of(ReviewedRestore.Step.values())
                                                                        .indexOf(step)
                                                                + 1,
                                                        STEPS.size() + 1)));
            }
        });
    }

    /// Replaces nothing, and so asks nothing.
    private HttpAnswer undelete(Visit visit) throws CommandFailure {
        TopicRequest request =
                request(
                        new Wish(
                                List.of(visit.required("topic")),
                                null,
                                null,
                                true,
                                visit.parameter("as").orElse(null),
                                false,
                                visit.flag("groups"),
                                null));
        return RunPages.shown(
                visit,
                plans.startAtOnce(
                        visit.user(),
                        title(request),
                        (user, job) -> {
                            job.report(new Job.Step("Making the plan"));
                            ReviewedRestore.Plan plan =
                                    reads.alone(() -> {
                                        try (InnerCluster cluster = site.open(user)) {
                                            return new ReviewedRestore(cluster).plan(request);
                                        }
                                    });
                            return run(plan.approved(request), user, job);
                        }));
    }
}
