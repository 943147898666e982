// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.config.HostPort;
import io.varve.broker.config.TopicConfigs;
import io.varve.broker.metadata.LinkChanges;
import io.varve.broker.metadata.LinkedTopicChanges;
import io.varve.manifest.metadata.LinkRow;
import io.varve.objectstore.Causes;
import io.varve.recovery.Failure;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.internals.Topic;

/// Carries out an operator's commands on the controller. A refused one changes nothing.
/// Thread-safe; blocks.
public final class LinkCommands {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    /// Room for all public authorities in a trust store.
    private static final int ROW_CHARS_MAX = 400_000;

    /// After it a command returns, though the link has not yet looked at all of a large source.
    private static final Duration FIRST_LOOK = Duration.ofSeconds(20);

    private static final int NAMES_SHOWN = 5;

    private final LinkParts parts;
    private final LinkJobs jobs;
    private final String clusterId;

    /// @param clusterId of this cluster
    public LinkCommands(LinkParts parts, LinkJobs jobs, String clusterId) {
        this.parts = parts;
        this.jobs = jobs;
        this.clusterId = clusterId;
    }

    void run(LinkCommand command) throws LinkRefusal, InterruptedException {
        String name = command.name();
        switch (command) {
            case LinkCommand.Create create -> create(create);
            case LinkCommand.Resume resume -> resume(resume);
            case LinkCommand.Pause _ -> LinkRefusal.check(parts.links().pause(name).join());
            case LinkCommand.Promote promote -> {
                Optional<Pattern> topics =
                        promote.topic() == null
                                ? Optional.empty()
                                : Optional.of(pattern(promote.topic()));
                LinkRefusal.check(parts.links().promote(name, topics, promote.force()).join());
                var _ = jobs.lookNow(name);
            }
            case LinkCommand.Delete _ -> {
                LinkRefusal.check(parts.links().delete(name).join());
                jobs.forget(name);
            }
        }
    }

    private void create(LinkCommand.Create wish) throws LinkRefusal, InterruptedException {
        if (!NAME.matcher(wish.name()).matches()) {
            throw invalid(
                    "not a name for a link: name="
                            + wish.name()
                            + "; use up to 64 letters, digits, dots, dashes and underscores");
        }
        LinkRow.Options options = checked(wish.options());
        LinkRefusal.check(LinkChanges.checkNew(parts.metadata().image(), wish.name()));
        String bootstrap = bootstrap(wish.from());
        Map<String, String> settings = settings(wish.settings());
        String sourceId;
        try (LinkSource source = new LinkSource(wish.name(), bootstrap, settings)) {
            sourceId = source.clusterId();
            if (sourceId.equals(clusterId)) {
                throw invalid(
                        "the source is this cluster itself: source="
                                + bootstrap
                                + ", cluster="
                                + clusterId
                                + "; give the address of the other cluster");
            }
            requireFreeNames(
                    source.topicNames().stream()
                            .filter(new LinkChoice(options)::hasTopic)
                            .toList());
        } catch (LinkSource.Failure e) {
            throw refused(e);
        }
        var link =
                new LinkRow(
                        wish.name(), sealed(bootstrap, sourceId, settings), options, false, false);
        LinkRefusal.check(parts.links().create(link).join());
        awaitLook(wish.name());
    }

    private LinkRow.Options checked(LinkRow.Options options) throws LinkRefusal {
        requireSmall(
                Stream.concat(options.topics().stream(), options.groups().stream()),
                "the patterns");
        for (String pattern :
                Stream.concat(options.topics().stream(), options.groups().stream()).toList()) {
            var _ = pattern(pattern);
        }
        Map<String, String> overrides = new TreeMap<>();
        options.overrides()
                .forEach((key, value) ->
                        overrides.put(TopicConfigs.canonicalName(key).orElse(key), value));
        if (overrides.values().stream().mapToInt(String::length).sum() > 4_000) {
            throw invalid("the topic settings are too long: max=4000 characters");
        }
        Map<String, String> whole =
                new TreeMap<>(Map.of("retention.ms", "-1", "retention.bytes", "-1"));
        whole.putAll(overrides);
        String least = whole.remove(LinkedTopicChanges.RETENTION_MIN);
        if (least != null
                && (!least.matches("[1-9][0-9]{0,17}") || overrides.containsKey("retention.ms"))) {
            throw invalid(
                    "give either --keep-at-least, with a length of time, or --set retention.ms");
        }
        LinkRefusal.check(parts.controller().linkedTopics().check(parts.metadata().image(), whole));
        return new LinkRow.Options(
                options.topics(),
                options.groups(),
                options.acls(),
                options.followDeletes(),
                overrides);
    }

