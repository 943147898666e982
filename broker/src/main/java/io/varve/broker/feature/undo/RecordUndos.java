// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.undo;

import io.varve.broker.cluster.PlanMeter;
import io.varve.broker.cluster.Ticks;
import io.varve.broker.http.HttpUser;
import io.varve.broker.metadata.Capabilities;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.metadata.UndoChanges;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.TickFinder;
import io.varve.recovery.topic.TopicRestore;
import io.varve.recovery.undo.Front;
import io.varve.recovery.undo.PutBackPlan;
import io.varve.recovery.undo.StretchPlan;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Plans an undo from the cluster's bucket, and carries it out. One at a time, because a plan holds
/// the indexes of journals. An undo goes on when its command is killed. Thread-safe; it blocks.
public final class RecordUndos {
    private static final Logger LOG = LoggerFactory.getLogger(RecordUndos.class);
    private static final Duration TICK_LIMIT = Duration.ofSeconds(30);
    private static final Duration TURN_LIMIT = Duration.ofMinutes(5);

    /// A plan may take about what the memory budget leaves.
    private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory() / 3;

    /// A deletion reaches the bucket within seconds.
    private static final Duration SETTLED = Duration.ofDays(1);

    private final ObjectStore store;
    private final ClusterMetadata metadata;
    private final TopicPolicies policies;
    private final Ticks ticks;
    private final UndoCalls calls;
    private final InstantSource clock;
    private final ReentrantLock turn = new ReentrantLock();

    RecordUndos(
            ObjectStore store,
            ClusterMetadata metadata,
            TopicPolicies policies,
            Ticks ticks,
            UndoCalls calls,
            InstantSource clock) {
        this.store = store;
        this.metadata = metadata;
        this.policies = policies;
        this.ticks = ticks;
        this.calls = calls;
        this.clock = clock;
    }

