// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.cold.ForeignPartition;
import io.varve.broker.metadata.PartitionEpochs;
import io.varve.broker.metadata.ReadOnlyTopics;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.MountPlace;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.metadata.ShardRow;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// Finds topics by name or id, and the shard that serves a partition. Thread-safe.
final class Partitions {
    private final ClusterView cluster;

    Partitions(ClusterView cluster) {
        this.cluster = cluster;
    }

    /// A topic by its id when the request has one, else by its name.
    Optional<TopicImage> topic(@Nullable String name, Uuid id) {
        return Optional.ofNullable(
                !Uuid.ZERO_UUID.equals(id)
                        ? cluster.image().topics().getTopic(id)
                        : name == null ? null : cluster.image().topics().getTopic(name));
    }

    /// Whether a topic that exists was restored from the one with this id.
    boolean wasRestored(Uuid id) {
        return RestoredRow.hasDescendant(cluster.image().configs(), id);
    }

    /// See [ReadOnlyTopics#why].
    Optional<String> whyReadOnly(TopicImage topic) {
        return ReadOnlyTopics.why(cluster.image(), topic);
    }

    /// What a request is told about a topic that is not there.
    static Errors unknownTopic(@Nullable String name, Uuid id) {
        return Uuid.ZERO_UUID.equals(id) && name != null
                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                : Errors.UNKNOWN_TOPIC_ID;
    }

    PartitionPlace place(@Nullable String name, Uuid id, int partition) {
        Optional<TopicImage> topic = topic(name, id);
        return topic.isEmpty()
                ? new PartitionPlace.Unknown(unknownTopic(name, id))
                : place(topic.get(), partition);
    }

    PartitionPlace place(TopicImage topic, int partition) {
        MountPlace mount =
                MountPlace.of(
                                cluster.image().configs(),
                                new PartitionId(topic.id(), Math.max(0, partition)))
                        .orElse(null);
        PartitionPlace place = inShard(topic, partition);
        return mount == null ? place : mounted(place, mount);
    }

    /// A mounted partition that cannot be read has no leader, so clients wait and keep their
    /// positions.
    private PartitionPlace mounted(PartitionPlace place, MountPlace mount) {
        return switch (place) {
            case PartitionPlace.Here here ->
                    cluster.served(here.view())
                            .filter(ForeignPartition.class::isInstance)
                            .<PartitionPlace>map(
                                    view -> new PartitionPlace.Here(here.shard(), view))
                            .orElseGet(() ->
                                    new PartitionPlace.Elsewhere(
                                            OptionalInt.empty(),
                                            OptionalInt.of(
                                                    here.view().leaderEpoch()
                                                            + mount.epochShift())));
            case PartitionPlace.Elsewhere other ->
                    new PartitionPlace.Elsewhere(
                            mount.stopped() ? OptionalInt.empty() : other.leader(),
                            other.leaderEpoch().stream()
                                    .map(epoch -> epoch + mount.epochShift())
                                    .findFirst());
            case PartitionPlace.Unknown _ -> place;
        };
    }

    private PartitionPlace inShard(TopicImage topic, int partition) {
        PartitionRegistration registration = topic.partitions().get(partition);
        if (registration == null) {
            return new PartitionPlace.Unknown(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        OptionalInt number = shardNumber(registration);
        Optional<Shard> replica =
                number.isPresent() ? cluster.shard(number.getAsInt()) : Optional.empty();
        if (replica.isEmpty()) {
            return new PartitionPlace.Elsewhere(
                    row(registration).map(ShardRow::knownLeader).orElse(OptionalInt.empty()),
                    knownEpoch(registration));
        }
        Shard shard = replica.get();
        Optional<PartitionView> view = shard.partition(new PartitionId(topic.id(), partition));
        return switch (shard.leadership()) {
            case Leadership.Ready _ ->
                    view.isPresent() && !view.get().closed() && !shard.cutOff()
                            ? new PartitionPlace.Here(shard, view.get())
                            // Created and not open yet, or nobody to vouch for it: clients come
                            // again.
                            : new PartitionPlace.Elsewhere(
                                    OptionalInt.empty(), OptionalInt.empty());
            case Leadership.NotReady _ ->
                    new PartitionPlace.Elsewhere(OptionalInt.empty(), OptionalInt.empty());
            case Leadership.Elsewhere other ->
                    new PartitionPlace.Elsewhere(
                            other.nodeId(),
                            view.map(seen -> OptionalInt.of(seen.leaderEpoch()))
                                    .orElseGet(() -> knownEpoch(registration)));
        };
    }

    /// The leader epoch as the metadata knows it.
    private OptionalInt knownEpoch(PartitionRegistration registration) {
        return row(registration)
                .map(shard -> PartitionEpochs.of(registration, shard, cluster.generation()))
                .orElse(OptionalInt.empty());
    }

    /// The shard that carries a partition, as the metadata knows it.
    Optional<ShardRow> row(PartitionRegistration registration) {
        OptionalInt number = shardNumber(registration);
        return number.isPresent() ? cluster.shards().row(number.getAsInt()) : Optional.empty();
    }

    private static OptionalInt shardNumber(PartitionRegistration registration) {
        return registration.directories.length == 0
                ? OptionalInt.empty()
                : ShardDirectories.shardOf(registration.directories[0]);
    }

    /// A partition on this broker, whoever leads it.
    Optional<PartitionView> local(TopicImage topic, int partition) {
        return replica(topic, partition).map(PartitionPlace.Here::view);
    }

    /// As [#local], with its shard.
    Optional<PartitionPlace.Here> replica(TopicImage topic, int partition) {
        PartitionRegistration registration = topic.partitions().get(partition);
        OptionalInt number = registration == null ? OptionalInt.empty() : shardNumber(registration);
        return number.isEmpty()
                ? Optional.empty()
                : cluster.shard(number.getAsInt())
                        .flatMap(shard ->
                                shard.partition(new PartitionId(topic.id(), partition))
                                        .map(view -> new PartitionPlace.Here(shard, view)));
    }
}
