// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.feature.link.LinkStatus.Problem;
import io.varve.broker.feature.link.LinkStatus.State;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.LinkChanges;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkAccidents;
import io.varve.manifest.metadata.LinkLeftovers;
import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongBinaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsImage;
import org.jspecify.annotations.Nullable;

/// Puts the status of a link together from the metadata, the leaders of its partitions, and the
/// controller. Asks the source nothing. Thread-safe; blocks for some seconds at most.
public record LinkReports(LinkParts parts, LinkCalls calls) {
    static final String KEY_MISSING = Accident.Kind.KEY_MISSING.label();
    private static final String EXPIRED = "records-expired";

    private static final Duration GAP_ALARM = Duration.ofDays(1);

    static String keyMissing(LinkRow link) {
        Set<String> kept =
                link.source()
                        .secrets()
                        .map(sealed -> new TreeSet<>(sealed.wrappedKeys().keySet()))
                        .orElseGet(TreeSet::new);
        return "the key for the link's password or private key is missing, as after a restore; run `varve link resume "
                + link.name()
                + " --from-config FILE`"
                + (kept.isEmpty()
                        ? ""
                        : ", or start the brokers with the lost cluster's "
                                + String.join(" or ", kept));
    }

    public List<LinkStatus> all() {
        return LinkRow.all(parts.metadata().image().configs()).stream().map(this::of).toList();
    }

    public LinkStatus of(String name) throws LinkRefusal {
        return of(
                LinkRow.of(parts.metadata().image().configs(), name)
                        .orElseThrow(() ->
                                new LinkRefusal(
                                        LinkRefusal.NOT_FOUND,
                                        LinkChanges.unknown(name).messageWithFallback())));
    }

    /// The topics of a link that are not writable yet, also when the link is deleted.
    public List<String> readOnlyTopics(String name) {
        return LinkedTopic.ofLink(parts.metadata().image().configs(), name).values().stream()
                .map(LinkedTopic::sourceTopic)
                .sorted()
                .toList();
    }

    /// Returns when the link has no read-only topic, or after the limit.
    public void awaitWritable(String name, Duration limit) {
        ClusterMetadata metadata = parts.metadata();
        long untilNs = parts.nanos().getAsLong() + limit.toNanos();
        for (long leftNs = limit.toNanos();
                leftNs > 0;
                leftNs = untilNs - parts.nanos().getAsLong()) {
            long applied = metadata.appliedEnd();
            if (readOnlyTopics(name).isEmpty()) {
                return;
            }
            metadata.whenApplied(applied + 1)
                    .copy()
                    .completeOnTimeout(metadata.image(), leftNs, TimeUnit.NANOSECONDS)
                    .join();
        }
    }

    /// The name of the link that a topic follows.
    public Optional<String> linkOf(String topic) {
        return parts.metadata()
                .topic(topic)
                .flatMap(found -> LinkedTopic.of(parts.metadata().image().configs(), found.id()))
                .map(LinkedTopic::link);
    }

