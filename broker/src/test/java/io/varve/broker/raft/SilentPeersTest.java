// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.broker.raft.SilentRelay.Connection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Connections between brokers that go silent, without FIN or RST, are replaced. Those of a broker
/// that is only slow are not.
@Order(1)
class SilentPeersTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir Path directory;
    private ThreePeers peers;
    private final List<SilentRelay> relays = new ArrayList<>();

    @BeforeEach
    void create() {
        peers = new ThreePeers(directory);
        peers.reachedAt = own -> new RaftMember(own.name(), own.host(), relayTo(own).port());
    }

    @AfterEach
    void stop() throws IOException {
        relays.forEach(SilentRelay::close);
        peers.close();
    }

    private SilentRelay relayTo(RaftMember peer) {
        try {
            relays.add(new SilentRelay(peer.port()));
            return relays.getLast();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Connection> silence(Predicate<Connection> which) {
        List<Connection> chosen =
                relays.stream().flatMap(relay -> relay.connections.stream()).filter(which).toList();
        assertThat(chosen).isNotEmpty();
        chosen.forEach(connection -> connection.silent = true);
        return chosen;
    }

    private static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(condition);
    }

    @Test
    void aGroupWhoseConnectionsAreAllSilentGoesOnOverNewOnes() throws Exception {
        peers.startThree();
        peers.awaitConnections(peers.leader());

        List<Connection> silent = silence(_ -> true);

        await(() -> silent.stream().allMatch(connection -> connection.closedByCaller));
        peers.submit(peers.leader(), ThreePeers.BODY_BYTES);
        peers.assertAllHaveTheSame();
    }

    @Test
    @Tag("long")
    void aCallOverASilentConnectionFailsAndASlowAnswerIsWaitedFor() throws Exception {
        CompletableFuture<byte[]> slowAnswer = new CompletableFuture<>();
        RaftSettings settings =
                RaftSettings.of(
                        new RaftMember(new RaftPeerName(1, "0".repeat(32)), "127.0.0.1", 0),
                        directory,
                        "127.0.0.1",
                        0,
                        1 << 20);
        try (RaftNode node = RaftNode.create(settings, (_, _) -> {}, null);
                PeerClient client = new PeerClient(null)) {
            node.start(Map.of("echo", CompletableFuture::completedFuture, "slow", _ -> slowAnswer));
            String lost = "127.0.0.1:" + relayTo(node.self()).port();
            byte[] question = {1};
            var slow = client.ask(node.self().address(), "slow", question, HOUR);
            assertThat(client.ask(lost, "echo", question, HOUR).get()).isEqualTo(question);

            Connection silent = silence(_ -> true).getFirst();

            assertThatThrownBy(
                            () -> client.ask(lost, "echo", question, HOUR).get(1, TimeUnit.MINUTES))
                    .hasMessageContaining("broker does not answer: address=" + lost);
            assertThat(client.ask(lost, "echo", question, HOUR).get()).isEqualTo(question);
            await(() -> silent.closedByListener);
            slowAnswer.complete(question);
            assertThat(slow.get()).isEqualTo(question);
        }
    }

    @Test
    void anAddressThatWasStoredWithoutBracketsIsRead() {
        assertThat(Peers.parse("::1:9192")).isEqualTo(Peers.parse("[::1]:9192"));
        assertThat(Peers.parse("[::1]:9192").host()).isEqualTo("::1");
    }
}
