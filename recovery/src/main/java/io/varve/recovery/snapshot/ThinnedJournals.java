// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackedIndex;
import io.varve.manifest.pack.SlimSections;
import io.varve.manifest.thinned.KeptIndexes;
import io.varve.manifest.thinned.KeptRecords;
import io.varve.manifest.thinned.KeptRecords.Row;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.Whereabouts.Span;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the restore window has kept of the journals that one shard deleted early (decision 0050).
/// Lists and reads when it is first asked. Thread-safe.
///
/// An object that cannot be read counts as absent: the caller reports what is then missing.
final class ThinnedJournals {
    private final ObjectStore store;
    private final ShardId shard;
    private final Once<List<ObjectName.Thinned>> names;
    private final Map<ObjectName.Thinned, Once<Map<Long, PackedIndex>>> indexes =
            new ConcurrentHashMap<>();
    private final Map<ObjectName.Thinned, Once<Map<Place, Row>>> copies = new ConcurrentHashMap<>();

    private final Once<Map<PartitionId, List<JournalPart>>> spare;

    private record Place(int partition, long baseOffset, long endOffset) {}

    private interface Reading<T> {
        T read() throws ObjectStoreException;
    }

    /// A read that many threads need.
    private static final class Once<T> {
        private final ReentrantLock lock = new ReentrantLock();
        private final Reading<T> reading;
        private @Nullable T value; // guarded by the lock

        Once(Reading<T> reading) {
            this.reading = reading;
        }

        T get() throws ObjectStoreException {
            lock.lock();
            try {
                if (value == null) {
                    value = reading.read();
                }
                return value;
            } finally {
                lock.unlock();
            }
        }
    }

    /// @param doomed by the checkpoint from which the shard is read
    ThinnedJournals(ObjectStore store, ShardId shard, List<DoomedObject> doomed) {
        this.spare = new Once<>(() -> sectionsOf(doomed));
        this.store = store;
        this.shard = shard;
        this.names =
                new Once<>(() ->
                        WholeObjects.list(store, BucketKeys.thinnedPrefix(shard)).stream()
                                .map(object -> BucketKeys.parse(object.key()))
                                .filter(ObjectName.Thinned.class::isInstance)
                                .map(ObjectName.Thinned.class::cast)
                                .toList());
    }

    /// The index of the journal of this key and size; empty when it was not kept.
    Optional<PackedIndex> indexOf(String key, long bytes) throws ObjectStoreException {
        if (BucketKeys.parse(key) instanceof ObjectName.Journal journal
                && journal.shard().equals(shard)) {
            for (ObjectName.Thinned name : names.get()) {
                PackedIndex found =
                        name.topicId() == null && name.spans(journal.firstIndex())
                                ? indexesIn(name).get(journal.firstIndex())
                                : null;
                if (found != null && found.objectBytes() == bytes) {
                    return Optional.of(found);
                }
            }
        }
        return Optional.empty();
    }

    /// The journals that begin within `[fromIndex, untilIndex)` as a listing showed them before any
    /// was thinned.
    ///
    /// A leader that was cut off for hours may put its last journals when the real ones are gone.
    /// They end elsewhere, so a kept index counts before a journal of another size.
    ///
    /// @param listed those that are left
    List<ObjectInfo> with(List<ObjectInfo> listed, long fromIndex, long untilIndex)
            throws ObjectStoreException {
        TreeMap<String, ObjectInfo> all = new TreeMap<>();
        listed.forEach(object -> all.put(object.key(), object));
        TreeMap<Long, PackedIndex> kept = new TreeMap<>();
        for (ObjectName.Thinned name : names.get()) {
            if (name.topicId() == null
                    && name.firstIndex() < untilIndex
                    && name.endIndex() > fromIndex) {
                for (PackedIndex index : indexesIn(name).values()) {
                    ObjectInfo there = all.get(keyAt(index.firstIndex()));
                    if (there == null || there.bytes() != index.objectBytes()) {
                        kept.put(index.firstIndex(), index);
                    }
                }
            }
        }
        for (PackedIndex index :
                kept.subMap(Math.min(fromIndex, untilIndex), untilIndex).values()) {
            String key = keyAt(index.firstIndex());
            all.subMap(key, keyAt(index.endIndex())).clear();
            all.put(
                    key,
                    new ObjectInfo(
                            key, index.objectBytes(), Instant.ofEpochMilli(index.createdAtMs())));
        }
        return List.copyOf(all.values());
    }

    private String keyAt(long firstIndex) {
        return BucketKeys.journal(shard, firstIndex);
    }

    private Map<Long, PackedIndex> indexesIn(ObjectName.Thinned name) throws ObjectStoreException {
        return read(indexes, name, () -> KeptIndexes.read(store, name));
    }

    /// A partition's sections, with those of the thinned journals that the checkpoint dooms among
    /// them. It dooms by the shard's newest state, so a tick just after it may need them.
    ///
    /// @param known in the order of their offsets
    List<JournalPart> around(PartitionId id, List<JournalPart> known) throws ObjectStoreException {
        Set<String> keys = known.stream().map(JournalPart::key).collect(Collectors.toSet());
        return Stream.concat(
                        known.stream(),
                        spare.get().getOrDefault(id, List.of()).stream()
                                .filter(part -> !keys.contains(part.key())))
                .sorted(Comparator.comparingLong(part -> part.section().baseOffset()))
                .toList();
    }

    private Map<PartitionId, List<JournalPart>> sectionsOf(List<DoomedObject> doomed)
            throws ObjectStoreException {
        SlimSections slim = new SlimSections();
        List<JournalPart> parts = new ArrayList<>();
        for (DoomedObject journal : doomed) {
            indexOf(journal.key(), journal.bytes()).stream()
                    .flatMap(kept -> kept.open(journal.key(), slim).sections().stream())
                    .filter(PackSection::hasRecords)
                    .forEach(section -> parts.add(JournalPart.ofThinned(journal.key(), section)));
        }
        return parts.stream().collect(Collectors.groupingBy(part -> part.section().partition()));
    }

    /// The copy of a section of the journal that begins at an index; empty when there is none.
    Optional<Span> copyOf(long firstIndex, PackSection section) throws ObjectStoreException {
        for (ObjectName.Thinned name : names.get()) {
            if (section.partition().topicId().equals(name.topicId()) && name.spans(firstIndex)) {
                Row row =
                        read(copies, name, () -> rowsOf(name))
                                .get(
                                        new Place(
                                                section.partition().partition(),
                                                section.baseOffset(),
                                                section.endOffset()));
                if (row != null) {
                    return Optional.of(new Span(name.key(), row.position(), row.length()));
                }
            }
        }
        return Optional.empty();
    }

    private Map<Place, Row> rowsOf(ObjectName.Thinned name) throws ObjectStoreException {
        Map<Place, Row> rows = new HashMap<>();
        KeptRecords.rows(store, name)
                .forEach(row ->
                        rows.put(
                                new Place(row.partition(), row.baseOffset(), row.endOffset()),
                                row));
        return rows;
    }

    private static <K, V> Map<K, V> read(
            Map<ObjectName.Thinned, Once<Map<K, V>>> known,
            ObjectName.Thinned name,
            Reading<Map<K, V>> reading)
            throws ObjectStoreException {
        Reading<Map<K, V>> orNothing =
                () -> {
                    try {
                        return reading.read();
                    } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
                        return Map.of();
                    }
                };
        return known.computeIfAbsent(name, _ -> new Once<>(orNothing)).get();
    }
}
