// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.feature.link.LinkSource.Answer;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.LinkedTopicChanges;
import io.varve.broker.metadata.TopicResult;
import io.varve.manifest.metadata.LinkLeftovers;
import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.LinkedTopic.State;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Makes the topics of a link follow those of the source: new ones, new partitions, settings, and
/// their end. Owner: the link's job.
final class FollowedTopics {
    static final String DELETED = "topic-deleted";
    static final String SETTINGS = "settings-not-followed";
    static final String KEEPS_LESS = "keeps-less";

    private static final Logger LOG = LoggerFactory.getLogger(FollowedTopics.class);

    /// One broker of the source may not know a topic yet that another one knows.
    private static final Duration ABSENT_TO_STOP = Duration.ofSeconds(2);

    private static final Duration ABSENT_TO_DELETE = Duration.ofSeconds(15);

    /// In one batch of the metadata.
    private static final int TOPICS_PER_CHANGE = 100;

    private static final int PARTITIONS_PER_CHANGE = 2_000;

    private final LinkParts parts;
    private final LinkedTopicChanges changes;

    /// Since when every answer of the source has said that the topic does not exist.
    private Map<Uuid, Long> absentSinceNs = Map.of();

    FollowedTopics(LinkParts parts) {
        this.parts = parts;
        changes = parts.controller().linkedTopics();
    }

    /// Our own leader epochs must stay above all that the source will ever reach.
    static int baseEpochAbove(int sourceEpoch) {
        return (int)
                Math.min(
                        Integer.MAX_VALUE - (1L << 20),
                        (sourceEpoch / 65_536L + 1) * 65_536 + (1 << 24));
    }

    /// The source did not answer, so nothing is known of any topic.
    void lostSight() {
        absentSinceNs = Map.of();
    }

    /// Stops all topics: the address belongs to another cluster.
    void stopAll(LinkRow link, String reason) {
        lostSight();
        Map<Uuid, String> reasons = new HashMap<>();
        linked(link)
                .forEach((id, row) -> {
                    if (row.state().fetches()) {
                        reasons.put(id, reason);
                    }
                });
        stop(reasons);
    }

    private Map<Uuid, LinkedTopic> linked(LinkRow link) {
        Map<Uuid, LinkedTopic> rows =
                LinkedTopic.ofLink(parts.metadata().image().configs(), link.name());
        rows.values().removeIf(row -> row.state() == State.DETACHING);
        return rows;
    }

    /// @return our topics that the source has just confirmed, with as many partitions as here
    Set<Uuid> follow(
            LinkRow link, LinkChoice choice, LinkSource source, LinkFindings.Builder findings)
            throws LinkSource.Failure, InterruptedException {
        MetadataImage image = parts.metadata().image();
        Map<Uuid, LinkedTopic> rows = linked(link);
        Set<String> all = source.topicNames();
        all.stream()
                .filter(choice::leavesOut)
                .sorted()
                .forEach(name ->
                        findings.notes.add(
                                "a topic does not follow, because its name begins with two underscores: topic="
                                        + name
                                        + "; a --topic pattern that begins so too takes it"));
        Set<String> fresh =
                all.stream()
                        .filter(choice::hasTopic)
                        .collect(Collectors.toCollection(TreeSet::new));
        fresh.removeAll(LinkLeftovers.TOPICS.of(image.configs(), link.name()));
        LinkedTopic.ofLink(image.configs(), link.name())
                .values()
                .forEach(row -> fresh.remove(row.sourceTopic()));
        for (String name : List.copyOf(fresh)) {
            if (image.topics().getTopic(name) != null) {
                fresh.remove(name);
                findings.problem(
                        "topic-exists",
                        name,
                        "a topic of the source does not follow, because one of its name exists here: topic="
                                + name
                                + "; delete it here, and the link creates it");
            }
        }
        Set<String> names = new HashSet<>(fresh);
        rows.values().forEach(row -> names.add(row.sourceTopic()));
        Map<String, Answer<TopicDescription>> answers = source.topics(names);
        Map<Uuid, TopicDescription> same = compare(link, rows, answers, findings);
        List<TopicDescription> wanted =
                new ArrayList<>(
                        same.values().stream()
                                .filter(topic -> partitionsHere(topic) < topic.partitions().size())
                                .toList());
        for (String name : fresh) {
            switch (Objects.requireNonNull(answers.get(name))) {
                case Answer.Found<TopicDescription> found -> wanted.add(found.value());
                case Answer.Failed<TopicDescription> failed ->
                        findings.problem(failed.failure().kind(), name, failed.failure().text());
                case Answer.Absent<TopicDescription> _ -> {}
            }
        }
        if (!wanted.isEmpty()) {
            create(link, source, wanted, findings);
        }
        same.values().removeIf(topic -> partitionsHere(topic) != topic.partitions().size());
        return same.keySet();
    }

