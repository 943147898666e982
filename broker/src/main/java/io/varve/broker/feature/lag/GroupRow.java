// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A group as a user sees it.
///
/// @param type `Classic`, `Consumer`, `Share` or `Streams`
/// @param members null when they could not be counted
/// @param topics the first ten in which it has offsets
/// @param lag in the topics that the user may describe
public record GroupRow(
        String group,
        String type,
        String protocol,
        String state,
        @Nullable Integer members,
        List<String> topics,
        int topicCount,
        Lag lag) {}
