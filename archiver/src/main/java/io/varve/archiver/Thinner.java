// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.manifest.pack.PackIndex;
import io.varve.objectstore.ObjectStoreException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lets a data shard's doomed journals go as early with a restore window as without one, by keeping
/// only what earlier ticks need of them (decision 0050). The [Collector] asks it what may become of
/// each. A new leader decides again.
///
/// A round takes all doomed journals shortly before the first is due, so there is about one in a
/// grace period. Owner: the thread that steps; [#onJournal], [#isUndecided] and [#isThinned] are
/// thread-safe.
final class Thinner implements Stepper {
    /// Journals of one round.
    private static final int JOURNALS_MAX = 4_096;

    /// What may become of a doomed journal.
    enum Fate {
        /// It may be deleted at once.
        THINNED,
        /// It stays for the longest window.
        WHOLE
    }

    /// Journals that wait for a tick. The window of a copy counts from its put, so no copy is made
    /// while the newest tick may still need its records.
    private record Found(NavigableMap<Long, String> journals, TickCover.Mark mark) {}

    private final ArchiveContext context;
    private final ShardSource source;
    private final ArchivePolicies policies;
    private final ShardKnowledge known;
    private final Supplier<TickCover> cover;
    private final PendingIndexes pending = new PendingIndexes();
    private final ThinnedStore thinned;
    private final ThinnedExpiry expiry;
    private final Map<String, Fate> fates = new ConcurrentHashMap<>();
    private List<DoomedObject> looked = List.of();
    private List<DoomedObject> undecided = List.of();
    private @Nullable Found found;
    private @Nullable ThinningRound round;
    private boolean hasMemory;

    /// The collector waits for a decision: the store's clock is ahead of ours.
    private volatile boolean awaited;

    Thinner(
            ArchiveContext context,
            ShardSource source,
            ArchivePolicies policies,
            ShardKnowledge known,
            Supplier<TickCover> cover,
            Retirement retirement) {
        this.context = context;
        this.source = source;
        this.policies = policies;
        this.known = known;
        this.cover = cover;
        this.thinned = new ThinnedStore(context, source.shard(), pending);
        this.expiry =
                new ThinnedExpiry(
                        context,
                        source.shard(),
                        known.storeClock(),
                        new DeletionGate(context, source.shard(), known.storeClock(), retirement));
    }

    @Override
    public String name() {
        return "thinner";
    }

    private boolean isOn() {
        return !source.shard().isMetadata()
                && policies.window().longestMs(context.clock().millis()) > 0;
    }

    /// Bytes that are kept of thinned journals, as of the last look. Any thread.
    long keptBytes() {
        return expiry.keptBytes();
    }

    /// A journal is in the bucket.
    void onJournal(PackIndex journal) {
        if (isOn()) {
            pending.offer(journal);
        }
    }

    /// Whether a doomed object that is due must wait for a round.
    boolean isUndecided(String key) {
        boolean undecided = isOn() && !fates.containsKey(key) && firstIndexOf(key).isPresent();
        if (undecided) {
            awaited = true;
        }
        return undecided;
    }

    /// Whether the restore window needs nothing more of a doomed object.
    boolean isThinned(String key) {
        return fates.get(key) == Fate.THINNED;
    }

    /// Empty for all but this shard's own journals.
    private OptionalLong firstIndexOf(String key) {
        return BucketKeys.parse(key) instanceof ObjectName.Journal name
                        && name.shard().equals(source.shard())
                ? OptionalLong.of(name.firstIndex())
                : OptionalLong.empty();
    }

    @Override
    public StepResult step() {
        if (!source.isLeader()) {
            return StepResult.Stopped.leadershipLost(source);
        }
        try {
            if (pending.isFull()) {
                thinned.putIndexes();
                return new StepResult.Finished();
            }
            return round != null ? go(round) : next();
        } catch (ObjectStoreException | CorruptObjectException e) {
            return new StepResult.Failed(
                    "cannot keep what the restore window needs of journals: shard="
                            + source.shard(),
                    e);
        }
    }

    private StepResult next() throws ObjectStoreException {
        Checkpointer.Verified newest = known.newestCheckpoint().get();
        List<DoomedObject> doomed = newest == null ? List.of() : newest.doomed();
        if (found == null) {
            NavigableMap<Long, String> journals = due(doomed);
            found = journals.isEmpty() ? null : new Found(journals, cover.get().mark());
        }
        RestoreWindow window = policies.window();
        if (found != null && found.mark().isCovered()) {
            NeededSections needed =
                    new NeededSections(
                            context,
                            source,
                            known.book(),
                            known.shadow().closedPartitions(),
                            window,
                            known.storeClock().now().earlierMs());
            round = new ThinningRound(context, thinned, needed, found.journals());
            found = null;
            return new StepResult.Progressed();
        }
        long checkpointEnd = newest == null ? 0 : newest.endIndex();
        if (expiry.isDue(window, checkpointEnd, thinned.puts())) {
            expiry.look(window, checkpointEnd, thinned.puts());
            return new StepResult.Finished();
        }
        return new StepResult.Idle(pollMs());
    }

    /// Journals may come much faster than their interval says, and their indexes must not pile up.
    private long pollMs() {
        long collectMs = context.settings().cleaning().collectMs();
        return isOn()
                ? Math.min(Math.max(1, collectMs / 2), context.settings().journals().intervalMs())
                : collectMs;
    }

    /// All undecided journals, if the collector will want one of them in its next round.
    private NavigableMap<Long, String> due(List<DoomedObject> doomed) {
        if (!doomed.equals(looked)) {
            looked = doomed;
            fates.keySet()
                    .retainAll(doomed.stream().map(DoomedObject::key).collect(Collectors.toSet()));
            undecided =
                    doomed.stream()
                            .filter(object -> firstIndexOf(object.key()).isPresent())
                            .toList();
        }
        undecided = undecided.stream().filter(object -> !fates.containsKey(object.key())).toList();
        long soonMs = context.clock().millis() + context.settings().cleaning().collectMs();
        boolean wanted =
                awaited || undecided.stream().anyMatch(object -> object.deleteAfterMs() <= soonMs);
        awaited = false;
        NavigableMap<Long, String> journals = new TreeMap<>();
        if (wanted && isOn()) {
            undecided.stream()
                    .sorted(Comparator.comparingLong(DoomedObject::deleteAfterMs))
                    .limit(JOURNALS_MAX)
                    .forEach(object ->
                            journals.put(firstIndexOf(object.key()).orElseThrow(), object.key()));
        }
        return journals;
    }

    /// Copies share the memory of compaction: both can wait.
    private StepResult go(ThinningRound running) throws ObjectStoreException {
        if (running.bytes() > 0 && !hasMemory) {
            hasMemory =
                    context.keyMemory()
                            .tryHold(
                                    this,
                                    source,
                                    ThinningRound.BYTES_MAX + ThinningRound.READ_BYTES);
            if (!hasMemory) {
                return new StepResult.Waiting(ManifestBook.BUSY_MS);
            }
        }
        Optional<Map<String, Fate>> decided = running.step();
        if (decided.isEmpty()) {
            return new StepResult.Progressed();
        }
        fates.putAll(decided.get());
        round = null;
        awaited = false;
        hasMemory = false;
        context.keyMemory().hold(this, source, 0);
        return new StepResult.Finished();
    }
}
