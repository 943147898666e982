// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.topic;

import io.varve.admin.CommandFailure;
import io.varve.admin.topics.Topics;
import io.varve.admin.topics.Topics.Described;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.Table;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `varve topic describe`
@Command(
        name = "describe",
        description = "A topic's partitions and its own settings.",
        footer = {"", "Example:", "  varve topic describe orders"})
final class TopicDescribe implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Parameters(index = "0", paramLabel = "NAME")
    private String name = "";

    @Override
    public Integer call() throws CommandFailure {
        Described described = new Topics(cluster).describe(name);
        output.print(described, text(described));
        return ExitCode.DONE;
    }

    private static String text(Described described) {
        Table table = new Table("PARTITION", "LEADER", "REPLICAS", "ISR");
        described
                .partitions()
                .forEach(p -> table.row(p.partition(), p.leader(), p.replicas(), p.isr()));
        StringBuilder text = new StringBuilder();
        text.append("topic ").append(described.topic()).append(", id ").append(described.topicId());
        if (described.link() != null) {
            text.append("\nlinked: read-only, its records come from link ")
                    .append(described.link());
        }
        text.append('\n');
        if (described.mount() != null) {
            text.append(MountText.one(described.mount()));
        }
        text.append(table);
        described
                .configs()
                .forEach((key, value) -> text.append(key).append('=').append(value).append('\n'));
        described
                .warnings()
                .forEach(warning -> text.append("warning: ").append(warning).append('\n'));
        return text.toString();
    }
}
