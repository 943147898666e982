// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MetadataRecords;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.PartitionsContent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.record.internal.Record;

/// Which topics were deleted: by intents in the trash, and by the history of the metadata, which is
/// read whole. Asked only when a shard knows a partition that no topic names, or several deleted
/// topics have one name.
final class DeletedTopics {
    private DeletedTopics() {}

    /// @throws CorruptObjectException the history of the metadata is damaged
    static Set<Uuid> read(ObjectStore store, Optional<PartitionPlan> metadata)
            throws ObjectStoreException {
        Set<Uuid> deleted = new HashSet<>();
        for (ObjectInfo object : WholeObjects.list(store, BucketKeys.TRASH_PREFIX)) {
            if (BucketKeys.parse(object.key()) instanceof ObjectName.Trash trash) {
                deleted.add(trash.topicId());
            }
        }
        deleted.addAll(inOrder(store, metadata));
        return deleted;
    }

    /// Those that the metadata still tells of, in the order of their deletion.
    ///
    /// @throws CorruptObjectException the history of the metadata is damaged
    static List<Uuid> inOrder(ObjectStore store, Optional<PartitionPlan> metadata)
            throws ObjectStoreException {
        List<Uuid> deleted = new ArrayList<>();
        if (metadata.isPresent()) {
            PartitionPlan plan = metadata.get().withoutLost();
            PartitionsContent content = new PartitionsContent(store);
            content.add(
                    plan,
                    batch -> {
                        if (!batch.isControl()) {
                            for (Record record : Batches.checkedRecords(batch)) {
                                take(deleted, record);
                            }
                        }
                        return true;
                    });
            Exception failure =
                    content.read(plan.journalParts().stream().map(JournalPart::key).toList())
                            .get(plan);
            if (failure != null) {
                throw new CorruptObjectException(String.valueOf(failure.getMessage()), failure);
            }
        }
        return deleted;
    }

    private static void take(List<Uuid> deleted, Record record) {
        if (record.hasValue()
                && MetadataRecords.deserialize(record.value()).message()
                        instanceof RemoveTopicRecord removed) {
            deleted.add(removed.topicId());
        }
    }
}
