// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import io.varve.broker.log.ShardCommand;
import io.varve.broker.log.ShardLog;
import io.varve.broker.raft.LogThreads;
import io.varve.broker.raft.RaftGroup;
import io.varve.broker.raft.RaftGroupHandle;
import io.varve.broker.raft.RaftGroups;
import io.varve.broker.raft.RaftMember;
import io.varve.broker.raft.RaftNode;
import io.varve.broker.raft.RaftPeerName;
import io.varve.broker.raft.ReplicatedLog;
import io.varve.broker.state.CommandOutcome;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionView;
import io.varve.broker.state.ShardListener;
import io.varve.broker.state.ShardState;
import io.varve.broker.write.Acks;
import io.varve.broker.write.AppendOutcome;
import io.varve.broker.write.AppendRequest;
import io.varve.broker.write.AppendTicket;
import io.varve.broker.write.BatchCheck;
import io.varve.broker.write.Pending;
import io.varve.broker.write.ShardWriter;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A shard on this broker: ties its writer, its applied state, its log on disk and its floor to its
/// Raft group.
///
/// Order of use: construct, add listeners that must hear everything from the beginning,
/// [#register], start the node, [#start]. Thread-safe.
public final class LocalShard implements Shard, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LocalShard.class);
    private static final long CLOSE_TIMEOUT_MS = 5_000;

    private static final AppendOutcome NOT_ADMITTED =
            new AppendOutcome.Refused(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    "this replica cannot confirm that it still belongs to its shard");

    private final ShardSetup setup;
    private final ShardLog log;
    private final ShardState state;
    private final ShardWriter writer;
    private final BatchCheck check;
    private final Floor floor;
    private final Thread writerThread;
    private final AppliedLog replicated;
    private final RaftGroup group;
    private final RaftGroupHandle handle = new RaftGroupHandle();
    private volatile boolean closed;

    /// Replicas that keep up, of how many: nobody is refused before the first count.
    private volatile ReplicaCount replicas = new ReplicaCount(1, 1);

    private volatile boolean cutOff;
    private volatile BooleanSupplier admitted = () -> true;

    /// Opens what the directory and the log hold; the directory has a checkpoint, or nothing. The
    /// shard closes the log.
    ///
    /// @throws CorruptObjectException the checkpoint is damaged
    public LocalShard(ShardSetup setup, ShardLog log) throws IOException {
        this(
                setup,
                log,
                null,
                LogThreads.create(setup.threads()),
                Executors.newSingleThreadExecutor(setup.threads()));
    }

    /// @param played null for a group of Ratis, which [#start] opens
    LocalShard(
            ShardSetup setup,
            ShardLog log,
            @Nullable RaftGroup played,
            ExecutorService logThread,
            ExecutorService flushThread)
            throws IOException {
        this.setup = setup;
        this.log = log;
        this.group = played == null ? handle : played;
        Files.createDirectories(setup.directory());
        this.state =
                new ShardState(
                        setup.shard(),
                        log,
                        this::newestTerm,
                        setup.limits().producerIdExpiration().toMillis());
        this.floor =
                new Floor(
                        setup.shard(),
                        new CheckpointFile(setup.directory()),
                        setup.checkpoints(),
                        setup.background(),
                        this::floorRaised);
        this.check = new BatchCheck(setup.clock(), setup.limits().batchBytesMax(), this::topicName);
        this.writer =
                new ShardWriter(
                        setup.shard().toString(),
                        group,
                        state::partition,
                        state::lastFrameTimeMs,
                        setup.limits(),
                        setup.clock(),
                        setup.nanos(),
                        setup.commitTimes(),
                        setup.fatal());
        this.replicated =
                new AppliedLog(
                        setup,
                        log,
                        state,
                        writer,
                        floor,
                        new CheckpointInstalls(setup, floor, () -> closed),
                        group,
                        logThread,
                        flushThread);
        floor.saved().ifPresent(replicated::load);
        this.writerThread = setup.threads().newThread(writer);
    }

    /// The checkpoint in a shard's directory, if there is one.
    ///
    /// @throws CorruptObjectException it is damaged
    public static Optional<ShardCheckpoint> checkpointIn(Path directory) throws IOException {
        return new CheckpointFile(directory).load();
    }

    /// Gives an empty shard directory the checkpoint that the shard starts from: a restored
    /// generation, or a replica that takes its state from the bucket. Durable when it returns;
    /// before the shard is opened.
    public static void seed(Path directory, ShardCheckpoint checkpoint) throws IOException {
        Files.createDirectories(directory);
        CheckpointFile file = new CheckpointFile(directory);
        if (file.load().isPresent()) {
            throw new IOException(
                    "shard directory has a checkpoint already: directory=" + directory);
        }
        file.save(checkpoint);
    }

    /// Says to the node that this shard carries its group. Once for each node.
    public void register(RaftNode node) {
        node.register(groupId(), replicated);
    }

    private UUID groupId() {
        return RaftGroups.idOf(setup.clusterId(), setup.shard());
    }

    /// Whether a node that was started found this shard's group on its disk.
    public boolean isHeldBy(RaftNode node) {
        return node.holds(groupId());
    }

    /// Whether [#register] was called for a node.
    public boolean isRegistered(RaftNode node) {
        return node.registered(groupId());
    }

    /// Opens or creates the group on a node that was started, see [RaftNode#open].
    public void start(RaftNode node, List<RaftMember> members) throws IOException {
        node.open(handle, groupId(), members);
        groupIsOpen();
        writerThread.start();
    }

    /// Opens the group again, which Ratis ended by itself. What is applied here stays.
    public void startAgain(RaftNode node) throws IOException {
        node.leave(groupId());
        register(node);
        node.open(handle, groupId(), List.of());
        groupIsOpen();
    }

    /// Raft's log is open here: it lets go of what is not on this disk any more.
    void groupIsOpen() {
        purgeBelow(log.firstIndex().orElse(Long.MAX_VALUE));
        writer.roleMayHaveChanged();
    }

    /// Ends this replica, which is no member of its group any more. The group's folder stays.
    public void leave(RaftNode node) throws IOException {
        closed = true;
        node.leave(groupId());
        close();
    }

    private String topicName(PartitionId id) {
        return state.partition(id)
                .map(PartitionView::topicName)
                .orElseGet(() -> id.topicId().toString());
    }

    private long newestTerm() {
        return Math.max(replicated.term(), group.role().term());
    }

    @Override
    public ShardId id() {
        return setup.shard();
    }

    @Override
    public Leadership leadership() {
        return writer.leadership();
    }

    @Override
    public boolean leadsForSure() {
        return admitted.getAsBoolean() && hearsMajority();
    }

    /// Whether this broker leads and a majority has answered lately, whatever the admission says.
    public boolean hearsMajority() {
        return writer.leadership() instanceof Leadership.Ready
                && group.heardMajorityWithin(setup.majorityTimeout());
    }

    /// From now on this replica acknowledges and vouches for nothing while `admission` says no: its
    /// shard may have been rebuilt without it.
    ///
    /// @param admission quick, for any thread
    public void admitWhile(BooleanSupplier admission) {
        admitted = admission;
    }

    /// Asked again with the answer, because the process may have stood still since the request.
    private AppendOutcome ifAdmitted(AppendOutcome outcome) {
        return admitted.getAsBoolean() ? outcome : NOT_ADMITTED;
    }

    @Override
    public List<AppendTicket> append(List<AppendRequest> requests) {
        List<AppendTicket> tickets = new ArrayList<>(requests.size());
        List<Pending> good = new ArrayList<>(requests.size());
        for (AppendRequest request : requests) {
            tickets.add(check(request, good));
        }
        writer.offer(good);
        return tickets;
    }

    /// @param good gets what the writer may have
    private AppendTicket check(AppendRequest request, List<Pending> good) {
        if (!admitted.getAsBoolean()) {
            return AppendTicket.answered(NOT_ADMITTED);
        }
        int wanted = request.rules().minInsyncReplicas();
        ReplicaCount seen = replicas;
        if (request.acks() == Acks.ALL && !seen.enough(wanted)) {
            return AppendTicket.answered(
                    new AppendOutcome.Refused(
                            Errors.NOT_ENOUGH_REPLICAS,
                            "too few replicas keep up: inSync="
                                    + seen.inSync()
                                    + ", replicas="
                                    + seen.all()
                                    + ", min.insync.replicas="
                                    + wanted));
        }
        BatchCheck.Result result;
        try {
            result = check.check(request);
        } catch (RuntimeException | Error failure) {
            // Only this one fails: the others have nothing to do with it.
            LOG.error("append failed: partition={}", request.id(), failure);
            return AppendTicket.answered(
                    new AppendOutcome.Refused(
                            Errors.forException(failure), String.valueOf(failure.getMessage())));
        }
        return switch (result) {
            case BatchCheck.Result.Bad(var error, String message, var faults) ->
                    AppendTicket.answered(new AppendOutcome.Refused(error, message, faults));
            case BatchCheck.Result.Good batches -> {
                Pending.Append pending =
                        new Pending.Append(
                                request,
                                batches,
                                new CompletableFuture<>(),
                                new CompletableFuture<>(),
                                deadlineNs());
                good.add(pending);
                yield new AppendTicket(
                        pending.assigned(), pending.done().thenApply(this::ifAdmitted));
            }
        };
    }

    @Override
    public CompletableFuture<CommandOutcome> submit(ShardCommand command) {
        CompletableFuture<CommandOutcome> done = new CompletableFuture<>();
        writer.offer(List.of(new Pending.Command(command, done, deadlineNs())));
        return done;
    }

    private long deadlineNs() {
        return setup.nanos().getAsLong() + setup.limits().produceTimeout().toNanos();
    }

    @Override
    public Optional<PartitionView> partition(PartitionId id) {
        return state.partition(id).map(PartitionView.class::cast);
    }

    @Override
    public Collection<PartitionView> partitions() {
        return List.copyOf(state.partitions());
    }

    /// For a listener that must hear everything from the beginning: before [#start]; it is told the
    /// checkpoint's metadata at once.
    public void addListenerFromStart(ShardListener listener) throws IOException {
        Optional<ShardCheckpoint> checkpoint = floor.saved();
        checkpoint.ifPresent(saved -> replicated.tell(saved, listener));
        writer.listeners().add(listener);
    }

    @Override
    public void addListener(ShardListener listener) {
        writer.addListener(listener);
    }

    @Override
    public void removeListener(ShardListener listener) {
        writer.removeListener(listener);
    }

    /// @param all replicas that the shard has
    private record ReplicaCount(int inSync, int all) {
        /// As in Kafka, no more replicas are asked for than there are.
        boolean enough(int minInsyncReplicas) {
            return inSync >= Math.min(minInsyncReplicas, all);
        }
    }

    /// Told while this broker leads.
    ///
    /// @param inSync replicas that keep up, the leader included
    /// @param all replicas that the shard has
    /// @param alone whether no majority was heard
    public void replicasSeen(int inSync, int all, boolean alone) {
        replicas = new ReplicaCount(inSync, all);
        cutOff = alone;
    }

    @Override
    public boolean cutOff() {
        return (cutOff || !admitted.getAsBoolean())
                && writer.leadership() instanceof Leadership.Ready;
    }

    /// The Raft group, once it is open here.
    public Optional<RaftGroupHandle> raft() {
        return handle.isOpen() ? Optional.of(handle) : Optional.empty();
    }

    /// @see ShardWriter#handOver
    public CompletableFuture<Void> handOver(RaftPeerName next, Duration limit) {
        return writer.handOver(next, limit);
    }

    /// @see ShardWriter#hold
    public CompletableFuture<Boolean> hold(Set<PartitionId> partitions) {
        return writer.hold(partitions);
    }

    /// @see ShardWriter#pause
    public CompletableFuture<Boolean> pause(long tick, Duration limit) {
        return writer.pause(tick, limit);
    }

    /// Ends a pause with the tick's barrier.
    ///
    /// @return completes when the barrier is applied, or refused
    public CompletableFuture<CommandOutcome> resumeAfterBarrier(long tick) {
        CompletableFuture<CommandOutcome> done = new CompletableFuture<>();
        writer.resume(
                tick, new Pending.Command(new ShardCommand.Barrier(tick), done, deadlineNs()));
        return done;
    }

    /// Ends the pause of a tick that was given up.
    public void resume(long tick) {
        writer.resume(tick, null);
    }

    /// Lets partitions go that are held: they live on in another shard.
    ///
    /// @return completes when that is applied, for all or for none
    public CompletableFuture<CommandOutcome> letGo(List<PartitionId> partitions, int toShard) {
        List<Pending.Command> closings =
                partitions.stream()
                        .map(id ->
                                new Pending.Command(
                                        ShardCommand.ClosePartition.moved(id, toShard),
                                        new CompletableFuture<>(),
                                        deadlineNs()))
                        .toList();
        writer.letGo(closings);
        return closings.getLast().done();
    }

    /// The leader's time of the last frame that is applied here.
    public long lastFrameTimeMs() {
        return state.lastFrameTimeMs();
    }

    /// What waits for this shard's writer, and for Raft.
    public ShardWriter.Load load() {
        return writer.load();
    }

    /// End (exclusive) of the Raft entries that are applied here.
    public long appliedEndIndex() {
        return replicated.endIndex();
    }

    /// Where this process began to apply: the end of the checkpoint that it started from.
    long startedAtIndex() {
        return replicated.startedAt();
    }

    /// End (exclusive) of what the floor covers here.
    public long floorEnd() {
        return floor.end();
    }

    private void floorRaised() {
        purgeBelow(log.firstIndex().orElse(Long.MAX_VALUE));
    }

    /// Lets Raft go of entries below an index, never above the floor: a leader offers what its Raft
    /// log holds, so it starts where the frames on disk start, and a file goes only after Raft let
    /// go of its entries.
    void purgeBelow(long endIndex) {
        long last = Math.min(endIndex, floor.end()) - 1;
        if (last >= 0) {
            group.purge(last);
        }
    }

    /// First index that Raft's log holds here; nothing is known before the group is open.
    OptionalLong raftLogStart() {
        return group.logStart();
    }

    OptionalLong raftTermAt(long index) {
        return group.termAt(index);
    }

    ShardState state() {
        return state;
    }

    ShardWriter writer() {
        return writer;
    }

    /// What Ratis is given.
    ReplicatedLog replicatedLog() {
        return replicated;
    }

    /// Stops the writer, then the log. The Raft node must be closed first: it may still write.
    @Override
    public void close() throws IOException {
        closed = true;
        writer.stop();
        replicated.stop();
        try {
            writerThread.join(CLOSE_TIMEOUT_MS);
            if (!replicated.awaitStopped(CLOSE_TIMEOUT_MS)) {
                throw new IOException("shard log still busy: shard=" + setup.shard());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        log.close();
    }
}
