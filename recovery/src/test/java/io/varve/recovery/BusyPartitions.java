// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import io.varve.manifest.PartitionId;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.pack.SectionBuilder;
import io.varve.manifest.partition.ManifestChange;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.PartitionLedger;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.PutMode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/// The partitions of a [BucketBuilder] whose records go into direct segments where they can. Owner:
/// the test's thread.
final class BusyPartitions {
    /// Sections of journals that name a direct segment, oldest first.
    final List<PackSection> direct = new ArrayList<>();

    private final Set<PartitionId> ids = new HashSet<>();
    private final BucketBuilder bucket;

    BusyPartitions(BucketBuilder bucket) {
        this.bucket = bucket;
    }

    void add(PartitionId id) {
        ids.add(id);
    }

    void see(PackIndex journal) {
        journal.sections().stream().filter(PackSection::isDirect).forEach(direct::add);
    }

    /// Puts the direct segments of the journal that comes next.
    ///
    /// @return their keys
    List<String> putDirect(BucketBuilder.Shard shard) throws IOException {
        List<String> keys = new ArrayList<>();
        for (SectionBuilder section : shard.sections.values()) {
            if (ids.contains(section.partition())
                    && section.canBeSegment(ObjectStore.MAX_OBJECT_BYTES)) {
                PackFacts facts =
                        PackFacts.segment(
                                BucketBuilder.CLUSTER, shard.id, "test", bucket.clock.millis());
                PackWriter.Detached segment =
                        shard.writer.detach(section, facts, bucket.random.nextLong());
                bucket.store.put(segment.key(), segment.pack().body(), PutMode.IF_ABSENT);
                keys.add(segment.key());
            }
        }
        return keys;
    }

    /// Lets the next manifest version name the direct segments that follow on the archived end.
    void adopt(PartitionId id) throws IOException {
        BucketBuilder.Shard shard = bucket.shardOf(id);
        PartitionLedger ledger = shard.ledger(id);
        PartitionManifest before = bucket.manifest(shard, ledger);
        List<ManifestDelta> deltas = new ArrayList<>();
        long end = before.archivedEnd();
        for (PackSection section : direct) {
            if (section.partition().equals(id) && section.baseOffset() == end) {
                deltas.add(
                        new ManifestDelta.AddSegment(
                                SegmentEntry.of(section, Objects.requireNonNull(section.direct())),
                                section.epochs()));
                end = section.endOffset();
            }
        }
        ManifestChange change =
                ManifestChange.next(
                        bucket.store,
                        before,
                        before.rank(),
                        deltas,
                        bucket.random,
                        bucket.clock.millis());
        ManifestStore.commit(bucket.store, change);
        ledger.archived(end, change.manifest().ref());
    }
}
