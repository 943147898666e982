// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.cli.durability.BrokerNode;
import io.varve.cli.durability.Cluster;
import io.varve.cli.durability.Folders;
import io.varve.cli.durability.SeededRecords;
import io.varve.cli.faults.client.Ticks;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Varve is the backup of a Kafka cluster, and both are lost with their disks. Varve is killed
/// under load. Kafka lives a moment longer, so that the test can read what was committed.
@Tag("long")
class BothLostIT {
    /// Nothing compacts these meanwhile.
    private static final List<String> TOPICS =
            List.of(Producers.EVENTS, Producers.ORDERS, Producers.STAMPED, Producers.THINNED);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    /// @param archived committed records that were in the bucket for sure
    /// @param committed all that Kafka ever committed
    /// @param billed what the group had processed
    private record Lost(
            Map<TopicPartition, List<Logs.Entry>> archived,
            Map<TopicPartition, List<Logs.Entry>> committed,
            List<String> billed) {}

    @Test
    void aFreshKafkaGetsEveryCommittedRecordOnceAndTheGroupGoesOn() throws Exception {
        try (StockKafka kafka =
                        StockKafka.in(folder.resolve("kafka"), KafkaRelease.V4_3, 1)
                                .with("broker.session.timeout.ms", "60000");
                BrokerNode varve = BrokerNode.in(folder).with("archive.interval.ms", "500")) {
            kafka.spawn();
            varve.start();
            kafka.awaitReady();
            Lost lost = backUpUntilKilled(kafka.bootstrap(), varve);
            kafka.destroy();
            Folders.deleteAll(varve.data());

            kafka.start();
            String[] export = {
                "export",
                "--bucket",
                varve.bucketUrl(),
                "--topic",
                "*",
                "--to",
                kafka.bootstrap(),
                "-o",
                "json"
            };
            JsonNode first = Cluster.json(export);
            JsonNode repeated = Cluster.json(export);

            System.out.println("both lost: " + first);
            assertThat(List.of(first, repeated))
                    .allSatisfy(report ->
                            assertThat(report.path("warnings").toString())
                                    .contains(
                                            "open transactions are left out: topic=open",
                                            "a transaction may be exported in part: link=backup"));
            try (Logs fresh = new Logs(kafka.bootstrap())) {
                checkRecords(lost, fresh);
                ConfigResource prices =
                        new ConfigResource(ConfigResource.Type.TOPIC, Producers.PRICES);
                assertThat(fresh.admin().describeConfigs(List.of(prices)).all().get().values())
                        .extracting(config -> config.get("cleanup.policy").value())
                        .containsExactly("compact");
                System.out.println(
                        "both lost: the group goes on: before="
                                + lost.billed().size()
                                + ", after="
                                + Billing.goesOn(kafka.bootstrap(), fresh, lost.billed()));
            }
        }
    }

    private static Lost backUpUntilKilled(String kafka, BrokerNode varve) throws Exception {
        long seed = SeededRecords.drawSeed();
        System.out.println("both lost: sim.seed=" + seed);
        try (Logs source = new Logs(kafka);
                Logs copy = new Logs(varve.kafka())) {
            Cluster.createTopic(kafka, "open", 1);
            Producers.createTopics(kafka, source);
            try (var producers = new Producers(kafka, 0, seed);
                    var billing = new Billing(kafka, "earliest");
                    var undecided =
                            Producers.producer(
                                    Map.of(
                                            "bootstrap.servers",
                                            kafka,
                                            "transactional.id",
                                            "open",
                                            "transaction.timeout.ms",
                                            600_000))) {
                undecided.initTransactions();
                undecided.beginTransaction();
                undecided.send(new ProducerRecord<>("open", "never committed")).get();
                Cluster.json(
                        "link",
                        "create",
                        "backup",
                        "--from",
                        kafka,
                        "--set",
                        "retention.ms=31536000000",
                        "--bootstrap",
                        varve.kafka(),
                        "-o",
                        "json");
                billing.awaitProgress();
                List<String> billed = billing.finish();
                copy.awaitEnds(Producers.awaitMore(source));
                var archived = source.records(TOPICS, IsolationLevel.READ_COMMITTED);
                copy.awaitEnds(source.ends(source.admin().listTopics().names().get()));
                Logs.until("offsets follow")
                        .untilAsserted(() ->
                                assertThat(copy.committedBy(Billing.GROUP))
                                        .isEqualTo(source.committedBy(Billing.GROUP)));
                Cluster.flush(varve.kafka());
                Ticks.pass(Duration.ofMillis(new Random(seed).nextInt(2_000)));
                varve.kill();
                producers.finish();
                source.awaitMarkers(TOPICS);
                return new Lost(
                        archived, source.records(TOPICS, IsolationLevel.READ_COMMITTED), billed);
            }
        }
    }

    private static void checkRecords(Lost lost, Logs fresh) throws Exception {
        assertThat(fresh.ends(List.of("open")).values()).containsExactly(0L);
        fresh.records(TOPICS, IsolationLevel.READ_UNCOMMITTED)
                .forEach((partition, entries) -> {
                    List<Logs.Entry> exported = withoutOffsets(entries);
                    List<Logs.Entry> committed =
                            withoutOffsets(Comparison.of(lost.committed(), partition));
                    List<Logs.Entry> archived =
                            withoutOffsets(Comparison.of(lost.archived(), partition));
                    assertThat(exported.stream().limit(archived.size()))
                            .as("%s", partition)
                            .isEqualTo(archived);
                    if (partition.topic().equals(Producers.ORDERS)) {
                        // A transaction that was open at the cut is left out, and later ones are
                        // not.
                        assertThat(committed).as("%s", partition).containsSubsequence(exported);
                    } else {
                        assertThat(committed)
                                .as("%s", partition)
                                .startsWith(exported.toArray(Logs.Entry[]::new));
                    }
                });
    }

    private static List<Logs.Entry> withoutOffsets(List<Logs.Entry> entries) {
        return entries.stream().map(Logs.Entry::withoutOffset).toList();
    }
}
