// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.status.RetentionRoutes;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.RetentionHolds;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `varve recover resume-retention`
@Command(
        name = "resume-retention",
        description =
                "Lets retention and compaction work on restored topics that are on hold. What they delete does not come back.",
        footer = {
            "",
            "To keep the records, raise the topic's retention with `varve topic alter` instead.",
            "Examples:",
            "  varve recover resume-retention",
            "  varve recover resume-retention orders --yes"
        })
final class ResumeRetention implements Callable<Integer> {
    @Mixin private final Output output = new Output();

    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Mixin private final Confirmation confirmation = new Confirmation();

    @Parameters(
            arity = "0..*",
            paramLabel = "TOPIC",
            description = "these topics (default: all that are on hold)")
    private List<String> names = List.of();

    /// What is printed.
    record Resumed(List<String> topics) {}

    @Override
    public Integer call() throws CommandFailure {
        List<BrokerApi> brokers = cluster.brokers();
        // The first broker must answer: "none is on hold" may not come from silence.
        var _ = brokers.getFirst().find(RetentionRoutes.PATH, Object.class);
        SortedMap<String, List<String>> held = RetentionHolds.of(brokers);
        List<String> others = names.stream().filter(name -> !held.containsKey(name)).toList();
        if (!others.isEmpty()) {
            throw new CommandFailure(
                    "no retention hold on: "
                            + String.join(", ", others)
                            + "; on hold: "
                            + held.keySet());
        }
        if (!names.isEmpty()) {
            held.keySet().retainAll(names);
        }
        if (!held.isEmpty() && !confirmation.granted(output, intent(held))) {
            return ExitCode.DONE;
        }
        for (String topic : held.keySet()) {
            var _ = brokers.getFirst().post("/api/v1/topics/" + topic + "/retention/resume");
        }
        output.print(
                new Resumed(List.copyOf(held.keySet())),
                held.isEmpty()
                        ? "no topic is on retention hold\n"
                        : "retention resumes at its next check: "
                                + String.join(", ", held.keySet())
                                + "\n");
        return ExitCode.DONE;
    }

    private static String intent(SortedMap<String, List<String>> held) {
        return held.entrySet().stream()
                .map(topic -> topic.getKey() + " (" + String.join("; ", topic.getValue()) + ")")
                .collect(Collectors.joining(", ", "let retention delete records of ", ""));
    }
}
