// SPDX-License-Identifier: Apache-2.0
package io.varve.console.topics;

import io.varve.admin.CommandFailure;
import io.varve.admin.topics.Topics;
import io.varve.broker.feature.figures.TopicFiguresView.UndoTimes;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.recovery.Failure;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// Creates topics, adds partitions, and deletes topics, for forms and as JSON. Stateless.
public final class TopicChanges {
    private TopicChanges() {}

    /// @param partitions how many the topic has afterwards
    public record NewCount(int partitions) {}

    static List<Route> routes(Site site) {
        return List.of(
                site.form("/topics", TopicChanges::createByForm),
                site.form(
                        "/topics/{name}/partitions",
                        visit -> {
                            visit.required("partitions");
                            Topics.Grown grown =
                                    grow(
                                            visit,
                                            (int)
                                                    visit.number(
                                                            "partitions", 1, Integer.MAX_VALUE, 0));
                            return visit.done(
                                    "/topics/" + grown.topic(),
                                    grown.topic()
                                            + " has "
                                            + Show.count(grown.partitions(), "partition")
                                            + " now.");
                        }),
                site.form("/topics/{name}/delete", TopicChanges::deleteByForm),
                site.post("/api/v1/topics", visit -> create(visit, visit.body(Topics.Wanted.class)))
                        .describe("Create a topic", Topics.Created.class)
                        .taking(Topics.Wanted.class),
                site.post(
                                "/api/v1/topics/{name}/partitions",
                                visit -> grow(visit, visit.body(NewCount.class).partitions()))
                        .describe("Give a topic more partitions", Topics.Grown.class)
                        .taking(NewCount.class),
                site.post("/api/v1/topics/{name}/delete", TopicChanges::delete)
                        .describe("Delete a topic", Topics.Deleted.class, "confirm: its name"));
    }

    private static HttpAnswer createByForm(Visit visit)
            throws CommandFailure, InterruptedException {
        Map<String, String> configs = new TreeMap<>();
        for (String key :
                List.of(
                        TopicConfig.CLEANUP_POLICY_CONFIG,
                        TopicConfig.RETENTION_MS_CONFIG,
                        TopicConfig.LOCAL_LOG_RETENTION_MS_CONFIG)) {
            if (visit.parameter(key).filter(value -> value.matches("\\d+")).isPresent()) {
                throw new CommandFailure(
                        new Failure(
                                "a time without its unit: " + key + "=" + visit.required(key),
                                "write as in 30d, 12h or 500ms"));
            }
            visit.parameter(key)
                    .ifPresent(value -> configs.put(key, SettingsPage.typed(key, value)));
        }
        for (String line :
                visit.parameter("more")
                        .orElse("")
                        .lines()
                        .filter(each -> !each.isBlank())
                        .toList()) {
            String[] pair = line.split("=", 2);
            if (pair.length < 2) {
                throw new CommandFailure(
                        new Failure("not a setting: " + line, "write KEY=VALUE, one on each line"));
            } else if (configs.put(
                            pair[0].strip(), SettingsPage.typed(pair[0].strip(), pair[1].strip()))
                    != null) {
                throw new CommandFailure(
                        new Failure(
                                "a setting is given twice: " + pair[0].strip(), "leave one out"));
            }
        }
        Topics.Created created =
                create(
                        visit,
                        new Topics.Wanted(
                                visit.required("topic"),
                                count(visit, "partitions"),
                                count(visit, "replication"),
                                configs));
        return visit.done(
                "/topics/" + created.topic(),
                "Created "
                        + created.topic()
                        + " with "
                        + Show.count(created.partitions(), "partition")
                        + ".");
    }

    private static @Nullable Integer count(Visit visit, String name) throws CommandFailure {
        return visit.parameter(name).isEmpty()
                ? null
                : Integer.valueOf((int) visit.number(name, 1, Short.MAX_VALUE, 0));
    }

    private static Topics.Created create(Visit visit, Topics.Wanted wanted)
            throws CommandFailure, InterruptedException {
        if (wanted.topic() == null || wanted.topic().isEmpty()) {
            throw new CommandFailure(new Failure("no value for topic", "give its name"));
        }
        if (!visit.user().mayOnCluster(AclOperation.CREATE)) {
            visit.user().require(AclOperation.CREATE, ResourceType.TOPIC, wanted.topic());
        }
        SettingsPage.requireValues(Objects.requireNonNullElse(wanted.configs(), Map.of()));
        return new Topics(visit.cluster()).create(wanted);
    }

    /// Takes the new total, so that a form which is sent twice adds nothing more.
    private static Topics.Grown grow(Visit visit, int partitions)
            throws CommandFailure, InterruptedException {
        String name = Heading.named(visit, AclOperation.ALTER);
        int before = Heading.of(visit).row().partitions();
        new Topics(visit.cluster()).growTo(name, partitions);
        return new Topics.Grown(name, before, partitions);
    }

    private static HttpAnswer deleteByForm(Visit visit)
            throws CommandFailure, InterruptedException {
        String name = Heading.named(visit, AclOperation.DELETE);
        String undo =
                new Topics(visit.cluster())
                        .undoTimes(name)
                        .map(times -> " " + undelete(times))
                        .orElse("");
        delete(visit);
        return visit.done("/topics", "Deleted " + name + "." + undo);
    }

    private static Topics.Deleted delete(Visit visit) throws CommandFailure, InterruptedException {
        String name = Heading.named(visit, AclOperation.DELETE);
        visit.requireConfirmation(name);
        return new Topics(visit.cluster()).delete(List.of(name));
    }

    /// Whether and for how long a deletion can be undone.
    public static String undelete(@Nullable UndoTimes times) {
        if (times == null) {
            return "It is not known for how long it can be undeleted.";
        } else if (times.undeleteMs() > 0) {
            return "It can be undeleted for "
                    + Show.duration(times.undeleteMs())
                    + ", from Deleted topics.";
        }
        return times.windowMs() > 0
                ? "It can be restored to an earlier moment for "
                        + Show.duration(times.windowMs())
                        + ", from Recovery."
                : "This cannot be undone.";
    }
}
