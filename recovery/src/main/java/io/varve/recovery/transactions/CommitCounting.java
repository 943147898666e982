// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.transactions;

import io.varve.manifest.CorruptObjectException;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.transactions.CoordinatorEntry.Producer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/// Reads as little of some partitions as it takes to count the commits of given epochs: the
/// journals from the epochs' start on, and segments only if an epoch began earlier. Owner: the
/// caller's thread.
final class CommitCounting {
    /// A plan reads no more records than this. Partitions that cost least come first.
    static final long BYTES_MAX = 256 << 20;

    /// What a request counts as, so that their number is bounded too.
    private static final long REQUEST_BYTES = 64 << 10;

    private final ObjectStore store;
    private final Map<TopicPartition, CommitMarkers> counted = new HashMap<>();
    private long bytesLeft = BYTES_MAX;

    /// The epochs to count in a partition.
    record Wanted(TopicPartition partition, PartitionPlan plan, Set<Producer> writers) {}

    private record Read(Wanted wanted, long fromOffset, long bytes) {
        static Read from(Wanted wanted, long offset) {
            PartitionPlan plan = wanted.plan();
            long bytes = offset < plan.archivedEnd() ? plan.archivedBytes() : 0;
            for (JournalPart part : plan.journalParts()) {
                if (part.section().endOffset() > offset) {
                    bytes += Math.max(REQUEST_BYTES, part.section().length());
                }
            }
            return new Read(wanted, offset, bytes);
        }
    }

    private CommitCounting(ObjectStore store) {
        this.store = store;
    }

    /// Partitions that are damaged or too large are left out.
    static Map<TopicPartition, CommitMarkers> count(ObjectStore store, List<Wanted> wanted)
            throws ObjectStoreException {
        CommitCounting counting = new CommitCounting(store);
        counting.read(wanted.stream().map(each -> Read.from(each, likelyStart(each))).toList());
        counting.read(
                wanted.stream()
                        .filter(each -> likelyStart(each) > each.plan().logStart())
                        .filter(each -> !counting.isWhole(each))
                        .map(each -> Read.from(each, each.plan().logStart()))
                        .toList());
        return counting.counted;
    }

    /// By the journals' indexes: the last part before the epochs, or else the first part with them.
    private static long likelyStart(Wanted wanted) {
        PartitionPlan plan = wanted.plan();
        long start = plan.endOffset();
        for (Producer writer : wanted.writers()) {
            long own = Long.MAX_VALUE;
            for (JournalPart part : plan.journalParts()) {
                for (var state : part.section().producers()) {
                    if (state.producerId() == writer.id()
                            && (own == Long.MAX_VALUE || state.producerEpoch() < writer.epoch())) {
                        own = part.section().baseOffset();
                    }
                }
            }
            start = Math.min(start, own);
        }
        return Math.max(start, plan.logStart());
    }

    private boolean isWhole(Wanted wanted) {
        CommitMarkers markers = counted.get(wanted.partition());
        return markers != null
                && wanted.writers().stream()
                        .allMatch(writer ->
                                markers.of(writer)
                                        .filter(CommitMarkers.Count::isWhole)
                                        .isPresent());
    }

    private void read(List<Read> reads) throws ObjectStoreException {
        List<Read> afforded = new ArrayList<>();
        for (Read read : reads.stream().sorted(Comparator.comparingLong(Read::bytes)).toList()) {
            if (read.bytes() <= bytesLeft) {
                bytesLeft -= read.bytes();
                afforded.add(read);
            }
        }
        ParallelReads.map(afforded, this::count).forEach(counted::putAll);
    }

    private Map<TopicPartition, CommitMarkers> count(Read read) throws ObjectStoreException {
        Wanted wanted = read.wanted();
        CommitMarkers markers = new CommitMarkers(wanted.plan(), wanted.writers()::contains);
        try {
            new PartitionContent(store, wanted.plan()).read(read.fromOffset(), markers);
            return Map.of(wanted.partition(), markers);
        } catch (CorruptObjectException | ObjectStoreException.NotFound _) {
            return Map.of();
        }
    }
}
