// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.recover;

import io.varve.admin.CommandFailure;
import io.varve.broker.feature.undo.UndoRequest;
import io.varve.cli.shell.BucketAccess;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.Confirmation;
import io.varve.cli.shell.Output;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `varve recover leave-out`
@Command(
        name = "leave-out",
        description =
                "Leaves a stretch of time out of topics while clients run. All other records keep their offsets, and transactions go whole. recover undo takes it back.",
        footer = {
            "",
            "Examples:",
            "  varve recover leave-out --topic orders --from 14:03 --until 14:20 --bucket file:///var/lib/varve/bucket"
        })
final class RecoverLeaveOut implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final BucketAccess bucket = new BucketAccess();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();
    @Mixin private final Confirmation confirmation = new Confirmation();

    @Option(
            names = "--topic",
            required = true,
            split = ",",
            description =
                    "a topic, or a pattern with * and ?; name all that the same transactions write to",
            paramLabel = "NAME")
    private List<String> topics = new ArrayList<>();

    @Option(
            names = "--from",
            description = "where the stretch begins: a time as for recover run --at",
            paramLabel = "TIME")
    private @Nullable String from;

    @Option(names = "--until", description = "where it ends", paramLabel = "TIME")
    private @Nullable String until;

    @Option(
            names = "--from-point",
            description = "a restore point in place of --from",
            paramLabel = "NAME")
    private @Nullable String fromPoint;

    @Option(
            names = "--until-point",
            description = "a restore point in place of --until",
            paramLabel = "NAME")
    private @Nullable String untilPoint;

    @Override
    public Integer call() throws CommandFailure {
        Instant now = Instant.now();
        return new UndoDialogue(output, bucket, cluster, confirmation)
                .undo(
                        new UndoRequest(
                                UndoRequest.Kind.LEAVE_OUT,
                                topics.stream().map(String::strip).toList(),
                                when("--from", from, fromPoint, now),
                                when("--until", until, untilPoint, now)));
    }

    private static UndoRequest.When when(
            String option, @Nullable String time, @Nullable String point, Instant now)
            throws CommandFailure {
        if (time != null && point == null) {
            return UndoDialogue.time(option, time, now);
        }
        if (time == null && point != null) {
            return new UndoRequest.When(null, point.strip());
        }
        throw new CommandFailure(
                "give " + option + " TIME or " + option + "-point NAME, one of the two");
    }
}
