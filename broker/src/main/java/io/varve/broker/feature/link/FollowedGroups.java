// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.feature.link.LinkSource.Answer;
import io.varve.manifest.metadata.LinkLeftovers;
import io.varve.manifest.metadata.LinkRow;
import io.varve.objectstore.Causes;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Gatherers;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/// Makes the offsets of groups follow those at the source, as far as the records have arrived.
///
/// A group that commits an offset of a linked topic here has moved, and is left alone until it is
/// deleted here. Such a commit is recognised as an offset that the link did not write. A new
/// controller does not know what was written, and goes by whether the group has had members.
///
/// Owner: the link's job.
final class FollowedGroups {
    static final String NOT_FOLLOWED = "groups-not-followed";

    /// Requests to the coordinators that are under way at once.
    private static final int GROUPS_AT_ONCE = 200;

    private final LinkParts parts;
    private final RemovedOffsets removals = new RemovedOffsets();

    /// By group: its offsets here when they were last seen or written, and those of a commit whose
    /// outcome is unknown.
    private final Map<String, List<Map<TopicPartition, OffsetAndMetadata>>> expected =
            new ConcurrentHashMap<>();

    /// Groups that had offsets when the source last answered for them. Its list leaves out, without
    /// an error, the groups whose coordinator is down.
    private final Set<String> seen = new HashSet<>();

    /// The groups at the source.
    ///
    /// @param offsets by group; only of those that answered
    /// @param active those with members
    record AtSource(
            Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets, Set<String> active) {}

    private enum Outcome {
        FOLLOWS,
        IN_USE,
        MOVED,
        BACK
    }

    FollowedGroups(LinkParts parts) {
        this.parts = parts;
    }

    static boolean hasMembers(GroupState state) {
        return state != GroupState.EMPTY && state != GroupState.DEAD && state != GroupState.UNKNOWN;
    }

    AtSource read(LinkChoice choice, LinkSource source, LinkFindings.Builder findings)
            throws InterruptedException {
        Set<String> groups = new HashSet<>();
        Set<String> active = new HashSet<>();
        try {
            Collection<GroupListing> listed = source.groups();
            for (GroupListing group : listed) {
                if (choice.hasGroup(group.groupId())
                        && group.type().equals(Optional.of(GroupType.SHARE))) {
                    findings.notes.add(
                            "the state of a share group does not follow: group=" + group.groupId());
                } else if (choice.hasGroup(group.groupId())) {
                    groups.add(group.groupId());
                    group.groupState()
                            .filter(FollowedGroups::hasMembers)
                            .ifPresent(_ -> active.add(group.groupId()));
                }
            }
            if (listed.isEmpty()) {
                findings.notes.add(
                        "the link sees no group at the source; if there are some, give its user the right Describe on them");
            } else if (groups.isEmpty()) {
                findings.notes.add(
                        "no group follows: the source has "
                                + listed.size()
                                + "; check the patterns of --group, which must match whole names");
            }
        } catch (LinkSource.Failure e) {
            findings.problem(NOT_FOLLOWED, null, e.text());
        }
        Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets = new HashMap<>();
        groups.addAll(seen);
        source.offsets(groups)
                .forEach((group, answer) -> {
                    if (answer
                            instanceof Answer.Found<Map<TopicPartition, OffsetAndMetadata>> found) {
                        Map<TopicPartition, OffsetAndMetadata> committed =
                                new HashMap<>(found.value());
                        committed.values().removeIf(Objects::isNull);
                        offsets.put(group, committed);
                        if (committed.isEmpty()) {
                            seen.remove(group);
                        } else {
                            seen.add(group);
                        }
                    } else if (answer
                            instanceof
                            Answer.Failed<Map<TopicPartition, OffsetAndMetadata>> failed) {
                        findings.problem(NOT_FOLLOWED, null, failed.failure().text());
                    }
                });
        removals.note(offsets, source);
        return new AtSource(offsets, active);
    }

