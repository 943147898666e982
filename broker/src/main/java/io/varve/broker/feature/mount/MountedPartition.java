// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.broker.cold.ForeignPartition;
import io.varve.broker.cold.ForeignShard;
import io.varve.broker.log.HotLease;
import io.varve.broker.log.HotRange;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.ProducerState;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// A mounted partition during one leader epoch. Its state only goes forward: when the writer's log
/// may have been truncated, the epoch changes and a new view takes its place. Thread-safe.
final class MountedPartition implements ForeignPartition {
    private static final int NO_EPOCH = -1;

    private final Origin origin;
    private volatile PartitionState state;
    private volatile MountedPartition pinned = this;
    private volatile boolean closed;

    /// @param local the empty partition in this cluster's shard
    /// @param localEpoch its leader epoch before the writer's bucket was read
    /// @param shard of the writer
    record Origin(
            PartitionView local,
            int localEpoch,
            int epochShift,
            ShardId shard,
            ForeignShard objects,
            ReadIncidents incidents) {}

    MountedPartition(Origin origin, PartitionState state) {
        this.origin = origin;
        this.state = state;
    }

    /// Must be called once before the view is served.
    ///
    /// @return whether waiting fetches have something new
    @SuppressWarnings("ReferenceEquality") // a ledger gives the same object until it changes
    boolean advance(PartitionState next) {
        if (next == state && pinned != this) {
            return false;
        }
        // In this order: a read must know the outcome of every transaction that its reader may see.
        pinned = new MountedPartition(origin, next);
        state = next;
        return true;
    }

    void close() {
        closed = true;
    }

    @Override
    public boolean closed() {
        return closed
                || origin.local().closed()
                || origin.local().leaderEpoch() != origin.localEpoch();
    }

    @Override
    public ForeignShard objects() {
        return origin.objects();
    }

    @Override
    public ForeignPartition pinned() {
        return pinned;
    }

    @Override
    public void overtaken(long offset, long logStart) {
        origin.incidents().overtaken(id().partition(), offset, logStart);
    }

    @Override
    public void unreadable(String message) {
        origin.incidents().unreadable(message);
    }

    @Override
    public PartitionId id() {
        return origin.local().id();
    }

    @Override
    public String topicName() {
        return origin.local().topicName();
    }

    @Override
    public String topicRecord() {
        return origin.local().topicRecord();
    }

    @Override
    public ShardId shard() {
        return origin.shard();
    }

    @Override
    public PartitionState state() {
        return state;
    }

    @Override
    public long logStart() {
        return state.logStart();
    }

    @Override
    public long hotStart() {
        return highWatermark();
    }

    @Override
    public long archivedEnd() {
        return state.archivedEnd();
    }

    @Override
    public long highWatermark() {
        return state.highWatermark();
    }

    @Override
    public long appendedEnd() {
        return highWatermark();
    }

    @Override
    public long lastStableOffset() {
        PartitionState now = state;
        return Math.max(
                now.logStart(),
                now.producers().stream()
                        .flatMapToLong(producer -> producer.openTxnFirstOffset().stream())
                        .reduce(now.highWatermark(), Math::min));
    }

    @Override
    public int leaderEpoch() {
        return origin.localEpoch() + origin.epochShift();
    }

    @Override
    public int endEpoch() {
        List<EpochStart> epochs = epochs();
        return epochs.isEmpty() ? NO_EPOCH : epochs.getLast().epoch();
    }

    @Override
    public List<EpochStart> epochs() {
        return state.epochs();
    }

    @Override
    public Optional<EpochEnd> endOffsetForEpoch(int epoch) {
        if (epoch < 0 || epoch > leaderEpoch()) {
            return Optional.empty();
        }
        PartitionState now = state;
        int found = epoch;
        for (EpochStart start : now.epochs()) {
            if (start.epoch() > epoch) {
                return Optional.of(new EpochEnd(found, start.startOffset()));
            }
            found = start.epoch();
        }
        return Optional.of(new EpochEnd(found, now.highWatermark()));
    }

    @Override
    public List<AbortedTxn> abortedIn(long from, long to) {
        return state.aborted().stream()
                .filter(txn -> txn.markerOffset() >= from && txn.firstOffset() < to)
                .toList();
    }

    @Override
    public long abortedKnownFrom() {
        return archivedEnd();
    }

    @Override
    public PartitionState.ManifestRef manifest() {
        return state.manifest();
    }

    /// The writer's producers are not this cluster's.
    @Override
    public Collection<ProducerState> producers() {
        return List.of();
    }

    @Override
    public long localBytes() {
        return 0;
    }

    @Override
    public List<HotRange> rows(long offset, long maxBytes) {
        return List.of();
    }

    @Override
    public Optional<HotRange> rowAtTime(long timestampMs) {
        return Optional.empty();
    }

    @Override
    public Optional<HotLease> lease(HotRange range) {
        return Optional.empty();
    }
}
