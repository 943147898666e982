// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static io.varve.broker.raft.ThreePeers.BODY_BYTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.broker.security.PeerCertificates;
import io.varve.broker.security.TestCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Three peers on loopback ports, with lines that work, are silent, damage entries or are refused.
/// Whatever happens there, each peer applies the same frames, and has the body of each before it
/// applies it.
@Order(1)
class RaftLinesTest {
    private final List<SilentRelay> relays = new ArrayList<>();
    private ThreePeers peers;

    @BeforeEach
    void create(@TempDir Path directory) {
        peers = new ThreePeers(directory);
        peers.reachedAt = own -> new RaftMember(own.name(), own.host(), relayTo(own).port());
    }

    private SilentRelay relayTo(RaftMember peer) {
        try {
            relays.add(new SilentRelay(peer.port()));
            return relays.getLast();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SilentRelay.Connection lineTo(int follower) {
        return relays.get(follower).connections.stream()
                .filter(connection ->
                        connection.isLine
                                && !connection.closedByCaller
                                && !connection.closedByListener)
                .toList()
                .getLast();
    }

    @AfterEach
    void stop() throws IOException {
        relays.forEach(SilentRelay::close);
        peers.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void eachEntryIsOneMessageToEachFollower(boolean withTls, @TempDir Path folder)
            throws Exception {
        peers.tls =
                withTls
                        ? new PeerTls(
                                PeerCertificates.read(
                                        new TestCertificates(folder).ofPeer("broker")))
                        : null;
        peers.startThree();
        int leader = peers.leader();
        peers.awaitConnections(leader);
        RaftNode.SentEntries before = peers.nodes.get(leader).sentEntries();

        for (int bytes : List.of(0, 100, 65_536, 65_537, BODY_BYTES, (2 << 20) - 4_096)) {
            peers.submit(leader, bytes);
        }

        peers.assertAllHaveTheSame();
        assertThat(peers.nodes.get(leader).sentEntries().overLines())
                .isEqualTo(before.overLines() + 2 * 6);
    }

    /// A busy log thread logs at least one new entry in each turn, so one old entry is not enough.
    @Test
    @Tag("long")
    @Tag("every-run")
    void aFollowerThatIsBehindGetsManyEntriesInOneTurnOfTheLeadersLogThread() throws Exception {
        peers.startThree();
        int leader = peers.leader();
        int behind = (leader + 1) % 3;
        KeptFrames log = peers.logs.get(leader);
        int port = peers.nodes.get(behind).self().port();
        peers.nodes.get(behind).close();
        for (int i = 0; i < 3_000; i++) {
            var _ =
                    peers.groups
                            .get(leader)
                            .submit(ByteBuffer.allocate(8), peers.body(8), new ThreePeers.Handed());
        }
        peers.submit(leader, 8);
        Thread logThread = CompletableFuture.supplyAsync(Thread::currentThread, log.thread).get();
        AtomicInteger turns = new AtomicInteger();
        log.reads =
                read -> {
                    turns.addAndGet(Thread.currentThread().equals(logThread) ? 1 : 0);
                    CompletableFuture.delayedExecutor(1, TimeUnit.MILLISECONDS).execute(read);
                };
        long before = peers.nodes.get(leader).sentEntries().overLines();

        peers.start(behind, port);
        peers.open(behind);

        peers.assertAllHaveTheSame();
        assertThat(peers.nodes.get(leader).sentEntries().overLines() - before)
                .isGreaterThan(10L * turns.get());
    }

    @Test
    void followersOfAnOlderVersionGetEverythingOverGrpc() throws Exception {
        peers.reachedAt =
                own -> {
                    SilentRelay relay = relayTo(own);
                    relay.hidesLines = true;
                    return new RaftMember(own.name(), own.host(), relay.port());
                };
        peers.startThree();
        int leader = peers.leader();

        for (int i = 0; i < 20; i++) {
            peers.submit(leader, i % 2 * BODY_BYTES);
        }

        peers.assertAllHaveTheSame();
        assertThat(peers.nodes.get(leader).sentEntries().overLines()).isZero();
    }

    @Test
    void whatSilentLinesSwallowIsSentAgainAndNewLinesReplaceThem() throws Exception {
        peers.startThree();
        int leader = peers.leader();
        peers.awaitConnections(leader);
        List<SilentRelay.Connection> silent =
                List.of(lineTo((leader + 1) % 3), lineTo((leader + 2) % 3));
        silent.forEach(line -> line.silent = true);

        peers.submit(leader, BODY_BYTES);

        peers.awaitConnections(peers.leader());
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        silent.stream()
                                .allMatch(line -> line.closedByCaller && line.closedByListener));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, BODY_BYTES})
    void aDamagedEntryIsRefusedAndSentAgain(int bytes) throws Exception {
        peers.startThree();
        int leader = peers.leader();
        peers.awaitConnections(leader);
        SilentRelay.Connection line = lineTo((leader + 1) % 3);
        line.damagesNext = true;

        peers.submit(leader, bytes);

        peers.assertAllHaveTheSame();
        await().atMost(Duration.ofMinutes(1)).until(() -> line.closedByListener);
    }

    /// Its line seems silent then, and the same entry comes once more.
    @Test
    void anEntryThatComesTwiceIsAnsweredOnlyWhenItIsFlushed() throws Exception {
        peers.startThree();
        int leader = peers.leader();
        peers.awaitConnections(leader);
        CompletableFuture<Void> disks = new CompletableFuture<>();
        peers.logs.get((leader + 1) % 3).disk = disks;
        peers.logs.get((leader + 2) % 3).disk = disks;
        long committed = peers.groups.get(leader).commitIndex();
        long overGrpc = peers.nodes.get(leader).sentEntries().overGrpc();

        var _ =
                peers.groups
                        .get(leader)
                        .submit(ByteBuffer.allocate(8), peers.body(100), new ThreePeers.Handed());
        await().atMost(Duration.ofMinutes(1))
                .until(() -> peers.nodes.get(leader).sentEntries().overGrpc() >= overGrpc + 2);
        await().during(Duration.ofMillis(300))
                .until(() -> peers.groups.get(leader).commitIndex() == committed);
        disks.complete(null);

        await().atMost(Duration.ofMinutes(1))
                .until(() -> peers.groups.get(leader).commitIndex() > committed);
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void whatALeaderWroteAloneStaysCutOffAfterItsRestarts() throws Exception {
        peers.startThree();
        int old = peers.leader();
        peers.awaitConnections(old);
        int one = (old + 1) % 3;
        int other = (old + 2) % 3;
        peers.nodes.get(one).close();
        peers.nodes.get(other).close();
        for (int i = 0; i < 40; i++) {
            var _ =
                    peers.groups
                            .get(old)
                            .submit(
                                    ByteBuffer.allocate(8),
                                    peers.body(100),
                                    new ThreePeers.Handed());
        }
        peers.nodes.get(old).close();
        restart(one);
        restart(other);
        peers.submit(peers.leader(), 100);

        for (int again = 0; again < 2; again++) {
            restart(old);
            peers.submit(peers.leader(), 100);
            peers.assertAllHaveTheSame();
            peers.nodes.get(old).close();
        }
    }

    private void restart(int peer) throws IOException {
        peers.start(peer, relays.get(peer).target);
        peers.open(peer);
    }

    @Test
    void aFollowerThatWasAwayGetsWhatItMissed() throws Exception {
        peers.startThree();
        int leader = peers.leader();
        int away = (leader + 1) % 3;
        peers.awaitConnections(leader);
        peers.nodes.get(away).close();
        for (int i = 0; i < 40; i++) {
            peers.submit(leader, BODY_BYTES);
        }

        restart(away);
        peers.assertAllHaveTheSame();
        peers.submit(peers.leader(), BODY_BYTES);
        peers.assertAllHaveTheSame();
    }

    @Test
    void leadersMayChangeWhileEntriesAreUnderWay() throws Exception {
        peers.startThree();
        peers.awaitConnections(peers.leader());
        for (int change = 0; change < 3; change++) {
            int leader = peers.leader();
            for (int i = 0; i < 20; i++) {
                var _ =
                        peers.groups
                                .get(leader)
                                .submit(
                                        ByteBuffer.allocate(8),
                                        peers.body(BODY_BYTES),
                                        new ThreePeers.Handed());
            }
            int next = (leader + 1) % 3;
            var _ =
                    peers.groups
                            .get(leader)
                            .transferTo(peers.members.get(next).name(), Duration.ofSeconds(5))
                            .exceptionally(_ -> null)
                            .get(20, TimeUnit.SECONDS);
        }
        peers.submit(peers.leader(), BODY_BYTES);
        peers.assertAllHaveTheSame();
    }
}
