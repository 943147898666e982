// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/// Kafka's own share consumers on one broker. Each test has its topic and its group, of one name.
final class ShareGroupsTest {
    private static Path data;
    private static RunningBroker running;
    private static KafkaProducer<String, String> producer;
    private static Admin admin;

    private String name;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        data = directory;
        start();
    }

    private static void start() throws Exception {
        running =
                RunningBroker.start(
                        data,
                        Map.of(
                                "group.share.min.heartbeat.interval.ms", "100",
                                "group.share.heartbeat.interval.ms", "100",
                                "group.share.assignment.interval.ms", "0",
                                "group.share.min.record.lock.duration.ms", "1000",
                                "offsets.topic.num.partitions", "1",
                                "share.coordinator.state.topic.num.partitions", "1"));
        Properties properties = new Properties();
        properties.putAll(running.client());
        admin = Admin.create(properties);
        Map<String, Object> client = new HashMap<>(running.client());
        client.put("linger.ms", "10000"); // each flush is one batch
        producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
    }

    @AfterAll
    static void stop() {
        producer.close();
        admin.close();
        running.close();
    }

    @BeforeEach
    void createTopic(TestInfo test) throws Exception {
        name = test.getTestMethod().orElseThrow().getName();
        running.createTopic(name, Map.of());
        configure(Map.of("share.auto.offset.reset", "earliest"));
    }

    private void configure(Map<String, String> configs) throws Exception {
        admin.incrementalAlterConfigs(
                        Map.of(
                                new ConfigResource(ConfigResource.Type.GROUP, name),
                                configs.entrySet().stream()
                                        .map(each ->
                                                new AlterConfigOp(
                                                        new ConfigEntry(
                                                                each.getKey(), each.getValue()),
                                                        AlterConfigOp.OpType.SET))
                                        .toList()))
                .all()
                .get();
    }

    private KafkaShareConsumer<String, String> consumer(Map<String, Object> more) {
        Map<String, Object> configs = new HashMap<>(running.client());
        configs.put("group.id", name);
        configs.putAll(more);
        KafkaShareConsumer<String, String> consumer =
                new KafkaShareConsumer<>(
                        configs, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(name));
        return consumer;
    }

    private KafkaShareConsumer<String, String> explicit() {
        return consumer(Map.of("share.acknowledgement.mode", "explicit"));
    }

    private void send(int from, int to) {
        IntStream.range(from, to)
                .forEach(i -> {
                    var _ = producer.send(new ProducerRecord<>(name, 0, null, "v" + i));
                });
        producer.flush();
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(60, TimeUnit.SECONDS).pollInSameThread();
    }

    private static List<ConsumerRecord<String, String>> poll(
            KafkaShareConsumer<String, String> consumer) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        consumer.poll(Duration.ofMillis(200)).forEach(records::add);
        return records;
    }

    private static List<ConsumerRecord<String, String>> pollSome(
            KafkaShareConsumer<String, String> consumer) {
        return await().until(() -> poll(consumer), records -> !records.isEmpty());
    }

    private static List<String> values(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(ConsumerRecord::value).toList();
    }

    @Test
    void whatIsNotAcknowledgedExplicitlyIsAcceptedByTheNextPoll() {
        send(0, 5);
        try (var consumer = consumer(Map.of())) {
            assertThat(values(pollSome(consumer))).containsExactly("v0", "v1", "v2", "v3", "v4");
            send(5, 6);
            assertThat(values(pollSome(consumer))).containsExactly("v5");
        }
        try (var next = consumer(Map.of())) {
            assertThat(pollSome(next))
                    .as("closing gives back")
                    .singleElement()
                    .satisfies(record -> {
                        assertThat(record.value()).isEqualTo("v5");
                        assertThat(record.deliveryCount()).hasValue((short) 2);
                    });
        }
    }

    @Test
    void onlyReleasedRecordsComeAgain() throws Exception {
        send(0, 4);
        try (var consumer = explicit()) {
            List<ConsumerRecord<String, String>> records = pollSome(consumer);
            consumer.acknowledge(records.get(0), AcknowledgeType.ACCEPT);
            consumer.acknowledge(records.get(1), AcknowledgeType.RELEASE);
            consumer.acknowledge(records.get(2), AcknowledgeType.REJECT);
            consumer.acknowledge(records.get(3), AcknowledgeType.RENEW);
            assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());

            List<ConsumerRecord<String, String>> again = new ArrayList<>();
            await().until(() -> {
                poll(consumer)
                        .forEach(record -> {
                            again.add(record);
                            consumer.acknowledge(record);
                        });
                return values(again).contains("v1") && values(again).contains("v3");
            });
            assertThat(values(again)).containsExactlyInAnyOrder("v1", "v3");
            assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
        }
        awaitLag(0);
    }

    private SharePartitionOffsetInfo offsets() throws Exception {
        return admin.listShareGroupOffsets(Map.of(name, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(name)
                .get()
                .get(new TopicPartition(name, 0));
    }

    private void awaitLag(long lag) {
        await().ignoreExceptions().untilAsserted(() -> assertThat(offsets().lag()).contains(lag));
    }

    @Test
    void consumersShareAPartitionWithoutAnOverlap() {
        Map<String, Object> few = Map.of("max.poll.records", "3");
        Set<String> first = new TreeSet<>();
        Set<String> second = new TreeSet<>();
        try (var one = consumer(few);
                var two = consumer(few)) {
            await().ignoreExceptions()
                    .until(() -> {
                        poll(one);
                        poll(two);
                        return assignedMembers() == 2;
                    });
            for (int i = 0; i < 20; i++) {
                send(i, i + 1); // a batch for each
            }
            await().until(() -> {
                for (var record : poll(one)) {
                    assertThat(first.add(record.value())).isTrue();
                }
                for (var record : poll(two)) {
                    assertThat(second.add(record.value())).isTrue();
                }
                return first.size() + second.size() >= 20;
            });
        }
        assertThat(first).isNotEmpty().doesNotContainAnyElementsOf(second);
        assertThat(second).isNotEmpty();
    }

    private long assignedMembers() throws Exception {
        return admin
                .describeShareGroups(List.of(name))
                .describedGroups()
                .get(name)
                .get()
                .members()
                .stream()
                .filter(member -> !member.assignment().topicPartitions().isEmpty())
                .count();
    }

    @Test
    void recordsThatAreHeldForTooLongGoToOthers() throws Exception {
        configure(Map.of("share.record.lock.duration.ms", "1000"));
        send(0, 2);
        try (var slow = explicit();
                var quick = consumer(Map.of())) {
            List<ConsumerRecord<String, String>> held = pollSome(slow);
            assertThat(slow.acquisitionLockTimeoutMs()).hasValue(1000);
            configure(Map.of("share.record.lock.duration.ms", "30000"));

            List<ConsumerRecord<String, String>> taken = pollSome(quick);
            assertThat(values(taken)).isEqualTo(values(held));
            assertThat(taken.getFirst().deliveryCount().orElseThrow()).isGreaterThan((short) 1);

            held.forEach(slow::acknowledge);
            assertThat(slow.commitSync().values())
                    .singleElement()
                    .satisfies(refusal ->
                            assertThat(refusal)
                                    .get()
                                    .isInstanceOf(InvalidRecordStateException.class));
            assertThat(quick.commitSync().values()).containsExactly(Optional.empty());
        }
    }

    @Test
    void recordsThatAreReleasedTooOftenAreGivenUp() throws Exception {
        configure(Map.of("share.delivery.count.limit", "2"));
        send(0, 1);
        try (var consumer = explicit()) {
            for (int delivery = 1; delivery <= 2; delivery++) {
                ConsumerRecord<String, String> record = pollSome(consumer).getFirst();
                assertThat(record.deliveryCount()).hasValue((short) delivery);
                consumer.acknowledge(record, AcknowledgeType.RELEASE);
                consumer.commitSync();
            }
            send(1, 2);
            assertThat(values(pollSome(consumer))).containsExactly("v1");
        }
    }

    @Test
    void recordsOfAbortedTransactionsArePassedOver() throws Exception {
        configure(Map.of("share.isolation.level", "read_committed"));
        Map<String, Object> configs = new HashMap<>(running.client());
        configs.put("transactional.id", name);
        try (var transactions =
                new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer())) {
            transactions.initTransactions();
            for (int i = 0; i < 4; i++) {
                transactions.beginTransaction();
                var _ = transactions.send(new ProducerRecord<>(name, 0, null, "t" + i));
                transactions.flush();
                if (i % 2 == 0) {
                    transactions.abortTransaction();
                } else {
                    transactions.commitTransaction();
                }
            }
        }
        send(0, 1);
        List<String> seen = new ArrayList<>();
        try (var consumer = consumer(Map.of())) {
            await().until(() -> {
                seen.addAll(values(poll(consumer)));
                return seen.contains("v0");
            });
        }
        assertThat(seen).containsExactly("t1", "t3", "v0");
    }

    @Test
    @Tag("long") // a start costs as much as all others together
    void aBrokerThatStartsAgainKnowsWhatIsDone() throws Exception {
        send(0, 4);
        try (var consumer = explicit()) {
            List<ConsumerRecord<String, String>> records = pollSome(consumer);
            consumer.acknowledge(records.get(0), AcknowledgeType.ACCEPT);
            consumer.acknowledge(records.get(1), AcknowledgeType.RELEASE);
            consumer.acknowledge(records.get(2), AcknowledgeType.ACCEPT);
            consumer.acknowledge(records.get(3), AcknowledgeType.RELEASE);
            assertThat(consumer.commitSync().values()).containsExactly(Optional.empty());
        }

        stop();
        start();

        try (var consumer = consumer(Map.of())) {
            List<ConsumerRecord<String, String>> records = pollSome(consumer);
            assertThat(values(records)).containsExactly("v1", "v3");
            assertThat(records.getFirst().deliveryCount().orElseThrow()).isGreaterThan((short) 1);
        }
    }

    @Test
    void aMemberGetsNoMoreThanItAsksForWhereItSaysSo() {
        send(0, 5); // one batch
        Map<String, Object> strict =
                Map.of("max.poll.records", "2", "share.acquire.mode", "record_limit");
        try (var one = consumer(strict);
                var two = consumer(strict)) {
            assertThat(values(pollSome(one))).containsExactly("v0", "v1");
            assertThat(values(pollSome(two)))
                    .as("the first may have asked for more already")
                    .hasSizeBetween(1, 2)
                    .doesNotContain("v0", "v1");
        }
    }

    @Test
    void operatorsSeeAndSetWhereAGroupIs() throws Exception {
        send(0, 10);
        try (var consumer = consumer(Map.of())) {
            pollSome(consumer);
            consumer.commitSync();
            assertThat(
                            admin.describeShareGroups(List.of(name))
                                    .describedGroups()
                                    .get(name)
                                    .get()
                                    .members())
                    .hasSize(1);
        }
        awaitLag(0);

        TopicPartition partition = new TopicPartition(name, 0);
        await().ignoreExceptions()
                .until(() -> {
                    admin.alterShareGroupOffsets(name, Map.of(partition, 7L)).all().get();
                    return true;
                });
        assertThat(offsets().startOffset()).isEqualTo(7);
        assertThat(offsets().lag()).contains(3L);
        try (var consumer = consumer(Map.of())) {
            assertThat(values(pollSome(consumer))).containsExactly("v7", "v8", "v9");
        }
        await().ignoreExceptions()
                .until(() -> {
                    admin.deleteShareGroups(List.of(name)).all().get();
                    return true;
                });
        assertThat(admin.listGroups().all().get()).noneMatch(group -> group.groupId().equals(name));
    }
}
