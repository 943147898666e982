// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static io.varve.broker.config.PeerTlsMode.ALLOW;
import static io.varve.broker.config.PeerTlsMode.PREFER;
import static io.varve.broker.config.PeerTlsMode.REQUIRE;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.broker.config.PeerTlsMode;
import io.varve.broker.security.PeerCertificates;
import io.varve.broker.security.TestCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Peers at different steps from plaintext to TLS: Raft's messages, lines and other calls.
class TlsStepsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private ThreePeers peers;
    private PeerCertificates certificates;

    @BeforeEach
    void create(@TempDir Path folder) throws Exception {
        peers = new ThreePeers(folder);
        certificates =
                PeerCertificates.read(new TestCertificates(folder.resolve("tls")).ofPeer("broker"));
    }

    @AfterEach
    void stop() throws IOException {
        peers.close();
    }

    private PeerTls tls(PeerTlsMode mode) {
        return new PeerTls(certificates, mode);
    }

    private void restart(int peer, @Nullable PeerTls tls) throws IOException {
        peers.nodes.get(peer).close();
        peers.tls = tls;
        peers.start(peer, peers.members.get(peer).port());
        peers.open(peer);
    }

    /// As an operator does. Two peers that have just started would elect a new leader.
    private void restartAndRejoin(int peer, PeerTls tls) throws IOException {
        restart(peer, tls);
        Awaitility.await("the restarted peer knows a leader")
                .atMost(LIMIT)
                .until(() -> peers.groups.get(peer).role().leaderPeer().isPresent());
    }

    /// A peer that is reached says that it does not know the question.
    private void ask(@Nullable PeerTls tls, int peer) throws Exception {
        try (PeerClient client = new PeerClient(tls)) {
            client.ask("127.0.0.1:" + peers.members.get(peer).port(), "none", new byte[0], LIMIT)
                    .get();
        }
    }

    private void assertReplicates() throws Exception {
        int leader = peers.leader();
        peers.awaitConnections(leader);
        peers.submit(leader, ThreePeers.BODY_BYTES);
        peers.assertAllHaveTheSame();
    }

    @Test
    @Tag("long")
    void brokersOneStepApartReplicate() throws Exception {
        peers.startThree();
        List<PeerTls> running = new ArrayList<>();

        for (PeerTlsMode mode : PeerTlsMode.values()) {
            running.clear();
            int first = (peers.leader() + 1) % 3;
            for (int i = 0; i < 3; i++) {
                running.add(tls(mode));
                restartAndRejoin((first + i) % 3, running.getLast());
                if (i == 0) {
                    assertReplicates(); // to a follower that is a step ahead
                    peers.groups
                            .get(peers.leader())
                            .transferTo(peers.members.get(first).name(), LIMIT)
                            .get();
                    assertReplicates(); // to followers that are a step behind
                }
            }
            assertReplicates();
            Awaitility.await("plaintext is left only after the first step: " + mode)
                    .atMost(LIMIT)
                    .until(() ->
                            running.stream().anyMatch(tls -> tls.plaintextConnections() > 0)
                                    == (mode == ALLOW));
        }
    }

    @Test
    void aCallBetweenBrokersFurtherApartNamesTheMissingStep() throws Exception {
        peers.startThree();
        restart(1, tls(PREFER));
        restart(2, tls(REQUIRE));

        for (PeerTlsMode mode : List.of(PREFER, REQUIRE)) {
            assertThatThrownBy(() -> ask(tls(mode), 0))
                    .hasMessageContaining("that one has no raft.tls.dir; step 1");
            assertThatThrownBy(() -> ask(tls(mode), 2)).hasMessageContaining("UNIMPLEMENTED");
        }
        assertThatThrownBy(() -> ask(null, 2))
                .hasMessageContaining("that one has raft.tls.mode=require; step 2");
        assertThatThrownBy(() -> ask(tls(ALLOW), 2))
                .hasMessageContaining("that one has raft.tls.mode=require; step 2");
        for (int peer : List.of(0, 1)) {
            assertThatThrownBy(() -> ask(tls(ALLOW), peer)).hasMessageContaining("UNIMPLEMENTED");
        }
    }
}
