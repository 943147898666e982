// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// Where the writer has one partition of a mounted topic (docs/formats/mounts-v1.md). Immutable.
///
/// @param epochShift added to the partition's own leader epoch. It is above the writer's epochs,
///   and grows whenever the writer's log may have been truncated
/// @param shard of the writer; null when a restore has taken the partition away
/// @param stopped as the topic's [MountRow], which is slower to read
public record MountPlace(int epochShift, @Nullable ShardId shard, boolean stopped) {
    private static final Pattern LINE =
            Pattern.compile(
                    "epochShift=(\\d+) shard=(?:none|(\\d+)/(\\d+)-(\\d+)) stopped=(true|false)");

    /// @param id in this cluster
    /// @return empty unless the topic is mounted
    public static Optional<MountPlace> of(ConfigurationsImage configs, PartitionId id) {
        if (!MountRow.isMounted(configs, id.topicId())) {
            return Optional.empty();
        }
        ConfigRows rows = rows(id.topicId());
        return Optional.ofNullable(rows.in(configs).get(String.valueOf(id.partition())))
                .map(line -> from(rows.fields(LINE, line)));
    }

    /// By partition.
    public static List<MountPlace> all(ConfigurationsImage configs, Uuid topicId) {
        return IntStream.range(0, rows(topicId).in(configs).size())
                .mapToObj(number -> of(configs, new PartitionId(topicId, number)).orElseThrow())
                .toList();
    }

    private static MountPlace from(Matcher row) {
        return new MountPlace(
                Integer.parseInt(row.group(1)),
                row.group(2) == null
                        ? null
                        : new ShardId(
                                Integer.parseInt(row.group(2)),
                                Integer.parseInt(row.group(3)),
                                Integer.parseInt(row.group(4))),
                Boolean.parseBoolean(row.group(5)));
    }

    public ApiMessageAndVersion record(PartitionId id) {
        return rows(id.topicId())
                .record(
                        String.valueOf(id.partition()),
                        "epochShift="
                                + epochShift
                                + " shard="
                                + Objects.toString(shard, "none")
                                + " stopped="
                                + stopped);
    }

    static Stream<ApiMessageAndVersion> forgotten(ConfigurationsImage configs, Uuid topicId) {
        ConfigRows rows = rows(topicId);
        return rows.in(configs).keySet().stream().map(key -> rows.record(key, null));
    }

    private static ConfigRows rows(Uuid topicId) {
        return new ConfigRows("mount-" + topicId);
    }
}
