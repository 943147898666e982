// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Peers on loopback ports that join a group, observe it, vote in it and leave it.
@Order(1)
class MembersChangeTest {
    private static final UUID GROUP = new UUID(3, 4);

    @TempDir Path directory;

    private final List<KeptFrames> logs = new ArrayList<>();
    private final List<RaftNode> nodes = new ArrayList<>();
    private final List<RaftGroupHandle> groups = new ArrayList<>();
    private final Queue<String> fatals = new ConcurrentLinkedQueue<>();

    @AfterEach
    void stop() throws IOException {
        for (RaftNode node : nodes) {
            node.close();
        }
    }

    @Test
    void anObserverGetsEveryEntryAndVotesOnlyOnceItIsAVoter() throws Exception {
        add();
        open(0, List.of(nodes.get(0).self()));
        submit();
        join(1, true);
        join(2, false);
        submit();
        assertAllHave(2);

        assertThat(groups.get(0).followers())
                .extracting(RaftGroupHandle.Follower::name)
                .containsExactly(nodes.get(1).self().name());
        assertThat(groups.get(0).observers())
                .extracting(RaftGroupHandle.Follower::name)
                .containsExactly(nodes.get(2).self().name());
        aChangeFails();
        submit();
        assertAllHave(3);
        groups.get(2).standOnlyAsVoter();
        nodes.get(1).close();
        awaitLost(0);
        nodes.get(0).close();
        // Two of its election time-outs: it does not end its group for want of a vote.
        Awaitility.await()
                .during(Duration.ofSeconds(4))
                .atMost(Duration.ofSeconds(30))
                .until(() -> groups.get(2).alive() && fatals.isEmpty());
    }

    /// A member that does not run.
    private void aChangeFails() {
        RaftMembers now = groups.get(0).members();
        RaftMember missing = new RaftMember(new RaftPeerName(9, "9".repeat(32)), "127.0.0.1", 9);
        assertThat(groups.get(0).changeMembers(now, now.withVoter(missing)))
                .failsWithin(Duration.ofSeconds(30));
    }

