// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.encryption;

import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.DeleteResult;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;

/// Encrypts the objects that are in a bucket from before it was switched, also while brokers work
/// with it: puts each among the encrypted ones, reads it back, and deletes the plain one. May be
/// interrupted anywhere and run again. Owner: one thread.
public final class OlderObjects {
    private static final int PAGE_KEYS = 1_000;

    /// Objects on their way at once; each may take a temporary file.
    private static final int AT_ONCE = 8;

    /// Larger ones go through a file.
    private static final int IN_MEMORY_BYTES_MAX = 8 << 20;

    private final ObjectStore bucket;
    private final KeyRing keys;
    private final ObjectStore encrypted;
    private final Path temporary;
    private final AtomicLong objects = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong files = new AtomicLong();

    /// @param bucket as it is stored
    /// @param temporary a directory for the objects on their way
    /// @param random must be hard to guess
    public OlderObjects(ObjectStore bucket, KeyRing keys, Path temporary, RandomGenerator random) {
        this.bucket = bucket;
        this.keys = keys;
        this.encrypted = BucketEncryption.encrypted(bucket, keys, random);
        this.temporary = temporary;
    }

    /// How many were encrypted until now.
    public long objects() {
        return objects.get();
    }

    /// How long they were.
    public long bytes() {
        return bytes.get();
    }

    /// Encrypts all of them. From then on, plain objects are not read any more.
    public void encrypt() throws ObjectStoreException {
        if (!keys.readsOlderObjects()) {
            return;
        }
        BucketEncryption.moveIdentity(bucket, encrypted);
        String after = "";
        List<ObjectInfo> page;
        do {
            page = bucket.list("", after, PAGE_KEYS);
            ParallelReads.map(
                    AT_ONCE,
                    page.stream().filter(OlderObjects::isOurs).toList(),
                    object -> {
                        move(object);
                        return object;
                    });
            if (!page.isEmpty()) {
                String last = page.getLast().key();
                after =
                        last.startsWith(EncryptedObjectStore.FOLDER)
                                ? EncryptedObjectStore.BEHIND_FOLDER
                                : last;
            }
        } while (page.size() == PAGE_KEYS);
        keys.endOlderObjects();
    }

    /// What is nobody's is left alone, as always.
    static boolean isOurs(ObjectInfo object) {
        return switch (BucketKeys.parse(object.key())) {
            case ObjectName.Unknown _, ObjectName.Identity _ -> false;
            default -> true;
        };
    }

    private void move(ObjectInfo object) throws ObjectStoreException {
        String key = object.key();
        boolean ours = put(object);
        long position = 0;
        long length;
        do {
            // Whatever can be read was written whole.
            ObjectSlice slice = encrypted.get(key, ByteRange.span(position, IN_MEMORY_BYTES_MAX));
            position += slice.bytes().remaining();
            length = slice.objectBytes();
        } while (position < length);
        if (ours && bucket.head(key).isEmpty()) {
            // A broker deleted it meanwhile, and did not know of the new one.
            delete(encrypted, key);
            return;
        }
        delete(bucket, key);
        objects.incrementAndGet();
        bytes.addAndGet(object.bytes());
    }

    /// @return false when there is one: from an interrupted run, or a newer one of a broker
    private boolean put(ObjectInfo object) throws ObjectStoreException {
        Path file = temporary.resolve("object-" + files.incrementAndGet());
        try {
            ObjectBody body =
                    object.bytes() <= IN_MEMORY_BYTES_MAX
                            ? ObjectBody.of(WholeObjects.read(bucket, object.key()))
                            : fetch(object, file);
            boolean bulk = BucketKeys.parse(object.key()) instanceof ObjectName.Segment;
            encrypted.put(object.key(), bulk ? body.asBulk() : body, PutMode.IF_ABSENT);
            return true;
        } catch (ObjectStoreException.AlreadyExists e) {
            return false;
        } catch (ObjectStoreException e) {
            throw e;
        } catch (IOException e) {
            throw new ObjectStoreException.Denied(
                    "cannot write a temporary file: file=" + file + ", error=" + e, e);
        } finally {
            discard(file);
        }
    }

    private ObjectBody fetch(ObjectInfo object, Path file) throws IOException {
        CRC32C crc = new CRC32C();
        try (FileChannel out =
                FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            while (out.position() < object.bytes()) {
                ObjectSlice slice =
                        bucket.get(
                                object.key(), ByteRange.span(out.position(), IN_MEMORY_BYTES_MAX));
                crc.update(slice.bytes().duplicate());
                while (slice.bytes().hasRemaining()) {
                    out.write(slice.bytes());
                }
            }
        }
        return ObjectBody.ofFile(file, object.bytes(), (int) crc.getValue());
    }

    private static void discard(Path file) throws ObjectStoreException {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new ObjectStoreException.Denied(
                    "cannot remove a temporary file: file=" + file + ", error=" + e, e);
        }
    }

    private static void delete(ObjectStore from, String key) throws ObjectStoreException {
        if (from.delete(List.of(key)).get(key) instanceof DeleteResult.Failed(var error)) {
            throw error;
        }
    }
}
