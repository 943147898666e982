// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.batch.CorruptBatchException;
import io.varve.manifest.codec.Crc32c;
import io.varve.manifest.pack.PackSection.SparsePoint;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.state.BatchFacts;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.ProducerState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// One section of a pack being written: checks the batches, passes their bytes on, derives the
/// section's index entry by folding them into a ledger. Made by [PackWriter]. After an exception
/// the whole pack is to be thrown away. Owner: the writer's thread.
public final class SectionBuilder {
    /// A sparse point is set in front of a batch that would end further than this behind the last
    /// point ...
    static final int SPARSE_POINT_BYTES_MAX = 64 << 10;

    /// ... but not closer to it than this.
    static final int SPARSE_POINT_BYTES_MIN = 4 << 10;

    private static final long NO_TIMESTAMP = -1;

    /// Takes bytes; keeps or writes them.
    @FunctionalInterface
    interface Output {
        void write(ByteBuffer bytes) throws IOException;
    }

    /// Reads all bytes of a batch of which only the header was given.
    @FunctionalInterface
    public interface Records {
        ByteBuffer read(BatchHeader header) throws IOException;
    }

    private final PartitionLedger ledger;
    private final @Nullable List<AbortedTxn> abortedByCaller;
    private final int chunkBytes;
    private final Output output;
    private final long baseOffset;
    private final List<ControlFact> facts = new ArrayList<>();
    private final List<EpochStart> epochs = new ArrayList<>();
    private final List<SparsePoint> sparseIndex = new ArrayList<>();
    private final List<Integer> chunkCrcs = new ArrayList<>();
    private final TreeSet<Long> producerIds = new TreeSet<>();
    private final boolean verifies;
    private final SectionSize sizeBound;
    private int chunkCrc;
    private int chunkFilled;
    private long length;
    private int batchCount;
    private int producerBatchCount;
    private long recordCount;
    private long firstTimestampMs = NO_TIMESTAMP;
    private long maxTimestampMs = NO_TIMESTAMP;
    private boolean hasOtherControl;
    private boolean sealed;

    SectionBuilder(
            PartitionLedger ledger,
            @Nullable List<AbortedTxn> abortedByCaller,
            int chunkBytes,
            boolean verifies,
            Output output) {
        this.ledger = ledger;
        this.abortedByCaller = abortedByCaller;
        this.chunkBytes = chunkBytes;
        this.verifies = verifies;
        this.output = output;
        this.baseOffset = ledger.highWatermark();
        this.sizeBound =
                new SectionSize(
                        baseOffset,
                        abortedByCaller == null ? List.of() : abortedByCaller,
                        chunkBytes);
    }

    /// Appends whole batches that follow on what is there. The buffer's bytes are not copied when
    /// the pack stays in memory: they must not change until the put of the pack has returned.
    ///
    /// @param frameTimeMs the leader's time of the frame that carried them
    /// @throws CorruptBatchException a batch is damaged: nothing of this buffer was taken. See
    ///   [PackWriter#unverified]
    /// @throws IllegalStateException a batch does not start where the last one ended
    public SectionBuilder append(ByteBuffer batches, long frameTimeMs) throws IOException {
        check(batches);
        for (BatchHeader batch : Batches.in(batches)) {
            take(batch, frameTimeMs);
            sum(batch, BatchHeader::bytes);
        }
        output.write(batches.slice());
        return this;
    }

    /// As the other one, for batches whose frame is not known any more: producers are as old as
    /// their batches' timestamps.
    public SectionBuilder append(ByteBuffer batches) throws IOException {
        return append(batches, BatchHeader::bytes);
    }

    /// As the other ones, for batches that are kept elsewhere ([PackWriter#readingAgain]).
    ///
    /// @param headers as long as the batches; only headers and control batches need to be there
    /// @param records asked where a chunk ends within a batch
    public SectionBuilder append(ByteBuffer headers, Records records) throws IOException {
        check(headers);
        for (BatchHeader batch : Batches.in(headers)) {
            take(batch, batch.maxTimestampMs());
            sum(batch, records);
        }
        output.write(headers.slice());
        return this;
    }

    /// Leading batches that can be appended to a segment's section, so that the object stays within
    /// a size: with its index, also when it is encrypted. The first batch of a section always fits.
    /// The estimate is cautious, so more may fit after these were appended.
    ///
    /// @return a view of the buffer; empty when the section is full
    public ByteBuffer fitting(ByteBuffer batches, long objectBytesMax) {
        return batches.slice(
                batches.position(),
                sizeBound.fitting(Batches.in(batches), length, indexBytes(), objectBytesMax));
    }

    /// About what producers, epochs and sparse points add to the index.
    public long indexBytes() {
        return SectionSize.ofRows(
                producerIds.size(),
                Math.min(producerBatchCount, (long) producerIds.size() * ProducerState.BATCHES_MAX),
                epochs.size(),
                sparseIndex.size());
    }

    /// Whether this section of a journal can be a segment object of at most that size: it has
    /// records, and no transaction is open at its end.
    public boolean canBeSegment(long objectBytesMax) {
        // A journal knows up to five batches of a producer from before the section.
        long rowBytes =
                SectionSize.ofRows(
                                producerIds.size(),
                                (long) producerIds.size() * ProducerState.BATCHES_MAX,
                                epochs.size(),
                                sparseIndex.size())
                        + (long) aborted().size() * SectionSize.ABORTED_BYTES;
        return length > 0
                && ledger.lastStableOffset() == ledger.highWatermark()
                && sizeBound.fits(length, rowBytes, objectBytesMax);
    }

