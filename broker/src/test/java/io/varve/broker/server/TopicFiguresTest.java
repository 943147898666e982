// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.broker.feature.figures.TopicFiguresView;
import io.varve.broker.feature.figures.TopicFiguresView.BrokerTopics;
import io.varve.broker.feature.figures.TopicFiguresView.LedFigures;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a running broker tells of its topics.
final class TopicFiguresTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    @TempDir Path directory;

    @Test
    void topicsBeyondTheBoundAreAddedUpAndDeletedOnesGo() throws Exception {
        try (RunningBroker running =
                        RunningBroker.start(
                                directory,
                                Map.of("metrics.topics.max", "1", "archive.interval.ms", "100"));
                Admin admin = Admin.create(running.client());
                var producer =
                        new KafkaProducer<>(
                                running.client(),
                                new ByteArraySerializer(),
                                new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<>(
                                running.client(),
                                new ByteArrayDeserializer(),
                                new ByteArrayDeserializer())) {
            // Upper case comes before the internal topics.
            for (String topic : List.of("A", "B", "C")) {
                running.createTopic(topic, Map.of());
                for (int i = 0; i < 3; i++) {
                    var _ =
                            producer.send(new ProducerRecord<>(topic, 0, null, new byte[1_000]))
                                    .get();
                }
            }
            consumer.assign(List.of(new TopicPartition("A", 0)));
            consumer.seekToBeginning(consumer.assignment());
            await().until(() -> consumer.poll(Duration.ofMillis(100)).count() > 0);

            long bytes = topic(running, "A").diskBytes();
            assertThat(bytes).isBetween(3_000L, 3_500L);
            assertThat(topic(running, "A").offsets()).isEqualTo(3);
            await().untilAsserted(() ->
                    assertThat(topic(running, "A").bucketBytes())
                            .as("in journals")
                            .isEqualTo(bytes));
            assertThat(series(running))
                    .contains(
                            "varve_topic_records_in_total{topic=\"A\"} 3.0",
                            "varve_topic_bytes_in_total{topic=\"A\"} " + bytes + ".0",
                            "varve_topic_bytes_out_total{topic=\"A\"} " + bytes + ".0",
                            "varve_topic_size_bytes{tier=\"bucket\",topic=\"A\"} " + bytes + ".0",
                            "varve_topic_size_bytes{tier=\"local\",topic=\"A\"} " + bytes + ".0",
                            "varve_topic_records_in_total{topic=\"(others)\"} 6.0")
                    .noneMatch(line -> line.contains("\"B\""));

            admin.deleteTopics(List.of("A")).all().get();
            assertThat(series(running))
                    .contains(
                            "varve_topic_records_in_total{topic=\"B\"} 3.0",
                            "varve_topic_records_in_total{topic=\"(others)\"} 6.0")
                    .noneMatch(line -> line.contains("\"A\""));
        }
    }

    private static LedFigures topic(RunningBroker running, String name) throws Exception {
        return JSON.readValue(
                        get(running, TopicFiguresView.PATH + "?topic=" + name), BrokerTopics.class)
                .totals();
    }

    private static List<String> series(RunningBroker running) throws Exception {
        return get(running, "/metrics")
                .lines()
                .filter(line -> line.startsWith("varve_topic_"))
                .toList();
    }

    private static String get(RunningBroker running, String path) throws Exception {
        try (InputStream in =
                URI.create("http://" + running.broker.http() + path).toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
