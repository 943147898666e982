// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import org.jspecify.annotations.Nullable;

/// A group in one partition.
///
/// @param committedOffset of a share group, the first offset that it is not done with
/// @param startOffset null, as `endOffset`, when the partition's leader does not answer
public record PartitionLag(
        String topic,
        int partition,
        @Nullable Long committedOffset,
        @Nullable Long startOffset,
        @Nullable Long endOffset,
        Lag lag) {}
