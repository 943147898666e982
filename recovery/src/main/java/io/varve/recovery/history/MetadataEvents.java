// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import io.varve.manifest.metadata.ClusterSettings;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.manifest.metadata.RetentionLimits;
import io.varve.recovery.snapshot.Moment;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Finds changes of topics and settings in the log of the metadata, and remembers which retention
/// each topic had when. Owner: one thread until all records are taken; then any thread may ask.
final class MetadataEvents {
    private static final Pattern SECRET = Pattern.compile(".*(password|secret|jaas|\\.key$).*");

    private final Events events;
    private final List<Event> batch = new ArrayList<>();
    private final Map<ConfigResource, Map<String, String>> configs = new HashMap<>();
    private final Map<Uuid, String> names = new HashMap<>();
    private final Map<Uuid, NavigableMap<Long, Map<String, String>>> retention = new HashMap<>();
    private final NavigableSet<Long> defaultsChangedMs = new TreeSet<>();
    private final Map<Uuid, Integer> partitionCounts = new HashMap<>();
    private final Map<Map<String, String>, List<RetentionLimits>> withDefaults =
            new ConcurrentHashMap<>();
    private final List<ClusterSettings> defaults;
    private final RestoreWindow windows;
    private final Instant ranUntil;

    /// @param ranUntil when the cluster last ran
    MetadataEvents(Span span, Events events, Instant ranUntil) {
        this.ranUntil = ranUntil;
        this.events = events;
        MetadataImage first = span.first().metadata();
        first.configs().resourceData().keySet().stream()
                .filter(resource -> resource.type() != ConfigResource.Type.UNKNOWN)
                .forEach(resource ->
                        configs.put(
                                resource,
                                new HashMap<>(first.configs().configMapForResource(resource))));
        first.topics()
                .topicsById()
                .forEach((id, topic) -> {
                    names.put(id, topic.name());
                    partitionCounts.put(id, topic.partitions().size());
                    noteRetention(id, topic.name(), 0);
                });
        defaults = List.of(ClusterSettings.of(first), ClusterSettings.of(span.last().metadata()));
        windows = RestoreWindow.of(span.last().metadata());
    }

    /// Takes what the controller has written in one batch.
    void take(Moment.Before cut, long timeMs, List<ApiMessage> records) {
        find(timeMs, records);
        batch.forEach(event -> events.add(event.with(cut)));
        batch.clear();
    }

    private void find(long timeMs, List<ApiMessage> records) {
        Map<Uuid, String> created = new LinkedHashMap<>();
        Map<Uuid, Integer> partitions = new LinkedHashMap<>();
        Set<String> comingOrGoing = new HashSet<>();
        for (ApiMessage record : records) {
            if (record instanceof TopicRecord topic) {
                created.put(topic.topicId(), topic.name());
                names.put(topic.topicId(), topic.name());
                comingOrGoing.add(topic.name());
            } else if (record instanceof RemoveTopicRecord removed) {
                comingOrGoing.add(remove(timeMs, removed.topicId()));
            } else if (record instanceof PartitionRecord partition
                    && partition.partitionId()
                            >= partitionCounts.getOrDefault(partition.topicId(), 0)) {
                partitions.merge(partition.topicId(), 1, Integer::sum);
                partitionCounts.put(partition.topicId(), partition.partitionId() + 1);
            }
        }
        for (ApiMessage record : records) {
            if (record instanceof ConfigRecord config) {
                change(timeMs, config, comingOrGoing);
            }
        }
        leftOut(records).stream()
                .filter(stretch ->
                        !created.containsKey(stretch.topicId()) && !isMounted(stretch.topicId()))
                .forEach(stretch -> add(timeMs, stretch));
        created.forEach((id, name) -> {
            noteRetention(id, name, 0);
            batch.add(
                    Event.at(
                            timeMs,
                            Event.Kind.TOPIC_CREATED,
                            name,
                            null,
                            new Part.TopicId(id),
                            new Part.Count(partitions.getOrDefault(id, 0), "partition")));
        });
        partitions.keySet().removeAll(created.keySet());
        partitions.forEach((id, more) ->
                batch.add(
                        Event.at(
                                timeMs,
                                Event.Kind.TOPIC_GROWN,
                                names.get(id),
                                null,
                                new Part.Words("more partitions: " + more))));
    }

    private static List<HiddenStretch> leftOut(List<ApiMessage> records) {
        Map<String, String> rows = new HashMap<>();
        for (ApiMessage record : records) {
            if (record instanceof ConfigRecord row
                    && HiddenStretch.isRecord(row)
                    && row.value() != null) {
                rows.put(row.name(), row.value());
            }
        }
        return HiddenStretch.fromRows(rows);
    }

    /// Only its writer can undo what is left out of a mounted topic.
    private boolean isMounted(Uuid id) {
        return configs.getOrDefault(
                        new ConfigResource(ConfigResource.Type.TOPIC, names.getOrDefault(id, "")),
                        Map.of())
                .containsKey(MountRow.MARK);
    }

    private void add(long timeMs, HiddenStretch stretch) {
        String when =
                "written from "
                        + Instant.ofEpochMilli(stretch.times().fromMs())
                        + " until "
                        + Instant.ofEpochMilli(stretch.times().untilMs());
        batch.add(
                Event.at(
                                timeMs,
                                Event.Kind.RECORDS_LEFT_OUT,
                                names.get(stretch.topicId()),
                                null,
                                new Part.Count(stretch.offsets(), "offset"),
                                new Part.Count(stretch.partitions().size(), "partition"),
                                new Part.Words(when))
                        .with(stretch));
    }

