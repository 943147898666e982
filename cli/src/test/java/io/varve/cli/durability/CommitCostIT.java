// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Counts what one small record costs three brokers together, from its request to its answer.
/// Heartbeats are counted too, so the limits leave room for a slow machine. Needs strace.
@Tag("long")
@Tag("every-run")
class CommitCostIT {
    private static final int RECORDS = 400;
    private static final int BROKERS = 3;

    /// Those of clients' connections, of shards, of gRPC, and Ratis's, whose names begin with the
    /// broker's id. The others are the JVM's, and those of jobs that go by the clock.
    private static final Pattern THREADS = Pattern.compile("kafka-.*|shard-.*|grpc-.*|[0-9]+-.*");

    private static final Pattern WAITS = Pattern.compile("(?m)^voluntary_ctxt_switches:\\s*(\\d+)");

    @TempDir Path folder;

    @Test
    void aCommitTakesOneFlushOnEachReplicaOneMessageToEachFollowerAndFewWakeUps() throws Exception {
        try (BrokerNodes cluster = started();
                KafkaProducer<byte[], byte[]> producer =
                        new KafkaProducer<>(
                                Map.<String, Object>of(
                                        "bootstrap.servers", cluster.kafka(), "linger.ms", 0),
                                new ByteArraySerializer(),
                                new ByteArraySerializer())) {
            Cluster.create(cluster.kafka(), new NewTopic("orders", 1, (short) BROKERS));
            List<BrokerNode> brokers =
                    IntStream.rangeClosed(1, BROKERS).mapToObj(cluster::node).toList();
            send(producer);

            double messages = -sentEntries(brokers);
            double wakeUps = -wakeUps(brokers);
            send(producer);
            wakeUps = (wakeUps + wakeUps(brokers)) / RECORDS;
            messages = (messages + sentEntries(brokers)) / RECORDS;
            Map<String, Double> calls = traced(brokers, producer);

            System.out.printf(
                    Locale.ROOT,
                    "one commit: messages=%.2f, wake-ups=%.1f, calls=%s%n",
                    messages,
                    wakeUps,
                    calls);
            assertThat(messages).isBetween(1.9, 2.3);
            assertThat(calls.get("fdatasync")).isBetween(2.0, 3.5);
            assertThat(wakeUps).isLessThan(28);
            assertThat(calls.get("total")).isLessThan(90);
        }
    }

    /// Without ticks, which are commits too.
    private BrokerNodes started() throws IOException {
        BrokerNodes cluster = BrokerNodes.in(folder, BROKERS);
        for (int id = 1; id <= BROKERS; id++) {
            cluster.node(id).with("archive.interval.ms", "60000");
        }
        return cluster.start();
    }

    private static void send(KafkaProducer<byte[], byte[]> producer) throws Exception {
        for (int i = 0; i < RECORDS; i++) {
            producer.send(new ProducerRecord<>("orders", new byte[100])).get(1, TimeUnit.MINUTES);
        }
    }

    private static double sentEntries(List<BrokerNode> brokers) throws Exception {
        double sum = 0;
        for (BrokerNode broker : brokers) {
            sum += broker.metric("varve_raft_sent_entries_total");
        }
        return sum;
    }

    /// How often threads have waited for something.
    private static long wakeUps(List<BrokerNode> brokers) throws IOException {
        long sum = 0;
        for (Path thread : threads(brokers)) {
            try {
                Matcher waits = WAITS.matcher(Files.readString(thread.resolve("status")));
                sum += waits.find() ? Long.parseLong(waits.group(1)) : 0;
            } catch (IOException _) {
                // It has ended.
            }
        }
        return sum;
    }

    private static List<Path> threads(List<BrokerNode> brokers) throws IOException {
        List<Path> threads = new ArrayList<>();
        for (BrokerNode broker : brokers) {
            try (Stream<Path> tasks = Files.list(Path.of("/proc/" + broker.pid() + "/task"))) {
                tasks.filter(CommitCostIT::isOnThePath).forEach(threads::add);
            }
        }
        return threads;
    }

    private static boolean isOnThePath(Path thread) {
        try {
            return THREADS.matcher(Files.readString(thread.resolve("comm")).strip()).matches();
        } catch (IOException _) {
            return false; // it has ended
        }
    }

    /// System calls for each record, by name, and their `total`.
    private Map<String, Double> traced(
            List<BrokerNode> brokers, KafkaProducer<byte[], byte[]> producer) throws Exception {
        Path counts = folder.resolve("counts");
        List<Path> threads = threads(brokers);
        String ids =
                threads.stream()
                        .map(thread -> thread.getFileName().toString())
                        .collect(Collectors.joining(","));
        Process strace =
                new ProcessBuilder("strace", "-q", "-c", "-o", counts.toString(), "-p", ids)
                        .inheritIO()
                        .start();
        try {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> threads.stream().allMatch(CommitCostIT::isTraced));
            send(producer);
        } finally {
            strace.destroy();
            strace.waitFor();
        }
        Map<String, Double> calls = new TreeMap<>();
        for (String line : Files.readAllLines(counts)) {
            String[] words = line.strip().split(" +", -1);
            if (words.length >= 5
                    && words[3].matches("[0-9]+")
                    && Long.parseLong(words[3]) >= RECORDS / 10) {
                calls.put(words[words.length - 1], Double.parseDouble(words[3]) / RECORDS);
            }
        }
        return calls;
    }

    private static boolean isTraced(Path thread) {
        try {
            return !Files.readString(thread.resolve("status")).contains("TracerPid:\t0\n");
        } catch (IOException _) {
            return true; // it has ended
        }
    }
}
