// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A broker in a small container, started by `bin/varve` and watched from outside: its peak
/// resident memory is what the kernel says. `-XX:MaxRAM` stands for the container's limit.
///
/// `-Dpod.megabytes` of old records, `-Dpod.consumers`, `-Dpod.mib` for the limit,
/// `-Dpod.bucket=URL` in place of a directory, `-Dpod.heap` for the MiB of heap that kcat reads
/// from.
@Tag("long")
class SmallPodIT {
    private static final int MEGABYTES = Integer.getInteger("pod.megabytes", 1_000);
    private static final int CONSUMERS = Integer.getInteger("pod.consumers", 200);
    private static final int LIMIT_MIB = Integer.getInteger("pod.mib", 1_024);
    private static final int PARTITIONS = 100;
    private static final int VALUE_BYTES = 16_000;
    private static final long RECORDS_EACH = MEGABYTES * 1_000_000L / VALUE_BYTES / PARTITIONS;
    private static final Duration COLD_LIMIT = Duration.ofMinutes(3);
    private static final Duration READ_LIMIT = Duration.ofMinutes(10);

    private final SeededRecords records = SeededRecords.of(VALUE_BYTES, VALUE_BYTES);
    @TempDir Path folder;

    private static BrokerNode node(Path folder, String jvmOptions) throws IOException {
        return BrokerNode.in(folder)
                .launchedBy(arguments ->
                        Stream.concat(Stream.of("../bin/varve"), Stream.of(arguments)).toList())
                .withEnvironment("VARVE_JVM_OPTS", jvmOptions);
    }

    private static List<TopicPartition> partitions(String topic, int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(each -> new TopicPartition(topic, each % PARTITIONS))
                .toList();
    }

    /// A line of `/proc/PID/status`, in MiB.
    private static double memoryMib(BrokerNode broker, String line) throws IOException {
        String status = Files.readString(Path.of("/proc/" + broker.pid() + "/status"));
        return Pattern.compile(line + ":\\s+(\\d+) kB")
                        .matcher(status)
                        .results()
                        .mapToLong(found -> Long.parseLong(found.group(1)))
                        .findFirst()
                        .orElseThrow()
                / 1024.0;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void twoHundredConsumersCatchUpBesideProducersAndCompaction(boolean fromBucket)
            throws Exception {
        try (BrokerNode broker = node(folder, "-XX:MaxRAM=" + LIMIT_MIB + "m")) {
            broker.with(
                            "archive.bucket",
                            fromBucket
                                    ? System.getProperty("pod.bucket", broker.bucketUrl())
                                    : broker.bucketUrl())
                    .with("archive.segment.age.ms", "15000")
                    .with("log.retention.check.interval.ms", "2000")
                    .start();
            writeOldRecords(broker, PARTITIONS, RECORDS_EACH, fromBucket);
            Cluster.createTopic(broker.kafka(), "new", 4);
            Cluster.createTopic(
                    broker.kafka(),
                    "table",
                    4,
                    Map.of("cleanup.policy", "compact", "segment.bytes", "4194304"));

            // Two producers with one number write the same keys.
            try (var plain =
                            new SeededProducer(
                                    broker.kafka(), 1, records, partitions("new", 0, 4));
                    var values =
                            new SeededProducer(
                                    broker.kafka(), 2, records, partitions("table", 0, 4));
                    var newer =
                            new SeededProducer(
                                    broker.kafka(), 2, records, partitions("table", 0, 4))) {
                List<SeededProducer> producers = List.of(plain, values, newer);
                producers.forEach(producer -> producer.start(100));
                long startNs = System.nanoTime();
                long bytes = catchUp(broker);
                double seconds = (System.nanoTime() - startNs) / 1e9;
                for (SeededProducer producer : producers) {
                    producer.stop();
                    producer.flush();
                }
                System.out.printf(
                        "small pod: limit=%d MiB, peak=%.0f MiB, consumers=%d, read=%.1f GB, rate=%.0f MB/s, from the bucket=%.1f GB%n",
                        LIMIT_MIB,
                        memoryMib(broker, "VmHWM"),
                        CONSUMERS,
                        bytes / 1e9,
                        bytes / 1e6 / seconds,
                        broker.metric("varve_bucket_read_bytes_total") / 1e9);
            }
            assertThat(broker.log()).contains("compacted: partition=");
            assertThat(memoryMib(broker, "VmHWM")).isLessThan(LIMIT_MIB);
        }
    }

    /// librdkafka asks for all partitions at once, and fetches on while its reader works.
    @Test
    void consumersOfLibrdkafkaGetEverythingFromASmallHeap() throws Exception {
        int partitions = 30;
        int recordsEach = 625;
        try (BrokerNode broker =
                node(folder, "-Xmx" + Integer.getInteger("pod.heap", 256) + "m")
                        .with("archive.segment.age.ms", "5000")
                        .start()) {
            writeOldRecords(broker, partitions, recordsEach, true);
            List<Process> consumers = new ArrayList<>();
            for (int i = 0; i < 24; i++) {
                List<String> kcat =
                        List.of(
                                "kcat",
                                "-C",
                                "-q",
                                "-e",
                                "-b",
                                broker.kafka(),
                                "-t",
                                "old",
                                "-f",
                                "%S\\n");
                consumers.add(
                        Program.start(
                                kcat,
                                folder.resolve("sizes-" + i).toFile(),
                                folder.resolve("kcat.log").toFile()));
            }

            for (int i = 0; i < consumers.size(); i++) {
                Ended ended =
                        Program.awaitEnd(
                                consumers.get(i),
                                READ_LIMIT,
                                folder.resolve("sizes-" + i),
                                folder.resolve("kcat.log"));
                assertThat(ended.out().lines().filter(String.valueOf(VALUE_BYTES)::equals).count())
                        .as(ended.err())
                        .isEqualTo((long) partitions * recordsEach);
            }
            System.out.printf(
                    "small heap: peak=%.0f MiB, from the bucket=%.1f GB%n",
                    memoryMib(broker, "VmHWM"),
                    broker.metric("varve_bucket_read_bytes_total") / 1e9);
        }
    }

    private void writeOldRecords(
            BrokerNode broker, int partitions, long recordsEach, boolean leaveDisk)
            throws Exception {
        Cluster.createTopic(
                broker.kafka(),
                "old",
                partitions,
                leaveDisk ? Map.of("local.retention.ms", "1000") : Map.of());
        try (var bulk =
                new SeededProducer(broker.kafka(), 0, records, partitions("old", 0, partitions))) {
            bulk.sendAll(recordsEach * partitions);
        }
        Cluster.flush(broker);
        if (leaveDisk) {
            // The newest file of the shard log may stay.
            Awaitility.await()
                    .atMost(COLD_LIMIT)
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() ->
                            Cluster.storage(broker, "old", partitions - 1)
                                            .get("hotStartOffset")
                                            .asLong()
                                    > recordsEach * 3 / 4);
        }
    }

