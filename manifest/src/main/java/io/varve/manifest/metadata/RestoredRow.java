// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import io.varve.manifest.PartitionId;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionState.ManifestRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// How a partition of a restored topic opens: with records, which are all in segment objects. Part
/// of the metadata next to the topic itself, so that whoever is controller opens it so, and no
/// other way. Immutable.
///
/// As [ShardRow]: a config of a resource whose type no client can name.
///
/// @param baseEpoch leader epochs of new records are above it
/// @param manifest the version that names the segments; none when there are no records
/// @param epochs leader epochs of the records
public record RestoredRow(
        int baseEpoch,
        long logStart,
        long endOffset,
        ManifestRef manifest,
        List<EpochStart> epochs) {
    private static final ConfigResource.Type TYPE = ConfigResource.Type.UNKNOWN;
    private static final String RESOURCE_PREFIX = "restored-";
    private static final String ANCESTORS = "ancestors";
    private static final int ANCESTORS_MAX = 32;
    private static final String REPLACED_AT = "replacedAtMs";

    public RestoredRow {
        epochs = List.copyOf(epochs);
        if (baseEpoch < 0 || logStart < 0 || endOffset < logStart) {
            throw new IllegalArgumentException(
                    "bad restored partition: baseEpoch="
                            + baseEpoch
                            + ", logStart="
                            + logStart
                            + ", endOffset="
                            + endOffset);
        }
        if (endOffset > logStart && !manifest.exists()) {
            throw new IllegalArgumentException(
                    "restored records without a manifest: logStart="
                            + logStart
                            + ", endOffset="
                            + endOffset);
        }
    }

    /// The row of a partition; empty for one that opens without records, as most do.
    ///
    /// @throws IllegalArgumentException it cannot be read
    public static Optional<RestoredRow> of(ConfigurationsImage configs, PartitionId id) {
        Properties rows = configs.configProperties(resource(id.topicId()));
        return Optional.ofNullable(rows.getProperty(String.valueOf(id.partition())))
                .map(RestoredRow::fromLine);
    }

    /// The record that makes the metadata hold the row.
    public ApiMessageAndVersion record(PartitionId id) {
        return record(id.topicId(), String.valueOf(id.partition()), Optional.of(toLine()));
    }

    /// The topic that this one was restored from, then those before it as far as they are known. By
    /// them a mount tells a restored topic from a new one of the same name.
    public static List<Uuid> ancestors(ConfigurationsImage configs, Uuid topicId) {
        return Optional.ofNullable(configs.configMapForResource(resource(topicId)).get(ANCESTORS))
                .stream()
                .flatMap(line -> Stream.of(line.split(",", -1)))
                .map(Uuid::fromString)
                .toList();
    }

    /// Whether the topic is among the ancestors of another. Looks at every resource of the configs.
    public static boolean hasDescendant(ConfigurationsImage configs, Uuid topicId) {
        String id = topicId.toString();
        return configs.resourceData().entrySet().stream()
                .anyMatch(each ->
                        each.getKey().type() == TYPE
                                && each.getKey().name().startsWith(RESOURCE_PREFIX)
                                && each.getValue().data().getOrDefault(ANCESTORS, "").contains(id));
    }

    /// The record that notes which topic a restored one comes from.
    ///
    /// @param configs from before the restore
    public static ApiMessageAndVersion descent(
            ConfigurationsImage configs, Uuid topicId, Uuid from) {
        return record(
                topicId,
                ANCESTORS,
                Optional.of(
                        Stream.concat(Stream.of(from), ancestors(configs, from).stream())
                                .limit(ANCESTORS_MAX)
                                .map(Uuid::toString)
                                .collect(Collectors.joining(","))));
    }

    /// When the topic took the place of another of its name, by the controller's clock.
    public static Optional<Long> replacedAtMs(ConfigurationsImage configs, Uuid topicId) {
        return Optional.ofNullable(configs.configMapForResource(resource(topicId)).get(REPLACED_AT))
                .map(Long::valueOf);
    }

    public static ApiMessageAndVersion replacement(Uuid topicId, long nowMs) {
        return record(topicId, REPLACED_AT, Optional.of(String.valueOf(nowMs)));
    }

    /// Where a share group begins in a restored partition; empty if it had not read it.
    public static Optional<Long> shareStart(
            ConfigurationsImage configs, PartitionId id, String group) {
        return Optional.ofNullable(
                        configs.configMapForResource(resource(id.topicId()))
                                .get(shareKey(id, group)))
                .map(Long::valueOf);
    }

    public static ApiMessageAndVersion shareStart(PartitionId id, String group, long offset) {
        return record(id.topicId(), shareKey(id, group), Optional.of(String.valueOf(offset)));
    }

    private static String shareKey(PartitionId id, String group) {
        return "share." + id.partition() + "." + group;
    }

    /// The records that make the metadata forget the rows of a topic.
    public static List<ApiMessageAndVersion> forgotten(ConfigurationsImage configs, Uuid topicId) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        configs.configProperties(resource(topicId))
                .stringPropertyNames()
                .forEach(name -> records.add(record(topicId, name, Optional.empty())));
        return records;
    }

    private static ConfigResource resource(Uuid topicId) {
        return new ConfigResource(TYPE, RESOURCE_PREFIX + topicId);
    }

    private static ApiMessageAndVersion record(
            Uuid topicId, String partition, Optional<String> line) {
        return new ApiMessageAndVersion(
                new ConfigRecord()
                        .setResourceType(TYPE.id())
                        .setResourceName(RESOURCE_PREFIX + topicId)
                        .setName(partition)
                        .setValue(line.orElse(null)),
                (short) 0);
    }

    /// `baseEpoch=5 logStart=0 end=12 manifest=1/2 epochs=1@0,2@7`.
    public String toLine() {
        return "baseEpoch="
                + baseEpoch
                + " logStart="
                + logStart
                + " end="
                + endOffset
                + " manifest="
                + manifest.generation()
                + "/"
                + manifest.version()
                + " epochs="
                + String.join(
                        ",",
                        epochs.stream()
                                .map(start -> start.epoch() + "@" + start.startOffset())
                                .toList());
    }

    /// @throws IllegalArgumentException the line is no row; the message holds it
    public static RestoredRow fromLine(String line) {
        Map<String, String> fields = new HashMap<>();
        for (String part : line.split(" ", -1)) {
            int equals = part.indexOf('=');
            if (equals < 1) {
                throw new IllegalArgumentException("no restored row: " + line);
            }
            fields.put(part.substring(0, equals), part.substring(equals + 1));
        }
        String[] manifest = pair(field(fields, "manifest", line), "/", line);
        List<EpochStart> epochs = new ArrayList<>();
        for (String epoch : field(fields, "epochs", line).split(",", -1)) {
            if (!epoch.isEmpty()) {
                String[] parts = pair(epoch, "@", line);
                epochs.add(new EpochStart(Integer.parseInt(parts[0]), Long.parseLong(parts[1])));
            }
        }
        return new RestoredRow(
                Integer.parseInt(field(fields, "baseEpoch", line)),
                Long.parseLong(field(fields, "logStart", line)),
                Long.parseLong(field(fields, "end", line)),
                new ManifestRef(Integer.parseInt(manifest[0]), Long.parseLong(manifest[1])),
                epochs);
    }

    private static String[] pair(String text, String between, String line) {
        String[] parts = text.split(between, -1);
        if (parts.length != 2) {
            throw new IllegalArgumentException("no restored row: " + line);
        }
        return parts;
    }

    private static String field(Map<String, String> fields, String name, String line) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException(
                    "no restored row: missing=" + name + ", line=" + line);
        }
        return value;
    }

    /// Whether a record of the metadata sets such a row.
    public static boolean isSetBy(ApiMessageAndVersion record) {
        return record.message() instanceof ConfigRecord row
                && row.resourceType() == TYPE.id()
                && row.resourceName().startsWith(RESOURCE_PREFIX)
                && row.value() != null;
    }
}
