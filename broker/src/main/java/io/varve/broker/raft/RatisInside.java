// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.MemoizedSupplier;

/// What Ratis 3.3.0 has no calls for, of one group: a log of ours in place of its own, and fewer
/// hand-overs between threads in each commit. A version without these members fails when the first
/// group is opened. Thread-safe.
final class RatisInside {
    private static final String IMPL = "org.apache.ratis.server.impl.";

    private static final MethodHandle ROLE = handle("RaftServerImpl", "getRole");
    private static final MethodHandle HANDS_OVER = handle("RaftServerImpl", "isSteppingDown");
    private static final MethodHandle LEADER = handle("RoleInfo", "getLeaderState");
    private static final MethodHandle COMMIT = handle("LeaderStateImpl", "updateCommit");
    private static final MethodHandle COMMIT_LATER =
            handle("LeaderStateImpl", "submitUpdateCommitEvent");

    private final RaftServer.Division division;

    RatisInside(RaftServer.Division division) {
        this.division = division;
    }

    /// Opens a log and makes it the group's. Call before Ratis asks for one: when it initializes
    /// the state machine.
    ///
    /// @param commits what the thread that applies waits for
    void install(RaftLog log, KeptSignal commits) throws IOException {
        try {
            Object state = field("RaftServerImpl", "state").get(division);
            Method members =
                    state.getClass().getDeclaredMethod("setRaftConf", RaftConfiguration.class);
            members.setAccessible(true);
            List<LogEntryProto> others = new ArrayList<>();
            log.open(log.getSnapshotIndex(), others::add);
            for (LogEntryProto entry : others) {
                members.invoke(state, LogProtoUtils.toRaftConfiguration(entry));
            }
            MemoizedSupplier<RaftLog> supplier = MemoizedSupplier.valueOf(() -> log);
            var _ = supplier.get();
            field("ServerState", "log").set(state, supplier);

            Object updater =
                    ((Supplier<?>) field("ServerState", "stateMachineUpdater").get(state)).get();
            field("StateMachineUpdater", "awaitForSignal").set(updater, commits);
            Field executor = field("RaftServerImpl", "serverExecutor");
            executor.set(division, new FollowerRuns((ExecutorService) executor.get(division)));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "unknown version of Ratis: group=" + division.getMemberId(), e);
        }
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
        return (Optional<?>) call(LEADER, call(ROLE, division));
    }

    /// Whether the leader waits for a follower to catch up and take over.
    boolean handsOver() {
        return (Boolean) call(HANDS_OVER, division);
    }

    /// A follower answers on the thread that has flushed. A leader uses this executor for calls
    /// that wait.
    private final class FollowerRuns extends AbstractExecutorService {
        private final ExecutorService threads;

        FollowerRuns(ExecutorService threads) {
            this.threads = threads;
        }

        @Override
        public void execute(Runnable work) {
            if (division.getInfo().isLeader()) {
                threads.execute(work);
            } else {
                work.run();
            }
        }

        @Override
        public void shutdown() {
            threads.shutdown();
        }

        @Override
        public List<Runnable> shutdownNow() {
            return threads.shutdownNow();
        }

        @Override
        public boolean isShutdown() {
            return threads.isShutdown();
        }

        @Override
        public boolean isTerminated() {
            return threads.isTerminated();
        }

        @Override
        public boolean awaitTermination(long time, TimeUnit unit) throws InterruptedException {
            return threads.awaitTermination(time, unit);
        }
    }

    private static Object call(MethodHandle method, Object owner) {
        try {
            return (Object) method.invokeExact(owner);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("a call into Ratis failed: method=" + method, e);
        }
    }

    private static MethodHandle handle(String type, String name) {
        try {
            Method method = Class.forName(IMPL + type).getDeclaredMethod(name);
            method.setAccessible(true);
            return MethodHandles.lookup()
                    .unreflect(method)
                    .asType(MethodType.methodType(Object.class, Object.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unknown version of Ratis: " + type + "." + name, e);
        }
    }

    private static Field field(String type, String name) throws ReflectiveOperationException {
        Field field = Class.forName(IMPL + type).getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }
}
