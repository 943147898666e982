// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import io.varve.objectstore.azure.AzureAddress;
import io.varve.objectstore.azure.AzureObjectStore;
import io.varve.objectstore.file.FileObjectStore;
import io.varve.objectstore.gcs.GcsAddress;
import io.varve.objectstore.gcs.GcsObjectStore;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.objectstore.s3.S3Address;
import io.varve.objectstore.s3.S3ObjectStore;
import io.varve.objectstore.versions.AsOf;
import io.varve.objectstore.versions.AsOfObjectStore;
import io.varve.objectstore.versions.VersionHistory;
import io.varve.objectstore.versions.VersionLocks;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/// Opens the bucket that a URL names: `file:///dir`, `s3://bucket/prefix`,
/// `azure://container/prefix`, `gs://bucket/prefix`, and for tests `mem:`, `mem:name` or
/// `mem:name/prefix`. The URL may name a prefix inside a bucket; keys are then relative to it.
/// [#openExisting] also takes `as-of=TIME`, which shows a versioned bucket as it was then.
/// Thread-safe.
public final class ObjectStores {
    /// Most named buckets in memory; they live as long as the process.
    static final int NAMED_MEMORY_STORES_MAX = 10_000;

    private static final ReentrantLock NAMED_LOCK = new ReentrantLock();
    private static final Map<String, MemoryObjectStore> NAMED = new HashMap<>();

    private ObjectStores() {}

    /// Opens a bucket; makes a missing directory. A bucket of a service is never made here.
    ///
    /// @throws BucketUrlException the URL cannot be used: it says what is wrong and what to do,
    ///   never a credential
    /// @throws ObjectStoreException the bucket cannot be opened
    public static ObjectStore open(String url) throws ObjectStoreException {
        return open(url, StoreAccess.of(BucketSettings.NONE, RequestListener.NONE));
    }

    /// The same, with settings.
    public static ObjectStore open(String url, StoreAccess access) throws ObjectStoreException {
        checkUrl(url);
        return BucketUrl.parse(url) instanceof BucketUrl.OfDirectory(var directory)
                ? told(FileObjectStore.openOrCreate(directory, InstantSource.system()), access)
                : openExisting(url, access);
    }

    /// The directory of a `file:` bucket; empty for other stores.
    public static Optional<Path> directoryOf(String url) {
        return BucketUrl.parse(url) instanceof BucketUrl.OfDirectory(var directory)
                ? Optional.of(directory)
                : Optional.empty();
    }

    /// Opens a bucket that must be there, for whoever wants to read: a mistyped directory is an
    /// error, not a new bucket.
    ///
    /// @throws BucketUrlException as in [#open]
    /// @throws ObjectStoreException.NotFound there is no such directory or bucket
    public static ObjectStore openExisting(String url) throws ObjectStoreException {
        return openExisting(url, StoreAccess.of(BucketSettings.NONE, RequestListener.NONE));
    }

    /// The same, with settings.
    public static ObjectStore openExisting(String url, StoreAccess access)
            throws ObjectStoreException {
        return switch (BucketUrl.parse(url)) {
            case BucketUrl.OfDirectory(var directory) ->
                    told(FileObjectStore.open(directory, InstantSource.system()), access);
            case BucketUrl.OfMemory memory -> told(openMemory(memory), access);
            case BucketUrl.OfS3(var address) -> openS3(address, access);
            case BucketUrl.OfAzure(var address) -> openAzure(address, access);
            case BucketUrl.OfGcs(var address) -> openGcs(address, access);
        };
    }

    /// As [#openExisting], for a caller that must leave no trace: nothing is written, not even the
    /// temporary files of a directory.
    public static UnwritableObjectStore openUnwritable(String url, StoreAccess access)
            throws ObjectStoreException {
        InstantSource clock = InstantSource.system();
        Optional<Path> directory = directoryOf(url);
        return new UnwritableObjectStore(
                directory.isPresent()
                        ? told(FileObjectStore.openUntouched(directory.get(), clock), access)
                        : openExisting(url, access),
                clock);
    }

