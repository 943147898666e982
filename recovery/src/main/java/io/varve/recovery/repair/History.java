// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.repair;

import io.varve.manifest.generation.Ancestry;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.state.EpochStart;
import io.varve.recovery.restore.RecoveryPlanner;
import java.util.List;

/// Where each generation of a partition ends: what an older one wrote behind that is another
/// history. Immutable.
final class History {
    private final int current;
    private final PartitionManifest manifest;
    private final List<Ancestry.Start> starts;

    /// @param current the generation that runs, or ran last
    History(int current, Ancestry ancestry, PartitionManifest manifest) {
        this.current = current;
        this.manifest = manifest;
        this.starts = ancestry.startsOf(manifest.id());
    }

    /// Whether all records of a section that a generation wrote count.
    boolean holds(int generation, PackSection section) {
        long end =
                starts.stream()
                        .filter(start -> start.generation() > generation)
                        .mapToLong(start -> restoredEnd(start.row()))
                        .min()
                        .orElse(0);
        return generation == current || (generation < current && section.endOffset() <= end);
    }

    /// Whether a direct segment has the partition's records, and not some that the rebuild of a
    /// shard has dropped.
    boolean has(PackSection direct) {
        return direct.endsIn(manifest.epochStarts());
    }

    /// The row's end lies behind markers, which begin with the new generation's first epoch. A row
    /// that was made again from a later checkpoint may have a higher epoch and a later end.
    private long restoredEnd(Cut.PartitionCut row) {
        int firstEpoch =
                row.firstEpoch()
                        - Math.floorMod(row.firstEpoch(), RecoveryPlanner.EPOCHS_PER_GENERATION);
        return manifest.epochStarts().stream()
                .filter(epoch -> epoch.epoch() >= firstEpoch)
                .mapToLong(EpochStart::startOffset)
                .reduce(row.endOffset(), Math::min);
    }
}
