// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.retired.KeyHashes;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Copies single objects between two buckets. Each is checked before its put, and read back after
/// it. Thread-safe.
final class ObjectCopier {
    /// Of one read. Larger objects go through a file.
    private static final int CHUNK_BYTES = 4 << 20;

    /// The most that one object takes: a chunk, and a piece that is checked, also decrypted.
    private static final int OBJECT_MIB_MAX = 24;

    private static final int LARGE_AT_ONCE_MAX = 8;

    private final Semaphore mebibytes;
    private final CopySource source;
    private final ObjectStore to;
    private final CopyOptions options;
    private final Gate gate;

    private record Sum(long bytes, int crc32c) {}

    private record Fetched(ObjectBody body, DraftStore.Content content) {}

    /// Fails when the target is no longer this process's to write to.
    interface Gate {
        void pass() throws ObjectStoreException;
    }

    /// What the target has under a key.
    enum There {
        NOTHING,
        /// A document that may change, or a put that was never read back.
        REPLACEABLE,
        /// It stays unless it is damaged: an intruder may have overwritten the source's.
        FINAL
    }

    /// @param key as it is stored
    record Job(String key, long bytes, There there) {}

    /// @param problem why the target lacks the source's bytes, or has damaged ones
    record Done(Job job, boolean put, boolean vanished, Optional<String> problem) {}

    ObjectCopier(CopySource source, ObjectStore to, CopyOptions options, Gate gate) {
        this.source = source;
        this.to = to;
        this.options = options;
        this.gate = gate;
        this.mebibytes =
                new Semaphore(
                        Math.clamp(
                                options.heapBytes() >> 20,
                                OBJECT_MIB_MAX,
                                LARGE_AT_ONCE_MAX * OBJECT_MIB_MAX),
                        true);
    }

    Done copy(Job job) throws ObjectStoreException {
        int permits =
                job.bytes() > CHUNK_BYTES ? OBJECT_MIB_MAX : 1 + (int) ((3 * job.bytes()) >> 20);
        Path file =
                options.temporary()
                        .resolve("object-" + HexFormat.of().toHexDigits(KeyHashes.hash(job.key())));
        mebibytes.acquireUninterruptibly(permits);
        try (Closeable _ = () -> Files.deleteIfExists(file)) {
            options.await(Duration.ZERO);
            Optional<Fetched> fetched = fetch(job.key(), file);
            return fetched.isEmpty()
                    ? new Done(job, false, true, Optional.empty())
                    : put(job, fetched.get());
        } catch (ObjectStoreException e) {
            throw e;
        } catch (IOException e) {
            throw new ObjectStoreException.Denied(
                    "cannot write a temporary file: file=" + file + ", error=" + e, e);
        } finally {
            mebibytes.release(permits);
        }
    }

    private Done put(Job job, Fetched fetched) throws IOException {
        String key = job.key();
        ObjectBody body = fetched.body();
        Sum sum = new Sum(body.bytes(), body.crc32c());
        boolean isNew = job.there() == There.NOTHING;
        if (!isNew && readBack(key).equals(sum)) {
            return new Done(job, false, false, Optional.empty());
        }
        Optional<String> damage =
                source.damageOf(new DraftStore(to, _ -> false, Map.of(key, fetched.content())), key)
                        .map(fact -> "damaged at the source: " + fact);
        if (damage.isPresent() && !(isNew && options.acceptLoss())) {
            return new Done(job, false, false, damage);
        }
        if (job.there() == There.FINAL && source.damageOf(to, key).isEmpty()) {
            // An encrypted object has other bytes each time that it is renewed.
            boolean renewed = source.encrypted() && readBack(key).bytes() == sum.bytes();
            return new Done(
                    job,
                    false,
                    false,
                    renewed
                            ? Optional.empty()
                            : Optional.of(
                                    "changed at the source, and the copy keeps the earlier bytes: key="
                                            + key));
        }
        boolean bulk = BucketEncryption.nameOfStored(key) instanceof ObjectName.Segment;
        put(key, bulk ? body.asBulk() : body, isNew ? PutMode.IF_ABSENT : PutMode.OVERWRITE);
        return new Done(job, true, false, damage);
    }

    /// Puts bytes, and reads them back.
    void put(String key, ObjectBody body, PutMode mode) throws ObjectStoreException {
        gate.pass();
        try {
            to.put(key, body, mode);
        } catch (ObjectStoreException.AlreadyExists _) {
            gate.pass(); // an earlier copier's last put, unless a restore has begun
        }
        if (!readBack(key).equals(new Sum(body.bytes(), body.crc32c()))) {
            throw new ObjectStoreException.Denied(
                    "the target returns other bytes than were put: key=" + key, null);
        }
    }

    /// Empty when the source has it no more.
    private Optional<Fetched> fetch(String key, Path file) throws IOException {
        ObjectStore from = source.stored();
        try {
            ObjectSlice first = from.get(key, ByteRange.span(0, CHUNK_BYTES));
            if (first.bytes().remaining() == first.objectBytes()) {
                return Optional.of(
                        new Fetched(
                                ObjectBody.of(List.of(first.bytes())),
                                DraftStore.Content.of(key, first.bytes())));
            }
            try (FileChannel out =
                    FileChannel.open(
                            file,
                            StandardOpenOption.CREATE,
                            StandardOpenOption.TRUNCATE_EXISTING,
                            StandardOpenOption.WRITE)) {
                Sum sum = read(from, key, first, out);
                return Optional.of(
                        new Fetched(
                                ObjectBody.ofStoredFile(file, sum.bytes(), sum.crc32c()),
                                DraftStore.Content.of(key, file)));
            }
        } catch (ObjectStoreException.NotFound e) {
            if (from.past().isPresent()) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Sum readBack(String key) throws ObjectStoreException {
        try {
            return read(to, key, to.get(key, ByteRange.span(0, CHUNK_BYTES)), null);
        } catch (ObjectStoreException.NotFound e) {
            throw new ObjectStoreException.Denied(
                    "an object of the copy is gone from the target: key=" + key, e);
        } catch (ObjectStoreException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(e); // no file is written
        }
    }

    /// Reads on from an object's first chunk.
    private static Sum read(
            ObjectStore store, String key, ObjectSlice first, @Nullable FileChannel out)
            throws IOException {
        CRC32C crc = new CRC32C();
        ObjectSlice chunk = first;
        long position = 0;
        while (true) {
            if (chunk.objectBytes() != first.objectBytes()
                    || (position < first.objectBytes() && !chunk.bytes().hasRemaining())) {
                throw new ObjectStoreException.Transient(
                        "object changed while it was read: key=" + key, null);
            }
            position += chunk.bytes().remaining();
            crc.update(chunk.bytes().duplicate());
            while (out != null && chunk.bytes().hasRemaining()) {
                out.write(chunk.bytes());
            }
            if (position >= first.objectBytes()) {
                return new Sum(position, (int) crc.getValue());
            }
            chunk = store.get(key, ByteRange.span(position, CHUNK_BYTES));
        }
    }
}
