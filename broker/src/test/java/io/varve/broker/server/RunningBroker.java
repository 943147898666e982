// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.api.Loggers;
import io.varve.broker.cluster.BrokerExit;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.ConfigSources;
import io.varve.broker.metadata.Controller;
import io.varve.broker.read.PartitionReader;
import io.varve.broker.shard.Shard;
import io.varve.objectstore.ObjectStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.awaitility.Awaitility;

/// A whole broker in this process, on free ports of the loopback, with its bucket in a directory.
public final class RunningBroker implements AutoCloseable {
    static {
        // Ten seconds are too few beside other brokers on a small machine.
        Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
    }

    /// What the broker said when it wanted its process to end.
    public final ConcurrentLinkedQueue<String> ends = new ConcurrentLinkedQueue<>();

    public final Broker broker;

    /// The first brokers of its cluster, for one that joins.
    final String seeds;

    private RunningBroker(Path directory, Map<String, String> settings, Surroundings surroundings)
            throws Exception {
        Map<String, String> all = new HashMap<>();
        all.put("node.id", "1");
        all.put("log.dirs", directory.resolve("data").toString());
        all.put("archive.bucket", directory.resolve("bucket").toUri().toString());
        all.put("listeners", "PLAINTEXT://127.0.0.1:0");
        all.put("raft.listener", "127.0.0.1:0");
        all.put("http.listener", "127.0.0.1:0");
        all.put("log.file.bytes", "1048576");
        all.put("cluster.balance.interval.ms", "0");
        all.putAll(settings);
        seeds = all.getOrDefault("cluster.seeds", "");
        BrokerConfig config =
                BrokerConfig.load(new ConfigSources("test", all, null, Map.of(), List.of(), 2));
        broker =
                Broker.start(
                        config,
                        "test",
                        new BrokerExit() {
                            @Override
                            public void halt(String fact, Throwable cause) {
                                ends.add("halt: " + fact);
                            }

                            @Override
                            public void stop(String reason) {
                                ends.add("stop: " + reason);
                            }
                        },
                        surroundings);
    }

    /// Does not wait until it serves.
    static RunningBroker begin(Path directory, Map<String, String> settings) throws Exception {
        return new RunningBroker(directory, settings, Surroundings.real());
    }

    public static RunningBroker start(Path directory, Map<String, String> settings)
            throws Exception {
        return start(directory, settings, Surroundings.real());
    }

    /// As [#start(Path, Map, ObjectStore)], but does not wait until it serves.
    public static RunningBroker begin(
            Path directory, Map<String, String> settings, ObjectStore bucket) throws Exception {
        Files.createDirectories(directory.resolve("bucket"));
        return new RunningBroker(
                directory, settings, new Surroundings(_ -> bucket, Surroundings.real().disks()));
    }

    /// @param bucket takes the place of the bucket in the directory
    public static RunningBroker start(
            Path directory, Map<String, String> settings, ObjectStore bucket) throws Exception {
        Files.createDirectories(directory.resolve("bucket"));
        return start(
                directory, settings, new Surroundings(_ -> bucket, Surroundings.real().disks()));
    }

    /// @param clock takes the place of the machine's
    public static RunningBroker start(
            Path directory, Map<String, String> settings, ObjectStore bucket, InstantSource clock)
            throws Exception {
        Files.createDirectories(directory.resolve("bucket"));
        return start(
                directory,
                settings,
                new Surroundings(
                        _ -> bucket,
                        Surroundings.real().disks(),
                        Loggers.none(),
                        Optional.empty(),
                        List.of(),
                        false,
                        clock));
    }

    static RunningBroker start(
            Path directory, Map<String, String> settings, Surroundings surroundings)
            throws Exception {
        RunningBroker running = new RunningBroker(directory, settings, surroundings);
        assertThat(running.broker.awaitReady(Duration.ofMinutes(3))).isTrue();
        return running;
    }

    public Controller controller() {
        return broker.parts().control().controller;
    }

    public Collection<Shard> dataShards() {
        return broker.parts().storage().shards.dataShards().values();
    }

    public PartitionReader reader() {
        return broker.parts().storage().reader;
    }

    Map<String, Object> client() {
        return Map.of("bootstrap.servers", broker.kafka());
    }

    void createTopic(String name, Map<String, String> configs) throws Exception {
        try (Admin admin = Admin.create(properties())) {
            admin.createTopics(
                            List.of(
                                    new NewTopic(name, Optional.of(1), Optional.of((short) 1))
                                            .configs(configs)))
                    .all()
                    .get();
        }
    }

    /// The topic that the first question for a group's coordinator creates.
    void awaitOffsetsTopic() throws Exception {
        try (Admin admin = Admin.create(properties())) {
            var _ = admin.listConsumerGroupOffsets("g").partitionsToOffsetAndMetadata().get();
        }
    }

    private Properties properties() {
        Properties properties = new Properties();
        properties.putAll(client());
        return properties;
    }

    @Override
    public void close() {
        broker.close();
    }
}
