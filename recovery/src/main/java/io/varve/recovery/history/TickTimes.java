// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import io.varve.manifest.metadata.Tick;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.protocol.ApiMessage;

/// The times at which ticks began. Such a time means its own tick (decision 0051), which can hold
/// what happened a moment later. So it is never the way back to before an event.
///
/// Owner: one thread.
final class TickTimes {
    private final LongStream.Builder timesMs = LongStream.builder();

    /// The ticks among records of the metadata.
    static Stream<Tick> ticksIn(List<ApiMessage> records) {
        return records.stream()
                .flatMap(record ->
                        record instanceof ConfigRecord config && Tick.isRecord(config)
                                ? Stream.of(Tick.fromLine(config.value()))
                                : Stream.empty());
    }

    void take(List<ApiMessage> records) {
        ticksIn(records).forEach(tick -> timesMs.add(tick.timeMs()));
    }

    /// Moves each way back in front of the ticks that it names. Call it once, after all records.
    List<Event> avoidedBy(List<Event> events) {
        long[] sorted = timesMs.build().sorted().toArray();
        return events.stream()
                .map(event -> {
                    Instant before = event.before();
                    while (Arrays.binarySearch(sorted, before.toEpochMilli()) >= 0) {
                        before = before.minusMillis(1);
                    }
                    return event.withBefore(before);
                })
                .toList();
    }
}
