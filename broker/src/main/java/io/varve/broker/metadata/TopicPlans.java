// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.TopicConfigs;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.RetentionGuard;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Works out what creating and widening topics comes to, against one image: Kafka's rules, error
/// codes and words. Stateless but for its settings.
final class TopicPlans {
    /// Kafka's bound of partitions in one request.
    static final int MAX_PARTITIONS_PER_REQUEST = 10_000;

    private final BrokerConfig config;
    private final TopicConfigs topicConfigs;
    private final Supplier<Uuid> topicIds;

    TopicPlans(BrokerConfig config, TopicConfigs topicConfigs, Supplier<Uuid> topicIds) {
        this.config = config;
        this.topicConfigs = topicConfigs;
        this.topicIds = topicIds;
    }

    private ShardPlacement placement(MetadataImage image) {
        return new ShardPlacement(image, config.hotTier().shards());
    }

    /// A topic's layout.
    ///
    /// @param assigned brokers by partition, where the client said them; otherwise empty
    private record Layout(
            int partitions, short replicationFactor, Map<Integer, List<Integer>> assigned) {
        ShardRow shardOf(int partition, ShardPlacement placement) {
            List<Integer> brokers = assigned.get(partition);
            return brokers == null ? placement.next(replicationFactor) : placement.on(brokers);
        }
    }

    /// A value, or why there is none.
    private record Checked<T>(Optional<T> value, ApiError error) {
        static <T> Checked<T> of(T value) {
            return new Checked<>(Optional.of(value), ApiError.NONE);
        }

        static <T> Checked<T> bad(Errors error, String message) {
            return new Checked<>(Optional.empty(), new ApiError(error, message));
        }
    }

