// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.verify;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.verify.ClusterView.HeaderView;
import io.varve.recovery.verify.ClusterView.RecordView;
import io.varve.recovery.verify.Verification.Mismatch;
import io.varve.recovery.verify.Verification.What;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// Compares the records that a cluster serves of one partition with those in the bucket, field by
/// field, up to the first difference. Owner: one call of [#compare].
final class RecordVerify {
    private final ObjectStore store;
    private final ClusterView cluster;
    private final String topic;
    private final PartitionPlan plan;
    private final boolean compacted;
    private final String subject;

    /// The cluster's records. It is asked after the bucket, which names its damage at once.
    private @Nullable Iterator<RecordView> theirs;

    private @Nullable RecordView next;
    private long records;
    private boolean transactional;
    private @Nullable Mismatch mismatch;

    /// @param transactional whether a record of a transaction was among them
    record Compared(long records, boolean transactional, Optional<Mismatch> mismatch) {}

    /// @param compacted whether only the records that both have are compared
    RecordVerify(
            ObjectStore store,
            ClusterView cluster,
            String topic,
            PartitionPlan plan,
            boolean compacted) {
        this.store = store;
        this.cluster = cluster;
        this.topic = topic;
        this.plan = plan;
        this.compacted = compacted;
        this.subject = topic + "-" + plan.id().partition();
    }

    /// @throws IOException bucket or cluster could not be asked
    Compared compare(long from, long end) throws IOException {
        try {
            if (from < end) {
                read(from, end);
            }
        } catch (CorruptObjectException | ObjectStoreException.NotFound e) {
            mismatch =
                    new Mismatch(
                            What.UNREADABLE,
                            subject,
                            "bucket cannot be read: partition=" + subject + ", " + e.getMessage());
        }
        return new Compared(records, transactional, Optional.ofNullable(mismatch));
    }

    private void read(long from, long end) throws IOException {
        try {
            new PartitionContent(store, plan).read(from, end, batch -> compare(batch, from, end));
        } catch (UncheckedIOException e) {
            // The broker reads ahead, and may have met damage first.
            new PartitionContent(store, plan).read(from, end, _ -> true);
            throw e.getCause();
        }
    }

    private boolean compare(BatchHeader batch, long from, long end) {
        if (batch.isControl() || plan.hidden().contains(batch.baseOffset())) {
            return true;
        }
        transactional |= batch.isTransactional();
        Iterator<RecordView> served = served(from, end);
        for (Record record : Batches.checkedRecords(batch)) {
            if (record.offset() < from
                    || record.offset() >= end
                    || !isExpected(record.offset(), served)) {
                continue;
            }
            records++;
            RecordView ours = view(record);
            if (!ours.equals(next)) {
                mismatch =
                        new Mismatch(
                                What.RECORD,
                                subject,
                                "record differs: partition="
                                        + subject
                                        + ", offset="
                                        + record.offset()
                                        + ", found="
                                        + describe(next)
                                        + ", expected="
                                        + describe(ours));
                return false;
            }
            step(served);
        }
        return true;
    }

    private Iterator<RecordView> served(long from, long end) {
        if (theirs == null) {
            try {
                theirs = cluster.records(topic, plan.id().partition(), from, end);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            step(theirs);
        }
        return theirs;
    }

    private void step(Iterator<RecordView> served) {
        next = served.hasNext() ? served.next() : null;
    }

    /// Whether the cluster should have a record at this offset, the next one of the bucket's.
    private boolean isExpected(long offset, Iterator<RecordView> served) {
        while (compacted && next != null && next.offset() < offset) {
            step(served);
        }
        return !compacted || (next != null && next.offset() == offset);
    }

    private static RecordView view(Record record) {
        return new RecordView(
                record.offset(),
                record.timestamp(),
                record.key(),
                record.value(),
                Arrays.stream(record.headers())
                        .map(header ->
                                new HeaderView(
                                        header.key(),
                                        header.value() == null
                                                ? null
                                                : ByteBuffer.wrap(header.value())))
                        .toList());
    }

    /// Never the content: it may be secret.
    private static String describe(@Nullable RecordView record) {
        return record == null
                ? "none"
                : "[offset="
                        + record.offset()
                        + ", timestampMs="
                        + record.timestampMs()
                        + ", keyHash="
                        + Objects.hashCode(record.key())
                        + ", valueHash="
                        + Objects.hashCode(record.value())
                        + ", headers="
                        + record.headers().size()
                        + "]";
    }
}
