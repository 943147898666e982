// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/// The bytes of a put: their length, their CRC32C, and a way to write them out, more than once when
/// a backend retries. Immutable; the buffers given must not change until the put has returned.
public final class ObjectBody {
    private static final int FILE_BLOCK_BYTES = 1 << 20;
    private static final int STREAM_BLOCK_BYTES = 1 << 18;

    private final long bytes;
    private final int crc32c;
    private final int sentCrc32c;
    private final boolean bulk;
    private final Source source;
    private final Opener opener;

    private ObjectBody(long bytes, int crc32c, Source source, Opener opener) {
        this(bytes, crc32c, crc32c, false, source, opener);
        if (bytes < 0 || bytes > ObjectStore.MAX_OBJECT_BYTES) {
            throw new IllegalArgumentException(
                    "bad size for one put: bytes="
                            + bytes
                            + ", limit="
                            + ObjectStore.MAX_OBJECT_BYTES);
        }
    }

    private ObjectBody(
            long bytes, int crc32c, int sentCrc32c, boolean bulk, Source source, Opener opener) {
        this.bytes = bytes;
        this.crc32c = crc32c;
        this.sentCrc32c = sentCrc32c;
        this.bulk = bulk;
        this.source = source;
        this.opener = opener;
    }

    /// A body of buffers, from each buffer's position to its limit. Not copied.
    public static ObjectBody of(List<ByteBuffer> buffers) {
        List<ByteBuffer> parts = buffers.stream().map(ByteBuffer::slice).toList();
        CRC32C crc = new CRC32C();
        parts.forEach(part -> crc.update(part.duplicate()));
        return of(parts, (int) crc.getValue());
    }

    /// As [#of(List)], for whoever knows the CRC32C of all of them together; it is verified while
    /// the bytes leave.
    public static ObjectBody of(List<ByteBuffer> buffers, int crc32c) {
        List<ByteBuffer> parts = buffers.stream().map(ByteBuffer::slice).toList();
        return ofBlocks(
                parts.stream().mapToLong(ByteBuffer::remaining).sum(),
                crc32c,
                () -> BodyBlocks.of(parts));
    }

    /// A body that is read while it leaves.
    ///
    /// @param crc32c of all bytes; verified while they leave
    /// @param blocks gives the bytes from the first one, each time it is asked
    public static ObjectBody ofBlocks(long bytes, int crc32c, Supplier<BodyBlocks> blocks) {
        return new ObjectBody(
                bytes,
                crc32c,
                out -> {
                    BodyBlocks source = blocks.get();
                    for (ByteBuffer block = next(source);
                            block.hasRemaining();
                            block = next(source)) {
                        while (block.hasRemaining()) {
                            out.write(block);
                        }
                    }
                },
                () -> new BlocksInput(blocks.get(), () -> {}));
    }

    private static ByteBuffer next(BodyBlocks source) throws ObjectStoreException {
        try {
            return source.next();
        } catch (IOException e) {
            throw new ObjectStoreException.Denied("cannot read the bytes to store", e);
        }
    }

    /// A body of one array. Not copied.
    public static ObjectBody of(byte[] content) {
        return of(List.of(ByteBuffer.wrap(content)));
    }

    /// The same bytes with a wrong checksum, which only the store can notice: a client that sends
    /// them by [#open] sends them. For finding out whether the store does.
    ObjectBody misdeclared() {
        return new ObjectBody(bytes, ~crc32c, crc32c, bulk, source, opener);
    }

    /// The same bytes, which are much and stay long: they go into the configured storage class.
    /// What is small, read often, or soon deleted costs least in the bucket's own class.
    public ObjectBody asBulk() {
        return new ObjectBody(bytes, crc32c, sentCrc32c, true, source, opener);
    }

    /// What this body becomes on its way to the store, such as its ciphertext. It is treated as
    /// this one is, and may be a little larger than the limit.
    ///
    /// @param newCrc32c of the new bytes
    /// @param stream gives them from the first one, each time it is asked
    public ObjectBody becoming(long newBytes, int newCrc32c, Opener stream) {
        return new ObjectBody(
                newBytes,
                isMisdeclared() ? ~newCrc32c : newCrc32c,
                newCrc32c,
                bulk,
                out -> {
                    try (InputStream in = stream.open()) {
                        byte[] block = new byte[STREAM_BLOCK_BYTES];
                        for (int count = in.read(block); count >= 0; count = in.read(block)) {
                            ByteBuffer read = ByteBuffer.wrap(block, 0, count);
                            while (read.hasRemaining()) {
                                out.write(read);
                            }
                        }
                    }
                },
                stream);
    }