    Plan<List<TopicResult>> create(
            MetadataImage image, List<NewTopic> topics, boolean validateOnly) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        List<TopicResult> results = new ArrayList<>();
        ShardPlacement placement = placement(image);
        Map<String, String> collisions = collisionNames(image);
        Set<String> twice = duplicates(topics.stream().map(NewTopic::name).toList());
        Set<String> answered = new HashSet<>();
        int partitions = 0;
        for (NewTopic topic : topics) {
            if (twice.contains(topic.name())) {
                if (answered.add(topic.name())) {
                    results.add(
                            TopicResult.failed(
                                    topic.name(),
                                    Uuid.ZERO_UUID,
                                    Errors.INVALID_REQUEST,
                                    "Duplicate topic name."));
                }
                continue;
            }
            ApiError error = nameError(image, collisions, topic.name());
            Checked<Layout> layout =
                    error.isFailure()
                            ? new Checked<>(Optional.empty(), error)
                            : layout(image, topic);
            Checked<Map<String, String>> configs =
                    layout.value().isEmpty()
                            ? new Checked<>(Optional.empty(), layout.error())
                            : configs(image, topic);
            if (layout.value().isEmpty() || configs.value().isEmpty()) {
                results.add(TopicResult.failed(topic.name(), configs.error()));
                continue;
            }
            Layout wanted = layout.value().get();
            partitions += wanted.partitions();
            if (partitions > MAX_PARTITIONS_PER_REQUEST) {
                results.add(TopicResult.failed(topic.name(), tooMany()));
                continue;
            }
            collisions.putIfAbsent(Topic.unifyCollisionChars(topic.name()), topic.name());
            Uuid id = validateOnly ? Uuid.ZERO_UUID : topicIds.get();
            records.addAll(
                    topicRecords(
                            topic.name(),
                            id,
                            wanted,
                            configs.value().get(),
                            placement,
                            TopicPlans::fromZero));
            results.add(
                    new TopicResult(
                            topic.name(),
                            id,
                            ApiError.NONE,
                            wanted.partitions(),
                            wanted.replicationFactor()));
        }
        return new Plan<>(validateOnly ? List.of() : withShards(placement, records), results);
    }

    /// A topic with a given id whose partitions open with records. Asking again for the one that is
    /// there changes nothing.
    Plan<List<TopicResult>> restore(
            MetadataImage image, TopicToRestore topic, boolean validateOnly) {
        TopicImage there = image.topics().getTopic(topic.name());
        if (there != null && there.id().equals(topic.id())) {
            return new Plan<>(List.of(), List.of(TopicResult.done(there.name(), there.id())));
        }
        NewTopic wanted = topic.asNewTopic();
        ApiError error = nameError(image, collisionNames(image), topic.name());
        if (error.isSuccess() && image.topics().getTopic(topic.id()) != null) {
            error =
                    new ApiError(
                            Errors.INVALID_REQUEST, "topic id already exists: id=" + topic.id());
        }
        Checked<Layout> layout =
                error.isFailure() ? new Checked<>(Optional.empty(), error) : layout(image, wanted);
        Checked<Map<String, String>> configs =
                layout.value().isEmpty()
                        ? new Checked<>(Optional.empty(), layout.error())
                        : configs(image, wanted);
        if (layout.value().isEmpty() || configs.value().isEmpty()) {
            return new Plan<>(
                    List.of(), List.of(TopicResult.failed(topic.name(), configs.error())));
        }
        Layout made = layout.value().get();
        ShardPlacement placement = placement(image);
        List<ApiMessageAndVersion> records = new ArrayList<>();
        for (int partition = 0; partition < topic.partitions().size(); partition++) {
            records.add(
                    topic.partitions()
                            .get(partition)
                            .record(new PartitionId(topic.id(), partition)));
        }
        topic.guard()
                .ifPresent(guard ->
                        records.add(
                                // The configs that were checked, not those that came in the guard.
                                new RetentionGuard(
                                                guard.oldestMs(),
                                                guard.before(),
                                                new TreeMap<>(configs.value().get()),
                                                OptionalLong.empty())
                                        .record(topic.id())));
        records.addAll(
                topicRecords(
                        topic.name(),
                        topic.id(),
                        made,
                        configs.value().get(),
                        placement,
                        (partition, _) -> topic.partitions().get(partition).baseEpoch()));
        return new Plan<>(
                validateOnly ? List.of() : withShards(placement, records),
                List.of(
                        new TopicResult(
                                topic.name(),
                                topic.id(),
                                ApiError.NONE,
                                made.partitions(),
                                made.replicationFactor())));
    }

    /// Creates a link's topics, or gives them more partitions.
    Plan<List<TopicResult>> link(MetadataImage image, List<LinkedTopicChanges.Wanted> topics) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        List<TopicResult> results = new ArrayList<>();
        ShardPlacement placement = placement(image);
        Map<String, String> collisions = collisionNames(image);
        for (LinkedTopicChanges.Wanted wanted : topics) {
            LinkedTopic row = wanted.row();
            String name = row.sourceTopic();
            TopicImage there = image.topics().getTopic(name);
            if (there != null && wanted.isLinkedAs(LinkedTopic.of(image.configs(), there.id()))) {
                for (int added = there.partitions().size(); added < wanted.partitions(); added++) {
                    records.add(
                            partitionRecord(
                                    there.id(),
                                    added,
                                    placement.next(factorOf(there, placement)),
                                    wanted.baseEpoch()));
                }
                results.add(TopicResult.done(name, there.id()));
                continue;
            }
            NewTopic topic =
                    new NewTopic(name, wanted.partitions(), (short) -1, Map.of(), wanted.configs());
            Checked<Layout> layout = layout(image, topic);
            Optional<ApiError> error =
                    Stream.of(
                                    nameError(image, collisions, name),
                                    layout.error(),
                                    configs(image, topic).error())
                            .filter(ApiError::isFailure)
                            .findFirst();
            if (error.isPresent()) {
                results.add(TopicResult.failed(name, error.get()));
                continue;
            }
            collisions.put(Topic.unifyCollisionChars(name), name);
            Uuid id = topicIds.get();
            records.add(row.record(id));
            records.addAll(
                    topicRecords(
                            name,
                            id,
                            layout.value().orElseThrow(),
                            new TreeMap<>(wanted.configs()),
                            placement,
                            (_, _) -> wanted.baseEpoch()));
            results.add(TopicResult.done(name, id));
        }
        return new Plan<>(withShards(placement, records), results);
    }

    private static List<ApiMessageAndVersion> withShards(
            ShardPlacement placement, List<ApiMessageAndVersion> records) {
        List<ApiMessageAndVersion> all = new ArrayList<>(placement.records());
        all.addAll(records);
        return all;
    }

    private static ApiError tooMany() {
        return new ApiError(
                Errors.POLICY_VIOLATION,
                "Excessively large number of partitions per request: allowed="
                        + MAX_PARTITIONS_PER_REQUEST);
    }

    private static Set<String> duplicates(List<String> names) {
        Set<String> seen = new HashSet<>();
        Set<String> twice = new HashSet<>();
        names.forEach(name -> {
            if (!seen.add(name)) {
                twice.add(name);
            }
        });
        return twice;
    }

    private static Map<String, String> collisionNames(MetadataImage image) {
        Map<String, String> names = new HashMap<>();
        image.topics()
                .topicsByName()
                .keySet()
                .forEach(name -> names.put(Topic.unifyCollisionChars(name), name));
        return names;
    }

    private static ApiError nameError(
            MetadataImage image, Map<String, String> collisions, String name) {
        try {
            Topic.validate(name);
        } catch (InvalidTopicException e) {
            return new ApiError(Errors.INVALID_TOPIC_EXCEPTION, String.valueOf(e.getMessage()));
        }
        if (name.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)) {
            return new ApiError(
                    Errors.INVALID_REQUEST,
                    "Creation of internal topic " + name + " is prohibited.");
        }
        if (image.topics().getTopic(name) != null) {
            return new ApiError(
                    Errors.TOPIC_ALREADY_EXISTS, "Topic '" + name + "' already exists.");
        }
        String other = collisions.get(Topic.unifyCollisionChars(name));
        return other == null
                ? ApiError.NONE
                : new ApiError(
                        Errors.INVALID_TOPIC_EXCEPTION,
                        "Topic '" + name + "' collides with existing topic: " + other);
    }

    private Checked<Layout> layout(MetadataImage image, NewTopic topic) {
        if (!topic.assignments().isEmpty()) {
            return manualLayout(image, topic);
        }
        if (topic.replicationFactor() < -1 || topic.replicationFactor() == 0) {
            return Checked.bad(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "Replication factor must be larger than 0, or -1 to use the default value.");
        }
        if (topic.partitions() < -1 || topic.partitions() == 0) {
            return Checked.bad(
                    Errors.INVALID_PARTITIONS,
                    "Number of partitions was set to an invalid non-positive value.");
        }
        int partitions =
                topic.partitions() == -1 ? config.topics().partitions() : topic.partitions();
        short factor =
                topic.replicationFactor() == -1
                        ? config.topics().replication()
                        : topic.replicationFactor();
        int brokers = placement(image).brokers();
        if (factor > brokers) {
            return Checked.bad(
                    Errors.INVALID_REPLICATION_FACTOR,
                    "Unable to replicate the partition "
                            + factor
                            + " time(s): The target replication factor of "
                            + factor
                            + " cannot be reached because only "
                            + brokers
                            + " broker(s) are registered.");
        }
        if (partitions > MAX_PARTITIONS_PER_REQUEST) {
            return new Checked<>(Optional.empty(), tooMany());
        }
        return Checked.of(new Layout(partitions, factor, Map.of()));
    }

    private static Checked<Layout> manualLayout(MetadataImage image, NewTopic topic) {
        if (topic.replicationFactor() != -1) {
            return Checked.bad(
                    Errors.INVALID_REQUEST,
                    "A manual partition assignment was specified, but replication factor was not set to -1.");
        }
        if (topic.partitions() != -1) {
            return Checked.bad(
                    Errors.INVALID_REQUEST,
                    "A manual partition assignment was specified, but numPartitions was not set to -1.");
        }
        int factor = topic.assignments().values().iterator().next().size();
        for (int partition = 0; partition < topic.assignments().size(); partition++) {
            List<Integer> replicas = topic.assignments().get(partition);
            if (replicas == null) {
                return Checked.bad(
                        Errors.INVALID_REPLICA_ASSIGNMENT,
                        "partitions should be a consecutive 0-based integer sequence");
            }
            ApiError error = assignmentError(image, replicas, factor);
            if (error.isFailure()) {
                return new Checked<>(Optional.empty(), error);
            }
        }
        return Checked.of(
                new Layout(topic.assignments().size(), (short) factor, topic.assignments()));
    }

    /// Checks the replicas of one partition, in Kafka's order.
    private static ApiError assignmentError(
            MetadataImage image, List<Integer> replicas, int factor) {
        if (replicas.isEmpty()) {
            return badAssignment("an empty replica list.");
        }
        int before = -1;
        for (int broker : replicas.stream().sorted().toList()) {
            if (image.cluster().broker(broker) == null) {
                return badAssignment("broker " + broker + ", but no such broker is registered.");
            }
            if (broker == before) {
                return badAssignment("the broker " + broker + " more than once.");
            }
            before = broker;
        }
        return replicas.size() == factor
                ? ApiError.NONE
                : badAssignment(
                        "a partition with "
                                + replicas.size()
                                + " replica(s), but this is not consistent with previous partitions, which have "
                                + factor
                                + " replica(s).");
    }

    private static ApiError badAssignment(String what) {
        return new ApiError(
                Errors.INVALID_REPLICA_ASSIGNMENT,
                "The manual partition assignment includes " + what);
    }

    private Checked<Map<String, String>> configs(MetadataImage image, NewTopic topic) {
        Map<String, String> canonical = new TreeMap<>();
        for (Map.Entry<String, String> entry : topic.configs().entrySet()) {
            String name = TopicConfigs.canonicalName(entry.getKey()).orElse(entry.getKey());
            String before = canonical.put(name, entry.getValue());
            if (before != null && !before.equals(entry.getValue())) {
                return Checked.bad(
                        Errors.INVALID_CONFIG,
                        "config appears more than once, perhaps under an alias: key=" + name);
            }
        }
        ApiError error =
                topicConfigs.check(
                        canonical, ClusterMetadata.dynamicDefaults(image, config.node().nodeId()));
        if (error.isSuccess()) {
            error = Capabilities.checkTopic(image, canonical);
        }
        return error.isFailure() ? new Checked<>(Optional.empty(), error) : Checked.of(canonical);
    }

    private static List<ApiMessageAndVersion> topicRecords(
            String name,
            Uuid id,
            Layout layout,
            Map<String, String> configs,
            ShardPlacement placement,
            BaseEpochs baseEpochs) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        records.add(Records.of(new TopicRecord().setName(name).setTopicId(id)));
        configs.forEach((key, value) ->
                records.add(Records.config(ConfigResource.Type.TOPIC.id(), name, key, value)));
        for (int partition = 0; partition < layout.partitions(); partition++) {
            ShardRow shard = layout.shardOf(partition, placement);
            records.add(partitionRecord(id, partition, shard, baseEpochs.of(partition, shard)));
        }
        return records;
    }

    /// What a partition's leader epochs add to the Raft terms of its shard.
    private interface BaseEpochs {
        int of(int partition, ShardRow shard);
    }

    /// The first epoch of a new partition is 0, as in Kafka, unless its shard changes its leader
    /// just now.
    private static int fromZero(int partition, ShardRow shard) {
        return -Math.toIntExact(Math.max(1, shard.term()));
    }

    /// Replicas as they are when the partition is made; later the shard's row says who carries it.
    /// The leader epoch is the partition's base epoch, see [PartitionEpochs].
    static ApiMessageAndVersion partitionRecord(
            Uuid id, int partition, ShardRow shard, int baseEpoch) {
        List<Integer> nodes = shard.nodes();
        return Records.of(
                new PartitionRecord()
                        .setTopicId(id)
                        .setPartitionId(partition)
                        .setReplicas(nodes)
                        .setIsr(nodes)
                        .setLeader(nodes.getFirst())
                        .setLeaderEpoch(baseEpoch)
                        .setDirectories(
                                nodes.stream()
                                        .map(replica -> ShardDirectories.of(shard.number()))
                                        .toList()));
    }

    Plan<List<TopicResult>> widen(
            MetadataImage image, List<MorePartitions> topics, boolean validateOnly) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        List<TopicResult> results = new ArrayList<>();
        ShardPlacement placement = placement(image);
        Set<String> twice = duplicates(topics.stream().map(MorePartitions::topic).toList());
        Set<String> answered = new HashSet<>();
        for (MorePartitions wanted : topics) {
            if (!answered.add(wanted.topic())) {
                continue;
            }
            TopicImage topic = image.topics().getTopic(wanted.topic());
            ApiError error =
                    twice.contains(wanted.topic())
                            ? new ApiError(Errors.INVALID_REQUEST, "Duplicate topic name.")
                            : widenError(image, topic, wanted);
            if (topic != null) {
                error =
                        ReadOnlyTopics.why(image, topic)
                                .map(why -> new ApiError(ReadOnlyTopics.ERROR, why))
                                .orElse(error);
            }
            if (error.isFailure() || topic == null) {
                results.add(TopicResult.failed(wanted.topic(), error));
                continue;
            }
            int have = topic.partitions().size();
            for (int partition = have; partition < wanted.count(); partition++) {
                int added = partition - have;
                ShardRow shard =
                        wanted.assignments().isPresent()
                                ? placement.on(wanted.assignments().get().get(added))
                                : placement.next(factorOf(topic, placement));
                records.add(
                        partitionRecord(topic.id(), partition, shard, fromZero(partition, shard)));
            }
            results.add(TopicResult.done(topic.name(), topic.id()));
        }
        return new Plan<>(validateOnly ? List.of() : withShards(placement, records), results);
    }

    /// Gives a mounted topic the partitions that its writer has added.
    Plan<List<TopicResult>> grow(MetadataImage image, TopicImage topic, int partitions) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        ShardPlacement placement = placement(image);
        for (int added = topic.partitions().size(); added < partitions; added++) {
            ShardRow shard = placement.next(factorOf(topic, placement));
            records.add(partitionRecord(topic.id(), added, shard, fromZero(added, shard)));
        }
        return new Plan<>(
                withShards(placement, records),
                List.of(TopicResult.done(topic.name(), topic.id())));
    }

    /// New partitions get as many replicas as the topic has, as far as there are brokers.
    private static int factorOf(TopicImage topic, ShardPlacement placement) {
        PartitionRegistration first = topic.partitions().values().iterator().next();
        return Math.max(1, Math.min(first.replicas.length, placement.brokers()));
    }

    private static ApiError widenError(
            MetadataImage image,
            @org.jspecify.annotations.Nullable TopicImage topic,
            MorePartitions wanted) {
        if (topic == null) {
            return new ApiError(
                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                    "This server does not host this topic-partition.");
        }
        int have = topic.partitions().size();
        if (wanted.count() == have) {
            return new ApiError(
                    Errors.INVALID_PARTITIONS, "Topic already has " + have + " partition(s).");
        }
        if (wanted.count() < have) {
            return new ApiError(
                    Errors.INVALID_PARTITIONS,
                    "The topic "
                            + topic.name()
                            + " currently has "
                            + have
                            + " partition(s); "
                            + wanted.count()
                            + " would not be an increase.");
        }
        if (wanted.count() - have > MAX_PARTITIONS_PER_REQUEST) {
            return tooMany();
        }
        List<List<Integer>> assignments = wanted.assignments().orElse(List.of());
        if (wanted.assignments().isPresent() && assignments.size() != wanted.count() - have) {
            return new ApiError(
                    Errors.INVALID_REPLICA_ASSIGNMENT,
                    "Attempted to add "
                            + (wanted.count() - have)
                            + " additional partition(s), but only "
                            + assignments.size()
                            + " assignment(s) were specified.");
        }
        int factor = replicasNow(image, topic.partitions().values().iterator().next());
        for (List<Integer> replicas : assignments) {
            ApiError error = assignmentError(image, replicas, factor);
            if (error.isFailure()) {
                return error;
            }
        }
        return ApiError.NONE;
    }

    /// As clients see it.
    private static int replicasNow(MetadataImage image, PartitionRegistration partition) {
        OptionalInt shard = ClusterMetadata.shardOf(partition);
        return shard.isEmpty()
                ? partition.replicas.length
                : ShardTable.of(image.configs())
                        .row(shard.getAsInt())
                        .map(row -> row.nodes().size())
                        .orElse(partition.replicas.length);
    }
}
