// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.RestoreOutcomes;
import io.varve.manifest.metadata.RestoredRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Works out what restoring several topics at once comes to: each step against the image that the
/// steps before it would give, all records in one batch. Stateless.
final class RestorePlans {

    private RestorePlans() {}

    /// @return a result for each topic, or one that tells why nothing is done
    static Plan<List<TopicResult>> of(
            TopicPlans plans,
            MetadataImage image,
            TopicsToRestore wanted,
            ControllerSettings settings,
            long nowMs) {
        List<TopicToRestore> topics = wanted.topics();
        if (topics.stream().allMatch(topic -> image.topics().getTopic(topic.id()) != null)) {
            return new Plan<>(
                    List.of(),
                    topics.stream()
                            .map(topic -> TopicResult.done(topic.name(), topic.id()))
                            .toList());
        }
        Optional<String> objection = objection(image, wanted, settings);
        if (objection.isPresent()) {
            return refused(
                    TopicResult.failed(
                            topics.getFirst().name(),
                            new ApiError(Errors.INVALID_REQUEST, objection.get())));
        }
        Plan<List<TopicResult>> step =
                DeletionPlans.delete(
                        image,
                        wanted.replaced().stream()
                                .<TopicToDelete>map(TopicToDelete.ById::new)
                                .toList());
        List<ApiMessageAndVersion> records = new ArrayList<>(step.records());
        List<TopicResult> results = new ArrayList<>();
        List<TopicResult> all = new ArrayList<>(step.result());
        MetadataImage now = image;
        for (TopicToRestore topic : topics) {
            now = after(now, step.records());
            step = plans.restore(now, topic, false);
            records.addAll(step.records());
            topic.from()
                    .ifPresent(from ->
                            records.add(RestoredRow.descent(image.configs(), topic.id(), from)));
            if (image.topics().getTopic(topic.name()) != null) {
                records.add(RestoredRow.replacement(topic.id(), nowMs));
            }
            topic.shareStarts()
                    .forEach((group, offsets) ->
                            offsets.forEach((number, offset) ->
                                    records.add(
                                            RestoredRow.shareStart(
                                                    new PartitionId(topic.id(), number),
                                                    group,
                                                    offset))));
            records.addAll(HiddenStretch.records(topic.hidden()));
            results.addAll(step.result());
        }
        all.addAll(results);
        records.addAll(
                RestoreOutcomes.noted(image.configs(), wanted.run(), wanted.outcome(), nowMs));
        return all.stream()
                .filter(result -> !result.ok())
                .findFirst()
                .map(RestorePlans::refused)
                .orElse(new Plan<>(records, results));
    }

    private static Optional<String> objection(
            MetadataImage image, TopicsToRestore wanted, ControllerSettings settings) {
        int generation = settings.generation();
        if (!wanted.replaced().isEmpty() && !settings.config().topics().deletable()) {
            return Optional.of(
                    "a restore in place deletes the present topic, and delete.topic.enable is false: give --as NEW");
        }
        if (wanted.topics().stream().anyMatch(topic -> topic.generation() != generation)) {
            return Optional.of(
                    "topics were restored for another generation: running=" + generation);
        }
        if (wanted.topics().stream().mapToInt(topic -> topic.partitions().size()).sum()
                > TopicPlans.MAX_PARTITIONS_PER_REQUEST) {
            return Optional.of(
                    "one run restores "
                            + TopicPlans.MAX_PARTITIONS_PER_REQUEST
                            + " partitions at most: make several runs with the same --at");
        }
        if (wanted.topics().stream().anyMatch(topic -> Topic.isInternal(topic.name()))) {
            return Optional.of(
                    "the name of an internal topic cannot be restored by itself: give --as");
        }
        ApiError older = Capabilities.RECORD_UNDO.checkCluster(image);
        if (older.isFailure()
                && wanted.topics().stream().anyMatch(topic -> !topic.hidden().isEmpty())) {
            return Optional.of(older.messageWithFallback());
        }
        return wanted.replaced().stream()
                .filter(id -> image.topics().getTopic(id) == null)
                .findFirst()
                .map(id ->
                        "the topic that was to be replaced was deleted meanwhile: id="
                                + id
                                + "; run it again");
    }

    private static Plan<List<TopicResult>> refused(TopicResult why) {
        return new Plan<>(List.of(), List.of(why));
    }

    private static MetadataImage after(MetadataImage image, List<ApiMessageAndVersion> records) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        records.forEach(record -> delta.replay(record.message()));
        return delta.apply(image.provenance());
    }
}
