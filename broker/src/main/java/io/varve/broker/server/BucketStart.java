// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.archiver.StoreVerification;
import io.varve.broker.cluster.BrokerStartException;
import io.varve.broker.cluster.BucketChange;
import io.varve.broker.cluster.BucketProtection;
import io.varve.broker.cluster.ClusterOpening;
import io.varve.broker.cluster.ClusterOpening.BrokerPlace;
import io.varve.broker.cluster.ClusterOpening.Opened;
import io.varve.broker.cluster.DataDirectory;
import io.varve.broker.cluster.RunningCluster;
import io.varve.broker.cluster.SeedSearch;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.metrics.BucketMetrics;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.encryption.BrokerEncryption;
import io.varve.manifest.generation.NestedClusters;
import io.varve.manifest.generation.NestedClusters.Neighbour;
import io.varve.objectstore.BucketUrlException;
import io.varve.objectstore.CostEstimate;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.ProbeResult;
import io.varve.objectstore.RequestListener;
import io.varve.objectstore.StoreAccess;
import io.varve.objectstore.StoreLimits;
import io.varve.objectstore.StoreOperation;
import io.varve.objectstore.StorePrices;
import io.varve.objectstore.StoreProbe;
import io.varve.objectstore.encrypted.LateObjectStore;
import io.varve.objectstore.governed.GovernedBucket;
import io.varve.objectstore.governed.GovernorLimits;
import io.varve.objectstore.governed.Priority;
import io.varve.objectstore.governed.StoreGovernor;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The bucket at start: opened, tried, and asked whose it is.
///
/// @param verification who checks uploads to it, until the next start
/// @param stored the same bucket without its decryption
record BucketStart(
        GovernedBucket store,
        GovernedBucket stored,
        Opened opened,
        StoreVerification verification,
        BrokerEncryption encryption,
        BucketProtection protection) {
    private static final Logger LOG = LoggerFactory.getLogger(BucketStart.class);
    private static final int PROBE_NAME_BYTES = 8;

    /// @param config its URL and settings
    /// @param around put around the store
    /// @param metrics told of every request
    /// @param running what a broker with an empty directory may join, and must not found beside
    /// @throws BrokerStartException the bucket cannot be used, is not safe to write to, or is not
    ///   this broker's
    static BucketStart of(
            BrokerConfig.Archive config,
            UnaryOperator<ObjectStore> around,
            BucketMetrics metrics,
            DataDirectory directory,
            BrokerPlace place,
            SeedSearch seeds,
            RunningCluster running,
            BucketChange change,
            InstantSource clock)
            throws BrokerStartException {
        BrokerEncryption encryption =
                new BrokerEncryption(
                        config.bucketSettings().encryptionKeyFile(), new SecureRandom(), clock);
        FirstAnswer answer = new FirstAnswer(clock);
        StoreGovernor governor =
                new StoreGovernor(
                        GovernorLimits.of(config.bucketUrl(), config.bucketSettings().rates()),
                        System::nanoTime);
        ObjectStore stored = open(config, metrics.and(governor).and(answer), directory, running);
        ObjectStore surrounded = around.apply(stored);
        var undecrypted = new GovernedBucket(surrounded, governor, metrics.meter());
        GovernedBucket bucket =
                new GovernedBucket(
                        new LateObjectStore(surrounded, encryption), governor, metrics.meter());
        UnaryOperator<ObjectStore> asked =
                directory.identity().isPresent() && answer.isOverdue()
                        ? BucketStart::notAskedAgain
                        : UnaryOperator.identity();
        ObjectStore store = asked.apply(bucket.as(Priority.READ));
        try {
            SecureRandom random = new SecureRandom();
            boolean verified =
                    probe(
                            store,
                            asked.apply(undecrypted.as(Priority.READ)),
                            change,
                            directory.identity().isPresent(),
                            running,
                            random,
                            clock);
            Opened opened =
                    new ClusterOpening(directory, store, place, seeds, random, clock).open();
            return new BucketStart(
                    bucket,
                    undecrypted,
                    opened,
                    StoreVerification.ofProbe(verified),
                    encryption,
                    new BucketProtection(
                            stored,
                            ObjectStores.locksOf(stored),
                            governor,
                            probeFolder(random) + "rights",
                            clock));
        } catch (CorruptObjectException e) {
            bucket.close();
            throw new BrokerStartException(
                    "bucket is damaged: archive.bucket="
                            + store.url()
                            + ", error="
                            + e.getMessage()
                            + "; run `varve bucket repair`, or restore that object from the store's own versions or a backup",
                    e);
        } catch (BrokerStartException e) {
            bucket.close();
            throw e;
        }
    }

    /// Notices whether the store says anything while it is opened. Thread-safe.
    private static final class FirstAnswer implements RequestListener {
        private final InstantSource clock;
        private final Instant due;
        private volatile boolean came;

        FirstAnswer(InstantSource clock) {
            this.clock = clock;
            this.due = clock.instant().plus(StoreLimits.DEFAULT.attempt());
        }

        @Override
        public void answered(StoreOperation operation, int status, long elapsedNs) {
            if (status != 0) {
                came = true;
            }
        }

        boolean isOverdue() {
            return !came && !clock.instant().isBefore(due);
        }
    }

    /// For the rest of the start: each further question to a silent store would take a minute.
    private static ObjectStore notAskedAgain(ObjectStore silent) {
        return new LateObjectStore(
                silent,
                _ -> {
                    throw new ObjectStoreException.Transient("no answer when it was opened", null);
                });
    }

    /// Shows who waits for the bucket, and what it costs.
    ///
    /// @param storedBytes what this broker knows to be in it
    void showOn(
            BucketMetrics metrics,
            BrokerConfig.Archive config,
            LongSupplier storedBytes,
            InstantSource clock) {
        metrics.governor(store.governor());
        metrics.encryption(encryption);
        metrics.locks(protection::lastPass, clock);
        StorePrices prices =
                StorePrices.ofBucket(config.bucketUrl(), config.bucketSettings().prices());
        metrics.costs(
                new CostEstimate(prices, store.meter()::snapshot, clock.millis()),
                storedBytes,
                clock::millis);
    }

    /// Makes the directory of a `file:` bucket at the first start of a cluster only: later one that
    /// is missing is not mounted.
    private static ObjectStore open(
            BrokerConfig.Archive config,
            RequestListener requests,
            DataDirectory directory,
            RunningCluster running)
            throws BrokerStartException {
        boolean known = directory.identity().isPresent();
        String url = config.bucketUrl();

        try {
            StoreAccess first = StoreAccess.of(config.bucketSettings(), requests);
            StoreAccess access = known ? first.again() : first;
            return known || running.exists()
                    ? ObjectStores.openExisting(url, access)
                    : ObjectStores.open(url, access);
        } catch (BucketUrlException e) {
            throw new BrokerStartException("archive.bucket: " + e.getMessage(), e);
        } catch (ObjectStoreException.NotFound e) {
            if (running.exists()) {
                throw running.withoutBucket(url, e);
            }
            throw new BrokerStartException(
                    (known ? "bucket of this data directory is gone" : "there is no such bucket")
                            + ": archive.bucket="
                            + url
                            + ", log.dirs="
                            + directory.root()
                            + ", error="
                            + e.getMessage()
                            + (url.startsWith("file:") ? "; is its disk mounted?" : ""),
                    e);
        } catch (ObjectStoreException e) {
            throw new BrokerStartException(
                    "cannot open the bucket: archive.bucket=" + url + ", error=" + e.getMessage(),
                    e);
        }
    }

    private static String probeFolder(SecureRandom random) {
        byte[] name = new byte[PROBE_NAME_BYTES];
        random.nextBytes(name);
        return "probe/" + HexFormat.of().formatHex(name) + "/";
    }

    /// Before anything is written.
    private static void refuseNested(ObjectStore store)
            throws ObjectStoreException, BrokerStartException {
        Optional<Neighbour> neighbour = NestedClusters.find(store);
        if (neighbour.isPresent()) {
            throw new BrokerStartException(
                    "bucket is shared with another cluster: archive.bucket="
                            + store.url()
                            + ": "
                            + neighbour.get().text());
        }
    }

    /// A store that breaks its promises is refused by name; one that is away is not, when the
    /// directory knows its cluster.
    ///
    /// @return whether the store was seen to verify uploads
    private static boolean probe(
            ObjectStore store,
            ObjectStore stored,
            BucketChange change,
            boolean known,
            RunningCluster running,
            SecureRandom random,
            InstantSource clock)
            throws BrokerStartException {

        try {
            refuseNested(store);
            change.check(stored, running);
            running.requireBucket(store);
            ProbeResult result = StoreProbe.persist(store, probeFolder(random), clock);
            result.requirePassed();
            result.remarks()
                    .forEach(remark -> LOG.warn("bucket={}, note: {}", store.url(), remark));
            result.traits()
                    .unseen()
                    .ifPresent(unseen -> LOG.info("bucket={}, note: {}", store.url(), unseen));
            if (result.verifiesUploads()) {
                LOG.info(
                        "the store verifies uploads, objects are not read back: bucket={}",
                        store.url());
            }
            return result.verifiesUploads();
        } catch (ObjectStoreException.Transient e) {
            if (!known) {
                throw new BrokerStartException(
                        "bucket does not answer: archive.bucket="
                                + store.url()
                                + ", error="
                                + e.getMessage(),
                        e);
            }
            LOG.warn(
                    "bucket does not answer, so it was not checked, and objects are read back until the next start: error={}",
                    e.getMessage());
            return false;
        } catch (ObjectStoreException e) {
            throw new BrokerStartException(
                    "bucket is not fit to be written to: archive.bucket="
                            + store.url()
                            + ", "
                            + e.getMessage(),
                    e);
        }
    }
}
