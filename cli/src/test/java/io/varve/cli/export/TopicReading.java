// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.export;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/// What Kafka's consumer reads of a topic, in a form that can be compared between clusters.
public final class TopicReading {
    private TopicReading() {}

    /// @param content timestamp, key, value and headers
    public record Read(long offset, String content) {}

    /// By partition, empty ones included.
    public static Map<Integer, List<Read>> of(
            Map<String, Object> client, String topic, String isolation) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(Map.of("isolation.level", isolation, "fetch.max.wait.ms", "10"));
        try (var consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions =
                    consumer.partitionsFor(topic).stream()
                            .map(each -> new TopicPartition(topic, each.partition()))
                            .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
            Map<Integer, List<Read>> read = new TreeMap<>();
            partitions.forEach(partition -> read.put(partition.partition(), new ArrayList<>()));
            await().atMost(Duration.ofMinutes(2))
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        for (var record : consumer.poll(Duration.ofMillis(20))) {
                            read.computeIfAbsent(record.partition(), _ -> new ArrayList<>())
                                    .add(
                                            new Read(
                                                    record.offset(),
                                                    record.timestamp()
                                                            + " "
                                                            + shown(record.key())
                                                            + " "
                                                            + shown(record.value())
                                                            + " "
                                                            + Stream.of(record.headers().toArray())
                                                                    .map(header ->
                                                                            header.key()
                                                                                    + "="
                                                                                    + shown(
                                                                                            header
                                                                                                    .value()))
                                                                    .toList()));
                        }
                        return ends.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                    });
            return read;
        }
    }

    /// Without the offsets.
    public static Map<Integer, List<String>> contents(Map<Integer, List<Read>> read) {
        Map<Integer, List<String>> contents = new TreeMap<>();
        read.forEach((partition, records) ->
                contents.put(partition, records.stream().map(Read::content).toList()));
        return contents;
    }

    private static String shown(byte @Nullable [] bytes) {
        if (bytes == null) {
            return "null";
        }
        return bytes.length > 20
                ? bytes.length + "#" + Arrays.hashCode(bytes)
                : "'" + new String(bytes, UTF_8) + "'";
    }
}
