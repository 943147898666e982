// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.undo;

import io.varve.manifest.metadata.HiddenOffsets;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// Which keys of one compacted partition get another value. It sees the committed records of a key
/// in order, those that compaction has removed too.
sealed interface KeyRule {
    /// What a key has had so far. Offsets are negative where there is none.
    final class Life {
        long goodOffset = -1;
        boolean isGoodValue;
        long badOffset = -1;
        long lastOffset = -1;
        private @Nullable UUID valueBeforeBad;
        private @Nullable UUID goodValue;
        private int goodSinceBad;

        void take(Record record, boolean isBad) {
            lastOffset = record.offset();
            if (isBad) {
                badOffset = record.offset();
                valueBeforeBad = goodValue;
                goodSinceBad = 0;
            } else {
                goodOffset = record.offset();
                isGoodValue = record.hasValue();
                goodValue = record.hasValue() ? KeyRepair.hash(record.value()) : null;
                goodSinceBad++;
            }
        }

        boolean endsBad() {
            return badOffset > goodOffset;
        }
    }

    /// The record at an offset is written again; or only its key, as a tombstone.
    record Copy(long offset, boolean asTombstone) {}

    /// No key is concerned by a record below it.
    long firstOffset();

    /// Whether the record belongs to the mistake.
    boolean isBad(Record record);

    /// Whether the record's key may need another value.
    default boolean concerns(Record record) {
        return isBad(record);
    }

    Optional<Copy> copyFor(Life life);

    /// Keys that a tombstone in `[baseOffset, endOffset)` has deleted, or a trim.
    ///
    /// @param trimmedFrom, logStart of the partition, at the tick and now
    record Deleted(long baseOffset, long endOffset, long trimmedFrom, long logStart)
            implements KeyRule {
        @Override
        public long firstOffset() {
            return trimmedFrom < logStart ? trimmedFrom : baseOffset;
        }

        @Override
        public boolean isBad(Record record) {
            return !record.hasValue()
                    && record.offset() >= baseOffset
                    && record.offset() < endOffset;
        }

        @Override
        public boolean concerns(Record record) {
            return isBad(record) || record.offset() < logStart;
        }

        @Override
        public Optional<Copy> copyFor(Life life) {
            return life.isGoodValue && (life.endsBad() || life.goodOffset < logStart)
                    ? Optional.of(new Copy(life.goodOffset, false))
                    : Optional.empty();
        }
    }

    /// Keys whose newest record is left out.
    record LeftOut(HiddenOffsets stretch, long logStart) implements KeyRule {
        @Override
        public long firstOffset() {
            return stretch.ranges().firstKey();
        }

        @Override
        public boolean isBad(Record record) {
            return stretch.contains(record.offset());
        }

        @Override
        public Optional<Copy> copyFor(Life life) {
            if (!life.endsBad()) {
                return Optional.empty();
            }
            return Optional.of(
                    life.goodOffset >= logStart
                            ? new Copy(life.goodOffset, false)
                            : new Copy(life.badOffset, true));
        }
    }

    /// Keys that only [LeftOut] has written since the stretch.
    record TakenBack(HiddenOffsets stretch) implements KeyRule {
        @Override
        public long firstOffset() {
            return stretch.ranges().firstKey();
        }

        @Override
        public boolean isBad(Record record) {
            return stretch.contains(record.offset());
        }

        @Override
        public Optional<Copy> copyFor(Life life) {
            return life.goodSinceBad == 1 && Objects.equals(life.goodValue, life.valueBeforeBad)
                    ? Optional.of(new Copy(life.badOffset, false))
                    : Optional.empty();
        }
    }
}
