// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.network;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.stream.ChunkedInput;
import io.varve.broker.network.OutgoingRecords.BufferPart;
import io.varve.broker.network.UnsentMemory.Part;
import io.varve.manifest.batch.Batches;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Records in memory on their way through a connection: copied a piece at a time, as the client
/// takes them. The rest of those that it leaves counts in an [UnsentMemory], and is read again when
/// that let go of it. Owner: the connection's event loop.
final class BufferedRecords implements ChunkedInput<ByteBuf> {
    /// All that a client which does not read keeps of the network's memory.
    static final int PIECE_BYTES = 64 << 10;

    /// After so much from the bucket, other threads get the processor. Linux would take it away
    /// only after some milliseconds, while producers wait: decision 0034.
    private static final int TURN_BYTES = 4 * PIECE_BYTES;

    /// A part that was not sent to its end.
    private static final class Unsent {
        final Part part;
        final Supplier<CompletableFuture<ByteBuffer>> again;

        /// Null when the memory has them, or let go of them.
        @Nullable List<ByteBuffer> buffers;

        Unsent(BufferPart part) {
            this.part = new Part(part.length());
            this.again = part.again();
            this.buffers = part.buffers();
        }
    }

    private final Deque<Unsent> rest = new ArrayDeque<>();
    private final UnsentMemory memory;
    private final boolean fromBucket;
    private final Runnable onClosed;
    private final long length;
    private Runnable resume = () -> {};
    private int sentOfPart;
    private long sent;
    private long briefBytes;
    private boolean closed;
    private @Nullable CompletableFuture<ByteBuffer> reading;

    /// @param onClosed runs once, when nothing is read any more
    BufferedRecords(
            List<BufferPart> parts, UnsentMemory memory, boolean fromBucket, Runnable onClosed) {
        long bytes = 0;
        for (BufferPart part : parts) {
            if (part.length() > 0) {
                rest.add(new Unsent(part));
                bytes += part.length();
            }
        }
        this.memory = memory;
        this.fromBucket = fromBucket;
        this.onClosed = onClosed;
        this.length = bytes;
    }

    /// @param task runs on any thread when a piece is here that was not
    void whenReadAgain(Runnable task) {
        resume = task;
    }

    /// The client takes no more for now, and others may need the memory. What it needs last is let
    /// go of first.
    void park() {
        long left = length - sent;
        // Bytes of the bucket are slices of large arrays, and are kept without a copy.
        if (!fromBucket && (briefBytes > 0 || memory.beginBrief(left))) {
            briefBytes = Math.max(briefBytes, left);
            return;
        }
        for (Iterator<Unsent> last = rest.descendingIterator(); last.hasNext(); ) {
            Unsent unsent = last.next();
            if (unsent.buffers != null) {
                memory.keep(unsent.part, ofItsOwn(unsent.buffers));
                unsent.buffers = null;
            }
        }
    }

    /// Small buffers may be slices of large ones that nobody else needs any more.
    private static ByteBuffer ofItsOwn(List<ByteBuffer> buffers) {
        return buffers.size() == 1 && buffers.getFirst().hasArray()
                ? buffers.getFirst()
                : Batches.joined(buffers);
    }

    @Override
    public boolean isEndOfInput() {
        return rest.isEmpty();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            memory.endBrief(briefBytes);
            rest.forEach(unsent -> memory.drop(unsent.part));
            onClosed.run();
        }
    }

    @Override
    @Deprecated
    @SuppressWarnings("InlineMeSuggester") // Netty asks for it
    public @Nullable ByteBuf readChunk(ChannelHandlerContext context) {
        return readChunk(context.alloc());
    }

    /// @return null when it has to be read again first
    @Override
    public @Nullable ByteBuf readChunk(ByteBufAllocator allocator) {
        if (rest.isEmpty()) {
            return null;
        }
        List<ByteBuffer> buffers = buffers();
        if (buffers.isEmpty()) {
            buffers = readAgain();
        }
        if (buffers.isEmpty()) {
            return null;
        }
        int size = (int) Math.min(PIECE_BYTES, length - sent);
        ByteBuf piece = allocator.ioBuffer(size, size);
        while (piece.isWritable() && !buffers.isEmpty()) {
            copy(buffers, piece);
            buffers = buffers();
        }
        long before = sent;
        sent += piece.readableBytes();
        if (fromBucket && sent / TURN_BYTES > before / TURN_BYTES) {
            letOthersRun();
        }
        return piece;
    }

    @SuppressWarnings("ThreadPriorityCheck") // only their speed relies on it
    private static void letOthersRun() {
        Thread.yield();
    }

    /// Of the first part that is left; none when there is none, or when it must be read again.
    private List<ByteBuffer> buffers() {
        Unsent first = rest.peekFirst();
        if (first == null) {
            return List.of();
        } else if (first.buffers != null) {
            return first.buffers;
        }
        ByteBuffer parked = memory.get(first.part);
        return parked == null ? List.of() : List.of(parked);
    }

    /// Copies what there is room for of the first part, and drops that behind its end.
    private void copy(List<ByteBuffer> buffers, ByteBuf piece) {
        int skipped = sentOfPart;
        for (ByteBuffer buffer : buffers) {
            int from = Math.min(skipped, buffer.remaining());
            skipped -= from;
            int size = Math.min(buffer.remaining() - from, piece.writableBytes());
            piece.writeBytes(buffer.slice(buffer.position() + from, size));
            sentOfPart += size;
        }
        Part part = rest.getFirst().part;
        if (sentOfPart >= part.length) {
            rest.removeFirst();
            memory.drop(part);
            sentOfPart = 0;
        }
    }

    /// @return none as long as they are not here
    private List<ByteBuffer> readAgain() {
        if (reading == null) {
            reading = rest.getFirst().again.get();
            if (!reading.isDone()) {
                CompletableFuture<ByteBuffer> _ = reading.whenComplete((_, _) -> resume.run());
            }
        }
        if (!reading.isDone()) {
            return List.of();
        }
        ByteBuffer bytes = reading.join();
        reading = null;
        int length = rest.getFirst().part.length;
        if (bytes.remaining() < length) {
            throw new IllegalStateException(
                    "records changed: length=" + bytes.remaining() + ", before=" + length);
        }
        memory.keep(rest.getFirst().part, bytes);
        return List.of(bytes);
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public long progress() {
        return sent;
    }
}
