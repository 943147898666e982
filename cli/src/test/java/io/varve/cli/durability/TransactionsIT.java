// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What read_committed consumers see is exactly what producers committed, in order: while the
/// brokers that coordinate transactions and lead partitions change and are killed, and again after
/// a restore from the bucket. `-Dtransactions.seconds=120` for longer, `-Dsim.seed=N` for the same
/// again.
@Tag("long")
@Tag("every-run")
class TransactionsIT {
    private static final int SECONDS = Integer.getInteger("transactions.seconds", 15);
    private static final int BROKERS = 3;
    private static final int PRODUCERS = 3;
    private static final int PARTITIONS = 3;
    private static final int PAUSE_MS_MAX = 1_500;
    private static final int KILLS_ONE_IN = 3;
    private static final Duration RECOVER_LIMIT = Duration.ofSeconds(60);

    @TempDir Path folder;
    private BrokerNodes cluster;

    @BeforeEach
    void start() throws Exception {
        cluster = BrokerNodes.in(folder, BROKERS);
        for (int id = 1; id <= BROKERS; id++) {
            cluster.node(id).with("transaction.state.log.num.partitions", "3");
        }
        cluster.start();
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void consumersSeeExactlyWhatWasCommittedWhateverHappensToBrokers() throws Exception {
        long seed = SeededRecords.of(1, 1).seed();
        SplittableRandom random = new SplittableRandom(seed);
        Cluster.createTopic(cluster.kafka(), "orders", PARTITIONS);
        List<TransactionalWriter> writers = new ArrayList<>();
        AtomicBoolean writing = new AtomicBoolean(true);
        String faults;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> written = new ArrayList<>();
            for (int i = 0; i < PRODUCERS; i++) {
                TransactionalWriter writer =
                        new TransactionalWriter(
                                cluster.kafka(), "orders", PARTITIONS, i, random.nextLong());
                writers.add(writer);
                written.add(threads.submit(() -> writer.write(writing::get)));
            }
            try {
                faults = disturb(random);
            } finally {
                writing.set(false);
            }
            for (Future<?> each : written) {
                each.get();
            }
        }
        List<List<String>> seen = history();
        int committed = 0;
        for (TransactionalWriter writer : writers) {
            committed += writer.check(seen);
        }
        System.out.println(
                "transactions: committed=" + committed + ", " + faults + ", sim.seed=" + seed);
        assertThat(committed).isGreaterThan(PRODUCERS);

        restoreWithOneOpen(random);

        assertThat(history()).as("after the restore").isEqualTo(seen);
    }

    private List<List<String>> history() {
        return CommittedHistory.read(cluster.kafka(), "orders", PARTITIONS);
    }

    /// Loses everything but the bucket while a transaction is open, whose producer is fenced then.
    /// Others are written to another topic until the brokers die, and are not flushed.
    private void restoreWithOneOpen(SplittableRandom random) throws Exception {
        Cluster.createTopic(cluster.kafka(), "payments", PARTITIONS);
        var _ =
                Cluster.json(
                        "archive",
                        "flush",
                        "--segments",
                        "--bootstrap",
                        cluster.kafka(),
                        "-o",
                        "json");
        try (KafkaProducer<String, String> old =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.kafka(), "transactional.id", "open"),
                        new StringSerializer(),
                        new StringSerializer())) {
            old.initTransactions();
            old.beginTransaction();
            var _ = old.send(new ProducerRecord<>("orders", 0, null, "open"));
            old.flush();
            Cluster.flush(cluster.kafka());
            SteadyTransactions steady =
                    new SteadyTransactions(cluster.kafka(), "payments", PARTITIONS);
            try (steady) {
                Awaitility.await().atMost(RECOVER_LIMIT).until(() -> steady.commits() > 2);
                KillLoopIT.waitMs(PAUSE_MS_MAX + random.nextInt(PAUSE_MS_MAX));
                cluster.kill();
            }
            JsonNode plan =
                    Cluster.json(
                            "recover",
                            "plan",
                            "--cluster",
                            "--bucket",
                            cluster.bucketUrl(),
                            "-o",
                            "json");
            for (int id = 1; id <= BROKERS; id++) {
                Folders.deleteAll(cluster.node(id).data());
            }
            Ended recovered =
                    Program.run(
                            folder,
                            RECOVER_LIMIT,
                            "recover",
                            "run",
                            "--cluster",
                            "--bucket",
                            cluster.bucketUrl(),
                            "--yes",
                            "--force");
            assertThat(recovered.exitCode()).as(recovered.err() + recovered.out()).isZero();
            cluster.start();
            steady.checkRestored(
                    CommittedHistory.read(cluster.kafka(), "payments", PARTITIONS),
                    Instant.parse(plan.path("restoredUntil").asText()));

            assertThatThrownBy(
                            () -> {
                                var _ =
                                        old.send(
                                                new ProducerRecord<>(
                                                        "orders", 0, null, "too late"));
                                old.commitTransaction();
                            })
                    .isInstanceOf(KafkaException.class);
        }
    }

    /// Moves leaders, and kills brokers one at a time.
    private String disturb(SplittableRandom random) throws Exception {
        long endNs = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
        int kills = 0;
        int moves = 0;
        while (System.nanoTime() < endNs) {
            KillLoopIT.waitMs(random.nextInt(PAUSE_MS_MAX));
            BrokerNode node = cluster.node(1 + random.nextInt(BROKERS));
            if (random.nextInt(KILLS_ONE_IN) == 0) {
                node.kill();
                kills++;
                node.start();
            } else if (moveLeader(node, 1 + random.nextInt(BROKERS), 1 + random.nextInt(BROKERS))) {
                moves++;
            }
        }
        return "kills=" + kills + ", leaders moved=" + moves;
    }

    /// @return whether the broker led the shard and gave it away
    private static boolean moveLeader(BrokerNode asked, int shard, int to)
            throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                                    HttpRequest.newBuilder(
                                                    URI.create(
                                                            "http://"
                                                                    + asked.http()
                                                                    + "/api/v1/shards/"
                                                                    + shard
                                                                    + "/leader?to="
                                                                    + to))
                                            .POST(HttpRequest.BodyPublishers.noBody())
                                            .build(),
                                    HttpResponse.BodyHandlers.discarding())
                            .statusCode()
                    == 200;
        }
    }
}
