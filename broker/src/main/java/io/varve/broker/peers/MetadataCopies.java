// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.peers;

import io.varve.broker.metadata.OtherBrokers;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/// Asks the live brokers whether they have applied the metadata up to an offset. Thread-safe;
/// nothing blocks.
public final class MetadataCopies implements OtherBrokers {
    private static final Duration LIMIT = Duration.ofSeconds(1);

    private final PeerCall<Long, Boolean> applied;

    public MetadataCopies(PeerRouter router) {

        applied =
                router.call(
                        "metadata-applied",
                        Codec.LONG,
                        Codec.EMPTY,
                        LIMIT,
                        offset ->
                                router.view().metadata().whenApplied(offset).thenApply(_ -> true));
    }

    @Override
    public CompletableFuture<Void> applied(long endOffset) {
        return CompletableFuture.allOf(
                applied.toOtherBrokers(endOffset).values().stream()
                        .map(answer -> answer.exceptionally(_ -> false))
                        .toArray(CompletableFuture<?>[]::new));
    }
}
