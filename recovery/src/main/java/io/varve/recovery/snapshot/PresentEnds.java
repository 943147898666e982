// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;

/// How far the newest generation has come. A restore to an earlier tick must close its journals,
/// and begin above its leader epochs. Reading it costs one checkpoint and the journals behind it
/// for each shard. Immutable.
///
/// @param epochMax the highest leader epoch that was ever used
/// @param offsets the end of each partition
public record PresentEnds(
        int generation,
        List<JournalEnd> journals,
        long epochMax,
        Map<PartitionId, Long> offsets,
        MetadataImage metadata) {
    /// Where END must be put.
    public record JournalEnd(ShardId shard, long index) {}

    public PresentEnds {
        journals = List.copyOf(journals);
        offsets = Map.copyOf(offsets);
    }

    /// Damage is not reported: it lies after the tick, and the restore leaves that out anyway.
    public static PresentEnds read(ObjectStore store, BucketSurvey survey)
            throws ObjectStoreException {
        Lineage lineage = survey.lineage();
        List<ShardHistory> shards = shards(store, survey);
        Map<PartitionId, Long> offsets = new HashMap<>();
        shards.forEach(shard ->
                shard.ledgers()
                        .forEach((id, ledger) ->
                                offsets.merge(id, ledger.highWatermark(), Math::max)));
        return new PresentEnds(
                lineage.source(),
                shards.stream()
                        .filter(shard -> !shard.closed() && shard.closable())
                        .map(shard -> new JournalEnd(shard.shard(), shard.closeIndex()))
                        .toList(),
                LongStream.concat(
                                shards.stream().mapToLong(ShardHistory::epochMax),
                                lineage.sourceCut().map(Cut::partitions).orElse(List.of()).stream()
                                        .mapToLong(Cut.PartitionCut::firstEpoch))
                        .reduce(0, Math::max),
                offsets,
                shards.stream()
                        .flatMap(shard -> Stream.ofNullable(shard.metadata()))
                        .map(MetadataFold::image)
                        .findFirst()
                        .orElse(MetadataImage.EMPTY));
    }

    static List<ShardHistory> shards(ObjectStore store, BucketSurvey survey)
            throws ObjectStoreException {
        return ParallelReads.map(
                TickChoice.SHARDS_AT_ONCE,
                survey.shards(),
                shard ->
                        new ShardReader(
                                        store,
                                        survey.lineage().identity().clusterId(),
                                        shard,
                                        new ArrayList<>(),
                                        Detail.SLIM)
                                .readEnd());
    }
}
