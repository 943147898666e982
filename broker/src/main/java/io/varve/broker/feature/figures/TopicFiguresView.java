// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.figures;

import io.varve.broker.api.TrafficMeter.Flow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The answers of one broker about topics. Each speaks for the partitions that it leads, and for
/// the clients that it serves.
public final class TopicFiguresView {
    public static final String PATH = "/api/v1/broker/topics";

    private TopicFiguresView() {}

    /// @param internalTopics how many of `topicCount` are Kafka's own
    /// @param partitions of the topics that count, wherever they are led
    /// @param totals of all topics that the user may describe, or of the one that was asked for
    /// @param history of the same, oldest first
    public record BrokerTopics(
            int nodeId,
            int topicCount,
            int internalTopics,
            int partitions,
            LedFigures totals,
            List<RateSample> history,
            List<LedTopic> topics) {}

    /// @param partitions wherever they are led
    public record LedTopic(String topic, int partitions, int replication, LedFigures led) {}

    /// @param partitions that this broker leads
    /// @param offsets between their starts and their ends. Markers of transactions and what
    ///   compaction removed have offsets too
    /// @param diskBytes of one replica
    /// @param bucketBytes of segments, and of the records that only journals have; null while a new
    ///   leader has not read all manifests
    /// @param rates per second, over the last half minute
    public record LedFigures(
            int partitions, long offsets, long diskBytes, @Nullable Long bucketBytes, Flow rates) {
        public static final LedFigures NONE = new LedFigures(0, 0, 0, 0L, Flow.NONE);

        public LedFigures plus(LedFigures other) {
            return new LedFigures(
                    partitions + other.partitions,
                    offsets + other.offsets,
                    diskBytes + other.diskBytes,
                    bucketBytes == null || other.bucketBytes == null
                            ? null
                            : bucketBytes + other.bucketBytes,
                    rates.plus(other.rates));
        }
    }

    /// @param time at which the ten seconds ended
    /// @param rates per second
    public record RateSample(String time, Flow rates) {}

    /// For how long what is removed from a topic now can be brought back.
    ///
    /// @param windowMs records, by a restore to the moment before; 0 when no moment is kept
    /// @param undeleteMs the topic, after its deletion
    public record UndoTimes(long windowMs, long undeleteMs) {}

    public record LedPartitions(int nodeId, List<PartitionTiers> partitions) {}

    /// Where the records of a partition are: only in the bucket from `startOffset`, also on disk
    /// from `diskStartOffset`, only on disk from `bucketEndOffset` to `endOffset`.
    ///
    /// @param bucketEndOffset null while a new leader has not read the bucket
    /// @param bucketBytes see [LedFigures]
    /// @param diskStartMs, bucketEndMs, endMs timestamps of the batches on disk at these borders;
    ///   null where there is none
    public record PartitionTiers(
            int partition,
            long startOffset,
            long diskStartOffset,
            @Nullable Long bucketEndOffset,
            long endOffset,
            long diskBytes,
            @Nullable Long bucketBytes,
            @Nullable Long diskStartMs,
            @Nullable Long bucketEndMs,
            @Nullable Long endMs) {}
}
