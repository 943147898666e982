// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Gives every record of a range, whole and in order, or fails. Owner: one request.
///
/// @param turns one is held while fetched batches are in memory
/// @param patient whether it waits for its turns and the user's quota without a limit
record PartitionScan(
        TopicLeaders leaders,
        InstantSource clock,
        boolean uncommitted,
        Semaphore turns,
        boolean patient) {
    /// For how long a partition may give nothing.
    private static final long STALL_MS_MAX = 30_000;

    private static final long PAUSE_MS = 50;
    private static final long TICK_MS = 5_000;

    /// Takes the records.
    interface Receiver {
        /// @return whether it wants more
        boolean take(StoredRecord record, RecordView.@Nullable Transaction transaction)
                throws IOException, CommandFailure, InterruptedException;

        /// Called before every fetch, and while the scan waits.
        default void tick() throws IOException {}
    }

    /// @return false when the receiver wanted no more
    boolean scan(Range range, Receiver receiver)
            throws IOException, CommandFailure, InterruptedException {
        var isolation = new Isolation(uncommitted);
        Range left = range;
        long stalledMs = 0;
        while (!left.isDone()) {
            awaitTurn(receiver);
            long startMs = clock.millis();
            Range before = left;
            try {
                left = fetch(before, isolation, receiver);
            } finally {
                turns.release();
            }
            if (left == null) {
                return false;
            } else if (!left.equals(before)) {
                stalledMs = 0;
            } else if (stalledMs > STALL_MS_MAX) {
                throw leaders.unavailable(range.partition());
            } else {
                leaders.pause(
                        leaders.trouble(range.partition()).isPresent()
                                ? TopicLeaders.RETRY_MS
                                : PAUSE_MS);
                stalledMs += clock.millis() - startMs;
            }
        }
        return true;
    }

    /// A user who waits for a quota holds no turn.
    private void awaitTurn(Receiver receiver)
            throws IOException, CommandFailure, InterruptedException {
        long endMs = clock.millis() + STALL_MS_MAX;
        while (patient || clock.millis() < endMs) {
            receiver.tick();
            if (leaders.throttledMs() > 0) {
                leaders.pause(Math.min(TICK_MS, leaders.throttledMs()));
            } else if (turns.tryAcquire(TICK_MS, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
        throw new CommandFailure(
                CommandFailure.Kind.UNAVAILABLE,
                new Failure(
                        "this broker is busy with other reads, or your quota is used up",
                        "try again later"));
    }

    /// @return what is left of the range; null when the receiver wants no more
    private @Nullable Range fetch(Range range, Isolation isolation, Receiver receiver)
            throws IOException, CommandFailure, InterruptedException {
        int partition = range.partition();
        int bytesMax = range.size() == 1 ? 1 : TopicLeaders.FETCH_BYTES_MAX / 2;
        TopicLeaders.Fetched fetched =
                leaders.fetch(
                                List.of(
                                        new TopicLeaders.Wanted(
                                                partition,
                                                range.from(),
                                                bytesMax,
                                                isolation.committedOnly(range.from()))))
                        .get(partition);
        if (fetched == null) {
            return range;
        } else if (fetched.outOfRange()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "records were deleted before they were read",
                            "partition=" + partition + ", offset=" + range.from(),
                            "start again, from a later offset or time"));
        }
        isolation.learn(fetched);
        try (var records = new FetchedRecords(fetched, range.from(), range.to(), uncommitted)) {
            for (StoredRecord each = records.next(); each != null; each = records.next()) {
                if (!receiver.take(each, records.transaction())) {
                    return null;
                }
            }
            return Range.exact(partition, records.position(), range.to());
        }
    }
}
