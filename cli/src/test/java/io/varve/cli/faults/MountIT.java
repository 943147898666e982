// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.cli.durability.BrokerNode;
import io.varve.cli.durability.Ended;
import io.varve.cli.durability.Program;
import io.varve.objectstore.s3.MinioCommand;
import io.varve.objectstore.wire.Fault;
import io.varve.objectstore.wire.Wire;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.sts.model.Credentials;

/// A mount at default settings with a small heap, on MinIO 30 ms away, with credentials that can
/// only read. Prints its rate, its delay and its requests. `-Dmount.megabytes=N` sets the size.
@Tag("long")
class MountIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final int RECORDS = Integer.getInteger("mount.megabytes", 200) * 1_000;
    private static final int TRICKLED = 100;
    private static final List<TopicPartition> PARTITIONS =
            IntStream.range(0, 4).mapToObj(number -> new TopicPartition("orders", number)).toList();

    @TempDir Path folder;
    private int sent;
    private int read;

    @Test
    void everyRecordArrivesOnceAndNothingIsWritten() throws Exception {
        Optional<Path> minio = MinioCommand.find();
        Assumptions.assumeTrue(minio.isPresent(), "no MinIO here: bin/test-servers minio install");
        try (MinioBucket bucket = MinioBucket.start(minio.orElseThrow(), folder);
                Wire wire = new Wire(bucket.endpoint());
                BrokerNode writer = BrokerNode.in(folder.resolve("writer"));
                BrokerNode here = BrokerNode.in(folder.resolve("here"))) {
            Map<String, Integer> requests = new ConcurrentHashMap<>();
            wire.answerAfter(Duration.ofMillis(30));
            wire.follow(request -> {
                requests.merge(
                        request.contains("list-type") ? "LIST" : request.split(" ", -1)[0],
                        1,
                        Integer::sum);
                return Fault.PASS;
            });
            writer.with("archive.bucket", MinioBucket.urlAt(bucket.endpoint().getPort()))
                    .with("num.partitions", "4")
                    .with(
                            "object-store.s3.access-key",
                            bucket.environment().get("AWS_ACCESS_KEY_ID"))
                    .with(
                            "object-store.s3.secret-key",
                            bucket.environment().get("AWS_SECRET_ACCESS_KEY"))
                    .spawn();
            here.withEnvironment("VARVE_JVM_OPTS", "-Xmx256m").start();
            writer.awaitReady();

            try (var producer =
                            new KafkaProducer<>(
                                    Map.of("bootstrap.servers", writer.kafka()),
                                    new ByteArraySerializer(),
                                    new ByteArraySerializer());
                    var reader =
                            new KafkaConsumer<>(
                                    Map.of(
                                            "bootstrap.servers",
                                            here.kafka(),
                                            "auto.offset.reset",
                                            "none"),
                                    new ByteArrayDeserializer(),
                                    new ByteArrayDeserializer())) {
                while (sent < RECORDS) {
                    send(producer);
                }
                producer.flush();
                mount(here, bucket, MinioBucket.urlAt(wire.endpoint().getPort()));
                reader.assign(PARTITIONS);
                reader.seekToBeginning(PARTITIONS);
                long beganMs = System.currentTimeMillis();
                var _ = readUntil(RECORDS / 2, reader, () -> {});
                System.out.printf(
                        "mount: %d MB/s%n", read / (System.currentTimeMillis() - beganMs));
                here.kill();
                here.start();
                var _ = readUntil(RECORDS, reader, () -> {});
                assertThat(requests.keySet()).isSubsetOf("GET", "HEAD", "LIST");

                requests.clear();
                beganMs = System.currentTimeMillis();
                LongSummaryStatistics delays =
                        readUntil(
                                RECORDS + TRICKLED,
                                reader,
                                () -> {
                                    if (sent < RECORDS + TRICKLED) {
                                        send(producer);
                                    }
                                });
                System.out.printf(
                        "mount: delay in ms: %s; requests in %d ms: %s%n",
                        delays, System.currentTimeMillis() - beganMs, requests);
                assertThat(read).isEqualTo(sent);
                assertThat(requests.keySet()).isSubsetOf("GET", "HEAD", "LIST");

                wire.follow(_ -> Fault.ANSWER_503);
                send(producer);
                await().atMost(LIMIT)
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> here.metric("varve_mounts_failing") == 1);
                assertThat(here.metric("varve_mount_stale_seconds")).isGreaterThan(15);
                wire.follow(_ -> Fault.PASS);
                var _ = readUntil(sent, reader, () -> {});
            }
        }
    }

    private void mount(BrokerNode here, MinioBucket bucket, String url) throws Exception {
        Credentials login = RehearsalIT.readOnly(bucket);
        RehearsalIT.requireUnwritable(bucket, login);
        Path settings =
                Files.write(
                        folder.resolve("writer.properties"),
                        List.of(
                                "bucket=" + url,
                                "object-store.s3.access-key=" + login.accessKeyId(),
                                "object-store.s3.secret-key=" + login.secretAccessKey(),
                                "object-store.s3.session-token=" + login.sessionToken()));
        Ended ended =
                Program.run(
                        folder,
                        Map.of(),
                        LIMIT,
                        "mount",
                        "orders",
                        "--bucket",
                        url,
                        "--bucket-config",
                        settings.toString(),
                        "--bootstrap",
                        here.kafka());
        assertThat(ended.exitCode()).as(ended.out() + ended.err()).isZero();
    }

    private void send(KafkaProducer<byte[], byte[]> producer) {
        var _ =
                producer.send(
                        new ProducerRecord<>(
                                "orders", sent % PARTITIONS.size(), null, value(sent++)));
    }

    private static byte[] value(long number) {
        byte[] value = new byte[1_000];
        new SplittableRandom(number).nextBytes(value);
        return value;
    }

    /// @return the ages of the records
    private LongSummaryStatistics readUntil(
            int count, KafkaConsumer<byte[], byte[]> reader, Runnable beforePoll) {
        LongSummaryStatistics ages = new LongSummaryStatistics();
        long endNs = System.nanoTime() + LIMIT.toNanos();
        while (read < count) {
            assertThat(endNs - System.nanoTime()).as("time left at record %s", read).isPositive();
            beforePoll.run();
            for (var record : reader.poll(Duration.ofMillis(300))) {
                assertThat(
                                Arrays.equals(
                                        record.value(),
                                        value(
                                                record.offset() * PARTITIONS.size()
                                                        + record.partition())))
                        .isTrue();
                ages.accept(System.currentTimeMillis() - record.timestamp());
                read++;
            }
        }
        return ages;
    }
}
