// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.groups;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// Topics as operators name them: `orders` for all its partitions, `orders:0,3` for some.
/// Immutable.
///
/// @param topics an empty set stands for all partitions; no topic for all topics
record PartitionChoice(Map<String, Set<Integer>> topics) {
    static PartitionChoice parse(List<String> texts) throws CommandFailure {
        Map<String, Set<Integer>> topics = new LinkedHashMap<>();
        for (String text : texts) {
            String[] parts = text.split(":", 2);
            Set<Integer> partitions = new TreeSet<>();
            for (String number : parts.length == 1 ? new String[0] : parts[1].split(",", -1)) {
                if (!number.strip().matches("[0-9]{1,9}")) {
                    throw new CommandFailure(
                            new Failure(
                                    "not a topic with partitions: " + text,
                                    "write orders, or orders:0,3"));
                }
                partitions.add(Integer.parseInt(number.strip()));
            }
            topics.merge(
                    parts[0],
                    partitions,
                    (one, other) ->
                            one.isEmpty() || other.isEmpty()
                                    ? Set.of()
                                    : Stream.concat(one.stream(), other.stream())
                                            .collect(Collectors.toSet()));
        }
        return new PartitionChoice(topics);
    }

    boolean has(TopicPartition partition) {
        Set<Integer> chosen = topics.get(partition.topic());
        return topics.isEmpty()
                || (chosen != null && (chosen.isEmpty() || chosen.contains(partition.partition())));
    }
}