    private int partitionsHere(TopicDescription topic) {
        return parts.metadata().topic(topic.name()).map(here -> here.partitions().size()).orElse(0);
    }

    /// Stops the topics that the source no longer has, and lets those go on that it has again.
    ///
    /// @return those that it has
    private Map<Uuid, TopicDescription> compare(
            LinkRow link,
            Map<Uuid, LinkedTopic> rows,
            Map<String, Answer<TopicDescription>> answers,
            LinkFindings.Builder findings) {
        Map<Uuid, TopicDescription> same = new HashMap<>();
        Map<Uuid, String> reasons = new HashMap<>();
        Map<Uuid, Long> absent = new HashMap<>();
        long nowNs = parts.nanos().getAsLong();
        rows.forEach((id, row) -> {
            switch (Objects.requireNonNull(answers.get(row.sourceTopic()))) {
                case Answer.Failed<TopicDescription> failed ->
                        findings.problem(
                                failed.failure().kind(),
                                row.sourceTopic(),
                                failed.failure().text());
                case Answer.Absent<TopicDescription> _ -> {
                    long sinceNs = absentSinceNs.getOrDefault(id, nowNs);
                    absent.put(id, sinceNs);
                    if (nowNs - sinceNs >= ABSENT_TO_STOP.toNanos()
                            && !row.reason().startsWith(Accident.Kind.TOPIC_RECREATED.label())) {
                        reasons.put(id, deleted(row));
                    }
                }
                case Answer.Found<TopicDescription> found when isSame(row, found.value()) -> {
                    same.put(id, found.value());
                    reasons.put(id, "");
                }
                case Answer.Found<TopicDescription> _ -> reasons.put(id, recreated(row));
            }
        });
        absentSinceNs = absent;
        reasons.entrySet()
                .removeIf(each ->
                        each.getValue()
                                .equals(Objects.requireNonNull(rows.get(each.getKey())).reason()));
        stop(reasons);
        rows.forEach((id, row) -> {
            if (link.options().followDeletes()
                    && !link.promoted()
                    && row.reason().startsWith(DELETED)
                    && nowNs - absent.getOrDefault(id, nowNs) >= ABSENT_TO_DELETE.toNanos()
                    && changes.delete(id).join().stream()
                            .anyMatch(result -> result.error().isSuccess())) {
                LOG.warn(
                        "topic is deleted, as at the source of its link: link={}, topic={}",
                        link.name(),
                        row.sourceTopic());
            }
        });
        return same;
    }

    /// Without topic ids, only a deletion that was seen or fewer partitions tell.
    private boolean isSame(LinkedTopic row, TopicDescription topic) {
        if (!row.sourceId().equals(Uuid.ZERO_UUID) && !idOf(topic).equals(Uuid.ZERO_UUID)) {
            return row.sourceId().equals(topic.topicId());
        }
        return !row.reason().startsWith("topic-")
                && topic.partitions().size() >= partitionsHere(topic);
    }

