// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.links.Links;
import io.varve.broker.feature.figures.TopicFiguresView;
import io.varve.broker.feature.figures.TopicFiguresView.UndoTimes;
import io.varve.broker.feature.mount.MountStatus;
import io.varve.broker.http.AdminView.PartitionStorage;
import io.varve.broker.http.AdminView.TopicStorage;
import io.varve.recovery.Failure;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.jspecify.annotations.Nullable;

/// Lists, creates, grows and deletes topics. Owner: one command or one request.
public record Topics(Cluster cluster) {
    public record Listed(List<Row> topics) {}

    public record Row(
            String topic, String topicId, int partitions, int replication, boolean internal) {}

    /// @param configs the topic's own
    /// @param warnings settings that do not do what they say: none in this version
    /// @param link the link that it follows; null if there is none, or no HTTP listener answers
    /// @param mount null if it is not mounted, or no HTTP listener answers
    public record Described(
            String topic,
            String topicId,
            List<Partition> partitions,
            Map<String, String> configs,
            List<String> warnings,
            @Nullable String link,
            @Nullable MountStatus mount) {}

    /// @param leader -1 when there is none
    public record Partition(int partition, int leader, List<Integer> replicas, List<Integer> isr) {}

    /// What is null takes the broker's default.
    public record Wanted(
            String topic,
            @Nullable Integer partitions,
            @Nullable Integer replication,
            @Nullable Map<String, String> configs) {}

    public record Created(String topic, String topicId, int partitions, int replication) {}

    public record Grown(String topic, int partitionsBefore, int partitions) {}

    public record Deleted(List<String> topics, boolean done) {}

    /// By name.
    public Listed list(boolean internal) throws CommandFailure {
        try (Admin admin = cluster.admin()) {
            Set<String> names =
                    cluster.ask(
                            "cannot list topics",
                            admin.listTopics(new ListTopicsOptions().listInternal(internal))
                                    .names());
            return new Listed(
                    cluster
                            .ask(
                                    "cannot describe topics",
                                    admin.describeTopics(names).allTopicNames())
                            .values()
                            .stream()
                            .map(Topics::row)
                            .sorted(Comparator.comparing(Row::topic))
                            .toList());
        }
    }

    private static Row row(TopicDescription topic) {
        int replication =
                topic.partitions().isEmpty() ? 0 : topic.partitions().getFirst().replicas().size();
        return new Row(
                topic.name(),
                topic.topicId().toString(),
                topic.partitions().size(),
                replication,
                topic.isInternal());
    }

    public Described describe(String name) throws CommandFailure {
        try (Admin admin = cluster.admin()) {
            TopicDescription topic = description(admin, name);
            Map<String, String> own = new TreeMap<>();
            for (TopicSettings.Setting setting : new TopicSettings(cluster).read(admin, name)) {
                if (setting.source() == TopicSettings.Source.topic) {
                    own.put(setting.key(), String.valueOf(setting.value()));
                }
            }
            return new Described(
                    name,
                    topic.topicId().toString(),
                    topic.partitions().stream().map(Topics::partition).toList(),
                    own,
                    List.of(),
                    new Links(cluster).of(name).orElse(null),
                    new Mounts(cluster).ask(name).find().orElse(null));
        }
    }

    TopicDescription description(Admin admin, String name) throws CommandFailure {
        return cluster.ask(
                "cannot describe topic " + name,
                name,
                admin.describeTopics(List.of(name)).topicNameValues().get(name));
    }

    private static Partition partition(TopicPartitionInfo info) {
        Node leader = info.leader();
        return new Partition(
                info.partition(),
                leader == null ? -1 : leader.id(),
                info.replicas().stream().map(Node::id).toList(),
                info.isr().stream().map(Node::id).toList());
    }

