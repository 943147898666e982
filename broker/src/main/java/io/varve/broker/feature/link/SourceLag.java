// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.state.PartitionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// What the fetcher of one linked partition has seen of the source, for status. Times are in
/// nanoseconds of one clock. Thread-safe.
final class SourceLag {
    /// Trouble that an election ends is not named before this time.
    static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final int SAMPLES_MAX = 64;

    static final Accident SILENT =
            new Accident(
                    Accident.Kind.UNREACHABLE,
                    "the source's leader does not answer fetches; check the source, its quota for the link's user, and that the brokers here reach the addresses that it advertises");

    /// The source's end, in the answer to a request of that time.
    private record Sample(long askedNs, long endOffset) {}

    /// Ends that the copy has not reached, oldest first.
    private final List<Sample> ahead = new ArrayList<>();

    private @Nullable Sample newest;
    private @Nullable Sample reached;
    private long lastTimestampMs = RecordBatch.NO_TIMESTAMP;
    private boolean fetching;
    private boolean confirmed;
    private long wellNs;
    private @Nullable Accident trouble;
    private boolean urgent;

    synchronized void setFetching(boolean next, long nowNs) {
        fetching = next;
        confirmed = false;
        well(nowNs);
    }

    /// @param continues the source's log continues the copy, and this end is not outdated
    synchronized void saw(long askedNs, long sourceEnd, long copyEnd, boolean continues) {
        newest = new Sample(askedNs, sourceEnd);
        confirmed = continues;
        notifyAll();
        if (trouble == null) {
            wellNs = askedNs;
        }
        if (ahead.size() == SAMPLES_MAX) {
            for (int i = SAMPLES_MAX - 2; i > 0; i -= 2) {
                ahead.remove(i);
            }
        }
        if (ahead.isEmpty() || askedNs - ahead.getLast().askedNs() >= SAMPLE_NS) {
            ahead.add(newest);
        }
        reach(copyEnd);
    }

    private void reach(long copyEnd) {
        while (!ahead.isEmpty() && ahead.getFirst().endOffset() <= copyEnd) {
            reached = ahead.removeFirst();
        }
    }

    synchronized void copied(long timestampMs) {
        lastTimestampMs = timestampMs;
    }

    synchronized void well(long nowNs) {
        wellNs = nowNs;
        trouble = null;
        urgent = false;
    }

    /// @param isUrgent it will not pass by itself
    /// @return whether it is urgent and new
    synchronized boolean failed(Accident accident, boolean isUrgent) {
        boolean isNew = trouble == null || trouble.kind() != accident.kind();
        trouble = accident;
        urgent = isUrgent;
        notifyAll();
        confirmed = false;
        return isUrgent && isNew;
    }

    /// Waits until the source has answered a request sent after that time, or cannot.
    synchronized void awaitAnswer(long sinceNs, LongSupplier leftNs) {
        try {
            while (fetching && !urgent && !confirms(sinceNs) && leftNs.getAsLong() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs.getAsLong());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean confirms(long sinceNs) {
        return confirmed && newest != null && newest.askedNs() - sinceNs > 0;
    }

    /// @param sinceNs when the question came
    synchronized PartitionProgress progress(
            PartitionView view, long sinceNs, long nowNs, long nowMs) {
        long end = view.highWatermark();
        reach(end);
        Long records =
                fetching && newest != null && nowNs - newest.askedNs() < PATIENCE_NS
                        ? Long.valueOf(Math.max(0, newest.endOffset() - end))
                        : null;
        Accident accident =
                fetching && (urgent || nowNs - wellNs >= PATIENCE_NS)
                        ? Objects.requireNonNullElse(trouble, SILENT)
                        : null;
        if (records != null && records == 0 && !confirmed) {
            records = null;
        }
        return new PartitionProgress(
                view.id().topicId().toString(),
                view.id().partition(),
                end,
                newest == null ? null : newest.endOffset(),
                records,
                records != null && records == 0 ? Long.valueOf(0) : ageMs(nowNs, nowMs),
                view.sourceTransactions().size(),
                confirms(sinceNs),
                accident,
                List.of(),
                0);
    }

    /// Until the copy reaches the first end that this leader saw, only timestamps tell its age.
    private @Nullable Long ageMs(long nowNs, long nowMs) {
        if (reached != null) {
            return TimeUnit.NANOSECONDS.toMillis(nowNs - reached.askedNs());
        } else if (ahead.isEmpty()) {
            return null;
        }
        return Math.max(
                TimeUnit.NANOSECONDS.toMillis(nowNs - ahead.getFirst().askedNs()),
                lastTimestampMs < 0 ? 0 : nowMs - lastTimestampMs);
    }
}
