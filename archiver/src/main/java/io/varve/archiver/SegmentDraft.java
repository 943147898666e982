// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.pack.SectionBuilder;
import io.varve.manifest.state.AbortedTxn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// One segment object while it is put together, batch by batch. What the local log holds stays
/// there and is read again when the object is put; what comes from journals goes through a
/// temporary file. Owner: the segmenter.
final class SegmentDraft implements AutoCloseable {
    /// The slice of a partition in a frame is seldom larger.
    private static final int ROOM_BYTES = 1 << 20;

    private final @Nullable Path file;
    private final PartitionId partition;
    private final String topicName;
    private final long startOffset;
    private final PackWriter writer;
    private final ByteBuffer room;
    private @Nullable SectionBuilder section;
    private long baseOffset;
    private boolean isFull;

    /// A segment of what the local log holds.
    ///
    /// @param startOffset the first batch must hold this offset
    SegmentDraft(ShardSource log, PartitionId partition, String topicName, long startOffset) {
        this.file = null;
        this.room = ByteBuffer.allocate(ROOM_BYTES);
        this.partition = partition;
        this.topicName = topicName;
        this.startOffset = startOffset;
        this.writer =
                PackWriter.readingAgain(() ->
                                new LogBlocks(log, partition, baseOffset, endOffset(), bytes()))
                        .unverified();
    }

    /// A segment of what may be in journals only.
    ///
    /// @param startOffset the first batch must hold this offset
    SegmentDraft(Path newFile, PartitionId partition, String topicName, long startOffset)
            throws IOException {
        this.file = newFile;
        this.room = ByteBuffer.allocate(0);
        this.partition = partition;
        this.topicName = topicName;
        this.startOffset = startOffset;
        this.writer = PackWriter.toFile(newFile).unverified();
    }

    /// Whether all that is appended must come from the local log.
    boolean isOfLog() {
        return file == null;
    }

    /// For headers, which are looked at and forgotten.
    ByteBuffer room() {
        return room.clear();
    }

    /// Appends as many batches as fit.
    ///
    /// @param objectBytesMax the largest size of the object, with its index
    /// @param headers, records as [SectionBuilder#append(ByteBuffer, SectionBuilder.Records)] takes
    ///   them
    /// @param aborted all aborted transactions between two offsets
    void append(
            ByteBuffer headers,
            SectionBuilder.Records records,
            long endLimit,
            long objectBytesMax,
            BiFunction<Long, Long, List<AbortedTxn>> aborted)
            throws IOException {
        SectionBuilder open = section;
        if (open == null) {
            BatchHeader first = Batches.in(headers).iterator().next();
            if (first.baseOffset() > startOffset || first.endOffset() <= startOffset) {
                throw new CorruptObjectException(
                        "batch does not hold the offset: partition="
                                + partition
                                + ", offset="
                                + startOffset
                                + ", batchBase="
                                + first.baseOffset()
                                + ", batchEnd="
                                + first.endOffset());
            }
            baseOffset = first.baseOffset();
            open =
                    writer.section(
                            partition, topicName, baseOffset, aborted.apply(baseOffset, endLimit));
            section = open;
        }
        try {
            ByteBuffer rest = headers.slice();
            while (rest.hasRemaining() && !isFull) {
                ByteBuffer fitting = open.fitting(rest, objectBytesMax);
                isFull = !fitting.hasRemaining();
                open.append(fitting, records);
                rest.position(rest.position() + fitting.limit());
            }
        } catch (IllegalStateException e) {
            throw new CorruptObjectException(
                    "batches do not follow: partition="
                            + partition
                            + ", expected="
                            + open.endOffset()
                            + ", "
                            + e.getMessage(),
                    e);
        }
    }

    /// Whether a batch did not fit.
    boolean isFull() {
        return isFull;
    }

    boolean isEmpty() {
        return section == null;
    }

    long baseOffset() {
        return baseOffset;
    }

    /// Where to read on.
    long endOffset() {
        SectionBuilder open = section;
        return open == null ? startOffset : open.endOffset();
    }

    long bytes() {
        SectionBuilder open = section;
        return open == null ? 0 : open.bytes();
    }

    PackWriter.Written finish(String clusterId, ShardId shard, String writerName, long nowMs)
            throws IOException {
        return writer.finish(PackFacts.segment(clusterId, shard, writerName, nowMs));
    }

    /// Closes and deletes the temporary file. Idempotent.
    @Override
    public void close() throws IOException {
        try {
            writer.close();
        } finally {
            if (file != null) {
                Files.deleteIfExists(file);
            }
        }
    }
}
