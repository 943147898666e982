// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.partition;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Puts together a manifest version that is gone or damaged: from the newest older version that can
/// be read, and from what segment objects say of themselves.
///
/// A segment object holds committed records only, so any objects of the same generation that cover
/// the offsets give the right ones; of several, the newest count, because compaction and merging
/// make those. Only a direct segment may hold records that the rebuild of a shard has dropped, so
/// it counts only if its leader epoch is the partition's. What was doomed since the older version
/// is not known: it becomes an orphan. Owner: the caller's thread.
public final class ManifestRebuild {
    private static final int WINDOW = 256;

    /// What is to be made.
    ///
    /// @param ref the version that is gone, or the next one when a page of the newest is gone
    /// @param logStart, archivedEnd as the partition's shard knows them: the version must hold at
    ///   least that
    /// @param journaledEnd, epochs as the journals tell them
    /// @param acceptLoss call offsets lost that no segment holds, instead of giving up
    public record Wanted(
            String topicName,
            PartitionId id,
            ManifestRef ref,
            long logStart,
            long archivedEnd,
            long journaledEnd,
            List<EpochStart> epochs,
            boolean acceptLoss) {}

    /// A row, and what tells which one counts where several cover the same offsets.
    ///
    /// @param entry null for a gap
    /// @param madeFor version for which the object was made
    private record Row(
            long base,
            long end,
            @Nullable SegmentEntry entry,
            @Nullable Gap gap,
            List<EpochStart> epochs,
            long madeFor) {
        static Row of(SegmentEntry entry, List<EpochStart> epochs) {
            return new Row(
                    entry.baseOffset(),
                    entry.endOffset(),
                    entry,
                    null,
                    epochs,
                    entry.isBorrowed() ? 0 : entry.madeForVersion());
        }

        static Row of(Gap gap) {
            return new Row(gap.baseOffset(), gap.endOffset(), null, gap, List.of(), 0);
        }
    }

    private final ObjectStore store;
    private final Wanted wanted;
    private final RandomGenerator random;
    private final TreeMap<Long, List<Row>> rows = new TreeMap<>();

    private ManifestRebuild(ObjectStore store, Wanted wanted, RandomGenerator random) {
        this.store = store;
        this.wanted = wanted;
        this.random = random;
    }

    /// @param random names new pages
    /// @return empty when the objects that are there do not cover all offsets
    public static Optional<ManifestChange> of(
            ObjectStore store, Wanted wanted, RandomGenerator random) throws ObjectStoreException {
        return new ManifestRebuild(store, wanted, random).rebuild();
    }

    private Optional<ManifestChange> rebuild() throws ObjectStoreException {
        PartitionManifest before = before().orElse(null);
        Map<String, ObjectInfo> there = new HashMap<>();
        for (ObjectInfo object :
                WholeObjects.list(
                        store, BucketKeys.segmentPrefix(wanted.topicName(), wanted.id()))) {
            there.put(object.key(), object);
        }
        Set<String> known = before == null ? Set.of() : addRowsOf(before, there);
        addOthers(there, known, before == null ? null : before.putBack());
        long start = Math.max(wanted.logStart(), before == null ? 0 : before.logStart());
        List<Row> cover = wanted.acceptLoss() ? withHoles(start) : cover(start);
        long end = cover.isEmpty() ? start : cover.getLast().end();
        return end < wanted.archivedEnd()
                ? Optional.empty()
                : Optional.of(manifest(before, start, end, cover));
    }

