// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.read.BatchReads;
import io.varve.broker.read.ReadOutcome;
import io.varve.broker.shard.LinkedLog;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.metadata.LinkAccidents;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.state.EpochStart;
import io.varve.objectstore.Causes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One linked partition while this broker leads it. Begins a [FetchRun] at the source's leader, and
/// a new one after each failure on either side.
///
/// Owner: the link's fetcher; [#lag] is for all threads.
final class LinkedPartition {
    private static final Logger LOG = LoggerFactory.getLogger(LinkedPartition.class);

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long PAUSE_MAX_NS = TimeUnit.SECONDS.toNanos(2);
    private static final Continuation EMPTY_COPY = new Continuation(0, -1, null);

    final FetchParts parts;
    final FetchParts.Led led;
    final TopicPartition name;
    final SourceLag lag = new SourceLag();

    private LinkedTopic topic;
    private LinkAccidents stored = LinkAccidents.NONE;
    private boolean fetching;
    private @Nullable FetchRun run;
    private long notBeforeNs;
    private long pauseNs = PAUSE_NS;

    /// The version of the source's metadata that was known at the last failure.
    private OptionalInt staleVersion = OptionalInt.empty();

    private OptionalLong shortSinceNs = OptionalLong.empty();
    private @Nullable LinkAccidents news;
    private CompletableFuture<?> appended = CompletableFuture.completedFuture(true);
    private CompletableFuture<Continuation> copy = CompletableFuture.completedFuture(EMPTY_COPY);

    LinkedPartition(FetchParts parts, FetchParts.Led led, LinkedTopic topic) {
        this.parts = parts;
        this.led = led;
        this.topic = topic;
        name = new TopicPartition(topic.sourceTopic(), led.view().id().partition());
        notBeforeNs = parts.nowNs();
    }

    /// Takes what this cluster's metadata says.
    void update(LinkedTopic row, LinkAccidents accidents, boolean paused) {
        topic = row;
        stored = accidents;
        boolean next = !paused && row.state().fetches() && accidents.stop().isEmpty();
        if (next != fetching) {
            fetching = next;
            endRun();
            notBeforeNs = parts.nowNs();
            lag.setFetching(next, notBeforeNs);
        }
    }

    LinkedTopic topic() {
        return topic;
    }

    LinkAccidents stored() {
        return stored;
    }

    boolean isFetching() {
        return fetching;
    }

    boolean isCurrent(FetchRun asking) {
        return asking.equals(run);
    }

    /// The run that may send a request now, if any.
    ///
    /// @param reads bounds the reads of last batches, which may go to the bucket
    @Nullable FetchRun ready(SourceMetadata source, Semaphore reads, long nowNs) {
        if (run != null) {
            run.settle(source);
        }
        if (!fetching || news != null || nowNs - notBeforeNs < 0) {
            return null;
        } else if (run == null && appended.isDone() && knowsCopy(reads)) {
            begin(source);
        }
        return run;
    }

    /// No run begins without the copy's last batch, unless that is deleted.
    private boolean knowsCopy(Semaphore reads) {
        PartitionView view = led.view();
        long end = view.highWatermark();
        if (copy.state() == Future.State.SUCCESS && copy.resultNow().endOffset() != end) {
            boolean isCold = end <= view.hotStart();
            if (isCold && !reads.tryAcquire()) {
                return false;
            }
            List<EpochStart> epochs = view.epochs();
            int epoch = epochs.isEmpty() ? -1 : epochs.getLast().epoch();
            copy =
                    batchAt(end - 1)
                            .whenComplete((_, _) -> reads.release(isCold ? 1 : 0))
                            .thenApply(bytes ->
                                    new Continuation(
                                            end, epoch, Continuation.LastBatch.firstIn(bytes)));
        }
        if (copy.state() == Future.State.FAILED) {
            fail(
                    new Accident(
                            Accident.Kind.COPY_UNREADABLE,
                            "cannot read the copy's last batch to compare it with the source: "
                                    + where()
                                    + ", error="
                                    + Causes.of(copy.exceptionNow())
                                    + "; the link goes on when the bucket answers, or after `varve bucket repair`"),
                    true);
            copy = CompletableFuture.completedFuture(EMPTY_COPY);
            return false;
        }
        return copy.state() == Future.State.SUCCESS;
    }

    /// No bytes if the log does not have that offset.
    private CompletableFuture<ByteBuffer> batchAt(long offset) {
        return parts.logs()
                .reader()
                .read(led.view(), offset, 1, false, true)
                .thenCompose(outcome ->
                        switch (outcome) {
                            case ReadOutcome.Ready ready -> BatchReads.inMemory(ready.records());
                            case ReadOutcome.Failed failed ->
                                    CompletableFuture.failedFuture(
                                            new IOException(failed.message()));
                            case ReadOutcome.AtEnd _, ReadOutcome.OutOfRange _ ->
                                    CompletableFuture.completedFuture(ByteBuffer.allocate(0));
                        });
    }

