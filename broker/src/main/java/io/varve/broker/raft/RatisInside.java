// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.util.PeerProxyMap;

/// The one place that reaches private members of Ratis 3.3.0. A version without one of them fails
/// when this class is loaded. `RatisInsideTest` shows that each still does its job, and decision
/// 0076 says why each is needed. Thread-safe.
final class RatisInside {
    private static final String IMPL = "org.apache.ratis.server.impl.";
    private static final String CLIENT = "org.apache.ratis.grpc.server.GrpcServerProtocolClient";

    // For a log of ours in place of Ratis's own.
    private static final Field STATE = field(IMPL + "RaftServerImpl", "state");
    private static final Field LOG = field(IMPL + "ServerState", "log");
    private static final Field MEMOIZED = field("org.apache.ratis.util.MemoizedBase", "value");
    private static final Method SET_MEMBERS =
            method(IMPL + "ServerState", "setRaftConf", RaftConfiguration.class);

    // For a commit without hand-overs between threads. COMMITS is the one final field that is set.
    private static final Field UPDATER = field(IMPL + "ServerState", "stateMachineUpdater");
    private static final Field COMMITS = field(IMPL + "StateMachineUpdater", "awaitForSignal");
    private static final Field EXECUTOR = field(IMPL + "RaftServerImpl", "serverExecutor");
    private static final Field ROLE = field(IMPL + "RaftServerImpl", "role");
    private static final Method LEADER = method(IMPL + "RoleInfo", "getLeaderState");
    private static final Method COMMIT = method(IMPL + "LeaderStateImpl", "updateCommit");
    private static final Method COMMIT_LATER =
            method(IMPL + "LeaderStateImpl", "submitUpdateCommitEvent");

    // For first elections, observers and silent connections.
    private static final Method STAND =
            method(IMPL + "RaftServerImpl", "changeToCandidate", boolean.class);
    private static final Method CATCH_UP = method(IMPL + "FollowerInfoImpl", "catchUp");
    private static final Field PEERS = field(PeerProxyMap.class.getName(), "peers");
    private static final Field ENTRIES = field(CLIENT, "channel");
    private static final Field HEARTBEATS = field(CLIENT, "hbChannel");

    private final RaftServer.Division division;
    private final Object state;
    private final Object role;

    RatisInside(RaftServer.Division division) {
        this.division = division;
        this.state = read(STATE, division);
        this.role = read(ROLE, division);
    }

    /// Opens a log and makes it the group's. Call before Ratis asks for one: when it initializes
    /// the state machine.
    ///
    /// @param commits what the thread that applies waits for
    void install(RaftLog log, KeptSignal commits) throws IOException {
        log.open(log.getSnapshotIndex(), this::setMembers);
        write(MEMOIZED, read(LOG, state), log);
        write(COMMITS, ((Supplier<?>) read(UPDATER, state)).get(), commits);

        // A pool that is shut down gives all its work to this handler.
        ThreadPoolExecutor executor = (ThreadPoolExecutor) read(EXECUTOR, division);
        executor.setRejectedExecutionHandler((work, _) -> runForRatis(work));
        executor.shutdown();
    }

    /// A follower answers on the thread that has flushed. A leader's work is a call that waits.
    private void runForRatis(Runnable work) {
        if (division.getInfo().isLeader()) {
            Thread.ofPlatform().daemon().name("raft-hand-over").start(work);
        } else {
            work.run();
        }
    }

    /// Tells Ratis of a change of members that the log holds.
    void setMembers(LogEntryProto entry) {
        call(SET_MEMBERS, state, LogProtoUtils.toRaftConfiguration(entry));
    }

    /// Commits what a majority has, if this peer leads.
    ///
    /// @param here whether this thread may do it. Ratis's own does it anyway while the members
    ///   change, because that may take seconds
    void commitIfLeading(boolean here) {
        if (!division.getInfo().isLeader()) {
            return;
        }
        if (!here) {
            leader().ifPresent(leader -> call(COMMIT_LATER, leader));
            return;
        }
        synchronized (division) { // as Ratis's own thread does
            RaftLog log = division.getRaftLog();
            if (division.getInfo().isLeader() && log.isOpened()) {
                boolean settled =
                        division.getRaftConf().getLogEntryIndex() <= log.getLastCommittedIndex();
                leader().ifPresent(leader -> call(settled ? COMMIT : COMMIT_LATER, leader));
            }
        }
    }

    private Optional<?> leader() {
        return (Optional<?>) call(LEADER, role);
    }

    /// Makes a follower ask for pre-votes now. Call under the group's monitor.
    static void stand(RaftServer.Division division) {
        call(STAND, division, false);
    }

    /// Ends the time in which a leader treats a member as one that is being taken in.
    static void markCaughtUp(FollowerInfo follower) {
        call(CATCH_UP, follower);
    }

    /// The peers to which Ratis may have connections.
    static List<RaftPeerId> peersOf(PeerProxyMap<?> proxies) {
        return ((Map<?, ?>) read(PEERS, proxies))
                .keySet().stream().map(RaftPeerId.class::cast).toList();
    }

    /// @param entries also carries votes
    record Channels(ManagedChannel entries, ManagedChannel heartbeats) {}

    static Channels channelsTo(RaftPeerId peer, PeerProxyMap<?> proxies) throws IOException {
        Object client = proxies.getProxy(peer);
        return new Channels(
                (ManagedChannel) read(ENTRIES, client), (ManagedChannel) read(HEARTBEATS, client));
    }

    private static Object call(Method method, Object owner, Object... arguments) {
        try {
            return method.invoke(owner, arguments);
        } catch (InvocationTargetException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw new IllegalStateException(
                    "a call into Ratis failed: method=" + method, e.getCause());
        } catch (IllegalAccessException e) {
            throw unknown(method, e);
        }
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw unknown(field, e);
        }
    }

    private static void write(Field field, Object owner, Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw unknown(field, e);
        }
    }

    private static Method method(String type, String name, Class<?>... parameters) {
        try {
            Method method = Class.forName(type).getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw unknown(type + "." + name, e);
        }
    }

    private static Field field(String type, String name) {
        try {
            Field field = Class.forName(type).getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw unknown(type + "." + name, e);
        }
    }

    private static IllegalStateException unknown(Object member, Exception cause) {
        return new IllegalStateException("unknown version of Ratis: member=" + member, cause);
    }
}
