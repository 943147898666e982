// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import io.varve.broker.log.CommandSlice;
import io.varve.broker.log.DataSlice;
import io.varve.broker.log.FrameTable;
import io.varve.broker.log.ShardCommand;
import io.varve.broker.log.Slice;
import io.varve.broker.state.PartitionReplica;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.state.BatchFacts;
import io.varve.manifest.state.ProducerBatch;
import io.varve.manifest.state.ProducerState;
import io.varve.manifest.state.SourceEpochs;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;

/// Makes one frame of what was waiting: assigns offsets, checks producers against the speculative
/// state, copies each batch once into the frame's body, where base offset and leader epoch are set.
/// Requests that do not fit the state are answered here. Used once. Owner: the shard's writer
/// thread.
final class FrameBuilder {
    /// What consumers ask for of a partition unless they are told otherwise
    /// (`max.partition.fetch.bytes`): a larger slice would have to be read to be cut for them.
    static final int SLICE_BYTES_TARGET = 1 << 20;

    /// Commands are part of the table, which must fit the buffer of Raft's log.
    static final int COMMAND_BYTES_MAX = 256 << 10;

    private final Leading leading;
    private final long timeMs;
    private final long appendTimeMs;
    private final ByteBuffer body;
    private final List<Slice> slices = new ArrayList<>();
    private final List<Frame.Placed> placed = new ArrayList<>();
    private final List<Frame.Repeat> repeats = new ArrayList<>();
    private final List<Pending.Command> commands = new ArrayList<>();
    private final Set<PartitionId> partitions = new HashSet<>();
    private final Map<PartitionId, List<Pending.Append>> waiting = new LinkedHashMap<>();

    /// @param timeMs the leader's time, not below that of the last frame
    /// @param requests that go into the frame together
    /// @param appendTimeMs for topics with LogAppendTime
    FrameBuilder(Leading leading, long timeMs, long appendTimeMs, List<Pending> requests) {
        this.leading = leading;
        this.timeMs = timeMs;
        this.appendTimeMs = appendTimeMs;
        int bytes = 0;
        for (Pending request : requests) {
            bytes += request instanceof Pending.Append ? request.sizeInBytes() : 0;
        }
        this.body = ByteBuffer.allocate(bytes);
        requests.forEach(this::add);
    }

    /// Takes requests for one frame from the front of the queue, until the next would pass a limit;
    /// always takes one.
    static List<Pending> take(Deque<Pending> waiting, ShardLimits limits) {
        List<Pending> requests = new ArrayList<>();
        int bytes = 0;
        int batches = 0;
        int commandBytes = 0;
        while (!waiting.isEmpty() && requests.size() < FrameTable.SLICES_MAX) {
            Pending next = waiting.getFirst();
            bytes += next.sizeInBytes();
            batches +=
                    next instanceof Pending.Append append ? append.batches().checked().size() : 0;
            commandBytes += next instanceof Pending.Command ? next.sizeInBytes() : 0;
            boolean full =
                    bytes > limits.frameBytesTarget()
                            || batches > FrameTable.BATCHES_MAX
                            || commandBytes > COMMAND_BYTES_MAX;
            if (full && !requests.isEmpty()) {
                break;
            }
            requests.add(waiting.removeFirst());
        }
        return requests;
    }

    /// Requests of one partition come together, so that a frame has few slices; none passes a
    /// command.
    private void add(Pending pending) {
        switch (pending) {
            case Pending.Append append ->
                    waiting.computeIfAbsent(append.request().id(), id -> new ArrayList<>())
                            .add(append);
            case Pending.Command command -> {
                placeWaiting();
                place(command);
            }
        }
    }

    /// @return the frame; without slices when every request was answered
    Frame build(long nowNs) {
        placeWaiting();
        body.flip();
        return new Frame(
                leading,
                new FrameTable(leading.term(), timeMs, slices),
                body,
                List.copyOf(placed),
                List.copyOf(repeats),
                new ArrayList<>(0),
                List.copyOf(commands),
                Set.copyOf(partitions),
                nowNs,
                new CompletableFuture<>(),
                new CompletableFuture<>());
    }

    private void place(Pending.Command command) {
        if (command.command() instanceof ShardCommand.ClosePartition close) {
            SpeculativePartition partition = leading.partition(close.id());
            if (partition != null) {
                partition.close(); // nothing is appended behind it: its slice would be dropped
                partitions.add(close.id());
            }
        }
        slices.add(new CommandSlice(command.command()));
        commands.add(command);
    }

    private void placeWaiting() {
        waiting.forEach(this::place);
        waiting.clear();
    }

