// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.DynamicDefaults;
import io.varve.broker.config.TopicConfigs;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkAccidents;
import io.varve.manifest.metadata.LinkLeftovers;
import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.LinkedTopic.State;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// The controller's changes to the topics of links. Each looks at the rows again, so that it never
/// undoes what an operator did meanwhile. Thread-safe; nothing blocks.
public final class LinkedTopicChanges {
    /// The keys that follow. Those about replicas, local disks and segments are this cluster's.
    private static final Set<String> FOLLOWED =
            Set.of(
                    "cleanup.policy",
                    "compression.gzip.level",
                    "compression.lz4.level",
                    "compression.type",
                    "compression.zstd.level",
                    "delete.retention.ms",
                    "max.compaction.lag.ms",
                    "max.message.bytes",
                    "message.timestamp.after.max.ms",
                    "message.timestamp.before.max.ms",
                    "message.timestamp.type",
                    "min.cleanable.dirty.ratio",
                    "min.compaction.lag.ms",
                    "retention.bytes",
                    "retention.ms");

    /// Count where the source's values are not known.
    private static final Map<String, String> DELETE_NOTHING =
            Map.of("retention.ms", "-1", "retention.bytes", "-1", "cleanup.policy", "delete");

    /// Always set on the topic, so that no default of this cluster deletes what the source has.
    private static final Set<String> ALWAYS_SET =
            Set.of("retention.ms", "retention.bytes", "cleanup.policy");

    private static final Set<String> SET_IF_COMPACTED =
            Set.of("delete.retention.ms", "min.compaction.lag.ms");

    /// Among a link's overrides: topics keep their records for so many milliseconds, or as long as
    /// the source if that is longer.
    public static final String RETENTION_MIN = "retention.min.ms";

    private static final long DELETION_MS = 10_000;

    private final Controller controller;
    private final BrokerConfig config;
    private final TopicConfigs topicConfigs;
    private final TopicPlans plans;

    LinkedTopicChanges(Controller controller, BrokerConfig config, TopicPlans plans) {
        this.controller = controller;
        this.config = config;
        this.topicConfigs = new TopicConfigs(config);
        this.plans = plans;
    }

    /// A topic as a link wants it.
    ///
    /// @param configs for a new topic
    /// @param baseEpoch of partitions that are new
    public record Wanted(
            LinkedTopic row, int partitions, Map<String, String> configs, int baseEpoch) {
        boolean isLinkedAs(Optional<LinkedTopic> present) {
            return present.filter(each -> each.link().equals(row.link()) && each.state().fetches())
                    .isPresent();
        }
    }

    /// Creates topics or adds partitions, unless the link is gone, paused or promoted by now.
    public CompletableFuture<List<TopicResult>> link(LinkRow link, List<Wanted> topics) {
        return controller.changeTopics(
                image ->
                        LinkRow.of(image.configs(), link.name()).equals(Optional.of(link))
                                        && takesTopics(image, link)
                                ? plans.link(
                                        image,
                                        topics.stream().filter(notPromoted(image, link)).toList())
                                : new Plan<>(List.of(), List.of()),
                topics.stream().map(topic -> topic.row().sourceTopic()).toList());
    }

    private static Predicate<Wanted> notPromoted(MetadataImage image, LinkRow link) {
        Set<String> promoted = LinkLeftovers.TOPICS.of(image.configs(), link.name());
        return topic -> !promoted.contains(topic.row().sourceTopic());
    }

    /// Whether the link still looks at its source.
    public static boolean takesTopics(MetadataImage image, LinkRow link) {
        return !link.promoted()
                || LinkedTopic.ofLink(image.configs(), link.name()).values().stream()
                        .anyMatch(topic -> topic.state() != State.DETACHING);
    }

    /// Whether a topic may have these settings.
    public ApiError check(MetadataImage image, Map<String, String> configs) {
        ApiError error = topicConfigs.check(configs, defaults(image));
        return error.isFailure() ? error : Capabilities.checkTopic(image, configs);
    }

    private DynamicDefaults defaults(MetadataImage image) {
        return ClusterMetadata.dynamicDefaults(image, config.node().nodeId());
    }

