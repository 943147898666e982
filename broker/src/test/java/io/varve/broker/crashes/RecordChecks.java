// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Each partition is a prefix of what was written to it, without gaps. Stateless.
final class RecordChecks {
    private RecordChecks() {}

    static void check(Restored restored, Verdicts verdicts) {
        for (ToldTopic topic : restored.told.topics) {
            for (Served.Partition partition :
                    restored.topic(topic).map(Served.Topic::partitions).orElse(List.of())) {
                checkServed(restored, topic, partition, verdicts);
                checkTrims(restored, topic, partition, verdicts);
            }
            checkStretches(restored, topic, verdicts);
        }
        for (Sent sent : restored.told.records.values()) {
            if (sent.call.isAcknowledged()) {
                checkAcknowledged(restored, sent, verdicts);
            }
        }
    }

    private static void checkServed(
            Restored restored, ToldTopic topic, Served.Partition partition, Verdicts verdicts) {
        Set<String> seen = new HashSet<>();
        partition
                .records()
                .forEach((offset, content) -> {
                    Sent sent = restored.told.records.get(content.id());
                    if (sent == null
                            || !restored.crash.mayKnow(sent.call)
                            || !sent.topic.equals(topic)
                            || sent.partition != partition.number()) {
                        verdicts.wrong(
                                "a record was not written to its partition",
                                content + " in " + topic + "-" + partition.number());
                    } else if (!sent.content.equals(content)) {
                        verdicts.wrong("a record has other bytes", sent + " is " + content);
                    } else if (sent.call.isAcknowledged() && sent.offset != offset) {
                        verdicts.wrong("a record has another offset", sent + " is at " + offset);
                    } else if (!seen.add(content.id())) {
                        verdicts.wrong("a record is there twice", sent);
                    }
                });
    }

    private static void checkTrims(
            Restored restored, ToldTopic topic, Served.Partition partition, Verdicts verdicts) {
        for (ToldTopic.Trim trim : topic.trims) {
            if (trim.partition() == partition.number()
                    && restored.promises(trim.call())
                    && topic.trims.stream()
                            .noneMatch(other -> mayUndo(restored.crash, other.undo(), trim))
                    && partition.startOffset() < trim.startOffset()) {
                verdicts.wrong(
                        "records are back that were deleted before restoredUntil",
                        topic + ", " + trim + ", startOffset=" + partition.startOffset());
            }
        }
    }

    /// A put-back that has no answer may have worked at any time.
    private static boolean mayUndo(Crash crash, Call putBack, ToldTopic.Trim trim) {
        return crash.mayKnow(putBack)
                && putBack.acknowledged.time().isAfter(trim.call().asked.time());
    }

    private static void checkStretches(Restored restored, ToldTopic topic, Verdicts verdicts) {
        for (ToldTopic.Stretch stretch : topic.stretches) {
            if (restored.promises(stretch.leftOut())
                    && !restored.crash.mayKnow(stretch.takenBack())) {
                stretch.records().stream()
                        .filter(restored::serves)
                        .forEach(sent ->
                                verdicts.wrong(
                                        "a record is back that was left out before restoredUntil",
                                        sent));
            }
        }
    }

    private static void checkAcknowledged(Restored restored, Sent sent, Verdicts verdicts) {
        Optional<Served.Partition> partition = restored.partition(sent.topic, sent.partition);
        if (partition.isPresent()
                && sent.offset < partition.get().startOffset()
                && !mayBeDeleted(restored, sent)) {
            verdicts.wrong("the log starts behind a record that nothing deleted", sent);
        }
        if (sent.transactional || restored.accountsFor(sent)) {
            return;
        }
        if (partition.isPresent() && sent.offset < partition.get().endOffset()) {
            verdicts.wrong("a record is missing in front of the restored end", sent);
        } else if (restored.promises(sent.call)) {
            verdicts.wrong("a record from before restoredUntil is missing", sent);
        }
    }

    private static boolean mayBeDeleted(Restored restored, Sent sent) {
        Crash crash = restored.crash;
        Instant written = Instant.ofEpochMilli(sent.content.timestampMs());
        return sent.topic.retention().map(written::plus).filter(crash.time()::isAfter).isPresent()
                || sent.topic.trims.stream()
                        .anyMatch(trim ->
                                trim.partition() == sent.partition
                                        && trim.startOffset() > sent.offset
                                        && crash.mayKnow(trim.call())
                                        && !restored.promises(trim.undo()));
    }
}