    /// @param ends here, of the partitions whose records are the source's
    void follow(
            LinkRow link,
            AtSource source,
            Map<TopicPartition, Long> ends,
            LinkFindings.Builder findings) {
        Map<String, Map<TopicPartition, OffsetAndMetadata>> wanted = new TreeMap<>();
        source.offsets().forEach((group, offsets) -> wanted.put(group, arrived(offsets, ends)));
        wanted.values().removeIf(Map::isEmpty);
        expected.keySet().retainAll(seen);
        findings.groups = 0;
        for (var gone : removals.in(ends.keySet()).entrySet()) {
            remove(link, gone.getKey(), gone.getValue(), findings);
        }
        if (wanted.isEmpty()) {
            return;
        }
        Map<String, Outcome> outcomes = new ConcurrentSkipListMap<>();
        Set<String> moved =
                LinkLeftovers.GROUPS.of(parts.metadata().image().configs(), link.name());
        try {
            parts.groups().createTopic();
            Map<String, Boolean> joined = parts.groups().joined().join();
            for (var some :
                    wanted.entrySet().stream()
                            .gather(Gatherers.windowFixed(GROUPS_AT_ONCE))
                            .toList()) {
                Map<String, CompletableFuture<Outcome>> calls = new TreeMap<>();
                some.forEach(each ->
                        calls.put(
                                each.getKey(),
                                parts.groups()
                                        .offsets(each.getKey())
                                        .thenCompose(here ->
                                                moved.contains(each.getKey())
                                                        ? CompletableFuture.completedFuture(
                                                                here.isEmpty()
                                                                                && !joined
                                                                                        .containsKey(
                                                                                                each
                                                                                                        .getKey())
                                                                        ? Outcome.BACK
                                                                        : Outcome.MOVED)
                                                        : follow(
                                                                each.getKey(),
                                                                each.getValue(),
                                                                here,
                                                                joined))));
                calls.forEach((group, call) -> {
                    try {
                        outcomes.put(group, call.join());
                    } catch (CompletionException e) {
                        cannotWrite("group=" + group + ", ", e, findings);
                    }
                });
            }
        } catch (CompletionException e) {
            cannotWrite("", e, findings);
        }
        record(link, outcomes, moved, findings);
    }

    /// A group that has had members here, or has committed here, keeps its offsets.
    private void remove(
            LinkRow link,
            String group,
            Set<TopicPartition> partitions,
            LinkFindings.Builder findings) {
        try {
            boolean own =
                    LinkLeftovers.GROUPS
                                    .of(parts.metadata().image().configs(), link.name())
                                    .contains(group)
                            || parts.groups().joined().join().containsKey(group);
            if (!own) {
                parts.groups().delete(group, partitions).join();
            }
            removals.done(group);
        } catch (CompletionException e) {
            cannotWrite("group=" + group + ", ", e, findings);
        }
    }

    private static void cannotWrite(
            String which, CompletionException failure, LinkFindings.Builder findings) {
        findings.problem(
                NOT_FOLLOWED,
                null,
                "cannot commit group offsets here: "
                        + which
                        + "error="
                        + Causes.of(Objects.requireNonNullElse(failure.getCause(), failure))
                        + "; the link tries again");
    }

    /// An offset beyond the records here stands at their end, without its epoch.
    private static Map<TopicPartition, OffsetAndMetadata> arrived(
            Map<TopicPartition, OffsetAndMetadata> offsets, Map<TopicPartition, Long> ends) {
        Map<TopicPartition, OffsetAndMetadata> arrived = new HashMap<>();
        offsets.forEach((partition, offset) -> {
            Long end = ends.get(partition);
            if (end != null) {
                arrived.put(
                        partition,
                        offset.offset() <= end
                                ? offset
                                : new OffsetAndMetadata(end, offset.metadata()));
            }
        });
        return arrived;
    }

