// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// A cluster of three whole brokers in this process, with one bucket in a directory.
public final class ThreeRunningBrokers implements AutoCloseable {
    private static final int BROKERS = 3;

    private final List<RunningBroker> brokers;

    private final Path directory;
    private final Map<String, String> settings;
    private final List<Integer> ports;

    private ThreeRunningBrokers(
            List<RunningBroker> brokers,
            Path directory,
            Map<String, String> settings,
            List<Integer> ports) {
        this.brokers = List.copyOf(brokers);
        this.directory = directory;
        this.settings = Map.copyOf(settings);
        this.ports = List.copyOf(ports);
    }

    /// Returns when all three serve.
    public static ThreeRunningBrokers start(Path directory, Map<String, String> settings)
            throws Exception {
        return start(directory, settings, freePorts());
    }

    /// Stops them, and starts them on the same data at the same ports.
    ///
    /// @param more settings, over those from before
    public ThreeRunningBrokers again(Map<String, String> more) throws Exception {
        close();
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(more);
        return start(directory, all, ports);
    }

    private static ThreeRunningBrokers start(
            Path directory, Map<String, String> settings, List<Integer> ports) throws Exception {
        List<RunningBroker> started = new ArrayList<>();
        // On platform threads, as a broker starts: see decision 0035.
        try (ExecutorService starters = Executors.newCachedThreadPool()) {
            List<Future<RunningBroker>> starting = new ArrayList<>();
            for (int id = 1; id <= BROKERS; id++) {
                Map<String, String> all = settingsOf(id, directory, ports);
                all.putAll(settings);
                starting.add(starters.submit(() -> RunningBroker.start(directory, all)));
            }
            for (Future<RunningBroker> each : starting) {
                started.add(each.get());
            }
        }
        return new ThreeRunningBrokers(started, directory, settings, ports);
    }

    /// What makes a broker one of the three.
    static Map<String, String> settingsOf(int id, Path directory, List<Integer> ports) {
        List<String> seeds = new ArrayList<>();
        for (int seed = 1; seed <= BROKERS; seed++) {
            seeds.add(seed + "@127.0.0.1:" + ports.get(seed - 1));
        }
        Map<String, String> all = new HashMap<>();
        all.put("node.id", String.valueOf(id));
        all.put("broker.rack", "rack-" + id);
        all.put("cluster.seeds", String.join(",", seeds));
        all.put("raft.listener", "127.0.0.1:" + ports.get(id - 1));
        all.put("log.dirs", directory.resolve("data-" + id).toString());
        all.put("default.replication.factor", "3");
        all.put("offsets.topic.replication.factor", "3");
        all.put("offsets.topic.num.partitions", "3");
        all.put("shards.per.broker", "1");
        return all;
    }

    /// Free a moment ago: brokers name each other's ports before they listen.
    public static List<Integer> freePorts() throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < BROKERS; i++) {
            ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            sockets.add(socket);
            ports.add(socket.getLocalPort());
        }
        for (ServerSocket socket : sockets) {
            socket.close();
        }
        return ports;
    }

    /// @param id 1 to 3
    RunningBroker broker(int id) {
        return brokers.get(id - 1);
    }

    public String bootstrap() {
        return String.join(",", brokers.stream().map(each -> each.broker.kafka()).toList());
    }

    @Override
    public void close() {
        try (ExecutorService closers = Executors.newVirtualThreadPerTaskExecutor()) {
            brokers.forEach(broker -> closers.execute(broker::close));
        }
    }
}
