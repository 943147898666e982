// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.recovery.Finding;
import io.varve.recovery.retention.RetentionForecast;
import io.varve.recovery.topic.TopicRestorePlan;
import io.varve.recovery.topic.TopicRestorePlan.Item;
import io.varve.recovery.topic.TopicSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// The whole plan of a restore of topics, for a person to read before it is run. Immutable.
///
/// @param fingerprint differs when the restore would do something else: another cut, other topics,
///   other offsets
/// @param cut ISO 8601; null for the newest state
/// @param groups the offsets that groups get
/// @param defaultsKnown whether the bucket holds the settings of the topics' brokers
/// @param lost what cannot come back; a run refuses then
/// @param findings those that lose nothing
public record RestoreReview(
        String fingerprint,
        @Nullable String cut,
        List<Topic> topics,
        List<GroupOffset> groups,
        long recommendedOffsetGap,
        boolean defaultsKnown,
        List<RetentionForecast> retention,
        List<Finding> lost,
        List<Finding> findings,
        List<String> notes) {
    /// @param topic the name that it gets
    /// @param deleted whether the source was deleted
    /// @param replacesTopicId of the topic that is deleted for it
    /// @param offsetsPresent that the replaced topic has
    /// @param offsetsRegained, offsetsLeftOut by how much it begins and ends earlier than the
    ///   replaced topic
    /// @param offsetsInNeither those left out that the replaced topic has lost too
    public record Topic(
            String topic,
            String fromTopic,
            String fromTopicId,
            boolean deleted,
            @Nullable String replacesTopicId,
            long offsetsPresent,
            long offsetsRegained,
            long offsetsLeftOut,
            long offsetsInNeither,
            long bytes,
            SortedMap<String, String> configs,
            List<Partition> partitions) {
        public long offsets() {
            return partitions.stream()
                    .mapToLong(each -> each.endOffset() - each.logStartOffset())
                    .sum();
        }

        /// Offsets of the replaced topic that this one does not have.
        public long offsetsReplaced() {
            if (replacesTopicId == null) {
                return 0;
            }
            return replacesItself() ? offsetsLeftOut : offsetsPresent;
        }

        /// Otherwise the replaced topic only has the same name, and its offsets mean other records.
        public boolean replacesItself() {
            return fromTopicId.equals(replacesTopicId);
        }
    }

    public record Partition(
            int partition, long logStartOffset, long endOffset, long openTransactions) {}

    public record GroupOffset(String group, String topic, int partition, long offset) {}

    public static RestoreReview of(TopicRestorePlan plan, TopicRestoreView.Preview preview) {
        Map<Boolean, List<Finding>> byLoss =
                plan.sources().stream()
                        .flatMap(source -> source.findings().stream())
                        .distinct()
                        .collect(Collectors.partitioningBy(Finding::isLoss));
        return new RestoreReview(
                fingerprint(plan),
                plan.cut().map(Instant::toString).orElse(null),
                plan.items().stream().map(RestoreReview::topic).toList(),
                groupsOf(plan),
                plan.recommendedOffsetGap(),
                preview.defaultsKnown(),
                preview.retention(),
                byLoss.getOrDefault(true, List.of()),
                byLoss.getOrDefault(false, List.of()),
                plan.notes());
    }

    /// The offsets that groups get.
    public static List<GroupOffset> groupsOf(TopicRestorePlan plan) {
        List<GroupOffset> groups = new ArrayList<>();
        for (Item item : plan.items()) {
            item.readers()
                    .groups()
                    .forEach((group, offsets) ->
                            offsets.forEach((number, offset) ->
                                    groups.add(
                                            new GroupOffset(group, item.name(), number, offset))));
        }
        return groups;
    }

    private static Topic topic(Item item) {
        TopicSource source = item.source();
        return new Topic(
                item.name(),
                source.topic().name(),
                source.topic().id().toString(),
                source.deleted(),
                item.replaces().map(Uuid::toString).orElse(null),
                item.present().offsets(),
                item.present().regained(),
                item.offsetsLeftOut(),
                item.present().inNeither(),
                source.bytes(),
                source.topic().configs(),
                partitions(source));
    }

    private static List<Partition> partitions(TopicSource source) {
        return source.topic().partitions().stream()
                .map(each ->
                        new Partition(
                                each.id().partition(),
                                each.logStart(),
                                each.endOffset(),
                                each.openTransactions()))
                .toList();
    }

    /// Leaves out what moves while clients work: the ends of a topic that is copied as it is now,
    /// the present offsets of groups, and how much a replaced topic has. But a plan that said that
    /// it has nothing to leave out must stay true.
    public static String fingerprint(TopicRestorePlan plan) {
        StringBuilder facts = new StringBuilder(plan.cut().toString());
        for (Item item : plan.items()) {
            TopicSource source = item.source();
            boolean fixed = plan.cut().isPresent() || source.deleted();
            boolean itself = item.replaces().equals(Optional.of(source.topic().id()));
            facts.append(
                    List.of(
                            item.name(),
                            source.fullName(),
                            item.replaces(),
                            (itself ? item.offsetsLeftOut() : item.present().offsets()) > 0,
                            fixed ? partitions(source) : "",
                            fixed && plan.request().withGroups()
                                    ? item.readers().groups()
                                    : item.readers().groups().keySet()));
        }
        return UUID.nameUUIDFromBytes(facts.toString().getBytes(UTF_8)).toString();
    }
}