    /// Whether the object belongs into the configured storage class.
    public boolean isBulk() {
        return bulk;
    }

    /// Whether the store is to be told a wrong checksum, whatever its kind.
    public boolean isMisdeclared() {
        return crc32c != sentCrc32c;
    }

    /// The whole of a file, streamed. `crc32c` is what the writer of the file computed; it is
    /// verified again while the bytes leave.
    public static ObjectBody ofFile(Path file, long bytes, int crc32c) {
        return new ObjectBody(
                bytes,
                crc32c,
                out -> {
                    try (FileChannel channel = openSource(file)) {
                        ByteBuffer block =
                                ByteBuffer.allocate(
                                        (int) Math.min(FILE_BLOCK_BYTES, Math.max(1, bytes)));
                        while (readSource(file, channel, block) >= 0) {
                            block.flip();
                            while (block.hasRemaining()) {
                                out.write(block);
                            }
                            block.clear();
                        }
                    }
                },
                () -> openStream(file));
    }

    /// As [#ofFile], for the bytes of another bucket's object: its ciphertext may be a little
    /// larger than the limit.
    public static ObjectBody ofStoredFile(Path file, long bytes, int crc32c) {
        return of(new byte[0]).becoming(bytes, crc32c, () -> openStream(file));
    }

    /// Not a channel's stream: an interrupted reader (a request that runs out of time) must not
    /// take the file for unreadable.
    private static InputStream openStream(Path file) throws ObjectStoreException {
        try {
            return new FileInputStream(file.toFile());
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static FileChannel openSource(Path file) throws ObjectStoreException {
        try {
            return FileChannel.open(file, StandardOpenOption.READ);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static int readSource(Path file, FileChannel channel, ByteBuffer block)
            throws ObjectStoreException {
        try {
            return channel.read(block);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    private static ObjectStoreException unreadable(Path file, IOException cause) {
        return new ObjectStoreException.Denied(
                "cannot read the file to store: file=" + file, cause);
    }

    /// The error of a body whose bytes are not those it declares.
    static ObjectStoreException.Denied differs(long declaredBytes, String found) {
        return new ObjectStoreException.Denied(
                "body does not match its declared size or checksum: declaredBytes="
                        + declaredBytes
                        + ", "
                        + found,
                null);
    }

    static void checkSum(int crc32c, int declaredCrc32c, long declaredBytes)
            throws ObjectStoreException.Denied {
        if (crc32c != declaredCrc32c) {
            throw differs(
                    declaredBytes,
                    String.format(
                            Locale.ROOT,
                            "crc32c=%08x, declaredCrc32c=%08x",
                            crc32c,
                            declaredCrc32c));
        }
    }

    /// Length in bytes.
    public long bytes() {
        return bytes;
    }

    /// CRC32C of all bytes.
    public int crc32c() {
        return crc32c;
    }

    /// Writes all bytes, from the first, and verifies length and CRC32C on the way. May be called
    /// again.
    ///
    /// @throws ObjectStoreException.Denied the bytes are not those that were declared, or the
    ///   source cannot be read
    /// @throws IOException what `out` threw
    public void writeTo(WritableByteChannel out) throws IOException {
        CheckedOutput checked = new CheckedOutput(out, bytes, crc32c);
        source.writeTo(checked);
        checked.checkWhole();
    }

    /// All bytes as a stream, from the first, for whoever pulls. Its last bytes come only when
    /// length and CRC32C of all of them are right: a reader that asks for all of the declared bytes
    /// and has them has the right ones. May be called again. The caller closes it.
    ///
    /// @throws ObjectStoreException.Denied the source cannot be read, or has not the declared
    ///   bytes; reads of the stream throw it too
    public InputStream open() throws ObjectStoreException {
        return CheckedInput.over(opener.open(), bytes, sentCrc32c);
    }

    /// Gives a body's bytes from the first one, each time it is asked. The caller closes them.
    @FunctionalInterface
    public interface Opener {
        InputStream open() throws ObjectStoreException;
    }

    @FunctionalInterface
    private interface Source {
        void writeTo(WritableByteChannel out) throws IOException;
    }
}
