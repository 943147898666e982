// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Joins small neighbouring segments into one object ([MergeRule]): a quiet partition gets a
/// segment each hour, and would have thousands after some months. Also makes segments of the
/// sections that a restored topic has borrowed, so that their journals can go.
///
/// Objects are read and put while others may write the partition's manifest. When that no longer
/// names the small ones, the new object stays behind as an orphan.
///
/// ```
/// CHOOSING --enough small ones--> JOINING --read, put, verified--> COMMITTING --committed or outdated--> CHOOSING
/// ```
///
/// Owner: the thread that steps.
final class Merger implements Stepper {
    private static final Logger LOG = LoggerFactory.getLogger(Merger.class);
    private static final String REASON = "merged into one segment";

    private final ArchiveContext context;
    private final ShardSource source;
    private final ArchivePolicies policies;
    private final ManifestBook book;
    private final SegmentReplacer replacer;
    private final Deque<PartitionId> round = new ArrayDeque<>();

    /// Versions in which nothing was left to merge.
    private final Map<PartitionId, ManifestRef> done = new HashMap<>();

    /// Pages in front of these offsets have nothing to merge.
    private final Map<PartitionId, Long> pagesDoneTo = new HashMap<>();

    private long nextRoundMs;
    private @Nullable Merge merge;

    /// @param manifest that names the small ones
    /// @param stored whether the object is in the bucket
    private record Merge(
            HotPartition hot,
            PartitionManifest manifest,
            List<SegmentEntry> small,
            JoinedSegment object,
            boolean stored) {
        Merge storedNow() {
            return new Merge(hot, manifest, small, object, true);
        }
    }

    Merger(
            ArchiveContext context,
            ShardSource source,
            ArchivePolicies policies,
            ManifestBook book,
            SegmentReplacer replacer) {
        this.context = context;
        this.source = source;
        this.policies = policies;
        this.book = book;
        this.replacer = replacer;
    }

    @Override
    public String name() {
        return "merger";
    }

    @Override
    public StepResult step() {
        if (!source.isLeader()) {
            return StepResult.Stopped.leadershipLost(source);
        }
        Merge running = merge;
        PartitionId id = running == null ? round.peek() : running.hot().id();
        try {
            if (running == null) {
                return id == null ? nextRound() : choose(id);
            }
            if (!running.stored()) {
                if (running.object().step()) {
                    merge = running.storedNow();
                }
                return new StepResult.Progressed();
            }
            return commit(running);
        } catch (ObjectStoreException.NotFound e) {
            return giveUp(id, "segments changed while they were merged", e); // retention was here
        } catch (IOException e) {
            return new StepResult.Failed("cannot merge segments: partition=" + id, e);
        } catch (CorruptObjectException | IllegalStateException e) {
            LOG.error("small segments stay, one of them is damaged: partition={}", id, e);
            return giveUp(id, "small segments are damaged", e);
        }
    }

    /// Until the partition's next version.
    private StepResult giveUp(@Nullable PartitionId id, String why, Exception e) {
        Merge given = merge;
        merge = null;
        if (id != null) {
            round.remove(id);
        }
        if (given != null) {
            done.put(given.hot().id(), given.manifest().ref());
        }
        return new StepResult.Failed(why + ": partition=" + id, e);
    }

    private StepResult nextRound() {
        long now = context.clock().millis();
        if (now < nextRoundMs) {
            return new StepResult.Idle(nextRoundMs - now);
        }
        nextRoundMs = now + context.settings().cleaning().retentionCheckMs();
        Set<PartitionId> open = new HashSet<>();
        for (HotPartition hot : source.partitions()) {
            open.add(hot.id());
            ManifestBook.Standing standing = book.standing(hot).orElse(null);
            if (standing != null
                    && (standing.segments() >= MergeRule.SEGMENTS_MIN || standing.hasSections())
                    && !standing.ref().equals(done.get(hot.id()))) {
                round.add(hot.id());
            }
        }
        done.keySet().retainAll(open);
        pagesDoneTo.keySet().retainAll(open);
        return round.isEmpty()
                ? new StepResult.Idle(context.settings().cleaning().retentionCheckMs())
                : new StepResult.Progressed();
    }

    private StepResult choose(PartitionId id) throws ObjectStoreException {
        Optional<HotPartition> hot = source.partition(id);
        boolean begun = hot.isPresent() && begin(hot.get(), policies.of(id));
        if (!begun) {
            round.remove();
        }
        return new StepResult.Progressed();
    }

    /// @return false when there is nothing to merge
    private boolean begin(HotPartition hot, Policy policy) throws ObjectStoreException {
        boolean hasSections =
                book.standing(hot).filter(ManifestBook.Standing::hasSections).isPresent();
        if (policy.paused() || (policy.compaction() != null && !hasSections)) {
            return false; // compaction joins them
        }
        PartitionManifest manifest = book.current(hot).orElse(null);
        if (manifest == null
                || (manifest.generation() != source.shard().generation() && !hasSections)) {
            return false;
        }
        long objectBytesMax = context.settings().segments().bytesMax();
        List<SegmentEntry> small =
                hasSections
                        ? sections(manifest, objectBytesMax)
                        : find(manifest, MergeRule.of(policy, objectBytesMax));
        if (small.isEmpty()) {
            done.put(hot.id(), manifest.ref());
            return false;
        }
        JoinedSegment object = new JoinedSegment(context, source.shard(), manifest, small);
        merge = new Merge(hot, manifest, small, object, false);
        return true;
    }

    private List<SegmentEntry> sections(PartitionManifest manifest, long objectBytesMax)
            throws ObjectStoreException {
        Optional<PageRef> page =
                manifest.pages().stream().filter(each -> each.sections() > 0).findFirst();
        return MergeRule.sections(
                page.isPresent() ? book.page(manifest, page.get()).rows() : manifest.inline(),
                objectBytesMax);
    }

    private List<SegmentEntry> find(PartitionManifest manifest, MergeRule rule)
            throws ObjectStoreException {
        long nowMs = context.clock().millis();
        for (PageRef page : manifest.pages()) {
            if (page.endOffset() <= pagesDoneTo.getOrDefault(manifest.id(), 0L)) {
                continue;
            }
            List<SegmentEntry> found =
                    rule.mayFindIn(page)
                            ? rule.find(book.page(manifest, page).rows(), nowMs)
                            : List.of();
            if (!found.isEmpty()) {
                return found;
            }
            pagesDoneTo.put(manifest.id(), page.endOffset());
        }
        return rule.find(manifest.inline(), nowMs);
    }

    private StepResult commit(Merge ready) throws ObjectStoreException {
        SegmentReplacer.Outcome outcome =
                replacer.replace(
                        new SegmentReplacer.Replacement(
                                ready.manifest(),
                                ready.small(),
                                List.of(ready.object().entry()),
                                REASON));
        if (outcome instanceof SegmentReplacer.Outcome.Busy) {
            return new StepResult.Waiting(ManifestBook.BUSY_MS);
        }
        merge = null; // the partition is looked at once more
        return new StepResult.Finished();
    }
}
