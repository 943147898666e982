// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.admin.BrokerAnswers;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.figures.TopicFiguresView;
import io.varve.broker.feature.figures.TopicFiguresView.LedPartitions;
import io.varve.broker.feature.figures.TopicFiguresView.PartitionTiers;
import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Which tier has which part of some partitions of a topic, in offsets and in time.
///
/// @param unknown why something is missing, a line each
public record PartitionStrips(List<Strip> partitions, List<String> unknown) {
    private static final int LOOKUP_MS = 10_000;

    /// @param leader, tiers null when no broker says that it leads the partition
    /// @param oldestMs, newestMs timestamps of the first record and of the newest; null when they
    ///   are not known
    public record Strip(
            int partition,
            @Nullable Integer leader,
            @Nullable PartitionTiers tiers,
            @Nullable Long oldestMs,
            @Nullable Long newestMs) {
        /// Whether a record is known to be there.
        public boolean hasOffsets() {
            return tiers != null && tiers.endOffset() > tiers.startOffset();
        }
    }

    /// From the brokers' memory, so without the times of what only the bucket has.
    ///
    /// @param first, end numbers of partitions, at most 1,000
    public static PartitionStrips of(Cluster cluster, String topic, int first, int end)
            throws CommandFailure {
        String path =
                TopicFiguresView.PATH
                        + "/"
                        + URLEncoder.encode(topic, UTF_8)
                        + "/partitions?offset="
                        + first
                        + "&limit="
                        + (end - first);
        BrokerAnswers<LedPartitions> brokers =
                BrokerAnswers.of(cluster, _ -> path, LedPartitions.class);
        Map<Integer, Strip> led = new HashMap<>();
        for (LedPartitions broker : brokers.answers()) {
            for (PartitionTiers tiers : broker.partitions()) {
                Long oldestMs =
                        tiers.diskStartOffset() == tiers.startOffset() ? tiers.diskStartMs() : null;
                led.put(
                        tiers.partition(),
                        new Strip(
                                tiers.partition(),
                                broker.nodeId(),
                                tiers,
                                oldestMs,
                                tiers.endMs()));
            }
        }
        return new PartitionStrips(
                IntStream.range(first, end)
                        .mapToObj(partition ->
                                led.getOrDefault(
                                        partition, new Strip(partition, null, null, null, null)))
                        .toList(),
                brokers.unknown());
    }

    /// With the times that take a look at records. May wait for the bucket.
    public PartitionStrips dated(Cluster cluster, String topic) throws CommandFailure {
        Map<TopicPartition, OffsetSpec> oldest = new HashMap<>();
        Map<TopicPartition, OffsetSpec> newest = new HashMap<>();
        for (Strip strip : partitions) {
            if (strip.hasOffsets()) {
                oldest.put(
                        new TopicPartition(topic, strip.partition()), OffsetSpec.forTimestamp(0));
                if (strip.newestMs() == null) {
                    newest.put(
                            new TopicPartition(topic, strip.partition()),
                            OffsetSpec.maxTimestamp());
                }
            }
        }
        try (Admin admin = cluster.admin()) {
            var options = new ListOffsetsOptions().timeoutMs(LOOKUP_MS);
            var firstAnswers = admin.listOffsets(oldest, options).all();
            var lastAnswers = admin.listOffsets(newest, options).all();
            var firsts = cluster.ask("cannot read the times of the oldest records", firstAnswers);
            var lasts = cluster.ask("cannot read the times of the newest records", lastAnswers);
            return new PartitionStrips(
                    partitions.stream()
                            .map(strip -> {
                                var key = new TopicPartition(topic, strip.partition());
                                return new Strip(
                                        strip.partition(),
                                        strip.leader(),
                                        strip.tiers(),
                                        timeOr(firsts.get(key), strip.oldestMs()),
                                        timeOr(lasts.get(key), strip.newestMs()));
                            })
                            .toList(),
                    unknown);
        } catch (CommandFailure e) {
            return new PartitionStrips(
                    partitions,
                    Stream.concat(unknown.stream(), Stream.of(String.valueOf(e.getMessage())))
                            .toList());
        }
    }

    private static @Nullable Long timeOr(
            @Nullable ListOffsetsResultInfo found, @Nullable Long otherwise) {
        return found == null || found.timestamp() < 0 ? otherwise : Long.valueOf(found.timestamp());
    }
}
