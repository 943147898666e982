// SPDX-License-Identifier: Apache-2.0
package io.varve.console.home;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.broker.http.FreeText;
import io.varve.console.testing.Caller;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The home and brokers pages of one real broker.
class HomeTest {
    @Test
    @Tag("long")
    @Tag("every-run")
    void theSentenceFollowsWhatARestoreWouldGive(@TempDir Path folder) throws Exception {
        try (ConsoleBroker broker =
                ConsoleBroker.secured(folder, Map.of("archive.interval.ms", "200"))) {
            Caller admin = broker.as(ConsoleBroker.ADMIN);
            assertThat(admin.get("/").body()).contains("Get started");
            broker.createTopic("orders", 1);
            broker.createTopic("salaries", 1);
            broker.produce(List.of(new ProducerRecord<>("orders", "one")));
            await().until(() -> safety(admin).get("upToNow").asBoolean());
            assertThat(admin.get("/").body())
                    .contains("Everything is safe in the bucket up to now")
                    .doesNotContain("Get started");

            Path shards = folder.resolve("bucket/shards");
            Files.move(shards, folder.resolve("away"));
            Files.writeString(shards, "a file, so that no journal can be put");
            broker.produce(List.of(new ProducerRecord<>("orders", "two")));
            Instant acknowledged = Instant.now();
            await().until(() -> {
                JsonNode safety = safety(admin);
                assertThat(safety.get("upToNow").asBoolean()).isFalse();
                return safety.get("state").asText().equals("unsafe");
            });
            JsonNode until = safety(admin).get("until");
            assertThat(until.isNull() || Instant.parse(until.asText()).isBefore(acknowledged))
                    .as("%s is before %s", until, acknowledged)
                    .isTrue();
            assertThat(admin.get("/").body()).contains("<code>varve bucket verify-access</code>");
            broker.addUser("watcher");
            broker.allow("watcher", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
            await().untilAsserted(() ->
                    assertThat(broker.as("watcher").get("/").body())
                            .contains("do not reach the bucket", FreeText.HIDDEN));
            Files.delete(shards);
            Files.move(folder.resolve("away"), shards);
            await().until(() -> safety(admin).get("upToNow").asBoolean());

            aReaderOfOneTopicHasAHomePageAndNothingOfTheCluster(broker);
            assertThat(admin.json("/api/v1/brokers").at("/brokers/0/details/memory")).isNotEmpty();
            assertThat(admin.json("/api/v1/balance").get("moves")).isEmpty();
            assertThat(admin.post("/api/v1/brokers/1/forget", "").statusCode()).isEqualTo(409);
            assertThat(admin.post("/api/v1/brokers/one/forget", "").body())
                    .contains("not a node id");
        }
    }

    private static void aReaderOfOneTopicHasAHomePageAndNothingOfTheCluster(ConsoleBroker broker)
            throws Exception {
        broker.addUser("reader");
        broker.allow("reader", AclOperation.READ, ResourceType.TOPIC, "orders");
        Caller reader = broker.as("reader");

        assertThat(reader.get("/").body())
                .contains("Describe on the cluster", "Records written")
                .doesNotContain("salaries", "file:", "Get started");
        for (String path :
                List.of(
                        "/brokers",
                        "/brokers/balance",
                        "/api/v1/overview",
                        "/api/v1/brokers",
                        "/api/v1/moves",
                        "/api/v1/brokers/1/drain")) {
            assertThat(reader.get(path).statusCode()).as(path).isEqualTo(403);
        }
        for (String path :
                List.of(
                        "/brokers/1/drain",
                        "/brokers/1/undrain",
                        "/brokers/1/forget",
                        "/brokers/balance")) {
            assertThat(reader.form(path).statusCode()).as(path).isEqualTo(403);
        }
    }

    private static JsonNode safety(Caller caller) throws Exception {
        return caller.json("/api/v1/overview").get("safety");
    }
}
