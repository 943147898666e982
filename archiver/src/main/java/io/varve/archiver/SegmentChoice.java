// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.PartitionId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Which partition's segment is written next: one that was asked for, or one where enough bytes
/// wait, or whose oldest record waited long enough. Several segmenters share it; each gets a
/// partition of its own. Thread-safe.
final class SegmentChoice {
    /// Each tick is a journal of the metadata, and a restore reads every journal that no segment
    /// has replaced. So the metadata gets a segment after so many, which is every ten minutes as a
    /// rule.
    static final int METADATA_JOURNALS_MAX = 128;

    /// A restore reads the index of each journal that is still needed. So records in older journals
    /// than these get a segment, whatever size and age say. `archive.before.ack` makes so many in
    /// minutes.
    static final int JOURNALS_MAX = 4_096;

    private final ArchiveContext context;
    private final ShardSource source;
    private final ArchivePolicies policies;
    private final ShardShadow shadow;
    private final ManifestBook book;
    private final SegmentAges ages;
    private final DirectRule direct;
    private final Map<PartitionId, Long> asked = new ConcurrentHashMap<>();
    private final Map<PartitionId, Long> leftAloneUntilMs = new ConcurrentHashMap<>();
    private final Set<PartitionId> notFromLog = ConcurrentHashMap.newKeySet();
    private final Queue<PartitionId> due = new ConcurrentLinkedQueue<>();
    private final ReentrantLock looking = new ReentrantLock();

    /// The last look, if no partition was due then. Under the lock.
    private @Nullable Look vain;

    /// As of the last look: see [#JOURNALS_MAX].
    private volatile Map<PartitionId, Long> endsInOldJournals = Map.of();

    /// What a look at all partitions depends on, apart from settings.
    private record Look(long appliedEndIndex, long journaledEndIndex, long atMs) {}

    /// @param endOffset the segment ends at or below it: journaled, and no transaction is open in
    ///   front. Where it starts there too, a manifest is only to be told to the shard
    /// @param notFromLog the last attempt failed on what the local log has
    record Due(
            HotPartition hot, long startOffset, long endOffset, long bytesMax, boolean notFromLog) {
        Due until(long offset) {
            return new Due(hot, startOffset, offset, bytesMax, notFromLog);
        }
    }

    SegmentChoice(
            ArchiveContext context,
            ShardSource source,
            ArchivePolicies policies,
            ShardShadow shadow,
            ManifestBook book,
            CompactionChoice compactions,
            DirectRule direct) {
        this.direct = direct;
        this.context = context;
        this.source = source;
        this.policies = policies;
        this.shadow = shadow;
        this.book = book;
        this.ages = new SegmentAges(context, source, policies, compactions);
    }

    /// Archive what these partitions have now, whatever size and age say. The caller wakes the
    /// segmenters.
    void ask(Collection<PartitionId> partitions) {
        for (PartitionId id : partitions) {
            source.partition(id).ifPresent(hot -> asked.merge(id, hot.highWatermark(), Math::max));
        }
    }

    /// For a partition whose segment cannot be made now.
    void leaveAlone(PartitionId partition, long forMs) {
        leftAloneUntilMs.put(partition, context.clock().millis() + forMs);
    }

    /// The next segment comes from journals where the local log cannot be read.
    void notFromLog(PartitionId partition) {
        notFromLog.add(partition);
    }

    /// Until the next look at all partitions.
    long lookMs() {
        return ages.lookMs();
    }

    /// Whether some partition waits for its next attempt.
    boolean isAnyLeftAlone() {
        return !leftAloneUntilMs.isEmpty();
    }

    /// Claims a partition in the [ManifestBook]: those that were asked for first, then those that
    /// are due, the one with the most waiting bytes first. The caller releases it.
    Optional<Due> take() {
        for (PartitionId id : asked.keySet()) {
            Optional<Due> taken = take(id);
            if (taken.isPresent()) {
                return taken;
            }
        }
        if (due.isEmpty()) {
            findDue();
        }
        for (PartitionId id = due.poll(); id != null; id = due.poll()) {
            Optional<Due> taken = take(id);
            if (taken.isPresent()) {
                return taken;
            }
        }
        return Optional.empty();
    }

