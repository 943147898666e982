// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.undo;

import io.varve.archiver.PutBacks;
import io.varve.broker.metadata.UndoChanges;
import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.EpochStart;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.topic.Borrower;
import io.varve.recovery.topic.TopicHolds;
import io.varve.recovery.undo.Front;
import io.varve.recovery.undo.PutBackPlan;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.Uuid;

/// Carries out a [PutBackPlan]: first the holds, then each partition by itself. What an interrupted
/// run has put back stays, and the next run plans the rest. Owner: the caller's thread.
final class PutBackRun {
    /// Keeps a call between brokers below a megabyte.
    private static final int ROWS_AT_ONCE = 1_024;

    private static final Duration AGAIN_AFTER = Duration.ofMillis(200);

    /// Enough for an election or a move.
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final int PROBLEMS_MAX = 10;

    private final ObjectStore store;
    private final UndoCalls calls;
    private final InstantSource clock;
    private final long beganNs = System.nanoTime();
    private final AtomicLong progressNs = new AtomicLong();
    private final Map<PartitionId, Long> offsets = new ConcurrentHashMap<>();
    private final Queue<String> problems = new ConcurrentLinkedQueue<>();

    PutBackRun(ObjectStore store, UndoCalls calls, InstantSource clock) {
        this.store = store;
        this.calls = calls;
        this.clock = clock;
    }

    /// @param compacted topics whose keys are written again where their records cannot be put back
    void run(PutBackPlan plan, Set<Uuid> compacted) throws RecoveryException, IOException {
        List<PutBackPlan.Topic> topics =
                plan.topics().stream()
                        .filter(topic ->
                                topic.fronts().stream().anyMatch(front -> front.offsets() > 0))
                        .toList();
        if (topics.isEmpty()) {
            return;
        }
        Map<String, String> guards = new HashMap<>();
        topics.forEach(topic ->
                topic.guard()
                        .ifPresent(guard ->
                                guards.put(topic.present().id().toString(), guard.toLine())));
        calls.change(
                new UndoChanges.Change(
                        topics.stream().map(topic -> topic.present().id().toString()).toList(),
                        guards,
                        Map.of(),
                        Map.of()));
        ParallelReads.map(
                topics,
                topic -> {
                    Set<String> keys = new HashSet<>();
                    topic.fronts().forEach(front -> keys.addAll(front.borrower().keys()));
                    TopicHolds.holdForPutBack(
                            store,
                            topic.present().name(),
                            topic.present().id(),
                            keys,
                            clock.millis());
                    return true;
                });
        List<Front> fronts =
                topics.stream()
                        .flatMap(topic -> topic.fronts().stream())
                        .filter(front -> front.offsets() > 0)
                        .toList();
        Borrower.requireObjects(store, fronts.stream().map(Front::borrower).toList());
        progressNs.set(System.nanoTime());
        ParallelReads.map(
                2 * ParallelReads.ALL_CONNECTIONS, fronts, front -> putBack(front, compacted));
    }

    /// The newest rows first, so that each step ends at the log start.
    private boolean putBack(Front front, Set<Uuid> compacted) {
        Borrower partition = front.borrower();
        for (SegmentRun rows : front.rows().split(ROWS_AT_ONCE).reversed()) {
            PutBacks.Outcome outcome;
            try {
                outcome =
                        patiently(
                                partition,
                                new ManifestDelta.PutBack(rows, epochsOf(rows, front.epochs())));
            } catch (IOException e) {
                return failed(partition, e.getMessage() + "; run it again");
            }
            switch (outcome) {
                case DONE -> offsets.merge(partition.id(), Front.withRecords(rows), Long::sum);
                case BUSY -> {
                    return failed(partition, "its leader stays busy; run it again");
                }
                case MOVED -> {
                    return failed(partition, "more records were deleted meanwhile; run it again");
                }
                case COMPACTED -> {
                    return !compacted.contains(partition.id().topicId())
                            && failed(
                                    partition,
                                    "compaction went through the records after them, so deleted keys could come back; restore them with --as NEW");
                }
            }
        }
        return true;
    }

    private boolean failed(Borrower partition, String why) {
        problems.add(
                "records were not put back: topic="
                        + partition.topicName()
                        + ", partition="
                        + partition.id().partition()
                        + ", "
                        + why);
        return false;
    }

    private static List<EpochStart> epochsOf(SegmentRun rows, List<EpochStart> all) {
        List<EpochStart> epochs = new ArrayList<>();
        for (EpochStart epoch : all) {
            if (epoch.startOffset() <= rows.baseOffset()) {
                epochs.clear();
            }
            if (epoch.startOffset() < rows.endOffset()) {
                epochs.add(
                        new EpochStart(
                                epoch.epoch(), Math.max(epoch.startOffset(), rows.baseOffset())));
            }
        }
        return epochs;
    }

    /// Tries as long as any partition gets on.
    private PutBacks.Outcome patiently(Borrower partition, ManifestDelta.PutBack back)
            throws IOException {
        while (true) {
            if (System.nanoTime() - beganNs > TopicHolds.LOAN_LIMIT.toNanos()) {
                throw new IOException(
                        "the run took more than " + TopicHolds.LOAN_LIMIT.toMinutes() + " minutes");
            }
            boolean isLast = System.nanoTime() - progressNs.get() > PATIENCE.toNanos();
            try {
                PutBacks.Outcome outcome =
                        calls.putBack(partition.topicName(), partition.id(), back);
                if (outcome == PutBacks.Outcome.DONE) {
                    progressNs.set(System.nanoTime());
                }
                if (outcome != PutBacks.Outcome.BUSY || isLast) {
                    return outcome;
                }
            } catch (IOException e) {
                if (isLast) {
                    throw e;
                }
            }
            LockSupport.parkNanos(AGAIN_AFTER.toNanos());
        }
    }

    /// How many offsets of a partition can be read again.
    long offsets(PartitionId id) {
        return offsets.getOrDefault(id, 0L);
    }

    List<String> problems() {
        List<String> some =
                new ArrayList<>(problems.stream().sorted().limit(PROBLEMS_MAX).toList());
        if (problems.size() > PROBLEMS_MAX) {
            some.add("so it is with " + (problems.size() - PROBLEMS_MAX) + " more partitions");
        }
        return some;
    }
}