    private LinkStatus of(LinkRow link) {
        ConfigurationsImage configs = parts.metadata().image().configs();
        Map<Uuid, LinkedTopic> rows = LinkedTopic.ofLink(configs, link.name());
        Map<Uuid, List<PartitionProgress>> progress = parts.progressOf(rows.keySet(), false);
        boolean finished = link.promoted() && rows.isEmpty();
        LinkFindings findings =
                link.paused() || finished ? LinkFindings.NONE : calls.findings(link.name());
        LinkStatus.Secrets secrets = secrets(link);
        List<Problem> problems = new ArrayList<>(findings.problems());
        if (secrets.keeper() == LinkStatus.Keeper.missing && !finished) {
            problems.addFirst(new Problem(KEY_MISSING, null, secrets.message()));
        }
        List<String> notes = new ArrayList<>(findings.notes());
        if (link.options().acls() && !parts.enforcesAcls()) {
            notes.addFirst(
                    "the ACLs are copied but NOT enforced: this cluster has no authorizer, so every client may do everything; set authorizer.class.name");
        }
        List<String> waitingFor =
                new ArrayList<>(
                        rows.values().stream()
                                        .anyMatch(row -> row.state() == LinkedTopic.State.PROMOTING)
                                ? findings.waitingFor()
                                : List.of());
        List<LinkStatus.Topic> topics = new ArrayList<>();
        rows.entrySet().stream()
                .sorted(Comparator.comparing(each -> each.getValue().sourceTopic()))
                .forEach(each -> {
                    LinkedTopic row = each.getValue();
                    List<PartitionProgress> partitions =
                            progress.getOrDefault(each.getKey(), List.of());
                    topics.add(topic(link, row, partitions));
                    problems.addAll(problems(row, partitions));
                    long missed =
                            partitions.stream().mapToLong(PartitionProgress::missedOffsets).sum();
                    if (row.isPurgedByStreams() && missed > 0) {
                        notes.add(
                                "offsets were deleted at the source before they were fetched, as Kafka Streams does after processing them: topic="
                                        + row.sourceTopic()
                                        + ", offsets="
                                        + missed);
                    }
                    if (row.state() == LinkedTopic.State.DETACHING) {
                        waitingFor.add(
                                "the leaders here to abort open transactions: topic="
                                        + row.sourceTopic());
                    }
                });
        if (rows.isEmpty() && !link.promoted()) {
            notes.add(
                    "no topic follows; check the patterns, which must match whole names, and that the link's user has the right Read on the topics");
        }
        List<LinkStatus.Topic> live =
                topics.stream().filter(topic -> topic.state() != State.stopped).toList();
        return new LinkStatus(
                link.name(),
                finished
                        ? State.promoted
                        : link.promoted()
                                ? State.promoting
                                : link.paused() ? State.paused : State.following,
                link.source().bootstrap(),
                link.source().clusterId(),
                link.options(),
                secrets,
                live.isEmpty() && !topics.isEmpty()
                        ? null
                        : total(live, LinkStatus.Topic::lagRecords, Long::sum),
                live.isEmpty() && !topics.isEmpty()
                        ? null
                        : total(live, LinkStatus.Topic::lagMs, Math::max),
                findings.groups(),
                // Old gaps must not crowd out what holds the link up now.
                problems.stream()
                        .distinct()
                        .sorted(Comparator.comparing(each -> each.kind().equals(EXPIRED)))
                        .limit(LinkFindings.LINES_MAX)
                        .toList(),
                notes,
                waitingFor,
                topics,
                List.copyOf(LinkLeftovers.TOPICS.of(configs, link.name())));
    }

    private static List<Problem> problems(LinkedTopic row, List<PartitionProgress> partitions) {
        String topic = row.sourceTopic();
        List<Problem> problems = new ArrayList<>();
        if (row.state() == LinkedTopic.State.STOPPED) {
            String[] reason = row.reason().split(": ", 2);
            problems.add(
                    new Problem(
                            reason[0],
                            reason[0].equals(Accident.Kind.OTHER_CLUSTER.label()) ? null : topic,
                            reason[reason.length - 1]));
        }
        for (PartitionProgress each : partitions) {
            Accident accident = each.accident();
            if (accident != null && row.state() != LinkedTopic.State.STOPPED) {
                problems.add(new Problem(accident.kind().label(), topic, accident.message()));
            }
            if (!row.isPurgedByStreams()) {
                each.gaps()
                        .forEach(gap ->
                                problems.add(
                                        new Problem(
                                                EXPIRED,
                                                topic,
                                                gap.message(topic, each.partition()))));
            }
        }
        return problems;
    }

