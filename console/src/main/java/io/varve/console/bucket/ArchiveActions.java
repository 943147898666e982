// SPDX-License-Identifier: Apache-2.0
package io.varve.console.bucket;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.archive.Flush;
import io.varve.admin.archive.Pause;
import io.varve.admin.inside.InnerCluster;
import io.varve.broker.feature.archive.ArchiveRoutes;
import io.varve.broker.http.AdminView.Flushed;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.console.site.Job;
import io.varve.console.site.Jobs;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// Flush, pause and resume. They need a broker. Thread-safe.
public record ArchiveActions(Site site, Usage usage) {
    static final Jobs.Kind FLUSH = new Jobs.Kind("flush", 1);

    private static final String TOPICS = "topics: names, with commas between them";
    private static final int NAMED_MAX = 3;

    /// @param noTick why a restore would lack the newest transactions and group offsets; null when
    ///   it would not
    public record FlushResult(int partitions, @Nullable String noTick) {}

    /// @param warning what a pause can cost; null after a resume
    public record PauseResult(List<String> topics, boolean paused, @Nullable String warning) {}

    List<Route> routes() {
        return List.of(
                site.form(
                        "/bucket/flush",
                        visit -> {
                            var _ = flush(visit);
                            return visit.done("/bucket", "");
                        }),
                site.form("/bucket/pause", visit -> done(visit, set(visit, true))),
                site.form("/bucket/resume", visit -> done(visit, set(visit, false))),
                site.post("/api/v1/bucket/flush", this::flush)
                        .describe(
                                "Start a flush on all brokers, as a job",
                                Job.View.class,
                                "topic: only this one",
                                "segments: true writes segments too"),
                site.post("/api/v1/bucket/pause", visit -> set(visit, true))
                        .describe(
                                "Write no new segments of topics",
                                PauseResult.class,
                                TOPICS,
                                "all: true pauses all topics that exist now"),
                site.post("/api/v1/bucket/resume", visit -> set(visit, false))
                        .describe(
                                "Write segments of topics again",
                                PauseResult.class,
                                TOPICS,
                                "all: true resumes all paused topics"));
    }

    private Job.View flush(Visit visit) throws CommandFailure, InterruptedException {
        HttpUser user = visit.user();
        user.requireOnCluster(AclOperation.ALTER);
        String topic = visit.parameter("topic").orElse(null);
        boolean segments = visit.flag("segments");
        if (topic != null) {
            Cluster cluster = visit.cluster();
            var _ =
                    cluster.ask(
                            "cannot flush",
                            topic,
                            cluster.admin().describeTopics(List.of(topic)).allTopicNames());
        }
        return site.jobs()
                .start(
                        user,
                        FLUSH,
                        topic == null ? "Flush" : "Flush of " + topic,
                        job -> {
                            job.report(new Job.Step("Waiting for the bucket"));
                            try (InnerCluster cluster = site.open(user)) {
                                Flushed flushed = new Flush(cluster, topic, segments).run();
                                usage.fetched().outdate();
                                return new FlushResult(
                                        flushed.partitions().size(), flushed.noTick());
                            }
                        })
                .view();
    }

    private static PauseResult set(Visit visit, boolean paused)
            throws CommandFailure, InterruptedException {
        List<String> names =
                Arrays.stream(visit.parameter("topics").orElse("").split("[,;\\s]+", -1))
                        .filter(name -> !name.isEmpty())
                        .toList();
        boolean all = visit.flag("all");
        if (names.isEmpty() != all) {
            throw new CommandFailure(
                    new Failure("nothing was changed", "either name topics, or choose all"));
        }
        if (all && !paused) {
            names =
                    visit.cluster()
                            .brokers()
                            .getFirst()
                            .get(ArchiveRoutes.PAUSED, ArchiveRoutes.PausedTopics.class)
                            .topics();
            if (names.isEmpty()) {
                return new PauseResult(names, false, null);
            }
        }
        return new PauseResult(
                Pause.set(visit.cluster(), names, paused).topics(),
                paused,
                paused ? Pause.WARNING : null);
    }

    private static HttpAnswer done(Visit visit, PauseResult result) {
        int count = result.topics().size();
        String which =
                count == 0 || count > NAMED_MAX
                        ? Show.count(count, "topic")
                        : String.join(", ", result.topics());
        return visit.done("/bucket", (result.paused() ? "Paused " : "Resumed ") + which + ".");
    }
}
