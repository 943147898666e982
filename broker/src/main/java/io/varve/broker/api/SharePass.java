// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.read.BatchReads;
import io.varve.broker.read.OffsetAnswer;
import io.varve.broker.read.OffsetLookup;
import io.varve.broker.read.PartitionReader;
import io.varve.broker.read.ReadOutcome;
import io.varve.broker.share.SharePartition;
import io.varve.broker.share.SharePartitions;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.state.AbortedTxn;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.coordinator.group.ShareGroupAutoOffsetResetStrategy;

/// A fetch of a share group's member on its way: reads what nobody has yet, and acquires it; waits
/// while there is nothing.
///
/// Owner: one thread at a time.
final class SharePass {
    /// Of one partition at a time, but for one larger batch: members take some hundred records.
    private static final int READ_BYTES_MAX = 1 << 20;

    /// As for other fetches: what the bucket has not given by then is in its cache the next time.
    private static final Duration BUCKET_WAIT = Duration.ofMillis(500);

    private static final ReadOutcome LATE = new ReadOutcome.AtEnd();

    /// What a pass looks at.
    ///
    /// @param workers threads that may read the local disk
    /// @param memory a permit for each byte that these fetches may hold at a time
    record Sources(
            Partitions partitions,
            PartitionReader reader,
            OffsetLookup offsets,
            SharePartitions shares,
            Executor workers,
            InstantSource clock,
            Semaphore memory) {}

    /// @param deadlineMs until when it may wait
    record Wanted(
            String group,
            SharePartition.Taker taker,
            List<TopicIdPartition> partitions,
            int minBytes,
            int maxBytes,
            boolean committedOnly,
            long deadlineMs,
            BooleanSupplier isConnected) {}

    /// A partition that nobody else of the group fetches meanwhile.
    private record Reading(
            TopicIdPartition id,
            SharePartition partition,
            long from,
            int permits,
            CompletableFuture<ReadOutcome> outcome) {}

    /// @param aborted transactions
    private record Found(Reading reading, MemoryRecords records, List<AbortedTxn> aborted) {
        private List<SharePartition.Batch> batches() {
            List<SharePartition.Batch> batches = new ArrayList<>();
            for (MutableRecordBatch batch : records.batches()) {
                batches.add(
                        new SharePartition.Batch(
                                batch.baseOffset(),
                                batch.lastOffset(),
                                isEmpty(batch) || isAborted(batch)));
            }
            return batches;
        }

        /// It may span billions of offsets, and a member would have to answer for each.
        private static boolean isEmpty(MutableRecordBatch batch) {
            return batch.sizeInBytes() == BatchHeader.HEADER_BYTES;
        }

        private boolean isAborted(MutableRecordBatch batch) {
            return batch.isTransactional()
                    && !batch.isControlBatch()
                    && aborted.stream()
                            .anyMatch(each ->
                                    each.producerId() == batch.producerId()
                                            && each.firstOffset() <= batch.baseOffset()
                                            && batch.baseOffset() < each.markerOffset());
        }

        /// The batches that have what was acquired.
        private MemoryRecords having(List<AcquiredRecords> acquired) {
            long first = acquired.getFirst().firstOffset();
            long last = acquired.getLast().lastOffset();
            int from = 0;
            int to = 0;
            for (MutableRecordBatch batch : records.batches()) {
                if (batch.baseOffset() > last) {
                    break;
                }
                to += batch.sizeInBytes();
                from = batch.lastOffset() < first ? to : from;
            }
            return MemoryRecords.readableRecords(records.buffer().slice(from, to - from));
        }
    }

    private final Sources sources;
    private final Wanted wanted;
    private final Map<TopicIdPartition, PartitionData> answers = new LinkedHashMap<>();
    private final CompletableFuture<Map<TopicIdPartition, PartitionData>> answer =
            new CompletableFuture<>();

    SharePass(Sources sources, Wanted wanted) {
        this.sources = sources;
        this.wanted = wanted;
    }

