// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.admin.CommandFailure;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.records.CommittedRecords;
import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.jspecify.annotations.Nullable;

/// The steps of an export into a Kafka cluster. Each recognises the work of an earlier run.
///
/// ```
/// check, compare --> create --> BEGUN --> hold settings, write --> WRITTEN --> release settings, commit groups --> SETTLED
/// ```
///
/// Nothing changes at the target before the first arrow. Owner: one thread.
final class KafkaExport {
    private final KafkaTarget target;
    private final ExportPlanner planner;
    private final int lanes;
    private final ExportReport report;
    private final ExportLog log;
    private final TopicCopy.Run run;

    /// By name.
    private final Map<String, TopicDescription> present = new HashMap<>();

    private final Map<String, Work> unwritten = new LinkedHashMap<>();

    private record Work(TopicCopy topic, List<PartitionCopy> partitions) {}

    KafkaExport(
            KafkaTarget target,
            ExportPlanner planner,
            CommittedRecords.Source source,
            int lanes,
            ExportReport report,
            InstantSource clock) {
        this.target = target;
        this.planner = planner;
        this.lanes = lanes;
        this.report = report;
        this.log = new ExportLog(target);
        this.run = new TopicCopy.Run(target, log, source, report, clock);
    }

    /// @param replicationFactor null for the default
    void run(List<ExportTopic> topics, @Nullable Short replicationFactor, boolean applyRetention)
            throws CommandFailure, IOException, RecoveryException {
        try (log) {
            check(topics);
            Lanes.run(
                    lanes,
                    partitions(),
                    queue -> {
                        try (TargetLine line = new TargetLine(target)) {
                            for (PartitionCopy next = queue.poll();
                                    next != null;
                                    next = queue.poll()) {
                                next.compare(line);
                            }
                        }
                    });
            begin(
                    topics,
                    replicationFactor == null
                            ? target.defaultReplicationFactor()
                            : replicationFactor);
            write();
            for (ExportTopic topic : topics) {
                settle(topic, applyRetention);
            }
        }
    }

    private List<PartitionCopy> partitions() {
        return unwritten.values().stream().flatMap(work -> work.partitions().stream()).toList();
    }

    private void check(List<ExportTopic> topics)
            throws CommandFailure, ObjectStoreException, RecoveryException {
        Set<String> names = target.topics();
        Set<String> used = new HashSet<>();
        for (ExportTopic topic : topics) {
            if (topic.name().equals(ExportLog.TOPIC)) {
                throw new CommandFailure(
                        new Failure(
                                "the state of exports cannot be exported",
                                "topic=" + ExportLog.TOPIC,
                                "name the topics without it"));
            }
            if (names.contains(topic.name())) {
                TopicDescription there = target.describe(topic.name());
                present.put(topic.name(), there);
                if (target.endOffsets(there).stream().anyMatch(end -> end > 0)) {
                    used.add(topic.name());
                }
            }
        }
        // After the ends: a run that began meanwhile has written its state before its records.
        if (target.topics().contains(ExportLog.TOPIC)) {
            log.read();
        }
        for (ExportTopic topic : topics) {
            TopicDescription there = present.get(topic.name());
            if (there == null) {
                continue;
            }
            ExportLog.Begun begun = log.of(there).begun();
            if (begun == null && used.contains(topic.name())) {
                throw new CommandFailure(
                        new Failure(
                                "the topic at the target has or had records that no export wrote",
                                "topic=" + topic.name(),
                                "delete it there first. Nothing was changed"));
            }
            if (begun == null) {
                requirePartitions(topic.cut(), there);
            } else {
                begun.cut().requireMeantBy(topic.cut());
                prepare(topic, there);
            }
        }
    }

    private static void requirePartitions(ExportCut cut, TopicDescription there)
            throws CommandFailure {
        if (there.partitions().size() != cut.partitions().size()) {
            throw new CommandFailure(
                    new Failure(
                            "the topic at the target has another number of partitions",
                            "topic="
                                    + cut.topic()
                                    + ", partitions="
                                    + there.partitions().size()
                                    + ", wanted="
                                    + cut.partitions().size(),
                            "delete it there first"));
        }
    }

    /// For a topic that some run has begun.
    private void prepare(ExportTopic now, TopicDescription there)
            throws CommandFailure, ObjectStoreException, RecoveryException {
        ExportLog.State state = log.of(there);
        if (state.written() != null) {
            unwritten.remove(now.name());
        } else if (!unwritten.containsKey(now.name())) {
            ExportCut cut = Objects.requireNonNull(state.begun()).cut();
            requirePartitions(cut, there);
            TopicCopy topic = new TopicCopy(run, planner.again(cut, now), there);
            topic.source().warnings().forEach(report::warn);
            unwritten.put(
                    now.name(),
                    new Work(
                            topic,
                            topic.source().partitions().stream()
                                    .map(partition -> new PartitionCopy(topic, partition))
                                    .toList()));
        }
    }

