// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Lineage;
import io.varve.recovery.snapshot.Moment;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The restores between an earlier time and the present. The two share a partition's records only
/// below the lowest end at which one of them has restored it. Immutable.
///
/// @param ends by restores of the cluster
/// @param present the newest metadata, which tells of restores of topics
public record LaterRestores(Map<PartitionId, Long> ends, MetadataImage present) {
    static LaterRestores of(ObjectStore store, Span span)
            throws ObjectStoreException, RecoveryException {
        int newest = Lineage.read(store).source();
        return new LaterRestores(
                sharedEnds(store, span.generation(), newest),
                (span.generation() == newest
                                ? span.last()
                                : BucketSnapshot.outline(store, Moment.NEWEST_TICK))
                        .metadata());
    }

    /// Up to where two generations have the same records; no entry where no restore lies between.
    /// Generations form a tree: both branches count, up to the generation from which they part.
    public static Map<PartitionId, Long> sharedEnds(ObjectStore store, int earlier, int newest)
            throws ObjectStoreException, RecoveryException {
        Map<PartitionId, Long> ends = new HashMap<>();
        int now = newest;
        int then = earlier;
        while (now != then) {
            int later = Math.max(now, then);
            Cut cut =
                    ClusterFiles.cut(store, later)
                            .orElseThrow(() ->
                                    new RecoveryException(
                                            new Failure(
                                                    "cut is gone",
                                                    "generation=" + later,
                                                    "run `varve bucket repair`")));
            cut.partitions().forEach(row -> ends.merge(row.id(), row.endOffset(), Math::min));
            if (later == now) {
                now = cut.fromGeneration();
            } else {
                then = cut.fromGeneration();
            }
        }
        return ends;
    }

    PastOffsets.Committed applyTo(PastOffsets.Committed past) {
        TopicImage topic = present.topics().getTopic(past.topic());
        if (topic == null || MountRow.isMounted(present.configs(), topic.id())) {
            return past;
        }
        Uuid idThen = past.topicId() == null ? topic.id() : Uuid.fromString(past.topicId());
        long end = ends.getOrDefault(new PartitionId(idThen, past.partition()), Long.MAX_VALUE);
        if (!idThen.equals(topic.id())) {
            end =
                    Math.min(
                            end,
                            RestoredRow.of(
                                            present.configs(),
                                            new PartitionId(topic.id(), past.partition()))
                                    .map(RestoredRow::endOffset)
                                    .orElse(end));
        }
        return end < past.offset()
                ? new PastOffsets.Committed(
                        past.topic(), past.topicId(), past.partition(), past.offset(), end)
                : past;
    }
}
