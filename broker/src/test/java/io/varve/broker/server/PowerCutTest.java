// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// All brokers of a cluster went down, and they come back one after the other.
final class PowerCutTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir Path folder;
    private final int[] raftPorts = new int[2];

    @BeforeEach
    void choosePorts() throws IOException {
        try (ServerSocket one = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket two = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            raftPorts[0] = one.getLocalPort();
            raftPorts[1] = two.getLocalPort();
        }
    }

    private RunningBroker begin(int node) throws Exception {
        return RunningBroker.begin(
                folder.resolve("node-" + node),
                Map.of(
                        "node.id",
                        Integer.toString(node),
                        "cluster.seeds",
                        "1@127.0.0.1:" + raftPorts[0] + ",2@127.0.0.1:" + raftPorts[1],
                        "raft.listener",
                        "127.0.0.1:" + raftPorts[node - 1],
                        "archive.bucket",
                        folder.resolve("bucket").toUri().toString()));
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void theFirstBrokerWaitsForTheMajority() throws Exception {
        try (RunningBroker one = begin(1)) {
            assertThat(one.broker.awaitReady(LIMIT)).isTrue();
            try (RunningBroker two = begin(2)) {
                assertThat(two.broker.awaitReady(LIMIT)).isTrue();
                Awaitility.await().atMost(LIMIT).until(() -> replicasOfMetadata(one) == 2);
            }
        }

        try (RunningBroker one = begin(1)) {
            assertThat(one.broker.awaitReady(Duration.ofSeconds(2))).isFalse();
            try (RunningBroker two = begin(2)) {
                assertThat(one.broker.awaitReady(LIMIT)).isTrue();
                assertThat(two.broker.awaitReady(LIMIT)).isTrue();
            }
            assertThat(one.ends).isEmpty();
        }
    }

    private static int replicasOfMetadata(RunningBroker running) throws IOException {
        URI state = URI.create("http://" + running.broker.http() + "/api/v1/cluster/state");
        try (InputStream answer = state.toURL().openStream()) {
            JsonNode shards = new ObjectMapper().readTree(answer).get("shards");
            return shards.get(0).get("replicas").size();
        }
    }
}