    private CompletableFuture<Outcome> follow(
            String group,
            Map<TopicPartition, OffsetAndMetadata> wanted,
            Map<TopicPartition, OffsetAndMetadata> here,
            Map<String, Boolean> joined) {
        Map<TopicPartition, OffsetAndMetadata> changes = new HashMap<>(wanted);
        changes.entrySet().removeIf(each -> each.getValue().equals(here.get(each.getKey())));
        List<Map<TopicPartition, OffsetAndMetadata>> known = expected.get(group);
        boolean committedHere =
                changes.keySet().stream()
                        .filter(here::containsKey)
                        .anyMatch(partition ->
                                known == null
                                        ? joined.containsKey(group)
                                        : isOwnCommit(
                                                Objects.requireNonNull(here.get(partition)),
                                                offsetsOf(partition, known),
                                                Objects.requireNonNull(wanted.get(partition)),
                                                joined.containsKey(group)));
        if (committedHere) {
            return CompletableFuture.completedFuture(Outcome.MOVED);
        }
        if (joined.getOrDefault(group, false)
                || changes.isEmpty()
                || !parts.controller().active()) {
            expected.put(group, List.of(here));
            return CompletableFuture.completedFuture(
                    joined.getOrDefault(group, false) ? Outcome.IN_USE : Outcome.FOLLOWS);
        }
        Map<TopicPartition, OffsetAndMetadata> after = new HashMap<>(here);
        after.putAll(changes);
        expected.put(group, List.of(here, after));
        return parts.groups()
                .commit(group, changes)
                .thenApply(error -> {
                    if (error == Errors.UNKNOWN_MEMBER_ID) {
                        return Outcome.IN_USE;
                    }
                    error.maybeThrow();
                    expected.put(group, List.of(after));
                    return Outcome.FOLLOWS;
                });
    }

    private static List<OffsetAndMetadata> offsetsOf(
            TopicPartition partition, List<Map<TopicPartition, OffsetAndMetadata>> states) {
        return states.stream()
                .map(offsets -> offsets.get(partition))
                .filter(Objects::nonNull)
                .toList();
    }

    /// Whether an offset here is not the link's. A commit that timed out, or one of an earlier
    /// controller, can arrive late. It lies between the offsets that the link knows and the
    /// source's, so such an offset counts only in a group that has had members.
    static boolean isOwnCommit(
            OffsetAndMetadata here,
            List<OffsetAndMetadata> known,
            OffsetAndMetadata wanted,
            boolean joined) {
        LongSummaryStatistics passed =
                known.stream().mapToLong(OffsetAndMetadata::offset).summaryStatistics();
        passed.accept(wanted.offset());
        return !known.contains(here)
                && (joined
                        || here.offset() > passed.getMax()
                        || (!known.isEmpty() && here.offset() < passed.getMin()));
    }

    private void record(
            LinkRow link,
            Map<String, Outcome> outcomes,
            Set<String> movedBefore,
            LinkFindings.Builder findings) {
        Set<String> moved = new HashSet<>();
        Set<String> back = new HashSet<>();
        outcomes.forEach((group, outcome) -> {
            switch (outcome) {
                case FOLLOWS -> {}
                case IN_USE ->
                        findings.notes.add(
                                "offsets do not follow while the group has members here: group="
                                        + group);
                case MOVED -> {
                    moved.add(group);
                    findings.notes.add(
                            "offsets follow no more, because the group has committed here: group="
                                    + group
                                    + "; to follow again, delete the group here");
                }
                case BACK -> {
                    back.add(group);
                    expected.remove(group);
                    findings.problem(
                            NOT_FOLLOWED, null, "offsets begin to follow again: group=" + group);
                }
            }
        });
        findings.groups = Collections.frequency(outcomes.values(), Outcome.FOLLOWS);
        moved.removeAll(movedBefore);
        if (!moved.isEmpty() || !back.isEmpty()) {
            ApiError error = parts.links().moveGroups(link.name(), moved, back).join();
            if (error.isFailure()) {
                findings.problem(NOT_FOLLOWED, null, error.messageWithFallback());
            }
        }
    }
}
