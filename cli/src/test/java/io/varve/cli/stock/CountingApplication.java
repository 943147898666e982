// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.durability.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// The Streams application `clients/kafka-streams/Counting.java` as a process. Owner: the test's
/// thread.
final class CountingApplication implements AutoCloseable {
    static final String GROUP = "counting";
    static final String OUTPUT = "counts";
    static final String CHANGELOG = "counting-keys-changelog";
    static final String REPARTITION = "counting-keys-repartition";

    private final Path errors;
    private final Process process;

    /// @param folder for its state and its output
    CountingApplication(String bootstrap, Path folder) throws Exception {
        errors = Files.createDirectories(folder).resolve("err.log");
        process =
                Program.start(
                        Jars.java(
                                Jars.of("clients/kafka-streams/pom.xml", "kafka-streams"),
                                Jars.source("clients/kafka-streams/Counting.java").toString(),
                                "bootstrap.servers=" + bootstrap,
                                "state.dir=" + folder.resolve("state"),
                                "topic.segment.ms=5000",
                                "topic.min.cleanable.dirty.ratio=0.01",
                                "transaction.timeout.ms=60000"),
                        folder.resolve("out.log").toFile(),
                        errors.toFile());
    }

    /// Waits until all input is counted. A key with n records must have the counts 1 to n, each
    /// once.
    ///
    /// @return the number of input records
    int countsEachRecordOnce(Logs logs) throws Exception {
        Map<String, List<String>> input = byKey(logs, Producers.EVENTS);
        Map<TopicPartition, Long> ends = logs.ends(List.of(Producers.EVENTS));
        Logs.until("Streams reads all input").until(() -> hasRead(logs, ends));
        Map<TopicPartition, Long> repartitioned = new HashMap<>();
        Logs.until("Streams counts all input")
                .until(() -> size(byKey(logs, OUTPUT)) >= size(input));
        logs.records(List.of(REPARTITION), IsolationLevel.READ_COMMITTED)
                .forEach((partition, entries) ->
                        entries.forEach(entry -> repartitioned.put(partition, entry.offset() + 1)));
        Logs.until("Streams has nothing left").until(() -> hasRead(logs, repartitioned));
        finish();
        Map<String, List<String>> output = byKey(logs, OUTPUT);
        input.forEach((key, values) ->
                assertThat(output.get(key))
                        .as("counts of %s", key)
                        .isEqualTo(
                                IntStream.rangeClosed(1, values.size())
                                        .mapToObj(String::valueOf)
                                        .toList()));
        return size(input);
    }

    private boolean hasRead(Logs logs, Map<TopicPartition, Long> ends) throws Exception {
        assertThat(process.isAlive()).as(Files.readString(errors)).isTrue();
        Map<TopicPartition, OffsetAndMetadata> committed = logs.committedBy(GROUP);
        return ends.entrySet().stream()
                .allMatch(end ->
                        committed.getOrDefault(end.getKey(), new OffsetAndMetadata(0)).offset()
                                >= end.getValue());
    }

    /// Returns when it has committed the input that is there now.
    void awaitProgress(Logs logs) throws Exception {
        Map<TopicPartition, Long> ends = logs.ends(List.of(Producers.EVENTS));
        Logs.until("Streams goes on").until(() -> hasRead(logs, ends));
    }

    private static int size(Map<String, List<String>> byKey) {
        return byKey.values().stream().mapToInt(List::size).sum();
    }

    private static Map<String, List<String>> byKey(Logs logs, String topic) throws Exception {
        return logs.records(List.of(topic), IsolationLevel.READ_COMMITTED).values().stream()
                .flatMap(List::stream)
                .collect(
                        Collectors.groupingBy(
                                entry -> String.valueOf(entry.key()),
                                Collectors.mapping(
                                        entry -> String.valueOf(entry.value()),
                                        Collectors.toList())));
    }

    /// Stops it cleanly.
    void finish() throws Exception {
        process.getOutputStream().close();
        assertThat(process.waitFor(2, TimeUnit.MINUTES)).as("Streams has stopped").isTrue();
        assertThat(process.exitValue()).as(Files.readString(errors)).isZero();
    }

    @Override
    public void close() {
        Program.kill(process);
    }
}
