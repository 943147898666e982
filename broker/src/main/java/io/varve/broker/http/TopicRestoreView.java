// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.http;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.broker.metadata.TopicsToRestore;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.retention.RetentionForecast;
import io.varve.recovery.topic.TopicRequest;
import io.varve.recovery.topic.TopicRestorePlan;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Restores of topics as the admin API offers them. `run` names one command; a repeated command has
/// the same. All methods block. A [RecoveryException] is a refusal that has changed nothing; after
/// an [IOException] the outcome is unknown.
public interface TopicRestoreView {

    /// Reads and writes what is sent and answered here. Fields that a later version adds are passed
    /// over.
    ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /// Waits for a restore that this broker is carrying out.
    State state(String run) throws IOException, InterruptedException;

    /// Plans a restore within the cluster's bucket, and asks whether the controller would accept
    /// it.
    Planning plan(String run, TopicRequest request)
            throws RecoveryException, IOException, InterruptedException;

    /// Carries it out, by the plan that was just made if there is one.
    Outcome run(String run, TopicRequest request)
            throws RecoveryException, IOException, InterruptedException;

    /// As [#plan], in full, and also if something is lost.
    ///
    /// @param check sees the plan before the controller does, and throws to refuse it
    RestoreReview review(TopicRequest request, Consumer<TopicRestorePlan> check)
            throws RecoveryException, IOException, InterruptedException;

    /// Plans anew, and carries that plan out unless `check` throws.
    Outcome runChecked(String run, TopicRequest request, Consumer<TopicRestorePlan> check)
            throws RecoveryException, IOException, InterruptedException;

    /// The restores whose topics are open and that are not finished, by run. Does not wait.
    Map<String, Outcome> unfinished() throws IOException;

    /// Makes topics known that a command has copied into the cluster's bucket.
    void open(TopicsToRestore topics, boolean checkOnly) throws RecoveryException, IOException;

    /// Forgets the outcome.
    void finish(String run) throws IOException;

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
