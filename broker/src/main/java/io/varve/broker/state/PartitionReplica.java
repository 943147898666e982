// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.state;

import io.varve.broker.log.HotLease;
import io.varve.broker.log.HotRange;
import io.varve.broker.log.ShardLog;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.ProducerState;
import io.varve.manifest.state.SourceEpochs;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One partition's applied state: a ledger that the apply thread folds, and what readers see of it.
///
/// The ends are volatile copies, published after each change in an order in which they agree: an
/// offset below the high watermark that a reader saw has its row and its state. Everything else is
/// read from the ledger under a lock that is held for one look-up at a time.
///
/// Thread-safe; [#change] belongs to the apply thread, [#appended] to the writer thread.
public final class PartitionReplica implements PartitionView {
    private static final long HOLD_MS = 60_000;

    private final ShardId shard;
    private final ShardLog log;
    private final LongSupplier newestTerm;
    private final ReentrantLock lock = new ReentrantLock();
    private final PartitionLedger ledger; // guarded by lock
    private final AppendHistory history = new AppendHistory(); // guarded by lock
    private final TransactionGuards guards = new TransactionGuards();
    private final int baseEpoch;

    private volatile String topicRecord;
    private volatile long logStart;
    private volatile long archivedEnd;
    private volatile long highWatermark;
    private volatile long lastStableOffset;
    private volatile long appendedEnd;
    private volatile PartitionState.ManifestRef manifest;
    private volatile boolean closed;
    private volatile long replacedEnd;
    private volatile long plainFromIndex;
    private volatile long gapsEnd;
    private volatile boolean isLinkEnded;
    private final AtomicLong compactedEnd = new AtomicLong();
    private boolean isHoldWanted; // guarded by lock
    private long heldUntilMs = Long.MIN_VALUE; // guarded by lock

    PartitionReplica(ShardId shard, PartitionLedger ledger, ShardLog log, LongSupplier newestTerm) {
        this.shard = shard;
        this.ledger = ledger;
        this.log = log;
        this.newestTerm = newestTerm;
        this.baseEpoch = ledger.baseEpoch();
        this.topicRecord = ledger.topicRecord();
        this.manifest = ledger.manifest();
        this.replacedEnd = ledger.archivedEnd(); // a checkpoint does not tell
        this.gapsEnd = sourceEnd(ledger); // nor this
        publish();
    }

    private static long sourceEnd(PartitionLedger ledger) {
        long end = 0;
        for (EpochStart start : ledger.epochs()) {
            if (!SourceEpochs.isOfSource(start.epoch(), ledger.baseEpoch())) {
                return Math.min(end, start.startOffset());
            }
            end = ledger.highWatermark();
        }
        return end;
    }

    private void publish() {
        topicRecord = ledger.topicRecord();
        manifest = ledger.manifest();
        highWatermark = ledger.highWatermark();
        lastStableOffset = ledger.lastStableOffset();
        archivedEnd = ledger.archivedEnd();
        logStart = ledger.logStart();
    }

    /// Changes the ledger and shows the result. Apply thread.
    public <T> T change(Function<PartitionLedger, T> change) {
        lock.lock();
        try {
            T result = change.apply(ledger);
            publish();
            return result;
        } finally {
            lock.unlock();
        }
    }

    /// Changes the ledger; readers see it with [#show]. Apply thread.
    void changeUnseen(Consumer<PartitionLedger> change) {
        lock.lock();
        try {
            change.accept(ledger);
        } finally {
            lock.unlock();
        }
    }

    /// Readers see what was changed: what is below the high watermark has its row by now. Apply
    /// thread.
    void show() {
        lock.lock();
        try {
            publish();
        } finally {
            lock.unlock();
        }
    }

    /// End of what is applied, seen or not. Apply thread.
    long appliedEnd() {
        return read(PartitionLedger::highWatermark);
    }

    private <T> T read(Function<PartitionLedger, T> look) {
        lock.lock();
        try {
            return look.apply(ledger);
        } finally {
            lock.unlock();
        }
    }

    /// Inside [#change] only.
    AppendHistory history() {
        return history;
    }

    /// When the record at this offset was appended, by the leader's time; empty when nothing is
    /// behind it.
    public OptionalLong appendedAt(long offset) {
        return read(state ->
                offset < state.highWatermark() ? history.timeOf(offset) : OptionalLong.empty());
    }

    /// Bytes from this offset on, roughly.
    public long bytesSince(long offset) {
        return read(state -> offset < state.highWatermark() ? history.bytesSince(offset) : 0L);
    }

    /// Apply thread.
    void plainFrom(long index) {
        plainFromIndex = index;
    }

    @Override
    public long plainFromIndex() {
        return plainFromIndex;
    }

    /// A batch without records ends here. Apply thread.
    void gapUpTo(long endOffset) {
        gapsEnd = endOffset;
    }

    @Override
    public long gapsEnd() {
        return gapsEnd;
    }

    @Override
    public void endLink() {
        isLinkEnded = true;
    }

    public boolean isLinkEnded() {
        return isLinkEnded;
    }

    /// The leader epoch of the last batch that is applied.
    public OptionalInt latestEpoch() {
        return read(PartitionLedger::latestEpoch);
    }

    @Override
    public List<ProducerState> sourceTransactions() {
        return read(PartitionLedger::openTransactions).stream()
                .filter(ProducerState::isOfSource)
                .toList();
    }

    void close() {
        closed = true;
    }

