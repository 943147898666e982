// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.generation.BrokerAlive;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.generation.GenerationClaim;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches whether this broker's generation is still the cluster's: says alive, looks for a later
/// generation, and sees that the bucket still says whose it is. Without the bucket nothing can be
/// learnt; the broker goes on (availability by choice, said in the banner). Owner: the thread that
/// calls [#check].
public final class GenerationGuard {
    /// How often a running broker looks (architecture: at least every 10 s).
    public static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    /// How often a running broker says that it lives; a restore waits for three of these.
    static final Duration ALIVE_INTERVAL = Duration.ofSeconds(30);

    /// How often it lists all that was claimed. In between it looks for the next claim alone, which
    /// costs a tenth.
    private static final Duration LISTING_INTERVAL = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(GenerationGuard.class);

    private final ObjectStore store;
    private final String clusterId;
    private final int generation;
    private final Supplier<BrokerAlive> alive;
    private final Consumer<String> fenced;
    private final BucketDocuments documents;
    private final InstantSource clock;
    private Instant aliveDue = Instant.MIN;
    private Instant listingDue = Instant.MIN;

    /// This broker's, or a later one that was withdrawn.
    private int newest;

    private volatile Instant lastSuccess = Instant.EPOCH;
    private volatile long aliveMs;
    private volatile boolean over;
    private @Nullable BrokerAlive said; // under this
    private volatile Optional<String> lastError = Optional.empty();

    /// @param alive what to say, with the time of now
    /// @param copies folder for copies of the bucket's documents, of this broker's own
    /// @param fenced called once, with the reason, when a later generation was found
    public GenerationGuard(
            ObjectStore store,
            String clusterId,
            int generation,
            Supplier<BrokerAlive> alive,
            Path copies,
            Consumer<String> fenced,
            InstantSource clock) {
        this.store = store;
        this.clusterId = clusterId;
        this.generation = generation;
        this.alive = alive;
        this.fenced = fenced;
        this.documents = new BucketDocuments(store, copies);
        this.clock = clock;
        this.newest = generation;
    }

    /// Why a generation is over: a later one is claimed and not withdrawn. Empty while it is not.
    static Optional<String> laterGeneration(ObjectStore store, int generation)
            throws ObjectStoreException {
        return laterGeneration(store, generation, ClusterFiles.newestGeneration(store).orElse(0));
    }

    private static Optional<String> laterGeneration(ObjectStore store, int generation, int later)
            throws ObjectStoreException {
        if (later <= generation) {
            return Optional.empty();
        }
        Optional<Cut> cut = ClusterFiles.cut(store, later);
        if (cut.isPresent() && cut.get().withdrawn() != null) {
            return Optional.empty();
        }
        String claimedBy;
        try {
            claimedBy =
                    ClusterFiles.claim(store, later)
                            .map(GenerationClaim::claimedBy)
                            .orElse("unknown");
        } catch (CorruptObjectException e) {
            claimedBy =
                    "somebody whose claim is damaged (`varve bucket repair` says whether it counts)";
        }
        return Optional.of(
                "generation "
                        + later
                        + " was claimed by "
                        + claimedBy
                        + (cut.isPresent() ? " and has begun" : " and is being restored")
                        + ", this broker is of generation "
                        + generation);
    }

    /// One check; a few requests.
    ///
    /// @return false when the generation is over: no further check is needed
    public boolean check() {
        try {
            Instant now = clock.instant();
            if (!now.isBefore(listingDue) || store.head(BucketKeys.claim(newest + 1)).isPresent()) {
                List<ObjectInfo> listed = WholeObjects.list(store, BucketKeys.CLAIMS_PREFIX);
                for (int claimed : ClusterFiles.generations(listed)) {
                    newest = Math.max(newest, claimed);
                }
                Optional<String> later = laterGeneration(store, generation, newest);
                if (later.isPresent()) {
                    over = true;
                    fenced.accept(later.get());
                    return false;
                }
                String peer = alive.get().peer();
                String sign = BucketKeys.alive(generation, peer);
                if (listed.stream().anyMatch(object -> object.key().equals(sign))) {
                    documents.keep(listed, now);
                }
                var _ =
                        LostIdentity.putBack(
                                store, clusterId, generation, peer, now.toEpochMilli());
                listingDue = now.plus(LISTING_INTERVAL);
            }
            if (!now.isBefore(aliveDue)) {
                sayAlive();
                aliveDue = now.plus(ALIVE_INTERVAL);
            }
            lastSuccess = now;
            lastError = Optional.empty();
        } catch (ObjectStoreException e) {
            lastError = Optional.of(String.valueOf(e.getMessage()));
            LOG.warn(
                    "cannot check in the bucket whether this cluster was restored elsewhere, still serving: error={}",
                    e.getMessage());
        }
        return true;
    }

    private synchronized void sayAlive() throws ObjectStoreException {
        if (!over) {
            BrokerAlive sign = alive.get();
            ClusterFiles.sayAlive(store, generation, sign);
            said = sign;
            aliveMs = sign.writtenAtMs();
        }
    }

    /// Makes this broker's sign of life its last one. Any thread.
    ///
    /// @return the time in it; empty when the bucket was not told
    public synchronized OptionalLong sayStopped() {
        BrokerAlive last = over || said == null ? null : said.stoppedAt(clock.millis());
        over = true;
        try {
            if (last == null || store.head(BucketKeys.alive(generation, last.peer())).isEmpty()) {
                return OptionalLong.empty();
            }
            ClusterFiles.sayAlive(store, generation, last);
            return OptionalLong.of(last.writtenAtMs());
        } catch (ObjectStoreException e) {
            LOG.info(
                    "cannot tell the bucket that this broker has stopped: error={}",
                    e.getMessage());
            return OptionalLong.empty();
        }
    }

    /// Time in the newest sign of life that the bucket has; 0 before the first. Any thread.
    public long aliveMs() {
        return aliveMs;
    }

    /// Why the last check failed, or that it hangs; empty while the bucket answers. Any thread.
    public Optional<String> bucketError() {
        Duration silent = Duration.between(lastSuccess, clock.instant());
        if (lastError.isPresent() || silent.compareTo(CHECK_INTERVAL.multipliedBy(3)) < 0) {
            return lastError;
        }
        return Optional.of(
                lastSuccess.equals(Instant.EPOCH)
                        ? "no answer yet"
                        : "no answer for " + silent.toSeconds() + " s");
    }

    /// When the bucket last confirmed the generation. Any thread.
    Instant lastSuccess() {
        return lastSuccess;
    }
}
