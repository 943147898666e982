// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.audit;

import io.varve.manifest.PartitionId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.hold.Marker;
import io.varve.manifest.hold.MarkerStore;
import io.varve.manifest.hold.NamedManifest;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.retired.RetiredKeys;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Reads restore points and holds, and whether what they name is there. Manifest versions that they
/// name, and all that those name, are looked at with their partitions. One instance per look.
/// Owner: the audit's thread.
final class MarkersAudit {
    private final AuditPass pass;
    private final Map<String, String> markers = new HashMap<>();
    private final Map<PartitionId, List<Kept.NamedBy>> partitions = new HashMap<>();
    private boolean allUnknown;

    MarkersAudit(AuditPass pass) {
        this.pass = pass;
    }

    Kept read() throws ObjectStoreException {
        for (String prefix : List.of(BucketKeys.HOLDS_PREFIX, BucketKeys.RESTORE_POINTS_PREFIX)) {
            for (ObjectInfo object : WholeObjects.list(pass.store(), prefix)) {
                pass.saw(object);
                read(object);
            }
        }
        lookForNamed();
        return new Kept(
                markers,
                partitions,
                allUnknown,
                pass.store().goneAtSource().or(retired()::contains));
    }

    /// Of all generations: until a sweeper has taken the older lists over, they stand.
    private RetiredKeys retired() throws ObjectStoreException {
        RetiredKeys retired =
                new RetiredKeys(pass.store(), BucketKeys.RETIRED_PREFIX, Audit.REQUESTS_AT_ONCE);
        retired.refresh()
                .forEach((list, error) ->
                        pass.add(
                                AuditFinding.of(
                                                error instanceof VersionTooNewException
                                                        ? Kind.VERSION_TOO_NEW
                                                        : Kind.CRC_MISMATCH,
                                                Severity.WARNING,
                                                list.key(),
                                                String.valueOf(error.getMessage()))
                                        .remedy(
                                                "nothing is lost: brokers find its objects as orphans")));
        return retired;
    }

    private void read(ObjectInfo object) throws ObjectStoreException {
        String key = object.key();
        ObjectName name = BucketKeys.parse(key);
        if (!(name instanceof ObjectName.Hold || name instanceof ObjectName.RestorePoint)) {
            allUnknown = true;
            pass.foreign(object);
            return;
        }
        boolean point = name instanceof ObjectName.RestorePoint;
        Reading<Optional<Marker>> reading =
                Reading.of(
                        point ? Kind.RESTORE_POINT_BROKEN : Kind.CRC_MISMATCH,
                        () ->
                                WholeObjects.find(pass.store(), key)
                                        .map(bytes -> MarkerStore.marker(bytes, key)));
        switch (reading) {
            case Reading.Whole<Optional<Marker>>(Optional<Marker> marker) ->
                    marker.ifPresent(this::take); // else it was dropped a moment ago
            case Reading.Bad<Optional<Marker>> bad -> {
                allUnknown = true;
                pass.add(
                        bad.finding(key, true)
                                .bytes(object.bytes())
                                .remedy(
                                        "restore it or delete it: while it cannot be read, brokers delete nothing"));
            }
        }
    }

    private void take(Marker marker) {
        marker.keys().forEach(key -> markers.putIfAbsent(key, marker.key()));
        for (NamedManifest manifest : marker.partitions()) {
            markers.putIfAbsent(manifest.key(), marker.key());
            partitions
                    .computeIfAbsent(manifest.id(), id -> new ArrayList<>())
                    .add(new Kept.NamedBy(manifest, marker.key()));
        }
    }

    private void lookForNamed() throws ObjectStoreException {
        List<String> keys =
                markers.keySet().stream()
                        .filter(key -> pass.options().wholeBucket())
                        // A shard that began empty has no first checkpoint. Where one is lost, the
                        // point cannot be read.
                        .filter(key ->
                                !(BucketKeys.parse(key) instanceof ObjectName.Checkpoint name
                                        && name.index() == 0))
                        .sorted()
                        .toList();
        List<Optional<ObjectInfo>> there = ParallelReads.map(keys, key -> pass.store().head(key));
        for (int i = 0; i < keys.size(); i++) {
            if (there.get(i).isEmpty()) {
                pass.add(broken(keys.get(i), String.valueOf(markers.get(keys.get(i)))));
            }
        }
    }

    /// @param key of the object that is missing
    static AuditFinding broken(String key, String marker) {
        return AuditFinding.of(
                Kind.RESTORE_POINT_BROKEN,
                Severity.LOST,
                key,
                "an object that a restore point or hold names is missing: marker="
                        + marker
                        + ", key="
                        + key);
    }
}