    private static Uuid idOf(TopicDescription topic) {
        return Objects.requireNonNullElse(topic.topicId(), Uuid.ZERO_UUID);
    }

    private static String deleted(LinkedTopic row) {
        return DELETED
                + ": topic was deleted at the source: topic="
                + row.sourceTopic()
                + "; its records are still here. Keep it with "
                + promoteAsItIs(row)
                + ", or delete it here";
    }

    private static String recreated(LinkedTopic row) {
        return Accident.Kind.TOPIC_RECREATED.label()
                + ": topic was deleted and created again at the source: topic="
                + row.sourceTopic()
                + "; the old records are still here, and the new ones do not follow. "
                + waysOn(row);
    }

    /// For a topic that the source no longer continues.
    static String waysOn(LinkedTopic row) {
        return "To follow the source again, delete the topic here"
                + " (`varve recover run --topic "
                + row.sourceTopic()
                + " --as NAME` keeps a copy first). To keep it instead, run "
                + promoteAsItIs(row);
    }

    private static String promoteAsItIs(LinkedTopic row) {
        return "`varve link promote "
                + row.link()
                + " --topic "
                + row.sourceTopic().replace(".", "[.]")
                + " --force`";
    }

    private void stop(Map<Uuid, String> reasons) {
        for (List<Uuid> some : inPieces(reasons.keySet())) {
            Map<Uuid, String> piece = new HashMap<>(reasons);
            piece.keySet().retainAll(Set.copyOf(some));
            if (changes.stop(piece).join().isSuccess()) {
                piece.values().stream()
                        .filter(reason -> !reason.isEmpty())
                        .distinct()
                        .forEach(reason -> LOG.warn("linked topic is stopped: {}", reason));
            }
        }
    }

    private static <T> List<List<T>> inPieces(Collection<T> all) {
        return all.stream().gather(Gatherers.windowFixed(TOPICS_PER_CHANGE)).toList();
    }

    private void create(
            LinkRow link,
            LinkSource source,
            List<TopicDescription> topics,
            LinkFindings.Builder findings)
            throws InterruptedException {
        Map<String, Answer<Map<String, String>>> settings =
                source.settings(
                        topics.stream().map(TopicDescription::name).collect(Collectors.toSet()));
        Map<String, Integer> epochs = source.epochs(topics);
        Map<String, Set<Integer>> trimmed = source.trimmed(topics);
        List<LinkedTopicChanges.Wanted> piece = new ArrayList<>();
        int partitions = 0;
        for (TopicDescription topic : topics) {
            Optional<Map<String, String>> theirs =
                    switch (Objects.requireNonNull(settings.get(topic.name()))) {
                        case Answer.Found<Map<String, String>> found -> Optional.of(found.value());
                        case Answer.Failed<Map<String, String>> failed
                                when failed.failure().lacksRights() ->
                                Optional.of(Map.of());
                        case Answer.Failed<Map<String, String>> _,
                                Answer.Absent<Map<String, String>> _ ->
                                Optional.empty();
                    };
            Integer epoch = epochs.get(topic.name());
            if (theirs.isEmpty() || epoch == null) {
                findings.problem(
                        "topic-not-created",
                        topic.name(),
                        "the source does not tell the settings or the leaders of a topic yet: topic="
                                + topic.name()
                                + "; the link tries again");
                continue;
            }
            Map<String, String> configs =
                    changes.settings(parts.metadata().image(), link, theirs.get());
            compareRetention(link, topic.name(), theirs.get(), configs, findings);
            var row =
                    new LinkedTopic(
                            link.name(),
                            topic.name(),
                            idOf(topic),
                            link.promoted() ? State.PROMOTING : State.FOLLOWING,
                            "",
                            configs,
                            trimmed.getOrDefault(topic.name(), Set.of()));
            piece.add(
                    new LinkedTopicChanges.Wanted(
                            row, topic.partitions().size(), configs, baseEpochAbove(epoch)));
            partitions += topic.partitions().size();
            if (piece.size() >= TOPICS_PER_CHANGE || partitions >= PARTITIONS_PER_CHANGE) {
                submit(link, piece, findings);
                piece = new ArrayList<>();
                partitions = 0;
            }
        }
        if (!piece.isEmpty()) {
            submit(link, piece, findings);
        }
    }

