// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static java.util.Objects.requireNonNull;

import io.varve.broker.server.RunningBroker;
import io.varve.broker.server.ThreeRunningBrokers;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// Three brokers in this process whose archives work at a high pace. Each partition has two
/// replicas, so that one broker can be drained. Owner: the test's thread.
final class Cluster implements AutoCloseable {
    static final List<Integer> BROKERS = List.of(1, 2, 3);

    private static final Map<String, String> SETTINGS =
            Map.ofEntries(
                    Map.entry("archive.interval.ms", "150"),
                    Map.entry("archive.segment.age.ms", "1000"),
                    // About two batches, so that direct sections and others alternate.
                    Map.entry("archive.direct.bytes", "200"),
                    Map.entry("archive.delete.grace.ms", "500"),
                    Map.entry("archive.topic.undelete.ms", "2000"),
                    Map.entry("log.retention.check.interval.ms", "500"),
                    Map.entry("log.retention.hours", "-1"),
                    Map.entry("auto.create.topics.enable", "false"),
                    Map.entry("group.initial.rebalance.delay.ms", "0"),
                    Map.entry("shards.per.broker", "1"),
                    Map.entry("default.replication.factor", "2"),
                    Map.entry("offsets.topic.replication.factor", "2"),
                    Map.entry("offsets.topic.num.partitions", "3"),
                    Map.entry("transaction.state.log.replication.factor", "2"),
                    Map.entry("transaction.state.log.num.partitions", "3"));

    private final Path folder;
    private final RecordingBucket bucket;
    private final Optional<Path> keyFile;
    private final Duration window;
    private final List<Integer> raftPorts = ThreeRunningBrokers.freePorts();
    private final Map<Integer, RunningBroker> running = new ConcurrentHashMap<>();
    private final Map<Integer, AtomicLong> clockErrorsMs = new ConcurrentHashMap<>();
    private final List<RunningBroker> ever = new CopyOnWriteArrayList<>();

    Cluster(Path folder, RecordingBucket bucket, Optional<Path> keyFile) throws IOException {
        this(folder, bucket, keyFile, Duration.ZERO);
    }

    Cluster(Path folder, RecordingBucket bucket, Optional<Path> keyFile, Duration window)
            throws IOException {
        this.window = window;
        this.folder = folder;
        this.bucket = bucket;
        this.keyFile = keyFile;
    }

    /// Starts the brokers that do not run, and returns when they serve.
    void start() throws ExecutionException, InterruptedException {
        // On platform threads, as a broker starts: see decision 0035.
        try (ExecutorService starters = Executors.newCachedThreadPool()) {
            List<Future<RunningBroker>> starting =
                    BROKERS.stream()
                            .filter(id -> !running.containsKey(id))
                            .map(id -> starters.submit(() -> start(id)))
                            .toList();
            for (Future<RunningBroker> each : starting) {
                each.get();
            }
        }
    }

    private RunningBroker start(int id) throws Exception {
        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("restore.window.ms", String.valueOf(window.toMillis()));
        settings.put("node.id", String.valueOf(id));
        settings.put("log.dirs", folder.resolve("data-" + id).toString());
        settings.put("raft.listener", raftAddress(id));
        settings.put(
                "cluster.seeds",
                BROKERS.stream()
                        .map(seed -> seed + "@" + raftAddress(seed))
                        .collect(Collectors.joining(",")));
        keyFile.ifPresent(
                file -> settings.put("object-store.encryption-key-file", file.toString()));
        AtomicLong errorMs = new AtomicLong();
        RunningBroker broker =
                RunningBroker.start(
                        folder, settings, bucket, () -> Instant.now().plusMillis(errorMs.get()));
        clockErrorsMs.put(id, errorMs);
        running.put(id, broker);
        ever.add(broker);
        return broker;
    }

    private String raftAddress(int id) {
        return "127.0.0.1:" + raftPorts.get(id - 1);
    }

    /// By how much the clock of a broker's machine is wrong. It is right when the broker starts.
    AtomicLong clockErrorMs(int id) {
        return requireNonNull(clockErrorsMs.get(id));
    }

    void stop(int id) {
        requireNonNull(running.remove(id)).close();
    }

    List<RunningBroker> brokers() {
        return List.copyOf(running.values());
    }

    String bootstrap() {
        return running.values().stream()
                .map(each -> each.broker.kafka())
                .collect(Collectors.joining(","));
    }

    /// The addresses of the admin APIs of the brokers that run.
    List<String> http() {
        return running.values().stream().map(each -> each.broker.http()).toList();
    }

    /// The reasons for which brokers wanted their process to end.
    List<String> ends() {
        return ever.stream().flatMap(each -> each.ends.stream()).toList();
    }

    @Override
    public void close() {
        try (ExecutorService closers = Executors.newVirtualThreadPerTaskExecutor()) {
            running.values().forEach(broker -> closers.execute(broker::close));
        }
    }
}
