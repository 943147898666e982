// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.LeaderElectionManagementRequest;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/// One Raft group on this broker, which [RaftNode#open] opens. Thread-safe, except that [#submit]
/// belongs to one thread.
public final class RaftGroupHandle implements RaftGroup {
    private static final long STEP_DOWN_TIMEOUT_MS = 3_000;
    private static final RaftRole NOT_OPEN = new RaftRole(0, false, false, Optional.empty());

    private volatile @Nullable Opened opened;
    private volatile boolean standsAside;

    /// What Ratis has of an open group.
    record Opened(
            RaftServer server,
            RaftServer.Division division,
            DivisionStateMachine machine,
            ClientId clientId,
            AtomicLong callIds) {
        RaftGroupId id() {
            return division.getMemberId().getGroupId();
        }

        /// @param next null for whoever is elected
        CompletableFuture<RaftClientReply> transfer(@Nullable RaftPeerId next, long limitMs)
                throws IOException {
            return server.transferLeadershipAsync(
                    new TransferLeadershipRequest(
                            clientId,
                            server.getId(),
                            id(),
                            callIds.incrementAndGet(),
                            next,
                            limitMs));
        }
    }

    void open(Opened group) {
        standsAside = false;
        opened = group;
    }

    public boolean isOpen() {
        return opened != null;
    }

    Opened group() {
        Opened group = opened;
        if (group == null) {
            throw new IllegalStateException("raft group is not open yet");
        }
        return group;
    }

    /// Table and body together must fit [RaftSettings#entryBytesMax] with 4 KiB to spare.
    @Override
    public Optional<String> submit(ByteBuffer table, ByteBuffer body, Submitter submitter) {
        Opened group = opened;
        if (group == null) {
            return Optional.of("group is not open yet");
        }
        if (group.machine().failed()) {
            return Optional.of("raft log failed, the process is stopping");
        }
        RaftServer.Division division = group.division();
        synchronized (division) { // Ratis changes term and role under it
            DivisionInfo info = division.getInfo();
            if (!info.getLifeCycleState().isRunning() || !info.isLeaderReady()) {
                return Optional.of("this broker is no ready leader");
            }
            if (group.machine().handsOver()) {
                return Optional.of("leadership is being handed over");
            }
            return group.machine().submit(info.getCurrentTerm(), table, body, submitter)
                    ? Optional.empty()
                    : Optional.of(
                            "frame exceeds the limit of an entry: bytes="
                                    + (table.remaining() + body.remaining()));
        }
    }

    @Override
    public RaftRole role() {
        Opened group = opened;
        if (group == null) {
            return NOT_OPEN;
        }
        DivisionInfo info = group.division().getInfo();
        while (true) {
            long term = info.getCurrentTerm();
            boolean leader = info.isLeader();
            boolean ready = info.isLeaderReady();
            RaftPeerId peer = info.getLeaderId();
            if (term == info.getCurrentTerm()) {
                return new RaftRole(
                        term,
                        leader,
                        leader && ready,
                        Optional.ofNullable(peer).map(RaftPeerId::toString));
            }
        }
    }

