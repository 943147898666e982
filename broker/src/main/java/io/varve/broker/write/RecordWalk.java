// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import io.varve.broker.write.AppendOutcome.RecordFault;
import io.varve.broker.write.BatchCheck.Result;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.RecordCursor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse.RecordError;
import org.jspecify.annotations.Nullable;

/// Holds the records of one batch to the rules of their topic, with the answers of Kafka's
/// LogValidator. A record that Kafka's own classes could not read must not get in: it would stop
/// every consumer of the partition. Owner: the caller's thread.
final class RecordWalk {
    /// Records named in one answer at most; Kafka names all, which may be more bytes than the batch
    /// had.
    static final int FAULTS_MAX = 100;

    /// Bounds the time for one batch, and the memory that converting or compacting it takes. More
    /// than a request may have by default.
    static final int DECOMPRESSED_BYTES_MAX = 128 << 20;

    private static final int FAULTS_IN_MESSAGE = 3;

    private final AppendRequest request;
    private final Supplier<String> partitionName;
    private final long nowMs;
    private final List<RecordFault> faults = new ArrayList<>(0);
    private int faultCount;
    private boolean hasBadTimestamp;
    private long maxTimestampMs = -1;

    /// @param partitionName as clients know it, for messages
    RecordWalk(AppendRequest request, Supplier<String> partitionName, long nowMs) {
        this.request = request;
        this.partitionName = partitionName;
        this.nowMs = nowMs;
    }

    /// @return null when the batch may be stored
    Result.@Nullable Bad check(BatchHeader batch) {
        // A conversion numbers the records anew.
        boolean keepsOffsets = !BatchConversion.needed(request, batch);
        try (RecordCursor record = new RecordCursor(batch, DECOMPRESSED_BYTES_MAX)) {
            while (record.next()) {
                if (keepsOffsets && record.offsetDelta() != record.index()) {
                    return new Result.Bad(
                            Errors.INVALID_RECORD,
                            "offsets inside batch are not dense: record="
                                    + record.index()
                                    + ", offsetDelta="
                                    + record.offsetDelta());
                }
                if (request.origin() == Origin.CLIENT) {
                    checkRules(record);
                }
                maxTimestampMs = Math.max(maxTimestampMs, record.createTimeMs());
            }
        } catch (ApiException e) {
            return new Result.Bad(Errors.forException(e), String.valueOf(e.getMessage()));
        }
        return faultCount == 0 ? null : refusal();
    }

    /// The largest timestamp of the records, once they are checked.
    long maxTimestampMs() {
        return maxTimestampMs;
    }

    private void checkRules(RecordCursor record) {
        AppendRules rules = request.rules();
        boolean lacksKey = rules.keysRequired() && !record.hasKey();
        if (!lacksKey && BatchCheck.mayStore(rules, record.createTimeMs(), nowMs)) {
            return;
        }
        faultCount++;
        hasBadTimestamp |= !lacksKey;
        if (faults.size() < FAULTS_MAX) {
            faults.add(new RecordFault(record.index(), lacksKey ? noKey() : outOfRange(record)));
        }
    }

    /// Kafka's words, here and below: some clients show them.
    private Result.Bad refusal() {
        if (hasBadTimestamp) {
            return new Result.Bad(
                    Errors.INVALID_TIMESTAMP,
                    "One or more records have been rejected due to invalid timestamp",
                    faults);
        }
        return new Result.Bad(
                Errors.INVALID_RECORD,
                "One or more records have been rejected due to "
                        + faultCount
                        + " record errors in total, and only showing the first three errors at"
                        + " most: "
                        + faults.stream()
                                .limit(FAULTS_IN_MESSAGE)
                                .map(fault -> new RecordError(fault.record(), fault.message()))
                                .toList(),
                faults);
    }

    private String noKey() {
        return "Compacted topic cannot accept message without key in topic partition "
                + partitionName.get();
    }

    private String outOfRange(RecordCursor record) {
        return "Timestamp "
                + record.createTimeMs()
                + " of message with offset "
                + record.offsetDelta()
                + " is out of range. The timestamp should be within ["
                + (nowMs - request.rules().timestampBeforeMaxMs())
                + ", "
                + (nowMs + request.rules().timestampAfterMaxMs())
                + "]";
    }
}
