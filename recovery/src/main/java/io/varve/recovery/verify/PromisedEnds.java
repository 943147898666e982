// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.verify;

import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.state.EpochStart;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.verify.Verification.Mismatch;
import io.varve.recovery.verify.Verification.What;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Checks that each partition went on from the end that its restore wrote into the generation's
/// cut. This needs nothing of the lost generation, so it works after that was collected. A
/// partition that began lower and has been written to again is known by its leader epochs.
/// Stateless.
final class PromisedEnds {
    private PromisedEnds() {}

    /// @param now a plan of the running generation; topics that were deleted since are not in it
    /// @param wanted the partitions to check
    static List<Mismatch> verify(
            ClusterView cluster, Cut cut, RecoveryPlan now, Predicate<PartitionPlan> wanted)
            throws IOException {
        Map<PartitionId, Cut.PartitionCut> promises = new HashMap<>();
        cut.partitions().forEach(row -> promises.put(row.id(), row));
        List<Mismatch> mismatches = new ArrayList<>();
        for (TopicPlan topic : now.topics()) {
            for (PartitionPlan partition : topic.partitions()) {
                Cut.PartitionCut promise = promises.get(partition.id());
                if (promise != null && wanted.test(partition)) {
                    verify(cluster, promise, partition).ifPresent(mismatches::add);
                }
            }
        }
        return mismatches;
    }

    private static Optional<Mismatch> verify(
            ClusterView cluster, Cut.PartitionCut promise, PartitionPlan now) throws IOException {
        String subject = now.topicName() + "-" + now.id().partition();
        long end = cluster.endOffset(now.topicName(), now.id().partition());
        // The first epoch itself is that of the restore's markers; leaders have higher ones.
        long wentOnAt =
                now.state().epochs().stream()
                        .filter(epoch -> epoch.epoch() > promise.firstEpoch())
                        .mapToLong(EpochStart::startOffset)
                        .reduce(end, Math::min);
        return wentOnAt >= promise.endOffset()
                ? Optional.empty()
                : Optional.of(
                        new Mismatch(
                                What.END_OFFSET,
                                subject,
                                "partition went on below the restored end: partition="
                                        + subject
                                        + ", offset="
                                        + wentOnAt
                                        + ", expected="
                                        + promise.endOffset()));
    }
}
