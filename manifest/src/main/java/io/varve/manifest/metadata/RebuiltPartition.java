// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import io.varve.manifest.PartitionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Where the newest rebuild of its shard ended a partition. Coordinators correct by it what they
/// know of the lost records. Immutable.
///
/// @param endOffset records from here on were lost, and their offsets are given out again
/// @param baseEpoch lost records had lower leader epochs, new ones have this or higher ones
/// @param timeMs the controller's clock before the first new record
public record RebuiltPartition(
        PartitionId id, String topicName, long endOffset, int baseEpoch, long timeMs) {
    /// How long the rows of a rebuild count. Group offsets and transactional ids expire sooner.
    public static final Duration KEPT = Duration.ofDays(30);

    private static final ConfigRows ROWS = new ConfigRows("rebuilt-partitions");
    private static final Pattern LINE =
            Pattern.compile("topic=(\\S+) end=(\\d+) baseEpoch=(\\d+) timeMs=(\\d+)");

    public static Optional<RebuiltPartition> of(ConfigurationsImage configs, PartitionId id) {
        return Optional.ofNullable(ROWS.in(configs).get(key(id))).map(line -> fromLine(id, line));
    }

    /// Also those of deleted topics.
    public static List<RebuiltPartition> all(ConfigurationsImage configs) {
        List<RebuiltPartition> all = new ArrayList<>();
        ROWS.in(configs)
                .forEach((key, line) -> {
                    int colon = key.lastIndexOf(':');
                    all.add(
                            fromLine(
                                    new PartitionId(
                                            Uuid.fromString(key.substring(0, colon)),
                                            Integer.parseInt(key.substring(colon + 1))),
                                    line));
                });
        return all;
    }

    /// Those that still count, of topics that exist. A mounted topic has lost nothing.
    public static List<RebuiltPartition> recent(MetadataImage image, long nowMs) {
        return all(image.configs()).stream()
                .filter(row ->
                        !row.isOld(nowMs) && image.topics().getTopic(row.id.topicId()) != null)
                .filter(row -> !MountRow.isMounted(image.configs(), row.id.topicId()))
                .toList();
    }

    /// A number that changes when a rebuild writes these rows.
    public static int revision(ConfigurationsImage configs) {
        return ROWS.in(configs).hashCode();
    }

    public boolean isOld(long nowMs) {
        return nowMs - timeMs > KEPT.toMillis();
    }

    public RebuiltPartition at(long nowMs) {
        return new RebuiltPartition(id, topicName, endOffset, baseEpoch, nowMs);
    }

    public ApiMessageAndVersion record() {
        return ROWS.record(
                key(id),
                "topic="
                        + topicName
                        + " end="
                        + endOffset
                        + " baseEpoch="
                        + baseEpoch
                        + " timeMs="
                        + timeMs);
    }

    public ApiMessageAndVersion forgotten() {
        return ROWS.record(key(id), null);
    }

    static boolean isOfInternalTopic(ConfigRecord record) {
        return ROWS.has(record) && Topic.isInternal(ROWS.fields(LINE, record.value()).group(1));
    }

    private static String key(PartitionId id) {
        return id.topicId() + ":" + id.partition();
    }

    private static RebuiltPartition fromLine(PartitionId id, String line) {
        Matcher row = ROWS.fields(LINE, line);
        return new RebuiltPartition(
                id,
                row.group(1),
                Long.parseLong(row.group(2)),
                Integer.parseInt(row.group(3)),
                Long.parseLong(row.group(4)));
    }
}