    /// One look at all partitions serves until all that were due have got their segment, and when
    /// there were none, for all segmenters that wake at that time.
    private void findDue() {
        looking.lock();
        try {
            long now = context.clock().millis();
            Look look = new Look(source.appliedEndIndex(), shadow.position().endIndex(), now);
            if (due.isEmpty() && !isRepeated(look)) {
                lookAtAll(now);
                vain = due.isEmpty() ? look : null;
            }
        } finally {
            looking.unlock();
        }
    }

    private boolean isRepeated(Look look) {
        Look last = vain;
        return last != null
                && last.appliedEndIndex() == look.appliedEndIndex()
                && last.journaledEndIndex() == look.journaledEndIndex()
                && look.atMs() - last.atMs() < ages.lookMs() / 2;
    }

    private void lookAtAll(long now) {
        leftAloneUntilMs.values().removeIf(until -> until <= now);
        List<HotPartition> partitions = source.partitions();
        ages.survey(partitions);
        endsInOldJournals = shadow.endsBeforeNewest(JOURNALS_MAX);
        partitions.stream()
                .filter(hot -> due(hot, now).isPresent())
                .sorted(
                        Comparator.comparingLong(HotPartition::unarchivedBytes)
                                .reversed()
                                .thenComparing(HotPartition::id))
                .forEach(hot -> due.add(hot.id()));
    }

    private Optional<Due> take(PartitionId id) {
        if (!book.claim(id)) {
            return Optional.empty();
        }
        Optional<HotPartition> open = source.partition(id);
        if (open.isEmpty()) {
            asked.remove(id);
        }
        Optional<Due> taken = open.flatMap(hot -> due(hot, context.clock().millis()));
        if (taken.isEmpty()) {
            book.release(id);
        } else {
            notFromLog.remove(id);
        }
        return taken;
    }

    private Optional<Due> due(HotPartition hot, long now) {
        if (leftAloneUntilMs.getOrDefault(hot.id(), 0L) > now) {
            return Optional.empty();
        }
        if (book.standing(hot)
                .filter(known -> known.archivedEnd() > hot.archivedEnd())
                .isPresent()) {
            return Optional.of(new Due(hot, hot.archivedEnd(), hot.archivedEnd(), 0, false));
        }
        OptionalLong stable = shadow.journaledStableEnd(hot.id());
        long start = Math.max(hot.archivedEnd(), hot.logStart());
        long end = Math.min(stable.orElse(0), hot.lastStableOffset());
        Long until = asked.get(hot.id());
        if (until != null && (start >= until || end <= start)) {
            asked.remove(hot.id(), until); // done, or an open transaction is in the way
        }
        if (end <= start) {
            return Optional.empty();
        }
        Policy policy = policies.of(hot.id());
        long bytesMax = Math.min(policy.segmentBytes(), context.settings().segments().bytesMax());
        boolean wanted =
                asked.containsKey(hot.id())
                        || (!policy.paused()
                                && !policies.isOfCopy()
                                && (waitingBytes(hot, start, end) >= bytesMax
                                        || direct.lacksOnlyManifest(
                                                hot, waitingBytes(hot, start, end))
                                        || hasManyTicks(end - start)
                                        || start < endsInOldJournals.getOrDefault(hot.id(), 0L)
                                        || ages.isOld(hot, policy, now)));
        return wanted
                ? Optional.of(new Due(hot, start, end, bytesMax, notFromLog.contains(hot.id())))
                : Optional.empty();
    }

    /// Not at the start of a restored cluster, whose first readers need the bucket more.
    private boolean hasManyTicks(long waitingRecords) {
        return source.shard().isMetadata()
                && waitingRecords >= METADATA_JOURNALS_MAX
                && shadow.journalsTaken() >= METADATA_JOURNALS_MAX
                && shadow.journals().size() >= METADATA_JOURNALS_MAX;
    }

    private static long waitingBytes(HotPartition hot, long start, long end) {
        long offsets = hot.highWatermark() - start;
        return offsets <= 0
                ? 0
                : (long) (hot.unarchivedBytes() * ((double) (end - start) / offsets));
    }
}
