// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.restore.RestoreReview;
import io.varve.broker.feature.restore.ReviewedRestoreRoutes;
import io.varve.broker.feature.restore.TopicRestoreView;
import io.varve.recovery.Failure;
import io.varve.recovery.topic.TopicRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/// A restore of topics whose plan a person reads first, in another request than the one that runs
/// it. The broker plans again for the run, and refuses unless that plan is the one that was read.
/// Owner: one thread.
public final class ReviewedRestore {
    private final Cluster cluster;

    /// @param groupsWithMembers their members will join again
    /// @param warnings about the plan's making
    public record Plan(
            RestoreReview review, List<String> groupsWithMembers, List<String> warnings) {
        /// The topics that it deletes.
        public List<String> replaced() {
            return review.topics().stream()
                    .filter(topic -> topic.replacesTopicId() != null)
                    .map(RestoreReview.Topic::topic)
                    .toList();
        }

        /// What a run needs of it, however many partitions it has.
        public Approved approved(TopicRequest request) {
            return new Approved(request, review.fingerprint(), warnings.isEmpty());
        }
    }

    /// A plan that somebody has agreed to.
    ///
    /// @param flushed whether it knew the newest records
    public record Approved(TopicRequest request, String fingerprint, boolean flushed) {}

    /// A restore whose topics are open, and that nobody has finished. It may still be running.
    ///
    /// @param groups that were to get offsets
    public record Unfinished(String run, List<String> topics, List<String> groups) {}

    /// The steps of a run, in their order.
    public enum Step {
        FLUSH,
        RESTORE,
        GROUPS
    }

    public ReviewedRestore(Cluster cluster) {
        this.cluster = cluster;
    }

    /// Changes nothing but the bucket's age: it flushes first.
    public Plan plan(TopicRequest request) throws CommandFailure {
        List<String> warnings = new ArrayList<>();
        TopicRun run = new TopicRun(cluster, "review", warnings::add);
        run.flush(request);
        RestoreReview review =
                run.broker().post(ReviewedRestoreRoutes.REVIEW_PATH, request, RestoreReview.class);
        return new Plan(review, new GroupCommits(cluster).withMembers(groupsOf(review)), warnings);
    }

    private static List<String> groupsOf(RestoreReview review) {
        return review.groups().stream().map(RestoreReview.GroupOffset::group).distinct().toList();
    }

    /// @throws CommandFailure of the kind `UNAVAILABLE` when the topics may be open all the same;
    ///   [#unfinished] then lists the restore
    public TopicsRestored run(Approved plan, Consumer<Step> progress) throws CommandFailure {
        TopicRequest request = plan.request();
        List<String> warnings = new ArrayList<>();
        TopicRun run =
                new TopicRun(cluster, UUID.randomUUID().toString().replace("-", ""), warnings::add);
        progress.accept(Step.FLUSH);
        run.flush(request);
        if (plan.flushed() && !warnings.isEmpty()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "nothing was restored, because " + warnings.getFirst(), "plan again"));
        }
        progress.accept(Step.RESTORE);
        TopicRestoreView.Outcome outcome =
                run.broker()
                        .post(
                                ReviewedRestoreRoutes.RUN_PATH
                                        + "?run="
                                        + run.name()
                                        + "&fingerprint="
                                        + plan.fingerprint(),
                                request,
                                TopicRestoreView.Outcome.class);
        progress.accept(Step.GROUPS);
        try {
            return run.finish(outcome);
        } catch (CommandFailure e) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure(
                            "the topics are open, but the restore is not finished: "
                                    + e.getMessage(),
                            "continue it"));
        }
    }

    /// Those of commands too, for an hour.
    public List<Unfinished> unfinished() throws CommandFailure {
        return outcomes().entrySet().stream()
                .map(run ->
                        new Unfinished(
                                run.getKey(),
                                run.getValue().topics().stream()
                                        .map(TopicRestoreView.Topic::topic)
                                        .toList(),
                                List.copyOf(run.getValue().groups().keySet())))
                .toList();
    }

    /// Sets the offsets of all groups of an unfinished restore.
    public TopicsRestored proceed(String run) throws CommandFailure {
        return new TopicRun(cluster, run, _ -> {}).finish(outcome(run));
    }

    /// Forgets an unfinished restore. Its topics stay, and its groups keep the offsets that they
    /// have.
    public void dismiss(String run) throws CommandFailure {
        var _ = outcome(run);
        new TopicRun(cluster, run, _ -> {}).forget();
    }

    private TopicRestoreView.Outcome outcome(String run) throws CommandFailure {
        return Optional.ofNullable(outcomes().get(run))
                .orElseThrow(() ->
                        new CommandFailure(
                                CommandFailure.Kind.NOT_FOUND,
                                new Failure(
                                        "no such unfinished restore",
                                        "run=" + run,
                                        "it was finished, or is older than an hour")));
    }

    private Map<String, TopicRestoreView.Outcome> outcomes() throws CommandFailure {
        return cluster.brokers()
                .getFirst()
                .get(ReviewedRestoreRoutes.PATH, ReviewedRestoreRoutes.Unfinished.class)
                .runs();
    }
}
