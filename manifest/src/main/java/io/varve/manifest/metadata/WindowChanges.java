// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// The records that make the rows of [RestoreWindow] follow the configs. Stateless.
public final class WindowChanges {
    /// A deleted topic's row stays this much longer than its window, for its last objects.
    private static final long DELETED_ROW_MS = Duration.ofDays(30).toMillis();

    /// A start of the windows that is further in the future came from a wrong clock.
    private static final long SKEW_MAX_MS = 60_000;

    private WindowChanges() {}

    /// What must be in the same batch as these records; nothing for most.
    public static List<ApiMessageAndVersion> following(
            MetadataImage before, List<ApiMessageAndVersion> records, long nowMs) {
        if (records.stream().noneMatch(record -> concerns(before, record.message()))) {
            return List.of();
        }
        MetadataDelta delta = new MetadataDelta.Builder().setImage(before).build();
        records.forEach(record -> delta.replay(record.message()));
        return between(before, delta.apply(before.provenance()), nowMs);
    }

    private static boolean concerns(MetadataImage image, ApiMessage record) {
        return switch (record) {
            case ConfigRecord config -> config.name().endsWith(RestoreWindow.KEY);
            case RemoveTopicRecord removal ->
                    RestoreWindow.ROWS
                            .in(image.configs())
                            .containsKey(removal.topicId().toString());
            default -> false;
        };
    }

    /// What time, brokers that left, or a controller of an earlier version have left to do.
    public static List<ApiMessageAndVersion> due(MetadataImage image, long nowMs) {
        return between(image, image, nowMs);
    }

    /// What a restore to an earlier tick adds to that tick's metadata: the windows stay as they are
    /// now, or going back would be a way to shorten them.
    public static List<ApiMessageAndVersion> keptOver(
            MetadataImage present, MetadataImage earlier) {
        Map<String, String> rows = new HashMap<>(RestoreWindow.ROWS.in(earlier.configs()));
        rows.putAll(RestoreWindow.ROWS.in(present.configs()));
        RestoreWindow.of(present)
                .topics()
                .forEach((id, row) -> {
                    if (earlier.topics().getTopic(id) != null) {
                        rows.put(
                                id.toString(),
                                new WindowRow(
                                                row.ms(),
                                                row.beforeMs(),
                                                row.untilMs(),
                                                row.fromMs(),
                                                OptionalLong.empty())
                                        .toLine());
                    }
                });
        return changes(earlier, rows);
    }

    /// Ends the pending shortening of the cluster, also for topics that set no window.
    public static List<ApiMessageAndVersion> forced(MetadataImage image) {
        RestoreWindow window = RestoreWindow.of(image);
        Map<String, String> rows = new HashMap<>(RestoreWindow.ROWS.in(image.configs()));
        window.cluster().ifPresent(row -> rows.put(RestoreWindow.CLUSTER, row.forced().toLine()));
        window.topics()
                .forEach((id, row) -> {
                    TopicImage topic = image.topics().getTopic(id);
                    if (topic != null && ownMs(image, topic).isEmpty()) {
                        rows.put(id.toString(), row.forced().toLine());
                    }
                });
        return changes(image, rows);
    }

    /// Ends the pending shortening of a topic. A deleted topic has no configs: its window ends.
    public static List<ApiMessageAndVersion> forced(MetadataImage image, Uuid topicId, long nowMs) {
        WindowRow row = RestoreWindow.of(image).rowOf(topicId);
        WindowRow forced =
                image.topics().getTopic(topicId) == null
                        ? WindowRow.of(0).deletedAt(nowMs)
                        : row.forced();
        return forced.equals(row)
                ? List.of()
                : List.of(RestoreWindow.ROWS.record(topicId.toString(), forced.toLine()));
    }

