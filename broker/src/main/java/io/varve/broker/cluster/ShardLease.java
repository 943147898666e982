// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.StepResult;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.state.Leadership;
import io.varve.manifest.ShardId;
import io.varve.manifest.generation.Incarnations;
import io.varve.manifest.metadata.ShardRebuild;
import io.varve.manifest.metadata.ShardRow;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Whether the data shards on this broker may acknowledge anything. A shard can be rebuilt without
/// a replica that is stopped, stands still or is cut off, so a broker keeps confirming that its
/// replicas count: by metadata that is as new as the controller's, or else by the bucket. A
/// confirmation holds for [#DURATION], and a rebuild waits so long before its shard serves.
///
/// Thread-safe; each step belongs to one thread.
public final class ShardLease {
    public static final Duration DURATION = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(ShardLease.class);

    private static final Duration ASK_LIMIT = Duration.ofSeconds(2);
    private static final long RENEW_MS = 2_000;
    private static final long SOON_MS = 50;
    private static final long AGAIN_MS = 500;

    /// The bucket is asked when the controller has confirmed nothing for so long.
    private static final Duration BUCKET_AFTER = Duration.ofSeconds(4);

    private final ClusterMetadata metadata;
    private final ShardRuntimes runtimes;
    private final PeerCall<Boolean, Long> metadataEnd;
    private final ObjectStore store;
    private final LongSupplier nanos;
    private final long startedNs;
    private final AtomicLong confirmedNs;
    private final Set<ShardId> replaced = ConcurrentHashMap.newKeySet();

    /// By shard, the lowest incarnation that the metadata admits.
    private volatile Map<Integer, Integer> lowest = Map.of();

    private volatile long followedEnd;

    /// To be made before the metadata shard starts.
    public ShardLease(
            ClusterMetadata metadata,
            ShardRuntimes runtimes,
            PeerRouter router,
            ObjectStore store,
            LongSupplier nanos) {
        this.metadata = metadata;
        this.runtimes = runtimes;
        metadataEnd =
                router.call(
                        "metadata-end",
                        Codec.EMPTY,
                        Codec.LONG,
                        ASK_LIMIT,
                        _ ->
                                isController()
                                        ? CompletableFuture.completedFuture(metadata.appliedEnd())
                                        : CompletableFuture.failedFuture(
                                                new NotControllerException(
                                                        "this broker is not the controller")));
        this.store = store;
        this.nanos = nanos;
        startedNs = nanos.getAsLong();
        confirmedNs = new AtomicLong(startedNs - DURATION.toNanos());
        metadata.addListener((_, image, endOffset) -> follow(image, endOffset));
    }

    private void follow(MetadataImage image, long endOffset) {
        Map<Integer, Integer> next = new HashMap<>();
        for (ShardRow row : metadata.shards().rows().values()) {
            next.put(
                    row.number(),
                    row.incarnation()
                            + (ShardRebuild.isClosed(image.configs(), row.number()) ? 1 : 0));
        }
        lowest = next;
        followedEnd = endOffset;
    }

    public boolean isHeld() {
        return nanos.getAsLong() - confirmedNs.get() < DURATION.toNanos();
    }

    /// Quick.
    public boolean admits(ShardId shard) {
        return isHeld()
                && shard.incarnation() >= lowest.getOrDefault(shard.shard(), 0)
                && !replaced.contains(shard);
    }

    private boolean isController() {
        return runtimes.metadata().shard().leadsForSure();
    }

    /// Renews the lease by the controller.
    public StepResult askController() {
        long askedNs = nanos.getAsLong();
        try {
            if (!isController()) {
                awaitApplied(
                        metadataEnd
                                .toOtherController(true)
                                .get(ASK_LIMIT.toMillis(), TimeUnit.MILLISECONDS));
            }
            confirmed(askedNs);
            return new StepResult.Idle(RENEW_MS);
        } catch (ExecutionException | TimeoutException e) {
            if (PeerClient.isUnknownMethod(e)
                    && !runtimes.metadata()
                            .shard()
                            .leadership()
                            .equals(Leadership.Elsewhere.UNKNOWN)) {
                confirmed(askedNs); // no shard is rebuilt while an older version runs
                return new StepResult.Idle(RENEW_MS);
            }
            LOG.debug("the controller has not confirmed the shards here: why={}", e.toString());
            return new StepResult.Idle(
                    askedNs - startedNs < DURATION.toNanos() ? SOON_MS : AGAIN_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new StepResult.Stopped("interrupted");
        }
    }

    /// A broker that has joined and gets no metadata yet leaves no waiters behind.
    private void awaitApplied(long end) throws InterruptedException, TimeoutException {
        long beganNs = System.nanoTime();
        while (followedEnd < end) {
            if (System.nanoTime() - beganNs > ASK_LIMIT.toNanos()) {
                throw new TimeoutException("the metadata here is behind: end=" + end);
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    /// Renews the lease by the bucket, when the controller does not.
    public StepResult askBucket() {
        long askedNs = nanos.getAsLong();
        long dueInNs =
                BUCKET_AFTER.toNanos() - Math.min(askedNs - confirmedNs.get(), askedNs - startedNs);
        if (dueInNs > 0) {
            return new StepResult.Idle(Math.max(SOON_MS, TimeUnit.NANOSECONDS.toMillis(dueInNs)));
        }
        try {
            var _ = ParallelReads.map(List.copyOf(runtimes.all()), this::isReplaced);
            confirmed(askedNs);
        } catch (ObjectStoreException e) {
            if (!isHeld()) {
                return new StepResult.Failed(
                        "neither the controller nor the bucket answers, so the shards here take no records",
                        e);
            }
        }
        return new StepResult.Idle(AGAIN_MS);
    }

    private boolean isReplaced(ShardRuntime runtime) throws ObjectStoreException {
        if (Incarnations.isReplaced(store, runtime.id()) && replaced.add(runtime.id())) {
            LOG.warn(
                    "shard was rebuilt without this replica, which serves no more: shard={}",
                    runtime.id());
            runtime.archiving().close();
        }
        return replaced.contains(runtime.id());
    }

    private void confirmed(long askedNs) {
        confirmedNs.updateAndGet(before -> askedNs - before > 0 ? askedNs : before);
    }
}