    /// @return what was acquired, and what is wrong with a partition
    CompletableFuture<Map<TopicIdPartition, PartitionData>> begin() {
        sources.workers().execute(this::look);
        return answer;
    }

    /// Takes its place among those who wait first and looks then, so that what comes in between is
    /// not missed.
    private void look() {
        Duration left = Duration.ofMillis(wanted.deadlineMs() - sources.clock().millis());
        boolean isLast = !left.isPositive();
        CompletableFuture<Boolean> woken =
                isLast
                        ? CompletableFuture.completedFuture(false)
                        : sources.shares().park(partitions(), left);
        List<Reading> readings = new ArrayList<>();
        try {
            wanted.partitions().forEach(id -> read(id).ifPresent(readings::add));
        } catch (RuntimeException | Error failure) {
            fail(readings, failure);
            return;
        }
        CompletableFuture<?> _ =
                CompletableFuture.allOf(
                                readings.stream()
                                        .map(Reading::outcome)
                                        .toArray(CompletableFuture<?>[]::new))
                        .thenAccept(_ -> acquireOrWait(readings, woken, isLast))
                        .exceptionally(failure -> {
                            fail(readings, failure);
                            return null;
                        });
    }

    private void fail(List<Reading> readings, Throwable failure) {
        readings.forEach(reading -> end(reading, true));
        answer.completeExceptionally(failure);
    }

    private void end(Reading reading, boolean tellOthers) {
        sources.memory().release(reading.permits());
        reading.partition().endFetch(tellOthers);
    }

    private Set<PartitionId> partitions() {
        return wanted.partitions().stream()
                .map(id -> new PartitionId(id.topicId(), id.partition()))
                .collect(Collectors.toSet());
    }

    private Optional<Reading> read(TopicIdPartition id) {
        switch (sources.partitions().place(id.topic(), id.topicId(), id.partition())) {
            case PartitionPlace.Unknown unknown -> refuse(id, unknown.error());
            case PartitionPlace.Elsewhere _ -> refuse(id, Errors.NOT_LEADER_OR_FOLLOWER);
            case PartitionPlace.Here here -> {
                SharePartition partition =
                        sources.shares()
                                .open(
                                        wanted.group(),
                                        here.view(),
                                        strategy -> firstOffset(here.view(), strategy));
                Optional<ApiException> lost = partition.lost();
                if (lost.isEmpty()) {
                    return read(id, here.view(), partition);
                } else if (!(lost.get() instanceof CoordinatorNotAvailableException)) {
                    refuse(id, Errors.forException(lost.get()));
                }
            }
        }
        return Optional.empty();
    }

    private void refuse(TopicIdPartition id, Errors error) {
        answers.put(
                id,
                new PartitionData()
                        .setPartitionIndex(id.partition())
                        .setErrorCode(error.code())
                        .setErrorMessage(error.message())
                        .setRecords(MemoryRecords.EMPTY));
    }

    private Optional<Reading> read(
            TopicIdPartition id, PartitionView view, SharePartition partition) {
        int bytesMax =
                Math.clamp(wanted.maxBytes() / wanted.partitions().size(), 1, READ_BYTES_MAX);
        if (!sources.memory().tryAcquire(bytesMax)) {
            return Optional.empty();
        }
        OptionalLong from = partition.beginFetch();
        if (from.isEmpty()) {
            sources.memory().release(bytesMax);
            return Optional.empty();
        }
        long offset = from.getAsLong();
        PartitionReader reader = sources.reader();
        CompletableFuture<ReadOutcome> outcome =
                reader.inOrder(
                        wanted.group(),
                        view,
                        offset,
                        () -> reader.read(view, offset, bytesMax, wanted.committedOnly(), true));
        return Optional.of(new Reading(id, partition, offset, bytesMax, inTime(outcome)));
    }

