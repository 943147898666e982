// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.undo;

import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.history.LaterRestores;
import io.varve.recovery.records.CommittedRecords;
import io.varve.recovery.records.PartitionRange;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Moment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Finds in the bucket which keys of a compacted topic an undo must write again, and their values.
/// It keeps the concerned keys of one partition in memory, and no values. Owner: one thread.
public final class KeyRepair {
    private static final long READ_AHEAD_BYTES = 16 << 20;

    /// Heap for each concerned key, with a margin for all else.
    private static final long KEY_BYTES = 512;

    private final ObjectStore store;
    private final TopicPlan present;
    private final TopicHistory history;
    private final Map<PartitionId, KeyRule> rules = new TreeMap<>();
    private final Map<PartitionId, HiddenOffsets> unseen;

    /// @param unseen offsets that count as never written
    private KeyRepair(
            ObjectStore store, TopicPlan present, Moment.Exact since, List<HiddenStretch> unseen)
            throws ObjectStoreException, RecoveryException {
        this.store = store;
        this.present = present;
        this.unseen = HiddenStretch.byPartition(unseen);
        this.history =
                TopicHistory.since(
                        store,
                        since,
                        present.partitions().stream()
                                .collect(Collectors.toMap(PartitionPlan::id, _ -> Long.MAX_VALUE)));
    }

    /// Of the keys that were deleted after one tick, and not written since.
    ///
    /// @param until later tombstones stay in force; null for none
    public static KeyRepair ofDeleted(
            ObjectStore store, Uuid topicId, Moment.Exact from, Moment.@Nullable Exact until)
            throws ObjectStoreException, RecoveryException {
        BucketSnapshot now = BucketSnapshot.outline(store, Moment.NEWEST_TICK);
        KeyRepair repair =
                new KeyRepair(
                        store,
                        topic(now, topicId),
                        from,
                        HiddenStretch.of(now.metadata().configs(), topicId));
        Map<PartitionId, PartitionPlan> then = new HashMap<>();
        repair.history
                .atStart(topicId)
                .ifPresent(source ->
                        source.topic().partitions().forEach(plan -> then.put(plan.id(), plan)));
        Map<PartitionId, PartitionPlan> ends =
                PastTopics.partitions(
                        until == null ? now : BucketSnapshot.outline(store, until),
                        Set.of(topicId));
        Map<PartitionId, Long> shared =
                LaterRestores.sharedEnds(store, from.generation(), now.lineage().source());
        for (PartitionPlan plan : repair.present.partitions()) {
            Optional<PartitionPlan> first = Optional.ofNullable(then.get(plan.id()));
            repair.rules.put(
                    plan.id(),
                    new KeyRule.Deleted(
                            Math.min(
                                    first.map(PartitionPlan::endOffset).orElse(0L),
                                    shared.getOrDefault(plan.id(), Long.MAX_VALUE)),
                            Optional.ofNullable(ends.get(plan.id()))
                                    .map(PartitionPlan::endOffset)
                                    .orElse(0L),
                            first.map(PartitionPlan::logStart).orElse(0L),
                            plan.logStart()));
        }
        return repair;
    }

    /// Of the keys whose newest record lies in a stretch that is left out.
    ///
    /// @param from the tick at which the stretch begins
    /// @param takesBack the other way: these keys get the values from the stretch again
    public static KeyRepair ofStretch(
            ObjectStore store,
            Uuid topicId,
            Moment.Exact from,
            HiddenStretch.Times times,
            boolean takesBack)
            throws ObjectStoreException, RecoveryException {
        BucketSnapshot now = BucketSnapshot.outline(store, Moment.NEWEST_TICK);
        Map<Boolean, List<HiddenStretch>> stretches =
                HiddenStretch.of(now.metadata().configs(), topicId).stream()
                        .collect(
                                Collectors.partitioningBy(
                                        stretch -> stretch.times().equals(times)));
        KeyRepair repair =
                new KeyRepair(
                        store, topic(now, topicId), from, stretches.getOrDefault(false, List.of()));
        Map<PartitionId, HiddenOffsets> hidden =
                HiddenStretch.byPartition(stretches.getOrDefault(true, List.of()));
        for (PartitionPlan plan : repair.present.partitions()) {
            HiddenOffsets stretch = hidden.get(plan.id());
            if (stretch != null) {
                repair.rules.put(
                        plan.id(),
                        takesBack
                                ? new KeyRule.TakenBack(stretch)
                                : new KeyRule.LeftOut(stretch, plan.logStart()));
            }
        }
        return repair;
    }

    private static TopicPlan topic(BucketSnapshot now, Uuid id) throws RecoveryException {
        return now.topics().stream()
                .filter(topic -> topic.id().equals(id))
                .findAny()
                .orElseThrow(
                        () -> new RecoveryException("the topic was deleted meanwhile: id=" + id));
    }

    /// Stands for a key or a value.
    public static UUID hash(ByteBuffer bytes) {
        return UUID.nameUUIDFromBytes(Utils.toArray(bytes));
    }

