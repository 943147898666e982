// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.archiver.CommittedFrame;
import io.varve.broker.log.ShardCommand;
import io.varve.broker.shard.CheckpointSource;
import io.varve.broker.shard.ShardArchiveSource;
import io.varve.broker.write.Acks;
import io.varve.broker.write.AppendOutcome;
import io.varve.broker.write.AppendRequest;
import io.varve.broker.write.AppendRules;
import io.varve.broker.write.Origin;
import io.varve.broker.write.TestBatches;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.state.PartitionState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// Some [RealReplica]s of one shard on loopback ports, with their bucket of checkpoints and their
/// clients. Every message passes [#network], and [#rules] watch all that happens. Thread-safe.
final class RealGroup implements CheckpointSource, AutoCloseable {
    /// A checkpoint is taken at every index that is a multiple of this.
    private static final int CHECKPOINT_EVERY = 16;

    final Duration timeout;
    final String peerBits;
    final RaftRules rules = new RaftRules();
    final Trace trace = new Trace();
    final ExecutorService threads;
    final List<RealReplica> replicas = new ArrayList<>();

    /// Gets each message, and delivers it or not.
    volatile Consumer<RaftMessage> network = RaftMessage::deliver;

    private final int voters;
    private final ConcurrentNavigableMap<Long, ShardCheckpoint> bucket =
            new ConcurrentSkipListMap<>();
    private final AtomicLong records = new AtomicLong();

    /// @param spares replicas that run and are no members at first
    /// @param timeout the shortest time-out of an election
    RealGroup(Path directory, int voters, int spares, Duration timeout, long seed) {
        this.voters = voters;
        this.timeout = timeout;
        this.peerBits = UUID.randomUUID().toString().replace("-", "");
        this.threads =
                Executors.newCachedThreadPool(
                        Thread.ofPlatform().daemon().name(peerBits + "-", 0).factory());
        for (int id = 1; id <= voters + spares; id++) {
            replicas.add(new RealReplica(id, this, directory.resolve("n" + id), seed + id));
        }
    }

    RealReplica replica(int id) {
        return replicas.get(id - 1);
    }

    void start() throws IOException {
        for (RealReplica replica : replicas) {
            replica.start();
        }
        for (RealReplica replica : replicas) {
            join(replica);
        }
    }

    private void join(RealReplica replica) throws IOException {
        replica.join(
                replica.id <= voters
                        ? replicas.stream().limit(voters).map(RealReplica::member).toList()
                        : List.of());
    }

    /// Starts a replica again whose power was cut.
    void restart(RealReplica replica) throws IOException {
        replica.bury();
        replica.start();
        join(replica);
    }

    void send(RaftMessage message) {
        if (!replica(message.from()).hasPower()) {
            message.fail();
            return;
        }
        rules.sent(message);
        network.accept(message);
    }

    /// The ready leader with the newest term.
    Optional<RealReplica> leader() {
        return replicas.stream()
                .filter(replica -> readyTerm(replica) > 0)
                .max(Comparator.comparingLong(RealGroup::readyTerm));
    }

    private static long readyTerm(RealReplica replica) {
        return replica.running()
                .map(run -> run.shard().leadership().readyTerm().orElse(0))
                .orElse(0L);
    }

    /// Sends a leader one record with `acks=all`, or opens the partition first.
    ///
    /// @return whether the record was acknowledged
    CompletableFuture<Boolean> produce(RealReplica.Run leader, int bytes) {
        if (leader.shard().partition(RealReplica.PARTITION).isEmpty()) {
            return leader.shard()
                    .submit(new ShardCommand.OpenPartition(RealReplica.PARTITION, "t", "{}", 0, 0))
                    .thenApply(_ -> false);
        }
        long record = records.incrementAndGet();
        byte[] value = ByteBuffer.allocate(Long.BYTES + bytes).putLong(record).array();
        ByteBuffer batch =
                MemoryRecords.withRecords(
                                Compression.NONE, new SimpleRecord(TestBatches.TIME_MS, value))
                        .buffer();
        return leader.shard()
                .append(
                        new AppendRequest(
                                RealReplica.PARTITION,
                                batch,
                                Acks.ALL,
                                Origin.CLIENT,
                                AppendRules.DEFAULT))
                .done()
                .thenApply(outcome -> {
                    if (outcome instanceof AppendOutcome.Appended appended
                            && leader.powered().get()) {
                        trace.add(
                                "record "
                                        + record
                                        + " acknowledged at offset "
                                        + appended.baseOffset());
                        rules.acknowledged(record, appended.baseOffset());
                        return true;
                    }
                    return false;
                });
    }

