// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.records;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.batch.CorruptBatchException;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.AbortedTxn;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.topic.AbortedTransactions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.BufferSupplier;
import org.apache.kafka.common.utils.CloseableIterator;
import org.jspecify.annotations.Nullable;

/// Reads the committed records of a [PartitionRange], in order. Markers, aborted transactions, open
/// ones and records that were left out do not come. Owner: one thread.
public final class CommittedRecords implements AutoCloseable {
    private final Source source;
    private final PartitionRange partition;
    private final Consumer<String> lost;
    private final Iterator<PartitionRange.Stretch> stretches;
    private final long fromOffset;

    private @Nullable Reading reading;
    private ReadAhead.Piece piece = new ReadAhead.Piece(0, 0, List.of(), null);
    private Iterator<BatchHeader> batches = Collections.emptyIterator();
    private CloseableIterator<Record> records = CloseableIterator.wrap(Collections.emptyIterator());
    private int compressionId;

    /// How records are read.
    ///
    /// @param windowBytes so much is read ahead
    /// @param acceptLoss whether to go on after records that cannot be read
    public record Source(ObjectStore store, long windowBytes, boolean acceptLoss) {}

    /// A record, and the codec of the batch that had it.
    public record Item(Record record, int compressionId) {}

    /// @param lost told of each loss that is accepted
    public CommittedRecords(
            Source source, PartitionRange partition, long fromOffset, Consumer<String> lost) {
        this.source = source;
        this.partition = partition;
        this.lost = lost;
        this.fromOffset = fromOffset;
        this.stretches =
                partition.stretches().stream()
                        .filter(stretch ->
                                stretch.endOffset() > Math.max(fromOffset, stretch.baseOffset()))
                        .iterator();
    }

    /// Null at the end.
    ///
    /// @throws RecoveryException records cannot be read, and loss is not accepted
    public @Nullable Item next() throws ObjectStoreException, RecoveryException {
        while (true) {
            while (records.hasNext()) {
                Record record = records.next();
                if (record.offset() >= piece.baseOffset() && record.offset() < piece.endOffset()) {
                    return new Item(record, compressionId);
                }
            }
            Reading current = reading;
            if (current == null) {
                if (!stretches.hasNext()) {
                    return null;
                }
                reading = new Reading(stretches.next());
            } else if (batches.hasNext()) {
                current.open(batches.next());
            } else if (!current.nextPiece()) {
                close();
            }
        }
    }

    @Override
    public void close() {
        records.close();
        records = CloseableIterator.wrap(Collections.emptyIterator());
        if (reading != null) {
            reading.ahead.close();
            reading = null;
        }
    }

    /// One stretch.
    private final class Reading {
        private final PartitionPlan plan;
        private final List<SegmentEntry> segments = new ArrayList<>();
        private final ReadAhead ahead;

        /// By producer, the first offset by the marker's. Read at the first transactional batch.
        private @Nullable Map<Long, TreeMap<Long, Long>> aborted;

        Reading(PartitionRange.Stretch stretch) throws ObjectStoreException, RecoveryException {
            plan = stretch.plan();
            long from = Math.max(fromOffset, stretch.baseOffset());
            if (plan.manifest().isPresent() && from < plan.archivedEnd()) {
                PartitionManifest manifest = plan.manifest().get();
                for (PageRef page : manifest.pagesIn(from, plan.archivedEnd())) {
                    try {
                        segments.addAll(
                                ManifestStore.readPage(
                                                source.store(),
                                                manifest.topicName(),
                                                manifest.id(),
                                                page)
                                        .rows()
                                        .entriesIn(from, plan.archivedEnd()));
                    } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
                        lose("a page of the manifest cannot be read", e.getMessage());
                    }
                }
                segments.addAll(manifest.inline().entriesIn(from, plan.archivedEnd()));
            }
            ahead =
                    new ReadAhead(
                            source.store(),
                            plan,
                            segments,
                            from,
                            stretch.endOffset(),
                            source.windowBytes());
        }

        boolean nextPiece() throws ObjectStoreException, RecoveryException {
            ReadAhead.Piece next = ahead.next();
            if (next == null) {
                return false;
            }
            if (next.damage() != null) {
                long from =
                        next.batches().isEmpty()
                                ? next.baseOffset()
                                : next.batches().getLast().endOffset();
                lose(
                        "offsets [" + from + ", " + next.endOffset() + ") cannot be read",
                        next.damage());
            }
            piece = next;
            batches = next.batches().iterator();
            return true;
        }

        void open(BatchHeader batch) throws ObjectStoreException, RecoveryException {
            if (batch.isControl()
                    || batch.recordCount() == 0
                    || plan.hidden().contains(batch.baseOffset())
                    || (batch.isTransactional() && !isCommitted(batch))) {
                return;
            }
            try {
                Batches.verifyRecords(batch);
                records.close();
                // One at a time: a compressed batch may be larger than the heap.
                records =
                        Batches.records(batch.bytes())
                                .batchIterator()
                                .next()
                                .streamingIterator(BufferSupplier.NO_CACHING);
                compressionId = batch.compressionId();
            } catch (CorruptBatchException e) {
                lose(
                        "offsets ["
                                + batch.baseOffset()
                                + ", "
                                + batch.endOffset()
                                + ") cannot be read",
                        e.getMessage());
            }
        }

        private boolean isCommitted(BatchHeader batch)
                throws ObjectStoreException, RecoveryException {
            for (PartitionRange.Open open : partition.open()) {
                if (open.producerId() == batch.producerId()
                        && open.firstOffset() <= batch.lastOffset()) {
                    return open.committed();
                }
            }
            if (aborted == null) {
                aborted = readAborted();
            }
            TreeMap<Long, Long> own = aborted.get(batch.producerId());
            Map.Entry<Long, Long> next = own == null ? null : own.higherEntry(batch.lastOffset());
            return next == null || next.getValue() > batch.lastOffset();
        }

        private Map<Long, TreeMap<Long, Long>> readAborted()
                throws ObjectStoreException, RecoveryException {
            Queue<String> unreadable = new ConcurrentLinkedQueue<>();
            List<AbortedTxn> all = new ArrayList<>(plan.state().aborted());
            ParallelReads.map(
                            segments,
                            segment -> {
                                try {
                                    return AbortedTransactions.ending(
                                            source.store(),
                                            plan.manifest().orElseThrow(),
                                            plan,
                                            segment);
                                } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
                                    unreadable.add(String.valueOf(e.getMessage()));
                                    return List.<AbortedTxn>of();
                                }
                            })
                    .forEach(all::addAll);
            for (String why : unreadable) {
                lose("transactions that ended in a lost segment count as committed", why);
            }
            Map<Long, TreeMap<Long, Long>> byProducer = new HashMap<>();
            all.forEach(txn ->
                    byProducer
                            .computeIfAbsent(txn.producerId(), _ -> new TreeMap<>())
                            .put(txn.markerOffset(), txn.firstOffset()));
            return byProducer;
        }

        private void lose(String fact, @Nullable String why) throws RecoveryException {
            String where =
                    "topic=" + plan.topicName() + ", partition=" + plan.id().partition() + ": ";
            if (!source.acceptLoss()) {
                throw new RecoveryException(
                        new Failure(
                                "the export is not complete, records cannot be read: "
                                        + where
                                        + why,
                                "`varve bucket repair` may help, and --accept-loss exports the rest"));
            }
            lost.accept(fact + ": " + where + why);
        }
    }
}
