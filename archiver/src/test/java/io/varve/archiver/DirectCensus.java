// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.DirectSegment;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.util.HashSet;
import java.util.Set;

/// What became of the direct segments of simulated lives, so that lives without any are noticed.
final class DirectCensus {
    private final Set<String> adopted = new HashSet<>();
    private final Set<String> collectedUnadopted = new HashSet<>();
    private final Set<String> manifests = new HashSet<>();
    private Set<String> there = Set.of();

    /// For the next life, which has another bucket.
    void begin() {
        there = Set.of();
        manifests.clear();
    }

    void look(ObjectStore bucket) throws ObjectStoreException {
        Set<String> now = new HashSet<>();
        for (ObjectInfo object : WholeObjects.list(bucket, BucketKeys.TOPICS_PREFIX)) {
            ObjectName name = BucketKeys.parse(object.key());
            if (name instanceof ObjectName.Segment segment && segment.isDirect()) {
                now.add(object.key());
            } else if (name instanceof ObjectName.Manifest version && manifests.add(object.key())) {
                ManifestStore.read(
                                bucket,
                                version.topicName(),
                                version.partition(),
                                new ManifestRef(version.generation(), version.version()))
                        .entries()
                        .stream()
                        .filter(row -> row.madeForVersion() == DirectSegment.MADE_FOR_VERSION)
                        .forEach(row ->
                                adopted.add(row.key(version.topicName(), version.partition())));
            }
        }
        there.stream()
                .filter(key -> !now.contains(key) && !adopted.contains(key))
                .forEach(collectedUnadopted::add);
        there = now;
    }

    void assertBothEndsOccurred() {
        assertThat(adopted).as("direct segments that were adopted").isNotEmpty();
        assertThat(collectedUnadopted)
                .as("direct segments that went without adoption")
                .isNotEmpty();
    }

    @Override
    public String toString() {
        return "direct segments: adopted="
                + adopted.size()
                + ", collected unadopted="
                + collectedUnadopted.size();
    }
}
