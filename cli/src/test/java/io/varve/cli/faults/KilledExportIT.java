// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.faults;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.varve.cli.durability.BrokerNode;
import io.varve.cli.durability.Cluster;
import io.varve.cli.durability.Folders;
import io.varve.cli.durability.Program;
import io.varve.cli.durability.SeededRecords;
import io.varve.cli.durability.Sql;
import io.varve.cli.shell.ThisProgram;
import io.varve.cli.stock.KafkaRelease;
import io.varve.cli.stock.StockKafka;
import io.varve.objectstore.s3.MinioCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// `varve export` is killed again and again, with a small heap and a bucket that answers after 30
/// ms. `-Dexport.megabytes=2000` for a real size.
@Tag("long")
@Execution(ExecutionMode.SAME_THREAD)
class KilledExportIT {
    private static final String TOPIC = "orders";
    private static final List<TopicPartition> PARTITIONS =
            IntStream.range(0, 4).mapToObj(number -> new TopicPartition(TOPIC, number)).toList();

    /// Of each partition.
    private static final long RECORDS =
            Long.getLong("export.megabytes", 100) * 1_000 / PARTITIONS.size();

    private static final int KILLS = 3;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /// Far older than the target's default retention.
    private static final long FIRST_MS = 1_600_000_000_000L;

    private final SeededRecords records = SeededRecords.of(500, 1_500);
    private final Random random = new Random(records.seed());

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void kafka4GetsEachRecordOnce() throws Exception {
        exportInto(KafkaRelease.V4_3);
    }

    @Test
    void kafka2GetsEachRecordOnce() throws Exception {
        exportInto(KafkaRelease.V2_8);
    }

    @Test
    void duckDbFindsEachRecordOnce() throws Exception {
        try (MinioBucket bucket = startBucket();
                Sql sql = new Sql(folder)) {
            fill(bucket);
            Path table = Files.createDirectory(folder.resolve("table"));
            String[] to = {"--parquet", table.toString()};

            killWhen(
                    export(bucket, to),
                    () ->
                            !Folders.files(table, ".*\\.parquet").isEmpty()
                                    && !Folders.files(table, ".*\\.unfinished").isEmpty());
            finish(export(bucket, to));

            assertThat(Folders.files(table, ".*\\.unfinished")).isEmpty();
            for (TopicPartition partition : PARTITIONS) {
                MessageDigest md5 = MessageDigest.getInstance("MD5");
                MessageDigest all = MessageDigest.getInstance("MD5");
                for (long i = 0; i < RECORDS; i++) {
                    all.update(
                            (i
                                            + " "
                                            + (FIRST_MS + i)
                                            + " "
                                            + HexFormat.of()
                                                    .formatHex(
                                                            md5.digest(
                                                                    records.record(partition, 0, i)
                                                                            .value())))
                                    .getBytes(UTF_8));
                }
                assertThat(
                                sql.rows(
                                                """
                                                SELECT md5(string_agg(concat_ws(' ', "offset", epoch_ms(timestamp), md5(value)), '' ORDER BY "offset")) AS sum
                                                FROM 'table/*.parquet' WHERE partition = %s
                                                """
                                                        .formatted(partition.partition()))
                                        .getFirst())
                        .containsEntry("sum", HexFormat.of().formatHex(all.digest()));
            }
        }
    }

    private void exportInto(KafkaRelease release) throws Exception {
        try (MinioBucket bucket = startBucket();
                StockKafka kafka =
                        StockKafka.in(folder.resolve("kafka"), release, 1)
                                .with("auto.create.topics.enable", "false")) {
            kafka.spawn();
            fill(bucket);
            kafka.awaitReady();
            String[] to = {"--to", kafka.bootstrap()};
            try (var consumer =
                    new KafkaConsumer<>(
                            Map.of(
                                    "bootstrap.servers",
                                    kafka.bootstrap(),
                                    "group.id",
                                    "half",
                                    "enable.auto.commit",
                                    false),
                            new ByteArrayDeserializer(),
                            new ByteArrayDeserializer())) {
                for (int kill = 0; kill < KILLS; kill++) {
                    long wanted =
                            written(consumer)
                                    + 1
                                    + random.nextLong(RECORDS * PARTITIONS.size() / (2 * KILLS));
                    killWhen(export(bucket, to), () -> written(consumer) >= wanted);
                    System.out.println("export: killed after records=" + written(consumer));
                }
                finish(export(bucket, to));

                assertThat(consumer.committed(Set.copyOf(PARTITIONS)).values())
                        .extracting(OffsetAndMetadata::offset)
                        .containsOnly(RECORDS / 2);
                checkRecords(consumer);
            }
        }
    }

