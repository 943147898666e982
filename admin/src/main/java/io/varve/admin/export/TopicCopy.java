// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.recovery.records.CommittedRecords;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.TopicDescription;

/// One topic on its way to the target. Thread-safe.
///
/// @param there the topic at the target
/// @param lost accepted losses that reading has found
record TopicCopy(
        Run run,
        ExportTopic source,
        TopicDescription there,
        TargetSettings settings,
        Set<String> lost) {
    /// What the topics of one run share.
    record Run(
            KafkaTarget target,
            ExportLog log,
            CommittedRecords.Source source,
            ExportReport report,
            InstantSource clock) {}

    TopicCopy(Run run, ExportTopic source, TopicDescription there) {
        this(
                run,
                source,
                there,
                new TargetSettings(run.target(), source.name()),
                new ConcurrentSkipListSet<>());
    }

    boolean isCompacted() {
        return source.effective().getOrDefault("cleanup.policy", "").contains("compact");
    }

    /// The result, when all partitions are written.
    ExportLog.Written written(List<PartitionCopy> partitions, TargetSettings.Wanted wanted) {
        Map<String, Map<Integer, Long>> groups = new TreeMap<>();
        source.groups()
                .forEach((group, offsets) ->
                        offsets.forEach((number, offset) -> {
                            if (number < partitions.size() && offset >= 0) {
                                groups.computeIfAbsent(group, _ -> new TreeMap<>())
                                        .put(number, partitions.get(number).translate(offset));
                            }
                        }));
        long nowMs = run.clock().millis();
        return new ExportLog.Written(
                partitions.stream().map(PartitionCopy::records).toList(),
                groups,
                partitions.stream().anyMatch(partition -> partition.exceeds(wanted, nowMs)),
                Stream.concat(source.cut().lost().stream(), lost.stream()).toList());
    }
}
