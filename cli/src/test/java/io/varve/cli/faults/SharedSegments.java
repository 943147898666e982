// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.ManifestChange;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;

/// Makes a bucket larger than its disk: all partitions of a topic get the segments of the last one,
/// as hard links. Manifests, listings and sizes are those of a large bucket. Only the last
/// partition's old records can be read, because a segment names its partition. Stateless.
final class SharedSegments {
    private SharedSegments() {}

    /// No broker may run, and all partitions must be archived up to the same offset.
    ///
    /// @return bytes of all segments of the topic
    static long ofLast(MinioBucket bucket, String topic, PartitionId last) throws IOException {
        try (ObjectStore store = bucket.openDirectly()) {
            PartitionManifest source = ManifestStore.newest(store, topic, last, 1).orElseThrow();
            long deleteAfterMs = store.serverTime().plus(Duration.ofHours(1)).toEpochMilli();
            for (int partition = 0; partition < last.partition(); partition++) {
                PartitionId id = new PartitionId(last.topicId(), partition);
                for (SegmentEntry entry : source.entries()) {
                    bucket.link(entry.key(topic, last), entry.key(topic, id));
                }
                PartitionManifest own = ManifestStore.newest(store, topic, id, 1).orElseThrow();
                ManifestDelta replacement =
                        new ManifestDelta.ReplaceSegments(
                                own.entries(), source.entries(), List.of(), "test", deleteAfterMs);
                ManifestChange change =
                        ManifestChange.next(
                                store,
                                own,
                                own.rank(),
                                List.of(replacement),
                                new SplittableRandom(partition),
                                deleteAfterMs);
                assertThat(ManifestStore.commit(store, change))
                        .isInstanceOf(ManifestStore.CommitResult.Committed.class);
            }
            return source.bytes() * (last.partition() + 1);
        }
    }
}