    private void begin(List<ExportTopic> topics, short replicationFactor)
            throws CommandFailure, ObjectStoreException, RecoveryException {
        if (present.values().stream().allMatch(there -> log.of(there).begun() == null)) {
            log.create(replicationFactor);
        }
        Map<String, ExportLog.State> steps = new HashMap<>();
        for (ExportTopic topic : topics) {
            TopicDescription there = present.get(topic.name());
            if (there == null) {
                target.create(
                        new NewTopic(topic.name(), topic.partitions().size(), replicationFactor));
                there = target.describe(topic.name());
                requirePartitions(topic.cut(), there);
                present.put(topic.name(), there);
            }
            ExportLog.State state = log.of(there);
            ExportLog.Begun begun = state.begun();
            if (begun == null) {
                begun =
                        new ExportLog.Begun(
                                topic.cut(),
                                new TargetSettings(target, topic.name())
                                        .plan(
                                                topic,
                                                there.partitions().getFirst().replicas().size()));
            }
            if (state.written() == null) {
                steps.put(ExportLog.keyOf(there), new ExportLog.State(begun, null, null));
            }
        }
        if (!steps.isEmpty()) {
            log.begin(steps);
        }
        for (ExportTopic topic : topics) {
            prepare(topic, Objects.requireNonNull(present.get(topic.name())));
        }
    }

    private TargetSettings.Wanted settingsOf(TopicDescription there) {
        return Objects.requireNonNull(log.of(there).begun()).settings();
    }

    private void write() throws CommandFailure, IOException, RecoveryException {
        for (Work work : unwritten.values()) {
            log.requireOwner(work.topic().there());
            work.topic().settings().hold(settingsOf(work.topic().there()));
        }
        Lanes.run(
                lanes,
                partitions(),
                queue -> {
                    try (TargetLine line = new TargetLine(target)) {
                        for (PartitionCopy next = queue.poll(); next != null; next = queue.poll()) {
                            next.write(line);
                        }
                    }
                });
        for (Work work : unwritten.values()) {
            TopicDescription there = work.topic().there();
            ExportLog.Written written = work.topic().written(work.partitions(), settingsOf(there));
            List<Long> ends = endsOf(there, written);
            if (!ends.equals(written.records())) {
                throw new CommandFailure(
                        new Failure(
                                "the topic at the target has records that are not this export's",
                                "topic="
                                        + there.name()
                                        + ", ends="
                                        + ends
                                        + ", exported="
                                        + written.records(),
                                "stop its producers, delete it there and export again"));
            }
            log.requireOwner(there);
            log.append(Map.of(ExportLog.keyOf(there), new ExportLog.State(null, written, null)));
        }
    }

    /// The end offsets at the target, none of them before the end of the export.
    private List<Long> endsOf(TopicDescription there, ExportLog.Written written)
            throws CommandFailure {
        List<Long> ends = target.endOffsets(there);
        for (int i = 0; i < written.records().size(); i++) {
            if (i >= ends.size() || ends.get(i) < written.records().get(i)) {
                throw new CommandFailure(
                        new Failure(
                                "the target has lost records that it acknowledged",
                                "topic="
                                        + there.name()
                                        + ", ends="
                                        + ends
                                        + ", exported="
                                        + written.records(),
                                "delete the topic there and export again"));
            }
        }
        return ends;
    }

    private void settle(ExportTopic now, boolean applyRetention) throws CommandFailure {
        TopicDescription there = Objects.requireNonNull(present.get(now.name()));
        ExportLog.State state = log.of(there);
        ExportLog.Begun begun = Objects.requireNonNull(state.begun());
        ExportLog.Written written = Objects.requireNonNull(state.written());
        var _ = endsOf(there, written);
        TargetSettings settings = new TargetSettings(target, now.name());
        boolean keepAll = written.expires() && !applyRetention;
        if (state.settled() == null) {
            settings.release(begun.settings(), keepAll);
        } else if (written.expires() && applyRetention) {
            settings.applyRetention(begun.settings());
        }
        if (keepAll && (state.settled() == null || settings.keepsAll())) {
            report.warn(
                    "retention is off, because it would delete exported records at once: topic="
                            + now.name()
                            + ", retention.ms="
                            + begun.settings().retentionMs()
                            + ", retention.bytes="
                            + begun.settings().retentionBytes()
                            + "; repeat the command with --apply-retention to switch it on");
        }
        begun.settings().notes().forEach(report::warn);

        Set<String> settled = new TreeSet<>(Objects.requireNonNullElse(state.settled(), List.of()));
        TargetGroups groups = new TargetGroups(target, report);
        written.groups()
                .forEach((group, offsets) -> {
                    if (!settled.contains(group) && groups.commit(group, now.name(), offsets)) {
                        settled.add(group);
                    }
                });
        if (!List.copyOf(settled).equals(state.settled())) {
            log.append(
                    Map.of(
                            ExportLog.keyOf(there),
                            new ExportLog.State(null, null, List.copyOf(settled))));
        }
        report.finished(
                begun.cut(),
                now,
                written.records().stream().mapToLong(Long::longValue).sum(),
                written.lost());
    }
}
