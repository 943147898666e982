// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.faults.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.faults.history.LossChecks.Promise;
import io.varve.cli.faults.history.Violation.Kind;
import io.varve.cli.faults.history.WholeLog.Entry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// Record n of five is sent at 100 n and acknowledged 10 later; the restored log ends at offset 2.
class LossChecksTest {
    private static final TopicPartition P = new TopicPartition("orders", 0);

    private static Set<Kind> wrong(long untilNs, long lossNs, long plannedEnd, long... offsets) {
        List<Event> history = new ArrayList<>();
        for (long n = 0; n < 5; n++) {
            history.add(new Event.Sent(100 * n, 0, P, n));
            history.add(new Event.Acknowledged(100 * n + 10, 0, P, n, n));
        }
        List<Entry> entries = Arrays.stream(offsets).mapToObj(n -> new Entry(n, 0, n)).toList();
        Violations found = new Violations();
        LossChecks.restored(
                history,
                new WholeLog("restored", Map.of(P, new WholeLog.Partition(0, 2, entries))),
                new Promise(untilNs, Duration.ofNanos(lossNs), Map.of(P, plannedEnd)),
                found);
        return found.counts().keySet();
    }

    @Test
    void theEndMayBeMissingAsThePlanSaid() {
        assertThat(wrong(210, 190, 2, 0, 1)).isEmpty();
    }

    @Test
    void whatWasAcknowledgedBeforeThePlansTimeMustBeThere() {
        assertThat(wrong(211, 190, 2, 0, 1)).containsExactly(Kind.LOST);
    }

    @Test
    void nothingMayBeMissingBeforeTheEnd() {
        assertThat(wrong(0, 190, 2, 1)).containsExactly(Kind.LOST);
    }

    @Test
    void aPlanThatNamesTooLittleLossIsWrong() {
        assertThat(wrong(210, 189, 2, 0, 1)).containsExactly(Kind.PLAN);
    }

    @Test
    void aPlanThatNamesAnotherEndIsWrong() {
        assertThat(wrong(210, 190, 3, 0, 1)).containsExactly(Kind.PLAN);
    }
}