    /// Whether one more batch is [#fitting].
    public boolean hasRoomFor(ByteBuffer batch, long objectBytesMax) {
        return fitting(batch, objectBytesMax).hasRemaining();
    }

    /// Leaves out the offsets in front of this one: compaction removed their records. The section
    /// ends there unless more is appended.
    ///
    /// @throws IllegalStateException the section ends behind it
    public SectionBuilder skipTo(long offset) {
        checkOpen();
        ledger.appendFolded(endOffset(), offset, List.of(), List.of(), List.of());
        return this;
    }

    /// Adds a change that is no record. `Opened` comes first, if at all; the ledger given was
    /// opened accordingly.
    public SectionBuilder fact(ControlFact fact) {
        checkOpen();
        if (fact instanceof ControlFact.Opened opened) {
            if (!facts.isEmpty() || length > 0 || opened.startOffset() != baseOffset) {
                throw new IllegalStateException(
                        "opened is not the first fact: partition="
                                + ledger.id()
                                + ", startOffset="
                                + opened.startOffset()
                                + ", baseOffset="
                                + baseOffset);
            }
        } else {
            SectionFold.applyFact(ledger, fact);
        }
        facts.add(fact);
        return this;
    }

    /// Which partition this is a section of.
    public PartitionId partition() {
        return ledger.id();
    }

    public long baseOffset() {
        return baseOffset;
    }

    /// First offset behind what was appended.
    public long endOffset() {
        return ledger.highWatermark();
    }

    /// Bytes appended so far.
    public long bytes() {
        return length;
    }

    private void checkOpen() {
        if (sealed) {
            throw new IllegalStateException("section is sealed: partition=" + ledger.id());
        }
    }

    private void check(ByteBuffer batches) {
        checkOpen();
        for (BatchHeader batch : Batches.in(batches)) {
            if (verifies) {
                batch.verify();
            }
        }
    }

    private void take(BatchHeader batch, long frameTimeMs) {
        BatchFacts batchFacts = batch.facts();
        addSparsePoint(batch);
        ledger.append(batchFacts, batch.partitionLeaderEpoch(), frameTimeMs);
        hasOtherControl |= batch.isControl() && batchFacts.kind() == BatchFacts.Kind.DATA;
        if (batchFacts.hasProducer()) {
            producerIds.add(batchFacts.producerId());
            producerBatchCount++;
        }
        if (epochs.isEmpty() || epochs.getLast().epoch() != batch.partitionLeaderEpoch()) {
            epochs.add(new EpochStart(batch.partitionLeaderEpoch(), batch.baseOffset()));
        }
        if (length == 0) {
            firstTimestampMs = batch.baseTimestampMs();
        }
        maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestampMs());
        length += batch.sizeInBytes();
        batchCount++;
        recordCount += batch.recordCount();
    }

    private void addSparsePoint(BatchHeader batch) {
        if (!sparseIndex.isEmpty()) {
            long distance = length - sparseIndex.getLast().position();
            if (distance < SPARSE_POINT_BYTES_MIN
                    || distance + batch.sizeInBytes() <= SPARSE_POINT_BYTES_MAX) {
                return;
            }
        }
        sparseIndex.add(new SparsePoint(batch.baseOffset(), maxTimestampMs, length));
    }

    /// Adds a batch to the sums of its chunks. Only what lies in front of a chunk's end within the
    /// batch is read: the rest follows from the batch's own checksum.
    private void sum(BatchHeader batch, Records records) throws IOException {
        int size = batch.sizeInBytes();
        int crc = batch.claimedCrcOfAll();
        int summed = 0;
        int summedCrc = 0;
        while (summed < size) {
            int part = Math.min(size - summed, chunkBytes - chunkFilled);
            int partCrc =
                    summed + part == size
                            ? Crc32c.rest(crc, summedCrc, part)
                            : Crc32c.of(part(records.read(batch), summed, part));
            summedCrc = Crc32c.joined(summedCrc, partCrc, part);
            summed += part;
            chunkCrc = Crc32c.joined(chunkCrc, partCrc, part);
            chunkFilled += part;
            if (chunkFilled == chunkBytes) {
                endChunk();
            }
        }
    }

    private static ByteBuffer part(ByteBuffer all, int start, int bytes) throws IOException {
        if (all.remaining() < start + bytes) {
            throw new IOException("records are gone while a pack is written");
        }
        return all.slice(all.position() + start, bytes);
    }

    private void endChunk() {
        chunkCrcs.add(chunkCrc);
        chunkCrc = 0;
        chunkFilled = 0;
    }

    void seal() {
        if (!sealed && chunkFilled > 0) {
            endChunk();
        }
        sealed = true;
    }

    /// The entry of the index. Seals the section.
    ///
    /// @param position where the section starts in the pack
    PackSection toSection(long position) {
        seal();
        return new PackSection(
                ledger.id(),
                ledger.topicName(),
                baseOffset,
                ledger.highWatermark(),
                firstTimestampMs,
                maxTimestampMs,
                position,
                length,
                batchCount,
                recordCount,
                epochs,
                aborted(),
                producers(),
                facts,
                sparseIndex,
                chunkBytes,
                chunkCrcs,
                null,
                hasOtherControl);
    }

    private List<AbortedTxn> aborted() {
        long end = ledger.highWatermark();
        List<AbortedTxn> known =
                abortedByCaller == null ? ledger.abortedIn(baseOffset, end) : abortedByCaller;
        return known.stream()
                .filter(txn -> txn.markerOffset() >= baseOffset && txn.firstOffset() < end)
                .toList();
    }

    private List<ProducerState> producers() {
        return producerIds.stream().map(ledger::producer).flatMap(Optional::stream).toList();
    }

    public String topicName() {
        return ledger.topicName();
    }
}
