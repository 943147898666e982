// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A mounted topic, for operators.
///
/// @param writerTopic, writerTopicId, writerClusterId what is mounted
/// @param staleMs time since all partitions were last compared with the bucket; null while one has
///   no leader
/// @param writerSeenAt the last sign of life of the writer's brokers; null when it is not known
/// @param readable the partitions that are served now
/// @param notes what readers should know, and needs no repair
public record MountStatus(
        String topic,
        String bucket,
        String writerTopic,
        String writerTopicId,
        String writerClusterId,
        State state,
        @Nullable Long staleMs,
        @Nullable String writerSeenAt,
        int partitions,
        List<Partition> readable,
        List<String> problems,
        List<String> notes) {

    /// A mount that has not read its bucket for so long is stale.
    static final long STALE_MS = 15_000;

    /// As in JSON.
    public enum State {
        following,
        /// A partition has no leader that has read the bucket yet.
        starting,
        /// The bucket or some of its records cannot be read.
        stale,
        /// The writer no longer has the topic.
        stopped
    }

    public record Partition(int partition, long logStartOffset, long endOffset) {}

    public record All(List<MountStatus> mounts) {}

    /// The words for a reader whose next records are gone.
    public static String overtaken(String topic, int partition, long offset, long logStart) {
        return "the writer's retention has overtaken a reader of a mounted topic: topic="
                + topic
                + ", partition="
                + partition
                + ", offset="
                + offset
                + ", logStartOffset="
                + logStart
                + "; go on from the log start, or restore the records at the writer";
    }
}
