// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.DefaultFileRegion;
import io.varve.broker.memory.HeapCost;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.RecordsSend;

/// Record batches on their way to a client, as parts that go out one after the other: slices of
/// files, sent by the kernel, and buffers, which may have to give way to memory that others need
/// (see [UnsentMemory]). A hook runs once when no part is read any more, whether the bytes were
/// sent or not.
///
/// A connection that gets some from the bucket changes its event loop, see [ColdLoops].
///
/// Whoever makes one hands it to a response, or calls [#release()]. Thread-safe.
public final class OutgoingRecords implements BaseRecords {
    /// A piece of the bytes.
    public sealed interface Part {
        int length();
    }

    /// Bytes in memory. Nobody writes to them any more.
    ///
    /// @param again reads all of them once more, for one who let go of them; holds on to none
    public record BufferPart(
            List<ByteBuffer> buffers, int length, Supplier<CompletableFuture<ByteBuffer>> again)
            implements Part {
        public BufferPart(List<ByteBuffer> buffers, Supplier<CompletableFuture<ByteBuffer>> again) {
            this(buffers, buffers.stream().mapToInt(ByteBuffer::remaining).sum(), again);
        }
    }

    /// Bytes of a file. The channel is shared: it is never closed here, and the hook tells when it
    /// is no longer used.
    public record FilePart(FileChannel channel, long position, int length) implements Part {
        public FilePart {
            if (position < 0 || length < 0) {
                throw new IllegalArgumentException(
                        "bad file part: position=" + position + ", length=" + length);
            }
        }
    }

    private final List<Part> parts;
    private final int sizeBytes;
    private final boolean fromBucket;
    private final UnsentMemory memory;
    private final Use use;
    private final AtomicBoolean taken = new AtomicBoolean();
    private volatile Runnable onTaken = () -> {};

    /// Counts who still reads parts: at first the owner of the records. Knows none of the parts, so
    /// that one which is sent late does not hold on to the bytes of all.
    private static final class Use {
        private final AtomicInteger readers = new AtomicInteger(1);
        private final Runnable onReleased;
        private volatile Runnable afterwards = () -> {};

        Use(Runnable onReleased) {
            this.onReleased = onReleased;
        }

        Use begin() {
            readers.incrementAndGet();
            return this;
        }

        void end() {
            if (readers.decrementAndGet() == 0) {
                onReleased.run();
                afterwards.run();
            }
        }
    }

    /// @param memory for buffers that the client has not taken
    public OutgoingRecords(List<? extends Part> parts, Runnable onReleased, UnsentMemory memory) {
        this(parts, onReleased, memory, false);
    }

    private OutgoingRecords(
            List<? extends Part> parts,
            Runnable onReleased,
            UnsentMemory memory,
            boolean fromBucket) {
        this.parts = List.copyOf(parts);
        this.fromBucket = fromBucket;
        this.memory = memory;
        this.use = new Use(onReleased);
        long bytes = 0;
        for (Part part : parts) {
            bytes += part.length();
        }
        this.sizeBytes = Math.toIntExact(bytes);
    }

    /// Bytes that came from the bucket, with no hook.
    public static OutgoingRecords fromBucket(List<BufferPart> parts, UnsentMemory memory) {
        return new OutgoingRecords(parts, () -> {}, memory, true);
    }

    /// Runs this once when they are written to the connection or given up. For one caller, before
    /// either.
    public OutgoingRecords whenTaken(Runnable hook) {
        onTaken = hook;
        return this;
    }

    /// Runs this once when no part is read any more. For one caller, before they are sent or
    /// released.
    public OutgoingRecords whenReleased(Runnable hook) {
        use.afterwards = hook;
        return this;
    }

    /// Bytes of the heap that its buffers keep reachable.
    public long heldBytes() {
        IdentityHashMap<Object, Long> arrays = new IdentityHashMap<>();
        for (Part part : parts) {
            if (part instanceof BufferPart inMemory) {
                inMemory.buffers()
                        .forEach(each ->
                                arrays.put(HeapCost.storage(each), HeapCost.ofHolding(each)));
            }
        }
        return arrays.values().stream().mapToLong(Long::longValue).sum();
    }

    boolean isFromBucket() {
        return fromBucket;
    }

    @Override
    public int sizeInBytes() {
        return sizeBytes;
    }

    public List<Part> parts() {
        return parts;
    }

    /// Gives up records that will not be sent. Does nothing when they were sent or released before.
    public void release() {
        if (taken.compareAndSet(false, true)) {
            onTaken.run();
            use.end();
        }
    }

    /// Not used: Kafka's own network layer would call it.
    @Override
    public RecordsSend<? extends BaseRecords> toSend() {
        throw new UnsupportedOperationException("records are sent by Netty");
    }

    /// The parts as Netty's objects, each with one reference that the caller gives up; works once.
    List<Object> takePieces() {
        if (!taken.compareAndSet(false, true)) {
            throw new IllegalStateException(
                    "records were sent or released before: size=" + sizeBytes);
        }
        onTaken.run();
        List<Object> pieces = new ArrayList<>(parts.size());
        List<BufferPart> buffers = new ArrayList<>();
        for (Part part : parts) {
            switch (part) {
                case BufferPart buffer -> buffers.add(buffer);
                case FilePart file when file.length() > 0 -> {
                    takeBuffers(buffers, pieces);
                    pieces.add(new SharedFileRegion(file, use.begin()));
                }
                case FilePart _ -> {}
            }
        }
        takeBuffers(buffers, pieces);
        use.end();
        return pieces;
    }

    private void takeBuffers(List<BufferPart> buffers, List<Object> pieces) {
        if (!buffers.isEmpty()) {
            pieces.add(new BufferedRecords(buffers, memory, fromBucket, use.begin()::end));
            buffers.clear();
        }
    }

    /// Netty's region closes its channel when released; this one leaves it open, because all
    /// readers of a file share it. Still a [DefaultFileRegion], which is what the native transport
    /// sends with sendfile.
    static final class SharedFileRegion extends DefaultFileRegion {
        private final FileChannel channel;
        private final Use use;

        private SharedFileRegion(FilePart part, Use use) {
            super(part.channel(), part.position(), part.length());
            this.channel = part.channel();
            this.use = use;
        }

        /// Reads what there is room for, from an offset within the region on.
        ///
        /// @return the number of bytes, or -1 behind the file's end
        int read(ByteBuf into, long offset) throws IOException {
            return into.writeBytes(channel, position() + offset, into.writableBytes());
        }

        @Override
        protected void deallocate() {
            use.end();
        }
    }
}
