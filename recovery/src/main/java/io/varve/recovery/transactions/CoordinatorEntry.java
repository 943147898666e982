// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.transactions;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.apache.kafka.coordinator.transaction.TransactionCoordinatorRecordSerde;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;

/// One record of `__transaction_state`: the state of a transactional id after a change. Immutable.
///
/// @param producer the id and epoch that count from this record on
/// @param writer the id and epoch of the transaction's batches. With KIP-890, a decision raises the
///   epoch, so they differ from `producer`
/// @param previousProducerId the id before the epochs were used up; -1 for none, as in Kafka
/// @param partitions empty once all of them have their marker
/// @param updatedMs by the coordinator's clock
public record CoordinatorEntry(
        long offset,
        String transactionalId,
        TransactionState state,
        Producer producer,
        Producer writer,
        long previousProducerId,
        Set<TopicPartition> partitions,
        long updatedMs) {
    /// First version of the protocol in which ending a transaction raises the producer's epoch.
    private static final short RAISES_EPOCH = 2;

    /// The last epoch in which a producer id writes.
    private static final short EPOCH_MAX = Short.MAX_VALUE - 1;

    private static final TransactionCoordinatorRecordSerde SERDE =
            new TransactionCoordinatorRecordSerde();

    /// A producer id in one epoch.
    public record Producer(long id, int epoch) {}

    public CoordinatorEntry {
        partitions = Set.copyOf(partitions);
    }

    /// The entries of a batch, without tombstones and records of unknown kinds.
    ///
    /// @throws CorruptObjectException a record cannot be read
    static List<CoordinatorEntry> in(BatchHeader batch) {
        List<CoordinatorEntry> entries = new ArrayList<>();
        if (!batch.isControl()) {
            for (Record record : Batches.checkedRecords(batch)) {
                decode(record).ifPresent(entries::add);
            }
        }
        return entries;
    }

    private static Optional<CoordinatorEntry> decode(Record record) {
        ByteBuffer key = record.key();
        if (key == null) {
            throw new CorruptObjectException(
                    "transaction record without a key: offset=" + record.offset());
        }
        try {
            CoordinatorRecord decoded = SERDE.deserialize(key, record.value());
            return decoded.value() == null
                    ? Optional.empty()
                    : Optional.of(
                            of(
                                    record.offset(),
                                    ((TransactionLogKey) decoded.key()).transactionalId(),
                                    (TransactionLogValue) decoded.value().message()));
        } catch (Deserializer.UnknownRecordTypeException e) {
            return Optional.empty();
        } catch (RuntimeException e) {
            throw new CorruptObjectException(
                    "transaction record cannot be read: offset=" + record.offset(), e);
        }
    }

    private static CoordinatorEntry of(long offset, String id, TransactionLogValue value) {
        TransactionState state = TransactionState.fromId(value.transactionStatus());
        Producer producer = new Producer(value.producerId(), value.producerEpoch());
        Producer writer = producer;
        if ((isCommit(state) || isAbort(state))
                && value.clientTransactionVersion() >= RAISES_EPOCH) {
            writer =
                    producer.epoch() == 0
                            ? new Producer(value.previousProducerId(), EPOCH_MAX)
                            : new Producer(producer.id(), producer.epoch() - 1);
        }
        Set<TopicPartition> partitions = new HashSet<>();
        if (value.transactionPartitions() != null) {
            for (var topic : value.transactionPartitions()) {
                topic.partitionIds()
                        .forEach(index -> partitions.add(new TopicPartition(topic.topic(), index)));
            }
        }
        return new CoordinatorEntry(
                offset,
                id,
                state,
                producer,
                writer,
                value.previousProducerId(),
                partitions,
                value.transactionLastUpdateTimestampMs());
    }

    private static boolean isCommit(TransactionState state) {
        return state == TransactionState.PREPARE_COMMIT
                || state == TransactionState.COMPLETE_COMMIT;
    }

    private static boolean isAbort(TransactionState state) {
        return state == TransactionState.PREPARE_ABORT || state == TransactionState.COMPLETE_ABORT;
    }

    public boolean commits() {
        return isCommit(state);
    }

    boolean aborts() {
        return isAbort(state);
    }

    /// Whether this decision is the last one of the writer's epoch (KIP-890).
    public boolean endsEpoch() {
        return !writer.equals(producer);
    }
}
