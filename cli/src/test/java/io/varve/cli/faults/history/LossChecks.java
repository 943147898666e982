// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.faults.history;

import io.varve.cli.faults.history.Violation.Kind;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// What a log must be that was restored after all brokers died under load: its end may be missing,
/// but no more of it than the plan said. Stateless.
public final class LossChecks {
    private LossChecks() {}

    /// What the plan of the restore said.
    ///
    /// @param restoredUntilNs in the history's time; everything acknowledged before it is there
    /// @param lossMax the longest time whose records may be lost
    /// @param ends of the partitions
    public record Promise(long restoredUntilNs, Duration lossMax, Map<TopicPartition, Long> ends) {
        public Promise {
            ends = Map.copyOf(ends);
        }
    }

    /// A record by who sent it where.
    private record Name(TopicPartition partition, int producer, long sequence) {}

    /// Each partition is a prefix of what producers were told, and the plan was true.
    public static void restored(
            List<Event> history, WholeLog log, Promise promise, Violations found) {
        List<Event> needed =
                history.stream()
                        .filter(event ->
                                event instanceof Event.Acknowledged e
                                        && (e.atNs() < promise.restoredUntilNs()
                                                || !isCutOff(e, log)))
                        .toList();
        LogChecks.acknowledged(needed, log, found);
        Duration loss = loss(history, log);
        if (loss.compareTo(promise.lossMax()) > 0) {
            found.add(Kind.PLAN, "lost " + loss + ", the plan said at most " + promise.lossMax());
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        log.partitions().forEach((partition, read) -> ends.put(partition, read.end()));
        if (!ends.equals(promise.ends())) {
            found.add(Kind.PLAN, "ends are " + ends + ", the plan said " + promise.ends());
        }
    }

    /// From the first answer for a lost record to the last time that a lost record was sent. The
    /// brokers acknowledged lost records for at least so long, however late their answers came.
    public static Duration loss(List<Event> history, WholeLog log) {
        Map<Name, Long> sentNs = new HashMap<>();
        long firstNs = Long.MAX_VALUE;
        long lastNs = 0;
        for (Event event : history) {
            if (event instanceof Event.Sent e) {
                sentNs.put(new Name(e.partition(), e.producer(), e.sequence()), e.atNs());
            } else if (event instanceof Event.Acknowledged e && isCutOff(e, log)) {
                Name name = new Name(e.partition(), e.producer(), e.sequence());
                firstNs = Math.min(firstNs, e.atNs());
                lastNs = Math.max(lastNs, sentNs.getOrDefault(name, 0L));
            }
        }
        return Duration.ofNanos(Math.max(0, lastNs - firstNs));
    }

    private static boolean isCutOff(Event.Acknowledged record, WholeLog log) {
        WholeLog.Partition read = log.partitions().get(record.partition());
        return read == null || record.offset() >= read.end();
    }
}
