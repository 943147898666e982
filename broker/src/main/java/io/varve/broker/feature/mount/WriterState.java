// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.MountChanges.Mount;
import io.varve.broker.metadata.MountChanges.WentBack;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.metadata.ClusterSettings;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.MountPlace;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.metadata.RebuiltPartition;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.metadata.RetentionLimits;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// A writer's metadata at one moment, and the rows that a mount must have to follow it. Immutable.
///
/// @param cut where the generation began; empty for the first
record WriterState(int generation, Optional<Cut> cut, MetadataImage image) {
    /// So many elections of the writer need no new row. A leader that has missed a row is also this
    /// far behind the epoch of its clients, whatever its own elections add.
    private static final int EPOCH_STEP = 64;

    private static final int TOPIC_IDS_MAX = 64;

    /// A new mount of a topic; empty when the writer has none of this name.
    Optional<Mount> mount(MountRow.Bucket bucket, String name) {
        return Optional.ofNullable(image.topics().getTopic(name))
                .map(topic ->
                        follow(
                                new Mount(
                                        new MountRow(bucket, name, List.of(topic.id()), ""),
                                        List.of(),
                                        Map.of(),
                                        List.of()),
                                bucket));
    }

    /// @param bucket from which this state was read
    Mount follow(Mount before, MountRow.Bucket bucket) {
        MountRow row = before.row();
        TopicImage topic = image.topics().getTopic(row.topic());
        if (topic == null) {
            return stopped(
                    before,
                    bucket,
                    "the topic was deleted at its writer: topic="
                            + row.topic()
                            + "; undelete it there, or unmount it");
        }
        List<Uuid> family =
                Stream.concat(
                                Stream.of(topic.id()),
                                RestoredRow.ancestors(image.configs(), topic.id()).stream())
                        .toList();
        if (Collections.disjoint(family, row.topicIds())) {
            return stopped(
                    before,
                    bucket,
                    "the topic was deleted and created again at its writer, so its offsets mean other records: topic="
                            + row.topic()
                            + ", mountedId="
                            + row.topicId()
                            + ", newId="
                            + topic.id()
                            + "; unmount it, and mount it again");
        }

        MountRow next =
                new MountRow(
                        bucket,
                        row.topic(),
                        Stream.concat(family.stream(), row.topicIds().stream())
                                .distinct()
                                .limit(TOPIC_IDS_MAX)
                                .toList(),
                        "");
        ShardTable shards = ShardTable.of(image.configs());
        List<MountPlace> places = new ArrayList<>();
        for (int number = 0;
                number < Math.max(before.places().size(), topic.partitions().size());
                number++) {
            places.add(
                    place(
                            number < before.places().size()
                                    ? before.places().get(number)
                                    : new MountPlace(0, null, false),
                            topic.partitions().get(number),
                            shards,
                            next.equals(row)));
        }
        return new Mount(
                next,
                places,
                configs(bucket, topic),
                HiddenStretch.of(image.configs(), topic.id()));
    }

    /// The partitions that a restore or a rebuild has ended earlier since the mount last followed.
    List<WentBack> wentBack(Mount before, Mount after) {
        if (!after.row().stopped().isEmpty()) {
            return List.of();
        }
        Uuid topicId = after.row().topicId();
        Map<Integer, WentBack> restored = new HashMap<>();
        cut.stream()
                .flatMap(known -> known.partitions().stream())
                .filter(row -> after.row().topicIds().contains(row.id().topicId()))
                .forEach(row ->
                        restored.merge(
                                row.id().partition(),
                                new WentBack(
                                        row.id().partition(), row.endOffset(), row.firstEpoch()),
                                (one, other) -> row.id().topicId().equals(topicId) ? other : one));
        List<WentBack> all = new ArrayList<>();
        for (int number = 0; number < before.places().size(); number++) {
            earlierEnds(before, after, number, restored.get(number)).stream()
                    .min(Comparator.comparingLong(WentBack::endOffset))
                    .ifPresent(all::add);
        }
        return all;
    }

