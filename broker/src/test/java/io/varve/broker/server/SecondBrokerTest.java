// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.varve.archiver.StepResult;
import io.varve.broker.cluster.BrokerStartException;
import io.varve.broker.cluster.SeedSearch;
import io.varve.broker.cluster.SeedWatch;
import io.varve.broker.config.HostPort;
import io.varve.broker.raft.GroupEnd;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.shard.LocalShard;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStores;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A broker with an empty data directory, started beside one that runs: it joins that one's cluster
/// or is refused, and never founds another.
final class SecondBrokerTest {
    @TempDir static Path folder;
    private static RunningBroker first;
    private static int firstRaft;

    @BeforeAll
    static void startFirst() throws Exception {
        try (ServerSocket port = free()) {
            firstRaft = port.getLocalPort();
        }
        first = RunningBroker.start(folder.resolve("first"), settings(1, firstRaft));
        Path alive = folder.resolve("first/bucket/generations/00000001/alive");
        Awaitility.await().until(() -> Files.isDirectory(alive) && !names(alive).isEmpty());
    }

    @AfterAll
    static void stopFirst() {
        first.close();
    }

    private static ServerSocket free() throws IOException {
        return new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    private static Map<String, String> settings(int node, int raftPort) {
        Map<String, String> settings = new HashMap<>();
        settings.put("node.id", Integer.toString(node));
        settings.put("cluster.seeds", "1@127.0.0.1:" + firstRaft + ",2@127.0.0.1:1");
        settings.put("raft.listener", "127.0.0.1:" + raftPort);
        return settings;
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith("."))
                    .toList();
        }
    }

    /// What a broker says that does not start; nothing of it is left but an empty data directory.
    private static String refusal(String name, Map<String, String> settings) {
        Path home = folder.resolve(name);
        Throwable refusal =
                catchThrowable(() -> {
                    try (RunningBroker running = RunningBroker.start(home, settings)) {
                        assertThat(running.ends).as("a broker that should not run").isNotNull();
                    }
                });
        assertThat(refusal).isInstanceOf(BrokerStartException.class);
        assertThat(refusal.getMessage().lines()).hasSize(1);
        assertThat(home.resolve("data/varve.properties")).doesNotExist();
        return refusal.getMessage();
    }

    private static String refusal(Path bucket) {
        Map<String, String> settings = settings(2, 0);
        settings.put("archive.bucket", bucket.toUri().toString());
        return refusal("second-" + bucket.getFileName(), settings);
    }

    @Test
    void aBucketThatIsNotMountedIsNotMade() {
        Path missing = folder.resolve("missing");

        assertThat(refusal(missing))
                .contains("archive.bucket does not exist, but the cluster runs already")
                .contains("running broker=127.0.0.1:" + firstRaft)
                .contains("its archive.bucket=" + first.broker.bucketUrl())
                .contains("mount the bucket's disk");
        assertThat(missing).doesNotExist();
    }

    @Test
    void anEmptyMountPointStaysEmpty() throws Exception {
        Path empty = Files.createDirectories(folder.resolve("empty"));

        assertThat(refusal(empty)).contains("archive.bucket is empty, but the cluster runs");
        assertThat(names(empty)).isEmpty();
    }

    @Test
    void theBucketOfAnotherClusterIsRefused() throws Exception {
        Path other = folder.resolve("other");
        try (ObjectStore store = ObjectStores.open(other.toUri().toString())) {
            ClusterFiles.createIdentity(
                    store, new ClusterIdentity(ClusterIdentity.FORMAT_VERSION, "another", 1));
        }

        assertThat(refusal(other))
                .contains("belongs to another cluster")
                .contains("its cluster id=" + first.broker.clusterId())
                .contains("cluster id in archive.bucket=another");
    }

    @Test
    void aCopyOfTheBucketIsRefused() throws Exception {
        Path copy = Files.createDirectories(folder.resolve("copy"));
        Files.copy(folder.resolve("first/bucket/varve.json"), copy.resolve("varve.json"));

        assertThat(refusal(copy)).contains("is not the one that the cluster uses, perhaps a copy");
    }

    @Test
    void aNodeIdHasOneBroker() {
        assertThat(refusal("twin", settings(1, 0)))
                .contains("another broker with the same node.id is running: node.id=1")
                .contains("its raft.listener=127.0.0.1:" + firstRaft)
                .contains("give each broker its own node.id");
    }

    @Test
    void aTakenPortIsNamedWithItsKey() throws Exception {
        try (ServerSocket taken = free()) {
            String address = "127.0.0.1:" + taken.getLocalPort();
            Map<String, String> listeners =
                    Map.of(
                            "raft.listener", address,
                            "http.listener", address,
                            "listeners", "PLAINTEXT://" + address);

            listeners.forEach((key, value) ->
                    assertThat(refusal("port", Map.of(key, value)))
                            .startsWith("cannot listen: " + key + "=" + address)
                            .contains("in use by another process"));
        }
        assertThat(folder.resolve("port/bucket")).doesNotExist();
    }

    @Test
    void aBrokerWhoseMetadataGroupEndedOpensItAgain() throws Exception {
        LocalShard metadata = first.broker.parts().storage().shards.metadata().shard();

        GroupEnd.of(metadata.raft().orElseThrow());

        assertThat(metadata.raft().orElseThrow().ended()).isTrue();
        Awaitility.await().until(metadata::leadsForSure);
        first.createTopic("made-afterwards", Map.of());
        assertThat(first.ends).isEmpty();
    }

    @Test
    void aClusterThatWasFoundedBesideTheOthersEnds() {
        List<String> ends = new ArrayList<>();
        try (PeerClient client = new PeerClient(null)) {
            SeedSearch seeds =
                    new SeedSearch(
                            2,
                            List.of(new HostPort("127.0.0.1", firstRaft)),
                            client,
                            Duration.ofSeconds(5),
                            System::nanoTime);
            SeedWatch watch =
                    new SeedWatch(
                            seeds,
                            "second",
                            0,
                            () -> true,
                            () -> "",
                            () -> true,
                            ends::add,
                            new AtomicLong()::get);

            assertThat(watch.step()).isInstanceOf(StepResult.Stopped.class);
        }
        assertThat(ends).hasSize(1);
        assertThat(ends.getFirst())
                .contains("the other brokers in cluster.seeds belong to another")
                .contains(first.broker.clusterId());
    }
}
