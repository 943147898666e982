// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.pack.SectionBuilder;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.whole.PutOnce;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.PartitionPlan.Lost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Empty batches in place of records that are lost, so that offsets stay dense: clients, and
/// brokers that load groups, read on behind them. Where a transaction was aborted there, its marker
/// comes back: without it, clients would take the producer's later records for aborted ones.
///
/// They lie in roll-ups of the new shard, one for each journal that goes on behind lost records,
/// and are named in front of it. Stateless.
final class Placeholders {
    private Placeholders() {}

    /// @param journals what the first checkpoint names
    /// @return the same with the placeholders among them; empty when an earlier attempt left other
    ///   ones under their names: the shard needs another incarnation
    static Optional<List<JournalRef>> put(
            ObjectStore store,
            String clusterId,
            ShardId shard,
            List<RestoredOpening> openings,
            List<JournalRef> journals,
            long timeMs)
            throws ObjectStoreException {
        TreeMap<Integer, List<Place>> places = new TreeMap<>();
        List<String> keys = journals.stream().map(JournalRef::key).toList();
        for (RestoredOpening opening : openings) {
            for (Lost lost : opening.lost()) {
                int at = lost.nextKey().isEmpty() ? keys.size() : keys.indexOf(lost.nextKey());
                places.computeIfAbsent(at, any -> new ArrayList<>())
                        .add(new Place(opening.restored(), lost));
            }
        }
        List<JournalRef> all = new ArrayList<>(journals);
        int index = places.size();
        for (var entry : places.descendingMap().entrySet()) {
            byte[] pack = pack(clusterId, shard, index, entry.getValue(), timeMs);
            String key = BucketKeys.rollUp(shard, index, index);
            if (!(WholeObjects.putOnce(store, key, pack) instanceof PutOnce.Ours<?>)) {
                return Optional.empty();
            }
            all.add(entry.getKey(), new JournalRef(key, index, index, pack.length));
            index--;
        }
        return Optional.of(all);
    }

    private record Place(PartitionState partition, Lost lost) {}

    private static byte[] pack(
            String clusterId, ShardId shard, long index, Collection<Place> places, long timeMs) {
        try (PackWriter writer = PackWriter.inMemory()) {
            for (Place place : places) {
                PartitionState partition = place.partition();
                fill(
                        writer.section(
                                partition.id(),
                                partition.topicName(),
                                place.lost().baseOffset(),
                                partition.aborted()),
                        place,
                        timeMs);
            }
            return EndMarkers.finish(writer, clusterId, shard, index, timeMs);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // nothing here does I/O
        }
    }

    private static void fill(SectionBuilder section, Place place, long timeMs) throws IOException {
        TreeMap<Long, AbortedTxn> markers = new TreeMap<>();
        place.partition().aborted().forEach(txn -> markers.put(txn.markerOffset(), txn));
        long end = place.lost().endOffset();
        for (long at = place.lost().baseOffset(); at < end; at = section.endOffset()) {
            AbortedTxn aborted = markers.get(at);
            int epoch = epochAt(place.partition(), at);
            if (aborted != null) {
                section.append(marker(aborted, epoch, timeMs), timeMs);
            } else {
                Long next = markers.higherKey(at);
                long until = Math.min(next == null ? end : next, epochEnd(place.partition(), at));
                fill(section, Math.min(until, end), epoch, timeMs);
            }
        }
    }

    /// Empty batches up to an offset.
    static void fill(SectionBuilder section, long endOffset, int epoch, long timeMs)
            throws IOException {
        while (section.endOffset() < endOffset) {
            long end = Math.min(endOffset, section.endOffset() + Integer.MAX_VALUE - 1);
            section.append(empty(section.endOffset(), end, epoch, timeMs), timeMs);
        }
    }

    private static int epochAt(PartitionState partition, long offset) {
        int epoch = 0;
        for (EpochStart start : partition.epochs()) {
            epoch = start.startOffset() <= offset ? start.epoch() : epoch;
        }
        return epoch;
    }

    private static long epochEnd(PartitionState partition, long offset) {
        return partition.epochs().stream()
                .mapToLong(EpochStart::startOffset)
                .filter(start -> start > offset)
                .findFirst()
                .orElse(Long.MAX_VALUE);
    }

    private static ByteBuffer empty(long baseOffset, long endOffset, int epoch, long timeMs) {
        ByteBuffer batch = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                batch,
                RecordBatch.CURRENT_MAGIC_VALUE,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                baseOffset,
                endOffset - 1,
                epoch,
                TimestampType.CREATE_TIME,
                timeMs,
                false,
                false);
        return batch.rewind();
    }

    private static ByteBuffer marker(AbortedTxn aborted, int epoch, long timeMs) {
        return MemoryRecords.withEndTransactionMarker(
                        aborted.markerOffset(),
                        timeMs,
                        epoch,
                        aborted.producerId(),
                        (short) 0,
                        new EndTransactionMarker(ControlRecordType.ABORT, 0))
                .buffer();
    }
}
