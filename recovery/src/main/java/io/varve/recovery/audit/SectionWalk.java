// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.audit;

import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackSection.SparsePoint;
import io.varve.manifest.pack.SectionReader;
import io.varve.manifest.state.EpochStart;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads all batches of one section, and compares them with what the index tells. Owner: the
/// caller's thread.
final class SectionWalk {
    /// Holes are let through, so that they are reported as mismatches.
    private static final SectionReader.Range ALL = new SectionReader.Range(0, Long.MAX_VALUE, true);

    private final SectionReader reader;
    private final PackSection section;
    private final boolean compacted;
    private final List<EpochStart> epochs = new ArrayList<>();
    private long position;
    private long offset;
    private long firstTimestampMs = -1;
    private long maxTimestampMs = -1;
    private int batches;
    private long records;
    private int points;
    private @Nullable Mismatch mismatch;

    /// The first thing in which batches and index differ.
    record Mismatch(Kind kind, String fact) {}

    /// Reads the section from the store.
    ///
    /// @param compacted offsets may be missing
    static SectionWalk from(ObjectStore store, String key, PackSection section, boolean compacted) {
        return new SectionWalk(SectionReader.of(store, key, section, ALL), compacted);
    }

    /// Takes the section out of a whole object that was fetched.
    ///
    /// @param object from position 0 to its limit
    /// @param compacted offsets may be missing
    static SectionWalk in(ByteBuffer object, String key, PackSection section, boolean compacted) {
        ByteBuffer bytes =
                object.slice(
                        Math.toIntExact(section.position()), Math.toIntExact(section.length()));
        return new SectionWalk(SectionReader.of(bytes, key, section, ALL), compacted);
    }

    private SectionWalk(SectionReader reader, boolean compacted) {
        this.reader = reader;
        this.section = reader.section();
        this.compacted = compacted;
        this.offset = section.baseOffset();
    }

    /// @throws io.varve.manifest.CorruptObjectException a checksum is wrong, or the bytes are no
    ///   batches
    Optional<Mismatch> read() throws ObjectStoreException {
        if (reader.forEach(this::take)) {
            compareTotals();
        }
        return Optional.ofNullable(mismatch);
    }

    /// @return whether all is as the index tells so far
    private boolean take(BatchHeader batch) {
        if (!compacted || batch.baseOffset() < offset) {
            expect(Kind.BATCH_MISMATCH, "baseOffset", batch.baseOffset(), offset);
        }
        if (points < section.sparseIndex().size()
                && section.sparseIndex().get(points).position() == position) {
            SparsePoint point = section.sparseIndex().get(points);
            expect(
                    Kind.BATCH_MISMATCH,
                    "offset of a sparse point",
                    batch.baseOffset(),
                    point.offset());
            points++;
        }
        int epoch = batch.partitionLeaderEpoch();
        if (epochs.isEmpty() || epochs.getLast().epoch() != epoch) {
            if (!epochs.isEmpty() && epochs.getLast().epoch() > epoch) {
                mismatch =
                        new Mismatch(
                                Kind.EPOCH_REGRESSION,
                                "leader epoch goes back: offset="
                                        + batch.baseOffset()
                                        + ", epoch="
                                        + epoch
                                        + ", before="
                                        + epochs.getLast().epoch());
            }
            epochs.add(new EpochStart(epoch, batch.baseOffset()));
        }
        if (batches == 0) {
            firstTimestampMs = batch.baseTimestampMs();
        }
        maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestampMs());
        batches++;
        records += batch.recordCount();
        offset = batch.endOffset();
        position += batch.sizeInBytes();
        return mismatch == null;
    }

    private void compareTotals() {
        if (!compacted || offset > section.endOffset()) {
            expect(Kind.BATCH_MISMATCH, "endOffset", offset, section.endOffset());
        }
        expect(Kind.BATCH_MISMATCH, "batches", batches, section.batchCount());
        expect(Kind.BATCH_MISMATCH, "records", records, section.recordCount());
        expect(
                Kind.BATCH_MISMATCH,
                "first timestamp",
                firstTimestampMs,
                section.firstTimestampMs());
        expect(Kind.BATCH_MISMATCH, "max timestamp", maxTimestampMs, section.maxTimestampMs());
        expect(
                Kind.BATCH_MISMATCH,
                "sparse points on batch borders",
                points,
                section.sparseIndex().size());
        if (mismatch == null && !epochs.equals(section.epochs())) {
            mismatch =
                    new Mismatch(
                            Kind.BATCH_MISMATCH,
                            "epochs=" + epochs + ", index=" + section.epochs());
        }
    }

    private void expect(Kind kind, String what, long found, long expected) {
        if (mismatch == null && found != expected) {
            mismatch =
                    new Mismatch(
                            kind,
                            what
                                    + "="
                                    + found
                                    + ", index="
                                    + expected
                                    + ", batchAt="
                                    + position
                                    + ", offset="
                                    + offset);
        }
    }
}
