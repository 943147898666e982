// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.data;

import io.varve.admin.CommandFailure;
import io.varve.admin.topics.Mounts;
import io.varve.broker.feature.mount.MountStatus;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/// Ends `varve consume` with the reason where a consumer of a mounted topic would wait for ever or
/// pass over records in silence. The cluster is asked about the mount only when something looks
/// wrong. Owner: one command.
final class MountWatch {
    private static final Duration LOOK_PAUSE = Duration.ofSeconds(5);

    private final Mounts mounts;
    private final String topic;
    private final KafkaConsumer<byte[], byte[]> consumer;
    private final Map<TopicPartition, Long> expected = new HashMap<>();
    private @Nullable Boolean mounted;
    private long nextLookNs = System.nanoTime();

    MountWatch(Mounts mounts, String topic, KafkaConsumer<byte[], byte[]> consumer) {
        this.mounts = mounts;
        this.topic = topic;
        this.consumer = consumer;
    }

    /// A mount that cannot be read has no leaders.
    void requireReadable() throws CommandFailure {
        if (System.nanoTime() - nextLookNs < 0
                || known().stream().allMatch(MountWatch::hasLeader)) {
            return;
        }
        nextLookNs = System.nanoTime() + LOOK_PAUSE.toNanos();
        List<String> problems =
                mounts.ask(topic).find().map(MountStatus::problems).orElse(List.of());
        if (!problems.isEmpty()) {
            throw new CommandFailure(
                    "cannot consume the mounted topic " + topic + ": " + problems.getFirst());
        }
    }

    /// The reader begins at these offsets.
    void begin(Map<TopicPartition, Long> offsets) throws CommandFailure {
        expected.putAll(offsets);
        requireKept(offsets);
    }

    /// To be called with the records of each poll.
    void check(ConsumerRecords<byte[], byte[]> polled) throws CommandFailure {
        Map<TopicPartition, Long> skipped = new HashMap<>();
        for (TopicPartition partition : polled.partitions()) {
            Long next = expected.get(partition);
            if (next != null && polled.records(partition).getFirst().offset() > next) {
                skipped.put(partition, next);
            }
        }
        polled.nextOffsets().forEach((partition, next) -> expected.put(partition, next.offset()));

        if (!skipped.isEmpty() && isMounted()) {
            requireKept(skipped);
        }
        if (polled.isEmpty()) {
            requireReadable();
        } else {
            expected.keySet().retainAll(consumer.assignment());
        }
    }

    private void requireKept(Map<TopicPartition, Long> offsets) throws CommandFailure {
        // A partition without a leader must not hold up the others.
        List<TopicPartition> led =
                known().stream()
                        .filter(MountWatch::hasLeader)
                        .map(info -> new TopicPartition(topic, info.partition()))
                        .filter(offsets::containsKey)
                        .toList();
        for (var start : consumer.beginningOffsets(led).entrySet()) {
            long offset = Objects.requireNonNull(offsets.get(start.getKey()));
            if (offset < start.getValue() && isMounted()) {
                throw new CommandFailure(
                        MountStatus.overtaken(
                                topic, start.getKey().partition(), offset, start.getValue()));
            }
        }
    }

    private boolean isMounted() {
        if (mounted == null) {
            mounted = mounts.ask(topic).find().isPresent();
        }
        return mounted;
    }

    private static boolean hasLeader(PartitionInfo partition) {
        return partition.leader() != null && !partition.leader().isEmpty();
    }

    /// None while the consumer has no metadata of the topic.
    private List<PartitionInfo> known() {
        try {
            return consumer.partitionsFor(topic, Duration.ofSeconds(1));
        } catch (RetriableException _) {
            return List.of();
        }
    }
}
