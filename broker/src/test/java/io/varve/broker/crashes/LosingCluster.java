// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.broker.server.RunningBroker;
import io.varve.broker.server.ThreeRunningBrokers;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.recovery.encryption.OlderObjects;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/// Three brokers in this process, on an encrypted bucket that records its changes. They journal
/// only when asked to, so that a test decides what a lost disk costs. Owner: the test's thread.
final class LosingCluster implements AutoCloseable {
    final RecordingBucket bucket = new RecordingBucket(new BucketHistory(List.of()));

    /// Puts of keys that contain this are refused.
    volatile String refused = "nothing";

    volatile boolean listsNothing;

    private final Path folder;
    private final Path keyFile;
    private final List<Integer> ports = new ArrayList<>(ThreeRunningBrokers.freePorts());
    private final Map<Integer, RunningBroker> running = new TreeMap<>();
    private final List<RunningBroker> ever = new ArrayList<>();
    private final ObjectStore refusing =
            new ForwardingObjectStore(bucket) {
                @Override
                public ObjectInfo put(String key, ObjectBody body, PutMode mode)
                        throws ObjectStoreException {
                    if (key.contains(refused)) {
                        throw new ObjectStoreException.Denied(
                                "refused by the test: key=" + key, null);
                    }
                    return super.put(key, body, mode);
                }

                @Override
                public List<ObjectInfo> list(String prefix, String startAfter, int most)
                        throws ObjectStoreException {
                    if (listsNothing) {
                        throw new ObjectStoreException.Denied(
                                "refused by the test: prefix=" + prefix, null);
                    }
                    return super.list(prefix, startAfter, most);
                }
            };

    LosingCluster(Path folder) throws Exception {
        this.folder = folder;
        while (ports.size() < 6) {
            ThreeRunningBrokers.freePorts().stream()
                    .filter(port -> !ports.contains(port))
                    .forEach(ports::add);
        }
        keyFile = folder.resolve("bucket.key");
        MasterKey.create(keyFile, new SecureRandom());
        KeyRing keys = KeyRing.create(bucket, MasterKey.read(keyFile), InstantSource.system());
        new OlderObjects(bucket, keys, folder, new SecureRandom()).encrypt();
    }

    /// Starts brokers on the disks that they had; returns when they listen.
    void begin(List<Integer> ids) throws Exception {
        try (ExecutorService starters = Executors.newCachedThreadPool()) {
            Map<Integer, Future<RunningBroker>> starting = new TreeMap<>();
            ids.forEach(id ->
                    starting.put(
                            id,
                            starters.submit(
                                    () -> RunningBroker.begin(folder, settings(id), refusing))));
            for (var each : starting.entrySet()) {
                running.put(each.getKey(), each.getValue().get());
                ever.add(each.getValue().get());
            }
        }
    }

    void awaitReady() throws InterruptedException {
        for (RunningBroker each : running.values()) {
            assertThat(each.broker.awaitReady(Operator.PATIENCE)).isTrue();
        }
    }

    private Map<String, String> settings(int id) {
        Map<String, String> settings = new HashMap<>(key());
        settings.put("node.id", String.valueOf(id));
        settings.put("log.dirs", data(id).toString());
        settings.put("listeners", "PLAINTEXT://" + kafka(id));
        settings.put("raft.listener", raft(id));
        settings.put(
                "cluster.seeds",
                Cluster.BROKERS.stream()
                        .map(seed -> seed + "@" + raft(seed))
                        .collect(Collectors.joining(",")));
        settings.put("archive.interval.ms", "3600000");
        settings.put("archive.direct.bytes", "1");
        settings.put("shards.per.broker", "1");
        settings.put("default.replication.factor", "1");
        settings.put("offsets.topic.replication.factor", "1");
        settings.put("offsets.topic.num.partitions", "3");
        settings.put("transaction.state.log.replication.factor", "1");
        settings.put("transaction.state.log.num.partitions", "6");
        return settings;
    }

    Map<String, String> key() {
        return Map.of("object-store.encryption-key-file", keyFile.toString());
    }

    /// A view of a bucket without its encryption.
    ObjectStore open(ObjectStore stored) throws ObjectStoreException {
        return BucketEncryption.open(
                stored, Optional.of(keyFile), new SecureRandom(), InstantSource.system());
    }

    Path data(int id) {
        return folder.resolve("data-" + id);
    }

    String raft(int id) {
        return "127.0.0.1:" + ports.get(id - 1);
    }

    String kafka(int id) {
        return "127.0.0.1:" + ports.get(id + 2);
    }

    /// Without a flush.
    void stop(int id) {
        Objects.requireNonNull(running.remove(id)).close();
    }

    JsonNode ask(int id, String method, String path) throws IOException, InterruptedException {
        return AdminApi.ask(Objects.requireNonNull(running.get(id)).broker.http(), method, path);
    }

    /// Returns when the bucket has a tick with all that was acknowledged.
    void flush(boolean segments) {
        for (int id : running.keySet()) {
            Operator.until(
                    "broker " + id + " has flushed",
                    () -> {
                        JsonNode answer = ask(id, "POST", "archive/flush?segments=" + segments);
                        return answer.has("partitions") && !answer.hasNonNull("noTick");
                    });
        }
    }

    @Override
    public void close() {
        try (ExecutorService closers = Executors.newVirtualThreadPerTaskExecutor()) {
            running.values().forEach(broker -> closers.execute(broker::close));
        }
        assertThat(ever).flatMap(each -> each.ends).isEmpty();
    }
}
