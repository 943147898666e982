// SPDX-License-Identifier: Apache-2.0
package io.varve.console.topics;

import io.varve.admin.CommandFailure;
import io.varve.admin.topics.TopicSettings;
import io.varve.admin.topics.TopicSettings.Setting;
import io.varve.admin.topics.Topics;
import io.varve.broker.feature.figures.TopicFiguresView.UndoTimes;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.console.site.Site;
import io.varve.console.site.Visit;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.objectstore.TimeText;
import io.varve.recovery.Failure;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// The settings of a topic with their sources, and their change. Stateless.
public final class SettingsPage {
    private SettingsPage() {}

    public record Settings(String topic, List<Setting> settings) {}

    /// @param delete keys that go back to their defaults
    public record Change(@Nullable Map<String, String> set, @Nullable List<String> delete) {}

    /// @param settings the topic's own first; of those without an effect only its own
    public record Page(Heading heading, List<Setting> settings, @Nullable UndoTimes undo) {}

    static List<Route> routes(Site site) {
        return List.of(
                site.page("/topics/{name}/settings", SettingsPage::page),
                site.form("/topics/{name}/settings", SettingsPage::changeByForm),
                site.get("/api/v1/topics/{name}/settings", SettingsPage::settings)
                        .describe("A topic's settings, with the source of each", Settings.class),
                site.post(
                                "/api/v1/topics/{name}/settings",
                                visit -> {
                                    Change change = visit.body(Change.class);
                                    change(
                                            visit,
                                            Objects.requireNonNullElse(change.set(), Map.of()),
                                            Objects.requireNonNullElse(change.delete(), List.of()));
                                    return settings(visit);
                                })
                        .describe(
                                "Change a topic's settings, all or none",
                                Settings.class,
                                "confirm: the topic's name, for retention.ms, retention.bytes and cleanup.policy")
                        .taking(Change.class));
    }

    private static Settings settings(Visit visit) throws CommandFailure, InterruptedException {
        String name = Heading.named(visit, AclOperation.DESCRIBE_CONFIGS);
        return new Settings(name, new TopicSettings(visit.cluster()).of(name));
    }

    private static HttpAnswer page(Visit visit) throws CommandFailure, InterruptedException {
        Heading heading = Heading.of(visit);
        List<Setting> all =
                heading.lacks(AclOperation.DESCRIBE_CONFIGS) == null
                        ? settings(visit).settings()
                        : List.of();
        return visit.render(
                "topics/settings",
                new Page(
                        heading,
                        all.stream()
                                .filter(setting -> setting.works() || isOwn(setting))
                                .sorted(Comparator.comparing(setting -> !isOwn(setting)))
                                .toList(),
                        new Topics(visit.cluster()).undoTimes(heading.name()).orElse(null)));
    }

    public static boolean isOwn(Setting setting) {
        return setting.source() == TopicSettings.Source.topic;
    }

    public static String source(Setting setting) {
        return switch (setting.source()) {
            case topic -> "this topic";
            case broker -> "set for one broker";
            case cluster -> "set for the cluster";
            case file -> "broker's configuration";
            case builtIn -> "default";
        };
    }

    private static HttpAnswer changeByForm(Visit visit)
            throws CommandFailure, InterruptedException {
        String key = visit.required("key");
        Optional<String> value = visit.parameter("value").map(text -> typed(key, text));
        change(
                visit,
                value.map(text -> Map.of(key, text)).orElse(Map.of()),
                value.isEmpty() ? List.of(key) : List.of());
        return visit.done(
                "/topics/" + visit.variable(0) + "/settings",
                value.map(text -> key + " is " + text + " now.")
                                .orElse(key + " has its default again.")
                        + (key.equals(RestoreWindow.KEY)
                                ? " A shorter window takes effect when the old one has passed."
                                : ""));
    }

    private static void change(Visit visit, Map<String, String> set, List<String> deleted)
            throws CommandFailure, InterruptedException {
        String name = Heading.named(visit, AclOperation.ALTER_CONFIGS);
        requireValues(set);
        if ((set.isEmpty() && deleted.isEmpty()) || deleted.stream().anyMatch(Objects::isNull)) {
            throw new CommandFailure(
                    new Failure("nothing to change: " + name, "name keys in set or delete"));
        }
        if (Stream.concat(set.keySet().stream(), deleted.stream())
                .anyMatch(TopicSettings::removes)) {
            visit.requireConfirmation(name);
        }
        new TopicSettings(visit.cluster()).change(name, set, deleted);
    }

    /// JSON may have a null.
    static void requireValues(Map<String, String> settings) throws CommandFailure {
        for (var setting : settings.entrySet()) {
            if (setting.getValue() == null) {
                throw new CommandFailure(
                        new Failure("no value for " + setting.getKey(), "give one as a string"));
            }
        }
    }

    /// Forms take `7d` for milliseconds.
    static String typed(String key, String value) {
        return key.endsWith(".ms")
                ? TimeText.duration(value.toLowerCase(Locale.ROOT))
                        .map(time -> Long.toString(time.toMillis()))
                        .orElse(value)
                : value;
    }
}