    /// The newest older version of the generation; if it has none, what its cut says of the one
    /// that it began with.
    private Optional<PartitionManifest> before() throws ObjectStoreException {
        ManifestRef ref = wanted.ref();
        for (ManifestRef older :
                ManifestStore.versions(store, wanted.topicName(), wanted.id()).reversed()) {
            if (older.generation() == ref.generation() && older.version() < ref.version()) {
                Optional<PartitionManifest> read = read(older);
                if (read.isPresent()) {
                    return read;
                }
            }
        }
        if (ref.generation() == 1) {
            return Optional.empty();
        }
        Optional<Cut.PartitionCut> began =
                ClusterFiles.cut(store, ref.generation())
                        .map(Cut::partitions)
                        .orElse(List.of())
                        .stream()
                        .filter(row -> row.id().equals(wanted.id()) && row.manifestVersion() > 0)
                        .findFirst();
        if (began.isEmpty()) {
            return Optional.empty();
        }
        Cut.PartitionCut row = began.get();
        Optional<PartitionManifest> older =
                read(new ManifestRef(row.manifestGeneration(), row.manifestVersion()));
        return older.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        ManifestChange.continued(
                                        store,
                                        older.get(),
                                        new ManifestRank(ref.generation(), 0, 0),
                                        Math.min(row.endOffset(), older.get().archivedEnd()),
                                        random,
                                        0)
                                .manifest());
    }

    private Optional<PartitionManifest> read(ManifestRef ref) throws ObjectStoreException {
        try {
            return Optional.of(ManifestStore.read(store, wanted.topicName(), wanted.id(), ref));
        } catch (ObjectStoreException.NotFound
                | CorruptObjectException
                | VersionTooNewException e) {
            return Optional.empty();
        }
    }

    private void add(Row row) {
        rows.computeIfAbsent(row.base(), base -> new ArrayList<>()).add(row);
    }

    /// @return keys of segments that it names, whether they are there or not
    private Set<String> addRowsOf(PartitionManifest before, Map<String, ObjectInfo> there)
            throws ObjectStoreException {
        Set<String> named = new HashSet<>();
        List<SegmentRun> runs = new ArrayList<>();
        for (PageRef page : before.pages()) {
            try {
                runs.add(
                        ManifestStore.readPage(store, wanted.topicName(), wanted.id(), page)
                                .rows());
            } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
                // its segments are found by their names
            }
        }
        runs.add(before.inline());
        for (SegmentRun run : runs) {
            run.gaps().forEach(gap -> add(Row.of(gap)));
            for (SegmentEntry entry : run.entries()) {
                String key = entry.key(wanted.topicName(), wanted.id());
                named.add(key);
                if (entry.isBorrowed() || there.containsKey(key)) {
                    add(Row.of(entry, List.of()));
                }
            }
        }
        return named;
    }

    /// Segments of this generation that the older version does not name. Those from before records
    /// were put back are doomed, and stay only while they are borrowed.
    private void addOthers(
            Map<String, ObjectInfo> there,
            Set<String> known,
            PartitionManifest.@Nullable PutBack putBack)
            throws ObjectStoreException {
        boolean restored =
                ClusterFiles.newestGeneration(store).orElse(0) > wanted.ref().generation();
        List<ObjectName.Segment> others = new ArrayList<>();
        for (String key : there.keySet()) {
            if (!known.contains(key)
                    && BucketKeys.parse(key) instanceof ObjectName.Segment name
                    && name.generation() == wanted.ref().generation()
                    && !(restored && cameLater(name))
                    && !(putBack != null
                            && name.endOffset() <= putBack.endOffset()
                            && name.madeForVersion() < putBack.version())) {
                others.add(name);
            }
        }
        for (int from = 0; from < others.size(); from += WINDOW) {
            for (Optional<Row> row :
                    ParallelReads.map(
                            others.subList(from, Math.min(others.size(), from + WINDOW)),
                            this::rowOf)) {
                row.ifPresent(this::add);
            }
        }
    }

    /// A restore that went on from the wanted version has left out what came after it: records
    /// behind its end, and compaction that relied on them.
    private boolean cameLater(ObjectName.Segment name) {
        return name.madeForVersion() > wanted.ref().version()
                || name.endOffset() > wanted.archivedEnd();
    }

    /// Where compaction took records out, there are fewer than offsets.
    private Optional<Row> rowOf(ObjectName.Segment name) throws ObjectStoreException {
        try {
            PackIndex index = PackReader.open(store, name.key());
            PackSection section = index.sectionIn(name.key(), wanted.id());
            if (section.baseOffset() != name.baseOffset()
                    || section.endOffset() != name.endOffset()
                    || (name.isDirect()
                            && (name.endOffset() > wanted.journaledEnd()
                                    || !section.endsIn(wanted.epochs())))) {
                return Optional.empty();
            }
            boolean compacted = section.recordCount() < section.endOffset() - section.baseOffset();
            return Optional.of(
                    Row.of(
                            SegmentEntry.of(
                                    index,
                                    name.generation(),
                                    name.madeForVersion(),
                                    name.random(),
                                    compacted),
                            section.epochs()));
        } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
            return Optional.empty();
        }
    }

    /// All that is there from the start to the archived end, with a gap for what is not.
    private List<Row> withHoles(long start) {
        List<Row> all = new ArrayList<>();
        long position = start;
        while (position < wanted.archivedEnd()) {
            List<Row> run = cover(position);
            all.addAll(run);
            position = run.isEmpty() ? position : run.getLast().end();
            Long next = rows.higherKey(position);
            long end = Math.min(next == null ? Long.MAX_VALUE : next, wanted.archivedEnd());
            if (position < end) {
                all.add(Row.of(new Gap(position, end, Gap.Reason.LOST)));
                position = end;
            }
        }
        return all;
    }

    /// Rows one behind the other, as far as they go; the first may begin in front.
    private List<Row> cover(long start) {
        Map<Long, Long> reach = new HashMap<>();
        Map<Long, Row> best = new HashMap<>();
        for (Map.Entry<Long, List<Row>> at : rows.descendingMap().entrySet()) {
            Row chosen = newest(at.getValue(), reach);
            best.put(at.getKey(), chosen);
            reach.put(at.getKey(), reach.getOrDefault(chosen.end(), chosen.end()));
        }
        List<Row> first = new ArrayList<>();
        rows.headMap(start, true)
                .values()
                .forEach(
                        same -> same.stream().filter(row -> row.end() > start).forEach(first::add));
        List<Row> cover = new ArrayList<>();
        Row next = first.isEmpty() ? null : newest(first, reach);
        while (next != null) {
            cover.add(next);
            next = best.get(next.end());
        }
        return cover;
    }

    /// The one from which it goes furthest; of several, the one made last.
    private static Row newest(List<Row> same, Map<Long, Long> reach) {
        Row best = same.getFirst();
        for (Row row : same) {
            long far = reach.getOrDefault(row.end(), row.end());
            long bestFar = reach.getOrDefault(best.end(), best.end());
            if (far > bestFar || (far == bestFar && row.madeFor() > best.madeFor())) {
                best = row;
            }
        }
        return best;
    }

    private ManifestChange manifest(
            @Nullable PartitionManifest before, long start, long end, List<Row> cover) {
        ManifestChange.Paged paged =
                ManifestChange.paged(
                        wanted.topicName(), wanted.id(), run(cover, start, end), random);
        List<ManifestPage> pages = paged.pages();
        SegmentRun kept = paged.inline();
        int generation = wanted.ref().generation();
        ManifestRank rank =
                before != null && before.generation() == generation
                        ? before.rank()
                        : new ManifestRank(generation, 0, 0);
        PartitionManifest manifest =
                new PartitionManifest(
                        wanted.topicName(),
                        wanted.id(),
                        generation,
                        wanted.ref().version(),
                        rank,
                        previous(before),
                        start,
                        end,
                        pages.stream().map(ManifestPage::ref).toList(),
                        kept.entries(),
                        kept.gaps(),
                        List.of(),
                        List.of(),
                        epochs(before, start, cover),
                        before == null ? null : before.putBack());
        ManifestInvariants.check(manifest);
        return new ManifestChange(manifest, pages);
    }

    private PartitionManifest.@Nullable Previous previous(@Nullable PartitionManifest before) {
        ManifestRef ref = wanted.ref();
        if (ref.version() == 1) {
            return before == null ? null : before.previous();
        }
        return before != null
                        && before.ref().equals(new ManifestRef(ref.generation(), ref.version() - 1))
                ? before.asPrevious()
                : new PartitionManifest.Previous(ref.generation(), ref.version() - 1, 0);
    }

    private static SegmentRun run(List<Row> part, long base, long end) {
        List<SegmentEntry> entries = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        for (Row row : part) {
            if (row.entry() != null) {
                entries.add(row.entry());
            } else if (row.gap() != null) {
                gaps.add(row.gap());
            }
        }
        return new SegmentRun(base, end, entries, gaps);
    }

    /// Ascending, none that begins where a later one does.
    private static List<EpochStart> epochs(
            @Nullable PartitionManifest before, long start, List<Row> cover) {
        List<EpochStart> all = new ArrayList<>(before == null ? List.of() : before.epochStarts());
        cover.forEach(row -> all.addAll(row.epochs()));
        List<EpochStart> epochs = new ArrayList<>();
        for (EpochStart epoch : all) {
            if (!epochs.isEmpty() && epochs.getLast().epoch() >= epoch.epoch()) {
                continue;
            }
            long from = Math.max(epoch.startOffset(), start);
            while (!epochs.isEmpty() && epochs.getLast().startOffset() >= from) {
                epochs.removeLast();
            }
            epochs.add(new EpochStart(epoch.epoch(), from));
        }
        return epochs;
    }

    /// Puts what was made: in place of what is damaged, or where nothing is.
    public static void write(ObjectStore store, ManifestChange change) throws ObjectStoreException {
        PartitionManifest made = change.manifest();
        String key =
                BucketKeys.manifest(made.topicName(), made.id(), made.generation(), made.version());
        if (store.head(key).isPresent()) {
            var _ = store.delete(List.of(key));
        }
        var _ = ManifestStore.commit(store, change);
    }
}
