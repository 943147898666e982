// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;

/// A broker on a restored bucket gives Kafka's clients what the plan promised. It asks again after
/// a time-out, never after a wrong answer. Owner: the test's thread.
record BrokerChecks(Clients clients, Served planned, Verdicts verdicts) {
    void check() {
        Operator.until(
                "the restored broker has answered",
                () -> {
                    try (Admin admin = clients.admin()) {
                        checkTopics(admin);
                        checkOffsets(admin);
                    }
                    return true;
                });
        Operator.until(
                "the restored broker is read",
                () -> {
                    try (KafkaConsumer<String, String> consumer = clients.consumer(Map.of())) {
                        checkRecords(consumer);
                    }
                    return true;
                });
    }

    private void checkTopics(Admin admin) throws ExecutionException, InterruptedException {
        Set<String> names = admin.listTopics().names().get();
        if (!names.equals(
                planned.topics().stream().map(Served.Topic::name).collect(Collectors.toSet()))) {
            verdicts.wrong("the broker has other topics than the plan", names);
        }
        ConfigResource old = new ConfigResource(ConfigResource.Type.TOPIC, Topics.OLD);
        if (names.contains(old.name())) {
            String retentionMs =
                    requireNonNull(admin.describeConfigs(List.of(old)).all().get().get(old))
                            .get("retention.ms")
                            .value();
            if (!retentionMs.equals("-1")) {
                verdicts.wrong(
                        "a topic lost a default of its brokers", "retention.ms=" + retentionMs);
            }
        }
    }

    private void checkOffsets(Admin admin) throws ExecutionException, InterruptedException {
        Map<Step.Cursor, Long> offsets = new HashMap<>();
        for (String group : Processor.GROUPS) {
            admin.listConsumerGroupOffsets(group)
                    .partitionsToOffsetAndMetadata()
                    .get()
                    .forEach((partition, offset) ->
                            offsets.put(new Step.Cursor(group, partition), offset.offset()));
        }
        if (!offsets.equals(planned.offsets())) {
            verdicts.wrong(
                    "the broker has other offsets than the plan",
                    offsets + ", planned " + planned.offsets());
        }
    }

    private void checkRecords(KafkaConsumer<String, String> consumer) {
        Map<TopicPartition, Served.Partition> wanted = new HashMap<>();
        for (Served.Topic topic : planned.topics()) {
            topic.partitions()
                    .forEach(each ->
                            wanted.put(new TopicPartition(topic.name(), each.number()), each));
        }
        Map<TopicPartition, NavigableMap<Long, Sent.Content>> read =
                readAll(consumer, wanted.keySet());
        Map<TopicPartition, Long> starts = consumer.beginningOffsets(wanted.keySet());
        wanted.forEach((partition, plan) -> {
            ToldTopic topic = clients.told().topic(partition.topic());
            NavigableMap<Long, Sent.Content> got = read.getOrDefault(partition, new TreeMap<>());
            // Retention and compaction go on in the restored cluster.
            long start = topic.retention().isPresent() ? requireNonNull(starts.get(partition)) : 0;
            Set<Sent.Content> needed =
                    topic.isCompacted()
                            ? newestOfEachKey(plan.records())
                            : Set.copyOf(plan.records().tailMap(start).values());
            if (!plan.records().entrySet().containsAll(got.entrySet())
                    || !Set.copyOf(got.values()).containsAll(needed)) {
                verdicts.wrong(
                        "the broker serves other records than the plan",
                        partition
                                + " has "
                                + got.keySet()
                                + ", planned "
                                + plan.records().keySet());
            }
        });
    }

    private static Set<Sent.Content> newestOfEachKey(NavigableMap<Long, Sent.Content> records) {
        Map<String, Sent.Content> newest = new HashMap<>();
        records.values().forEach(content -> newest.put(content.key(), content));
        return Set.copyOf(newest.values());
    }

    private static Map<TopicPartition, NavigableMap<Long, Sent.Content>> readAll(
            KafkaConsumer<String, String> consumer, Set<TopicPartition> partitions) {
        Map<TopicPartition, NavigableMap<Long, Sent.Content>> read = new HashMap<>();
        consumer.assign(partitions);
        consumer.seekToBeginning(partitions);
        Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    for (ConsumerRecord<String, String> record :
                            consumer.poll(Duration.ofMillis(200))) {
                        read.computeIfAbsent(
                                        new TopicPartition(record.topic(), record.partition()),
                                        _ -> new TreeMap<>())
                                .put(record.offset(), Sent.Content.of(record));
                    }
                    return ends.entrySet().stream()
                            .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                });
        return read;
    }
}
