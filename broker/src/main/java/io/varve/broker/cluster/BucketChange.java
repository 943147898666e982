// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.log.DurableFile;
import io.varve.manifest.copy.CopyLog;
import io.varve.manifest.copy.CopyState;
import io.varve.manifest.copy.CopyState.Phase;
import io.varve.manifest.key.BucketKeys;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a broker move to a copy of its bucket only if the copy has all that the cluster ever wrote
/// (decision 0074). Local disks have dropped records because the old bucket had them.
///
/// A bucket is known by the time at which it began as a copy, a cluster's first one by 0. The data
/// directory remembers it. Thread-safe.
public final class BucketChange implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BucketChange.class);
    private static final String FILE = "bucket.properties";
    private static final Duration LAST_SIGN_LIMIT = Duration.ofSeconds(2);
    private static final int TRIES_MAX = 20;

    private final DataDirectory directory;
    private final Optional<Used> before;
    private volatile @Nullable Used now;
    private volatile Supplier<OptionalLong> lastSign = OptionalLong::empty;

    /// @param stoppedMs the time in this broker's last sign of life; 0 unless it stopped in order
    private record Used(String url, long sinceMs, long stoppedMs) {}

    public BucketChange(DataDirectory directory) throws BrokerStartException {
        this.directory = directory;
        Path file = directory.root().resolve(FILE);
        try {
            before =
                    directory.served() && Files.exists(file)
                            ? Optional.of(read(file))
                            : Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            throw new BrokerStartException(
                    "cannot read which bucket this broker used: file="
                            + file
                            + ", error="
                            + e
                            + "; make sure that archive.bucket is the cluster's, and delete the file",
                    e);
        }
    }

    private static Used read(Path file) throws IOException {
        Properties all = new Properties();
        all.load(new StringReader(Files.readString(file)));
        return new Used(
                all.getProperty("url", ""),
                Long.parseLong(all.getProperty("since.ms", "")),
                Long.parseLong(all.getProperty("stopped.ms", "")));
    }

    /// Call it before anything is written. Takes a copy over that this broker may move to.
    ///
    /// @param bucket as it is stored
    public void check(ObjectStore bucket, RunningCluster running)
            throws ObjectStoreException, BrokerStartException {
        DirectoryIdentity identity =
                directory.identity().filter(_ -> directory.served()).orElse(null);
        for (int tries = 0; tries < TRIES_MAX; tries++) {
            CopyLog log = CopyLog.of(bucket).orElse(null);
            long sinceMs =
                    log == null ? sinceOfPlain(bucket.url()) : log.state().origin().sinceMs();
            if (identity == null) {
                // It has nothing to lose, and RunningCluster proves that the bucket is the others'.
                now =
                        new Used(
                                bucket.url(),
                                running.answers().stream()
                                        .mapToLong(other -> other.hello().bucketSinceMs())
                                        .reduce(sinceMs, Math::max),
                                0);
                return;
            }
            if (sinceMs < before.map(Used::sinceMs).orElse(0L)) {
                throw new BrokerStartException(
                        "this broker has moved to another bucket, and this one lacks all that came since: archive.bucket="
                                + bucket.url()
                                + "; set archive.bucket="
                                + before.orElseThrow().url());
            }
            boolean moves = log != null && !isOwn(bucket, log.state(), identity);
            if (log != null && moves) {
                requireComplete(bucket.url(), log.state(), identity);
            }
            for (SeedSearch.Neighbour other : running.answers()) {
                if (other.hello().hasOtherBucket(identity.clusterId(), sinceMs)) {
                    throw new BrokerStartException(twoBuckets(other));
                }
            }
            if (log == null || !moves || log.end()) {
                now = new Used(bucket.url(), sinceMs, 0);
                return;
            }
        }
        throw new ObjectStoreException.Denied(
                "the copy keeps changing; stop `varve bucket copy`", null);
    }

    /// A lifecycle rule may have taken the log of a former copy.
    private long sinceOfPlain(String url) {
        return before.filter(used -> used.url().equals(url)).map(Used::sinceMs).orElse(0L);
    }

    private boolean isOwn(ObjectStore bucket, CopyState copy, DirectoryIdentity identity)
            throws ObjectStoreException {
        if (before.isPresent()) {
            return before.get().sinceMs() == copy.origin().sinceMs();
        }
        String sign = BucketKeys.alive(identity.generation(), identity.peerId()); // never copied
        return bucket.head(sign).isPresent()
                || bucket.head(EncryptedObjectStore.OBJECTS + sign).isPresent();
    }

    private void requireComplete(String url, CopyState copy, DirectoryIdentity identity)
            throws BrokerStartException {
        long stoppedMs = before.map(Used::stoppedMs).orElse(0L);
        if (stoppedMs != 0
                && stoppedMs == copy.reached().stopped().getOrDefault(identity.peerId(), 0L)) {
            LOG.info("moving to a copy of the bucket: from={}, to={}", copy.origin().source(), url);
            return;
        }
        String again =
                "`varve bucket copy --from '"
                        + copy.origin().source()
                        + "' --to '"
                        + url
                        + "'` until it says that brokers may start";
        String remedy =
                copy.phase() == Phase.ENDED
                        ? "the copy was taken over without this broker, which can join only with an empty data directory"
                        : (stoppedMs == 0
                                        ? "this broker did not stop in order, so start it with its old bucket first; then "
                                        : "")
                                + "stop all brokers with SIGTERM, and run "
                                + again
                                + ". If the old bucket is lost, restore the copy with `varve recover run --cluster`";
        throw new BrokerStartException(
                "archive.bucket is a copy that may be behind this broker: archive.bucket="
                        + url
                        + ", copiedUntil="
                        + (copy.phase() == Phase.FILLING
                                ? "unfinished"
                                : Instant.ofEpochMilli(copy.reached().untilMs()))
                        + "; "
                        + remedy);
    }

    static String twoBuckets(SeedSearch.Neighbour other) {
        return "a running broker uses another bucket, and one of the two is a copy: broker="
                + other.address()
                + ", its archive.bucket="
                + other.hello().bucket()
                + "; give all brokers the same archive.bucket";
    }

    /// The broker goes on with this bucket, also if it did not answer [#check].
    public void opened(String url) throws BrokerStartException {
        Used used = now;
        if (used == null && before.filter(earlier -> !earlier.url().equals(url)).isPresent()) {
            throw new BrokerStartException(
                    "archive.bucket has changed and does not answer, so it cannot be checked: archive.bucket="
                            + url
                            + ", before="
                            + before.orElseThrow().url()
                            + "; start again when it answers");
        }
        used = used == null ? new Used(url, sinceOfPlain(url), 0) : used;
        now = used;
        try {
            if (!before.equals(Optional.of(used))) {
                write(used);
            }
        } catch (IOException e) {
            forget(e);
        }
    }

    /// A full disk must not keep a broker from starting, but an old time of its stop must not stay.
    private void forget(IOException cause) throws BrokerStartException {
        try {
            Files.deleteIfExists(directory.root().resolve(FILE));
        } catch (IOException e) {
            e.addSuppressed(cause);
            throw new BrokerStartException(
                    "cannot write to the data directory: log.dirs="
                            + directory.root()
                            + ", error="
                            + cause,
                    e);
        }
    }

    private void write(Used used) throws IOException {
        Properties all = new Properties();
        all.setProperty("url", used.url());
        all.setProperty("since.ms", Long.toString(used.sinceMs()));
        all.setProperty("stopped.ms", Long.toString(used.stoppedMs()));
        StringWriter text = new StringWriter();
        all.store(text, "the bucket that this broker used last: do not edit");
        DurableFile.replace(
                directory.root().resolve(FILE),
                directory.root().resolve(FILE + ".new"),
                text.toString().getBytes(StandardCharsets.UTF_8));
    }

    /// Names the bucket among its copies.
    public long sinceMs() {
        return Objects.requireNonNull(now).sinceMs();
    }

    /// @param sign tells the bucket that this broker has stopped, and gives the time that it told
    public void atClose(Supplier<OptionalLong> sign) {
        lastSign = sign;
    }

    /// Call it when the shards are closed.
    @Override
    public void close() throws IOException {
        Used used = now;
        OptionalLong stoppedMs =
                CompletableFuture.supplyAsync(lastSign, Thread::startVirtualThread)
                        .completeOnTimeout(
                                OptionalLong.empty(),
                                LAST_SIGN_LIMIT.toMillis(),
                                TimeUnit.MILLISECONDS)
                        .join();
        if (used != null && stoppedMs.isPresent()) {
            write(new Used(used.url(), used.sinceMs(), stoppedMs.getAsLong()));
        }
    }
}