    /// @param restored where the cut of this generation has ended the partition
    private List<WentBack> earlierEnds(
            Mount before, Mount after, int number, @Nullable WentBack restored) {
        ShardId old = before.places().get(number).shard();
        ShardId now = after.places().get(number).shard();
        if (old == null) {
            return List.of();
        }
        if (now == null) {
            return List.of(new WentBack(number, 0, 0));
        }
        PartitionId id = new PartitionId(after.row().topicId(), number);
        List<WentBack> found = new ArrayList<>();
        if (old.generation() != now.generation() && restored != null) {
            found.add(restored);
        }
        if (!id.topicId().equals(before.row().topicId())) {
            RestoredRow.of(image.configs(), id)
                    .ifPresent(row ->
                            found.add(new WentBack(number, row.endOffset(), row.baseEpoch())));
        }
        if (old.generation() == now.generation()
                && old.shard() == now.shard()
                && old.incarnation() != now.incarnation()) {
            RebuiltPartition.of(image.configs(), id)
                    .ifPresent(row ->
                            found.add(new WentBack(number, row.endOffset(), row.baseEpoch())));
        }
        return found;
    }

    private MountPlace place(
            MountPlace before,
            @Nullable PartitionRegistration partition,
            ShardTable shards,
            boolean isSameTopic) {
        ShardId shard = null;
        long epoch = 0;
        if (partition != null) {
            int number = ShardDirectories.shardOf(partition.directories[0]).orElseThrow();
            Optional<ShardRow> row = shards.row(number);
            shard =
                    row.map(known -> new ShardId(generation, number, known.incarnation()))
                            .orElseGet(() -> firstLife(number));
            epoch = partition.leaderEpoch + row.map(ShardRow::term).orElse(0L);
        }
        return isSameTopic
                        && Objects.equals(shard, before.shard())
                        && epoch + EPOCH_STEP / 2 <= before.epochShift()
                ? before
                : new MountPlace(
                        Math.toIntExact(Math.max(epoch, before.epochShift()) + EPOCH_STEP),
                        shard,
                        false);
    }

    /// A shard as the generation began with it. The metadata has no shards until a broker opens a
    /// restored generation.
    ShardId firstLife(int number) {
        return cut.stream()
                .flatMap(known -> known.shards().stream())
                .map(Cut.ShardCut::to)
                .filter(shard -> shard.shard() == number)
                .findFirst()
                .orElseGet(() -> new ShardId(generation, number, 0));
    }

    /// The writer's retention, so that the lag of groups shows when it will overtake them.
    private Map<String, String> configs(MountRow.Bucket bucket, TopicImage topic) {
        RetentionLimits limits =
                RetentionLimits.of(
                        ClusterSettings.of(image)
                                .topicConfigs(
                                        ClusterMetadata.topicConfigs(image, topic.name()),
                                        Map.of()));
        String compacted =
                Math.min(limits.ms(), limits.bytes()) == RetentionLimits.NONE
                        ? "compact"
                        : "compact,delete";
        return Map.of(
                MountRow.MARK,
                bucket.url(),
                RetentionLimits.POLICY,
                limits.compacts() ? compacted : "delete",
                RetentionLimits.MS,
                text(limits.ms()),
                RetentionLimits.BYTES,
                text(limits.bytes()));
    }

    private static String text(long limit) {
        return limit == RetentionLimits.NONE ? "-1" : Long.toString(limit);
    }

    private static Mount stopped(Mount before, MountRow.Bucket bucket, String why) {
        return new Mount(
                new MountRow(bucket, before.row().topic(), before.row().topicIds(), why),
                before.places().stream()
                        .map(place ->
                                place.stopped()
                                        ? place
                                        : new MountPlace(
                                                place.epochShift() + EPOCH_STEP,
                                                place.shard(),
                                                true))
                        .toList(),
                before.configs(),
                before.hidden());
    }
}
