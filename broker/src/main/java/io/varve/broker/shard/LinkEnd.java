// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import io.varve.broker.log.ShardCommand;
import io.varve.broker.state.PartitionView;
import io.varve.broker.write.Acks;
import io.varve.broker.write.AppendRequest;
import io.varve.broker.write.AppendRules;
import io.varve.broker.write.AppendTicket;
import io.varve.broker.write.Origin;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Ends the link of a partition that this broker leads: no batch of the source is appended any
/// more, and the transactions that it left open are aborted. Stateless.
public final class LinkEnd {
    private LinkEnd() {}

    /// May be called at any time and by any later leader: the writer takes one marker for each
    /// transaction.
    ///
    /// @return whether no transaction of the source is open afterwards; never fails
    public static CompletableFuture<Boolean> abortOpen(
            Shard shard, PartitionView partition, InstantSource clock) {
        partition.endLink();
        if (partition.appendedEnd() == partition.highWatermark()
                && partition.sourceTransactions().isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        // Batches that are in flight may begin or end transactions.
        return shard.submit(new ShardCommand.Barrier(0))
                .thenCompose(outcome ->
                        outcome.holds()
                                ? writeMarkers(shard, partition, clock.millis())
                                : CompletableFuture.completedFuture(false));
    }

    private static CompletableFuture<Boolean> writeMarkers(
            Shard shard, PartitionView partition, long nowMs) {
        List<AppendRequest> markers =
                partition.sourceTransactions().stream()
                        .map(producer ->
                                new AppendRequest(
                                        partition.id(),
                                        abortMarker(
                                                producer.producerId(),
                                                producer.producerEpoch(),
                                                nowMs),
                                        Acks.ALL,
                                        Origin.LINK_END,
                                        AppendRules.DEFAULT))
                        .toList();
        return CompletableFuture.allOf(
                        shard.append(markers).stream()
                                .map(AppendTicket::done)
                                .toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> partition.sourceTransactions().isEmpty());
    }

    static ByteBuffer abortMarker(long producerId, short producerEpoch, long nowMs) {
        return MemoryRecords.withEndTransactionMarker(
                        nowMs,
                        producerId,
                        producerEpoch,
                        new EndTransactionMarker(ControlRecordType.ABORT, 0))
                .buffer();
    }
}
