// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.archiver.ArchivePolicies;
import io.varve.archiver.ArchiveSettings;
import io.varve.broker.cluster.TopicArchivePolicies;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.ConfigSources;
import io.varve.broker.config.TopicConfigs;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.manifest.PartitionId;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a broker's settings change, seen by clients and on its disk: one broker with many of them.
class SettingsEffectTest {
    private static final int FILE_BYTES = 3 << 20;

    @TempDir static Path directory;
    private static RunningBroker running;
    private static Admin admin;

    @BeforeAll
    static void start() throws Exception {
        running =
                RunningBroker.start(
                        directory,
                        Map.ofEntries(
                                Map.entry("node.id", "7"),
                                Map.entry("broker.rack", "r1"),
                                Map.entry(
                                        "listeners",
                                        "IN://127.0.0.1:0,OUT://127.0.0.1:0,PLAINTEXT://127.0.0.1:0"),
                                Map.entry(
                                        "advertised.listeners", "PLAINTEXT://127.0.0.1:0,OUT://:0"),
                                Map.entry(
                                        "listener.security.protocol.map",
                                        "IN:PLAINTEXT,OUT:PLAINTEXT,PLAINTEXT:PLAINTEXT"),
                                Map.entry("num.partitions", "3"),
                                Map.entry("delete.topic.enable", "false"),
                                Map.entry("default.replication.factor", "2"),
                                Map.entry("shards.per.broker", "3"),
                                Map.entry("offsets.topic.num.partitions", "2"),
                                Map.entry("log.file.bytes", Integer.toString(FILE_BYTES)),
                                Map.entry("message.max.bytes", "5000"),
                                Map.entry("fetch.max.bytes", "1024"),
                                Map.entry("log.message.timestamp.type", "LogAppendTime")));
        admin = Admin.create(new HashMap<>(running.client()));
    }

    @AfterAll
    static void stop() {
        admin.close();
        running.close();
    }

    /// Of three listeners two are advertised, in another order.
    @Test
    void clientsAreToldTheBrokersIdRackAndAdvertisedAddress() throws Exception {
        Node node = admin.describeCluster().nodes().get().iterator().next();

        assertThat(node.id()).isEqualTo(7);
        assertThat(node.rack()).isEqualTo("r1");
        assertThat(node.host() + ":" + node.port()).isEqualTo(running.broker.kafka());
    }

    @Test
    void aListenerOnAllInterfacesTellsTheMachinesName() throws Exception {
        assertThat(KafkaListeners.machineName())
                .isEqualTo(InetAddress.getLocalHost().getCanonicalHostName());
    }

    @Test
    void aTopicWithoutNumbersGetsThoseOfTheBroker() throws Exception {
        NewTopic two = new NewTopic("two", Optional.empty(), Optional.empty());
        assertThatThrownBy(() -> admin.createTopics(List.of(two)).all().get())
                .as("two replicas need two brokers")
                .hasCauseInstanceOf(InvalidReplicationFactorException.class);
        admin.createTopics(List.of(new NewTopic("t", Optional.empty(), Optional.of((short) 1))))
                .all()
                .get();
        running.awaitOffsetsTopic();

        Map<String, TopicDescription> topics =
                admin.describeTopics(List.of("t", "__consumer_offsets")).allTopicNames().get();
        assertThat(topics.get("t").partitions()).hasSize(3);
        assertThat(topics.get("__consumer_offsets").partitions()).hasSize(2);
    }

    @Test
    void noTopicIsDeletedWhereThatIsSwitchedOff() throws Exception {
        running.createTopic("kept", Map.of());

        assertThatThrownBy(() -> admin.deleteTopics(List.of("kept")).all().get())
                .hasCauseInstanceOf(TopicDeletionDisabledException.class);
        assertThat(admin.listTopics().names().get()).contains("kept");
    }

