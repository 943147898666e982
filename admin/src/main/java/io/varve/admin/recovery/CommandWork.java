// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.CommandFailure;
import io.varve.broker.feature.restore.TopicRestoreJob;
import io.varve.broker.feature.restore.TopicRestoreView.Outcome;
import io.varve.broker.feature.restore.TopicRestoreView.Preview;
import io.varve.broker.feature.status.RetentionRoutes;
import io.varve.broker.feature.status.RetentionRoutes.RetentionState;
import io.varve.broker.metadata.TopicToRestore;
import io.varve.broker.metadata.TopicsToRestore;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.manifest.hold.TopicHold;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.retention.RetentionForecast;
import io.varve.recovery.topic.RestoredTopic;
import io.varve.recovery.topic.TopicLoan;
import io.varve.recovery.topic.TopicRequest;
import io.varve.recovery.topic.TopicRestore;
import io.varve.recovery.topic.TopicRestorePlan;
import io.varve.recovery.topic.TopicSource;
import io.varve.recovery.topic.TopicTarget;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes topics into the bucket of a running cluster from this machine, and tells the cluster of
/// them. Owner: one thread.
public final class CommandWork implements TopicWork, AutoCloseable {
    private static final String WRITER = "varve recover run";

    private final Buckets buckets;
    private final TopicRun cluster;
    private final TopicRequest request;
    private final Consumer<String> progress;
    private final boolean borrows;
    private final InstantSource clock;
    private @Nullable TopicRestoreJob job;

    /// @param target the cluster's own; is `source` for a copy within it
    public record Buckets(ObjectStore source, ObjectStore target, boolean same) {}

    /// @param buckets are closed with this
    /// @param borrows otherwise the records are copied
    CommandWork(
            Buckets buckets,
            TopicRun cluster,
            TopicRequest request,
            Consumer<String> progress,
            boolean borrows,
            InstantSource clock) {
        this.clock = clock;
        this.borrows = borrows;
        this.buckets = buckets;
        this.cluster = cluster;
        this.request = request;
        this.progress = progress;
    }

    @Override
    public Preview plan() throws CommandFailure {
        Optional<RetentionState> retention =
                cluster.broker().find(RetentionRoutes.PATH, RetentionState.class);
        try {
            requireOwnBucket();
            TopicRestorePlan plan =
                    buckets.same()
                            ? TopicRestorePlan.of(buckets.source(), request)
                            : TopicRestorePlan.across(buckets.source(), buckets.target(), request);
            TopicRestoreJob planned =
                    new TopicRestoreJob(
                            cluster.name(),
                            plan,
                            buckets.source(),
                            cluster.info().generation(),
                            retention.map(RetentionState::topicDefaults).orElse(Map.of()));
            Preview preview = planned.preview(clock.millis());
            List<String> held =
                    preview.retention().stream()
                            .filter(RetentionForecast::isHeld)
                            .map(RetentionForecast::topic)
                            .toList();
            if (!held.isEmpty()
                    && retention.filter(state -> state.olderBrokers().isEmpty()).isEmpty()) {
                throw new CommandFailure(
                        new Failure(
                                "retention would delete restored records at once, and brokers of an earlier version cannot hold it",
                                "topics=" + held,
                                "upgrade all brokers of the running cluster first"));
            }
            tell(planned.trial(), true);
            job = planned;
            return preview;
        } catch (RecoveryException | VersionTooNewException | IOException e) {
            throw failure(e);
        }
    }

    private void requireOwnBucket() throws CommandFailure, IOException {
        Optional<String> found =
                ClusterFiles.identity(buckets.target()).map(ClusterIdentity::clusterId);
        if (!found.equals(Optional.of(cluster.info().clusterId()))) {
            throw new CommandFailure(
                    new Failure(
                            "bucket of another cluster than the one that runs",
                            "bucket="
                                    + buckets.target().url()
                                    + ", clusterId="
                                    + found.orElse("none")
                                    + ", running="
                                    + cluster.info().clusterId(),
                            "give --target-bucket"));
        }
    }

    @Override
    public Outcome run() throws CommandFailure {
        TopicRestoreJob planned = Objects.requireNonNull(job);
        try {
            List<RestoredTopic> written =
                    borrows
                            ? new TopicLoan(buckets.target(), WRITER, clock, new SecureRandom())
                                    .run(planned.targets())
                            : copy(planned);
            Outcome outcome = planned.outcome(written, !borrows);
            tell(planned.opening(written, outcome), false);
            if (!borrows) {
                var _ =
                        buckets.target()
                                .delete(
                                        written.stream()
                                                .map(topic -> TopicHold.firstKey(topic.id()))
                                                .toList());
            }
            return outcome;
        } catch (RecoveryException | VersionTooNewException | IOException e) {
            throw failure(e);
        }
    }

    private List<RestoredTopic> copy(TopicRestoreJob planned)
            throws IOException, RecoveryException {
        Path temporary = Files.createTempDirectory("varve-recover-");
        try {
            var settings = new TopicRestore.Settings(temporary, TopicRestore.SEGMENT_BYTES, WRITER);
            TopicRestore restore =
                    new TopicRestore(
                            buckets.source(),
                            buckets.target(),
                            settings,
                            clock,
                            new SecureRandom(),
                            progress::accept);
            List<RestoredTopic> written = new ArrayList<>();
            for (Map.Entry<TopicTarget, TopicSource> topic : planned.targets().entrySet()) {
                written.add(
                        restore.run(
                                topic.getValue(), restore.begin(topic.getValue(), topic.getKey())));
            }
            return written;
        } finally {
            Files.deleteIfExists(temporary);
        }
    }

    /// Earlier versions take one topic at a time.
    private void tell(TopicsToRestore topics, boolean checkOnly) throws CommandFailure {
        if (cluster.upgraded()) {
            cluster.broker().post(cluster.path() + "/open?check=" + checkOnly, topics.toJson());
            return;
        }
        for (TopicToRestore topic : topics.topics()) {
            cluster.broker()
                    .post(
                            "/api/v1/topics/"
                                    + URLEncoder.encode(topic.name(), StandardCharsets.UTF_8)
                                    + "/restore?check="
                                    + checkOnly,
                            topic.toJson());
        }
    }

    private CommandFailure failure(Exception e) {
        String from = ": --bucket=" + buckets.source().url();
        return new CommandFailure(
                e instanceof IOException
                        ? "cannot recover topics "
                                + request.choice().names()
                                + ", nothing that was there is changed; run it again, it goes on where it was"
                                + from
                                + ", target="
                                + buckets.target().url()
                                + ": "
                                + e.getMessage()
                        : e.getMessage() + from,
                e);
    }

    @Override
    public void close() {
        buckets.source().close();
        if (!buckets.same()) {
            buckets.target().close();
        }
    }
}
