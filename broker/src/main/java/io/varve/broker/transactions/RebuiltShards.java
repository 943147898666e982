// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.transactions;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.manifest.metadata.RebuiltPartition;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.metadata.ShardRebuild;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;

/// What rebuilds of shards (decision 0043) and restores in place mean for transactions.
/// Thread-safe.
record RebuiltShards(ClusterMetadata metadata) {
    /// Below this offset, a partition of `__transaction_state` has records whose successors may be
    /// lost.
    long coordinatorEnd(int partition) {
        return rebuilt(new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, partition))
                .map(RebuiltPartition::endOffset)
                .orElse(0L);
    }

    /// Whether an ongoing transaction may have lost records, so that it must not be committed.
    boolean tears(Transaction transaction) {
        return transaction.isOngoing()
                && transaction.partitions().stream()
                        .anyMatch(partition ->
                                isClosed(partition)
                                        || wasReplaced(partition, transaction)
                                        || rebuilt(partition)
                                                .filter(row ->
                                                        transaction.startMs() <= row.timeMs())
                                                .isPresent());
    }

    private boolean wasReplaced(TopicPartition partition, Transaction transaction) {
        return metadata.topic(partition.topic())
                .flatMap(topic -> RestoredRow.replacedAtMs(metadata.image().configs(), topic.id()))
                .filter(timeMs -> transaction.startMs() <= timeMs)
                .isPresent();
    }

    private boolean isClosed(TopicPartition partition) {
        return metadata.placement(partition.topic(), partition.partition())
                .filter(place -> ShardRebuild.isClosed(metadata.image().configs(), place.shard()))
                .isPresent();
    }

    private Optional<RebuiltPartition> rebuilt(TopicPartition partition) {
        return metadata.placement(partition.topic(), partition.partition())
                .flatMap(place -> RebuiltPartition.of(metadata.image().configs(), place.id()));
    }
}
