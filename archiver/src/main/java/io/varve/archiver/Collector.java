// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.DoomedPage;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.objectstore.ObjectStoreException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes objects of live partitions and of the shard, only through intents: what a committed
/// manifest or a verified checkpoint dooms, after its grace by the store's clock. Topics that were
/// deleted are [TrashCollector]'s.
///
/// A round looks at the newest checkpoint, then at every partition of which something is due, and
/// gathers what may go, so that one look at who else needs objects and one deletion serve many
/// partitions. Rows of what is gone leave a manifest with its next version. Owner: the thread that
/// steps.
final class Collector implements Stepper {
    private static final Logger LOG = LoggerFactory.getLogger(Collector.class);
    private final ArchiveContext context;
    private final ShardSource source;
    private final ShardShadow shadow;
    private final ManifestBook book;
    private final StoreClock storeClock;
    private final Supplier<Checkpointer.@Nullable Verified> newestCheckpoint;
    private final TickCover cover;
    private final Thinner thinner;
    private final DeletionGate gate;
    private final OldVersions oldVersions;
    private final Deque<HotPartition> round = new ArrayDeque<>();
    private final Deque<DuePage> pages = new ArrayDeque<>();
    private final List<Due> gathered = new ArrayList<>();
    private final Set<String> goneOfCheckpoint = new HashSet<>();
    private final Set<String> keptThisRound = new HashSet<>();
    private final Map<String, Set<String>> goneOfPages = new HashMap<>();
    private TickCover.Mark mark;
    private long nextRoundMs;

    /// A row that says that objects may go, and those that it stands for.
    ///
    /// @param partition null for a row of a checkpoint
    /// @param whole whether these are all of them
    private record Due(
            @Nullable PartitionId partition,
            DoomedObject doomed,
            List<String> objects,
            boolean whole) {
        String row() {
            return doomed.key();
        }
    }

    private record DuePage(PartitionManifest manifest, DoomedPage page, String key) {}

    Collector(
            ArchiveContext context,
            ShardSource source,
            ShardKnowledge known,
            TickCover cover,
            Retirement retirement,
            Thinner thinner) {
        this.cover = cover;
        this.mark = cover.mark();
        this.context = context;
        this.source = source;
        this.shadow = known.shadow();
        this.book = known.book();
        this.storeClock = known.storeClock();
        this.newestCheckpoint = known.newestCheckpoint();
        this.thinner = thinner;
        this.gate = new DeletionGate(context, source.shard(), storeClock, retirement);
        this.oldVersions = new OldVersions(retirement.hidden().store());
        this.nextRoundMs = context.clock().millis() + context.settings().cleaning().collectMs();
    }

    @Override
    public String name() {
        return "collector";
    }

    @Override
    public StepResult step() {
        if (!source.isLeader()) {
            return StepResult.Stopped.leadershipLost(source);
        }
        try {
            boolean full =
                    gathered.stream().mapToInt(due -> due.objects().size()).sum()
                            >= DeletionGate.KEYS_MAX;
            HotPartition hot = round.peek();
            if (hot != null && !full) {
                return gather(hot);
            }
            if (!(gathered.isEmpty() && pages.isEmpty()) && !mark.isCovered()) {
                return new StepResult.Waiting(context.settings().journals().intervalMs());
            }
            if (!gathered.isEmpty()) {
                return deleteGathered();
            }
            DuePage page = pages.peek();
            return page == null ? nextRound() : collect(page);
        } catch (ObjectStoreException e) {
            return new StepResult.Failed(
                    "collector cannot reach the bucket: shard=" + source.shard(), e);
        }
    }

    private static StepResult damaged(PartitionId partition, RuntimeException error) {
        String what = "manifest is damaged, nothing of it is deleted: partition=" + partition;
        LOG.error("{}", what, error);
        return new StepResult.Failed(what, error);
    }

    private StepResult nextRound() throws ObjectStoreException {
        long now = context.clock().millis();
        if (now < nextRoundMs) {
            return new StepResult.Idle(nextRoundMs - now);
        }
        gatherOfCheckpoint();
        nextRoundMs = now + context.settings().cleaning().collectMs();
        keptThisRound.clear();
        Set<PartitionId> open = new HashSet<>();
        for (HotPartition hot : source.partitions()) {
            open.add(hot.id());
            // the store's clock is asked only when something may be due by our own
            boolean due =
                    book.standing(hot)
                            .map(standing -> standing.nextDeletionMs() <= now)
                            .orElse(true);
            if (hot.manifest().exists() && due) {
                round.add(hot);
            }
        }
        oldVersions.retain(open);
        return new StepResult.Progressed();
    }

    private void gatherOfCheckpoint() throws ObjectStoreException {
        Checkpointer.Verified newest = newestCheckpoint.get();
        if (newest != null) {
            goneOfCheckpoint.retainAll(newest.doomed().stream().map(DoomedObject::key).toList());
            for (DoomedObject object : due(newest.doomed(), goneOfCheckpoint)) {
                if (!thinner.isUndecided(object.key())) {
                    gathered.add(new Due(null, object, List.of(object.key()), true));
                }
            }
            mark = cover.mark();
        }
    }

    private StepResult gather(HotPartition hot) throws ObjectStoreException {
        try {
            PartitionManifest manifest = book.current(hot).orElse(null);
            // an older generation's doomed objects wait for this one's first version
            if (manifest != null && manifest.generation() == source.shard().generation()) {
                gather(manifest);
            }
            round.remove();
            return new StepResult.Progressed();
        } catch (RuntimeException e) {
            round.remove();
            return damaged(hot.id(), e);
        }
    }

