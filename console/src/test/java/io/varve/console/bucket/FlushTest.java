// SPDX-License-Identifier: Apache-2.0
package io.varve.console.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A flush waits for what was acknowledged before it, not for what comes meanwhile.
class FlushTest {
    @Test
    @Tag("long")
    @Tag("every-run")
    void segmentsAreWrittenWhileAProducerGoesOn(@TempDir Path folder) throws Exception {
        try (ConsoleBroker broker = ConsoleBroker.start(folder, Map.of());
                var producer =
                        new KafkaProducer<>(
                                broker.client(), new StringSerializer(), new StringSerializer());
                ExecutorService beside = Executors.newSingleThreadExecutor()) {
            broker.createTopic("orders", 1);
            producer.send(new ProducerRecord<>("orders", "first")).get();

            for (int i = 0; i < 3; i++) {
                var flush =
                        beside.submit(() ->
                                broker.anonymous().post("/api/v1/archive/flush?segments=true", ""));
                while (!flush.isDone()) {
                    producer.send(new ProducerRecord<>("orders", "more")).get();
                }

                assertThat(flush.get().statusCode()).as(flush.get().body()).isEqualTo(200);
                assertThat(
                                broker.anonymous()
                                        .json("/api/v1/topics/orders/storage")
                                        .at("/partitions/0/archivedEndOffset")
                                        .asLong())
                        .isGreaterThanOrEqualTo(
                                new ObjectMapper()
                                        .readTree(flush.get().body())
                                        .at("/partitions/0/endOffset")
                                        .asLong())
                        .isPositive();
            }
        }
    }
}
