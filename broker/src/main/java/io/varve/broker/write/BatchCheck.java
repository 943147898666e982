// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import io.varve.broker.log.FrameTable;
import io.varve.broker.write.AppendOutcome.RecordFault;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.CorruptBatchException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/// Judges batches by themselves: shape, size, CRC, counts, timestamps, codec. Needs no state of the
/// partition, so it runs in the caller's thread and leaves the shard's one writer thread for what
/// needs order.
///
/// What is looked at inside a batch, and why:
/// - **uncompressed**: every record is walked (its fields and length, offset delta, timestamp), as
///   Kafka does: cheap, and a wrong count would make offsets lie.
/// - **compressed, stored as it came**: the header only. Kafka decompresses every batch to count
///   its records; here a producer that lies about the count inside its own compressed batch hurts
///   the readers of that batch and nobody else, because offsets come from the header, and
///   decompressing would cost more than everything else on the write path.
/// - **compressed, and another codec is asked for, keys are required, or the largest timestamp is
///   out of range or missing**: decompressed and walked too.
///
/// Thread-safe.
public final class BatchCheck {
    private static final int MAGIC_AT = 16;
    private static final int CODEC_MAX = CompressionType.ZSTD.id;

    private final InstantSource clock;
    private final int batchBytesMax;
    private final Function<PartitionId, String> topicNames;

    /// @param topicNames for messages: clients know their topics by name
    public BatchCheck(
            InstantSource clock, int batchBytesMax, Function<PartitionId, String> topicNames) {
        this.clock = clock;
        this.batchBytesMax = batchBytesMax;
        this.topicNames = topicNames;
    }

    /// What came of it.
    public sealed interface Result {
        /// Good batches, possibly rewritten into another buffer.
        record Good(ByteBuffer batches, List<Checked> checked) implements Result {}

        /// @param faults the records that are to blame, as far as they are known one by one
        record Bad(Errors error, String message, List<RecordFault> faults) implements Result {
            Bad(Errors error, String message) {
                this(error, message, List.of());
            }
        }
    }

    /// One good batch.
    ///
    /// @param maxTimestampMs largest timestamp of its records, which the header need not say
    ///   rightly
    record Checked(BatchHeader header, long maxTimestampMs) {}

    public Result check(AppendRequest request) {
        ByteBuffer batches = request.batches().slice();
        Result shape = shape(request, batches);
        if (!(shape instanceof Result.Good good)) {
            return shape;
        }
        for (Checked batch : good.checked()) {
            Result.Bad bad = checkBatch(request, batch.header());
            if (bad != null) {
                return bad;
            }
        }
        if (request.origin() == Origin.LINK) {
            return checkCopied(good);
        }
        long nowMs = clock.millis();
        List<Checked> walked = new ArrayList<>(good.checked().size());
        for (Checked batch : good.checked()) {
            if (!isWalked(request, batch.header(), nowMs)) {
                walked.add(batch);
                continue;
            }
            RecordWalk walk = new RecordWalk(request, () -> nameOf(request.id()), nowMs);
            Result.Bad bad = walk.check(batch.header());
            if (bad != null) {
                return bad;
            }
            walked.add(new Checked(batch.header(), walk.maxTimestampMs()));
        }
        return BatchConversion.needed(request, walked.getFirst().header())
                ? BatchConversion.convert(request.rules(), walked.getFirst(), bytesMax(request))
                : new Result.Good(batches, walked);
    }

    private static Result checkCopied(Result.Good good) {
        BatchHeader first = good.checked().getFirst().header();
        long end = first.baseOffset();
        for (Checked batch : good.checked()) {
            BatchHeader header = batch.header();
            if (header.baseOffset() != end
                    || header.partitionLeaderEpoch() < 0
                    || header.partitionLeaderEpoch() != first.partitionLeaderEpoch()) {
                return new Result.Bad(
                        Errors.INVALID_RECORD,
                        "batches of a link do not follow in one epoch: first="
                                + first
                                + ", end="
                                + end
                                + ", next="
                                + header);
            }
            end = header.endOffset();
        }
        return good;
    }

    private String nameOf(PartitionId id) {
        return topicNames.apply(id) + "-" + id.partition();
    }

    /// Sarama up to 1.45.0 leaves the largest timestamp out; retention and look-ups by time need
    /// it. When it is out of range, the producer is told which records are to blame.
    private static boolean isWalked(AppendRequest request, BatchHeader batch, long nowMs) {
        if (batch.compressionId() == 0) {
            return true;
        }
        return request.origin() == Origin.CLIENT
                && (request.rules().keysRequired()
                        || BatchConversion.needed(request, batch)
                        || batch.maxTimestampMs() == RecordBatch.NO_TIMESTAMP
                        || !mayStore(request.rules(), batch.maxTimestampMs(), nowMs));
    }

