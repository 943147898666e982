// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import io.varve.broker.log.FrameTable;
import io.varve.broker.write.Acks;
import io.varve.broker.write.AppendRequest;
import io.varve.broker.write.AppendRules;
import io.varve.broker.write.Origin;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Cuts consecutive batches of a link into appends that each fit one slice of a frame. Batches that
/// lie next to each other in memory are not copied. Used once. Owner: the caller's thread.
final class LinkRequests {
    private static final int BYTES_MAX = 1 << 20;

    private final PartitionId id;
    private final AppendRules rules;
    private final List<AppendRequest> requests = new ArrayList<>();
    private final List<BatchHeader> batches = new ArrayList<>();
    private int bytes;
    private long records;
    private long lastTimestampMs = RecordBatch.NO_TIMESTAMP;

    LinkRequests(PartitionId id, AppendRules rules) {
        this.id = id;
        this.rules = rules;
    }

    void add(BatchHeader batch) {
        if (!batches.isEmpty()
                && (bytes + batch.sizeInBytes() > BYTES_MAX
                        || batches.size() == FrameTable.BATCHES_MAX
                        || batch.partitionLeaderEpoch()
                                != batches.getLast().partitionLeaderEpoch())) {
            // A gap stays with the batch after it, so that no reader finds it at the end.
            BatchHeader gap =
                    batches.size() > 1
                                    && batches.getLast().isGap()
                                    && batches.getLast().partitionLeaderEpoch()
                                            == batch.partitionLeaderEpoch()
                                    && batch.sizeInBytes() < BYTES_MAX
                            ? batches.removeLast()
                            : null;
            cut();
            if (gap != null) {
                add(gap);
            }
        }
        batches.add(batch);
        bytes += batch.sizeInBytes();
        records += batch.isControl() ? 0 : batch.recordCount();
        lastTimestampMs = batch.maxTimestampMs();
    }

    long records() {
        return records;
    }

    long lastTimestampMs() {
        return lastTimestampMs;
    }

    private void cut() {
        requests.add(
                new AppendRequest(id, BatchHeader.joined(batches), Acks.ALL, Origin.LINK, rules));
        batches.clear();
        bytes = 0;
    }

    List<AppendRequest> finish() {
        if (!batches.isEmpty()) {
            cut();
        }
        return requests;
    }
}
