// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Drains;
import io.varve.admin.cluster.Drains.Drain;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.TimeLimit;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `varve cluster drain`
@Command(
        name = "drain",
        description =
                "Moves everything off a broker, so that it can be stopped for good: other brokers get its replicas, and clients follow.",
        footer = {
            "",
            "Returns when the broker carries nothing any more, and says meanwhile what it waits for. Exit code 1 after --timeout. The drain goes on then, as when this command is broken off; run the command again to wait. `varve cluster undrain` takes it back.",
            "Example:",
            "  varve cluster drain 3"
        })
final class ClusterDrain implements Callable<Integer> {

    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Mixin private final TimeLimit limit = new TimeLimit();

    @Parameters(paramLabel = "BROKER", description = "its node id")
    private int broker;

    @Option(names = "--no-wait", description = "return at once")
    private boolean noWait;

    @Override
    public Integer call() throws CommandFailure {
        limit.check();
        Drains drains = new Drains(cluster);
        drains.obstacle(broker).ifPresent(output::say);
        AtomicReference<Drain> now = new AtomicReference<>(drains.begin(broker));
        if (!noWait) {
            var _ =
                    limit.await(
                            output,
                            "varve cluster drain " + broker,
                            () -> {
                                now.set(drains.progress(broker));
                                return now.get().waitingFor();
                            });
        }
        Drain drain = now.get();
        output.print(drain, text(drain) + "\n" + TimeLimit.text(drain.waitingFor()));
        return noWait || drain.waitingFor().isEmpty() ? ExitCode.DONE : ExitCode.BAD_NEWS;
    }

    private String text(Drain drain) {
        return drain.canStop()
                ? "broker "
                        + broker
                        + " carries nothing: stop it, then forget it with `varve cluster forget "
                        + broker
                        + "`"
                : "broker " + broker + " still carries shards " + drain.shards();
    }
}
