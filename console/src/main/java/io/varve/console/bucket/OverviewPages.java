// SPDX-License-Identifier: Apache-2.0
package io.varve.console.bucket;

import io.varve.admin.CommandFailure;
import io.varve.admin.archive.ArchiveLag;
import io.varve.admin.bucket.BucketSight;
import io.varve.admin.cluster.Attempt;
import io.varve.admin.cluster.Survey;
import io.varve.admin.inside.InnerCluster;
import io.varve.admin.topics.TopicFigures;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.console.site.Job;
import io.varve.console.site.Paging;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.audit.AuditSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// The bucket's first page: archive lag, size and cost. Thread-safe.
public record OverviewPages(Site site, Usage usage, Checks checks) {
    private static final Duration NORMAL_LAG_MIN = Duration.ofSeconds(30);

    /// A journal is begun once in each interval.
    private static final int NORMAL_LAG_INTERVALS = 3;

    private static final Duration FLUSH_SHOWN = Duration.ofSeconds(30);

    /// @param verdicts the worst first
    /// @param lag null without a broker
    /// @param records by topic, as the page of topics has them; empty without a broker
    /// @param audit null when there is none, or it is not read yet
    /// @param reading whether a figure is about to change
    /// @param jobs the visitor's that run, and a flush that has just ended
    public record Page(
            Header header,
            List<Verdict> verdicts,
            @Nullable ArchiveLag lag,
            Usage.View usage,
            Map<String, TopicFigures.Figures> records,
            Paging paging,
            String search,
            @Nullable AuditSummary audit,
            boolean reading,
            List<Job.View> jobs) {}

    List<Route> routes() {
        return List.of(
                site.page("/bucket", visit -> visit.render("bucket/overview", page(visit))),
                site.form(
                        "/bucket/usage",
                        visit -> {
                            var _ = measure(visit);
                            return visit.done("/bucket", "");
                        }),
                site.get("/api/v1/bucket/archive", this::lag)
                        .describe(
                                "The archive lag of all shards, failing jobs and paused topics",
                                ArchiveLag.class),
                site.get("/api/v1/bucket/usage", this::size)
                        .describe(
                                "Bytes and dollars by kind and by topic; lists the bucket when the last listing is old",
                                Usage.View.class,
                                "search: part of a topic's name",
                                BucketSection.OFFSET,
                                BucketSection.LIMIT),
                site.post("/api/v1/bucket/usage", this::measure)
                        .describe(
                                "Begin a new listing for the bytes and dollars", Usage.View.class));
    }

    private ArchiveLag lag(Visit visit) throws CommandFailure, InterruptedException {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        return new BucketSight(visit.user()).of(ArchiveLag.of(visit.cluster()));
    }

    private Usage.View size(Visit visit) throws CommandFailure {
        visit.user().requireOnCluster(AclOperation.DESCRIBE);
        usage.fetched().refresh();
        return usage.view(visit, usage.fetched().await(BucketSection.API_WAIT));
    }

    private Usage.View measure(Visit visit) throws CommandFailure {
        visit.user().requireOnCluster(AclOperation.ALTER);
        usage.fetched().outdate();
        usage.fetched().refresh();
        return usage.view(visit, usage.fetched().now());
    }

    private Page page(Visit visit) throws CommandFailure, InterruptedException {
        Header header = Header.of(site, visit);
        List<Job.View> jobs = jobs(visit.user());
        // A page that is left open polls, but makes no requests to the bucket.
        if (!visit.isPart()) {
            usage.fetched().refresh();
            checks.stored().refresh();
        }
        ArchiveLag lag = header.hasBroker() ? lag(visit) : null;
        Usage.View size = usage.view(visit, usage.fetched().await(BucketSection.PAGE_WAIT));
        var stored = checks.stored().await(BucketSection.PAGE_WAIT.dividedBy(2));
        AuditSummary audit = checks.last(stored).map(AuditSummary::of).orElse(null);
        List<Verdict> verdicts = new ArrayList<>();
        if (lag != null) {
            verdicts.add(Verdict.of(lag, normalLagMs()));
        }
        if (audit != null) {
            verdicts.add(Verdict.of(audit));
        }
        if (stored.problem() != null) {
            verdicts.add(new Verdict("warn", "The last audit cannot be read from the bucket."));
        } else if (audit == null) {
            verdicts.add(
                    new Verdict(
                            "",
                            stored.value() == null
                                    ? "Reading the last audit…"
                                    : "The bucket has no audit yet."));
        }
        return new Page(
                header,
                Verdict.worstFirst(verdicts),
                lag,
                size,
                header.hasBroker() ? records(visit) : Map.of(),
                Paging.of(visit, size.topicCount()),
                visit.parameter("search").orElse(""),
                audit,
                stored.reading() || size.listedSoFar() != null,
                jobs);
    }

    private static Map<String, TopicFigures.Figures> records(Visit visit)
            throws CommandFailure, InterruptedException {
        InnerCluster cluster = visit.cluster();
        return Attempt.begin(Survey.PAGE_LIMIT, () -> TopicFigures.all(cluster))
                .find()
                .map(TopicFigures::topics)
                .orElse(List.of())
                .stream()
                .collect(
                        Collectors.toMap(
                                TopicFigures.TopicRow::topic, TopicFigures.TopicRow::figures));
    }

    private long normalLagMs() {
        return Math.max(
                NORMAL_LAG_MIN.toMillis(),
                NORMAL_LAG_INTERVALS * site.broker().orElseThrow().config().archive().intervalMs());
    }

    private List<Job.View> jobs(HttpUser user) {
        Instant recent = site.clock().instant().minus(FLUSH_SHOWN);
        return Stream.concat(
                        site
                                .jobs()
                                .newest(user, ArchiveActions.FLUSH)
                                .map(Job::view)
                                .filter(job ->
                                        job.endedAt() == null
                                                || Instant.parse(job.endedAt()).isAfter(recent))
                                .stream(),
                        site
                                .jobs()
                                .newest(user, Checks.KIND)
                                .map(Job::view)
                                .filter(Job.View::running)
                                .stream())
                .toList();
    }
}