    private void gather(PartitionManifest manifest) throws ObjectStoreException {
        Set<String> gone = book.goneOf(manifest.id());
        List<Due> found = new ArrayList<>();
        for (DoomedObject object : due(manifest.doomed(), gone)) {
            found.add(dueOf(manifest, object));
        }
        for (DoomedObject page : due(DoomedPages.asObjects(manifest), gone)) {
            DoomedPages.find(manifest, page.key())
                    .ifPresent(doomed -> pages.add(new DuePage(manifest, doomed, page.key())));
        }
        gathered.addAll(found);
        mark = cover.mark();
    }

    /// All of them: a restore point may keep more than one deletion takes, and the rest must still
    /// go.
    private List<DoomedObject> due(Collection<DoomedObject> doomed, Set<String> gone)
            throws ObjectStoreException {
        List<DoomedObject> candidates =
                doomed.stream().filter(object -> !gone.contains(object.key())).toList();
        if (candidates.isEmpty()) {
            return List.of();
        }
        long storeMs = storeClock.now().storeMs();
        return candidates.stream().filter(object -> object.deleteAfterMs() <= storeMs).toList();
    }

    private Due dueOf(PartitionManifest manifest, DoomedObject object) throws ObjectStoreException {
        String key = object.key();
        if (BucketKeys.parse(key) instanceof ObjectName.Manifest version) {
            OldVersions.Versions with = oldVersions.with(manifest, version);
            return new Due(manifest.id(), object, with.keys(), with.whole());
        }
        return new Due(manifest.id(), object, List.of(key), true);
    }

    private StepResult deleteGathered() throws ObjectStoreException {
        Map<String, Long> keys = new LinkedHashMap<>();
        List<Due> batch = new ArrayList<>();
        for (Due due : gathered) {
            if (!batch.isEmpty() && keys.size() + due.objects().size() > DeletionGate.KEYS_MAX) {
                break;
            }
            batch.add(due);
            for (String key : due.objects()) {
                keys.merge(key, key.equals(due.row()) ? bytesOf(due.doomed()) : 0, Math::max);
            }
        }
        Optional<Set<String>> gone = delete(keys);
        if (gone.isPresent()) {
            batch.forEach(due -> settle(due, gone.get()));
            gathered.removeAll(batch);
        }
        return new StepResult.Finished();
    }

    /// The row of an idle partition outlives its object, and each new leader finds it again.
    private long bytesOf(DoomedObject object) throws ObjectStoreException {
        long storeMs = storeClock.now().storeMs();
        long windowMs = gate.windowMs(object.key());
        boolean maybeSwept = windowMs > 0 && storeMs - object.deleteAfterMs() > windowMs;
        return maybeSwept && context.store().head(object.key()).isEmpty() ? 0 : object.bytes();
    }

    private void settle(Due due, Set<String> gone) {
        if (!gone.containsAll(due.objects())) {
            return; // somebody keeps it, or the store did not delete it: the next round looks again
        }
        PartitionId partition = due.partition();
        if (partition == null) {
            goneOfCheckpoint.add(due.row());
            shadow.gone(Set.of(due.row()));
        } else if (due.whole()) {
            book.markGone(partition, Set.of(due.row()));
            if (BucketKeys.parse(due.row()) instanceof ObjectName.Manifest version) {
                oldVersions.gone(version);
            }
        }
    }

    private StepResult collect(DuePage due) throws ObjectStoreException {
        try {
            Optional<Map<String, Long>> next =
                    DoomedPages.next(
                            context.store(),
                            due.manifest(),
                            due.page(),
                            goneOfPages,
                            keptThisRound);
            if (next.isEmpty()) {
                pages.remove(); // it names something that somebody keeps
                return new StepResult.Progressed();
            }
            return collect(due, next.get());
        } catch (RuntimeException e) {
            pages.remove();
            return damaged(due.manifest().id(), e);
        }
    }

    /// A doomed page goes with the segment objects it names: those first, then the page.
    private StepResult collect(DuePage due, Map<String, Long> next) throws ObjectStoreException {
        if (next.isEmpty()) {
            book.markGone(due.manifest().id(), Set.of(due.key()));
            goneOfPages.remove(due.key());
            pages.remove();
            return new StepResult.Finished();
        }
        Set<String> gone = delete(next).orElse(Set.of());
        goneOfPages.computeIfAbsent(due.key(), key -> new HashSet<>()).addAll(gone);
        boolean settled =
                next.keySet().stream()
                        .allMatch(key -> gone.contains(key) || keptThisRound.contains(key));
        if (!settled) {
            pages.poll(); // the next round tries again
        }
        return new StepResult.Progressed();
    }

    /// @return what was deleted or retired; empty when this round is over
    private Optional<Set<String>> delete(Map<String, Long> keys) throws ObjectStoreException {
        return switch (gate.remove(keys, thinner::isThinned)) {
            case DeletionGate.Deletion.Done done -> {
                keptThisRound.addAll(done.kept());
                yield Optional.of(done.gone());
            }
            case DeletionGate.Deletion.Held held -> {
                LOG.info(
                        "a restore point or hold cannot be read, nothing is deleted: {}, waiting={}",
                        held.by(),
                        keys.size());
                yield endRound();
            }
            case DeletionGate.Deletion.Fenced fenced -> {
                LOG.warn(
                        "a later generation was claimed, nothing is deleted: generation={}",
                        fenced.generation());
                yield endRound();
            }
        };
    }

    private Optional<Set<String>> endRound() {
        round.clear();
        gathered.clear();
        pages.clear();
        return Optional.empty();
    }
}
