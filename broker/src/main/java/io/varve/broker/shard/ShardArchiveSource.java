// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import io.varve.archiver.CommittedFrame;
import io.varve.archiver.ShardSource;
import io.varve.archiver.ShardSource.CommandFailedException;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.broker.log.CommandSlice;
import io.varve.broker.log.CommittedEntry;
import io.varve.broker.log.DataSlice;
import io.varve.broker.log.FrameTable;
import io.varve.broker.log.ShardCommand;
import io.varve.broker.log.ShardLog;
import io.varve.broker.log.Slice;
import io.varve.broker.state.CommandOutcome;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionReplica;
import io.varve.broker.state.PartitionView;
import io.varve.broker.state.ShardState;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.pack.ControlFact;
import io.varve.manifest.state.PartitionState.ManifestRef;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;

/// A shard as its archiver sees it during one leadership. Thread-safe; reads block on the disk.
public final class ShardArchiveSource implements ShardSource {
    private final LocalShard shard;
    private final ShardLog log;
    private final RowReads rows;
    private final long term;
    private final Predicate<Leadership> valid;
    private final Duration commandTimeout;

    /// @param term of the leadership that this serves; it is over for good when the shard's term is
    ///   another
    /// @param commandTimeout longer than the writer's own limit, so that its answer comes first
    public ShardArchiveSource(LocalShard shard, ShardLog log, long term, Duration commandTimeout) {
        this(
                shard,
                log,
                term,
                leadership -> leadership instanceof Leadership.Ready(long ready) && ready == term,
                commandTimeout);
    }

    /// For reading only, while nobody leads the shard.
    public static ShardArchiveSource withoutLeader(LocalShard shard, ShardLog log) {
        return new ShardArchiveSource(
                shard, log, 0, Leadership.Elsewhere.UNKNOWN::equals, Duration.ZERO);
    }

    /// For reading only, whoever leads the shard.
    public static ShardArchiveSource ofReplica(LocalShard shard, ShardLog log) {
        return new ShardArchiveSource(shard, log, 0, _ -> true, Duration.ZERO);
    }

    private ShardArchiveSource(
            LocalShard shard,
            ShardLog log,
            long term,
            Predicate<Leadership> valid,
            Duration commandTimeout) {
        this.shard = shard;
        this.log = log;
        this.rows = new RowReads(log);
        this.term = term;
        this.valid = valid;
        this.commandTimeout = commandTimeout;
    }

