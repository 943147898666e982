// SPDX-License-Identifier: Apache-2.0

import java.io.FileInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Kafka's Java clients, of any version: the checks of clients/README.md.
///
///     Check BOOTSTRAP [CLIENT.PROPERTIES]
final class Check {
    private static final int COUNT = 500;

    private final Properties client = new Properties();

    public static void main(String[] arguments) throws Exception {
        Check check = new Check();
        if (arguments.length > 1) {
            try (FileInputStream file = new FileInputStream(arguments[1])) {
                check.client.load(file);
            }
        }
        check.client.put("bootstrap.servers", arguments[0]);
        for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
            check.run("java-" + codec + "-" + System.nanoTime(), codec);
        }
        String topic = "java-" + System.nanoTime();
        try (Admin admin = Admin.create(check.client)) {
            create(admin, topic);
            alter(admin, topic);
            check.rebalance(topic);
            admin.deleteTopics(List.of(topic)).all().get();
            check(!admin.listTopics().names().get().contains(topic), "the deleted topic is listed");
        }
    }

    private Properties with(Map<String, ?> more) {
        Properties all = new Properties();
        all.putAll(client);
        all.putAll(more);
        return all;
    }

    private static void check(boolean condition, String what) {
        if (!condition) {
            throw new AssertionError(what);
        }
    }

    private void run(String topic, String codec) throws Exception {
        TopicPartition partition = new TopicPartition(topic, 0);
        String group = "group-" + topic;
        try (Admin admin = Admin.create(client)) {
            create(admin, topic);
            write(topic, codec);
            read(topic, group, 0, COUNT / 2);
            read(topic, group, COUNT / 2, COUNT);
            OffsetAndMetadata committed =
                    admin.listConsumerGroupOffsets(group)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .get(partition);
            check(committed.offset() == COUNT, "committed " + committed);
        }
        move(partition, group);
    }

    private static void create(Admin admin, String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Optional.of(1), Optional.empty())))
                .all()
                .get();
    }

    private static void alter(Admin admin, String topic) throws Exception {
        admin.createPartitions(Map.of(topic, NewPartitions.increaseTo(2))).all().get();
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        ConfigEntry entry = new ConfigEntry("max.message.bytes", "900000");
        AlterConfigOp set = new AlterConfigOp(entry, AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(resource, List.of(set))).all().get();
        Config config = admin.describeConfigs(List.of(resource)).all().get().get(resource);
        check(config.get(entry.name()).value().equals(entry.value()), "config " + config);
    }

    private void rebalance(String topic) {
        Map<String, ?> member = Map.of("group.id", "group-" + topic, "heartbeat.interval.ms", 200);
        try (KafkaConsumer<String, String> first = consumer(member)) {
            first.subscribe(List.of(topic));
            awaitShared(List.of(first));
            try (KafkaConsumer<String, String> second = consumer(member)) {
                second.subscribe(List.of(topic));
                awaitShared(List.of(first, second));
            }
            awaitShared(List.of(first));
        }
    }

    /// Polls until each member has its part of two partitions.
    private static void awaitShared(List<KafkaConsumer<String, String>> members) {
        while (members.stream().anyMatch(each -> each.assignment().size() != 2 / members.size())) {
            members.forEach(each -> each.poll(Duration.ofMillis(50)));
        }
        check(
                members.stream().flatMap(each -> each.assignment().stream()).distinct().count()
                        == 2,
                "two members have the same partition");
    }

    private void write(String topic, String codec) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        with(Map.of("compression.type", codec, "linger.ms", 5)),
                        new StringSerializer(),
                        new StringSerializer())) {
            List<Future<RecordMetadata>> sent = new ArrayList<>();
            for (int i = 0; i < COUNT; i++) {
                sent.add(
                        producer.send(
                                new ProducerRecord<>(topic, 0, 1_000_000L + i, "" + i, "v" + i)));
            }
            for (int i = 0; i < COUNT; i++) {
                check(sent.get(i).get().offset() == i, "offset of record " + i);
            }
        }
    }

    private KafkaConsumer<String, String> consumer(Map<String, ?> configs) {
        return new KafkaConsumer<>(
                with(configs), new StringDeserializer(), new StringDeserializer());
    }

    private void read(String topic, String group, int from, int to) {
        try (KafkaConsumer<String, String> consumer =
                consumer(
                        Map.of(
                                "group.id",
                                group,
                                "auto.offset.reset",
                                "earliest",
                                "enable.auto.commit",
                                "false",
                                "max.poll.records",
                                COUNT / 10))) {
            consumer.subscribe(List.of(topic));
            for (int next = from; next < to; ) {
                for (ConsumerRecord<String, String> record :
                        consumer.poll(Duration.ofSeconds(30))) {
                    check(record.value().equals("v" + next++), "record " + record);
                }
            }
            consumer.commitSync();
        }
    }

    /// Two transactions, of which the second counts.
    private void move(TopicPartition partition, String group) {
        Map<TopicPartition, OffsetAndMetadata> offsets =
                Map.of(partition, new OffsetAndMetadata(7));
        try (KafkaProducer<String, String> producer =
                        new KafkaProducer<>(
                                with(Map.of("transactional.id", partition.topic())),
                                new StringSerializer(),
                                new StringSerializer());
                KafkaConsumer<String, String> consumer =
                        consumer(Map.of("group.id", group, "isolation.level", "read_committed"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(partition.topic(), "aborted"));
            producer.flush();
            producer.abortTransaction();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>(partition.topic(), "committed"));
            producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
            producer.commitTransaction();

            consumer.assign(List.of(partition));
            check(
                    consumer.committed(offsets.keySet()).equals(offsets),
                    "offsets of the transaction");
            long at =
                    consumer.offsetsForTimes(Map.of(partition, 1_000_100L)).get(partition).offset();
            check(at == 100, "offset by time: " + at);
            consumer.seek(partition, COUNT);
            String read = "";
            while (read.isEmpty()) {
                for (ConsumerRecord<String, String> record :
                        consumer.poll(Duration.ofSeconds(30))) {
                    read += record.value();
                }
            }
            check(read.equals("committed"), "read_committed reads " + read);
        }
    }
}