    /// The settings that a link gives a topic.
    ///
    /// @param source all that count for the topic there, also the brokers' defaults; empty if
    ///   unknown
    public Map<String, String> settings(
            MetadataImage image, LinkRow link, Map<String, String> source) {
        Map<String, String> ours = topicConfigs.defaults(defaults(image));
        boolean compacted = source.getOrDefault("cleanup.policy", "").contains("compact");
        Map<String, String> settings = new TreeMap<>(DELETE_NOTHING);
        source.forEach((key, text) -> {
            if (FOLLOWED.contains(key)) {
                String value = acceptable(key, text);
                if (ALWAYS_SET.contains(key)
                        || (compacted && SET_IF_COMPACTED.contains(key))
                        || !value.equals(ours.get(key))) {
                    settings.put(key, value);
                }
            }
        });
        if (link.options().overrides().containsKey("retention.ms")) {
            settings.put("retention.bytes", "-1");
        }
        settings.putAll(link.options().overrides());
        String least = settings.remove(RETENTION_MIN);
        if (least != null) {
            settings.put(
                    "retention.bytes",
                    link.options().overrides().getOrDefault("retention.bytes", "-1"));
            settings.computeIfPresent(
                    "retention.ms", (_, theirs) -> keepsLess(theirs, least) ? least : theirs);
        }
        // A value that only the source knows, such as a codec, must not keep the topic away.
        if (check(image, settings).isFailure()) {
            settings.entrySet()
                    .removeIf(each ->
                            check(image, Map.of(each.getKey(), each.getValue())).isFailure());
            DELETE_NOTHING.forEach(settings::putIfAbsent);
        }
        return settings;
    }

    /// Compares two limits of retention, in milliseconds or bytes. A negative one keeps everything.
    public static boolean keepsLess(String limit, String other) {
        return limit.matches("[0-9]{1,19}")
                && (other.startsWith("-")
                        || (other.matches("[0-9]{1,19}")
                                && new BigInteger(limit).compareTo(new BigInteger(other)) < 0));
    }

    private String acceptable(String key, String text) {
        if (key.startsWith("retention.") && text.startsWith("-")) {
            return "-1";
        }
        return key.equals("max.message.bytes") && text.matches("[0-9]{1,18}")
                ? Long.toString(
                        Math.min(Long.parseLong(text), config.topics().maxMessageBytesLimit()))
                : text;
    }

    /// Gives topics the link's settings, except those that were changed here.
    ///
    /// @param wanted by the topic's id here
    /// @return by topic name: why its settings are refused
    public CompletableFuture<Map<String, String>> follow(Map<Uuid, Map<String, String>> wanted) {
        return controller.change(
                image -> {
                    List<ApiMessageAndVersion> records = new ArrayList<>();
                    Map<String, String> refused = new TreeMap<>();
                    wanted.forEach((id, settings) ->
                            LinkedTopic.of(image.configs(), id)
                                    .filter(row -> row.state().fetches())
                                    .ifPresent(row -> {
                                        String name = row.sourceTopic();
                                        Map<String, String> before =
                                                ClusterMetadata.topicConfigs(image, name);
                                        Map<String, String> after =
                                                merged(before, row.settings(), settings);
                                        ApiError error = check(image, after);
                                        if (error.isFailure()) {
                                            refused.put(name, error.messageWithFallback());
                                            return;
                                        }
                                        for (String key : keys(before, after)) {
                                            if (!Objects.equals(before.get(key), after.get(key))) {
                                                records.add(
                                                        Records.config(
                                                                ConfigResource.Type.TOPIC.id(),
                                                                name,
                                                                key,
                                                                after.get(key)));
                                            }
                                        }
                                        records.add(
                                                row.withSettings(
                                                                written(
                                                                        before,
                                                                        row.settings(),
                                                                        settings))
                                                        .record(id));
                                    }));
                    return new Plan<>(records, refused);
                },
                _ -> Map.of());
    }

    /// Whether [#follow] would change anything.
    public static boolean differs(
            MetadataImage image, LinkedTopic row, Map<String, String> wanted) {
        Map<String, String> present = ClusterMetadata.topicConfigs(image, row.sourceTopic());
        return !written(present, row.settings(), wanted).equals(row.settings())
                || !merged(present, row.settings(), wanted).equals(present);
    }

    /// A key whose value is not the one that the link wrote was changed here, and stays.
    private static Map<String, String> merged(
            Map<String, String> present, Map<String, String> written, Map<String, String> wanted) {
        Map<String, String> next = written(present, written, wanted);
        Map<String, String> merged = new TreeMap<>(present);
        for (String key : keys(written, next)) {
            if (Objects.equals(present.get(key), written.get(key))) {
                merged.compute(key, (_, _) -> next.get(key));
            }
        }
        return merged;
    }

