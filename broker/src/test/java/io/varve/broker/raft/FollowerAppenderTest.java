// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static io.varve.broker.raft.ThreePeers.BODY_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftGroupId;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a leader spends on a follower that is down.
class FollowerAppenderTest {
    /// Longer than an election timeout.
    private static final long MISSED_MS = 1_500;

    private ThreePeers peers;

    @BeforeEach
    void create(@TempDir Path directory) {
        peers = new ThreePeers(directory);
    }

    @AfterEach
    void stop() throws IOException {
        peers.close();
    }

    @Test
    void aLeaderWithNothingToSendDoesNotSpinWhileAFollowerIsDown() throws Exception {
        peers.startThree();
        int leader = peers.leader();
        peers.awaitConnections(leader);
        peers.assertAllHaveTheSame();
        long before = appendersProcessorMs();

        stopUntilMissed((leader + 1) % 3, leader);

        assertThat(appendersProcessorMs() - before).isLessThan(MISSED_MS / 3);
    }

    private static long appendersProcessorMs() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread ->
                        thread.getName().contains(RaftGroupId.valueOf(ThreePeers.GROUP).toString())
                                && thread.getName()
                                        .contains(FollowerAppender.class.getSimpleName()))
                .mapToLong(thread ->
                        ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId())
                                / 1_000_000)
                .sum();
    }

    @Test
    void aFollowerThatIsDownIsSentNoFrames() throws Exception {
        peers.startThree();
        int leader = peers.leader();
        int away = (leader + 1) % 3;
        peers.awaitConnections(leader);
        stopUntilMissed(away, leader);
        RaftNode.SentEntries before = peers.nodes.get(leader).sentEntries();

        for (int i = 0; i < 10; i++) {
            peers.submit(leader, BODY_BYTES);
        }

        RaftNode.SentEntries after = peers.nodes.get(leader).sentEntries();
        assertThat(after.overLines() + after.overGrpc() - before.overLines() - before.overGrpc())
                .as("to the other one")
                .isBetween(10L, 19L);
    }

    private void stopUntilMissed(int follower, int leader) throws IOException {
        peers.nodes.get(follower).close();
        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() ->
                        peers.groups.get(leader).followers().stream()
                                .anyMatch(each -> each.silentMs() > MISSED_MS));
    }
}
