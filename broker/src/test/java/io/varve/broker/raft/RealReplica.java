// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.log.ForgetfulDisk;
import io.varve.broker.log.ShardLog;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.shard.LocalShard;
import io.varve.broker.shard.ShardBroker;
import io.varve.broker.shard.ShardSetup;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.ShardListener;
import io.varve.broker.write.ShardLimits;
import io.varve.broker.write.TestBatches;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;

/// One replica of a shard with all of its real parts: Ratis, lines, the writer and the shard log.
/// Only the disk is a fake, which forgets what was not flushed. Thread-safe, except that one thread
/// at a time starts and stops it.
final class RealReplica {
    static final ShardId SHARD = ShardBroker.SHARD;
    static final PartitionId PARTITION = ShardBroker.P0;
    static final long RECEIVED_BYTES_MAX = 8 << 20;

    final int id;
    final ForgetfulDisk disk;
    final AtomicBoolean diskFull = new AtomicBoolean();
    final Path directory;

    private final RealGroup group;
    private int port;
    private volatile Run run;

    /// The replica from one start to the next loss of power.
    record Run(
            RaftNode node,
            LocalShard shard,
            ShardLog log,
            MemoryBudget memory,
            AtomicBoolean powered) {

        RaftGroupHandle raft() {
            return shard.raft().orElseThrow();
        }

        RaftServer.Division division() {
            return raft().group().division();
        }

        LogOutline outline() {
            return ((GroupLog) division().getRaftLog()).outline();
        }

        boolean isReadyLeader() {
            return shard.leadership() instanceof Leadership.Ready;
        }
    }

    RealReplica(int id, RealGroup group, Path directory, long seed) {
        this.id = id;
        this.group = group;
        this.directory = directory;
        this.disk = new ForgetfulDisk(new Random(seed));
    }

    RaftPeerName name() {
        return new RaftPeerName(id, group.peerBits);
    }

    RaftMember member() {
        return new RaftMember(name(), "127.0.0.1", port);
    }

    /// Empty while the replica has no power, or has not opened its group.
    Optional<Run> running() {
        return Optional.ofNullable(run)
                .filter(now -> now.powered().get() && now.shard().raft().isPresent());
    }

    Run run() {
        return running().orElseThrow();
    }

    boolean hasPower() {
        return run != null && run.powered().get();
    }

    /// Listens; [#join] opens the group.
    void start() throws IOException {
        AtomicBoolean powered = new AtomicBoolean(true);
        FatalHandler fatal =
                (fact, cause) -> {
                    if (powered.get()) {
                        group.rules.broken("replica " + id + " halts: " + fact + ": " + cause);
                    }
                };
        Duration timeout = group.timeout;
        RaftSettings settings =
                new RaftSettings(
                        name(),
                        directory.resolve("raft"),
                        "127.0.0.1",
                        port,
                        "127.0.0.1",
                        port,
                        timeout,
                        timeout.multipliedBy(2),
                        timeout.dividedBy(3),
                        timeout,
                        ShardLimits.DEFAULT.entryBytesMax());
        MemoryBudget memory = new MemoryBudget(0, OptionalLong.empty());
        RaftNode node =
                RaftNode.create(settings, fatal, null)
                        .within(memory)
                        .through(inbox ->
                                new InterceptedInbox(id, inbox, powered::get, group::send));
        UnbornGroups.remove(settings.directory(), false);
        ShardLog log = ShardBroker.logOn(disk);
        LocalShard shard = new LocalShard(setup(fatal), log);
        Run next = new Run(node, shard, log, memory, powered);
        shard.addListenerFromStart(
                new ShardListener() {
                    @Override
                    public void onApplied(Set<PartitionId> changed) {
                        group.applied(id, next);
                    }
                });
        shard.register(node);
        run = next;
        node.start();
        port = node.self().port();
    }

    private ShardSetup setup(FatalHandler fatal) {
        return new ShardSetup(
                "cluster",
                SHARD,
                directory.resolve("shard"),
                ShardLimits.DEFAULT,
                InstantSource.fixed(Instant.ofEpochMilli(TestBatches.TIME_MS)),
                System::nanoTime,
                Thread.ofPlatform().daemon().name(name() + "-shard-", 0).factory(),
                group.threads,
                group,
                group.timeout,
                diskFull::get,
                _ -> {},
                fatal);
    }

    /// @param members see [RaftNode#open]
    void join(List<RaftMember> members) throws IOException {
        run.shard().start(run.node(), members);
    }

    /// What this replica would send as a candidate of the next term.
    RequestVoteRequestProto askForVote(RealReplica voter) {
        RaftServer.Division own = run().division();
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(
                        ClientProtoUtils.toRaftRpcRequestProtoBuilder(
                                own.getMemberId(), voter.run().division().getId()))
                .setCandidateTerm(own.getInfo().getCurrentTerm() + 1)
                .setCandidateLastEntry(own.getRaftLog().getLastEntryTermIndex().toProto())
                .build();
    }

    /// From now on the replica is not heard, and its disk takes nothing.
    void cutPower() {
        if (run != null) {
            run.powered().set(false);
        }
        disk.cutPowerAfter(0);
        disk.holdWrites(new CountDownLatch(0));
    }

    /// Ends the threads of a replica without power. Its disk then loses what was not flushed.
    void bury() throws IOException {
        if (run != null) {
            run.node().close();
            run.shard().close();
        }
        disk.crash();
    }
}
