// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.faults.client.Ticks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/// A consumer group with one member, which notes each committed record that it processes. Owner:
/// the test's thread.
final class Billing implements AutoCloseable {
    static final String GROUP = "billing";
    private static final List<String> TOPICS = List.of(Producers.EVENTS, Producers.ORDERS);

    private final Queue<String> processed = new ConcurrentLinkedQueue<>();
    private final Background thread;
    private volatile boolean resting;

    /// @param reset `auto.offset.reset`
    Billing(String bootstrap, String reset) {
        thread = new Background(goOn -> consume(bootstrap, reset, goOn));
    }

    private void consume(String bootstrap, String reset, BooleanSupplier goOn) {
        try (var consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap,
                                "group.id",
                                GROUP,
                                "isolation.level",
                                "read_committed",
                                "auto.offset.reset",
                                reset,
                                "auto.commit.interval.ms",
                                500),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            consumer.subscribe(TOPICS);
            while (goOn.getAsBoolean()) {
                if (resting) {
                    consumer.pause(consumer.assignment());
                }
                consumer.poll(Duration.ofMillis(200))
                        .forEach(record -> processed.add(record.value()));
                Ticks.pass(Duration.ofMillis(100));
            }
            consumer.commitSync();
        }
    }

    void awaitProgress() {
        int wanted = processed.size() + 100;
        Logs.until("the group goes on").until(() -> processed.size() >= wanted);
    }

    /// Stays a member, and leaves the next records unread.
    void rest() {
        resting = true;
    }

    /// Commits, and leaves the group.
    ///
    /// @return the values that it has processed
    List<String> finish() throws Exception {
        thread.finish();
        return List.copyOf(processed);
    }

    /// Runs the group on another cluster. It must process exactly the records that it has not
    /// processed before.
    ///
    /// @return their number
    static int goesOn(String bootstrap, Logs logs, List<String> before) throws Exception {
        logs.awaitMarkers(TOPICS);
        List<String> left =
                logs.records(TOPICS, IsolationLevel.READ_COMMITTED).values().stream()
                        .flatMap(List::stream)
                        .map(entry -> String.valueOf(entry.value()))
                        .filter(Predicate.not(Set.copyOf(before)::contains))
                        .toList();
        Map<TopicPartition, Long> ends = logs.ends(TOPICS);
        assertThat(logs.committedBy(GROUP)).containsOnlyKeys(ends.keySet());
        try (Billing moved = new Billing(bootstrap, "none")) {
            Logs.until("the group reads to the end")
                    .untilAsserted(() ->
                            assertThat(logs.committedBy(GROUP))
                                    .allSatisfy((partition, offset) ->
                                            assertThat(offset.offset())
                                                    .isGreaterThanOrEqualTo(ends.get(partition))));
            assertThat(moved.finish()).isNotEmpty().containsExactlyInAnyOrderElementsOf(left);
        }
        return left.size();
    }

    @Override
    public void close() {
        thread.close();
    }
}
