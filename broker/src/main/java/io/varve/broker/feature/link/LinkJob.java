// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.metadata.LinkedTopicChanges;
import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.LinkedTopic.State;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The controller's work for one link. Each look reads the source's state and makes this cluster
/// follow it, so a new controller simply begins with a look. Owner: one thread at a time;
/// [#findings] and [#close] may be called by any.
final class LinkJob implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkJob.class);

    /// Settings and ACLs seldom change, and are large.
    private static final Duration SLOW_PARTS = Duration.ofSeconds(5);

    private static final String ACLS = "acls-not-followed";

    private final LinkParts parts;
    private final FollowedTopics topics;
    private final FollowedGroups groups;
    private final Promotion promotion;
    private LinkFindings slowFindings = LinkFindings.NONE;
    private long slowDueNs;
    private LinkRow.@Nullable Source connectedTo;
    private volatile @Nullable LinkSource source;
    private volatile LinkFindings findings = LinkFindings.NONE;

    LinkJob(LinkParts parts) {
        this.parts = parts;
        topics = new FollowedTopics(parts);
        groups = new FollowedGroups(parts);
        promotion = new Promotion(parts);
        slowDueNs = parts.nanos().getAsLong();
    }

    LinkFindings findings() {
        return findings;
    }

    /// Blocks for as long as the source takes.
    void look(LinkRow link) throws InterruptedException {
        var found = new LinkFindings.Builder();
        try {
            if (link.paused() || !LinkedTopicChanges.takesTopics(parts.metadata().image(), link)) {
                close();
                topics.lostSight();
            } else {
                follow(link, connect(link), found);
            }
        } catch (LinkSource.Failure e) {
            // A new client starts from the bootstrap addresses, and looks their names up again.
            close();
            topics.lostSight();
            found.problem(e.kind(), null, e.text());
            found.waitingFor.add("the source, or for --force if it is lost: " + e.text());
        }
        LinkFindings next = found.build();
        next.problems().stream()
                .filter(problem -> !findings.problems().contains(problem))
                .limit(10)
                .forEach(problem ->
                        LOG.warn(
                                "link has a problem: link={}, {}", link.name(), problem.message()));
        findings = next;
    }

    private LinkSource connect(LinkRow link) throws LinkSource.Failure {
        LinkSource open = source;
        if (open == null || !link.source().equals(connectedTo)) {
            close();
            Map<String, String> settings =
                    parts.keys()
                            .clientSettings(link)
                            .orElseThrow(() ->
                                    new LinkSource.Failure(
                                            LinkReports.KEY_MISSING, LinkReports.keyMissing(link)));
            open = new LinkSource(link.name(), link.source().bootstrap(), settings);
            source = open;
            connectedTo = link.source();
        }
        return open;
    }

    /// The order matters. Topics are confirmed after the group offsets were read, so no offset
    /// belongs to a topic that was created again. Ends are read after them too, so no offset of a
    /// complete partition is cut short.
    private void follow(LinkRow link, LinkSource from, LinkFindings.Builder found)
            throws LinkSource.Failure, InterruptedException {
        requireSameCluster(link, from);
        LinkChoice choice = new LinkChoice(link.options());
        Map<Uuid, LinkedTopic> promoting = rows(link, state -> state == State.PROMOTING);
        FollowedGroups.AtSource atSource = groups.read(choice, from, found);
        Set<Uuid> confirmed = topics.follow(link, choice, from, found);
        if (!promoting.isEmpty() || parts.nanos().getAsLong() - slowDueNs >= 0) {
            followSlowParts(link, choice, from, confirmed);
        }
        found.problems.addAll(slowFindings.problems());
        Map<Uuid, LinkedTopic> rows = rows(link, State::fetches);
        Map<Uuid, List<PartitionProgress>> progress =
                parts.progressOf(rows.keySet(), !promoting.isEmpty());
        groups.follow(link, atSource, ends(rows, confirmed, progress), found);
        promotion.watch(rows, progress, atSource);
        if (!promoting.isEmpty()) {
            promotion.check(promoting, progress, found.waitingFor);
            Promotion.checkGroups(
                    promoting.values().stream()
                            .map(LinkedTopic::sourceTopic)
                            .collect(Collectors.toSet()),
                    atSource,
                    from,
                    found.waitingFor);
            finish(link, promoting, confirmed, found);
        }
    }

    private void requireSameCluster(LinkRow link, LinkSource from)
            throws LinkSource.Failure, InterruptedException {
        String clusterId = from.clusterId();
        if (!clusterId.equals(link.source().clusterId())) {
            String kind = Accident.Kind.OTHER_CLUSTER.label();
            String message =
                    "another cluster answers at the source's address: source="
                            + link.source().bootstrap()
                            + ", cluster="
                            + clusterId
                            + ", expected="
                            + link.source().clusterId()
                            + "; nothing follows. If the source has moved, run `varve link resume "
                            + link.name()
                            + " --from HOST:PORT`; if it is lost, `varve link promote "
                            + link.name()
                            + " --force`";
            topics.stopAll(link, kind + ": " + message);
            throw new LinkSource.Failure(kind, message);
        }
    }

    private Map<Uuid, LinkedTopic> rows(LinkRow link, Predicate<State> wanted) {
        Map<Uuid, LinkedTopic> rows =
                LinkedTopic.ofLink(parts.metadata().image().configs(), link.name());
        rows.values().removeIf(row -> !wanted.test(row.state()));
        return rows;
    }

    private void followSlowParts(
            LinkRow link, LinkChoice choice, LinkSource from, Set<Uuid> confirmed)
            throws InterruptedException {
        var found = new LinkFindings.Builder();
        topics.followSettings(link, from, confirmed, found);
        if (link.options().acls()) {
            try {
                Set<StandardAcl> acls =
                        from.acls().stream()
                                .filter(choice::hasAcl)
                                .map(StandardAcl::fromAclBinding)
                                .collect(Collectors.toSet());
                ApiError error = parts.links().followAcls(link.name(), acls).join();
                if (error.isFailure()) {
                    found.problem(
                            ACLS,
                            null,
                            "cannot write the source's ACLs here: error="
                                    + error.messageWithFallback());
                }
            } catch (LinkSource.Failure e) {
                found.problem(ACLS, null, e.text());
            }
        }
        slowFindings = found.build();
        // Topics that are new in this look have not been asked about.
        boolean whole = confirmed.size() == rows(link, State::fetches).size();
        slowDueNs = parts.nanos().getAsLong() + (whole ? SLOW_PARTS.toNanos() : 0);
    }

    /// A stopped partition may have other records than the source has at the same offsets.
    private static Map<TopicPartition, Long> ends(
            Map<Uuid, LinkedTopic> rows,
            Set<Uuid> confirmed,
            Map<Uuid, List<PartitionProgress>> progress) {
        Map<TopicPartition, Long> ends = new HashMap<>();
        rows.forEach((id, row) -> {
            for (PartitionProgress each : progress.getOrDefault(id, List.of())) {
                Accident accident = each.accident();
                Long end = each.endOffset();
                if (confirmed.contains(id)
                        && end != null
                        && (accident == null
                                || accident.kind().effect() != Accident.Effect.STOPS)) {
                    ends.put(new TopicPartition(row.sourceTopic(), each.partition()), end);
                }
            }
        });
        return ends;
    }

    /// Settings and ACLs that do not follow are named, but lose no record, so they hold nothing up.
    private void finish(
            LinkRow link,
            Map<Uuid, LinkedTopic> promoting,
            Set<Uuid> confirmed,
            LinkFindings.Builder found)
            throws InterruptedException {
        for (LinkStatus.Problem problem : found.problems) {
            if (problem.kind().equals(FollowedGroups.NOT_FOLLOWED)) {
                found.waitingFor.add("the last group offsets: " + problem.message());
            } else if (link.promoted() && !slowFindings.problems().contains(problem)) {
                found.waitingFor.add(
                        "a topic, unless you promote the others with --topic: "
                                + problem.message());
            }
        }
        rows(link, state -> state != State.DETACHING)
                .forEach((id, row) -> {
                    if (row.state() == State.STOPPED
                            && (link.promoted() || promoting.containsKey(id))) {
                        found.waitingFor.add("a stopped topic: " + row.reason());
                    } else if (row.state() == State.PROMOTING
                            && !(promoting.containsKey(id) && confirmed.contains(id))) {
                        found.waitingFor.add(
                                "the source to confirm a topic: topic=" + row.sourceTopic());
                    }
                });
        if (found.waitingFor.isEmpty()) {
            // A restore takes the newest metadata, and a promoted topic never fetches what it
            // lacks.
            parts.ticks()
                    .takeNow()
                    .ifPresent(why ->
                            found.waitingFor.add(
                                    "the bucket to have all that has arrived; see `varve archive status`: "
                                            + why));
        }
        if (found.waitingFor.isEmpty()) {
            ApiError error =
                    parts.controller()
                            .linkedTopics()
                            .release(promoting.keySet(), State.PROMOTING)
                            .join();
            if (error.isSuccess()) {
                LOG.info(
                        "linked topics are promoted: link={}, topics={}",
                        link.name(),
                        promoting.size());
            }
        }
    }

    /// Ends the connections to the source. The next look makes new ones.
    @Override
    public void close() {
        LinkSource open = source;
        source = null;
        if (open != null) {
            open.close();
        }
    }
}
