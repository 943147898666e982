// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three brokers become four, then three again without the one that founded the cluster: nothing is
/// lost. Prints how long partitions stood still.
@Tag("long")
class ResizeIT {
    private static final int PARTITIONS = 6;
    private static final int RECORDS_PER_SECOND = 100;

    @TempDir private Path folder = Path.of("");

    private final SeededRecords records = SeededRecords.of(100, 1_000);

    @Test
    void threeBecomeFourAndThreeAgainUnderLoad() throws Exception {
        try (BrokerNodes nodes = BrokerNodes.in(folder, 3).start();
                BrokerNode fourth = nodes.another(folder.resolve("broker-4"), 4);
                Admin admin = Cluster.admin(nodes.kafka())) {
            Cluster.create(nodes.kafka(), new NewTopic("t", PARTITIONS, (short) 3));
            try (SeededProducer producer =
                    new SeededProducer(nodes.kafka(), 0, records, partitions())) {
                producer.sendAll(100);
                producer.start(RECORDS_PER_SECOND);
                fourth.start();

                JsonNode drained =
                        Cluster.json(
                                "cluster",
                                "drain",
                                "1",
                                "--bootstrap",
                                nodes.node(2).kafka(),
                                "-o",
                                "json");
                assertThat(drained.get("canStop").asBoolean()).isTrue();
                assertThat(nodes.node(1).stop()).isZero();
                Awaitility.await()
                        .atMost(60, TimeUnit.SECONDS)
                        .ignoreExceptions()
                        .untilAsserted(
                                () -> admin.unregisterBroker(1).all().get(10, TimeUnit.SECONDS));
                producer.stop();
                producer.flush();

                System.out.printf(
                        "%d records acknowledged, longest pause of a partition: %d ms%n",
                        producer.acknowledgedCount(), longestPauseMs(producer));
                ReadBack.of(fourth.kafka(), records, partitions()).requireAll(producer);
            }
            assertThat(admin.describeCluster().nodes().get(30, TimeUnit.SECONDS))
                    .extracting(node -> node.id())
                    .containsExactlyInAnyOrder(2, 3, 4);
        }
    }

    @Test
    void aNewBrokerTakesThePlaceOfADeadOne() throws Exception {
        try (BrokerNodes nodes = BrokerNodes.in(folder, 3).start();
                BrokerNode fourth = nodes.another(folder.resolve("broker-4"), 4);
                SeededProducer producer =
                        new SeededProducer(nodes.kafka(), 0, records, partitions())) {
            String second = nodes.node(2).kafka();
            Cluster.create(second, new NewTopic("t", PARTITIONS, (short) 3));
            producer.sendAll(100);
            fourth.start();
            nodes.node(1).kill();
            Awaitility.await()
                    .atMost(2, TimeUnit.MINUTES)
                    .ignoreExceptions()
                    .until(() -> !ask(second, "brokers").at("/brokers/0/alive").asBoolean());

            JsonNode replaced =
                    Cluster.json("cluster", "replace", "1", "--bootstrap", second, "-o", "json");

            assertThat(replaced.get("shards")).isNotEmpty();
            Awaitility.await()
                    .atMost(1, TimeUnit.MINUTES)
                    .untilAsserted(() ->
                            assertThat(ask(second, "health").get("brokers").asInt()).isEqualTo(3));
            nodes.node(2).kill();
            producer.sendAll(100);
            ReadBack.of(fourth.kafka(), records, partitions()).requireAll(producer);
        }
    }

    private static JsonNode ask(String bootstrap, String command) throws Exception {
        return Cluster.json("cluster", command, "--bootstrap", bootstrap, "-o", "json");
    }

    private static long longestPauseMs(SeededProducer producer) {
        long longestNs = 0;
        for (var partition : producer.acknowledged().values()) {
            long lastNs = partition.firstEntry().getValue().atNs();
            for (var acknowledged : partition.values()) {
                longestNs = Math.max(longestNs, acknowledged.atNs() - lastNs);
                lastNs = acknowledged.atNs();
            }
        }
        return TimeUnit.NANOSECONDS.toMillis(longestNs);
    }

    private static List<TopicPartition> partitions() {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new TopicPartition("t", number))
                .toList();
    }
}