    /// Checks the URL of a bucket that is to be written to, without opening anything.
    ///
    /// @throws BucketUrlException as in [#open]
    public static void checkUrl(String url) {
        BucketUrl.parse(url)
                .atService()
                .flatMap(location -> location.text(AsOf.PARAMETER))
                .ifPresent(time -> {
                    throw new BucketUrlException(AsOf.READ_ONLY, "as-of=" + time, AsOf.COPY_FIRST);
                });
    }

    /// Whether two URLs name the same objects, or one lies inside the other, at whatever time. Two
    /// addresses of one server are not recognised.
    public static boolean overlap(String url, String otherUrl) {
        String place = BucketUrl.parse(url).place();
        String other = BucketUrl.parse(otherUrl).place();
        return place.startsWith(other) || other.startsWith(place);
    }

    /// The versioning and locks of a bucket at present; empty for stores that have none. They are
    /// no part of [ObjectStore], so that a store that is wrapped for reading only cannot reach
    /// them.
    ///
    /// @param opened as this class gave it
    public static Optional<VersionLocks> locksOf(ObjectStore opened) {
        return switch (opened) {
            case PrefixedObjectStore part -> locksOf(part.bucket());
            case S3ObjectStore s3 -> Optional.of(s3.locks());
            case AzureObjectStore azure -> Optional.of(azure.locks());
            case GcsObjectStore gcs -> Optional.of(gcs.locks());
            default -> Optional.empty();
        };
    }

    private static ObjectStore openMemory(BucketUrl.OfMemory url) {
        MemoryObjectStore bucket =
                url.name().isEmpty()
                        ? new MemoryObjectStore(InstantSource.system())
                        : named(url.name());
        return below(bucket, url.prefix(), bucket.url() + "/" + url.prefix());
    }

    private static ObjectStore openS3(S3Address address, StoreAccess access)
            throws ObjectStoreException {
        Optional<AsOf> asOf = asOf(address.location());
        S3ObjectStore bucket = S3ObjectStore.open(address, access);
        return shown(bucket, bucket.history(), bucket.locks(), address.prefix(), asOf);
    }

    /// Calls of what has no network stand for requests.
    private static ObjectStore told(ObjectStore store, StoreAccess access) {
        return new CountingObjectStore(store, access.requests());
    }

    private static ObjectStore openAzure(AzureAddress address, StoreAccess access)
            throws ObjectStoreException {
        Optional<AsOf> asOf = asOf(address.location());
        AzureObjectStore bucket = AzureObjectStore.open(address, access);
        return shown(bucket, bucket.history(), bucket.locks(), address.prefix(), asOf);
    }

    private static ObjectStore openGcs(GcsAddress address, StoreAccess access)
            throws ObjectStoreException {
        Optional<AsOf> asOf = asOf(address.location());
        GcsObjectStore bucket = GcsObjectStore.open(address, access);
        return shown(bucket, bucket.history(), bucket.locks(), address.prefix(), asOf);
    }

    private static Optional<AsOf> asOf(ServiceUrl location) {
        return location.text(AsOf.PARAMETER)
                .map(text -> new AsOf(text, InstantSource.system(), ZoneId.systemDefault()));
    }

    /// The part of a bucket that a URL names, at the time that it names.
    private static ObjectStore shown(
            ObjectStore bucket,
            VersionHistory history,
            VersionLocks locks,
            String prefix,
            Optional<AsOf> asOf)
            throws ObjectStoreException {
        try {
            ObjectStore then =
                    asOf.isEmpty()
                            ? bucket
                            : new AsOfObjectStore(
                                    bucket, history, locks.rules(), prefix, asOf.get());
            return below(then, prefix, then.url());
        } catch (ObjectStoreException e) {
            bucket.close();
            throw e;
        }
    }

    private static ObjectStore below(ObjectStore bucket, String prefix, String url) {
        return prefix.isEmpty() ? bucket : new PrefixedObjectStore(bucket, prefix, url);
    }

    private static MemoryObjectStore named(String name) {
        NAMED_LOCK.lock();
        try {
            if (NAMED.size() >= NAMED_MEMORY_STORES_MAX && !NAMED.containsKey(name)) {
                throw new IllegalStateException(
                        "too many buckets in memory: limit=" + NAMED_MEMORY_STORES_MAX);
            }
            return NAMED.computeIfAbsent(
                    name, key -> new MemoryObjectStore(key, InstantSource.system()));
        } finally {
            NAMED_LOCK.unlock();
        }
    }
}