    /// Ratis itself does not tell a leader that is cut off while writes keep it busy.
    @Override
    public boolean heardMajorityWithin(Duration limit) {
        if (!role().ready()) {
            return false;
        }
        Opened group = group();
        FollowerAnswers answers = group.machine().followerAnswers();
        List<String> others =
                group.division().getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER).stream()
                        .filter(peer -> !peer.getId().equals(group.server().getId()))
                        .map(peer -> peer.getId().toString())
                        .toList();
        long heard = others.stream().filter(peer -> answers.within(peer, limit)).count();
        return (heard + 1) * 2 > others.size() + 1;
    }

    /// Who makes up the group, as this peer knows it.
    public RaftMembers members() {
        return members(group().division().getRaftConf());
    }

    private static RaftMembers members(RaftConfiguration now) {
        return new RaftMembers(
                now.getCurrentPeers(RaftPeerRole.FOLLOWER).stream().map(Peers::member).toList(),
                now.getCurrentPeers(RaftPeerRole.LISTENER).stream().map(Peers::member).toList());
    }

    /// As [#members], once a majority has that on disk: it does not go back. Empty before.
    public Optional<RaftMembers> settledMembers() {
        RaftServer.Division division = group().division();
        RaftConfiguration now = division.getRaftConf();
        return now.getPreviousPeers().isEmpty()
                        && now.getLogEntryIndex() <= division.getRaftLog().getLastCommittedIndex()
                ? Optional.of(members(now))
                : Optional.empty();
    }

    /// Makes these the members; for the leader. Nothing happens when the members of now are not
    /// `expected`.
    ///
    /// @return fails when it was refused or is not known to have come about: look again
    public CompletableFuture<Void> changeMembers(RaftMembers expected, RaftMembers next) {
        Opened group = group();
        if (!couldElect(group.division(), expected, next)) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException(
                            "too few of the next voters are known to have a log: " + next));
        }
        try {
            return group.server()
                    .setConfigurationAsync(
                            new SetConfigurationRequest(
                                    group.clientId(),
                                    group.server().getId(),
                                    group.id(),
                                    group.callIds().incrementAndGet(),
                                    SetConfigurationRequest.Arguments.newBuilder()
                                            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                                            .setServersInCurrentConf(Peers.of(expected.voters()))
                                            .setListenersInCurrentConf(
                                                    Peers.of(expected.observers()))
                                            .setServersInNewConf(Peers.of(next.voters()))
                                            .setListenersInNewConf(Peers.of(next.observers()))
                                            .build()))
                    .thenApply(RaftGroupHandle::succeeded);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /// Ratis counts no vote of a peer with an empty log. If the next voters need such a vote, a
    /// lost leadership leaves the group without a leader for good. A newcomer gets the log first.
    private static boolean couldElect(
            RaftServer.Division division, RaftMembers now, RaftMembers next) {
        Set<String> withLog =
                division.getCommitInfos().stream()
                        .filter(peer -> peer.getCommitIndex() >= 0)
                        .map(peer -> peer.getServer().getId().toStringUtf8())
                        .collect(Collectors.toSet());
        long counted =
                next.voters().stream()
                        .filter(voter ->
                                !now.has(voter.name()) || withLog.contains(voter.name().toString()))
                        .count();
        return 2 * counted > next.voters().size();
    }

    /// Lets this peer stand for election only while it has a vote. Ratis lets a voter that became
    /// an observer, and an observer that joined, go on as a follower until it starts anew; and it
    /// ends the group of one that stands for election without a vote. To be called often: it costs
    /// nothing while nothing changed.
    public void standOnlyAsVoter() {
        Opened group = opened;
        if (group == null) {
            return;
        }
        RaftPeerId self = group.server().getId();
        boolean observes =
                group.division().getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).stream()
                        .anyMatch(peer -> peer.getId().equals(self));
        if (observes == standsAside) {
            return;
        }
        long call = group.callIds().incrementAndGet();
        try {
            var _ =
                    group.server()
                            .leaderElectionManagementAsync(
                                    observes
                                            ? LeaderElectionManagementRequest.newPause(
                                                    group.clientId(), self, group.id(), call)
                                            : LeaderElectionManagementRequest.newResume(
                                                    group.clientId(), self, group.id(), call));
            standsAside = observes;
        } catch (RuntimeException e) {
            throw new IllegalStateException("cannot change who votes: group=" + group.id(), e);
        }
    }

    @Override
    public CompletableFuture<Void> transferTo(RaftPeerName next, Duration limit) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        try {
            Opened group = group();
            group.machine().handsOverUntil(done); // before Ratis looks how far the follower is
            return group.transfer(RaftPeerId.valueOf(next.toString()), limit.toMillis())
                    .whenComplete((_, _) -> done.complete(true))
                    .thenApply(RaftGroupHandle::succeeded);
        } catch (IOException | RuntimeException e) {
            done.complete(true);
            return CompletableFuture.failedFuture(e);
        }
    }

    @SuppressWarnings("NullAway") // the only value of Void
    private static Void succeeded(RaftClientReply reply) {
        if (!reply.isSuccess()) {
            throw new CompletionException(reply.getException());
        }
        return null;
    }

    /// A follower as its leader sees it.
    ///
    /// @param silentMs since it answered last
    /// @param commitIndex as it said last
    public record Follower(RaftPeerName name, long silentMs, long commitIndex) {}

    /// The followers that vote; nothing on a peer that does not lead.
    public List<Follower> followers() {
        List<Follower> peers = peersOfLeader();
        if (peers.isEmpty()) {
            return peers;
        }
        Set<RaftPeerName> voters =
                members().voters().stream().map(RaftMember::name).collect(Collectors.toSet());
        return peers.stream().filter(peer -> voters.contains(peer.name())).toList();
    }

    /// The observers; nothing on a peer that does not lead.
    public List<Follower> observers() {
        Set<RaftPeerName> observers =
                members().observers().stream().map(RaftMember::name).collect(Collectors.toSet());
        return peersOfLeader().stream().filter(peer -> observers.contains(peer.name())).toList();
    }

    private List<Follower> peersOfLeader() {
        RaftServer.Division division = group().division();
        if (division.getRaftConf().getCurrentPeers().size() == 1
                && division.getRaftConf().getCurrentPeers(RaftPeerRole.LISTENER).isEmpty()) {
            return List.of(); // leaders ask all the time, and the long way is dear
        }
        Map<String, Long> commits = new HashMap<>();
        for (CommitInfoProto commit : division.getCommitInfos()) {
            commits.put(commit.getServer().getId().toStringUtf8(), commit.getCommitIndex());
        }
        // Of two entries for one member, the first is that of an IdleAppender.
        Map<String, Follower> followers = new LinkedHashMap<>();
        for (var follower :
                division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList()) {
            String name = follower.getId().getId().toStringUtf8();
            followers.put(
                    name,
                    new Follower(
                            RaftPeerName.parse(name),
                            follower.getLastRpcElapsedTimeMs(),
                            commits.getOrDefault(name, -1L)));
        }
        return List.copyOf(followers.values());
    }

    /// Has this peer apply what it had applied before it was restarted. Ratis does not store what
    /// is committed, and without a leader nobody tells it again.
    ///
    /// @return end (exclusive) of the entries that will be applied
    public long recallCommitted() {
        Opened group = group();
        long end = group.machine().appliedEndAtStart();
        if (end > 0) {
            group.division().getRaftLog().updateCommitIndex(end - 1, role().term(), false);
            group.machine().commitRecalled();
        }
        return commitIndex() + 1;
    }

    /// Index of the newest committed entry, as this peer knows it.
    public long commitIndex() {
        return group().division().getRaftLog().getLastCommittedIndex();
    }

    @Override
    public OptionalLong logStart() {
        Opened group = opened;
        return group == null
                ? OptionalLong.empty()
                : OptionalLong.of(group.division().getRaftLog().getStartIndex());
    }

    @Override
    public OptionalLong termAt(long index) {
        Opened group = opened;
        TermIndex position =
                group == null ? null : group.division().getRaftLog().getTermIndex(index);
        return position == null ? OptionalLong.empty() : OptionalLong.of(position.getTerm());
    }

    @Override
    public void purge(long lastIndex) {
        Opened group = opened;
        if (group != null) {
            var _ = group.division().getRaftLog().purge(lastIndex);
        }
    }

    @Override
    public void stepDown() {
        Opened group = opened;
        if (group == null) {
            return;
        }
        try {
            var _ = group.transfer(null, STEP_DOWN_TIMEOUT_MS);
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException("cannot step down: group=" + group.id(), e);
        }
    }

    /// Whether Ratis ended the group by itself. A shard may go on without this peer then, or be
    /// opened again.
    public boolean ended() {
        return group().machine().ended();
    }

    /// Where this replica's committed log differs from a leader's log, if that was seen.
    public Optional<Divergence> divergence() {
        return group().machine().inbox().flatMap(GroupInbox::divergence);
    }

    /// Whether Ratis runs the group.
    boolean alive() {
        return group().division().getInfo().isAlive() && !group().machine().failed();
    }
}
