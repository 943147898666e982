// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/// The demo's checks fail when they should.
class DemoChecksTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final String REPORT =
            """
            {"restoredUntil": "1970-01-01T00:00:10Z", "rpo": {"seconds": 5.0}, "lost": [],
             "topics": [{"topic": "orders", "partitions": [{"partition": 0, "endOffset": 7}]}],
             "notes": [{"kind": "%s", "message": "a note"}]}
            """;

    private static Comparison.Result restored(long end, long lostAcknowledgedMs) {
        var lost = new TreeMap<>(Map.of(end, new Truth.Acknowledged(0, lostAcknowledgedMs)));
        return new Comparison.Result(
                end, end, 0, Map.of(ORDERS, lost), List.of(), Map.of(ORDERS, end));
    }

    @Test
    void everyRequestThatIsNotBookedExactlyOnceIsNamed() {
        Books books =
                new Books(
                        Set.of("half", "never", "once", "twice"),
                        Set.of("early", "waits"),
                        Map.of("early", 1, "half", 1, "lost", 1, "once", 1, "twice", 2),
                        Map.of("early", 1, "lost", 1, "once", 1, "twice", 2));

        assertThat(books.mismatches())
                .containsExactly(
                        "a request is booked without its offset: request=early, debits=1, credits=1",
                        "a request is not booked exactly once: request=half, debits=1, credits=0",
                        "a booking has no request: request=lost, debits=1, credits=1",
                        "a request is not booked exactly once: request=never, debits=0, credits=0",
                        "a request is not booked exactly once: request=twice, debits=2, credits=2");
    }

    @Test
    void aLossAfterRestoredUntilKeepsThePromises() throws Exception {
        Promises promises = Promises.parse(REPORT.replace("%s", "gap"));

        assertThat(promises.broken(restored(7, 10_000), 5_000)).isEmpty();
    }

    @Test
    void eachBrokenPromiseIsNamed() throws Exception {
        Promises promises = Promises.parse(REPORT.replace("%s", "torn-transaction"));

        assertThat(promises.broken(restored(6, 9_999), 5_001))
                .extracting(message -> message.split(":", -1)[0])
                .containsExactly(
                        "a note",
                        "end offset is not the promised one",
                        "a lost record is older than promised",
                        "more is lost than promised");
    }
}