    private static List<ApiMessageAndVersion> between(
            MetadataImage before, MetadataImage after, long nowMs) {
        RestoreWindow old = RestoreWindow.of(after);
        ClusterSettings settings = ClusterSettings.of(after);
        OptionalLong setMs = clusterMs(settings);
        Optional<WindowRow> cluster = old.cluster();
        if (setMs.isPresent()) {
            cluster =
                    Optional.of(
                            cluster.orElse(WindowRow.of(setMs.getAsLong()))
                                    .set(setMs.getAsLong(), nowMs));
        }
        Map<String, String> rows = new HashMap<>();
        cluster.ifPresent(row -> rows.put(RestoreWindow.CLUSTER, row.toLine()));
        since(old, settings, nowMs)
                .ifPresent(sinceMs ->
                        rows.put(
                                RestoreWindow.SINCE,
                                Long.toString(sinceMs > nowMs + SKEW_MAX_MS ? nowMs : sinceMs)));
        WindowRow common = cluster.orElse(WindowRow.of(0));
        for (TopicImage topic : after.topics().topicsById().values()) {
            OptionalLong own = ownMs(after, topic);
            long ms = own.orElse(common.ms());
            // A new topic has no earlier window that must pass.
            WindowRow row =
                    before.topics().getTopic(topic.id()) == null
                            ? WindowRow.of(ms)
                            : old.rowOf(topic.id()).set(ms, nowMs);
            if (own.isPresent()
                    || (old.topics().containsKey(topic.id()) && !areAlike(row, common, nowMs))) {
                rows.put(topic.id().toString(), row.toLine());
            }
        }
        old.topics()
                .forEach((id, row) -> {
                    long deletedMs = row.deletedMs().orElse(nowMs);
                    if (after.topics().getTopic(id) == null
                            && nowMs - deletedMs <= row.inForceMs(nowMs) + DELETED_ROW_MS) {
                        rows.put(id.toString(), row.deletedAt(deletedMs).toLine());
                    }
                });
        return changes(after, rows);
    }

    private static boolean areAlike(WindowRow one, WindowRow other, long nowMs) {
        return !one.isShortening(nowMs)
                && !other.isShortening(nowMs)
                && one.oldestMs(nowMs) == other.oldestMs(nowMs);
    }

    /// Brokers of earlier versions delete at once, and report no window.
    private static OptionalLong since(RestoreWindow old, ClusterSettings settings, long nowMs) {
        Set<Integer> reported = ClusterSettings.reported(settings.image().configs());
        boolean all = true;
        for (BrokerRegistration broker : settings.image().cluster().brokers().values()) {
            BrokerSettings own =
                    reported.contains(broker.id()) ? settings.brokers().get(broker.id()) : null;
            if (!broker.fenced()
                    && own != null
                    && !own.topicDefaults().containsKey(RestoreWindow.KEY)) {
                return OptionalLong.empty();
            }
            all &= broker.fenced() || own != null;
        }
        return old.sinceMs().isEmpty() && all && clusterMs(settings).isPresent()
                ? OptionalLong.of(nowMs)
                : old.sinceMs();
    }

    /// Where brokers differ, the longest counts.
    private static OptionalLong clusterMs(ClusterSettings settings) {
        MetadataImage image = settings.image();
        return settings.brokers().entrySet().stream()
                .flatMap(broker ->
                        config(image, ConfigResource.Type.BROKER, String.valueOf(broker.getKey()))
                                .or(() -> config(image, ConfigResource.Type.BROKER, ""))
                                .or(() ->
                                        Optional.ofNullable(
                                                broker.getValue()
                                                        .topicDefaults()
                                                        .get(RestoreWindow.KEY)))
                                .stream())
                .mapToLong(text -> Long.parseLong(text.strip()))
                .max();
    }

    private static OptionalLong ownMs(MetadataImage image, TopicImage topic) {
        return config(image, ConfigResource.Type.TOPIC, topic.name()).stream()
                .mapToLong(text -> Long.parseLong(text.strip()))
                .findAny();
    }

    private static Optional<String> config(
            MetadataImage image, ConfigResource.Type type, String name) {
        return Optional.ofNullable(
                image.configs()
                        .configMapForResource(new ConfigResource(type, name))
                        .get(RestoreWindow.KEY));
    }

    private static List<ApiMessageAndVersion> changes(
            MetadataImage image, Map<String, String> rows) {
        Map<String, String> before = RestoreWindow.ROWS.in(image.configs());
        SortedSet<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(rows.keySet());
        return keys.stream()
                .filter(key -> !Objects.equals(before.get(key), rows.get(key)))
                .map(key -> RestoreWindow.ROWS.record(key, rows.get(key)))
                .toList();
    }
}
