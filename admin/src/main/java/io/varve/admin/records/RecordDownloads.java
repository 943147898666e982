// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import io.varve.admin.CommandFailure;
import io.varve.admin.KafkaRequests;
import io.varve.recovery.Failure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.utils.ByteBufferInputStream;
import org.jspecify.annotations.Nullable;

/// Downloads of whole records, a bounded number at a time. A download is planned first, while a
/// failure can still be answered as one, and then written. Thread-safe.
public final class RecordDownloads {
    /// Each takes one of the requests that the console serves at a time.
    private static final int DOWNLOADS_MAX = 16;

    private static final long PLACE_LIMIT_MS = 10_000;

    /// The line of a record takes several times its size, so one larger than this is written at a
    /// time.
    private static final int LARGE_BYTES = 1 << 20;

    /// What is left to do.
    @FunctionalInterface
    public interface Download {
        /// @param requests of the user who planned it
        /// @throws IOException also when it cannot be completed; what was written is only a part
        void writeTo(KafkaRequests requests, OutputStream out)
                throws IOException, InterruptedException;
    }

    @FunctionalInterface
    private interface Work {
        void run(PartitionScan scan) throws IOException, CommandFailure, InterruptedException;
    }

    private final InstantSource clock;
    private final Semaphore places = new Semaphore(DOWNLOADS_MAX, true);

    /// Not those of [RecordReads], because a slow client holds one for long.
    private final Semaphore turns;

    private final Semaphore large = new Semaphore(1, true);

    /// @param heapBytes of the broker
    public RecordDownloads(InstantSource clock, long heapBytes) {
        this.clock = clock;
        turns = new Semaphore(RecordReads.turnsFor(heapBytes), true);
    }

    /// JSON lines of all records that the query wants, up to the present ends: partition by
    /// partition, oldest first. `Newest` covers what `Oldest` does.
    public Download lines(KafkaRequests requests, RecordQuery query, long recordsMax)
            throws CommandFailure, InterruptedException {
        if (query.from() instanceof From.Live) {
            throw new CommandFailure(
                    new Failure(
                            "a live read has no end to download",
                            "give from=oldest, an offset or a time"));
        }
        var leaders = new TopicLeaders(requests, clock, query.topic());
        var finder = new Ranges(leaders, query);
        List<Range> ranges =
                finder.sought(
                        finder.opened(finder.unknown(), Merge.PATIENCE_MS).stream()
                                .filter(range -> !range.isDone())
                                .toList(),
                        Merge.PATIENCE_MS);
        for (Range range : ranges) {
            if (range.state() != Range.State.EXACT) {
                throw leaders.unavailable(range.partition());
            }
        }
        awaitPlace();
        places.release();
        Uuid topicId = leaders.id();
        return (again, out) -> {
            var lines = new RecordLines(out, clock);
            try {
                run(
                        again,
                        query.topic(),
                        topicId,
                        query.uncommitted(),
                        scan -> new Writing(query, lines, recordsMax).write(scan, ranges));
            } catch (CommandFailure e) {
                lines.fail(String.valueOf(e.getMessage()));
                throw new IOException(e.getMessage(), e);
            }
            lines.end();
        };
    }

    /// The very bytes of the key or the value of a record that [RecordReads#one] has found.
    public Download bytes(KafkaRequests requests, String topic, RecordView record, boolean key)
            throws CommandFailure, InterruptedException {
        String place = ": partition=" + record.partition() + ", offset=" + record.offset();
        if (record.problem() != null) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(record.problem() + place, "use varve consume"));
        } else if ((key ? record.key() : record.value()) == null) {
            throw new CommandFailure(
                    CommandFailure.Kind.NOT_FOUND,
                    "the record has no " + (key ? "key" : "value") + place);
        }
        Uuid topicId = new TopicLeaders(requests, clock, topic).id();
        awaitPlace();
        places.release();
        Range range = Range.exact(record.partition(), record.offset(), record.offset() + 1);
        return (again, out) -> {
            try {
                run(
                        again,
                        topic,
                        topicId,
                        true,
                        scan -> {
                            if (scan.scan(
                                    range,
                                    (found, _) -> !copy(key ? found.key() : found.value(), out))) {
                                throw new IOException("the record is gone" + place);
                            }
                        });
            } catch (CommandFailure e) {
                throw new IOException(e.getMessage(), e);
            }
        };
    }

    private static boolean copy(@Nullable ByteBuffer bytes, OutputStream out) throws IOException {
        if (bytes != null) {
            new ByteBufferInputStream(bytes.duplicate()).transferTo(out);
        }
        return bytes != null;
    }

    private void awaitPlace() throws CommandFailure, InterruptedException {
        if (!places.tryAcquire(PLACE_LIMIT_MS, TimeUnit.MILLISECONDS)) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure(
                            "this broker is busy with other downloads",
                            "try again later, or use varve consume"));
        }
    }

    private void run(
            KafkaRequests requests, String topic, Uuid topicId, boolean uncommitted, Work work)
            throws IOException, CommandFailure, InterruptedException {
        var leaders = new TopicLeaders(requests, clock, topic);
        leaders.requireSame(topicId);
        awaitPlace();
        try {
            work.run(new PartitionScan(leaders, clock, uncommitted, turns, true));
        } finally {
            places.release();
        }
    }

    private final class Writing implements PartitionScan.Receiver {
        private final RecordQuery query;
        private final RecordLines lines;
        private long recordsLeft;
        private int partition;

        Writing(RecordQuery query, RecordLines lines, long recordsMax) {
            this.query = query;
            this.lines = lines;
            recordsLeft = recordsMax;
        }

        void write(PartitionScan scan, List<Range> ranges)
                throws IOException, CommandFailure, InterruptedException {
            for (Range range : ranges) {
                partition = range.partition();
                if (!scan.scan(range, this)) {
                    return;
                }
            }
        }

        @Override
        public boolean take(StoredRecord record, RecordView.@Nullable Transaction transaction)
                throws IOException, CommandFailure, InterruptedException {
            StoredRecord wanted = query.select(record);
            if (wanted == null) {
                return true;
            }
            boolean isLarge = wanted.bytes() > LARGE_BYTES;
            if (isLarge) {
                large.acquire();
            }
            try {
                lines.write(query.topic(), partition, wanted);
            } finally {
                if (isLarge) {
                    large.release();
                }
            }
            return --recordsLeft > 0;
        }

        @Override
        public void tick() throws IOException {
            lines.keepAlive();
        }
    }
}
