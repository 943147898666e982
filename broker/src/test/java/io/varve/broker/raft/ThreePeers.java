// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;

/// Three Raft peers on loopback ports.
final class ThreePeers implements AutoCloseable {
    static final UUID GROUP = new UUID(1, 2);
    static final int BODY_BYTES = 300_000;

    private final Path directory;
    final List<KeptFrames> logs = new ArrayList<>();
    final List<RaftNode> nodes = new ArrayList<>();
    final List<RaftGroupHandle> groups = new ArrayList<>();
    final List<RaftMember> members = new ArrayList<>();
    private final Queue<String> fatals = new ConcurrentLinkedQueue<>();
    private final Random random = new Random(18);

    @Nullable PeerTls tls;

    /// Gives the address at which others reach a peer.
    UnaryOperator<RaftMember> reachedAt = UnaryOperator.identity();

    ThreePeers(Path directory) {
        this.directory = directory;
    }

    @Override
    public void close() throws IOException {
        for (RaftNode node : nodes) {
            node.close();
        }
        logs.forEach(log -> log.thread.shutdown());
    }

    void startThree() throws IOException {
        for (int i = 0; i < 3; i++) {
            logs.add(new KeptFrames());
            nodes.add(null);
            start(i, 0);
            members.add(reachedAt.apply(nodes.get(i).self()));
        }
        for (int i = 0; i < 3; i++) {
            groups.add(null);
            open(i);
        }
    }

    void start(int i, int port) throws IOException {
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
        RaftNode node = RaftNode.create(settings, (fact, cause) -> fatals.add(fact), tls);
        logs.set(i, new KeptFrames(logs.get(i)));
        node.register(GROUP, logs.get(i));
        node.start();
        nodes.set(i, node);
    }

    void open(int i) throws IOException {
        groups.set(i, new RaftGroupHandle());
        nodes.get(i).open(groups.get(i), GROUP, members);
    }

    int leader() {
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

    /// The first frames go over gRPC, until both followers have their lines.
    void awaitConnections(int leader) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(10))
                .atMost(90, TimeUnit.SECONDS)
                .until(() -> {
                    RaftNode.SentEntries before = nodes.get(leader).sentEntries();
                    submit(leader, 100);
                    assertAllHaveTheSame();
                    return nodes.get(leader)
                            .sentEntries()
                            .equals(
                                    new RaftNode.SentEntries(
                                            before.overLines() + 2, before.overGrpc()));
                });
    }

    ByteBuffer body(int bytes) {
        byte[] body = new byte[bytes];
        random.nextBytes(body);
        return ByteBuffer.wrap(body);
    }

    void submit(int leader, int bytes) throws Exception {
        Handed frame = new Handed();
        assertThat(groups.get(leader).submit(ByteBuffer.allocate(8), body(bytes), frame)).isEmpty();
        LogPosition position = frame.position.get(20, TimeUnit.SECONDS);
        Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> logs.get(leader).applied.contains(position));
    }

    static final class Handed implements RaftGroup.Submitter {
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

    void assertAllHaveTheSame() {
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