    /// The numbers of the partitions that may have such keys.
    public List<Integer> partitions() {
        return rules.keySet().stream()
                .filter(id -> !history.of(id).isEmpty())
                .map(PartitionId::partition)
                .toList();
    }

    /// What to write into one partition.
    public final class Writes {
        private final PartitionRange records;
        private final TreeMap<Long, Boolean> asTombstone = new TreeMap<>();
        private final Map<UUID, Long> lastOffsets = new HashMap<>();
        private final long stableEnd;

        private Writes(PartitionRange records, long stableEnd) {
            this.records = records;
            this.stableEnd = stableEnd;
        }

        /// Each key's newest record in the bucket, by the key's [#hash]. A later one must win.
        public Map<UUID, Long> lastOffsets() {
            return lastOffsets;
        }

        /// From this offset on, the topic may have records that the bucket did not tell of.
        public long uncheckedFrom() {
            return stableEnd;
        }

        /// Reads the values.
        public <E extends Exception> void forEach(Sink<E> sink)
                throws ObjectStoreException, RecoveryException, E {
            if (!asTombstone.isEmpty()) {
                read(
                        records,
                        asTombstone.firstKey(),
                        record -> {
                            Boolean deletes = asTombstone.get(record.offset());
                            if (deletes != null) {
                                sink.take(
                                        new SimpleRecord(
                                                RecordBatch.NO_TIMESTAMP,
                                                record.key(),
                                                deletes ? null : record.value(),
                                                deletes ? Record.EMPTY_HEADERS : record.headers()));
                            }
                        });
            }
        }
    }

    /// Takes a record to write. Its buffers are valid during the call only.
    public interface Sink<E extends Exception> {
        void take(SimpleRecord record) throws E;
    }

    /// Reads the partition's history up to twice.
    ///
    /// @throws RecoveryException records cannot be read, or the keys do not fit into the heap
    public Writes writes(int partition) throws ObjectStoreException, RecoveryException {
        PartitionId id = new PartitionId(present.id(), partition);
        KeyRule rule = Objects.requireNonNull(rules.get(id));
        Writes writes = new Writes(records(id), history.of(id).getLast().endOffset());
        long keysMax = Runtime.getRuntime().maxMemory() / KEY_BYTES;
        Map<UUID, KeyRule.Life> lives = new HashMap<>();
        read(
                writes.records,
                rule.firstOffset(),
                record -> {
                    if (rule.concerns(record)) {
                        lives.computeIfAbsent(hash(record.key()), _ -> new KeyRule.Life());
                    }
                    if (lives.size() > keysMax) {
                        throw new RecoveryException(
                                new Failure(
                                        "more keys are concerned than fit into this command's heap",
                                        "topic="
                                                + present.name()
                                                + ", partition="
                                                + partition
                                                + ", keysMax="
                                                + keysMax,
                                        "run it on a machine with more memory"));
                    }
                });
        if (!lives.isEmpty()) {
            read(
                    writes.records,
                    0,
                    record -> {
                        KeyRule.Life life = lives.get(hash(record.key()));
                        if (life != null) {
                            life.take(record, rule.isBad(record));
                        }
                    });
        }
        lives.forEach((key, life) ->
                rule.copyFor(life)
                        .ifPresent(copy -> {
                            writes.asTombstone.put(copy.offset(), copy.asTombstone());
                            writes.lastOffsets.put(key, life.lastOffset);
                        }));
        return writes;
    }

    /// Takes each offset from the newest piece that has it.
    private PartitionRange records(PartitionId id) {
        TopicHistory.Piece newest = history.of(id).getLast();
        List<PartitionRange.Stretch> stretches = new ArrayList<>();
        long start = Long.MAX_VALUE;
        for (TopicHistory.Piece piece : history.of(id).reversed()) {
            PartitionPlan plan = piece.plan().hiding(unseen.getOrDefault(id, HiddenOffsets.NONE));
            if (plan.logStart() < start) {
                long end =
                        stretches.isEmpty() ? plan.endOffset() : Math.min(start, piece.endOffset());
                stretches.addFirst(new PartitionRange.Stretch(plan, plan.logStart(), end));
                start = plan.logStart();
            }
        }
        return new PartitionRange(
                stretches, PartitionRange.openIn(newest.plan(), newest.committed()));
    }

    private interface Reader<E extends Exception> {
        void take(Record record) throws E;
    }

    private <E extends Exception> void read(
            PartitionRange partition, long fromOffset, Reader<E> reader)
            throws ObjectStoreException, RecoveryException, E {
        List<String> lost = new ArrayList<>();
        try (var records =
                new CommittedRecords(
                        new CommittedRecords.Source(store, READ_AHEAD_BYTES, true),
                        partition,
                        fromOffset,
                        lost::add)) {
            for (var item = records.next(); item != null && lost.isEmpty(); item = records.next()) {
                if (item.record().hasKey()) {
                    reader.take(item.record());
                }
            }
        }
        if (!lost.isEmpty()) {
            throw new RecoveryException(
                    new Failure(lost.getFirst(), "`varve bucket repair` may help"));
        }
    }
}
