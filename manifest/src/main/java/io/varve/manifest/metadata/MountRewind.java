// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import io.varve.manifest.PartitionId;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Where the writer of a mounted partition last went back to (docs/formats/mounts-v1.md).
/// Coordinators take groups back by it, as after the rebuild of a shard. Immutable.
///
/// @param endOffset the writer gives the offsets from here on to other records
/// @param writerEpoch the abandoned records have lower leader epochs; 0 when that is not known
/// @param ownEpoch the partition had lower leader epochs here while it served them
/// @param timeMs the controller's clock when it learned of it
public record MountRewind(
        PartitionId id, long endOffset, int writerEpoch, int ownEpoch, long timeMs) {
    private static final ConfigRows ROWS = new ConfigRows("mount-rewinds");
    private static final Pattern KEY = Pattern.compile("([\\w-]{22}):(\\d+)");
    private static final Pattern LINE =
            Pattern.compile("end=(\\d+) writerEpoch=(\\d+) ownEpoch=(\\d+) timeMs=(\\d+)");

    public static List<MountRewind> all(ConfigurationsImage configs) {
        return ROWS.in(configs).entrySet().stream()
                .map(row -> from(ROWS.fields(KEY, row.getKey()), ROWS.fields(LINE, row.getValue())))
                .toList();
    }

    private static MountRewind from(Matcher key, Matcher line) {
        return new MountRewind(
                new PartitionId(Uuid.fromString(key.group(1)), Integer.parseInt(key.group(2))),
                Long.parseLong(line.group(1)),
                Integer.parseInt(line.group(2)),
                Integer.parseInt(line.group(3)),
                Long.parseLong(line.group(4)));
    }

    /// Those that still count, in the form that coordinators know.
    ///
    /// @param epoch the one that the coordinator's groups store
    public static List<RebuiltPartition> recent(
            MetadataImage image, long nowMs, ToIntFunction<MountRewind> epoch) {
        return all(image.configs()).stream()
                .flatMap(row ->
                        Stream.ofNullable(image.topics().getTopic(row.id.topicId()))
                                .map(topic ->
                                        new RebuiltPartition(
                                                row.id,
                                                topic.name(),
                                                row.endOffset,
                                                epoch.applyAsInt(row),
                                                row.timeMs)))
                .filter(row -> !row.isOld(nowMs))
                .toList();
    }

    /// A number that changes with these rows.
    public static int revision(ConfigurationsImage configs) {
        return ROWS.in(configs).hashCode();
    }

    public ApiMessageAndVersion record() {
        return ROWS.record(
                key(),
                "end="
                        + endOffset
                        + " writerEpoch="
                        + writerEpoch
                        + " ownEpoch="
                        + ownEpoch
                        + " timeMs="
                        + timeMs);
    }

    static Stream<ApiMessageAndVersion> forgotten(ConfigurationsImage configs, Uuid topicId) {
        return all(configs).stream()
                .filter(row -> row.id.topicId().equals(topicId))
                .map(row -> ROWS.record(row.key(), null));
    }

    private String key() {
        return id.topicId() + ":" + id.partition();
    }
}
