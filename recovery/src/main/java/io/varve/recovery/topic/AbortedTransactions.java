// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.AbortedTxn;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.RestoredOpening;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/// All aborted transactions of a partition, from the indexes of its segment objects and from what
/// the journals say behind them; no records are read. Stateless.
public final class AbortedTransactions {
    private AbortedTransactions() {}

    /// By marker offset.
    static List<AbortedTxn> of(ObjectStore store, PartitionPlan plan, RestoredOpening opening)
            throws ObjectStoreException {
        TreeSet<AbortedTxn> aborted =
                new TreeSet<>(
                        Comparator.comparingLong(AbortedTxn::markerOffset)
                                .thenComparingLong(AbortedTxn::producerId));
        if (plan.manifest().isPresent()) {
            PartitionManifest manifest = plan.manifest().get();
            List<SegmentEntry> entries =
                    ManifestStore.entriesIn(
                            store,
                            manifest,
                            plan.logStart(),
                            Math.max(plan.logStart(), plan.archivedEnd()));
            ParallelReads.map(entries, entry -> ending(store, manifest, plan, entry))
                    .forEach(aborted::addAll);
        }
        for (AbortedTxn txn : opening.opened().aborted()) {
            if (txn.markerOffset() >= plan.archivedEnd()) {
                aborted.add(txn);
            }
        }
        return List.copyOf(aborted);
    }

    /// Those whose marker is in the part of the object that counts.
    public static List<AbortedTxn> ending(
            ObjectStore store, PartitionManifest manifest, PartitionPlan plan, SegmentEntry entry)
            throws ObjectStoreException {
        long end = Math.min(entry.endOffset(), plan.archivedEnd());
        return entry
                .sectionIn(ManifestStore.readIndex(store, manifest, entry), manifest)
                .aborted()
                .stream()
                .filter(txn -> txn.markerOffset() >= entry.baseOffset() && txn.markerOffset() < end)
                .toList();
    }
}
