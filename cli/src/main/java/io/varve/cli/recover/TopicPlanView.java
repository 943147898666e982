// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.recovery.CutView;
import io.varve.admin.recovery.PlanView.Found;
import io.varve.admin.recovery.PlanView.Partition;
import io.varve.broker.feature.restore.RestoreReview;
import io.varve.broker.feature.restore.RestoreReview.GroupOffset;
import io.varve.cli.shell.Table;
import io.varve.recovery.topic.TopicRestorePlan;
import io.varve.recovery.topic.TopicSource;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a restore of topics would bring back, as it is printed.
///
/// @param cut null for the newest state
/// @param groups the offsets that groups get
/// @param recommendedOffsetGap what to give as --offset-gap with --in-place; 0: no offset would be
///   used again
/// @param bytes of the topics; only a run from another bucket copies them
/// @param lost what cannot come back; a run refuses then
/// @param notes findings that lose nothing
record TopicPlanView(
        String bucket,
        @Nullable CutView cut,
        List<Topic> topics,
        List<GroupOffset> groups,
        long recommendedOffsetGap,
        long bytes,
        List<Found> lost,
        List<Found> notes) {

    /// @param restoredAs the name that it gets
    /// @param deleted it is not alive in that cluster
    /// @param deletedAt ISO-8601 UTC; null when it is alive or its deletion is under way
    record Topic(
            String topic,
            String topicId,
            String restoredAs,
            boolean deleted,
            @Nullable String deletedAt,
            SortedMap<String, String> configs,
            List<Partition> partitions) {
        static Topic of(TopicRestorePlan.Item item) {
            TopicSource source = item.source();
            return new Topic(
                    source.topic().name(),
                    source.topic().id().toString(),
                    item.name(),
                    source.deleted(),
                    source.deletedAt().map(Instant::toString).orElse(null),
                    source.topic().configs(),
                    source.topic().partitions().stream().map(Partition::of).toList());
        }
    }

    static TopicPlanView of(String bucket, TopicRestorePlan plan) {
        List<TopicSource> sources = plan.sources();
        return new TopicPlanView(
                bucket,
                CutView.at(plan.cut().orElse(null), plan.offsetsLeftOut()),
                plan.items().stream().map(Topic::of).toList(),
                RestoreReview.groupsOf(plan),
                plan.recommendedOffsetGap(),
                sources.stream().mapToLong(TopicSource::bytes).sum(),
                Found.all(sources.stream().flatMap(source -> source.lost().stream())),
                Found.all(
                        sources.stream()
                                .flatMap(source -> source.findings().stream())
                                .filter(finding -> !finding.isLoss())));
    }

    static String recommended(long offsetGap) {
        return offsetGap == 0
                ? ""
                : "in place, new records would take offsets that clients may have read: --offset-gap "
                        + offsetGap
                        + " leaves them unused\n";
    }

    String text() {
        StringBuilder text = new StringBuilder(cut == null ? "" : cut.textOfTopics() + "\n");
        for (Topic topic : topics) {
            text.append("topic ").append(topic.topic()).append('.').append(topic.topicId());
            text.append(topic.deleted() ? ", deleted" : ", alive");
            String at = topic.deletedAt();
            text.append(at == null ? "" : " at " + at);
            text.append(
                            topic.restoredAs().equals(topic.topic())
                                    ? ""
                                    : ", as " + topic.restoredAs())
                    .append('\n');
        }
        Table table =
                new Table("TOPIC", "PARTITION", "LOG-START", "END", "ARCHIVED-BYTES", "OPEN-TXNS");
        Stream<Topic> all = topics.stream();
        all.forEach(topic ->
                topic.partitions()
                        .forEach(p ->
                                table.row(
                                        topic.topic(),
                                        p.partition(),
                                        p.logStartOffset(),
                                        p.endOffset(),
                                        p.archivedBytes(),
                                        p.openTransactions())));
        Table offsets = new Table("GROUP", "TOPIC", "PARTITION", "OFFSET");
        groups.forEach(row -> offsets.row(row.group(), row.topic(), row.partition(), row.offset()));
        return text.append(table)
                .append(groups.isEmpty() ? "" : offsets)
                .append(recommended(recommendedOffsetGap))
                .append("bytes to read: ")
                .append(bytes)
                .append(" into another bucket, none within this one\n")
                .append(ReportText.lost(lost))
                .append(ReportText.notes(notes))
                .toString();
    }
}
