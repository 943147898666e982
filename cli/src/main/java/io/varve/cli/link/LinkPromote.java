// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.link;

import io.varve.admin.CommandFailure;
import io.varve.admin.links.Links;
import io.varve.broker.feature.link.LinkStatus;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.TimeLimit;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `varve link promote`
@Command(
        name = "promote",
        description =
                "Waits until nothing is missing, and makes linked topics writable. They never follow again.",
        footer = {
            "",
            "Stop the producers and consumers of the source first. Exit code 1 after --timeout. The promotion goes on then, as when this command is broken off; `varve link pause` gives it up.",
            "Examples:",
            "  varve link promote prod",
            "  varve link promote prod --topic 'orders.*'",
            "  varve link promote prod --force"
        })
final class LinkPromote implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();
    @Mixin private final TimeLimit limit = new TimeLimit();

    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    @Option(
            names = "--topic",
            paramLabel = "REGEX",
            description = "only the topics whose whole name matches; the others go on following")
    private @Nullable String topics;

    @Option(
            names = "--force",
            description =
                    "for a source that is lost: give up what has not arrived, and abort open transactions")
    private boolean force;

    /// What is printed.
    ///
    /// @param topics the chosen ones that are promoted by now
    /// @param warnings what is missing from them, or may be
    record Promoted(
            String name,
            boolean done,
            boolean forced,
            List<String> topics,
            List<String> waitingFor,
            List<String> warnings) {}

    @Override
    public Integer call() throws CommandFailure {
        limit.check();
        Links links = new Links(cluster);
        LinkStatus before = links.status(name);
        AtomicReference<LinkStatus> now = new AtomicReference<>(links.promote(name, topics, force));
        Set<String> warnings = new LinkedHashSet<>(force ? givenUp(before) : List.of());
        warnings.addAll(lasting(before));
        List<String> waitingFor =
                limit.await(
                        output,
                        "varve link promote "
                                + name
                                + (topics == null ? "" : " --topic '" + topics + "'"),
                        () -> {
                            try {
                                now.set(links.status(name));
                            } catch (CommandFailure e) {
                                if (e.kind() != CommandFailure.Kind.UNAVAILABLE) {
                                    throw e;
                                }
                                return List.of("a broker to answer: " + e.getMessage());
                            }
                            warnings.addAll(lasting(now.get()));
                            return Links.waitingFor(now.get(), topics);
                        });
        List<String> promoted = now.get().promotedTopics().stream().filter(this::isChosen).toList();
        output.print(
                new Promoted(
                        name,
                        waitingFor.isEmpty(),
                        force,
                        promoted,
                        waitingFor,
                        List.copyOf(warnings)),
                (waitingFor.isEmpty()
                                ? "promoted, and writable now: "
                                        + LinkText.names(promoted)
                                        + "\nwhat is written to them at the source from now on does not arrive\n"
                                : TimeLimit.text(waitingFor)
                                        + "`varve link pause "
                                        + name
                                        + "` gives the promotion up\n")
                        + LinkText.lines("warning: ", List.copyOf(warnings)));
        return waitingFor.isEmpty() ? ExitCode.DONE : ExitCode.BAD_NEWS;
    }

    private boolean isChosen(String topic) {
        return topics == null || topic.matches(topics);
    }

    /// What a promotion does not mend.
    private List<String> lasting(LinkStatus link) {
        return Stream.concat(
                        link.problems().stream()
                                .filter(problem ->
                                        problem.topic() == null || isChosen(problem.topic()))
                                .filter(problem ->
                                        force
                                                || problem.kind()
                                                        .matches(
                                                                "records-expired|keeps-less|(settings|acls)-not-followed"))
                                .map(LinkStatus.Problem::message),
                        link.notes().stream())
                .toList();
    }

    private List<String> givenUp(LinkStatus link) {
        List<String> lines = new ArrayList<>();
        for (LinkStatus.Topic topic :
                link.topics().stream().filter(each -> isChosen(each.topic())).toList()) {
            Long lag = topic.lagRecords();
            int open =
                    topic.partitions().stream()
                            .mapToInt(LinkStatus.Partition::openTransactions)
                            .sum();
            if (lag == null || lag > 0) {
                lines.add(
                        "records that had not arrived are given up: topic="
                                + topic.topic()
                                + ", records="
                                + (lag == null ? "unknown" : lag));
            }
            if (open > 0) {
                lines.add(
                        "open transactions are aborted, though other partitions may have their commit: topic="
                                + topic.topic()
                                + ", transactions="
                                + open);
            }
        }
        return lines;
    }
}
