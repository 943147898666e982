// SPDX-License-Identifier: Apache-2.0
package io.varve.console.topics;

import io.varve.admin.CommandFailure;
import io.varve.admin.topics.TrimPlan;
import io.varve.admin.topics.Trims;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Problem;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.objectstore.TimeText;
import io.varve.recovery.Failure;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// Deletes the oldest records of a topic, after a preview. Stateless.
public final class TrimPage {
    private static final Pattern CUTS = Pattern.compile("(\\d{1,9}):(\\d{1,18})");

    private TrimPage() {}

    /// What was typed, and what would follow from it.
    ///
    /// @param plan null in the whole page, which loads it as a part: a time may be in the bucket
    public record Page(
            Heading heading,
            boolean chosen,
            String before,
            String value,
            String partitions,
            @Nullable TrimPlan plan,
            @Nullable Problem problem) {}

    static List<Route> routes(Site site) {
        return List.of(
                site.page("/topics/{name}/trim", visit -> page(site, visit)),
                site.form("/topics/{name}/trim", TrimPage::trimByForm),
                site.get("/api/v1/topics/{name}/trim", visit -> plan(site, visit))
                        .describe(
                                "What a trim would delete, and for how long that could be undone",
                                TrimPlan.class,
                                "before: offset, time, or end for all records",
                                "value: that offset or time; a time without a zone is UTC",
                                "partitions: only these, with commas between them"),
                site.post(
                                "/api/v1/topics/{name}/trim",
                                visit -> trim(visit, visit.body(Trims.Order.class)))
                        .describe(
                                "Delete the records in front of some offsets",
                                TrimPlan.class,
                                "confirm: the topic's name")
                        .taking(Trims.Order.class));
    }

    private static HttpAnswer page(Site site, Visit visit)
            throws CommandFailure, InterruptedException {
        Heading.named(visit, AclOperation.DELETE);
        Heading heading = Heading.of(visit);
        TrimPlan plan = null;
        Problem problem = null;
        try {
            plan = visit.isPart() ? plan(site, visit) : null;
        } catch (CommandFailure | IllegalArgumentException e) {
            problem = Problem.of(e);
        }
        return visit.render(
                visit.isPart() ? "topics/preview" : "topics/trim",
                new Page(
                        heading,
                        visit.parameter("before").isPresent(),
                        visit.parameter("before").orElse("time"),
                        visit.parameter("value").orElse(""),
                        visit.parameter("partitions").orElse(""),
                        plan,
                        problem));
    }

    private static TrimPlan plan(Site site, Visit visit)
            throws CommandFailure, InterruptedException {
        String name = Heading.named(visit, AclOperation.DESCRIBE);
        Instant now = site.clock().instant();
        String kind = visit.required("before");
        if (kind.equals("end") == visit.parameter("value").isPresent()) {
            throw new CommandFailure(
                    kind.equals("end")
                            ? new Failure(
                                    "all records need no time or offset",
                                    "leave that field empty, or choose what it is")
                            : new Failure(
                                    "no " + kind + " was given",
                                    "give one, or choose all records"));
        }
        Trims.Before before =
                switch (kind) {
                    case "offset" ->
                            new Trims.Before.Offset(visit.number("value", 0, Long.MAX_VALUE, 0));
                    case "time" ->
                            new Trims.Before.Time(
                                    TimeText.parse(visit.required("value"), now, ZoneOffset.UTC));
                    case "end" -> new Trims.Before.End();
                    default ->
                            throw new CommandFailure(
                                    new Failure(
                                            "not a way to trim",
                                            "before=" + kind,
                                            "give offset, time or end"));
                };
        List<Integer> partitions = new ArrayList<>();
        for (String each :
                visit.parameter("partitions")
                        .map(text -> text.split("\\s*,\\s*|\\s+", -1))
                        .orElse(new String[0])) {
            if (!each.matches("\\d{1,9}")) {
                throw new CommandFailure(
                        new Failure(
                                "not the number of a partition: '" + each + "'",
                                "write as in 0, 2, 5"));
            }
            partitions.add(Integer.valueOf(each));
        }
        return new Trims(visit.cluster()).plan(name, before, partitions, now);
    }

    /// The offsets of a preview, as its form sends them back.
    public static String cuts(TrimPlan plan) {
        return plan.order(false).beforeOffsets().entrySet().stream()
                .map(cut -> cut.getKey() + ":" + cut.getValue())
                .collect(Collectors.joining(" "));
    }

    private static HttpAnswer trimByForm(Visit visit) throws CommandFailure, InterruptedException {
        Map<Integer, Long> offsets = new HashMap<>();
        for (String each : visit.required("cuts").split(" ", -1)) {
            Matcher cut = CUTS.matcher(each);
            if (!cut.matches()) {
                throw new CommandFailure(
                        new Failure("the form is damaged", "look at a new preview"));
            }
            offsets.put(Integer.valueOf(cut.group(1)), Long.valueOf(cut.group(2)));
        }
        TrimPlan done =
                trim(visit, new Trims.Order(visit.required("id"), offsets, visit.flag("force")));
        return visit.done(
                "/topics/" + done.topic(),
                "Deleted "
                        + Show.count(done.offsets(), "offset")
                        + " of "
                        + done.topic()
                        + ". "
                        + Show.sentence(done.undo().text())
                        + (done.undo().possible() ? ": see Go back in time." : "."));
    }

    private static TrimPlan trim(Visit visit, Trims.Order order)
            throws CommandFailure, InterruptedException {
        String name = Heading.named(visit, AclOperation.DELETE);
        visit.requireConfirmation(name);
        if (order.beforeOffsets() == null
                || order.beforeOffsets().values().stream().anyMatch(Objects::isNull)) {
            throw new CommandFailure(
                    new Failure("no value for beforeOffsets", "give an offset for each partition"));
        }
        return new Trims(visit.cluster()).run(name, order);
    }
}