    private String remove(long timeMs, Uuid id) {
        String name = Objects.requireNonNullElse(names.remove(id), id.toString());
        configs.remove(new ConfigResource(ConfigResource.Type.TOPIC, name));
        partitionCounts.remove(id);
        batch.add(Event.at(timeMs, Event.Kind.TOPIC_DELETED, name, null, new Part.TopicId(id)));
        return name;
    }

    /// @param comingOrGoing topics whose settings are part of another event
    private void change(long timeMs, ConfigRecord record, Set<String> comingOrGoing) {
        ConfigResource.Type type = ConfigResource.Type.forId(record.resourceType());
        if (type == ConfigResource.Type.UNKNOWN) {
            return;
        }
        String name = record.resourceName();
        Map<String, String> own =
                configs.computeIfAbsent(new ConfigResource(type, name), _ -> new HashMap<>());
        String before =
                record.value() == null
                        ? own.remove(record.name())
                        : own.put(record.name(), record.value());
        boolean ofTopic = type == ConfigResource.Type.TOPIC;
        if (Objects.equals(before, record.value()) || (ofTopic && comingOrGoing.contains(name))) {
            return;
        }
        if (ofTopic && RetentionLimits.KEYS.contains(record.name())) {
            names.forEach((id, topic) -> {
                if (topic.equals(name)) {
                    noteRetention(id, name, timeMs);
                }
            });
        } else if (type == ConfigResource.Type.BROKER
                && (record.name().startsWith("log.retention")
                        || record.name().equals("log.cleanup.policy"))) {
            defaultsChangedMs.add(timeMs);
        }
        boolean secret = SECRET.matcher(record.name()).matches();
        Event.Setting setting =
                new Event.Setting(
                        type == ConfigResource.Type.BROKER && name.isEmpty()
                                ? "cluster"
                                : type.name().toLowerCase(Locale.ROOT).replace('_', '-'),
                        name,
                        record.name(),
                        shown(before, secret),
                        shown(record.value(), secret));
        String whose =
                switch (type) {
                    case TOPIC, GROUP -> "";
                    case BROKER -> name.isEmpty() ? "all brokers, " : "broker " + name + ", ";
                    default -> type.name().toLowerCase(Locale.ROOT) + " " + name + ", ";
                };
        batch.add(
                Event.at(
                                timeMs,
                                Event.Kind.SETTING_CHANGED,
                                ofTopic ? name : null,
                                type == ConfigResource.Type.GROUP ? name : null,
                                new Part.Change(
                                        whose + setting.name(),
                                        Objects.requireNonNullElse(setting.from(), "(default)"),
                                        Objects.requireNonNullElse(setting.to(), "(default)")))
                        .with(setting));
    }

    private static @Nullable String shown(@Nullable String value, boolean secret) {
        return secret && value != null ? Event.Setting.HIDDEN : value;
    }

    private void noteRetention(Uuid id, String name, long timeMs) {
        Map<String, String> own =
                new HashMap<>(
                        configs.getOrDefault(
                                new ConfigResource(ConfigResource.Type.TOPIC, name), Map.of()));
        own.keySet().retainAll(RetentionLimits.KEYS);
        retention.computeIfAbsent(id, _ -> new TreeMap<>()).put(timeMs, own);
    }

    /// When a topic's retention, or the brokers' default, was last changed before a time; 0 when
    /// not within the span.
    long retentionChangedMs(Uuid topicId, long timeMs) {
        return Math.max(
                Objects.requireNonNullElse(history(topicId).floorKey(timeMs), 0L),
                Objects.requireNonNullElse(defaultsChangedMs.floor(timeMs), 0L));
    }

    /// Every retention that a topic is known to have had between two times.
    List<RetentionLimits> limits(Uuid topicId, long fromMs, long untilMs) {
        NavigableMap<Long, Map<String, String>> history = history(topicId);
        return history
                .subMap(
                        Objects.requireNonNullElse(history.floorKey(Math.min(fromMs, untilMs)), 0L),
                        true,
                        untilMs,
                        true)
                .values()
                .stream()
                .flatMap(own ->
                        withDefaults
                                .computeIfAbsent(
                                        own,
                                        _ ->
                                                defaults.stream()
                                                        .map(settings ->
                                                                RetentionLimits.of(
                                                                        settings.topicConfigs(
                                                                                own, Map.of())))
                                                        .toList())
                                .stream())
                .toList();
    }

    /// Whether the bucket has the segments that were cut off of a topic since a time.
    boolean keepsRemoved(Uuid topicId, long sinceMs) {
        return windows.oldestMs(topicId, ranUntil.toEpochMilli()).orElse(Long.MAX_VALUE) <= sinceMs;
    }

    /// Whether [#limits] may lack one: it knows the brokers' defaults only at both ends of the
    /// span.
    boolean hadOtherDefaults(long untilMs) {
        return defaultsChangedMs.size() > 1 && defaultsChangedMs.first() <= untilMs;
    }

    private NavigableMap<Long, Map<String, String>> history(Uuid topicId) {
        return retention.getOrDefault(topicId, new TreeMap<>(Map.of(0L, Map.of())));
    }
}