    /// The others would wait for minutes.
    @Test
    void aNewGroupIsLedByTheFirstOfItsMembers() throws Exception {
        add();
        add();
        add();
        List<RaftMember> members =
                List.of(nodes.get(1).self(), nodes.get(2).self(), nodes.get(0).self());

        open(0, members);
        open(2, members);
        open(1, members);

        Awaitility.await()
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> groups.get(1).role().leader() && groups.get(1).role().ready());
    }

    @Test
    void anObserverBecomesAVoterAndAVoterAnObserver() throws Exception {
        add();
        open(0, List.of(nodes.get(0).self()));
        join(1, true);
        join(2, false);
        RaftMembers now = groups.get(0).members();

        change(now, now.withVoter(nodes.get(2).self()));
        now = groups.get(0).members();
        change(now, now.withObserver(nodes.get(1).self()));
        submit();
        assertAllHave(1);
        groups.get(1).standOnlyAsVoter();
        groups.get(2).standOnlyAsVoter();
        groups.get(0)
                .transferTo(nodes.get(2).self().name(), Duration.ofSeconds(5))
                .get(20, TimeUnit.SECONDS);

        assertThat(groups.get(2).role().leader()).isTrue();
        assertThat(groups.get(2).members().votes(2)).isFalse();
        assertThat(fatals).isEmpty();
    }

    /// The change needs the second voter, which is away until the leader has given up.
    @Test
    @Tag("long")
    void aLeaderThatIsElectedInTheMiddleOfAChangeOfRolesFinishesIt() throws Exception {
        add();
        open(0, List.of(nodes.get(0).self()));
        join(1, true);
        join(2, true);
        submit();
        assertAllHave(1);
        RaftMembers before = groups.get(0).members();
        RaftMembers after = before.withObserver(nodes.get(2).self());
        nodes.get(1).leave(GROUP);

        assertThat(groups.get(0).changeMembers(before, after)).failsWithin(Duration.ofSeconds(60));
        assertThat(groups.get(0).settledMembers()).isEmpty();
        groups.get(2).standOnlyAsVoter();
        logs.set(1, new KeptFrames(logs.get(1)));
        nodes.get(1).register(GROUP, logs.get(1));
        open(1, List.of());

        submit();
        assertAllHave(2);
        Awaitility.await()
                .atMost(Duration.ofSeconds(30))
                .until(() -> groups.get(0).settledMembers().isPresent());
        assertThat(groups.get(0).members().votes(3)).isFalse();
        assertThat(groups.get(0).observers()).hasSize(1);
        assertThat(fatals).isEmpty();
    }

    @Test
    void aPeerThatLeftComesBackWithNothing() throws Exception {
        RaftMembers both = takeTheSecondOfTwoOut();
        assertThat(groups.get(0).settledMembers()).contains(both.without(2));

        nodes.get(1).leave(GROUP);
        assertThat(nodes.get(1).holds(GROUP)).isFalse();
        assertThat(nodes.get(1).registered(GROUP)).isFalse();
        Path folder = RaftNode.folderOf(directory.resolve("n1"), GROUP);
        assertThat(folder).isDirectory();
        delete(folder);

        takeTheSecondIn(both, new KeptFrames());
    }

    @Test
    void aPeerWhoseGroupEndedGoesOnWithWhatItHas() throws Exception {
        RaftMembers both = takeTheSecondOfTwoOut();
        Awaitility.await()
                .alias("it stands for election and is told that it is no member")
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> groups.get(1).ended());

        nodes.get(1).leave(GROUP);
        takeTheSecondIn(both, new KeptFrames(logs.get(1)));
    }

    /// @return the members before
    private RaftMembers takeTheSecondOfTwoOut() throws Exception {
        add();
        open(0, List.of(nodes.get(0).self()));
        join(1, true);
        submit();
        assertAllHave(1);
        RaftMembers both = groups.get(0).members();
        change(both, both.without(2));
        return both;
    }

    private void takeTheSecondIn(RaftMembers both, KeptFrames log) throws Exception {
        logs.set(1, log);
        nodes.get(1).register(GROUP, logs.get(1));
        open(1, List.of());
        change(groups.get(0).members(), both);
        submit();
        assertAllHave(2);
        assertThat(fatals).isEmpty();
    }

    private static void delete(Path folder) throws IOException {
        try (var tree = Files.walk(folder)) {
            for (Path path : tree.sorted(java.util.Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private void join(int i, boolean votes) throws Exception {
        add();
        open(i, List.of());
        RaftMembers now = groups.get(0).members();
        RaftMember member = nodes.get(i).self();
        change(now, votes ? now.withVoter(member) : now.withObserver(member));
    }

    private void change(RaftMembers now, RaftMembers next) {
        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() ->
                        groups.get(0)
                                .changeMembers(now, next)
                                .handle((_, error) -> error == null)
                                .get(20, TimeUnit.SECONDS));
    }

    private void add() throws IOException {
        int i = nodes.size();
        RaftSettings settings =
                new RaftSettings(
                        new RaftPeerName(i + 1, "0".repeat(32)),
                        directory.resolve("n" + i),
                        "127.0.0.1",
                        0,
                        "127.0.0.1",
                        0,
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(2),
                        // Longer than any test: the only voter of a group does not wait for it,
                        // and one that joins waits for its leader.
                        Duration.ofMinutes(5),
                        Duration.ofMinutes(6),
                        2 << 20);
        RaftNode node = RaftNode.create(settings, (fact, cause) -> fatals.add(fact), null);
        logs.add(new KeptFrames());
        node.register(GROUP, logs.get(i));
        node.start();
        nodes.add(node);
        groups.add(new RaftGroupHandle());
    }

    private void open(int i, List<RaftMember> members) throws IOException {
        groups.set(i, new RaftGroupHandle());
        nodes.get(i).open(groups.get(i), GROUP, members);
    }

    private void submit() throws Exception {
        RaftGroupHandle leader = groups.get(0);
        Awaitility.await().atMost(30, TimeUnit.SECONDS).until(() -> leader.role().ready());
        CompletableFuture<LogPosition> logged = new CompletableFuture<>();
        assertThat(
                        leader.submit(
                                ByteBuffer.allocate(8),
                                ByteBuffer.allocate(100),
                                new RaftGroup.Submitter() {
                                    @Override
                                    public void logged(LogPosition position) {
                                        logged.complete(position);
                                    }

                                    @Override
                                    public void lost(String why) {
                                        logged.completeExceptionally(new AssertionError(why));
                                    }
                                }))
                .isEmpty();
        LogPosition position = logged.get(20, TimeUnit.SECONDS);
        Awaitility.await()
                .atMost(20, TimeUnit.SECONDS)
                .until(() -> logs.get(0).applied.contains(position));
    }

    private void assertAllHave(int frames) {
        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> logs.stream().allMatch(log -> log.applied.size() == frames));
    }

    private void awaitLost(int leader) {
        Awaitility.await()
                .atMost(30, TimeUnit.SECONDS)
                .until(() -> !groups.get(leader).heardMajorityWithin(Duration.ofMillis(800)));
    }
}
