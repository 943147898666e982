// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import java.util.Comparator;
import java.util.List;

/// One group with its partitions.
///
/// @param history oldest first; it begins when this broker became the coordinator
public record GroupDetail(GroupRow group, List<PartitionLag> partitions, List<LagPoint> history) {
    /// With only the first partitions of an order.
    public GroupDetail first(GroupOrder order, int limit) {
        return new GroupDetail(
                group,
                partitions.stream()
                        .sorted(Comparator.comparing(PartitionLag::lag, order.ofLags(false)))
                        .limit(limit)
                        .toList(),
                history);
    }
}
