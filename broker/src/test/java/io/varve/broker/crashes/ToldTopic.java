// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A topic as its clients know it. A topic that is created again is another one. Thread-safe.
final class ToldTopic {
    final String name;
    final Map<String, String> configs;
    final int firstPartitions;
    final Call creation = new Call();

    /// Adds one partition.
    final Call growth = new Call();

    final Call deletion = new Call();
    final Queue<Trim> trims = new ConcurrentLinkedQueue<>();

    final Queue<Stretch> stretches = new ConcurrentLinkedQueue<>();

    /// Null until the creation is acknowledged.
    volatile @Nullable Uuid id;

    /// A DeleteRecords request.
    ///
    /// @param undo a put-back that covers it
    record Trim(int partition, long startOffset, Call call, Call undo) {
        Trim(int partition, long startOffset, Call call) {
            this(partition, startOffset, call, new Call());
        }
    }

    /// Records that are left out, and no others.
    record Stretch(Set<Sent> records, Call leftOut, Call takenBack) {}

    ToldTopic(String name, int partitions, Map<String, String> configs) {
        this.name = name;
        this.firstPartitions = partitions;
        this.configs = Map.copyOf(configs);
    }

    boolean isCompacted() {
        return "compact".equals(configs.get("cleanup.policy"));
    }

    /// Empty when records stay for ever, as the brokers' settings say.
    Optional<Duration> retention() {
        return Optional.ofNullable(configs.get("retention.ms"))
                .map(ms -> Duration.ofMillis(Long.parseLong(ms)));
    }

    @Override
    public String toString() {
        return name + "." + id;
    }
}