    /// A limit of the link was meant to keep records longer. One that was set on the topic here is
    /// a choice for this topic.
    private static void compareRetention(
            LinkRow link,
            String topic,
            Map<String, String> theirs,
            Map<String, String> ours,
            LinkFindings.Builder findings) {
        for (String key : List.of("retention.ms", "retention.bytes")) {
            String limit = link.options().overrides().get(key);
            if (limit != null
                    && limit.equals(ours.get(key))
                    && LinkedTopicChanges.keepsLess(limit.strip(), theirs.getOrDefault(key, ""))) {
                findings.problem(
                        KEEPS_LESS,
                        topic,
                        "records are deleted here that the source keeps, also after a promotion: topic="
                                + topic
                                + ", "
                                + key
                                + "="
                                + limit
                                + ", source="
                                + theirs.get(key)
                                + "; set another value with `varve topic alter`. What is deleted already comes back when the topic is deleted here and a link with --keep-at-least copies it again");
            }
        }
    }

    private void submit(
            LinkRow link, List<LinkedTopicChanges.Wanted> topics, LinkFindings.Builder findings) {
        for (TopicResult result : changes.link(link, topics).join()) {
            if (result.error().isFailure()) {
                findings.problem(
                        "topic-not-created",
                        result.name(),
                        "cannot create a topic of the source here: topic="
                                + result.name()
                                + ", error="
                                + result.error().messageWithFallback());
            }
        }
    }

    /// @param topics ours, which the source has just confirmed
    void followSettings(
            LinkRow link, LinkSource source, Set<Uuid> topics, LinkFindings.Builder findings)
            throws InterruptedException {
        Map<Uuid, LinkedTopic> rows = linked(link);
        rows.keySet().retainAll(topics);
        Map<String, Answer<Map<String, String>>> answers =
                source.settings(
                        rows.values().stream()
                                .map(LinkedTopic::sourceTopic)
                                .collect(Collectors.toSet()));
        MetadataImage image = parts.metadata().image();
        Map<Uuid, Map<String, String>> wanted = new HashMap<>();
        Map<Map<String, String>, Map<String, String>> worked = new HashMap<>();
        rows.forEach((id, row) -> {
            switch (Objects.requireNonNull(answers.get(row.sourceTopic()))) {
                case Answer.Found<Map<String, String>> found -> {
                    Map<String, String> settings =
                            worked.computeIfAbsent(
                                    found.value(), theirs -> changes.settings(image, link, theirs));
                    compareRetention(
                            link,
                            row.sourceTopic(),
                            found.value(),
                            ClusterMetadata.topicConfigs(image, row.sourceTopic()),
                            findings);
                    if (LinkedTopicChanges.differs(image, row, settings)) {
                        wanted.put(id, settings);
                    }
                }
                case Answer.Failed<Map<String, String>> failed ->
                        findings.problem(
                                SETTINGS,
                                row.sourceTopic(),
                                failed.failure().text()
                                        + ". Until then the settings here stay as they are; a new topic keeps all records");
                case Answer.Absent<Map<String, String>> _ -> {}
            }
        });
        for (List<Map.Entry<Uuid, Map<String, String>>> some : inPieces(wanted.entrySet())) {
            changes.follow(
                            some.stream()
                                    .collect(
                                            Collectors.toMap(
                                                    Map.Entry::getKey, Map.Entry::getValue)))
                    .join()
                    .forEach((topic, error) ->
                            findings.problem(
                                    SETTINGS,
                                    topic,
                                    "the source's settings do not fit those made here: topic="
                                            + topic
                                            + ", error="
                                            + error));
        }
    }
}
