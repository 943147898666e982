// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.manifest.PartitionId;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentOrigin;
import io.varve.manifest.partition.SegmentRun;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.content.StoredSizes;
import io.varve.recovery.snapshot.ListedTogether;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A partition with the rows that it is about to borrow. Immutable.
public record Borrower(String topicName, PartitionId id, SegmentRun rows) {
    /// The objects that a hold must keep.
    public List<String> keys() {
        return rows.entries().stream().map(row -> row.key(topicName, id)).toList();
    }

    /// To be called after the hold is put: a collector may have deleted an object since the plan.
    ///
    /// @throws ObjectStoreException.NotFound one is gone
    public static void requireObjects(ObjectStore store, List<Borrower> all)
            throws ObjectStoreException {
        Map<PartitionId, String> lenders = new HashMap<>();
        for (Borrower borrower : all) {
            for (SegmentEntry row : borrower.rows.entries()) {
                if (row.origin() instanceof SegmentOrigin.OtherTopic lender) {
                    lenders.put(row.ownerOf(borrower.id), lender.topicName());
                }
            }
        }
        StoredSizes sizes = new StoredSizes(ListedTogether.of(store, lenders));
        ParallelReads.map(
                ParallelReads.ALL_CONNECTIONS,
                all,
                borrower -> {
                    Map<String, ObjectInfo> there =
                            sizes.of(borrower.topicName, borrower.id, borrower.rows.entries());
                    for (String key : borrower.keys()) {
                        if (!there.containsKey(key)) {
                            throw new ObjectStoreException.NotFound("key=" + key, null);
                        }
                    }
                    return true;
                });
    }
}
