// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import io.varve.manifest.batch.BatchHeader;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.GroupRecords;
import io.varve.recovery.snapshot.Moment;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// The offsets that a group had at a time. Immutable.
///
/// @param knownAt ISO 8601: the time that was asked for, or the tick before it when the bucket does
///   not tell what came next
public record PastOffsets(String group, String knownAt, List<Committed> offsets) {
    /// With it, a seek marks offsets that the time line could not tell from those of a consumer.
    public static final String SEEK_METADATA = "varve group seek";

    /// @param topicId of the topic that had the name then; null when nothing says
    /// @param restoredEnd where a later restore has ended the partition, if that is below the
    ///   offset. Other records have the offsets from there on
    public record Committed(
            String topic,
            @Nullable String topicId,
            int partition,
            long offset,
            @Nullable Long restoredEnd) {}

    /// The partitions in which a later time has another offset or none, each as `orders:0`.
    public List<String> changedBy(PastOffsets later) {
        Set<Committed> same = Set.copyOf(later.offsets());
        return offsets.stream()
                .filter(each -> !same.contains(each))
                .map(each -> each.topic() + ":" + each.partition())
                .toList();
    }

    /// Takes the group as it was at the tick before the time, and its commits from there up to the
    /// time, by its coordinator's clock.
    ///
    /// @throws RecoveryException the time cannot be restored, or the group's records are lost
    public static PastOffsets read(ObjectStore store, String group, Instant time)
            throws ObjectStoreException, RecoveryException {
        Span span = Span.from(store, BucketSnapshot.outline(store, new Moment.At(time)));
        Optional<Finding> lost =
                span.first().findings().stream()
                        .filter(finding ->
                                finding.isLoss()
                                        && (finding.topic() == null
                                                || Topic.GROUP_METADATA_TOPIC_NAME.equals(
                                                        finding.topic())))
                        .findFirst();
        if (lost.isPresent()) {
            throw new RecoveryException(
                    new Failure(
                            "the group offsets of that time are not whole in the bucket: "
                                    + lost.get().message(),
                            "run `varve audit`"));
        }
        List<PartitionPlan> partitions = span.offsetPartitions();
        if (partitions.isEmpty()) {
            return new PastOffsets(group, time.toString(), List.of());
        }
        PartitionPlan last = partitions.get(Utils.abs(group.hashCode()) % partitions.size());
        Fold fold = new Fold(group, span);
        Optional<PartitionPlan> first = span.atFirst(last.id());
        if (first.isPresent()) {
            WrittenBatches.readServed(store, first.get(), 0, fold::take);
        }
        List<Committed> atTick = List.copyOf(fold.offsets.values());
        boolean whole =
                new WrittenBatches(
                                store,
                                last,
                                span.generation(),
                                batch ->
                                        batch.facts().maxTimestampMs() <= time.toEpochMilli()
                                                && fold.take(batch))
                        .read(first.map(PartitionPlan::endOffset).orElse(0L));
        LaterRestores restores = LaterRestores.of(store, span);
        return new PastOffsets(
                group,
                (whole ? time : span.first().restoredUntil().orElse(time)).toString(),
                (whole ? fold.offsets.values() : atTick).stream().map(restores::applyTo).toList());
    }

    private static final class Fold {
        private final GroupRecords records = new GroupRecords();
        private final Map<TopicPartition, Committed> offsets =
                new TreeMap<>(
                        Comparator.comparing(TopicPartition::topic)
                                .thenComparingInt(TopicPartition::partition));
        private final String group;
        private final Span span;

        Fold(String group, Span span) {
            this.group = group;
            this.span = span;
        }

        boolean take(BatchHeader batch) {
            for (CoordinatorRecord record : records.take(batch)) {
                if (record.key() instanceof OffsetCommitKey key && key.group().equals(group)) {
                    TopicPartition partition = new TopicPartition(key.topic(), key.partition());
                    if (record.value() != null
                            && record.value().message() instanceof OffsetCommitValue value) {
                        offsets.put(
                                partition,
                                new Committed(
                                        key.topic(),
                                        topicId(key.topic(), value),
                                        key.partition(),
                                        value.offset(),
                                        null));
                    } else {
                        offsets.remove(partition);
                    }
                }
            }
            return true;
        }

        private @Nullable String topicId(String topic, OffsetCommitValue value) {
            if (!value.topicId().equals(Uuid.ZERO_UUID)) {
                return value.topicId().toString();
            }
            TopicImage then = span.first().metadata().topics().getTopic(topic);
            return then == null ? null : then.id().toString();
        }
    }
}