    /// Of the partitions that the cluster's [Cluster#brokers] lead. Reads their manifests.
    public TopicStorage storage(String name) throws CommandFailure {
        String path = "/api/v1/topics/" + URLEncoder.encode(name, UTF_8) + "/storage";
        List<PartitionStorage> partitions = new ArrayList<>();
        boolean known = false;
        for (BrokerApi broker : cluster.brokers()) {
            Optional<TopicStorage> led = broker.find(path, TopicStorage.class);
            known |= led.isPresent();
            led.ifPresent(storage -> partitions.addAll(storage.partitions()));
        }
        if (!known) {
            throw cluster.noSuchTopic(name);
        }
        partitions.sort(Comparator.comparingInt(PartitionStorage::partition));
        return new TopicStorage(name, partitions);
    }

    public Created create(Wanted wanted) throws CommandFailure {
        String name = wanted.topic();
        Integer replication = wanted.replication();
        if (replication != null && replication != replication.shortValue()) {
            throw new CommandFailure(
                    new Failure(
                            "not a number of replicas: " + replication,
                            "give at most as many as there are brokers"));
        }
        try (Admin admin = cluster.admin()) {
            NewTopic topic =
                    new NewTopic(
                                    name,
                                    Optional.ofNullable(wanted.partitions()),
                                    Optional.ofNullable(replication).map(Integer::shortValue))
                            .configs(Objects.requireNonNullElse(wanted.configs(), Map.of()));
            CreateTopicsResult result = admin.createTopics(List.of(topic));
            cluster.ask("cannot create topic " + name, result.values().get(name));
            // Kafka's answer has the rest only for who may read the settings.
            if (result.config(name).isCompletedExceptionally()) {
                Row row = row(description(admin, name));
                return new Created(name, row.topicId(), row.partitions(), row.replication());
            }
            return new Created(
                    name,
                    cluster.ask("topic created, its id is not known", result.topicId(name))
                            .toString(),
                    cluster.ask("topic created", result.numPartitions(name)),
                    cluster.ask("topic created", result.replicationFactor(name)));
        }
    }

    /// @param partitions how many it has afterwards
    public void growTo(String name, int partitions) throws CommandFailure {
        try (Admin admin = cluster.admin()) {
            cluster.ask(
                    "cannot add partitions to " + name,
                    name,
                    admin.createPartitions(Map.of(name, NewPartitions.increaseTo(partitions)))
                            .all());
        }
    }

    public Grown addPartitionsUpTo(String name, int partitions) throws CommandFailure {
        int before = partitionCount(name);
        growTo(name, partitions);
        return new Grown(name, before, partitions);
    }

    private int partitionCount(String name) throws CommandFailure {
        try (Admin admin = cluster.admin()) {
            return description(admin, name).partitions().size();
        }
    }

    public Grown addPartitions(String name, int more) throws CommandFailure {
        int before = partitionCount(name);
        if (more < 1 || more > Integer.MAX_VALUE - before) {
            throw new CommandFailure(
                    new Failure(
                            "not a number of partitions to add: " + more,
                            "give 1 or more, because partitions cannot be taken away"));
        }
        growTo(name, before + more);
        return new Grown(name, before, before + more);
    }

    public Deleted delete(List<String> names) throws CommandFailure {
        try (Admin admin = cluster.admin()) {
            Map<String, KafkaFuture<Void>> deletions = admin.deleteTopics(names).topicNameValues();
            for (String name : names) {
                cluster.ask("cannot delete topic " + name, name, deletions.get(name));
            }
            return new Deleted(names, true);
        }
    }

    /// Empty when no broker says, as one of an older version.
    public Optional<UndoTimes> undoTimes(String name) {
        try {
            return cluster.brokers()
                    .getFirst()
                    .find(
                            TopicFiguresView.PATH + "/" + URLEncoder.encode(name, UTF_8) + "/undo",
                            UndoTimes.class);
        } catch (CommandFailure _) {
            return Optional.empty();
        }
    }
}
