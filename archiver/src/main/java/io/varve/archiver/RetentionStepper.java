// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.archiver.ShardSource.CommandFailedException;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentTimes;
import io.varve.objectstore.ObjectStoreException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes old records by moving the log start, through Raft first; then the manifest follows and
/// dooms the objects below.
///
/// Whole segment objects go, oldest first, by Kafka's rules for its segments: by time, while all
/// records of the oldest are older than `retention.ms` ([SegmentTimes]); by size, while all that is
/// left would still be at least `retention.bytes` (objects and what is on local disk only). Records
/// that are in no segment yet are not deleted here; a `retention.ms` below the segment age makes
/// segments as often. DeleteRecords moves the log start elsewhere; its manifest follows here too.
///
/// A manifest follows with the partition's next segment; only where none is to come soon, it gets a
/// version for that alone. A partition whose oldest segment stays costs no request.
///
/// Time goes by the smaller of our clock and the store's, and stands still while they differ by
/// more than [ArchiveSettings.Cleaning#clockSkewMaxMs]. Owner: the thread that steps.
final class RetentionStepper implements Stepper {
    static final String REASON = "below log start";
    private static final Logger LOG = LoggerFactory.getLogger(RetentionStepper.class);

    private final ArchiveContext context;
    private final ShardSource source;
    private final ArchivePolicies policies;
    private final ManifestBook book;
    private final StoreClock storeClock;
    private final Deque<PartitionId> round = new ArrayDeque<>();
    private final Deque<PartitionId> busy = new ArrayDeque<>();
    private final Map<PartitionId, Stays> stays = new HashMap<>();
    private final Map<PartitionId, Long> aheadSinceMs = new HashMap<>();
    private long nextRoundMs;

    /// What retention left.
    ///
    /// @param logStart as long as the partition starts there, `oldest` is its oldest segment
    private record Stays(long logStart, RetentionRule.Oldest oldest) {}

    RetentionStepper(
            ArchiveContext context,
            ShardSource source,
            ArchivePolicies policies,
            ManifestBook book,
            StoreClock storeClock) {
        this.context = context;
        this.source = source;
        this.policies = policies;
        this.book = book;
        this.storeClock = storeClock;
    }

    @Override
    public String name() {
        return "retention";
    }

    @Override
    public StepResult step() {
        if (!source.isLeader()) {
            return StepResult.Stopped.leadershipLost(source);
        }
        PartitionId id = round.peek();
        if (id == null) {
            return nextRound();
        }
        if (!book.claim(id)) {
            busy.add(round.remove());
            return new StepResult.Progressed();
        }
        try {
            HotPartition hot = source.partition(id).orElse(null);
            if (hot == null || !moveLogStart(hot)) { // when it moved, it is looked at once more
                if (hot != null) {
                    follow(hot);
                }
                round.remove();
            }
            return new StepResult.Progressed();
        } catch (ObjectStoreException e) {
            return new StepResult.Failed("retention cannot reach the bucket: partition=" + id, e);
        } catch (CommandFailedException e) {
            round.remove(); // seen again in the next round
            return new StepResult.Failed("log start not moved: partition=" + id, e);
        } catch (RuntimeException e) {
            round.remove();
            LOG.error("manifest is damaged, retention skips the partition: partition={}", id, e);
            return new StepResult.Failed("manifest is damaged: partition=" + id, e);
        } finally {
            book.release(id);
        }
    }

    private StepResult nextRound() {
        if (!busy.isEmpty()) {
            round.addAll(busy);
            busy.clear();
            return new StepResult.Waiting(ManifestBook.BUSY_MS);
        }
        long now = context.clock().millis();
        if (now < nextRoundMs) {
            return new StepResult.Idle(nextRoundMs - now);
        }
        nextRoundMs = now + context.settings().cleaning().retentionCheckMs();
        Set<PartitionId> open = new HashSet<>();
        for (HotPartition hot : source.partitions()) {
            open.add(hot.id());
            boolean ahead = hot.manifest().exists() && isAhead(hot);
            if (!ahead) {
                aheadSinceMs.remove(hot.id());
            }
            if (hot.manifest().exists() && (ahead || mayHaveOld(hot))) {
                round.add(hot.id());
            }
        }
        stays.keySet().retainAll(open);
        aheadSinceMs.keySet().retainAll(open);
        book.tidy(open);
        return round.isEmpty()
                ? new StepResult.Idle(context.settings().cleaning().retentionCheckMs())
                : new StepResult.Progressed();
    }