    private void place(PartitionId id, List<Pending.Append> appends) {
        SpeculativePartition partition = leading.partition(id);
        if (partition == null || partition.closing()) {
            appends.forEach(append ->
                    append.refuse(
                            Errors.UNKNOWN_TOPIC_OR_PARTITION,
                            "partition is not open on this broker: partition=" + id));
            return;
        }
        if (leading.holds(id)) {
            appends.forEach(append ->
                    append.refuse(
                            Errors.NOT_LEADER_OR_FOLLOWER,
                            "partition is moving to another shard: partition=" + id));
            return;
        }
        int ownEpoch = partition.replica().baseEpoch() + Math.toIntExact(leading.term());
        int epoch = ownEpoch;
        int start = body.position();
        List<BatchFacts> facts = new ArrayList<>();
        for (Pending.Append append : appends) {
            boolean isCopied = append.request().origin() == Origin.LINK;
            int next =
                    isCopied
                            ? append.batches().checked().getFirst().header().partitionLeaderEpoch()
                            : ownEpoch;
            if (next != epoch
                    || body.position() - start + append.sizeInBytes() > SLICE_BYTES_TARGET) {
                addSlice(id, epoch, start, facts);
                epoch = next;
                start = body.position();
                facts.clear();
            }
            if (isCopied) {
                placeCopied(partition, epoch, append, facts);
            } else {
                place(partition, epoch, append, facts);
            }
        }
        addSlice(id, epoch, start, facts);
    }

    /// The batches of a link stay as they are, and their producers are not judged.
    private void placeCopied(
            SpeculativePartition partition,
            int epoch,
            Pending.Append append,
            List<BatchFacts> facts) {
        PartitionReplica replica = partition.replica();
        List<BatchCheck.Checked> batches = append.batches().checked();
        long base = batches.getFirst().header().baseOffset();
        if (partition.refusesLink() || !SourceEpochs.isOfSource(epoch, replica.baseEpoch())) {
            append.refuse(
                    Errors.POLICY_VIOLATION,
                    "partition takes no batches of a link any more: partition="
                            + replica.id()
                            + ", sourceEpoch="
                            + epoch
                            + ", baseEpoch="
                            + replica.baseEpoch());
        } else if (base != partition.end()) {
            append.refuse(
                    Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                    "batches of a link are not at the end: partition="
                            + replica.id()
                            + ", baseOffset="
                            + base
                            + ", end="
                            + partition.end());
        } else {
            body.put(append.batches().batches().duplicate());
            batches.forEach(batch -> facts.add(batch.header().facts()));
            long end = facts.getLast().endOffset();
            partition.advance(end, epoch, Map.of());
            placed.add(new Frame.Placed(append, base, end, OptionalLong.empty(), replica));
        }
    }

    private void addSlice(PartitionId id, int epoch, int start, List<BatchFacts> facts) {
        if (!facts.isEmpty()) {
            slices.add(new DataSlice(id, epoch, start, body.position() - start, facts));
            partitions.add(id);
        }
    }

    private void place(
            SpeculativePartition partition,
            int epoch,
            Pending.Append append,
            List<BatchFacts> facts) {
        int expected = append.request().expectedLeaderEpoch();
        if (expected != AppendRequest.ANY_EPOCH && expected != epoch) {
            append.refuse(
                    expected < epoch ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH,
                    "leader epoch does not match: expected=" + expected + ", current=" + epoch);
            return;
        }
        int start = body.position();
        long base = partition.end();
        long end = base;
        List<BatchFacts> own = new ArrayList<>(append.batches().checked().size());
        Map<Long, ProducerState> producers = new HashMap<>();
        for (BatchCheck.Checked batch : append.batches().checked()) {
            BatchFacts fact = copy(append, batch, end, epoch);
            ProducerRules.Verdict verdict = judge(partition, producers, append.request(), fact);
            if (!(verdict instanceof ProducerRules.Verdict.Fits)) {
                body.position(start);
                answer(partition, append, verdict);
                return;
            }
            own.add(fact);
            end = fact.endOffset();
        }
        partition.advance(end, epoch, producers);
        facts.addAll(own);
        for (BatchFacts fact : own) {
            if (fact.kind() != BatchFacts.Kind.DATA) {
                partition.replica().markerWritten(fact.producerId());
            }
        }
        OptionalLong logAppendTimeMs =
                append.request().rules().timestampType() == TimestampType.LOG_APPEND_TIME
                        ? OptionalLong.of(appendTimeMs)
                        : OptionalLong.empty();
        placed.add(new Frame.Placed(append, base, end, logAppendTimeMs, partition.replica()));
    }

