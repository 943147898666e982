// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Collects what an export did and what it left out. Thread-safe.
public final class ExportReport {
    private final Map<String, Exported> topics = new TreeMap<>();
    private final Map<String, Long> written = new HashMap<>();
    private final Set<String> lost = new LinkedHashSet<>();
    private final Set<String> groups = new TreeSet<>();
    private final Set<String> groupsLeft = new LinkedHashSet<>();
    private final Set<String> warnings = new LinkedHashSet<>();
    private long compared;

    /// @param cut the time of the tick; null without one
    /// @param records that the destination has of this export
    /// @param written by this run
    /// @param openTransactions left out, counted once per partition
    public record Exported(
            String name,
            int partitions,
            @Nullable String cut,
            long records,
            long written,
            long openTransactions) {}

    /// The answer.
    ///
    /// @param groups whose offsets this run committed
    /// @param groupsLeft groups that did not get their offsets, each with the reason
    public record View(
            boolean complete,
            List<Exported> topics,
            List<String> groups,
            List<String> groupsLeft,
            List<String> lost,
            List<String> warnings) {}

    synchronized void wrote(String topic, long records) {
        written.merge(topic, records, Long::sum);
    }

    synchronized void compared(long records) {
        compared += records;
    }

    synchronized void warn(String warning) {
        warnings.add(warning);
    }

    synchronized void committed(String group) {
        groups.add(group);
    }

    synchronized void notCommitted(String reason) {
        groupsLeft.add(reason);
    }

    /// @param cut what was exported
    /// @param now what this run's command line means in the bucket
    synchronized void finished(
            ExportCut cut, ExportTopic now, long records, Collection<String> losses) {
        Long tickMs = cut.tickMs();
        topics.put(
                cut.topic(),
                new Exported(
                        cut.topic(),
                        cut.partitions().size(),
                        tickMs == null ? null : Instant.ofEpochMilli(tickMs).toString(),
                        records,
                        written.getOrDefault(cut.topic(), 0L),
                        cut.openTransactions()));
        lost.addAll(cut.lost());
        lost.addAll(losses);
        if (cut.openTransactions() > 0) {
            warn(
                    "open transactions are left out: topic="
                            + cut.topic()
                            + ", transactions="
                            + cut.openTransactions());
        }
        long later = offsetsOf(now.cut()) - offsetsOf(cut);
        if (later == 0) {
            warnings.addAll(now.warnings());
        } else if (later > 0) {
            warn(
                    "the bucket has gone on since this export began, and the newer records are not exported: topic="
                            + cut.topic()
                            + ", offsets="
                            + later
                            + "; delete the export of this topic to export them too");
        }
    }

    private static long offsetsOf(ExportCut cut) {
        return cut.partitions().stream().mapToLong(ExportCut.Partition::endOffset).sum();
    }

    public synchronized String progress() {
        return written.values().stream().mapToLong(Long::longValue).sum()
                + " records written"
                + (compared == 0 ? "" : ", " + compared + " were there already");
    }

    public synchronized View view() {
        return new View(
                lost.isEmpty() && groupsLeft.isEmpty(),
                List.copyOf(topics.values()),
                List.copyOf(groups),
                List.copyOf(groupsLeft),
                List.copyOf(lost),
                List.copyOf(warnings));
    }
}