    @Override
    public ShardId shard() {
        return shard.id();
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public boolean isLeader() {
        return valid.test(shard.leadership());
    }

    @Override
    public long appliedEndIndex() {
        return shard.appliedEndIndex();
    }

    /// Entries below the floor that this process did not apply are not known to be committed, even
    /// where their frames are still on disk.
    @Override
    public long firstReadableIndex() {
        long first = log.firstIndex().orElse(shard.appliedEndIndex());
        if (log.termAt(first).isEmpty()) {
            first = Math.max(first, shard.startedAtIndex());
        }
        while (first > 0 && log.termAt(first - 1).isPresent()) {
            first--; // entries without a frame in front of the first one, such as configurations
        }
        return first;
    }

    @Override
    public OptionalLong termAt(long index) {
        if (index >= shard.appliedEndIndex()) {
            return OptionalLong.empty();
        }
        OptionalLong known = log.termAt(index);
        return known.isPresent() ? known : shard.raftTermAt(index);
    }

    @Override
    public List<CommittedFrame> frames(long fromIndex, long toIndex, int maxBytes)
            throws IOException {
        List<CommittedFrame> frames = new ArrayList<>();
        for (CommittedEntry entry : log.framesFrom(fromIndex, toIndex, maxBytes)) {
            frames.add(frameOf(entry));
        }
        if (frames.isEmpty() && fromIndex < toIndex) {
            throw new IOException(
                    "committed entry is missing on this broker: shard="
                            + shard.id()
                            + ", index="
                            + fromIndex);
        }
        return frames;
    }

    private CommittedFrame frameOf(CommittedEntry entry) throws IOException {
        FrameTable kept = entry.kept().orElse(null);
        if (kept == null) {
            return new CommittedFrame(entry.term(), entry.index(), 0, List.of());
        }
        List<CommittedFrame.Slice> slices = new ArrayList<>(kept.slices().size());
        ByteBuffer body = ByteBuffer.allocate(0);
        if (kept.bodyBytes() > 0) {
            body =
                    log.readBody(
                            entry.location()
                                    .orElseThrow(() ->
                                            new IOException(
                                                    "frame is not on disk: index="
                                                            + entry.index())));
        }
        for (Slice slice : kept.slices()) {
            switch (slice) {
                case DataSlice data ->
                        slices.add(
                                new CommittedFrame.Data(
                                        data.id(),
                                        data.leaderEpoch(),
                                        data.batches(),
                                        body.slice(data.position(), data.length())));
                case CommandSlice(ShardCommand command) -> slices.addAll(factsOf(command));
            }
        }
        return new CommittedFrame(entry.term(), entry.index(), kept.leaderTimeMs(), slices);
    }

    private List<CommittedFrame.Slice> factsOf(ShardCommand command) {
        return switch (command) {
            case ShardCommand.OpenPartition c ->
                    control(
                            c.id(),
                            c.topicName(),
                            new ControlFact.Opened(
                                    c.startOffset(), c.baseEpoch(), c.topicRecordJson()));
            case ShardCommand.OpenRestored c ->
                    control(
                            c.id(),
                            c.topicName(),
                            new ControlFact.Opened(
                                    c.endOffset(), c.baseEpoch(), c.topicRecordJson()),
                            new ControlFact.Adopted(c.logStart(), c.manifest(), c.epochs()));
            case ShardCommand.ClosePartition c ->
                    control(
                            c.id(),
                            topicName(c.id()),
                            new ControlFact.Closed(
                                    shard.state()
                                            .departed(c.id())
                                            .map(ShardState.Departed::endOffset)
                                            .orElse(0L),
                                    c.reason()));
            case ShardCommand.ChangeTopic c ->
                    control(
                            c.id(),
                            topicName(c.id()),
                            new ControlFact.TopicChanged(c.topicRecordJson()));
            case ShardCommand.MoveLogStart c ->
                    control(c.id(), topicName(c.id()), new ControlFact.LogStartMoved(c.logStart()));
            case ShardCommand.PutBack c ->
                    control(
                            c.id(),
                            topicName(c.id()),
                            new ControlFact.PutBack(c.logStart(), c.manifest(), c.epochs()));
            case ShardCommand.SetArchived c ->
                    List.of(new CommittedFrame.Archived(c.id(), c.archivedEnd(), c.manifest()));
            case ShardCommand.RaiseFloor c -> List.of();
            case ShardCommand.Barrier c ->
                    c.tick() == 0 ? List.of() : List.of(new CommittedFrame.Barrier());
        };
    }

    private static List<CommittedFrame.Slice> control(
            PartitionId id, String topicName, ControlFact... facts) {
        return Arrays.stream(facts)
                .<CommittedFrame.Slice>map(fact -> new CommittedFrame.Control(id, topicName, fact))
                .toList();
    }

    private String topicName(PartitionId id) {
        return shard.partition(id)
                .map(PartitionView::topicName)
                .or(() -> shard.state().departed(id).map(ShardState.Departed::topicName))
                .orElse("");
    }

    @Override
    public ByteBuffer readHot(PartitionId partition, long offset, long endOffset, int maxBytes)
            throws IOException {
        List<ByteBuffer> parts =
                rows.parts(partition, offset, endOffset, maxBytes, ByteBuffer.allocate(0));
        return Batches.joined(parts);
    }

    @Override
    public List<ByteBuffer> readHotParts(
            PartitionId partition, long offset, long endOffset, int maxBytes, ByteBuffer room)
            throws IOException {
        return rows.parts(partition, offset, endOffset, maxBytes, room);
    }

    @Override
    public ByteBuffer readHotHeaders(
            PartitionId partition, long offset, long endOffset, int maxBytes, ByteBuffer room)
            throws IOException {
        return rows.headers(partition, offset, endOffset, maxBytes, room);
    }

    @Override
    public List<HotPartition> partitions() {
        return shard.state().partitions().stream().map(ShardArchiveSource::hot).toList();
    }

    @Override
    public Optional<HotPartition> partition(PartitionId partition) {
        return shard.state().partition(partition).map(ShardArchiveSource::hot);
    }

    private static HotPartition hot(PartitionReplica partition) {
        long archivedEnd = partition.archivedEnd();
        return new HotPartition(
                partition.id(),
                partition.topicName(),
                partition.logStart(),
                partition.localStart(),
                archivedEnd,
                partition.lastStableOffset(),
                partition.highWatermark(),
                partition.manifest(),
                partition.appendedAt(archivedEnd),
                partition.bytesSince(archivedEnd),
                partition.localBytes());
    }

    @Override
    public void archived(PartitionId partition, long archivedEnd, ManifestRef manifest)
            throws CommandFailedException {
        run(new ShardCommand.SetArchived(partition, archivedEnd, manifest));
    }

    @Override
    public void moveLogStart(PartitionId partition, long logStart) throws CommandFailedException {
        run(new ShardCommand.MoveLogStart(partition, logStart));
    }

    @Override
    public boolean putBack(PartitionId partition, long from, ControlFact.PutBack fact)
            throws CommandFailedException {
        ShardCommand command =
                new ShardCommand.PutBack(
                        partition, from, fact.logStart(), fact.manifest(), fact.epochs());
        CommandOutcome outcome = submit(command);
        if (outcome instanceof CommandOutcome.Refused(Errors error, String why)
                && (error == Errors.REQUEST_TIMED_OUT || error == Errors.NOT_LEADER_OR_FOLLOWER)) {
            throw new CommandFailedException(
                    "outcome of command is unknown: command=" + command + ", why=" + why);
        }
        return outcome.holds();
    }

    @Override
    public void raiseFloor(long endIndex, long lastTerm) throws CommandFailedException {
        run(new ShardCommand.RaiseFloor(endIndex, lastTerm));
    }

    private void run(ShardCommand command) throws CommandFailedException {
        CommandOutcome outcome = submit(command);
        if (!outcome.holds()) {
            throw new CommandFailedException(
                    "command refused: command=" + command + ", outcome=" + outcome);
        }
    }

    private CommandOutcome submit(ShardCommand command) throws CommandFailedException {
        if (!isLeader()) {
            throw new CommandFailedException(
                    "leadership ended: shard=" + shard.id() + ", term=" + term);
        }
        try {
            return shard.submit(command).get(commandTimeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException | ExecutionException e) {
            throw new CommandFailedException(
                    "outcome of command is unknown: command=" + command + ", why=" + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CommandFailedException("interrupted: command=" + command);
        }
    }
}
