// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// The cluster that an export writes to: its client settings, and its topics. Thread-safe.
final class KafkaTarget implements AutoCloseable {
    /// How long the cluster may make no progress: longer than an election after a broker's death.
    static final Duration PATIENCE = Duration.ofMinutes(2);

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final int REPLICAS = 3;

    private final String address;
    private final Map<String, Object> settings;
    private final Admin admin;

    private KafkaTarget(String address, Map<String, Object> settings) {
        this.address = address;
        this.settings = settings;
        this.admin = Admin.create(settings);
    }

    /// @param file client properties. Those of producers and consumers are ignored
    static KafkaTarget connect(String address, Properties file) throws CommandFailure {
        Map<String, Object> settings =
                new HashMap<>(
                        Map.of(
                                "client.id",
                                "varve-export",
                                "default.api.timeout.ms",
                                "30000",
                                "metric.reporters",
                                "",
                                "enable.metrics.push",
                                "false"));

        Set<String> ignored = new HashSet<>(ProducerConfig.configNames());
        ignored.addAll(ConsumerConfig.configNames());
        ignored.removeAll(AdminClientConfig.configNames());
        file.stringPropertyNames().stream()
                .filter(key -> !ignored.contains(key))
                .forEach(key -> settings.put(key, file.getProperty(key)));
        if (file.containsKey("request.timeout.ms") && !file.containsKey("default.api.timeout.ms")) {
            settings.remove("default.api.timeout.ms");
        }
        settings.put("bootstrap.servers", address.strip());
        KafkaTarget target;
        try {
            target = new KafkaTarget(address, settings);
        } catch (KafkaException e) {
            throw new CommandFailure(
                    "cannot use --to="
                            + address
                            + (file.isEmpty() ? "" : " with --to-config")
                            + ": "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    e);
        }
        try {
            var _ = answer(target.admin.describeCluster().nodes());
            return target;
        } catch (KafkaException e) {
            target.close();
            throw new CommandFailure(
                    new Failure(
                            "cannot reach the cluster",
                            "--to=" + address + ": " + e.getMessage(),
                            "is a broker running there, and does --to-config fit its listener?"),
                    e);
        }
    }

    Map<String, Object> settings() {
        return new HashMap<>(settings);
    }

    Admin admin() {
        return admin;
    }

    /// Reads assigned partitions, aborted records too, and fails at an offset that is gone.
    KafkaConsumer<byte[], byte[]> consumer() {
        Map<String, Object> own = settings();
        own.putAll(
                Map.of(
                        "auto.offset.reset",
                        "none",
                        "allow.auto.create.topics",
                        "false",
                        "fetch.max.wait.ms",
                        "20",
                        "max.poll.records",
                        "10000"));
        return new KafkaConsumer<>(own, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }

    /// @throws KafkaException the cluster's error
    static <T> T answer(KafkaFuture<T> future) {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }

    /// Asks until the error is not one that passes, as a new topic's absence at some broker does.
    <T> T ask(String what, Supplier<KafkaFuture<T>> question) throws CommandFailure {
        long sinceNs = System.nanoTime();
        while (true) {
            try {
                return answer(question.get());
            } catch (RetriableException e) {
                pause(sinceNs, what + ": " + e.getMessage());
            } catch (KafkaException e) {
                throw new CommandFailure(what + ": --to=" + address + ": " + e.getMessage(), e);
            }
        }
    }

    /// Waits before another try.
    ///
    /// @throws CommandFailure there was no progress for [#PATIENCE]
    void pause(long sinceNs, String why) throws CommandFailure {
        if (System.nanoTime() - sinceNs > PATIENCE.toNanos()) {
            throw new CommandFailure(
                    "the export is not complete, run it again: --to=" + address + ": " + why);
        }
        pause(PAUSE);
    }

    static void pause(Duration time) {
        LockSupport.parkNanos(time.toNanos());
        if (Thread.interrupted()) {
            throw new InterruptException(new InterruptedException());
        }
    }

    Set<String> topics() throws CommandFailure {
        return ask("cannot list topics", () -> admin.listTopics().names());
    }

    TopicDescription describe(String topic) throws CommandFailure {
        return Objects.requireNonNull(
                ask(
                                "cannot describe topic " + topic,
                                () -> admin.describeTopics(List.of(topic)).allTopicNames())
                        .get(topic));
    }

    /// By partition.
    List<Long> endOffsets(TopicDescription topic) throws CommandFailure {
        Map<TopicPartition, OffsetSpec> wanted = new HashMap<>();
        topic.partitions()
                .forEach(each ->
                        wanted.put(
                                new TopicPartition(topic.name(), each.partition()),
                                OffsetSpec.latest()));
        return ask(
                        "cannot read the end offsets of " + topic.name(),
                        () -> admin.listOffsets(wanted).all())
                .entrySet()
                .stream()
                .sorted(Comparator.comparingInt(entry -> entry.getKey().partition()))
                .map(entry -> entry.getValue().offset())
                .toList();
    }

    short defaultReplicationFactor() throws CommandFailure {
        return (short)
                Math.min(
                        REPLICAS,
                        ask("cannot list brokers", () -> admin.describeCluster().nodes()).size());
    }

    /// Does nothing if the topic exists.
    void create(NewTopic topic) throws CommandFailure {
        try {
            ask(
                    "cannot create topic " + topic.name(),
                    () -> admin.createTopics(List.of(topic)).all());
        } catch (CommandFailure e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