    private static Pattern pattern(String text) throws LinkRefusal {
        if (text.isEmpty()) {
            throw invalid("a pattern is empty; give a regular expression such as 'orders.*'");
        }
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw invalid(
                    "not a regular expression: pattern="
                            + text
                            + ", error="
                            + e.getDescription()
                            + "; write .* for any characters");
        }
    }

    private static String bootstrap(String from) throws LinkRefusal {
        List<String> addresses =
                Arrays.stream(from.split(",", -1))
                        .map(each -> each.strip().replaceFirst("^[A-Za-z_]+://", ""))
                        .toList();
        for (String address : addresses) {
            HostPort parsed = HostPort.parse(address);
            if (parsed == null
                    || parsed.port() == 0
                    || !parsed.host().matches("[\\w.:%-]{1,255}")) {
                throw invalid(
                        "not an address of the source: "
                                + (address.contains("@")
                                        ? "it has a login, which belongs into --from-config"
                                        : "from=" + address)
                                + "; give HOST:PORT, with commas between several");
            }
        }
        requireSmall(addresses.stream(), "the addresses");
        return String.join(",", addresses);
    }

    private static Map<String, String> settings(Map<String, String> given) throws LinkRefusal {
        requireSmall(given.values().stream(), "the client settings");
        try {
            return SourceSettings.checked(given);
        } catch (InvalidConfigurationException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    private static void requireSmall(Stream<String> texts, String what) throws LinkRefusal {
        if (texts.mapToLong(text -> text.length() + 16).sum() > ROW_CHARS_MAX) {
            throw invalid(what + " are too long: max=" + ROW_CHARS_MAX + " characters");
        }
    }

    private void requireFreeNames(List<String> topics) throws LinkRefusal {
        Set<String> here =
                parts.metadata().image().topics().topicsByName().keySet().stream()
                        .map(Topic::unifyCollisionChars)
                        .collect(Collectors.toSet());
        List<String> taken =
                topics.stream()
                        .filter(name -> here.contains(Topic.unifyCollisionChars(name)))
                        .sorted()
                        .toList();
        if (!taken.isEmpty()) {
            throw new LinkRefusal(
                    LinkRefusal.CONFLICT,
                    new Failure(
                            "a topic of that name exists here already",
                            "topics="
                                    + String.join(
                                            ", ",
                                            taken.subList(0, Math.min(NAMES_SHOWN, taken.size())))
                                    + (taken.size() > NAMES_SHOWN
                                            ? " and " + (taken.size() - NAMES_SHOWN) + " more"
                                            : ""),
                            "a link creates its topics itself, so delete them here, or leave them out with --topic"));
        }
    }

    private LinkRow.Source sealed(String bootstrap, String sourceId, Map<String, String> settings)
            throws LinkRefusal {
        try {
            return parts.keys().seal(bootstrap, sourceId, settings);
        } catch (IOException e) {
            throw new LinkRefusal(
                    LinkRefusal.UNAVAILABLE,
                    "cannot store the key for the link's secrets: error=" + Causes.of(e));
        }
    }

    private void resume(LinkCommand.Resume wish) throws LinkRefusal, InterruptedException {
        Optional<LinkRow> link = LinkRow.of(parts.metadata().image().configs(), wish.name());
        if (link.isPresent() && (wish.from() != null || wish.settings() != null)) {
            LinkRow.Source next = otherSource(link.get().source(), wish);
            LinkRefusal.check(
                    parts.links().resume(wish.name(), _ -> next, wish.acceptLoss()).join());
        } else {
            LinkRefusal.check(
                    parts.links()
                            .resume(wish.name(), UnaryOperator.identity(), wish.acceptLoss())
                            .join());
        }
        awaitLook(wish.name());
    }

    private LinkRow.Source otherSource(LinkRow.Source before, LinkCommand.Resume wish)
            throws LinkRefusal, InterruptedException {
        if (wish.settings() == null && before.secrets().isPresent()) {
            throw invalid(
                    "the link's password or key is sent to no other address; give --from-config too");
        }
        String bootstrap = wish.from() == null ? before.bootstrap() : bootstrap(wish.from());
        Map<String, String> settings =
                wish.settings() == null ? before.settings() : settings(wish.settings());
        try (LinkSource source = new LinkSource(wish.name(), bootstrap, settings)) {
            String found = source.clusterId();
            if (!found.equals(before.clusterId())) {
                throw new LinkRefusal(
                        LinkRefusal.CONFLICT,
                        new Failure(
                                "another cluster answers at this address",
                                "source="
                                        + bootstrap
                                        + ", cluster="
                                        + found
                                        + ", expected="
                                        + before.clusterId(),
                                "its offsets mean other records, so it needs a new link"));
            }
        } catch (LinkSource.Failure e) {
            throw refused(e);
        }
        return sealed(bootstrap, before.clusterId(), settings);
    }

    private void awaitLook(String name) {
        jobs.lookNow(name)
                .completeOnTimeout(null, FIRST_LOOK.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private static LinkRefusal refused(LinkSource.Failure failure) {
        return new LinkRefusal(
                failure.kind().equals(Accident.Kind.UNREACHABLE.label())
                        ? LinkRefusal.UNAVAILABLE
                        : LinkRefusal.INVALID,
                failure.text());
    }

    private static LinkRefusal invalid(String message) {
        return new LinkRefusal(LinkRefusal.INVALID, message);
    }
}