    private void begin(SourceMetadata source) {
        if (staleVersion.isEmpty()) {
            staleVersion = OptionalInt.of(source.updateVersion());
            source.requestUpdate(false);
        }
        if (source.updateVersion() == staleVersion.getAsInt()) {
            return;
        }
        SourceMetadata.Leader leader = source.leader(name).orElse(null);
        if (leader == null) {
            refused(source.whyNoLeader(name.topic()));
        } else if (!topic.sourceId().equals(Uuid.ZERO_UUID)
                && !leader.topicId().equals(Uuid.ZERO_UUID)
                && !leader.topicId().equals(topic.sourceId())) {
            refused(Errors.INCONSISTENT_TOPIC_ID);
        } else {
            var log =
                    new LinkedLog(
                            led.shard(),
                            led.view(),
                            parts.logs().rules().apply(name.topic()),
                            parts.clock());
            if (log.endOffset() == copy.join().endOffset()) {
                run = new FetchRun(this, leader, log, copy.join(), shortSinceNs.isPresent());
            }
        }
    }

    void endRun() {
        if (run != null) {
            appended = run.appended();
        }
        run = null;
        staleVersion = OptionalInt.empty();
    }

    /// The source answered with an error.
    void refused(Errors error) {
        switch (error) {
            case TOPIC_AUTHORIZATION_FAILED ->
                    fail(
                            new Accident(
                                    Accident.Kind.NOT_AUTHORIZED,
                                    "the link's user may not read a topic at the source: topic="
                                            + name.topic()
                                            + "; give it the right Read there, and the link goes on"),
                            true);
            case UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, INCONSISTENT_TOPIC_ID ->
                    fail(
                            new Accident(
                                    Accident.Kind.TOPIC_MISSING,
                                    "the source does not have the linked topic: topic="
                                            + name.topic()
                                            + ", error="
                                            + error
                                            + "; check whether it was deleted there"),
                            false);
            case CORRUPT_MESSAGE -> fail(corrupt(error.message()), true);
            default ->
                    fail(
                            new Accident(
                                    Accident.Kind.UNREACHABLE,
                                    "the source does not serve a partition: "
                                            + where()
                                            + ", error="
                                            + error
                                            + "; check its leader there, and that the brokers here reach its advertised address"),
                            false);
        }
    }

    Accident corrupt(String error) {
        return new Accident(
                Accident.Kind.CORRUPT_BATCH,
                "the source sends a damaged batch: "
                        + where()
                        + ", copyEnd="
                        + led.view().highWatermark()
                        + ", error="
                        + error
                        + "; let another replica lead there, or delete its records up to that batch");
    }

    /// @param isUrgent it will not pass by itself
    void fail(Accident accident, boolean isUrgent) {
        if (lag.failed(accident, isUrgent)) {
            LOG.warn(
                    "linked partition does not follow: link={}, {}",
                    topic.link(),
                    accident.message());
        }
        endRun();
        pause(isUrgent ? PAUSE_MAX_NS : pauseNs);
        pauseNs = Math.min(PAUSE_MAX_NS, 2 * pauseNs);
    }

    void pause(long forNs) {
        notBeforeNs = parts.nowNs() + forNs;
    }

    /// Batches were applied, or none is missing.
    void well() {
        pauseNs = PAUSE_NS;
        shortSinceNs = OptionalLong.empty();
        lag.well(parts.nowNs());
    }

    /// The source's log ends before the copy, although its epochs do not say so. A former leader
    /// may answer so for a moment.
    void sourceIsShort() {
        long sinceNs = shortSinceNs.orElse(parts.nowNs());
        shortSinceNs = OptionalLong.of(sinceNs);
        if (parts.nowNs() - sinceNs < SourceLag.PATIENCE_NS) {
            refused(Errors.OFFSET_OUT_OF_RANGE);
        } else {
            truncated("its log ends before the copy's");
        }
    }

    void truncated(String evidence) {
        stop(
                Accident.Kind.LOG_TRUNCATED,
                "the source has lost records that were copied, as after an unclean election: "
                        + where()
                        + ", copyEnd="
                        + led.view().highWatermark()
                        + ", "
                        + evidence
                        + "; the copy keeps them and follows no more. "
                        + FollowedTopics.waysOn(topic));
    }

    /// Nothing more is fetched once this is on record.
    void stop(Accident.Kind kind, String message) {
        LOG.warn("linked partition is stopped: link={}, {}", topic.link(), message);
        // Status shows it once it is on record, so that a `resume` after that finds it.
        fail(new Accident(kind, message), false);
        pause(PAUSE_MAX_NS);
        news =
                LinkAccidents.NONE.with(
                        new LinkAccidents.Stop(kind.name(), message, led.view().highWatermark()));
    }

    /// Nothing is fetched after the gap until it is on record.
    void missed(long baseOffset, long endOffset) {
        var gap = new LinkAccidents.Gap(baseOffset, endOffset, parts.clock().millis());
        if (!stored.with(gap).equals(stored)) {
            LOG.warn(
                    "linked partition has a gap: link={}, {}",
                    topic.link(),
                    gap.message(name.topic(), name.partition()));
            news = LinkAccidents.NONE.with(gap);
        }
    }

    /// What must be put on record.
    @Nullable LinkAccidents news() {
        return news;
    }

    void recorded() {
        news = null;
    }

    String where() {
        return "topic=" + name.topic() + ", partition=" + name.partition();
    }
}
