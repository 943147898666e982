// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.metadata.MetadataRecords;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Lineage;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.TickFinder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ApiMessage;

/// A part of one generation's life: from a tick to its newest state. Owner: the caller's thread.
///
/// @param first exactly the tick with which it begins
record Span(BucketSnapshot first, BucketSnapshot last) {
    /// The span from that tick on.
    static Span from(ObjectStore store, BucketSnapshot first)
            throws ObjectStoreException, RecoveryException {
        Lineage now = Lineage.read(store);
        int generation = first.lineage().source();
        return new Span(
                first,
                BucketSnapshot.outline(
                        store,
                        generation == now.source()
                                ? Moment.NEWEST_TICK
                                : new TickFinder(store).lastOf(generation)));
    }

    int generation() {
        return first.lineage().source();
    }

    /// The partitions of `__consumer_offsets` at the end; none in a cluster that never had a group.
    List<PartitionPlan> offsetPartitions() {
        return last.topics().stream()
                .filter(topic -> topic.name().equals(Topic.GROUP_METADATA_TOPIC_NAME))
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    /// Takes the records of one batch of the metadata.
    interface MetadataSink {
        void take(long offset, long timeMs, List<ApiMessage> records);
    }

    /// Gives the metadata's changes within the span.
    ///
    /// @throws CorruptObjectException some are lost or damaged
    void readMetadata(ObjectStore store, MetadataSink sink) throws ObjectStoreException {
        PartitionPlan log = last.metadataPartition().orElse(null);
        if (log != null) {
            WrittenBatches.readServed(
                    store,
                    log.withoutLost(),
                    atFirst(log.id()).map(PartitionPlan::endOffset).orElse(0L),
                    batch -> {
                        if (!batch.isControl()) {
                            List<ApiMessage> records = new ArrayList<>();
                            Batches.checkedRecords(batch)
                                    .forEach(record ->
                                            records.add(
                                                    MetadataRecords.deserialize(record.value())
                                                            .message()));
                            sink.take(batch.baseOffset(), batch.maxTimestampMs(), records);
                        }
                        return true;
                    });
        }
    }

    /// A partition as it was at the beginning; empty when it came later.
    Optional<PartitionPlan> atFirst(PartitionId id) {
        return Stream.concat(
                        first.metadataPartition().stream(),
                        first.topics().stream()
                                .filter(topic -> topic.id().equals(id.topicId()))
                                .flatMap(topic -> topic.partitions().stream()))
                .filter(plan -> plan.id().equals(id))
                .findFirst();
    }
}
