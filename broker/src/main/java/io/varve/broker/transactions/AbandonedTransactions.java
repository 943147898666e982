// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.transactions;

import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.metadata.AbandonedProducer;
import io.varve.manifest.state.ProducerState;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.image.TopicImage;

/// Ends the transactions of [AbandonedProducer]s in the partitions that this broker leads.
/// Thread-safe; nothing blocks.
record AbandonedTransactions(
        ClusterMetadata metadata, Map<Integer, Shard> shards, PartitionMarkers markers) {
    /// To be called from time to time: the next call finds what was not written.
    void end() {
        Map<Long, AbandonedProducer> abandoned = AbandonedProducer.all(metadata.image().configs());
        if (abandoned.isEmpty()) {
            return;
        }
        for (Shard shard : shards.values()) {
            if (shard.leadership() instanceof Leadership.Ready) {
                shard.partitions().forEach(partition -> end(partition, abandoned));
            }
        }
    }

    private void end(PartitionView partition, Map<Long, AbandonedProducer> abandoned) {
        TopicImage topic = metadata.image().topics().getTopic(partition.id().topicId());
        for (ProducerState producer : partition.producers()) {
            AbandonedProducer row = abandoned.get(producer.producerId());
            if (topic == null
                    || row == null
                    || producer.isOfSource()
                    || producer.openTxnFirstOffset().isEmpty()) {
                continue;
            }
            // With the next epoch, so that the producer can add nothing here.
            WritableTxnMarker marker =
                    new WritableTxnMarker()
                            .setProducerId(producer.producerId())
                            .setProducerEpoch(
                                    (short) Math.min(Short.MAX_VALUE, producer.producerEpoch() + 1))
                            .setCoordinatorEpoch(Math.max(0, producer.coordinatorEpoch()))
                            .setTransactionResult(
                                    row.committedEpoch()
                                            .equals(OptionalInt.of(producer.producerEpoch())))
                            .setTopics(
                                    List.of(
                                            new WritableTxnMarkerTopic()
                                                    .setName(topic.name())
                                                    .setPartitionIndexes(
                                                            List.of(partition.id().partition()))));
            var _ =
                    markers.write(
                            new WriteTxnMarkersRequest.Builder(
                                            new WriteTxnMarkersRequestData()
                                                    .setMarkers(List.of(marker)))
                                    .build());
        }
    }
}