    /// The leader assigned offsets up to here. Writer thread.
    public void appended(long end) {
        appendedEnd = end;
    }

    public int baseEpoch() {
        return baseEpoch;
    }

    /// What is applied of one producer.
    public @Nullable ProducerState producer(long producerId) {
        return read(state -> state.producer(producerId)).orElse(null);
    }

    /// Whether the record at an offset was written before the shard was rebuilt.
    public boolean isBeforeRebuild(long offset) {
        return shard.isRebuilt()
                && offset
                        < read(state ->
                                state.endOffsetForEpoch(baseEpoch - 1)
                                        .map(PartitionLedger.EpochEnd::endOffset)
                                        .orElse(state.highWatermark()));
    }

    @Override
    public boolean inTransaction(long producerId, short producerEpoch) {
        ProducerState producer = producer(producerId);
        return producer != null
                && !producer.isOfSource()
                && producer.producerEpoch() == producerEpoch
                && producer.openTxnFirstOffset().isPresent();
    }

    @Override
    public TransactionGuard guard(long producerId) {
        return guards.take(producerId);
    }

    /// The leader writes a marker of this producer. Writer thread.
    public void markerWritten(long producerId) {
        guards.markerWritten(producerId);
    }

    @Override
    public PartitionId id() {
        return ledger.id();
    }

    @Override
    public ShardId shard() {
        return shard;
    }

    @Override
    public PartitionState state() {
        return read(PartitionLedger::snapshot);
    }

    @Override
    public String topicName() {
        return ledger.topicName();
    }

    @Override
    public String topicRecord() {
        return topicRecord;
    }

    @Override
    public long logStart() {
        return logStart;
    }

    @Override
    public long hotStart() {
        return Math.max(localStart(), compactedEnd.get());
    }

    @Override
    public long localStart() {
        long held = log.hotStart(id()).orElse(highWatermark);
        return Math.max(logStart, held);
    }

    @Override
    public void holdLocalStart() {
        lock.lock();
        try {
            isHoldWanted = true;
        } finally {
            lock.unlock();
        }
    }

    /// Local disk gives up what is below an offset, unless a reader holds the local start. Any
    /// thread.
    public void moveLocalStart(long offset, long nowMs) {
        lock.lock();
        try {
            if (isHoldWanted) {
                isHoldWanted = false;
                heldUntilMs = nowMs + HOLD_MS;
            }
            if (nowMs >= heldUntilMs && offset > localStart()) {
                log.setHotStart(id(), offset);
            }
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void compactedUpTo(long endOffset) {
        compactedEnd.accumulateAndGet(endOffset, Math::max);
    }

    @Override
    public long replacedEnd() {
        return replacedEnd;
    }

    /// A manifest version came that adds no segment. Apply thread.
    void segmentsReplaced() {
        replacedEnd = archivedEnd;
    }

    @Override
    public long archivedEnd() {
        return archivedEnd;
    }

    @Override
    public long highWatermark() {
        return highWatermark;
    }

    @Override
    public long lastStableOffset() {
        return lastStableOffset;
    }

    @Override
    public long appendedEnd() {
        return Math.max(appendedEnd, highWatermark);
    }

    @Override
    public int leaderEpoch() {
        return Math.toIntExact(baseEpoch + newestTerm.getAsLong());
    }

    @Override
    public List<EpochStart> epochs() {
        return read(PartitionLedger::epochs);
    }

    @Override
    public Optional<EpochEnd> endOffsetForEpoch(int epoch) {
        int current = leaderEpoch();
        if (epoch > current) {
            return Optional.empty();
        }
        return read(state -> {
            int latest = state.latestEpoch().orElse(-1);
            if (epoch > latest) {
                // Nothing was written in it yet: it ends where the log ends, under the newest epoch
                // that wrote something.
                return Optional.of(
                        new EpochEnd(
                                epoch == current ? epoch : Math.max(latest, 0),
                                state.highWatermark()));
            }
            return state.endOffsetForEpoch(epoch)
                    .map(end -> new EpochEnd(end.epoch(), end.endOffset()));
        });
    }

    @Override
    public List<AbortedTxn> abortedIn(long from, long to) {
        return read(state -> state.abortedIn(from, to));
    }

    @Override
    public long abortedKnownFrom() {
        return read(PartitionLedger::abortedKnownFrom);
    }

    /// Local disk does not serve what is below: nobody asks here about transactions that ended
    /// there, once segments hold them. Any thread: nothing that replicas must agree on changes.
    public void forgetAbortedBelow(long offset) {
        lock.lock();
        try {
            ledger.forgetAbortedBelow(offset);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public PartitionState.ManifestRef manifest() {
        return manifest;
    }

    @Override
    public Collection<ProducerState> producers() {
        return read(PartitionLedger::producers).stream()
                .filter(producer ->
                        !producer.isOfSource() || producer.openTxnFirstOffset().isPresent())
                .toList();
    }

    @Override
    public long localBytes() {
        return log.localBytes(id());
    }

    @Override
    public List<HotRange> rows(long offset, long maxBytes) {
        return log.rows(id(), offset, maxBytes);
    }

    @Override
    public Optional<HotRange> rowAtTime(long timestampMs) {
        return log.rowAtTime(id(), timestampMs);
    }

    @Override
    public Optional<HotLease> lease(HotRange range) throws IOException {
        return log.lease(range);
    }

    @Override
    public boolean closed() {
        return closed;
    }
}
