// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.state.PartitionView;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.image.MetadataImage;

/// Knows which metadata is in the bucket, by asking the controller. Thread-safe; nothing blocks.
final class ShippedMetadata {

    private static final Duration ASK_LIMIT = Duration.ofSeconds(30);

    private final ClusterMetadata metadata;
    private final ShardRuntimes runtimes;
    private final PeerCall<Long, Boolean> ship;
    private volatile MetadataImage shipped = MetadataImage.EMPTY;

    ShippedMetadata(ClusterMetadata metadata, ShardRuntimes runtimes, PeerRouter router) {
        this.metadata = metadata;
        this.runtimes = runtimes;
        ship = router.call("metadata-shipped", Codec.LONG, Codec.EMPTY, ASK_LIMIT, this::shipHere);
    }

    /// Whether the bucket is known to have a partition, and its topic's configs as they are now.
    @SuppressWarnings("ReferenceEquality") // equal configs may have been different in between
    boolean has(PartitionView partition) {
        MetadataImage known = shipped;
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, partition.topicName());
        return known.topics().getPartition(partition.id().topicId(), partition.id().partition())
                        != null
                && known.configs().resourceData().get(topic)
                        == metadata.image().configs().resourceData().get(topic);
    }

    /// Completes when the bucket has the metadata that this broker has now. One call at a time.
    CompletableFuture<?> catchUp() {
        MetadataImage image = metadata.image();
        long endOffset = metadata.appliedEnd();
        CompletableFuture<Boolean> asked =
                runtimes.metadata().archiving().running().isPresent()
                        ? shipHere(endOffset)
                        : ship.toOtherController(endOffset);
        return asked.thenRun(() -> shipped = image);
    }

    private CompletableFuture<Boolean> shipHere(long endOffset) {
        ShardArchiving.Running running = runtimes.metadata().archiving().running().orElse(null);
        if (running == null) {
            return CompletableFuture.failedFuture(
                    new NotControllerException("this broker is not the controller"));
        }
        return metadata.whenApplied(endOffset)
                .thenCompose(_ -> running.archiver().flush(running.source().appliedEndIndex()))
                .thenApply(_ -> true)
                .orTimeout(ASK_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    }
}