    /// Every fiftieth consumer reads all partitions, the others three each.
    ///
    /// @return bytes of the values that all have read
    private long catchUp(BrokerNode broker) throws Exception {
        List<Future<Long>> consumers = new ArrayList<>();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < CONSUMERS; i++) {
                List<TopicPartition> mine = partitions("old", i * 7, i % 50 == 0 ? PARTITIONS : 3);
                consumers.add(threads.submit(() -> read(broker, mine)));
            }
        }
        long bytes = 0;
        for (Future<Long> consumer : consumers) {
            bytes += consumer.get();
        }
        return bytes;
    }

    /// With the client's default settings. Every offset is checked, and every byte of some records.
    private long read(BrokerNode broker, List<TopicPartition> partitions) throws IOException {
        long deadlineNs = System.nanoTime() + READ_LIMIT.toNanos();
        long[] next = new long[PARTITIONS];
        long left = RECORDS_EACH * partitions.size();
        try (var consumer =
                new KafkaConsumer<>(
                        Map.of("bootstrap.servers", broker.kafka()),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(partitions);
            partitions.forEach(partition -> consumer.seek(partition, 0));
            while (left > 0) {
                for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                    assertThat(record.offset()).isEqualTo(next[record.partition()]++);
                    if (left-- % 50 == 0) {
                        records.check(record);
                    }
                }
                if (!broker.alive() || System.nanoTime() > deadlineNs) {
                    throw new AssertionError(
                            "records left: "
                                    + left
                                    + "; the broker's output: "
                                    + Files.readString(folder.resolve("broker.out")));
                }
            }
        }
        return RECORDS_EACH * partitions.size() * VALUE_BYTES;
    }

    @Test
    void anIdleReplicaOfAShardTakesAtMostTwoMebibytes() throws Exception {
        double few = idleMib(2);
        double many = idleMib(32);

        System.out.printf("idle replicas: 2 take %.0f MiB, 32 take %.0f MiB%n", few, many);
        assertThat((many - few) / 30).isLessThan(2);
    }

    /// Resident memory outside a heap that is resident from the start, plus the live part of that
    /// heap.
    private double idleMib(int shards) throws Exception {
        String options = "-Xms128m -Xmx128m -XX:+AlwaysPreTouch -XX:TieredStopAtLevel=1";
        try (BrokerNode broker =
                node(folder.resolve("of-" + shards), options)
                        .with("shards.per.broker", String.valueOf(shards))
                        .start()) {
            Cluster.createTopic(broker.kafka(), "idle", 32);
            try (var producer =
                    new SeededProducer(
                            broker.kafka(),
                            0,
                            SeededRecords.of(10, 10),
                            partitions("idle", 0, 32))) {
                producer.sendAll(32);
            }
            Cluster.flush(broker);
            jcmd(broker, "GC.run");
            String heap = jcmd(broker, "GC.heap_info");
            long liveKib = Long.parseLong(heap.split("used ", -1)[1].split("K", -1)[0]);
            return memoryMib(broker, "VmRSS") - 128 + liveKib / 1024.0;
        }
    }

    private static String jcmd(BrokerNode broker, String command) throws IOException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Process process = new ProcessBuilder(jcmd, String.valueOf(broker.pid()), command).start();
        return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
}
