// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.security.PeerCertificates;
import io.varve.broker.security.TestCertificates;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three peers on loopback ports, with connections for bodies that work, lose, damage or refuse
/// them. Whatever happens there, each peer applies the same frames, and has the body of each before
/// it applies it.
@Order(1)
class BodiesBesideRaftTest {
    private static final UUID GROUP = new UUID(1, 2);
    private static final int BODY_BYTES = 300_000;

    /// Longer than an election timeout.
    private static final long MISSED_MS = 1_500;

    @TempDir Path directory;

    private final List<KeptFrames> logs = new ArrayList<>();
    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<RaftGroupHandle> groups = new ArrayList<>();
    private final List<RaftMember> members = new ArrayList<>();
    private final Queue<String> fatals = new ConcurrentLinkedQueue<>();
    private final Random random = new Random(18);
    private BodyRoad road = BodyRoad.GOOD;
    private final AtomicInteger sent = new AtomicInteger();

    /// Addresses of followers: one for each body that a leader has for one.
    private final Queue<String> offeredTo = new ConcurrentLinkedQueue<>();

    /// How often leaders looked whether a follower can take more.
    private final AtomicInteger looks = new AtomicInteger();

    /// What becomes of a body that a leader gives to its connection; returns what arrives.
    private interface BodyRoad {
        BodyRoad GOOD = (nth, body) -> Optional.of(body);

        Optional<ByteString> travel(int nth, ByteString body);
    }

    private @Nullable PeerTls tls;

    private final class TestSender extends BodySender {
        TestSender() {
            super(tls);
        }

        @Override
        boolean send(String address, BodyPlace place, ByteString body) {
            offeredTo.add(address);
            Optional<ByteString> arrives = road.travel(sent.get(), body);
            boolean taken = arrives.isEmpty() || super.send(address, place, arrives.get());
            if (taken) {
                sent.incrementAndGet();
            }
            return taken;
        }

        @Override
        boolean isBusy(String address) {
            looks.incrementAndGet();
            return super.isBusy(address);
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (RaftNode node : nodes) {
            node.close();
        }
    }

    @Test
    void largeBodiesGoBesideRaftAndSmallOnesInIt() throws Exception {
        startThree();
        int leader = leader();
        awaitConnections(leader);

        int before = sent.get();
        submit(leader, FollowerBodies.BYTES_MIN - 1);
        assertThat(sent.get()).isEqualTo(before);
        submit(leader, FollowerBodies.BYTES_MIN);
        assertAllHaveTheSame();
        assertThat(sent.get()).isEqualTo(before + 2);
    }

    @Test
    void overTlsTheyGoBesideRaftToo(@TempDir Path folder) throws Exception {
        tls = new PeerTls(PeerCertificates.read(new TestCertificates(folder).ofPeer("broker")));
        startThree();
        int leader = leader();
        awaitConnections(leader);

        int before = sent.get();
        submit(leader, BODY_BYTES);
        assertAllHaveTheSame();
        assertThat(sent.get()).isEqualTo(before + 2);
    }

    @Test
    void aBodyIsSummedOnceForAllFollowers() {
        ByteString body = ByteString.copyFrom(new byte[BODY_BYTES]);
        try (BodySender sender = new BodySender(null)) {
            BodyMarker first = sender.markerOf(new BodyPlace(GROUP, 1, 7), body);

            assertThat(sender.markerOf(new BodyPlace(GROUP, 1, 7), body)).isSameAs(first);
            assertThat(sender.markerOf(new BodyPlace(GROUP, 2, 7), body)).isNotSameAs(first);
            for (int index = 8; index < 80; index++) {
                var _ = sender.markerOf(new BodyPlace(GROUP, 1, index), body);
            }
            assertThat(sender.markerOf(new BodyPlace(GROUP, 1, 7), body)).isNotSameAs(first);
        }
    }

    @Test
    void aBodyThatDoesNotComeIsSentAgainInTheMessage() throws Exception {
        road = (nth, body) -> nth % 5 == 4 ? Optional.empty() : Optional.of(body);
        startThree();
        int leader = leader();
        awaitConnections(leader);

        for (int i = 0; i < 8; i++) {
            submit(leader, BODY_BYTES);
        }
        assertAllHaveTheSame();
        assertThat(sent.get()).isGreaterThanOrEqualTo(5);
    }

    @Test
    void aDamagedBodyIsRefusedAndSentAgain() throws Exception {
        road =
                (nth, body) -> {
                    byte[] bytes = body.toByteArray();
                    bytes[bytes.length / 2] ^= 1;
                    return Optional.of(ByteString.copyFrom(bytes));
                };
        startThree();
        int leader = leader();
        awaitConnections(leader);

        submit(leader, BODY_BYTES);
        assertAllHaveTheSame();
    }

    @Test
    void aFollowerThatWasAwayGetsWhatItMissed() throws Exception {
        startThree();
        int leader = leader();
        int away = (leader + 1) % 3;
        awaitConnections(leader);
        nodes.get(away).close();
        for (int i = 0; i < 40; i++) {
            submit(leader, BODY_BYTES);
        }

        start(away, members.get(away).port());
        open(away);
        assertAllHaveTheSame();
        submit(leader(), BODY_BYTES);
        assertAllHaveTheSame();
    }

