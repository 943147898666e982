// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.admin.CommandFailure;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.records.CommittedRecords;
import io.varve.recovery.snapshot.Moment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/// Writes topics from a bucket to somewhere else. A repeated run writes the rest of the same state.
/// Owner: one thread.
///
/// @param names each a topic, `NAME.ID` or a pattern
/// @param asked the moment as it was typed; a repeated run has the same
public record Export(
        ObjectStore store,
        List<String> names,
        Moment moment,
        String asked,
        boolean acceptLoss,
        ExportReport report) {
    /// All lanes together read at most so much ahead.
    private static final long READ_AHEAD_BYTES_MAX = 256 << 20;

    private record Planned(
            ExportPlanner planner,
            List<ExportTopic> topics,
            CommittedRecords.Source source,
            int lanes) {}

    /// @param replicationFactor of new topics; null for the default
    public void toKafka(
            String address,
            Properties client,
            @Nullable Short replicationFactor,
            boolean applyRetention,
            InstantSource clock)
            throws CommandFailure, IOException, RecoveryException {
        try (KafkaTarget target = KafkaTarget.connect(address, client)) {
            Planned plan = plan(true);
            new KafkaExport(target, plan.planner(), plan.source(), plan.lanes(), report, clock)
                    .run(plan.topics(), replicationFactor, applyRetention);
        }
    }

    public void toParquet(Path folder) throws CommandFailure, IOException, RecoveryException {
        Planned plan = plan(false);
        new ParquetExport(folder, plan.planner(), plan.source(), plan.lanes(), report)
                .run(plan.topics());
    }

    private Planned plan(boolean forKafka) throws IOException, RecoveryException {
        ExportPlanner planner = new ExportPlanner(store, forKafka, acceptLoss);
        List<ExportTopic> found = planner.plan(names, moment, asked);
        // A cluster that was the target of an export has this topic, and a pattern may match it.
        List<ExportTopic> topics =
                found.stream()
                        .filter(topic -> found.size() == 1 || !topic.name().equals(ExportLog.TOPIC))
                        .toList();
        long heapBytes = Runtime.getRuntime().maxMemory();
        int lanes =
                Math.min(
                        Lanes.countFor(heapBytes, !forKafka),
                        topics.stream().mapToInt(topic -> topic.partitions().size()).sum());
        return new Planned(
                planner,
                topics,
                new CommittedRecords.Source(
                        store, Math.min(READ_AHEAD_BYTES_MAX, heapBytes / 8) / lanes, acceptLoss),
                lanes);
    }
}
