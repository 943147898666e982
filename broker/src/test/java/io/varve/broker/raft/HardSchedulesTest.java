// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static io.varve.broker.raft.RealGroup.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Orders of messages that break Raft's rules unless [GroupInbox] and [ReceivedBytes] do their
/// jobs. Each of the planted bugs 19 to 22 makes one of them fail.
final class HardSchedulesTest {
    private static final String HELD_THREAD = "-held";

    private final CompletableFuture<Boolean> paused = new CompletableFuture<>();
    private final CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    private RealGroup group;
    private ThreadPauses pauses;

    @BeforeEach
    void create(@TempDir Path directory) {
        group = new RealGroup(directory, 3, 0, Duration.ofSeconds(1), 1);
        pauses =
                ThreadPauses.of(
                        group,
                        (logger, _) -> {
                            if (Thread.currentThread().getName().endsWith(HELD_THREAD)
                                    && logger.equals(GroupLog.class.getName())) {
                                paused.complete(true);
                                resumed.join();
                            }
                        });
    }

    @AfterEach
    void noRuleWasBroken() {
        resumed.complete(true);
        pauses.close();
        group.close();
        assertThat(group.rules.finding()).isEmpty();
    }

    @Test
    void aFollowerDoesNotVoteAgainstAnEntryThatItIsAboutToAcknowledge() throws Exception {
        RealReplica leader = startInSync();
        RealReplica voter = group.after(leader);
        RealReplica candidate = group.after(voter);
        var _ = pauseNextEntryAt(voter, candidate);
        CompletableFuture<Boolean> acknowledged = group.produce(leader.run(), 10);
        paused.get(60, TimeUnit.SECONDS);

        RaftInbox inbox = voter.run().raft().group().machine().inbox().orElseThrow();
        CompletableFuture<RequestVoteReplyProto> vote = new CompletableFuture<>();
        resumeAfter(() -> vote.complete(inbox.vote(candidate.askForVote(voter)).join()));

        assertThat(vote.get(60, TimeUnit.SECONDS).getServerReply().getSuccess()).isFalse();
        group.network = RaftMessage::deliver;
        var _ = acknowledged.get(60, TimeUnit.SECONDS);
        var _ = group.acknowledgingLeader();
        await("in sync").until(group::isInSync);
    }

    @Test
    void aFollowerThatGetsAnEntryOnTwoWaysAtOnceStillStandsForElection() throws Exception {
        RealReplica leader = startInSync();
        RealReplica follower = group.after(leader);
        CompletableFuture<RaftMessage> entry = pauseNextEntryAt(follower, group.after(follower));
        var _ = group.produce(leader.run(), 10);
        paused.get(60, TimeUnit.SECONDS);

        resumeAfter(entry.join()::deliver);

        AtomicBoolean stands = new AtomicBoolean();
        group.network =
                message -> {
                    if (message.from() == follower.id && message.asksForVote(true)) {
                        stands.set(true);
                    }
                    message.fail();
                };
        await("the follower stands").untilTrue(stands);
    }

    @Test
    void aFirstLeaderThatWasCutOffAtItsElectionJoinsAgain() throws IOException {
        AtomicInteger first = new AtomicInteger();
        group.network =
                message -> {
                    if (message.isAppend()) {
                        first.compareAndSet(0, message.from());
                    }
                    if (message.from() == first.get() || message.to() == first.get()) {
                        message.fail();
                    } else {
                        message.deliver();
                    }
                };
        group.start();
        var _ = group.acknowledgingLeader();
        RealReplica cutOff = group.replica(first.get());
        assertThat(cutOff.run().outline().end()).as("its own entry 0").isEqualTo(1);

        AtomicBoolean heardHeartbeat = new AtomicBoolean();
        group.network =
                message -> {
                    if (message.to() == cutOff.id
                            && message.hasEntries()
                            && !heardHeartbeat.get()) {
                        message.fail();
                    } else {
                        message.deliver();
                        if (message.to() == cutOff.id && message.isAppend()) {
                            heardHeartbeat.set(true);
                        }
                    }
                };

        await("in sync")
                .until(() -> group.isInSync() || cutOff.run().raft().divergence().isPresent());
        assertThat(cutOff.run().raft().divergence()).isEmpty();
    }

    @Test
    void aVoterStaysWhileTheOthersWouldNeedTheVoteOfAnEmptyLog() throws Exception {
        RealReplica empty = group.replica(3);
        group.network =
                message -> {
                    if (message.touches(empty)) {
                        message.fail();
                    } else {
                        message.deliver();
                    }
                };
        group.start();
        RealReplica leader = group.acknowledgingLeader();
        RaftGroupHandle raft = leader.run().raft();
        RaftMembers all = raft.members();
        RaftMembers fewer = all.without(3 - leader.id);

        assertThat(raft.changeMembers(all, fewer)).isCompletedExceptionally();
        assertThat(raft.members()).isEqualTo(all);

        group.network = RaftMessage::deliver;
        await("the change")
                .until(() ->
                        raft.changeMembers(all, fewer)
                                .handle((_, failure) -> failure == null)
                                .join());
    }

    @Test
    void aFollowerWhoseDiskHangsHoldsABoundedAmountAndCatchesUp() throws Exception {
        int recordBytes = 500_000;
        RealReplica leader = startInSync();
        RealReplica follower = group.after(leader);
        CountDownLatch diskWorks = new CountDownLatch(1);
        follower.disk.holdWrites(diskWorks);
        RaftLog log = follower.run().division().getRaftLog();
        long stuckAt = log.getNextIndex();

        for (int i = 0; i < 100; i++) {
            var _ = group.produce(leader.run(), recordBytes).get(60, TimeUnit.SECONDS);
        }
        // Twelve heartbeats take longer than the leader waits before it sends entries again.
        CountDownLatch heartbeats = new CountDownLatch(12);
        group.network =
                message -> {
                    if (message.to() == follower.id
                            && message.isAppend()
                            && !message.hasEntries()) {
                        heartbeats.countDown();
                    }
                    message.deliver();
                };
        assertThat(heartbeats.await(60, TimeUnit.SECONDS)).isTrue();

        assertThat((log.getNextIndex() - stuckAt) * recordBytes)
                .isBetween(1L, 3 * RealReplica.RECEIVED_BYTES_MAX);
        diskWorks.countDown();
        await("in sync").until(group::isInSync);
    }

    private RealReplica startInSync() throws IOException {
        group.start();
        RealReplica leader = group.acknowledgingLeader();
        await("in sync").until(group::isInSync);
        return leader;
    }

    /// Stops the next entry between Ratis's check and its append.
    ///
    /// @param cutOff hears nothing from now on
    private CompletableFuture<RaftMessage> pauseNextEntryAt(
            RealReplica follower, RealReplica cutOff) {
        CompletableFuture<RaftMessage> entry = new CompletableFuture<>();
        group.network =
                message -> {
                    if (message.touches(cutOff)) {
                        message.fail();
                    } else if (message.to() == follower.id
                            && message.hasEntries()
                            && entry.complete(message)) {
                        Thread.ofPlatform()
                                .name(follower.name() + HELD_THREAD)
                                .start(message::deliver);
                    } else {
                        message.deliver();
                    }
                };
        return entry;
    }

    /// Lets the paused append go on once another request has ended, or waits for its turn.
    private void resumeAfter(Runnable request) {
        Thread other = Thread.ofPlatform().start(request);
        await("the other request ends or waits")
                .until(() -> !other.isAlive() || other.getState() == Thread.State.TIMED_WAITING);
        resumed.complete(true);
    }
}