    @Test
    void aLeaderWithNothingToSendDoesNotSpinWhileAFollowerIsDown() throws Exception {
        startThree();
        int leader = leader();
        awaitConnections(leader);
        assertAllHaveTheSame();
        looks.set(0);

        stopUntilMissed((leader + 1) % 3, leader);

        assertThat(looks.get()).isLessThan(1_000);
    }

    @Test
    void aFollowerThatIsDownIsSentNoFrames() throws Exception {
        startThree();
        int leader = leader();
        int away = (leader + 1) % 3;
        awaitConnections(leader);
        stopUntilMissed(away, leader);
        offeredTo.clear();

        for (int i = 0; i < 10; i++) {
            submit(leader, BODY_BYTES);
        }

        assertThat(offeredTo).isNotEmpty().doesNotContain("127.0.0.1:" + members.get(away).port());
    }

    private void stopUntilMissed(int follower, int leader) throws IOException {
        nodes.get(follower).close();
        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() ->
                        groups.get(leader).followers().stream()
                                .anyMatch(each -> each.silentMs() > MISSED_MS));
    }

    @Test
    void leadersMayChangeWhileBodiesAreUnderWay() throws Exception {
        startThree();
        awaitConnections(leader());
        for (int change = 0; change < 3; change++) {
            int leader = leader();
            for (int i = 0; i < 20; i++) {
                var _ =
                        groups.get(leader)
                                .submit(ByteBuffer.allocate(8), body(BODY_BYTES), new Handed());
            }
            int next = (leader + 1) % 3;
            var _ =
                    groups.get(leader)
                            .transferTo(members.get(next).name(), Duration.ofSeconds(5))
                            .exceptionally(_ -> null)
                            .get(20, TimeUnit.SECONDS);
        }
        submit(leader(), BODY_BYTES);
        assertAllHaveTheSame();
    }

    private void startThree() throws IOException {
        for (int i = 0; i < 3; i++) {
            logs.add(new KeptFrames());
            nodes.add(null);
            start(i, 0);
            members.add(nodes.get(i).self());
        }
        for (int i = 0; i < 3; i++) {
            groups.add(null);
            open(i);
        }
    }

    private void start(int i, int port) throws IOException {
        RaftSettings settings =
                new RaftSettings(
                        new RaftPeerName(i + 1, "0".repeat(32)),
                        directory.resolve("n" + i),
                        "127.0.0.1",
                        port,
                        "127.0.0.1",
                        port,
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(2),
                        Duration.ofMillis(100),
                        Duration.ofMillis(300),
                        2 << 20);
        RaftNode node =
                new RaftNode(settings, (fact, cause) -> fatals.add(fact), new TestSender(), tls);
        logs.set(i, new KeptFrames(logs.get(i)));
        node.register(GROUP, logs.get(i));
        node.start();
        nodes.set(i, node);
    }

    private void open(int i) throws IOException {
        groups.set(i, new RaftGroupHandle());
        nodes.get(i).open(groups.get(i), GROUP, members);
    }

    private int leader() {
        return Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(
                        () -> {
                            for (int i = 0; i < groups.size(); i++) {
                                if (groups.get(i).alive() && groups.get(i).role().ready()) {
                                    return i;
                                }
                            }
                            return -1;
                        },
                        found -> found >= 0);
    }

    /// The first large frames go through Raft, until both followers have said that they take
    /// bodies.
    private void awaitConnections(int leader) {
        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> {
                    int before = sent.get();
                    submit(leader, FollowerBodies.BYTES_MIN);
                    return sent.get() == before + 2;
                });
    }

    private ByteBuffer body(int bytes) {
        byte[] body = new byte[bytes];
        random.nextBytes(body);
        return ByteBuffer.wrap(body);
    }

    private void submit(int leader, int bytes) throws Exception {
        Handed frame = new Handed();
        assertThat(groups.get(leader).submit(ByteBuffer.allocate(8), body(bytes), frame)).isEmpty();
        LogPosition position = frame.position.get(20, TimeUnit.SECONDS);
        Awaitility.await()
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> logs.get(leader).applied.contains(position));
    }

    private static final class Handed implements RaftGroup.Submitter {
        private final CompletableFuture<LogPosition> position = new CompletableFuture<>();

        @Override
        public void logged(LogPosition at) {
            position.complete(at);
        }

        @Override
        public void lost(String why) {
            // It may commit or not; the logs tell.
        }
    }

    private void assertAllHaveTheSame() {
        long end = logs.get(leader()).applied.size();
        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> logs.stream().allMatch(log -> log.applied.size() >= end));
        for (KeptFrames log : logs) {
            assertThat(log.applied).startsWith(logs.getFirst().applied.toArray(LogPosition[]::new));
            assertThat(log.holes).isEmpty();
            for (LogPosition frame : log.applied) {
                assertThat(log.bodies.get(frame)).isEqualTo(logs.getFirst().bodies.get(frame));
            }
        }
        assertThat(fatals).isEmpty();
    }
}