    private static LinkStatus.Topic topic(
            LinkRow link, LinkedTopic row, List<PartitionProgress> progress) {
        boolean stopped =
                progress.stream()
                        .map(PartitionProgress::accident)
                        .anyMatch(each ->
                                each != null && each.kind().effect() == Accident.Effect.STOPS);
        State state =
                switch (row.state()) {
                    case STOPPED -> State.stopped;
                    case DETACHING -> State.promoting;
                    case PROMOTING -> stopped ? State.stopped : State.promoting;
                    case FOLLOWING ->
                            stopped
                                    ? State.stopped
                                    : link.paused() ? State.paused : State.following;
                };
        return new LinkStatus.Topic(
                row.sourceTopic(),
                state,
                total(progress, PartitionProgress::lagRecords, Long::sum),
                total(progress, PartitionProgress::lagMs, Math::max),
                progress.stream()
                        .map(each ->
                                new LinkStatus.Partition(
                                        each.partition(),
                                        each.endOffset(),
                                        each.sourceEndOffset(),
                                        each.lagRecords(),
                                        each.lagMs(),
                                        each.openTransactions(),
                                        each.missedOffsets(),
                                        each.accident() == null
                                                ? null
                                                : each.accident().kind().label()))
                        .toList());
    }

    /// Unknown when a part is.
    private static <T> @Nullable Long total(
            List<T> all, Function<T, @Nullable Long> figure, LongBinaryOperator join) {
        long total = 0;
        for (T each : all) {
            Long value = figure.apply(each);
            if (value == null) {
                return null;
            }
            total = join.applyAsLong(total, value);
        }
        return total;
    }

    private LinkStatus.Secrets secrets(LinkRow link) {
        if (link.source().secrets().isEmpty()) {
            return new LinkStatus.Secrets(
                    LinkStatus.Keeper.none, "the link has no password or private key");
        } else if (parts.keys().clientSettings(link).isEmpty()) {
            return new LinkStatus.Secrets(LinkStatus.Keeper.missing, keyMissing(link));
        }
        Set<String> kept = new TreeSet<>(link.source().secrets().get().wrappedKeys().keySet());
        return kept.isEmpty()
                ? new LinkStatus.Secrets(
                        LinkStatus.Keeper.brokers,
                        "encrypted with a key that only the brokers' disks have. After a restore, run `varve link resume "
                                + link.name()
                                + " --from-config FILE`; with "
                                + KeptKeys.TOKEN_KEY
                                + " or an encrypted bucket the link goes on by itself")
                : new LinkStatus.Secrets(
                        LinkStatus.Keeper.operator,
                        "encrypted. After a restore the link goes on by itself, if the brokers have the same "
                                + String.join(" or ", kept));
    }

    /// @param problems their kinds. A gap stays on record for good, but counts here only for a day
    public record Health(LinkStatus status, List<String> problems) {
        /// They name no topic or group.
        public Stream<String> lines() {
            return problems.stream().map(kind -> "link=" + status.name() + ", problem=" + kind);
        }
    }

    public List<Health> health(long nowMs) {
        return all().stream()
                .map(link ->
                        new Health(
                                link,
                                link.problems().stream()
                                        .map(Problem::kind)
                                        .distinct()
                                        .filter(kind ->
                                                !kind.equals(EXPIRED)
                                                        || hasGapSince(
                                                                link, nowMs - GAP_ALARM.toMillis()))
                                        .toList()))
                .toList();
    }

    private boolean hasGapSince(LinkStatus link, long sinceMs) {
        ConfigurationsImage configs = parts.metadata().image().configs();
        return link.problems().stream()
                .filter(problem -> problem.kind().equals(EXPIRED))
                .flatMap(problem -> Stream.ofNullable(problem.topic()))
                .distinct()
                .flatMap(topic -> parts.metadata().topic(topic).stream())
                .flatMap(topic ->
                        topic.partitions().keySet().stream()
                                .map(partition -> new PartitionId(topic.id(), partition)))
                .flatMap(id -> LinkAccidents.of(configs, id).gaps().stream())
                .anyMatch(gap -> gap.noticedMs() >= sinceMs);
    }
}
