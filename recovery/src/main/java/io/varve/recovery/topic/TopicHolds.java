// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.hold.Marker;
import io.varve.manifest.hold.MarkerStore;
import io.varve.manifest.hold.NamedManifest;
import io.varve.manifest.hold.TopicHold;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.DeleteResult;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Looks after the holds of restored topics: lets go of the borrowed objects that no manifest
/// version in the bucket names any more, and removes what runs left that never opened their topic.
///
/// Whatever can be restored, undeleted or read names a manifest version that exists. So the window,
/// restore points and the undelete time need no rule here. In doubt a hold stays. Owner: one thread
/// of the controller.
public final class TopicHolds {

    /// A loan that is older is not opened any more; after twice the time it is removed.
    public static final Duration LOAN_LIMIT = Duration.ofMinutes(30);

    /// An interrupted copy can be continued for so long after its last write.
    private static final Duration COPY_KEPT = Duration.ofDays(7);

    /// A collector that listed the holds before a new one came must still find the old one.
    private static final Duration REPLACED_KEPT = Duration.ofMinutes(2);

    private static final int DELETED_AT_ONCE = 500;
    private static final int PUTS_MAX = 5;

    private final ObjectStore store;
    private final int generation;

    /// By topic: the manifest versions for which its newest hold is right.
    private final Map<Uuid, List<ObjectName.Manifest>> looked = new HashMap<>();

    /// Restored topics that were found to borrow nothing, which stays so.
    private final Set<Uuid> independent = new HashSet<>();

    /// @param generation of the running cluster
    public TopicHolds(ObjectStore store, int generation) {
        this.store = store;
        this.generation = generation;
    }

    /// One look at every hold: one listing, and a few requests for each topic that has one.
    ///
    /// @param restored the restored topics of the cluster, by id
    /// @param window the longest restore window
    /// @return what could not be looked at because of damage
    public List<String> tend(Map<Uuid, String> restored, Duration window)
            throws ObjectStoreException {
        Map<Uuid, List<TopicHold.Listed>> all = new TreeMap<>();
        restored.keySet().stream()
                .filter(id -> !independent.contains(id))
                .forEach(id -> all.put(id, List.of()));
        TopicHold.list(store).forEach(holds -> all.put(holds.getFirst().topicId(), holds));
        looked.keySet().retainAll(all.keySet());
        independent.retainAll(restored.keySet());
        List<String> damaged = new ArrayList<>();
        if (all.isEmpty() || ClusterFiles.newestGeneration(store).orElse(0) != generation) {
            return damaged;
        }
        Instant now = store.serverTime();
        for (Map.Entry<Uuid, List<TopicHold.Listed>> topic : all.entrySet()) {
            try {
                if (topic.getValue().isEmpty()) {
                    holdAgain(
                            topic.getKey(),
                            Objects.requireNonNull(restored.get(topic.getKey())),
                            now);
                } else {
                    tend(topic.getValue(), restored.containsKey(topic.getKey()), now, window);
                }
            } catch (CorruptObjectException
                    | VersionTooNewException
                    | ObjectStoreException.NotFound e) {
                damaged.add(String.valueOf(e.getMessage()));
            }
        }
        return damaged;
    }

    /// Somebody may have deleted the hold.
    private void holdAgain(Uuid id, String name, Instant now) throws ObjectStoreException {
        List<ObjectInfo> objects = WholeObjects.list(store, BucketKeys.topicPrefix(name, id));
        Set<String> needed = borrowed(versions(objects));
        Set<String> putBack = borrowed(puttingBack(objects));
        needed.addAll(putBack);
        if (needed.isEmpty()) {
            independent.add(id);
        } else {
            String run = putBack.isEmpty() ? "" : TopicHold.PUT_BACK;
            var _ =
                    new TopicHold(name, id, 0, run, now.toEpochMilli(), List.copyOf(needed))
                            .put(store);
        }
    }

