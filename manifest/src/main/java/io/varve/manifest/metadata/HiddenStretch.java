// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import io.varve.manifest.PartitionId;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntToLongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationImage;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// A stretch of time that is left out of one topic, as rows of the metadata
/// (docs/formats/left-out-v1.md). The rows outlive the topic's deletion, so that an undelete has
/// them. Immutable.
///
/// @param partitions by number; those without hidden offsets are dropped
public record HiddenStretch(Uuid topicId, Times times, Map<Integer, HiddenOffsets> partitions) {
    private static final ConfigRows ROWS = new ConfigRows("left-out");
    private static final Pattern KEY = Pattern.compile("([\\w-]{22}) (\\d+) (\\d+) (\\d+)");

    /// The times of the two ticks. They name the stretch in all topics that it was left out of.
    public record Times(long fromMs, long untilMs) {}

    public HiddenStretch {
        TreeMap<Integer, HiddenOffsets> kept = new TreeMap<>(partitions);
        kept.values().removeIf(HiddenOffsets::isEmpty);
        partitions = Collections.unmodifiableMap(kept);
    }

    /// The rows of all stretches. The map is the same object until one of them changes.
    public static Map<String, String> rowsIn(ConfigurationsImage configs) {
        ConfigurationImage rows = configs.resourceData().get(ROWS.resource());
        return rows == null ? Map.of() : rows.data();
    }

    public static List<HiddenStretch> all(ConfigurationsImage configs) {
        return fromRows(rowsIn(configs));
    }

    public static List<HiddenStretch> of(ConfigurationsImage configs, Uuid topicId) {
        Map<String, String> own = new HashMap<>(rowsIn(configs));
        own.keySet().removeIf(key -> !key.startsWith(topicId + " "));
        return fromRows(own);
    }

    /// In the order of topic ids and times.
    ///
    /// @throws IllegalArgumentException a row cannot be read
    public static List<HiddenStretch> fromRows(Map<String, String> rows) {
        Map<HiddenStretch, Map<Integer, HiddenOffsets>> found = new LinkedHashMap<>();
        new TreeMap<>(rows)
                .forEach((key, line) -> {
                    Matcher name = ROWS.fields(KEY, key);
                    Times times =
                            new Times(Long.parseLong(name.group(2)), Long.parseLong(name.group(3)));
                    found.computeIfAbsent(
                                    new HiddenStretch(
                                            Uuid.fromString(name.group(1)), times, Map.of()),
                                    _ -> new HashMap<>())
                            .put(Integer.valueOf(name.group(4)), HiddenOffsets.fromLine(line));
                });
        return found.entrySet().stream()
                .map(each ->
                        new HiddenStretch(
                                each.getKey().topicId, each.getKey().times, each.getValue()))
                .toList();
    }

    /// What these stretches hide together.
    public static Map<PartitionId, HiddenOffsets> byPartition(List<HiddenStretch> stretches) {
        Map<PartitionId, HiddenOffsets> all = new HashMap<>();
        for (HiddenStretch stretch : stretches) {
            stretch.partitions.forEach((number, hidden) ->
                    all.merge(
                            new PartitionId(stretch.topicId, number), hidden, HiddenOffsets::with));
        }
        return all;
    }

    public static Map<String, String> toRows(List<HiddenStretch> stretches) {
        Map<String, String> rows = new TreeMap<>();
        for (HiddenStretch stretch : stretches) {
            String name =
                    stretch.topicId
                            + " "
                            + stretch.times.fromMs()
                            + " "
                            + stretch.times.untilMs()
                            + " ";
            stretch.partitions.forEach(
                    (number, hidden) -> rows.put(name + number, hidden.toLine()));
        }
        return rows;
    }

    /// The records that make the metadata hold these stretches.
    public static List<ApiMessageAndVersion> records(List<HiddenStretch> stretches) {
        return ROWS.records(toRows(stretches));
    }

    /// The records that make the metadata forget these stretches.
    public static List<ApiMessageAndVersion> forgotten(List<HiddenStretch> stretches) {
        return toRows(stretches).keySet().stream().map(key -> ROWS.record(key, null)).toList();
    }

    public static boolean isRecord(ConfigRecord record) {
        return ROWS.has(record);
    }

    /// The same stretch in a topic that is restored or mounted from this one.
    ///
    /// @param endOf where a partition of that topic ends, by its number
    public HiddenStretch inTopic(Uuid other, IntToLongFunction endOf) {
        Map<Integer, HiddenOffsets> kept = new HashMap<>(partitions);
        kept.replaceAll((number, hidden) -> hidden.below(endOf.applyAsLong(number)));
        return new HiddenStretch(other, times, kept);
    }

    public long offsets() {
        return partitions.values().stream().mapToLong(HiddenOffsets::count).sum();
    }
}