    /// Waits for a ready leader that has had a record acknowledged.
    RealReplica acknowledgingLeader() {
        return await("a record is acknowledged")
                .until(() -> leader().filter(this::acknowledges), Optional::isPresent)
                .orElseThrow();
    }

    private boolean acknowledges(RealReplica leader) {
        return produce(leader.run(), 10).completeOnTimeout(false, 5, TimeUnit.SECONDS).join();
    }

    /// Whether each member has applied all that the leader has, and shows every acknowledged
    /// record.
    boolean isInSync() {
        RealReplica.Run leader = leader().flatMap(RealReplica::running).orElse(null);
        if (leader == null || leader.raft().settledMembers().isEmpty()) {
            return false;
        }
        long end = leader.outline().end();
        return leader.raft().members().all().stream()
                .map(member -> replica(member.name().nodeId()).run().shard())
                .allMatch(shard ->
                        shard.appliedEndIndex() >= end
                                && shard.partition(RealReplica.PARTITION)
                                                .orElseThrow()
                                                .highWatermark()
                                        >= rules.acknowledgedEnd());
    }

    /// The replica after this one, in a ring.
    RealReplica after(RealReplica replica) {
        return replica(replica.id % replicas.size() + 1);
    }

    static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .atMost(Duration.ofSeconds(60))
                .pollInterval(Duration.ofMillis(5));
    }

    /// On the thread that has applied an entry, or loaded a checkpoint.
    void applied(int id, RealReplica.Run run) {
        long end = run.shard().appliedEndIndex();
        PartitionState state = run.shard().partition(RealReplica.PARTITION).orElseThrow().state();
        try {
            boolean isEntry = end > run.shard().floorEnd();
            List<CommittedFrame> frames =
                    isEntry
                            ? ShardArchiveSource.ofReplica(run.shard(), run.log())
                                    .frames(end - 1, end, 1)
                            : List.of();
            if (!run.powered().get()) {
                return;
            }
            rules.applied(id, end, state, frames);
            if (isEntry && end % CHECKPOINT_EVERY == 0) {
                bucket.putIfAbsent(end, checkpoint(end, frames.getFirst().term(), state));
            }
        } catch (IOException e) {
            if (run.powered().get()) {
                rules.broken("replica " + id + " cannot read what it has applied: " + e);
            }
        }
    }

    private static ShardCheckpoint checkpoint(long end, long term, PartitionState state) {
        return new ShardCheckpoint(
                "cluster",
                RealReplica.SHARD,
                end,
                term,
                TestBatches.TIME_MS,
                List.of(state),
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    /// Makes the newest checkpoint the floor of all replicas.
    void raiseFloor(RealReplica.Run leader) {
        newest(RealReplica.SHARD)
                .ifPresent(checkpoint -> {
                    var _ =
                            leader.shard()
                                    .submit(
                                            new ShardCommand.RaiseFloor(
                                                    checkpoint.endIndex(), checkpoint.lastTerm()));
                });
    }

    @Override
    public ShardCheckpoint load(ShardId shard, long endIndex) {
        return bucket.get(endIndex);
    }

    @Override
    public Optional<ShardCheckpoint> newest(ShardId shard) {
        return Optional.ofNullable(bucket.lastEntry()).map(Map.Entry::getValue);
    }

    /// Each replica in a line, for a failure's message.
    String describe() {
        return replicas.stream()
                .map(replica ->
                        replica.id
                                + ": "
                                + replica.running().map(RealGroup::describe).orElse("down"))
                .collect(Collectors.joining("\n"))
                .replace("-" + peerBits, "");
    }

    private static String describe(RealReplica.Run run) {
        return run.division().getInfo().getCurrentRole()
                + " "
                + run.raft().role()
                + " log=["
                + run.outline().start()
                + ", "
                + run.outline().end()
                + ") commit="
                + run.raft().commitIndex()
                + " appliedEnd="
                + run.shard().appliedEndIndex()
                + " floorEnd="
                + run.shard().floorEnd()
                + " alive="
                + run.raft().alive()
                + " "
                + run.division().getRaftConf();
    }

    @Override
    public void close() {
        replicas.forEach(RealReplica::cutPower);
        replicas.stream()
                .map(replica -> CompletableFuture.runAsync(() -> bury(replica), threads))
                .toList()
                .forEach(CompletableFuture::join);
        threads.shutdown();
    }

    private static void bury(RealReplica replica) {
        try {
            replica.bury();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