    private static long written(KafkaConsumer<byte[], byte[]> consumer) {
        if (consumer.partitionsFor(TOPIC).isEmpty()) {
            return 0;
        }
        consumer.assign(PARTITIONS);
        return consumer.endOffsets(PARTITIONS).values().stream().mapToLong(Long::longValue).sum();
    }

    private void checkRecords(KafkaConsumer<byte[], byte[]> consumer) {
        assertThat(consumer.endOffsets(PARTITIONS).values()).containsOnly(RECORDS);
        consumer.assign(PARTITIONS);
        consumer.seekToBeginning(PARTITIONS);
        for (long left = RECORDS * PARTITIONS.size(); left > 0; ) {
            ConsumerRecords<byte[], byte[]> some = consumer.poll(Duration.ofSeconds(30));
            assertThat(some.count()).as("the next of %s records", left).isPositive();
            for (var record : some) {
                assertThat(record.offset())
                        .isEqualTo(records.check(record).sequence())
                        .isEqualTo(record.timestamp() - FIRST_MS);
            }
            left -= some.count();
        }
    }

    private MinioBucket startBucket() throws IOException {
        System.out.println("export: sim.seed=" + records.seed());
        Optional<Path> minio = MinioCommand.find();
        assumeTrue(minio.isPresent(), "no MinIO here: bin/test-servers minio install builds one");
        return MinioBucket.start(minio.orElseThrow(), folder);
    }

    /// Through a broker, which is gone afterwards. The producer has its default settings.
    private void fill(MinioBucket bucket) throws Exception {
        try (BrokerNode broker = BrokerNode.in(folder.resolve("varve"))) {
            bucket.environment().forEach(broker::withEnvironment);
            broker.with("archive.bucket", MinioBucket.urlAt(bucket.endpoint().getPort())).start();
            Cluster.createTopic(
                    broker.kafka(), TOPIC, PARTITIONS.size(), Map.of("retention.ms", "-1"));
            try (var producer =
                            new KafkaProducer<>(
                                    Map.of("bootstrap.servers", broker.kafka()),
                                    new ByteArraySerializer(),
                                    new ByteArraySerializer());
                    Admin admin = Cluster.admin(broker.kafka())) {
                for (long i = 0; i < RECORDS; i++) {
                    for (TopicPartition partition : PARTITIONS) {
                        var record = records.record(partition, 0, i);
                        var _ =
                                producer.send(
                                        new ProducerRecord<>(
                                                TOPIC,
                                                partition.partition(),
                                                FIRST_MS + i,
                                                record.key(),
                                                record.value(),
                                                record.headers()));
                    }
                }
                admin.alterConsumerGroupOffsets(
                                "half",
                                PARTITIONS.stream()
                                        .collect(
                                                Collectors.toMap(
                                                        each -> each,
                                                        _ -> new OffsetAndMetadata(RECORDS / 2))))
                        .all()
                        .get();
            }
            Cluster.flush(broker.kafka());
        }
        Folders.deleteAll(folder.resolve("varve"));
        bucket.answerAfter(Duration.ofMillis(30));
    }

    private Process export(MinioBucket bucket, String... destination) throws IOException {
        List<String> command =
                ThisProgram.shortLived(
                        "256m", "export", "--bucket", bucket.urlWithoutLink(), "--topic", TOPIC);
        command.addAll(List.of(destination));
        return Program.start(
                command,
                bucket.environment(),
                folder.resolve("export.out").toFile(),
                folder.resolve("export.err").toFile());
    }

    private void killWhen(Process export, Callable<Boolean> moment) throws IOException {
        try {
            await().atMost(LIMIT)
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> !export.isAlive() || moment.call());
            assertThat(export.isAlive()).as("the export still runs: %s", said()).isTrue();
        } finally {
            Program.kill(export);
        }
    }

    private void finish(Process export) throws Exception {
        long beganNs = System.nanoTime();
        var _ = export.waitFor(LIMIT);
        Program.kill(export);
        assertThat(export.exitValue()).as(said()).isZero();
        System.out.println(
                "export: the last run took ms="
                        + (System.nanoTime() - beganNs) / 1_000_000
                        + "\n"
                        + said());
    }

    private String said() throws IOException {
        return Files.readString(folder.resolve("export.out"))
                + Files.readString(folder.resolve("export.err"));
    }
}
