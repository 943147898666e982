// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.rehearsal;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.records.RecordView;
import io.varve.recovery.verify.ClusterView;
import io.varve.recovery.verify.ClusterView.TopicView;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// A cluster through Kafka's clients. One iterator of records is alive at a time: the next one ends
/// it. Owner: one command.
public final class KafkaClusterView implements ClusterView, AutoCloseable {
    private final Cluster access;
    private final InstantSource clock;
    private final Admin admin;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final KafkaConsumer<byte[], byte[]> committedConsumer;
    private final Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets = new HashMap<>();

    private Map<TopicPartition, ListOffsetsResultInfo> starts = Map.of();
    private Map<TopicPartition, ListOffsetsResultInfo> ends = Map.of();

    /// @param properties of its consumers; they are changed
    public KafkaClusterView(Cluster access, Properties properties, InstantSource clock)
            throws CommandFailure {
        this.access = access;
        this.clock = clock;
        properties.setProperty("enable.auto.commit", "false");
        properties.setProperty("isolation.level", "read_uncommitted");
        properties.setProperty("auto.offset.reset", "none");
        properties.setProperty("allow.auto.create.topics", "false");
        properties.setProperty("exclude.internal.topics", "false");
        this.admin = access.admin();
        this.consumer =
                new KafkaConsumer<>(
                        properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        properties.setProperty("isolation.level", "read_committed");
        this.committedConsumer =
                new KafkaConsumer<>(
                        properties, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    @Override
    public Map<String, TopicView> topics() throws IOException {
        List<String> names =
                ask(
                                "cannot list topics",
                                admin.listTopics(new ListTopicsOptions().listInternal(true))
                                        .names())
                        .stream()
                        .toList();
        Map<String, TopicDescription> described =
                ask("cannot describe topics", admin.describeTopics(names).allTopicNames());
        Map<ConfigResource, Config> configs =
                ask(
                        "cannot read the settings of topics",
                        admin.describeConfigs(
                                        names.stream().map(KafkaClusterView::resource).toList())
                                .all());
        Map<String, TopicView> topics = new TreeMap<>();
        described.forEach((name, topic) ->
                topics.put(
                        name,
                        new TopicView(
                                topic.partitions().size(),
                                values(configs.get(resource(name)), true),
                                values(configs.get(resource(name)), false))));
        return topics;
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    private static Map<String, String> values(@Nullable Config config, boolean ownOnly) {
        Map<String, String> values = new HashMap<>();
        if (config != null) {
            for (ConfigEntry entry : config.entries()) {
                if (!ownOnly || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                    values.put(entry.name(), String.valueOf(entry.value()));
                }
            }
        }
        return values;
    }

    @Override
    public long nowMs() {
        return clock.millis();
    }

    /// Asks for the start and end offsets of all partitions at once, and gives these from now on.
    /// For a cluster that nobody else uses.
    void rememberOffsets(Set<String> topicsLeftOut) throws IOException {
        Map<TopicPartition, OffsetSpec> all = new HashMap<>();
        topics().forEach((name, topic) -> {
            for (int partition = 0; partition < topic.partitions(); partition++) {
                all.put(new TopicPartition(name, partition), OffsetSpec.earliest());
            }
        });
        all.keySet().removeIf(partition -> topicsLeftOut.contains(partition.topic()));
        starts = ask("cannot read start offsets", admin.listOffsets(all).all());
        all.replaceAll((_, _) -> OffsetSpec.latest());
        ends = ask("cannot read end offsets", admin.listOffsets(all).all());
    }

    @Override
    public long startOffset(String topic, int partition) throws IOException {
        ListOffsetsResultInfo known = starts.get(new TopicPartition(topic, partition));
        return known == null ? offset(topic, partition, OffsetSpec.earliest()) : known.offset();
    }

    @Override
    public long endOffset(String topic, int partition) throws IOException {
        ListOffsetsResultInfo known = ends.get(new TopicPartition(topic, partition));
        return known == null ? offset(topic, partition, OffsetSpec.latest()) : known.offset();
    }

    private long offset(String topic, int partition, OffsetSpec spec) throws IOException {
        TopicPartition tp = new TopicPartition(topic, partition);
        return ask(
                        "cannot read offsets of " + tp,
                        admin.listOffsets(Map.of(tp, spec)).partitionResult(tp))
                .offset();
    }

    @Override
    public Optional<Long> committedOffset(String group, String topic, int partition)
            throws IOException {
        Map<TopicPartition, OffsetAndMetadata> committed = offsets.get(group);
        if (committed == null) {
            committed =
                    ask(
                            "cannot read the offsets of group " + group,
                            admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
            offsets.put(group, committed);
        }
        return Optional.ofNullable(committed.get(new TopicPartition(topic, partition)))
                .map(OffsetAndMetadata::offset);
    }

    @Override
    public Iterator<RecordView> records(
            String topic, int partition, long fromOffset, long endOffset) {
        return new ConsumedRecords(
                consumer, new TopicPartition(topic, partition), fromOffset, endOffset);
    }

    @Override
    public long stableOffset(String topic, int partition) throws IOException {
        TopicPartition tp = new TopicPartition(topic, partition);
        ListOffsetsOptions committed = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
        return ask(
                        "cannot read the last stable offset of " + tp,
                        admin.listOffsets(Map.of(tp, OffsetSpec.latest()), committed)
                                .partitionResult(tp))
                .offset();
    }

    @Override
    public Iterator<RecordView> committedRecords(
            String topic, int partition, long fromOffset, long endOffset) {
        return new ConsumedRecords(
                committedConsumer, new TopicPartition(topic, partition), fromOffset, endOffset);
    }

    private <T> T ask(String what, KafkaFuture<T> answer) throws IOException {
        try {
            return access.ask(what, answer);
        } catch (CommandFailure e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        consumer.close();
        committedConsumer.close();
        admin.close();
    }
}