    /// The outcome, or that it is late; then its records are released when they come.
    private static CompletableFuture<ReadOutcome> inTime(CompletableFuture<ReadOutcome> outcome) {
        if (outcome.isDone()) {
            return outcome;
        }
        return outcome.copy()
                .completeOnTimeout(LATE, BUCKET_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(first -> {
                    if (isLate(first)) {
                        CompletableFuture<?> _ = outcome.thenAccept(SharePass::release);
                    }
                    return first;
                });
    }

    @SuppressWarnings("ReferenceEquality") // this very one
    private static boolean isLate(ReadOutcome outcome) {
        return outcome == LATE;
    }

    private static void release(ReadOutcome late) {
        if (late instanceof ReadOutcome.Ready ready) {
            ready.records().release();
        }
    }

    private CompletableFuture<Long> firstOffset(
            PartitionView view, ShareGroupAutoOffsetResetStrategy strategy) {
        long timestamp =
                switch (strategy.type()) {
                    case EARLIEST -> ListOffsetsRequest.EARLIEST_TIMESTAMP;
                    case LATEST -> ListOffsetsRequest.LATEST_TIMESTAMP;
                    case BY_DURATION -> strategy.timestamp();
                };
        return CompletableFuture.completedFuture(view)
                .thenComposeAsync(
                        known -> sources.offsets().lookUp(known, timestamp, false),
                        sources.workers())
                .thenApply(found ->
                        switch (found) {
                            case OffsetAnswer.Found at -> at.offset();
                            case OffsetAnswer.None _ -> view.highWatermark();
                            case OffsetAnswer.Failed failed ->
                                    throw failed.error().exception(failed.message());
                        });
    }

    private void acquireOrWait(
            List<Reading> readings, CompletableFuture<Boolean> woken, boolean isLast) {
        List<Found> found = new ArrayList<>();
        boolean isLate = false;
        for (Reading reading : readings) {
            ReadOutcome outcome = reading.outcome().join();
            isLate |= isLate(outcome);
            switch (outcome) {
                case ReadOutcome.Ready ready -> {
                    ByteBuffer bytes = BatchReads.inMemory(ready.records()).join();
                    found.add(
                            new Found(
                                    reading,
                                    MemoryRecords.readableRecords(bytes),
                                    ready.aborted()));
                }
                case ReadOutcome.Failed failed -> refuse(reading.id(), failed.error());
                case ReadOutcome.AtEnd _, ReadOutcome.OutOfRange _ -> {}
            }
        }
        int bytes = found.stream().mapToInt(each -> each.records().sizeInBytes()).sum();
        boolean isEnough = bytes >= wanted.minBytes() || isLast || isLate || !answers.isEmpty();
        if (!isEnough && wanted.isConnected().getAsBoolean()) {
            readings.forEach(reading -> end(reading, false));
            CompletableFuture<?> _ = woken.thenAccept(_ -> look());
            return;
        }
        woken.complete(true); // gives up the place
        if (wanted.isConnected().getAsBoolean()) {
            acquire(found);
        }
        readings.forEach(reading -> end(reading, true));
        if (answers.isEmpty() && bytes > 0 && !isLast && wanted.isConnected().getAsBoolean()) {
            sources.workers().execute(this::look); // nothing but aborted transactions
        } else {
            answer.complete(answers);
        }
    }

    private void acquire(List<Found> found) {
        SharePartition.Taker taker = wanted.taker();
        int left = taker.recordsMax();
        for (Found each : found) {
            List<AcquiredRecords> acquired =
                    each.reading()
                            .partition()
                            .acquire(
                                    new SharePartition.Taker(
                                            taker.member(),
                                            left,
                                            taker.batchRecords(),
                                            taker.exact()),
                                    each.reading().from(),
                                    each.batches());
            if (!acquired.isEmpty()) {
                left -=
                        acquired.stream()
                                .mapToInt(
                                        part -> (int) (part.lastOffset() - part.firstOffset() + 1))
                                .sum();
                answers.put(
                        each.reading().id(),
                        new PartitionData()
                                .setPartitionIndex(each.reading().id().partition())
                                .setRecords(each.having(acquired))
                                .setAcquiredRecords(acquired));
            }
        }
    }
}
