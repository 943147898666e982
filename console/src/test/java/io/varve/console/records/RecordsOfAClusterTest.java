// SPDX-License-Identifier: Apache-2.0
package io.varve.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.console.testing.Caller;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Records of both tiers through a broker that leads only some of them, also when one broker stops.
@Tag("long")
class RecordsOfAClusterTest {
    private static final int PARTITIONS = 4;
    private static final int LARGE_BYTES = 10_000_000;

    @Test
    void everyBrokerReadsAllOfBothTiers(@TempDir Path folder) throws Exception {
        List<ConsoleBroker> brokers =
                ConsoleBroker.three(folder, Map.of("default.replication.factor", "3"));
        try {
            ConsoleBroker first = brokers.getFirst();
            Caller caller = first.anonymous();
            String api = RecordsTest.api("tiers");
            RecordsTest.create(
                    first,
                    "tiers",
                    PARTITIONS,
                    Map.of("local.retention.ms", "1", "max.message.bytes", "12000000"));
            first.produce(records("cold"));
            // The console does not repeat a write that meets a change of leaders.
            await().until(() -> hasPreferredLeaders(first));
            for (int partition = 0; partition < PARTITIONS; partition++) {
                assertThat(
                                caller.post(
                                                api,
                                                "{\"partition\": "
                                                        + partition
                                                        + ", \"value\": \""
                                                        + "x".repeat(LARGE_BYTES)
                                                        + "\"}")
                                        .body())
                        .contains("\"offset\":100");
            }
            await().until(() -> {
                for (ConsoleBroker each : brokers) {
                    each.anonymous().post("/api/v1/archive/flush?segments=true", "");
                }
                return RecordsTest.readAll(caller, api + "?from=100").stream()
                        .allMatch(record -> record.path("tier").asText().equals("BUCKET"));
            });
            first.produce(records("hot"));

            for (ConsoleBroker each : brokers) {
                assertAllIsRead(each.anonymous(), api);
            }
            assertThat(caller.get(api + "/download").body().lines()).hasSize(201 * PARTITIONS);
            assertThat(caller.get(api + "/3/100/value").body()).hasSize(LARGE_BYTES);

            JsonNode step = caller.json(api + "?from=oldest&limit=7");
            brokers.removeLast().close();
            assertThat(
                            RecordsTest.readAll(
                                    caller,
                                    api + "?from=oldest&limit=500",
                                    step.path("next").asText()))
                    .hasSize(201 * PARTITIONS - step.path("records").size());
        } finally {
            brokers.forEach(ConsoleBroker::close);
        }
    }

    private static boolean hasPreferredLeaders(ConsoleBroker broker) throws Exception {
        var topics = broker.admin().describeTopics(List.of("tiers")).allTopicNames().get();
        return topics.get("tiers").partitions().stream()
                .allMatch(each -> each.replicas().getFirst().equals(each.leader()));
    }

    private static List<ProducerRecord<String, String>> records(String value) {
        return IntStream.range(0, 100 * PARTITIONS)
                .mapToObj(i -> new ProducerRecord<>("tiers", i % PARTITIONS, "k" + i, value))
                .toList();
    }

    private static void assertAllIsRead(Caller caller, String api) throws Exception {
        for (String from : List.of("newest", "2001-01-01")) {
            List<JsonNode> all = RecordsTest.readAll(caller, api + "?limit=500&from=" + from);
            assertThat(all)
                    .map(record -> record.path("partition") + "/" + record.path("offset"))
                    .hasSize(201 * PARTITIONS)
                    .doesNotHaveDuplicates();
            assertThat(all)
                    .filteredOn(record -> record.at("/value/text").asText().equals("hot"))
                    .hasSize(100 * PARTITIONS)
                    .allMatch(record -> record.path("tier").asText().equals("DISK"));
        }
    }
}
