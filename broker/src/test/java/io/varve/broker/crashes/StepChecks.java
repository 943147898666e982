// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.recovery.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/// Transactions are whole or absent, and no committed offset comes back without the records that
/// were read and written for it. Stateless.
final class StepChecks {
    private static final String ABORTED_IS_VISIBLE =
            "an aborted or undecided transaction is visible";
    private static final String TORN = "a transaction is torn";

    private StepChecks() {}

    /// For a copy in which no tick is whole. Its plan says that each shard ends at another moment.
    /// Still no aborted transaction may show, and the plan must warn of torn ones.
    static void checkWithoutTick(Restored restored, Verdicts verdicts) {
        Verdicts all = new Verdicts();
        check(restored, all);
        boolean warned =
                restored.plan.findings().stream()
                        .anyMatch(finding -> finding.kind() == Finding.Kind.TORN_TRANSACTION);
        all.examples.forEach((kind, example) -> {
            if (kind.equals(ABORTED_IS_VISIBLE) || (kind.equals(TORN) && !warned)) {
                verdicts.wrong(kind + ", and the plan does not say so", example);
            }
        });
    }

    static void check(Restored restored, Verdicts verdicts) {
        restored.told.steps.forEach((cursor, steps) -> check(restored, cursor, steps, verdicts));
        for (Step.Cursor cursor : restored.served.offsets().keySet()) {
            if (!restored.told.steps.containsKey(cursor)) {
                verdicts.wrong("a group has an offset that it did not commit", cursor);
            }
        }
        restored.plan
                .lowered()
                .forEach(lowered ->
                        verdicts.wrong("a committed offset lies behind the restored end", lowered));
    }

    private static void check(
            Restored restored, Step.Cursor cursor, List<Step> steps, Verdicts verdicts) {
        Long offset = restored.served.offsets().get(cursor);
        List<Step> candidates = new ArrayList<>();
        Step newestTransaction = null;
        for (Step step : steps) {
            if (step.transactional() && step.written().stream().anyMatch(restored::serves)) {
                checkVisible(restored, step, verdicts);
                newestTransaction = step;
                candidates.clear();
            } else if (step.transactional()) {
                if (restored.promises(step.commit())) {
                    verdicts.wrong("a transaction from before restoredUntil is missing", step);
                }
                continue;
            } else if (restored.promises(step.commit())) {
                candidates.clear();
            }
            if (restored.crash.mayKnow(step.commit())) {
                candidates.add(step);
            }
        }
        Optional<Step> standing =
                candidates.stream()
                        .filter(step -> Objects.equals(step.offset(), offset))
                        .findFirst();
        if (standing.isPresent()) {
            checkUpTo(restored, steps, standing.get(), verdicts);
        } else if (newestTransaction != null
                || (offset != null && steps.getLast().transactional())) {
            verdicts.wrong(
                    "a group's offset is not that of its newest transaction",
                    cursor + " is at " + offset + ", newest is " + newestTransaction);
        } else if (offset != null
                || steps.stream().anyMatch(step -> restored.promises(step.commit()))) {
            verdicts.wrong(
                    "a group's offset was not committed, or is older than restoredUntil",
                    cursor + " is at " + offset);
        }
        checkInputIsLeft(restored, cursor, offset == null ? 0 : offset, verdicts);
    }

    private static void checkVisible(Restored restored, Step step, Verdicts verdicts) {
        if (!restored.crash.mayKnow(step.commit())) {
            verdicts.wrong(ABORTED_IS_VISIBLE, step);
            return;
        }
        missing(restored, step.written())
                .ifPresent(sent -> verdicts.wrong(TORN, step + " lacks " + sent));
        missing(restored, step.read())
                .ifPresent(sent ->
                        verdicts.wrong("a transaction lacks its input", step + " lacks " + sent));
    }

    /// An offset stands for its own step, and for each one that was committed before it.
    private static void checkUpTo(
            Restored restored, List<Step> steps, Step standing, Verdicts verdicts) {
        for (Step step : steps) {
            boolean last = step.commit().equals(standing.commit());
            if (last || step.commit().isAcknowledged()) {
                missing(restored, step.read())
                        .or(() -> missing(restored, step.written()))
                        .ifPresent(sent ->
                                verdicts.wrong(
                                        "a committed offset lacks a record that was read or written for it",
                                        standing + " lacks " + sent));
            }
            if (last) {
                return;
            }
        }
    }

    /// Clients delete only the input that all of its groups are done with.
    private static void checkInputIsLeft(
            Restored restored, Step.Cursor cursor, long offset, Verdicts verdicts) {
        TopicPartition input = cursor.partition();
        restored.partition(restored.told.topic(input.topic()), input.partition())
                .filter(partition -> partition.startOffset() > offset)
                .ifPresent(partition ->
                        verdicts.wrong(
                                "input is deleted that its group has yet to read",
                                cursor
                                        + " is at "
                                        + offset
                                        + ", startOffset="
                                        + partition.startOffset()));
    }

    private static Optional<Sent> missing(Restored restored, List<Sent> records) {
        return records.stream().filter(sent -> !restored.accountsFor(sent)).findFirst();
    }
}