    /// What the link has written afterwards. For a key that was changed here that stays as it was,
    /// so the change is still recognised when the source passes through the same value. Whoever
    /// chooses the retention time here does not want the source's size limit either.
    private static Map<String, String> written(
            Map<String, String> present, Map<String, String> written, Map<String, String> wanted) {
        Map<String, String> next = new TreeMap<>(wanted);
        if (!Objects.equals(present.get("retention.ms"), written.get("retention.ms"))) {
            next.put("retention.bytes", "-1");
        }
        for (String key : keys(written, wanted)) {
            if (!Objects.equals(present.get(key), written.get(key))) {
                next.compute(key, (_, _) -> written.get(key));
            }
        }
        return next;
    }

    private static Set<String> keys(Map<String, String> one, Map<String, String> other) {
        Set<String> keys = new TreeSet<>(one.keySet());
        keys.addAll(other.keySet());
        return keys;
    }

    /// Stops topics, or lets stopped ones follow again.
    ///
    /// @param reasons by the topic's id here; an empty one lets it follow
    public CompletableFuture<ApiError> stop(Map<Uuid, String> reasons) {
        return controller.change(
                image -> {
                    List<ApiMessageAndVersion> records = new ArrayList<>();
                    reasons.forEach((id, reason) ->
                            LinkedTopic.of(image.configs(), id)
                                    .ifPresent(row -> {
                                        if (!reason.isEmpty() && row.state() != State.DETACHING) {
                                            records.add(row.in(State.STOPPED, reason).record(id));
                                        } else if (reason.isEmpty()
                                                && row.state() == State.STOPPED) {
                                            boolean promoted =
                                                    LinkRow.of(image.configs(), row.link())
                                                            .filter(LinkRow::promoted)
                                                            .isPresent();
                                            records.add(
                                                    row.in(
                                                                    promoted
                                                                            ? State.PROMOTING
                                                                            : State.FOLLOWING,
                                                                    "")
                                                            .record(id));
                                        }
                                    }));
                    return new Plan<>(records, ApiError.NONE);
                },
                Function.identity());
    }

    /// Adds to the accidents of partitions that are still linked.
    public CompletableFuture<ApiError> record(Map<PartitionId, LinkAccidents> news) {
        return controller.change(
                image -> {
                    List<ApiMessageAndVersion> records = new ArrayList<>();
                    news.forEach((id, added) -> {
                        LinkAccidents all = LinkAccidents.of(image.configs(), id);
                        for (LinkAccidents.Gap gap : added.gaps()) {
                            all = all.with(gap);
                        }
                        if (LinkedTopic.isLinked(image.configs(), id.topicId())) {
                            records.add(added.stop().map(all::with).orElse(all).record(id));
                        }
                    });
                    return new Plan<>(records, ApiError.NONE);
                },
                Function.identity());
    }

    /// Deletes a topic whose source is gone, if it is still stopped.
    public CompletableFuture<List<TopicResult>> delete(Uuid id) {
        return controller.deleteTopicsIf(
                image ->
                        config.topics().deletable()
                                && LinkedTopic.of(image.configs(), id)
                                        .filter(row -> row.state() == State.STOPPED)
                                        .isPresent(),
                List.of(new TopicToDelete.ById(id)),
                DELETION_MS);
    }

    /// Makes topics writable: all of them, or none if one is in another state by now.
    public CompletableFuture<ApiError> release(Set<Uuid> topics, State expected) {
        return controller.change(
                image -> {
                    List<String> links = LinkRow.names(image.configs());
                    List<ApiMessageAndVersion> records = new ArrayList<>();
                    for (Uuid id : topics) {
                        Optional<LinkedTopic> row =
                                LinkedTopic.of(image.configs(), id)
                                        .filter(each -> each.state() == expected);
                        if (row.isEmpty()) {
                            return new Plan<>(
                                    List.of(),
                                    new ApiError(
                                            Errors.INVALID_REQUEST,
                                            "a topic has changed meanwhile: id=" + id));
                        }
                        records.addAll(LinkedTopic.forgotten(image.configs(), id));
                        if (links.contains(row.get().link())) {
                            records.add(
                                    LinkLeftovers.TOPICS.added(
                                            row.get().link(), row.get().sourceTopic()));
                        }
                    }
                    return new Plan<>(records, ApiError.NONE);
                },
                Function.identity());
    }
}
