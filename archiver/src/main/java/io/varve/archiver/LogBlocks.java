// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.pack.PackSection;
import io.varve.objectstore.BodyBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/// A partition's committed batches, from the local log to a put.
///
/// They are read on another thread, a piece at a time. SDKs interrupt the thread of a put that runs
/// out of time, and an interrupt while reading would close the log's file for everybody. Owner: one
/// put.
final class LogBlocks implements BodyBlocks {
    private static final int PIECE_BYTES = 1 << 20;

    private final ShardSource log;
    private final PartitionId partition;
    private final long endOffset;

    /// Direct: the disk reads into it, and the put writes out of it, without a copy in between.
    private final ByteBuffer room;

    private Iterator<ByteBuffer> piece = Collections.emptyIterator();
    private long offset;

    /// @param baseOffset of a batch
    /// @param endOffset of a batch
    /// @param bytes of all batches
    LogBlocks(ShardSource log, PartitionId partition, long baseOffset, long endOffset, long bytes) {
        this(log, partition, baseOffset, endOffset, roomFor(bytes));
    }

    private LogBlocks(
            ShardSource log,
            PartitionId partition,
            long baseOffset,
            long endOffset,
            ByteBuffer room) {
        this.room = room;
        this.log = log;
        this.partition = partition;
        this.offset = baseOffset;
        this.endOffset = endOffset;
    }

    private static ByteBuffer roomFor(long bytes) {
        return ByteBuffer.allocateDirect((int) Math.min(PIECE_BYTES, bytes));
    }

    /// The batches of sections, one section after another.
    static BodyBlocks of(ShardSource log, List<PackSection> sections) {
        ByteBuffer room = roomFor(sections.stream().mapToLong(PackSection::length).max().orElse(0));
        Deque<LogBlocks> left = new ArrayDeque<>();
        sections.forEach(section ->
                left.add(
                        new LogBlocks(
                                log,
                                section.partition(),
                                section.baseOffset(),
                                section.endOffset(),
                                room)));
        return () -> {
            for (; !left.isEmpty(); left.remove()) {
                ByteBuffer block = left.element().next();
                if (block.hasRemaining()) {
                    return block;
                }
            }
            return ByteBuffer.allocate(0);
        };
    }

    @Override
    public ByteBuffer next() throws IOException {
        if (!piece.hasNext() && offset < endOffset) {
            List<ByteBuffer> parts = readUninterrupted();
            if (parts.isEmpty()) {
                throw new IOException(
                        "records left the local log before they were archived: partition="
                                + partition
                                + ", offset="
                                + offset
                                + ", end="
                                + endOffset);
            }
            for (BatchHeader batch : Batches.in(parts.getLast())) {
                offset = batch.endOffset();
            }
            piece = parts.iterator();
        }
        return piece.hasNext() ? piece.next() : ByteBuffer.allocate(0);
    }

    private List<ByteBuffer> read() throws IOException {
        return log.readHotParts(partition, offset, endOffset, PIECE_BYTES, room.clear());
    }

    private List<ByteBuffer> readUninterrupted() throws IOException {
        FutureTask<List<ByteBuffer>> reading = new FutureTask<>(this::read);
        Thread.ofVirtual().name("segment-read").start(reading);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return reading.get();
                } catch (InterruptedException e) {
                    interrupted = true; // the read ends soon, and the SDK looks at the flag
                }
            }
        } catch (ExecutionException e) {
            throw new IOException(
                    "cannot read the local log: partition=" + partition, e.getCause());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