    /// @param runs false to plan only
    /// @throws RecoveryException it is refused, and no reader sees a change
    /// @throws IOException the outcome is unknown; asking again is safe
    UndoReport undo(UndoRequest request, HttpUser user, boolean runs)
            throws RecoveryException, IOException, InterruptedException {
        MetadataImage image = metadata.image();
        List<TopicImage> topics = UndoTopics.of(image, request, user);
        ApiError older = Capabilities.RECORD_UNDO.checkCluster(image);
        if (older.isFailure()) {
            throw new RecoveryException(Failure.received(older.messageWithFallback()));
        }
        if (!turn.tryLock(TURN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("this broker is busy with another undo");
        }
        try {
            tick("the bucket lacks the newest records");
            UndoReport report =
                    switch (request.kind()) {
                        case PUT_BACK -> putBack(request, topics, runs);
                        case LEAVE_OUT -> leaveOut(request, topics, runs);
                        case TAKE_BACK -> takeBack(request, topics, runs);
                    };
            if (runs) {
                LOG.info(
                        "records undone: kind={}, topics={}, offsets={}, by={}",
                        request.kind(),
                        request.topics(),
                        report.offsets(),
                        user);
                tick("the undo is done, but a restore of the cluster would lack it");
            }
            return report;
        } catch (PlanMeter.TooLarge e) {
            throw new RecoveryException(
                    new Failure(
                            String.valueOf(e.getMessage()),
                            "choose a time closer to the mistake, or restore with --as NEW"));
        } catch (ObjectStoreException.NotFound e) {
            throw TopicRestore.gone(e);
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        } finally {
            turn.unlock();
        }
    }

    private void tick(String otherwise) throws IOException, InterruptedException {
        Optional<String> why = ticks.takeNow(TICK_LIMIT);
        if (why.isPresent()) {
            throw new IOException(otherwise + ": " + why.get());
        }
    }

    private ObjectStore readOnce() {
        return new ReadOnce(store, HEAP_BYTES / 8);
    }

    private static ObjectStore metered(ObjectStore bucket) {
        return new PlanMeter(bucket, HEAP_BYTES - HEAP_BYTES / 8);
    }

    private static UndoReport.Cut cut(TickFinder finder, UndoRequest.When when)
            throws RecoveryException, ObjectStoreException {
        Moment.Exact tick = finder.find(when.moment());
        return new UndoReport.Cut(finder.timeMsOf(tick), tick.generation(), tick.metadataEnd());
    }

    /// @throws RecoveryException also when it is not after `from`
    private static UndoReport.Cut cutAfter(
            TickFinder finder, UndoReport.Cut from, UndoRequest.When when)
            throws RecoveryException, ObjectStoreException {
        UndoReport.Cut until = cut(finder, when);
        if (until.timeMs() <= from.timeMs()) {
            throw new RecoveryException(
                    new Failure(
                            "no cut lies between the two times: the first means "
                                    + Instant.ofEpochMilli(from.timeMs())
                                    + ", the second "
                                    + Instant.ofEpochMilli(until.timeMs()),
                            "give a later time to --until"));
        }
        return until;
    }

    private static Set<Uuid> ids(List<TopicImage> topics) {
        return topics.stream().map(TopicImage::id).collect(Collectors.toSet());
    }

    private UndoReport.Topic row(TopicImage topic, LongStream offsets) {
        LongSummaryStatistics changed = offsets.filter(count -> count > 0).summaryStatistics();
        return new UndoReport.Topic(
                topic.name(),
                topic.id().toString(),
                (int) changed.getCount(),
                changed.getSum(),
                policies.policy(topic.name()).compact());
    }

    private UndoReport putBack(UndoRequest request, List<TopicImage> topics, boolean runs)
            throws RecoveryException, IOException {
        ObjectStore bucket = readOnce();
        TickFinder finder = new TickFinder(bucket);
        UndoReport.Cut from = cut(finder, request.from());
        UndoRequest.When end = request.until();
        UndoReport.Cut until =
                end == null
                        ? null
                        : end.equals(request.from()) ? from : cutAfter(finder, from, end);
        PutBackPlan plan =
                PutBackPlan.of(metered(bucket), from.tick(), ids(topics), clock.millis());
        PutBackRun run = new PutBackRun(store, calls, clock);
        if (runs) {
            run.run(
                    plan,
                    ids(
                            topics.stream()
                                    .filter(topic -> policies.policy(topic.name()).compact())
                                    .toList()));
        }
        Map<Uuid, List<Front>> fronts = new HashMap<>();
        List<String> notes = new ArrayList<>();
        List<String> problems = new ArrayList<>(run.problems());
        for (PutBackPlan.Topic topic : plan.topics()) {
            String name = topic.present().name();
            fronts.put(topic.present().id(), topic.fronts());
            if (topic.guard().isPresent()) {
                notes.add(
                        "retention would delete these records again, so the undo puts it on hold: topic="
                                + name
                                + "; the hold ends when the topic's settings keep them, or by `varve recover resume-retention`");
            } else if (topic.someExpire()) {
                notes.add(
                        "the oldest of these records are past their retention, and go again: topic="
                                + name);
            }
            long missing = topic.fronts().stream().mapToLong(Front::missing).sum();
            if (missing > 0) {
                problems.add(
                        "some records cannot be put back, because a move or a restore followed their deletion: topic="
                                + name
                                + ", offsets="
                                + missing
                                + "; a restore with --as NEW may have them");
            }
        }
        topics.stream()
                .filter(topic ->
                        RestoredRow.replacedAtMs(metadata.image().configs(), topic.id())
                                .filter(atMs -> atMs > from.timeMs())
                                .isPresent())
                .forEach(topic ->
                        notes.add(
                                "the topic was replaced after this time, and only what was deleted since then comes back: topic="
                                        + topic.name()));
        List<UndoReport.Topic> rows =
                topics.stream()
                        .map(topic ->
                                row(
                                        topic,
                                        fronts.getOrDefault(topic.id(), List.of()).stream()
                                                .mapToLong(front ->
                                                        runs
                                                                ? run.offsets(front.borrower().id())
                                                                : Front.withRecords(front.rows()))))
                        .toList();
        return new UndoReport(request.kind(), from, until, rows, notes, problems);
    }

    private UndoReport leaveOut(UndoRequest request, List<TopicImage> topics, boolean runs)
            throws RecoveryException, IOException {
        ObjectStore bucket = readOnce();
        TickFinder finder = new TickFinder(bucket);
        UndoReport.Cut from = cut(finder, request.from());
        UndoReport.Cut until = cutAfter(finder, from, Objects.requireNonNull(request.until()));
        List<HiddenStretch> stretches =
                StretchPlan.of(metered(bucket), from.tick(), until.tick(), ids(topics));
        for (TopicImage topic : topics) {
            if (stretches.stream().noneMatch(stretch -> stretch.topicId().equals(topic.id()))
                    && RestoredRow.of(metadata.image().configs(), new PartitionId(topic.id(), 0))
                            .isPresent()) {
                throw new RecoveryException(
                        new Failure(
                                "the topic was restored after these times, and its records have no place on the time line any more",
                                "topic=" + topic.name(),
                                "restore it to before the stretch"));
            }
        }
        if (runs) {
            calls.change(
                    new UndoChanges.Change(
                            List.of(),
                            Map.of(),
                            HiddenStretch.toRows(stretches),
                            HiddenStretch.toRows(obsolete())));
        }
        return new UndoReport(
                request.kind(),
                from,
                until,
                rows(topics, stretches),
                List.of(
                        "the records stay in the bucket, and what consumers have made of them stays too",
                        "a transaction that also wrote to other topics keeps its records there"),
                List.of());
    }

    /// The stretches of deleted topics that can no longer be undeleted.
    private List<HiddenStretch> obsolete() throws ObjectStoreException {
        MetadataImage image = metadata.image();
        List<HiddenStretch> obsolete = new ArrayList<>();
        for (HiddenStretch stretch : HiddenStretch.all(image.configs())) {
            if (image.topics().getTopic(stretch.topicId()) == null
                    && clock.millis() - stretch.times().untilMs() > SETTLED.toMillis()
                    && store.head(BucketKeys.trash(stretch.topicId())).isEmpty()) {
                obsolete.add(stretch);
            }
        }
        return obsolete;
    }

    private List<UndoReport.Topic> rows(List<TopicImage> topics, List<HiddenStretch> stretches) {
        return topics.stream()
                .map(topic ->
                        row(
                                topic,
                                stretches.stream()
                                        .filter(stretch -> stretch.topicId().equals(topic.id()))
                                        .flatMap(stretch -> stretch.partitions().values().stream())
                                        .mapToLong(HiddenOffsets::count)))
                .toList();
    }

    private UndoReport takeBack(UndoRequest request, List<TopicImage> topics, boolean runs)
            throws RecoveryException, IOException {
        List<HiddenStretch> stretches = UndoTopics.stretches(metadata.image(), request);
        UndoReport.Cut from = null;
        List<String> notes = new ArrayList<>();
        try {
            from = cut(new TickFinder(store), request.from());
        } catch (RecoveryException _) {
            topics.stream()
                    .filter(topic -> policies.policy(topic.name()).compact())
                    .forEach(topic ->
                            notes.add(
                                    "the stretch is older than the restore window, so keys keep their present values: topic="
                                            + topic.name()));
        }
        if (runs) {
            calls.change(
                    new UndoChanges.Change(
                            List.of(), Map.of(), Map.of(), HiddenStretch.toRows(stretches)));
        }
        notes.add(
                "groups that have passed these offsets do not read them; `varve group seek` takes them back");
        return new UndoReport(
                request.kind(), from, null, rows(topics, stretches), notes, List.of());
    }
}