    @Test
    void batchesAndFetchesKeepTheirBounds() throws Exception {
        running.createTopic("bounds", Map.of());
        TopicPartition partition = new TopicPartition("bounds", 0);
        Map<String, Object> client = new HashMap<>(running.client());
        try (KafkaProducer<byte[], byte[]> producer =
                        new KafkaProducer<>(
                                client, new ByteArraySerializer(), new ByteArraySerializer());
                KafkaConsumer<byte[], byte[]> consumer =
                        new KafkaConsumer<>(
                                client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            long before = System.currentTimeMillis();
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>("bounds", 0, 1L, null, new byte[1_000])).get();
            }
            assertThatThrownBy(() ->
                            producer.send(new ProducerRecord<>("bounds", new byte[6_000])).get())
                    .hasCauseInstanceOf(RecordTooLargeException.class);

            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            var records = consumer.poll(Duration.ofSeconds(30)).records(partition);
            assertThat(records).as("fetch.max.bytes").hasSize(1);
            assertThat(records.getFirst().timestamp()).isGreaterThanOrEqualTo(before);
        }
    }

    @Test
    void theDiskHoldsFilesOfTheSizeThatWasSetOfSoManyShards() throws IOException {
        try (Stream<Path> files = Files.walk(directory.resolve("data"))) {
            assertThat(files.filter(Files::isRegularFile).map(f -> f.toFile().length()))
                    .contains((long) FILE_BYTES);
        }
        try (Stream<Path> shards = Files.list(directory.resolve("data/shards"))) {
            assertThat(shards).as("metadata and three").hasSize(4);
        }
    }

    @Test
    void whatTheClusterSaysIsShownAlsoWhereABrokerSaysSomethingElse() throws Exception {
        ConfigResource cluster = new ConfigResource(ConfigResource.Type.BROKER, "");
        ConfigResource own = new ConfigResource(ConfigResource.Type.BROKER, "7");
        admin.incrementalAlterConfigs(Map.of(cluster, retention("111"), own, retention("222")))
                .all()
                .get();

        Map<ConfigResource, Config> configs =
                admin.describeConfigs(List.of(cluster, own)).all().get();

        assertThat(configs.get(cluster).entries())
                .singleElement()
                .satisfies(entry -> {
                    assertThat(entry.value()).isEqualTo("111");
                    assertThat(entry.source())
                            .isEqualTo(ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
                });
        assertThat(configs.get(own).get("log.retention.ms").value()).isEqualTo("222");
    }

    private static Collection<AlterConfigOp> retention(String ms) {
        return List.of(
                new AlterConfigOp(
                        new ConfigEntry("log.retention.ms", ms), AlterConfigOp.OpType.SET));
    }

    /// What each does there is shown by the archiver's own tests.
    @Test
    void archiveKeysReachTheArchiver() throws Exception {
        BrokerConfig config =
                BrokerConfig.load(
                        new ConfigSources(
                                "test",
                                Map.ofEntries(
                                        Map.entry("node.id", "1"),
                                        Map.entry("log.dirs", "/d"),
                                        Map.entry("archive.bucket", "mem:"),
                                        Map.entry("archive.interval.ms", "1001"),
                                        Map.entry("archive.journal.bytes", "100002"),
                                        Map.entry("archive.direct.bytes", "100009"),
                                        Map.entry("archive.delete.grace.ms", "1003"),
                                        Map.entry("archive.topic.undelete.ms", "1004"),
                                        Map.entry("log.retention.check.interval.ms", "1005"),
                                        Map.entry("archive.orphan.scan.interval.ms", "1006"),
                                        Map.entry("archive.scrub.days", "9"),
                                        Map.entry("archive.segment.bytes", "10007"),
                                        Map.entry("archive.segment.age.ms", "1008")),
                                null,
                                Map.of(),
                                List.of(),
                                2));

        ArchiveSettings settings =
                BrokerArchive.settings(config, 1, new MemoryBudget(1L << 30, OptionalLong.empty()));

        assertThat(settings.journals().intervalMs()).isEqualTo(1_001);
        assertThat(settings.journals().bytes()).isEqualTo(100_002);
        assertThat(settings.journals().directBytes()).isEqualTo(100_009);
        assertThat(settings.cleaning().graceMs()).isEqualTo(1_003);
        assertThat(settings.cleaning().undeleteMs()).isEqualTo(1_004);
        assertThat(settings.cleaning().retentionCheckMs()).isEqualTo(1_005);
        assertThat(settings.cleaning().orphanScanMs()).isEqualTo(1_006);
        assertThat(settings.cleaning().scrubMs()).isEqualTo(9L * 86_400_000);
        ClusterMetadata metadata = new ClusterMetadata();
        ArchivePolicies.Policy policy =
                new TopicArchivePolicies(
                                metadata,
                                new TopicPolicies(metadata, new TopicConfigs(config), 1),
                                config.archive(),
                                false)
                        .of(new PartitionId(Uuid.randomUuid(), 0));
        assertThat(policy.segmentBytes()).isEqualTo(10_007);
        assertThat(policy.segmentAgeMs()).isEqualTo(1_008);
    }
}