    private void tend(List<TopicHold.Listed> holds, boolean alive, Instant now, Duration window)
            throws ObjectStoreException {
        TopicHold hold = holds.getLast().read(store).orElse(null);
        if (hold == null) {
            return;
        }
        boolean putsBack = hold.run().equals(TopicHold.PUT_BACK);
        independent.remove(hold.topicId());
        if (putsBack
                && !holds.getLast().writtenAt().plus(LOAN_LIMIT.multipliedBy(2)).isBefore(now)) {
            looked.remove(hold.topicId());
            return; // the manifests that borrow its objects may be still to come
        }
        List<ObjectInfo> objects =
                WholeObjects.list(store, BucketKeys.topicPrefix(hold.topicName(), hold.topicId()));
        List<ObjectName.Manifest> versions = versions(objects);
        if (!alive
                && !putsBack
                && !looked.containsKey(hold.topicId())
                && !wasOpened(store, hold.topicName(), hold.topicId())) {
            // An earlier generation may have opened it in its last second.
            boolean earlier =
                    versions.stream().anyMatch(version -> version.generation() < generation);
            Duration kept =
                    (hold.run().isEmpty() ? LOAN_LIMIT.multipliedBy(2) : COPY_KEPT)
                            .plus(earlier ? window : Duration.ZERO);
            if (Stream.concat(
                            objects.stream().map(ObjectInfo::lastModified),
                            Stream.of(holds.getFirst().writtenAt()))
                    .allMatch(at -> at.plus(kept).isBefore(now))) {
                abandon(store, hold.topicName(), hold.topicId());
                delete(store, holds.stream().map(TopicHold.Listed::key).toList());
            }
            return;
        }
        if (holds.getLast().writtenAt().plus(REPLACED_KEPT).isBefore(now)) {
            delete(
                    store,
                    holds.subList(0, holds.size() - 1).stream()
                            .map(TopicHold.Listed::key)
                            .toList());
        }
        if (versions.equals(looked.get(hold.topicId()))
                || (alive && lacksManifests(hold, versions))) {
            return;
        }
        Set<String> needed = hold.keys().isEmpty() ? new HashSet<>() : borrowed(versions);
        if (putsBack) {
            needed.addAll(borrowed(puttingBack(objects)));
        }
        if (needed.isEmpty()) {
            delete(store, holds.stream().map(TopicHold.Listed::key).toList());
            independent.add(hold.topicId());
        } else if (needed.equals(new HashSet<>(hold.keys()))
                || hold.next(List.copyOf(needed), now.toEpochMilli()).put(store)) {
            looked.put(hold.topicId(), versions);
        }
    }

    /// A manifest that was deleted by accident may be brought back, and then needs its objects.
    private static boolean lacksManifests(TopicHold hold, List<ObjectName.Manifest> versions) {
        Set<Integer> partitions = new HashSet<>();
        versions.forEach(version -> partitions.add(version.partition().partition()));
        return hold.keys().stream()
                .anyMatch(key ->
                        BucketKeys.parse(key) instanceof ObjectName.Segment name
                                ? !partitions.contains(name.partition().partition())
                                : partitions.isEmpty());
    }

    /// The versions that together borrow all that any version does. Within a generation a version
    /// borrows no more than the one before it, but for those of [#puttingBack]. So that is the
    /// oldest of each. Those of earlier generations are never deleted: they count until the first
    /// of a later one has been, or while a marker names them.
    private List<ObjectName.Manifest> versions(List<ObjectInfo> objects)
            throws ObjectStoreException {
        Map<PartitionId, TreeMap<Integer, ObjectName.Manifest>> oldest = new TreeMap<>();
        for (ObjectInfo object : objects) {
            if (BucketKeys.parse(object.key()) instanceof ObjectName.Manifest version) {
                oldest.computeIfAbsent(version.partition(), _ -> new TreeMap<>())
                        .putIfAbsent(version.generation(), version);
            }
        }
        List<ObjectName.Manifest> versions = new ArrayList<>();
        boolean passedOver = false;
        for (TreeMap<Integer, ObjectName.Manifest> own : oldest.values()) {
            ObjectName.Manifest running = own.get(generation);
            boolean alone = running != null && running.version() > 1;
            versions.addAll(own.tailMap(alone ? generation : 0).values());
            passedOver |= alone && own.firstKey() < generation;
        }
        if (passedOver) {
            for (Marker marker : MarkerStore.all(store)) {
                for (NamedManifest named : marker.partitions()) {
                    if (oldest.containsKey(named.id())
                            && BucketKeys.parse(named.key())
                                    instanceof ObjectName.Manifest version) {
                        versions.add(version);
                    }
                }
            }
        }
        return versions;
    }

    /// The versions in the bucket that put records back. The newest version of a generation names
    /// the last of them, and the version before that one names the next.
    private List<ObjectName.Manifest> puttingBack(List<ObjectInfo> objects)
            throws ObjectStoreException {
        Map<String, TreeMap<Long, ObjectName.Manifest>> lines = new HashMap<>();
        for (ObjectInfo object : objects) {
            if (BucketKeys.parse(object.key()) instanceof ObjectName.Manifest name) {
                lines.computeIfAbsent(
                                name.partition() + " " + name.generation(), _ -> new TreeMap<>())
                        .put(name.version(), name);
            }
        }
        return ParallelReads.map(lines.values(), this::puttingBack).stream()
                .flatMap(List::stream)
                .toList();
    }

