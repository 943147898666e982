// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.apache.kafka.common.Uuid;

/// What a restored cluster gives to `read_committed` clients. Immutable.
///
/// @param topics without the internal ones
/// @param offsets committed by groups
record Served(List<Served.Topic> topics, Map<Step.Cursor, Long> offsets) {
    /// @param configs the topic's own settings
    record Topic(String name, Uuid id, Map<String, String> configs, List<Partition> partitions) {}

    /// @param endOffset in front of the markers that the restore adds
    /// @param records by offset
    record Partition(
            int number,
            long startOffset,
            long endOffset,
            NavigableMap<Long, Sent.Content> records) {}
}
