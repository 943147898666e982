// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.restore;

import io.varve.recovery.Finding;
import io.varve.recovery.retention.RetentionForecast;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The answers of the routes that restore topics.
public interface TopicRestoreView {

    /// @param olderBroker a broker whose version can neither borrow nor replace topics
    /// @param unfinished what an earlier try of this command did
    record State(@Nullable Integer olderBroker, @Nullable Outcome unfinished) {}

    /// @param preview null when the plan is too large for this broker's heap
    record Planning(@Nullable Preview preview) {}

    /// The earlier tick to which topics go back.
    ///
    /// @param offsetsLeftOut by how much they are shorter than the topics that have their names now
    record Cut(long timeMs, long offsetsLeftOut) {}

    /// What a restore would do.
    ///
    /// @param groups that get offsets
    /// @param defaultsKnown whether the bucket holds the settings of the topics' brokers
    record Preview(
            @Nullable Cut cut,
            List<Planned> topics,
            List<String> groups,
            long recommendedOffsetGap,
            boolean defaultsKnown,
            List<RetentionForecast> retention,
            List<String> notes) {}

    /// @param from `NAME.ID`
    /// @param replaces id of the topic that is deleted for it
    record Planned(
            String topic,
            String from,
            boolean deleted,
            int partitions,
            long bytes,
            @Nullable String replaces) {}

    /// What a restore did.
    ///
    /// @param copied whether records were copied; otherwise they are borrowed
    /// @param groups offsets that the command is to commit: by group, topic and partition
    /// @param laterGroups by group, the replaced topics in which it keeps no other offsets; null
    ///   from a broker of an earlier version
    record Outcome(
            @Nullable Cut cut,
            boolean copied,
            List<Topic> topics,
            Map<String, Map<String, Map<Integer, Long>>> groups,
            @Nullable Map<String, List<String>> laterGroups,
            List<Finding> notes) {}

    /// @param replacedTopicId the topic that was deleted for it
    record Topic(
            String topic,
            String topicId,
            String fromTopic,
            String fromTopicId,
            @Nullable String replacedTopicId,
            SortedMap<String, String> configs,
            List<Partition> partitions) {}

    /// @param abortedTransactions that were open at the end, and are aborted now
    record Partition(
            int partition,
            long logStartOffset,
            long endOffset,
            long records,
            long bytes,
            int abortedTransactions) {}
}
