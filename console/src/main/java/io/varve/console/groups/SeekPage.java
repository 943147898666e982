// SPDX-License-Identifier: Apache-2.0
package io.varve.console.groups;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.varve.admin.CommandFailure;
import io.varve.admin.groups.GroupSeeks;
import io.varve.admin.groups.SeekPlan;
import io.varve.broker.http.HttpAnswer;
import io.varve.console.site.Problem;
import io.varve.console.site.Show;
import io.varve.console.site.Visit;
import io.varve.manifest.whole.Json;
import io.varve.recovery.Failure;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The form of a seek, with its preview. The page carries the plan, so what is applied is what it
/// shows.
///
/// @param mayGoBack whether the user may read past offsets
public record SeekPage(
        SeekWish wish, boolean mayGoBack, @Nullable SeekPlan plan, @Nullable Problem problem) {
    private static final int MOVES_SHOWN = 200;

    static SeekPage blank(Visit visit) throws CommandFailure {
        SeekWish wish = wish(visit);
        visit.user().require(AclOperation.READ, ResourceType.GROUP, wish.group());
        return new SeekPage(wish, visit.user().mayOnCluster(AclOperation.ALTER), null, null);
    }

    private static SeekWish wish(Visit visit) throws CommandFailure {
        // A comma separates topics, unless it stands between two partitions.
        List<String> topics = new ArrayList<>();
        for (String part : visit.parameter("topics").orElse("").split("[\\s,]+", -1)) {
            if (part.matches("\\d+") && !topics.isEmpty() && topics.getLast().contains(":")) {
                topics.add(topics.removeLast() + "," + part);
            } else if (!part.isEmpty()) {
                topics.add(part);
            }
        }
        String to = visit.parameter("to").orElse("time");
        // The form hides the field then, and still sends it.
        String value = SeekWish.takesValue(to) ? visit.parameter("value").orElse("") : "";
        return new SeekWish(GroupsSection.group(visit), to, value, topics, visit.flag("recreated"));
    }

    static HttpAnswer preview(Visit visit, InstantSource clock)
            throws CommandFailure, InterruptedException {
        SeekPage blank = blank(visit);
        try {
            return visit.render(
                    "groups/seek",
                    new SeekPage(
                            blank.wish(),
                            blank.mayGoBack(),
                            blank.wish().plan(visit.cluster(), clock.instant()),
                            null));
        } catch (CommandFailure e) {
            Problem problem = Problem.of(e);
            return visit.render(
                    problem.status(),
                    "groups/seek",
                    new SeekPage(blank.wish(), blank.mayGoBack(), null, problem));
        }
    }

    static HttpAnswer apply(Visit visit) throws CommandFailure, InterruptedException {
        SeekPlan plan;
        try {
            plan = Json.LENIENT.readValue(visit.required("plan"), SeekPlan.class);
        } catch (JsonProcessingException _) {
            plan = null;
        }
        SeekPlan applied = apply(visit, plan);
        return visit.done(
                LagShow.link("/groups/detail", applied.group()),
                "Set " + Show.count(applied.partitions().size(), "offset") + ".");
    }

    /// @param plan as it was sent
    static SeekPlan apply(Visit visit, @Nullable SeekPlan plan)
            throws CommandFailure, InterruptedException {
        if (plan == null
                || plan.group() == null
                || plan.partitions() == null
                || plan.partitions().isEmpty()
                || plan.partitions().stream()
                        .anyMatch(move -> move == null || move.topic() == null)) {
            throw new CommandFailure(
                    new Failure("that is no plan", "send the answer of /api/v1/groups/seek/plan"));
        }
        visit.requireConfirmation(plan.group());
        new GroupSeeks(visit.cluster(), visit.cluster().admin()).apply(plan);
        GroupsSection.resample(visit);
        return new SeekPlan(
                plan.group(),
                plan.partitions(),
                false,
                Objects.requireNonNullElse(plan.notes(), List.of()));
    }

    public String topics() {
        return String.join(" ", Objects.requireNonNullElse(wish.topics(), List.of()));
    }

    public static String json(SeekPlan plan) {
        return Json.LENIENT.valueToTree(plan).toString();
    }

    /// All moves, or the longest ones.
    public static List<SeekPlan.Move> shown(SeekPlan plan) {
        return plan.partitions().size() <= MOVES_SHOWN
                ? plan.partitions()
                : plan.partitions().stream()
                        .sorted(Comparator.comparingLong(move -> -Math.abs(move.distance())))
                        .limit(MOVES_SHOWN)
                        .toList();
    }

    public static String effect(SeekPlan.Move move) {
        if (move.fromOffset() == null) {
            return "begins here";
        }
        return move.distance() == 0
                ? "stays"
                : move.distance() > 0
                        ? "skips " + Show.count(move.distance())
                        : "reads " + Show.count(-move.distance()) + " again";
    }
}