    /// By what is remembered of the partition; true when that is not enough to tell.
    private boolean mayHaveOld(HotPartition hot) {
        Policy policy = policies.of(hot.id());
        boolean limited =
                policy.deletes()
                        && (policy.retentionMs().isPresent()
                                || policy.retentionBytes().isPresent());
        if (!limited) {
            return false;
        }
        Optional<ManifestBook.Standing> standing = book.standing(hot);
        Stays stay = stays.get(hot.id());
        if (standing.isEmpty() || stay == null || stay.logStart() != hot.logStart()) {
            return standing.isEmpty() || standing.get().servedBytes() > 0;
        }
        return new RetentionRule(policy, context.clock().millis(), false)
                .goes(stay.oldest(), standing.get().servedBytes() + hot.unarchivedBytes());
    }

    /// Whether the manifest must follow: the log starts further on than it says, or it is of an
    /// older generation, whose doomed objects wait for this one's first version. True when that is
    /// not known yet.
    private boolean isAhead(HotPartition hot) {
        return book.standing(hot)
                .map(standing ->
                        standing.logStart() < hot.logStart()
                                || standing.ref().generation() < source.shard().generation())
                .orElse(true);
    }

    /// @return true when it moved
    private boolean moveLogStart(HotPartition hot)
            throws ObjectStoreException, CommandFailedException {
        if (!mayHaveOld(hot)) {
            return false;
        }
        PartitionManifest manifest = book.current(hot).orElse(null);
        if (manifest == null || manifest.segments() == 0) {
            return false;
        }
        StoreClock.Seen seen = storeClock.now();
        boolean timeStands = seen.skewMs() > context.settings().cleaning().clockSkewMaxMs();
        if (timeStands) {
            LOG.warn(
                    "clocks differ, time-based retention pauses: partition={}, storeMs={}, ownMs={}",
                    hot.id(),
                    seen.storeMs(),
                    seen.ownMs());
        }
        long nowMs = Math.min(context.clock().millis(), seen.storeMs());
        RetentionRule.Outcome outcome =
                new RetentionRule(policies.of(hot.id()), nowMs, timeStands)
                        .of(
                                manifest,
                                hot.unarchivedBytes(),
                                page -> book.page(manifest, page).rows(),
                                entry -> agedFromMs(manifest, entry, nowMs));
        long logStart = Math.max(hot.logStart(), outcome.logStart());
        if (outcome.oldest().isPresent()) {
            stays.put(hot.id(), new Stays(logStart, outcome.oldest().get()));
        }
        if (logStart == hot.logStart() || logStart > hot.archivedEnd()) {
            return false;
        }
        source.moveLogStart(hot.id(), logStart);
        return true;
    }

    /// A segment whose age is not known stays, and is looked at again when it would be old.
    private long agedFromMs(PartitionManifest manifest, SegmentEntry entry, long nowMs)
            throws ObjectStoreException {
        return SegmentTimes.agedFromMs(context.store(), manifest, entry, nowMs).orElse(nowMs);
    }

    private void follow(HotPartition hot) throws ObjectStoreException {
        if (!isAhead(hot)) {
            aheadSinceMs.remove(hot.id());
            return;
        }
        if (isSegmentToCome(hot)) {
            return;
        }
        PartitionManifest manifest = book.ofThisGeneration(hot);
        if (manifest.logStart() < hot.logStart()) {
            // whoever wins the version, the next round sees whether it holds this log start
            book.commit(
                    manifest,
                    List.of(
                            new ManifestDelta.MoveLogStart(
                                    hot.logStart(), REASON, book.deleteAfterMs())));
        }
        aheadSinceMs.remove(hot.id());
    }

    /// Whether the next segment's version will tell the log start too. An open transaction or
    /// damage may keep a segment from coming: then it is not waited for much longer than its age.
    private boolean isSegmentToCome(HotPartition hot) {
        Policy policy = policies.of(hot.id());
        long now = context.clock().millis();
        long waitedMs = now - aheadSinceMs.computeIfAbsent(hot.id(), id -> now);
        return hot.unarchivedBytes() > 0
                && !policy.paused()
                && !book.hasDeletedDirect(hot)
                && waitedMs
                        <= policy.segmentAgeMs()
                                + 2 * context.settings().cleaning().retentionCheckMs();
    }
}