    private Result shape(AppendRequest request, ByteBuffer batches) {
        List<Checked> checked = new ArrayList<>(1);
        int at = 0;
        while (at < batches.limit()) {
            int left = batches.limit() - at;
            if (left > MAGIC_AT
                    && batches.get(at + MAGIC_AT) >= 0
                    && batches.get(at + MAGIC_AT) < BatchHeader.MAGIC) {
                return new Result.Bad(
                        Errors.UNSUPPORTED_FOR_MESSAGE_FORMAT,
                        "old message format: magic="
                                + batches.get(at + MAGIC_AT)
                                + ", needed="
                                + BatchHeader.MAGIC);
            }
            try {
                BatchHeader header = BatchHeader.at(batches, at);
                checked.add(new Checked(header, header.maxTimestampMs()));
                at += header.sizeInBytes();
            } catch (CorruptBatchException e) {
                return new Result.Bad(Errors.CORRUPT_MESSAGE, String.valueOf(e.getMessage()));
            }
        }
        if (checked.isEmpty()
                || checked.size() > FrameTable.BATCHES_MAX
                || (request.origin() == Origin.CLIENT && checked.size() != 1)) {
            return new Result.Bad(
                    Errors.INVALID_RECORD,
                    "a produce request must have exactly one batch per partition: batches="
                            + checked.size());
        }
        return sized(request, new Result.Good(batches, checked));
    }

    private int bytesMax(AppendRequest request) {
        return request.origin() == Origin.CLIENT
                ? Math.min(request.rules().maxMessageBytes(), batchBytesMax)
                : batchBytesMax;
    }

    private Result sized(AppendRequest request, Result.Good good) {
        int max = bytesMax(request);
        for (Checked batch : good.checked()) {
            if (batch.header().sizeInBytes() > max) {
                return tooLarge(batch.header().sizeInBytes(), max);
            }
        }
        // An append stays together: all of it goes into one frame.
        return good.batches().limit() > batchBytesMax
                ? tooLarge(good.batches().limit(), batchBytesMax)
                : good;
    }

    static Result.Bad tooLarge(int bytes, int max) {
        return new Result.Bad(
                Errors.MESSAGE_TOO_LARGE, "batch is too large: bytes=" + bytes + ", max=" + max);
    }

    private static Result.@Nullable Bad checkBatch(AppendRequest request, BatchHeader header) {
        try {
            header.verify();
            if (header.isControl() && request.origin() != Origin.CLIENT) {
                boolean isMarker = header.isMarker();
                if (!isMarker && request.origin() != Origin.LINK) {
                    return new Result.Bad(
                            Errors.CORRUPT_MESSAGE,
                            "control batch is no transaction marker: baseOffset="
                                    + header.baseOffset());
                }
            }
        } catch (CorruptBatchException e) {
            return new Result.Bad(Errors.CORRUPT_MESSAGE, String.valueOf(e.getMessage()));
        }
        if (request.origin() != Origin.CLIENT) {
            return null;
        }
        if (header.recordCount() <= 0 || header.recordCount() != header.lastOffsetDelta() + 1) {
            return new Result.Bad(
                    Errors.INVALID_RECORD,
                    "record count does not match the batch's offsets: records="
                            + header.recordCount()
                            + ", lastOffsetDelta="
                            + header.lastOffsetDelta());
        }
        if (header.compressionId() > CODEC_MAX) {
            return new Result.Bad(
                    Errors.UNSUPPORTED_COMPRESSION_TYPE,
                    "unknown codec: id=" + header.compressionId());
        }
        if (header.baseOffset() != 0) {
            return new Result.Bad(
                    Errors.INVALID_RECORD,
                    "a producer's batch must start at offset 0: baseOffset=" + header.baseOffset());
        }
        if (header.isControl()) {
            return new Result.Bad(Errors.INVALID_RECORD, "clients cannot write control batches");
        }
        if (header.timestampType() == TimestampType.LOG_APPEND_TIME
                && request.rules().timestampType() == TimestampType.LOG_APPEND_TIME) {
            return new Result.Bad(
                    Errors.INVALID_TIMESTAMP,
                    "Producer should not set timestamp type to LogAppendTime.");
        }
        if (header.producerId() >= 0 && header.baseSequence() < 0) {
            return new Result.Bad(
                    Errors.INVALID_RECORD,
                    "idempotent batch has no sequence number: producerId="
                            + header.producerId()
                            + ", baseSequence="
                            + header.baseSequence());
        }
        return null;
    }

    /// Whether a record's timestamp may be stored. As in Kafka, records without one are let in.
    static boolean mayStore(AppendRules rules, long timestampMs, long nowMs) {
        if (rules.timestampType() != TimestampType.CREATE_TIME
                || timestampMs == RecordBatch.NO_TIMESTAMP) {
            return true;
        }
        long ageMs = nowMs - timestampMs;
        return ageMs <= rules.timestampBeforeMaxMs() && -ageMs <= rules.timestampAfterMaxMs();
    }
}