    private List<ObjectName.Manifest> puttingBack(TreeMap<Long, ObjectName.Manifest> line)
            throws ObjectStoreException {
        List<ObjectName.Manifest> found = new ArrayList<>();
        Map.Entry<Long, ObjectName.Manifest> next = line.lastEntry();
        while (next != null) {
            ObjectName.Manifest name = next.getValue();
            PartitionManifest.PutBack last =
                    ManifestStore.read(
                                    store,
                                    name.topicName(),
                                    name.partition(),
                                    new ManifestRef(name.generation(), name.version()))
                            .putBack();
            if (last == null) {
                break;
            }
            found.add(line.ceilingEntry(Math.min(last.version(), name.version())).getValue());
            next = line.lowerEntry(Math.min(last.version(), name.version()));
        }
        return found;
    }

    private Set<String> borrowed(List<ObjectName.Manifest> versions) throws ObjectStoreException {
        Set<String> keys = new ConcurrentSkipListSet<>();
        ParallelReads.map(versions, version -> keys.addAll(borrowed(version)));
        return keys;
    }

    /// Pages go before or with the versions that name them, so a version that has lost one stands
    /// for the next.
    private List<String> borrowed(ObjectName.Manifest oldest) throws ObjectStoreException {
        for (long version = oldest.version(); ; version++) {
            PartitionManifest manifest =
                    ManifestStore.read(
                            store,
                            oldest.topicName(),
                            oldest.partition(),
                            new ManifestRef(oldest.generation(), version));
            List<SegmentEntry> rows = new ArrayList<>(manifest.entries());
            try {
                for (PageRef page : manifest.pages()) {
                    if (page.borrowed() > 0) {
                        rows.addAll(
                                ManifestStore.readPage(
                                                store, manifest.topicName(), manifest.id(), page)
                                        .rows()
                                        .entries());
                    }
                }
            } catch (ObjectStoreException.NotFound _) {
                continue; // after the newest version the read fails, and the hold stays
            }
            return rows.stream()
                    .filter(SegmentEntry::isBorrowed)
                    .map(row -> row.key(manifest.topicName(), manifest.id()))
                    .toList();
        }
    }

    /// Adds objects to a living topic's hold, before its manifests borrow them.
    public static void holdForPutBack(
            ObjectStore store, String name, Uuid id, Set<String> keys, long nowMs)
            throws ObjectStoreException {
        for (int tries = 0; tries < PUTS_MAX; tries++) {
            Optional<TopicHold.Listed> newest =
                    TopicHold.list(store).stream()
                            .map(List::getLast)
                            .filter(listed -> listed.topicId().equals(id))
                            .findAny();
            Set<String> all = new TreeSet<>(keys);
            if (newest.isPresent()) {
                newest.get().read(store).ifPresent(hold -> all.addAll(hold.keys()));
            }
            int sequence = newest.map(listed -> listed.sequence() + 1).orElse(0);
            if (new TopicHold(name, id, sequence, TopicHold.PUT_BACK, nowMs, List.copyOf(all))
                    .put(store)) {
                return;
            }
        }
        throw new ObjectStoreException.Transient(
                "others keep changing the topic's hold: topic=" + name, null);
    }

    /// Whether a shard has carried the topic: it writes `topic.json`, and after a deletion the
    /// intent.
    static boolean wasOpened(ObjectStore store, String name, Uuid id) throws ObjectStoreException {
        return store.head(BucketKeys.topicJson(name, id)).isPresent()
                || store.head(BucketKeys.trash(id)).isPresent();
    }

    /// Deletes all that a run has written. No cluster may know the topic, or come to know it.
    public static void abandon(ObjectStore store, String name, Uuid id)
            throws ObjectStoreException {
        delete(
                store,
                WholeObjects.list(store, BucketKeys.topicPrefix(name, id)).stream()
                        .map(ObjectInfo::key)
                        .toList());
        delete(store, List.of(TopicHold.firstKey(id)));
    }

    private static void delete(ObjectStore store, List<String> keys) throws ObjectStoreException {
        for (int from = 0; from < keys.size(); from += DELETED_AT_ONCE) {
            for (DeleteResult result :
                    store.delete(keys.subList(from, Math.min(keys.size(), from + DELETED_AT_ONCE)))
                            .values()) {
                if (result instanceof DeleteResult.Failed failed) {
                    throw failed.error();
                }
            }
        }
    }
}
