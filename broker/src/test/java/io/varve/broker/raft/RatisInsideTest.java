// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static io.varve.broker.raft.RealGroup.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.server.protocol.RaftServerProtocol;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.PeerProxyMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Fails when a new version of Ratis changes what [RatisInside] reaches, or behaves differently
/// where its API promises nothing. Decision 0076 lists both.
final class RatisInsideTest {
    private static final Duration SHORT = Duration.ofMillis(500);

    @TempDir Path directory;
    private RealGroup group;

    private RealReplica start(int voters, int spares, Duration timeout) throws IOException {
        group = new RealGroup(directory, voters, spares, timeout, 1);
        group.start();
        return group.acknowledgingLeader();
    }

    @AfterEach
    void noRuleWasBroken() {
        group.close();
        assertThat(group.rules.finding()).isEmpty();
    }

    // --- private members

    /// With an hour as its time-out, Ratis would neither stand nor look for a commit by itself.
    @Test
    void theOnlyVoterLeadsAtOnceAndCommitsOurLogWhenItIsFlushed() throws IOException {
        RealReplica leader = start(1, 0, Duration.ofHours(1));

        assertThat(leader.run().division().getRaftLog()).isInstanceOf(GroupLog.class);
        assertThat(current(leader).toFile().list())
                .containsExactlyInAnyOrder("log_outline", "raft-meta", "raft-meta.conf");
    }

    @Test
    void theThreadThatAppliesWaitsForOurSignal() throws IOException {
        var _ = start(1, 0, SHORT);

        await("it waits")
                .until(() ->
                        Thread.getAllStackTraces().entrySet().stream()
                                .filter(each -> each.getKey().getName().contains(group.peerBits))
                                .filter(each ->
                                        each.getKey().getName().endsWith("StateMachineUpdater"))
                                .flatMap(each -> Arrays.stream(each.getValue()))
                                .anyMatch(frame ->
                                        frame.getClassName().equals(KeptSignal.class.getName())));
    }

    @Test
    void aFollowerAnswersOnTheThreadThatHasFlushed() throws IOException {
        var _ = start(3, 0, SHORT);
        Set<String> threads = ConcurrentHashMap.newKeySet();
        group.network =
                message -> {
                    if (!message.isRequest()) {
                        threads.add(Thread.currentThread().getName());
                    }
                    message.deliver();
                };

        await("an answer from a log thread")
                .until(() -> {
                    var _ = group.acknowledgingLeader();
                    return threads.stream().anyMatch(name -> name.contains("-shard-"));
                });
    }

    @Test
    void anObserverThatHasArrivedBecomesAVoterAndARestartFindsThatInTheLog() throws Exception {
        RealReplica leader = start(1, 1, SHORT);
        RealReplica other = group.after(leader);
        RaftGroupHandle raft = leader.run().raft();
        raft.changeMembers(raft.members(), raft.members().withObserver(other.member()))
                .get(60, TimeUnit.SECONDS);
        await("in sync").until(group::isInSync);
        raft.changeMembers(raft.members(), raft.members().withVoter(other.member()))
                .get(60, TimeUnit.SECONDS);
        await("in sync").until(group::isInSync);

        group.network = RaftMessage::fail;
        leader.cutPower();
        leader.bury();
        RaftNode.forgetCommitted(leader.directory.resolve("raft"), raft.group().id().getUuid());
        leader.start();
        leader.join(List.of());

        assertThat(leader.run().raft().members().votes(other.id)).isTrue();
    }

    @Test
    void eachPeerHasOneChannelForEntriesAndOneForHeartbeats() throws IOException {
        RealReplica leader = start(3, 0, SHORT);
        RaftServer server = leader.run().raft().group().server();
        PeerProxyMap<?> proxies =
                ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();
        RealReplica follower = group.after(leader);

        assertThat(RatisInside.peersOf(proxies)).contains(follower.run().division().getId());
        RatisInside.Channels channels =
                RatisInside.channelsTo(follower.run().division().getId(), proxies);
        assertThat(channels.entries()).isNotSameAs(channels.heartbeats());
        assertThat(List.of(channels.entries().authority(), channels.heartbeats().authority()))
                .containsOnly("127.0.0.1:" + follower.member().port());
    }

    // --- behaviour

    @Test
    void ourServiceTakesThePlaceOfRatissOwn() throws IOException {
        group = new RealGroup(directory, 3, 0, SHORT, 1);
        Set<Class<?>> seen = ConcurrentHashMap.newKeySet();
        group.network =
                message -> {
                    seen.add(message.request().getClass());
                    message.deliver();
                };
        group.start();
        var _ = group.acknowledgingLeader();

        assertThat(seen)
                .extracting(Class::getSimpleName)
                .contains("RequestVoteRequestProto", "AppendEntriesRequestProto");
    }

    @Test
    void aVoteChangesTheTermOnlyUnderTheGroupsMonitor() throws Exception {
        RealReplica leader = start(3, 0, SHORT);
        RaftServer.Division division = leader.run().division();
        long term = division.getInfo().getCurrentTerm();
        var request = group.after(leader).askForVote(leader);
        Thread voting =
                Thread.ofPlatform()
                        .unstarted(() -> {
                            try {
                                var _ = ((RaftServerProtocol) division).requestVote(request);
                            } catch (IOException e) {
                                group.rules.broken(e.toString());
                            }
                        });

        synchronized (division) {
            voting.start();
            await("it waits for the monitor")
                    .until(() -> voting.getState() == Thread.State.BLOCKED);
            assertThat(division.getInfo().getCurrentTerm()).isEqualTo(term);
        }

        voting.join();
        assertThat(division.getInfo().getCurrentTerm()).isGreaterThan(term);
    }

    @Test
    void ratisTellsOfEveryEntryThatIsAppliedAfterARestart() throws IOException {
        RealReplica leader = start(1, 0, SHORT);
        long end = leader.run().outline().end();

        leader.cutPower();
        group.restart(leader);

        await("all is applied again").until(() -> leader.run().shard().appliedEndIndex() > end);
    }

    @Test
    void ratisReadsTheVoteThatWeSaveAndSavesItsOwnThroughUs() throws IOException {
        RealReplica leader = start(3, 0, SHORT);
        Path current = current(leader);
        String other = group.after(leader).name().toString();
        assertThat(current.resolve(VoteFile.NAME))
                .hasContent(
                        "term="
                                + leader.run().raft().role().term()
                                + "\nvotedFor="
                                + leader.name()
                                + "\n");

        group.network = RaftMessage::fail;
        leader.cutPower();
        leader.bury();
        VoteFile.write(current, 77, other);
        leader.start();
        leader.join(List.of());

        RaftStorageMetadata found =
                leader.run().division().getRaftStorage().getMetadataFile().getMetadata();
        assertThat(found.getVotedFor()).hasToString(other);
        assertThat(leader.run().raft().role().term()).isEqualTo(77);
    }

    private static Path current(RealReplica replica) {
        return replica.run().division().getRaftStorage().getStorageDir().getCurrentDir().toPath();
    }
}