    private BatchFacts copy(
            Pending.Append append, BatchCheck.Checked batch, long baseOffset, int epoch) {
        int at = body.position();
        body.put(batch.header().bytes());
        BatchHeader header = BatchHeader.at(body, at);
        header.setBaseOffset(baseOffset);
        header.setPartitionLeaderEpoch(epoch);
        if (append.request().rules().timestampType() == TimestampType.LOG_APPEND_TIME) {
            header.setMaxTimestamp(TimestampType.LOG_APPEND_TIME, appendTimeMs);
        } else {
            header.setMaxTimestamp(TimestampType.CREATE_TIME, batch.maxTimestampMs());
        }
        return header.facts();
    }

    private ProducerRules.Verdict judge(
            SpeculativePartition partition,
            Map<Long, ProducerState> producers,
            AppendRequest request,
            BatchFacts fact) {
        if (!fact.hasProducer()) {
            return new ProducerRules.Verdict.Fits();
        }
        ProducerState state = producers.get(fact.producerId());
        if (state == null) {
            state = partition.producer(fact.producerId());
        }
        boolean isOpenAtSource =
                state != null && state.isOfSource() && state.openTxnFirstOffset().isPresent();
        if (isOpenAtSource != (request.origin() == Origin.LINK_END)) {
            // Retriable: the leader aborts what the source left open.
            return new ProducerRules.Verdict.Refused(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    (isOpenAtSource
                                    ? "the source of a link left a transaction with this producer id open, retry"
                                    : "transaction has ended already")
                            + ": producerId="
                            + fact.producerId());
        } else if (isOpenAtSource) {
            producers.put(fact.producerId(), ProducerState.forgotten(fact.producerId(), timeMs));
            return new ProducerRules.Verdict.Fits();
        }
        return judge(
                partition,
                producers,
                request,
                fact,
                state == null || state.isOfSource() ? null : state);
    }

    /// @param state of a producer of this cluster
    private ProducerRules.Verdict judge(
            SpeculativePartition partition,
            Map<Long, ProducerState> producers,
            AppendRequest request,
            BatchFacts fact,
            @Nullable ProducerState state) {
        ProducerRules.Verdict verdict =
                ProducerRules.check(state, fact, request.origin(), request.transactionVersion());
        boolean afterLoss = state != null && skipsLostBatches(partition, state, fact, verdict);
        if (afterLoss) {
            verdict =
                    ProducerRules.check(null, fact, request.origin(), request.transactionVersion());
        }
        if (!(verdict instanceof ProducerRules.Verdict.Fits)) {
            return verdict;
        }
        if ((state == null || afterLoss)
                && request.origin() == Origin.CLIENT
                && !leading.unknownProducers().mayBeginWith(request.id(), fact, timeMs)) {
            return new ProducerRules.Verdict.Refused(
                    Errors.NOT_LEADER_OR_FOLLOWER,
                    "unknown producer does not start at sequence 0, retry: producerId="
                            + fact.producerId()
                            + ", baseSequence="
                            + fact.baseSequence());
        }
        if (ProducerRules.beginsTransaction(state, fact) && !request.guard().holds()) {
            return new ProducerRules.Verdict.Refused(
                    Errors.INVALID_TXN_STATE,
                    "record is not part of an open transaction: producerId="
                            + fact.producerId()
                            + ", producerEpoch="
                            + fact.producerEpoch());
        }
        producers.put(fact.producerId(), ProducerRules.after(state, fact, timeMs));
        return verdict;
    }

    /// Whether a producer goes on after batches that a rebuild of the shard has lost. It is treated
    /// as an unknown one then: some clients give up for good when they are told of a gap.
    private static boolean skipsLostBatches(
            SpeculativePartition partition,
            ProducerState state,
            BatchFacts fact,
            ProducerRules.Verdict verdict) {
        if (!(verdict instanceof ProducerRules.Verdict.Refused refused)
                || refused.error() != Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
                || state.batches().isEmpty()) {
            return false;
        }
        ProducerBatch last = state.batches().getLast();
        return (fact.producerEpoch() > state.producerEpoch()
                        || fact.baseSequence() > last.lastSequence())
                && partition.replica().isBeforeRebuild(last.lastOffset());
    }

    private void answer(
            SpeculativePartition partition, Pending.Append append, ProducerRules.Verdict verdict) {
        switch (verdict) {
            case ProducerRules.Verdict.Refused(Errors error, String message) ->
                    append.refuse(error, message);
            case ProducerRules.Verdict.Repeats(ProducerBatch batch) ->
                    repeats.add(
                            new Frame.Repeat(
                                    append,
                                    batch.baseOffset(),
                                    batch.lastOffset() + 1,
                                    partition.replica()));
            case ProducerRules.Verdict.Fits fits ->
                    throw new IllegalStateException(
                            "batch that fits has no answer yet: partition="
                                    + append.request().id());
        }
    }
}
