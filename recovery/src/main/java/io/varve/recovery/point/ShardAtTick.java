// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.point;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.history.Break;
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.history.ShardWalk;
import io.varve.manifest.hold.RestorePoint;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.state.PartitionLedger;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;

/// One shard at a tick, and the objects that say so. Owner: the caller's thread.
///
/// @param partitions those that are open at the tick
/// @param direct the direct segments that its journals name
/// @param metadata empty but in the metadata shard
record ShardAtTick(
        RestorePoint.ShardPoint row,
        List<PartitionLedger> partitions,
        List<ObjectName.Segment> direct,
        MetadataImage metadata) {
    /// Reads the newest checkpoint at or below the end, and the indexes of the journals that it
    /// names or that lie between them.
    ///
    /// @throws CorruptObjectException these do not lead to the end
    static ShardAtTick read(ObjectStore store, ShardId shard, long endIndex)
            throws ObjectStoreException {
        Optional<ShardCheckpoint> checkpoint =
                CheckpointStore.newestUsable(store, shard, endIndex).checkpoint();
        ShardWalk walk = checkpoint.map(ShardWalk::from).orElseGet(ShardWalk::new);
        MetadataFold metadata =
                MetadataFold.from(checkpoint.map(ShardCheckpoint::metadata).orElse(List.of()));
        long checkpointIndex = walk.endIndex();
        Set<String> journals = new LinkedHashSet<>();
        checkpoint.ifPresent(named -> named.journals().forEach(ref -> journals.add(ref.key())));
        List<ObjectName.Segment> direct = new ArrayList<>();
        if (!shard.isMetadata()) {
            ParallelReads.map(journals, key -> directIn(store, key)).forEach(direct::addAll);
        }
        var cursor =
                JournalCursor.over(
                        store, shard, null, checkpointIndex, endIndex, ParallelReads.AT_ONCE_MAX);
        for (var read = cursor.nextWhole(); read != null; read = cursor.nextWhole()) {
            PackIndex index = read.contents().index();
            Optional<Break> wrong = walk.breakBefore(index);
            if (wrong.isPresent()) {
                throw new CorruptObjectException(
                        "journal does not follow: key="
                                + read.object().key()
                                + ", "
                                + wrong.get().text());
            }
            walk.take(index, index.facts().createdAtMs());
            for (ByteBuffer batches : read.contents().metadata().values()) {
                var _ = metadata.replay(batches);
            }
            direct.addAll(directIn(index));
            journals.add(read.object().key());
        }
        if (walk.endIndex() != endIndex) {
            throw new CorruptObjectException(
                    "journals do not end at the cut: shard="
                            + shard
                            + ", end="
                            + walk.endIndex()
                            + ", tickEnd="
                            + endIndex);
        }
        return new ShardAtTick(
                new RestorePoint.ShardPoint(
                        shard, endIndex, checkpointIndex, List.copyOf(journals)),
                List.copyOf(walk.partitions().values()),
                direct,
                metadata.image());
    }

    /// A journal that cannot be read is one that no restore can use either.
    private static List<ObjectName.Segment> directIn(ObjectStore store, String journal)
            throws ObjectStoreException {
        try {
            return directIn(PackReader.open(store, journal));
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return List.of();
        }
    }

    private static List<ObjectName.Segment> directIn(PackIndex journal) {
        return journal.sections().stream()
                .filter(PackSection::isDirect)
                .map(section -> (ObjectName.Segment) BucketKeys.parse(section.objectKey("")))
                .toList();
    }

    /// The row with the direct segments that no manifest of the point keeps.
    ///
    /// @param archivedEnds of the point's partitions
    RestorePoint.ShardPoint rowWithDirect(Map<PartitionId, Long> archivedEnds) {
        Stream<String> needed =
                direct.stream()
                        .filter(segment ->
                                segment.endOffset()
                                        > archivedEnds.getOrDefault(
                                                segment.partition(), Long.MAX_VALUE))
                        .map(ObjectName.Segment::key);
        return new RestorePoint.ShardPoint(
                row.shard(),
                row.endIndex(),
                row.checkpointIndex(),
                Stream.concat(row.journals().stream(), needed).toList());
    }
}
