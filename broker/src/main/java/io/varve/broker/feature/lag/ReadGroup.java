// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import java.util.List;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;
import org.jspecify.annotations.Nullable;

/// A group as its coordinator has it. Immutable; the arrays are not copied.
///
/// @param members null when they could not be counted
/// @param offsets null when they could not be read
record ReadGroup(ListedGroup listed, @Nullable Integer members, @Nullable List<Offsets> offsets) {
    /// The offsets in one topic.
    ///
    /// @param backlogs of a share group: the records that it is not done with; negative where that
    ///   is not known
    record Offsets(String topic, int[] partitions, long[] offsets, long @Nullable [] backlogs) {}
}
