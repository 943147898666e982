// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.link;

import io.varve.admin.CommandFailure;
import io.varve.broker.feature.link.LinkStatus;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.SourceConfig;
import io.varve.cli.shell.Table;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What the commands about links say to people. Stateless.
final class LinkText {
    private static final int LINES_MAX = 20;

    private LinkText() {}

    /// Reads `--from-config`, and says which of its keys mean nothing to a link.
    static Map<String, String> settings(Path file, Output output) throws CommandFailure {
        Set<String> ignored = new TreeSet<>();
        Map<String, String> settings = SourceConfig.read(file, ignored::add);
        if (!ignored.isEmpty()) {
            output.say("not used from --from-config: " + String.join(", ", ignored));
        }
        return settings;
    }

    static String list(List<LinkStatus> links) {
        Table table = new Table("LINK", "STATE", "SOURCE", "TOPICS", "LAG", "BEHIND", "PROBLEMS");
        links.forEach(link ->
                table.row(
                        link.name(),
                        link.state(),
                        link.source(),
                        link.topics().size(),
                        count(link.lagRecords()),
                        seconds(link.lagMs()),
                        link.problems().size()));
        return links.isEmpty() ? "no links\n" : table.toString();
    }

    static String status(LinkStatus link) {
        StringBuilder text =
                new StringBuilder(
                        "link "
                                + link.name()
                                + ": "
                                + link.state()
                                + ", source "
                                + link.source()
                                + ", cluster "
                                + link.sourceClusterId()
                                + "\n");
        if (!link.topics().isEmpty()) {
            Table table = new Table("TOPIC", "STATE", "PARTITIONS", "LAG", "BEHIND");
            link.topics()
                    .forEach(topic ->
                            table.row(
                                    topic.topic(),
                                    topic.state(),
                                    topic.partitions().size(),
                                    count(topic.lagRecords()),
                                    seconds(topic.lagMs())));
            text.append(table)
                    .append("groups whose offsets follow: ")
                    .append(count(link.groups()))
                    .append('\n');
        }
        if (!link.promotedTopics().isEmpty()) {
            text.append("promoted: ").append(names(link.promotedTopics())).append('\n');
        }
        if (link.secrets().keeper() == LinkStatus.Keeper.brokers
                || link.secrets().keeper() == LinkStatus.Keeper.operator) {
            text.append("secrets: ").append(link.secrets().message()).append('\n');
        }
        return text
                + lines(
                        "problem ",
                        link.problems().stream()
                                .map(problem -> problem.kind() + ": " + problem.message())
                                .distinct()
                                .toList())
                + lines("waiting for ", link.waitingFor())
                + lines("note: ", link.notes());
    }

    static String lines(String prefix, List<String> lines) {
        return lines.stream()
                        .limit(LINES_MAX)
                        .map(line -> prefix + line + "\n")
                        .collect(Collectors.joining())
                + (lines.size() > LINES_MAX
                        ? "and " + (lines.size() - LINES_MAX) + " more, which -o json shows\n"
                        : "");
    }

    static String names(List<String> topics) {
        return topics.isEmpty()
                ? "no topics"
                : String.join(", ", topics.subList(0, Math.min(LINES_MAX, topics.size())))
                        + (topics.size() > LINES_MAX
                                ? " and " + (topics.size() - LINES_MAX) + " more"
                                : "");
    }

    private static String count(@Nullable Number number) {
        return number == null ? "unknown" : number.toString();
    }

    private static String seconds(@Nullable Long ms) {
        return ms == null ? "unknown" : String.format(Locale.ROOT, "%.1f s", ms / 1_000.0);
    }
}
