// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/// Which manifest versions go with a doomed one: it stands for all older ones of its generation,
/// down to the doomed one before. Versions have no gaps, so their names follow from what went
/// before; a listing is needed the first time only. Owner: the collector.
final class OldVersions {
    private final ObjectStore store;
    private final Map<PartitionId, ObjectName.Manifest> newestGone = new HashMap<>();

    OldVersions(ObjectStore store) {
        this.store = store;
    }

    /// Keys of versions.
    ///
    /// @param whole whether these are all that go with the doomed one
    record Versions(List<String> keys, boolean whole) {}

    /// @param doomed named by `manifest`
    Versions with(PartitionManifest manifest, ObjectName.Manifest doomed)
            throws ObjectStoreException {
        // A version that a restore left out goes alone: the one in front of it is the restore's
        // base.
        if (manifest.doomed().stream()
                .anyMatch(row ->
                        row.key().equals(doomed.key()) && row.reason().equals(OrphanScan.REASON))) {
            return new Versions(List.of(doomed.key()), true);
        }
        ObjectName.Manifest gone = newestGone.get(manifest.id());
        long from = gone != null && isBefore(gone, doomed) ? gone.version() : 0;
        for (DoomedObject row : manifest.doomed()) {
            if (BucketKeys.parse(row.key()) instanceof ObjectName.Manifest other
                    && isBefore(other, doomed)) {
                from = Math.max(from, other.version());
            }
        }
        return from == 0 || doomed.version() - from > DeletionGate.KEYS_MAX
                ? listed(doomed)
                : new Versions(
                        LongStream.rangeClosed(from + 1, doomed.version())
                                .mapToObj(version -> keyOf(doomed, version))
                                .toList(),
                        true);
    }

    private static boolean isBefore(ObjectName.Manifest one, ObjectName.Manifest other) {
        return one.generation() == other.generation() && one.version() < other.version();
    }

    private static String keyOf(ObjectName.Manifest like, long version) {
        return BucketKeys.manifest(like.topicName(), like.partition(), like.generation(), version);
    }

    private Versions listed(ObjectName.Manifest doomed) throws ObjectStoreException {
        String prefix =
                BucketKeys.manifestPrefix(
                        doomed.topicName(), doomed.partition(), doomed.generation());
        List<String> older =
                store.list(prefix, "", DeletionGate.KEYS_MAX).stream()
                        .map(ObjectInfo::key)
                        .filter(key -> key.compareTo(doomed.key()) <= 0)
                        .toList();
        return new Versions(older, older.size() < DeletionGate.KEYS_MAX);
    }

    /// A doomed version is gone, and all that went with it. Older ones may be there still: somebody
    /// keeps them, and they have doomed rows of their own.
    void gone(ObjectName.Manifest doomed) {
        newestGone.merge(
                doomed.partition(), doomed, (one, other) -> isBefore(one, other) ? other : one);
    }

    void retain(Set<PartitionId> open) {
        newestGone.keySet().retainAll(open);
    }
}
