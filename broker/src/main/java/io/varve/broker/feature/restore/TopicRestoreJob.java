// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.restore;

import io.varve.broker.config.TopicConfigs;
import io.varve.broker.feature.restore.TopicRestoreView.Cut;
import io.varve.broker.feature.restore.TopicRestoreView.Outcome;
import io.varve.broker.feature.restore.TopicRestoreView.Planned;
import io.varve.broker.feature.restore.TopicRestoreView.Preview;
import io.varve.broker.metadata.TopicToRestore;
import io.varve.broker.metadata.TopicsToRestore;
import io.varve.manifest.metadata.ClusterSettings;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.Json;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.retention.RetentionForecast;
import io.varve.recovery.retention.RetentionGuards;
import io.varve.recovery.topic.RestoredTopic;
import io.varve.recovery.topic.TopicRestorePlan;
import io.varve.recovery.topic.TopicRestorePlan.Item;
import io.varve.recovery.topic.TopicSource;
import io.varve.recovery.topic.TopicTarget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Takes a plan of topics to a running cluster: on a broker when they are borrowed, in the command
/// when they are copied. Immutable.
///
/// @param run names the command
/// @param source the bucket that the plan was made of
/// @param generation, defaults of the running cluster; the defaults by topic key
public record TopicRestoreJob(
        String run,
        TopicRestorePlan plan,
        ObjectStore source,
        int generation,
        Map<String, String> defaults) {

    /// These suit a cluster's machines, not a topic's records.
    private static final Set<String> OF_THE_TARGET =
            Set.of(
                    "min.insync.replicas",
                    "segment.bytes",
                    "local.retention.ms",
                    "local.retention.bytes");

    /// @throws RecoveryException something of a topic is lost or damaged
    void requireWhole() throws RecoveryException {
        for (TopicSource each : plan.sources()) {
            each.requireWhole();
        }
    }

    /// What to ask the controller before anything is written.
    ///
    /// @throws RecoveryException something of a topic is lost or damaged
    public TopicsToRestore trial() throws RecoveryException {
        requireWhole();
        List<TopicToRestore> topics = new ArrayList<>();
        for (Item item : plan.items()) {
            List<RestoredRow> empty =
                    item.source().topic().partitions().stream()
                            .map(_ -> new RestoredRow(0, 0, 0, ManifestRef.NONE, List.of()))
                            .toList();
            topics.add(
                    new TopicToRestore(
                            item.name(),
                            Uuid.randomUuid(),
                            generation,
                            (short) -1,
                            configs(item.source()),
                            empty,
                            Optional.empty()));
        }
        return new TopicsToRestore(run, topics, replaced(), "");
    }

    public Preview preview(long nowMs) throws ObjectStoreException {
        ClusterSettings settings = plan.sources().getFirst().settings();
        boolean known = !settings.brokers().isEmpty();
        return new Preview(
                cut(),
                plan.items().stream()
                        .map(item ->
                                new Planned(
                                        item.name(),
                                        item.source().fullName(),
                                        item.source().deleted(),
                                        item.source().topic().partitions().size(),
                                        item.source().bytes(),
                                        replaces(item)))
                        .toList(),
                Stream.concat(groups().keySet().stream(), laterGroups().keySet().stream())
                        .distinct()
                        .sorted()
                        .toList(),
                plan.recommendedOffsetGap(),
                known,
                RetentionForecast.of(
                        source,
                        settings,
                        plan.sources().stream().map(TopicSource::topic).toList(),
                        known ? Map.of() : defaults,
                        nowMs),
                notes());
    }

    /// The topics to write, each under a new id, in the order of the plan.
    public Map<TopicTarget, TopicSource> targets() {
        Map<TopicTarget, TopicSource> targets = new LinkedHashMap<>();
        plan.items()
                .forEach(item -> targets.put(plan.target(item, Uuid.randomUuid()), item.source()));
        return targets;
    }

    /// @param written in the order of the plan
    public Outcome outcome(List<RestoredTopic> written, boolean copied) {
        List<TopicRestoreView.Topic> topics = new ArrayList<>();
        for (RestoredTopic topic : written) {
            Item item = plan.items().get(topics.size());
            topics.add(
                    new TopicRestoreView.Topic(
                            topic.name(),
                            topic.id().toString(),
                            topic.fromName(),
                            topic.fromId().toString(),
                            replaces(item),
                            configs(item.source()),
                            topic.partitions().stream()
                                    .map(each ->
                                            new TopicRestoreView.Partition(
                                                    each.id().partition(),
                                                    each.logStart(),
                                                    each.endOffset(),
                                                    each.records(),
                                                    each.bytes(),
                                                    each.aborted()))
                                    .toList()));
        }
        return new Outcome(
                cut(),
                copied,
                topics,
                groups(),
                laterGroups(),
                plan.sources().stream().flatMap(each -> each.findings().stream()).toList());
    }

    /// What the controller is told in the end.
    ///
    /// @param written in the order of the plan
    public TopicsToRestore opening(List<RestoredTopic> written, Outcome outcome)
            throws IOException {
        List<TopicToRestore> topics = new ArrayList<>();
        for (RestoredTopic topic : written) {
            Item item = plan.items().get(topics.size());
            TopicSource from = item.source();
            topics.add(
                    new TopicToRestore(
                            topic.name(),
                            topic.id(),
                            topic.generation(),
                            (short) -1,
                            configs(from),
                            topic.partitions().stream()
                                    .map(each ->
                                            new RestoredRow(
                                                    each.baseEpoch(),
                                                    each.logStart(),
                                                    each.endOffset(),
                                                    each.manifest(),
                                                    each.epochs()))
                                    .toList(),
                            RetentionGuards.of(source, from.settings(), from.topic()),
                            Optional.of(topic.fromId()),
                            item.readers().shareGroups(),
                            from.topic()
                                    .stretchesFor(topic.id(), from.settings().image().configs())));
        }
        return new TopicsToRestore(
                run, topics, replaced(), Json.LENIENT.writeValueAsString(outcome));
    }

    /// The topic's own configs, and each of its defaults that the running cluster does not share.
    private SortedMap<String, String> configs(TopicSource from) {
        SortedMap<String, String> configs = from.settings().topicConfigs(Map.of(), Map.of());
        configs.entrySet()
                .removeIf(config ->
                        OF_THE_TARGET.contains(config.getKey())
                                || !TopicConfigs.withoutEffect(Set.of(config.getKey())).isEmpty()
                                || config.getValue().equals(defaults.get(config.getKey())));
        configs.putAll(from.topic().configs());
        return configs;
    }

    private Map<String, Map<String, Map<Integer, Long>>> groups() {
        Map<String, Map<String, Map<Integer, Long>>> groups = new TreeMap<>();
        plan.items()
                .forEach(item ->
                        item.readers()
                                .groups()
                                .forEach((group, offsets) ->
                                        groups.computeIfAbsent(group, _ -> new TreeMap<>())
                                                .put(item.name(), offsets)));
        return groups;
    }

    private Map<String, List<String>> laterGroups() {
        Map<String, List<String>> topics = new TreeMap<>();
        plan.items()
                .forEach(item ->
                        item.readers()
                                .laterGroups()
                                .forEach(group ->
                                        topics.computeIfAbsent(group, _ -> new ArrayList<>())
                                                .add(item.name())));
        return topics;
    }

    private @Nullable Cut cut() {
        return plan.cut()
                .map(time -> new Cut(time.toEpochMilli(), plan.offsetsLeftOut()))
                .orElse(null);
    }

    private List<Uuid> replaced() {
        return plan.items().stream().flatMap(item -> item.replaces().stream()).toList();
    }

    private static @Nullable String replaces(Item item) {
        return item.replaces().map(Uuid::toString).orElse(null);
    }

    private List<String> notes() {
        List<String> shared =
                plan.items().stream()
                        .flatMap(item -> item.readers().shareGroups().keySet().stream())
                        .distinct()
                        .sorted()
                        .toList();
        return shared.isEmpty()
                ? plan.notes()
                : Stream.concat(
                                plan.notes().stream(),
                                Stream.of("share groups go on where they were: " + shared))
                        .toList();
    }
}
