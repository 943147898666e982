// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.batch.Batches;
import io.varve.recovery.content.PartitionContent;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.share.ShareCoordinatorRecordSerde;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotKey;
import org.apache.kafka.coordinator.share.generated.ShareSnapshotValue;
import org.apache.kafka.coordinator.share.generated.ShareUpdateKey;
import org.apache.kafka.coordinator.share.generated.ShareUpdateValue;

/// The first offset that each share group is not done with, read from `__share_group_state`.
/// Thread-safe.
public final class ShareStarts {
    private final Map<Key, Long> starts = new ConcurrentHashMap<>();
    private final Set<Uuid> topics;
    private final Set<Uuid> deleted;

    private record Key(String group, Uuid topicId, int partition) {}

    /// @param deleted those of the topics whose state is wanted as it was before their deletion
    ShareStarts(Set<Uuid> topics, Set<Uuid> deleted) {
        this.topics = topics;
        this.deleted = deleted;
    }

    /// By group and partition.
    public Map<String, Map<Integer, Long>> of(Uuid topicId) {
        Map<String, Map<Integer, Long>> groups = new TreeMap<>();
        starts.forEach((key, offset) -> {
            if (key.topicId().equals(topicId)) {
                groups.computeIfAbsent(key.group(), _ -> new TreeMap<>())
                        .put(key.partition(), offset);
            }
        });
        return groups;
    }

    /// Takes the batches of one partition, in order.
    PartitionContent.BatchSink sink() {
        ShareCoordinatorRecordSerde serde = new ShareCoordinatorRecordSerde();
        return batch -> {
            if (!batch.isControl()) {
                for (Record record : Batches.checkedRecords(batch)) {
                    try {
                        take(serde.deserialize(record.key(), record.value()));
                    } catch (RuntimeException e) {
                        throw new CorruptObjectException(
                                "state of a share group cannot be read: offset=" + record.offset(),
                                e);
                    }
                }
            }
            return true;
        };
    }

    private void take(CoordinatorRecord record) {
        ApiMessage value = record.value() == null ? null : record.value().message();
        if (record.key() instanceof ShareSnapshotKey key && topics.contains(key.topicId())) {
            Key of = new Key(key.groupId(), key.topicId(), key.partition());
            if (value instanceof ShareSnapshotValue snapshot && snapshot.startOffset() >= 0) {
                starts.put(of, snapshot.startOffset());
            } else if (!deleted.contains(key.topicId())) {
                starts.remove(of);
            }
        } else if (record.key() instanceof ShareUpdateKey key
                && topics.contains(key.topicId())
                && value instanceof ShareUpdateValue update
                && update.startOffset() >= 0) {
            starts.put(
                    new Key(key.groupId(), key.topicId(), key.partition()), update.startOffset());
        }
    }
}
