// SPDX-License-Identifier: Apache-2.0
package io.varve.console.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.console.testing.Browser;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("browser")
@Tag("long")
@Tag("every-run")
class TopicsBrowserTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final long HOUR_MS = 3_600_000;

    @Test
    void aTopicLivesItsLifeByClicks(@TempDir Path folder) throws Exception {
        try (ConsoleBroker broker =
                        ConsoleBroker.start(folder, Map.of("archive.interval.ms", "60000"));
                Browser browser = Browser.at(broker.url())) {
            browser.open("/topics")
                    .sees("No topics yet")
                    .click("Create topic")
                    .type("Name", MARKUP)
                    .click("Create")
                    .sees("Cannot create topic " + MARKUP)
                    .type("Name", "orders")
                    .type("Partitions", "3")
                    .type("Keep records for", "30d")
                    .type("Of that, on disk", "2d")
                    .check("create")
                    .click("Create")
                    .sees("Created orders with 3 partitions");
            fill(broker);
            await().until(() ->
                    broker.anonymous()
                                    .json("/api/v1/broker/topics/orders/undo")
                                    .path("windowMs")
                                    .asLong()
                            > 0);

            await().until(() ->
                    broker.anonymous()
                            .get("/topics/orders")
                            .body()
                            .contains("Bucket only: offsets"));
            await().until(() ->
                    broker.anonymous().get("/topics/orders").body().contains("onerror"));
            browser.click("Topics").click("On disk").sees("payments").check("list");
            browser.click("orders").sees(MARKUP);
            await().until(() -> !browser.text().contains("earlier"));
            browser.check("topic");

            browser.click("Add partitions")
                    .type("Partitions in all", "4")
                    .click("Add")
                    .sees("orders has 4 partitions now");
            browser.click("Settings")
                    .sees("30 d")
                    .check("settings")
                    .click("Change retention.ms")
                    .sees("can be restored for 1 d")
                    .type("Value", "14d")
                    .type("Name to confirm", "orders")
                    .click("Save")
                    .sees("retention.ms is 1209600000 now");

            browser.click("Trim")
                    .type("Time or offset", MARKUP)
                    .click("Preview")
                    .sees("Not a time")
                    .type("Time or offset", "84h ago")
                    .click("Preview")
                    .sees("can be undone for 24 hours")
                    .check("trim")
                    .click("Delete records")
                    .type("Name to confirm", "orders")
                    .click("Delete records")
                    .sees("Deleted 54 offsets of orders");

            browser.click("Delete")
                    .sees("can be undeleted for 7 d")
                    .type("Name to confirm", "order")
                    .click("Delete topic")
                    .sees("not confirmed")
                    .type("Name to confirm", "orders")
                    .click("Delete topic")
                    .sees("Deleted orders.");
            assertThat(broker.admin().listTopics().names().get()).doesNotContain("orders");
        }
    }

    /// Records of five days, in all three places.
    private static void fill(ConsoleBroker broker) throws Exception {
        for (String topic : List.of("payments", "clickstream.v2", "inventory-changelog")) {
            broker.createTopic(topic, topic.length() / 2);
        }
        long nowMs = InstantSource.system().millis();
        write(broker, nowMs, 120, 60);
        write(broker, nowMs, 60, 12);
        assertThat(
                        broker.anonymous()
                                .post("/api/v1/archive/flush?topic=orders&segments=true", "")
                                .statusCode())
                .isEqualTo(200);
        write(broker, nowMs, 12, 0);
        for (String group : List.of("billing", MARKUP)) {
            broker.admin()
                    .alterConsumerGroupOffsets(
                            group,
                            Map.of(
                                    new TopicPartition("orders", 0),
                                    new OffsetAndMetadata(group.length())))
                    .all()
                    .get();
        }
    }

    /// A batch for each record, because local retention goes by batches.
    private static void write(ConsoleBroker broker, long nowMs, int fromHoursAgo, int toHoursAgo)
            throws Exception {
        List<ProducerRecord<String, String>> records = new ArrayList<>();
        for (int hours = fromHoursAgo; hours > toHoursAgo; hours -= 2) {
            for (int partition = 0; partition < 3; partition++) {
                records.add(
                        new ProducerRecord<>(
                                "orders",
                                partition,
                                nowMs - hours * HOUR_MS + HOUR_MS,
                                "key",
                                "x".repeat(17_000)));
            }
            records.add(new ProducerRecord<>("payments", "x".repeat(2_000)));
        }
        broker.produce(records);
    }
}
