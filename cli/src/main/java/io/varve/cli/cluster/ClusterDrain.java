// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.cluster;

import io.varve.broker.http.AdminView.CarriedShards;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.cli.shell.BrokerHttp;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.CommandFailure;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.ProgressLine;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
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
            "Returns when the broker carries nothing any more. It goes on when this command is broken off; run the command again to wait. `varve cluster undrain` takes it back.",
            "Example:",
            "  varve cluster drain 3"
        })
final class ClusterDrain implements Callable<Integer> {
    static final Duration LOOK = Duration.ofMillis(500);

    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Parameters(paramLabel = "BROKER", description = "its node id")
    private int broker;

    @Option(names = "--no-wait", description = "return at once")
    private boolean noWait;

    @Override
    public Integer call() throws CommandFailure {
        BrokerHttp http = cluster.brokers().getFirst();
        ClusterStates.withoutMajority(http.get(ClusterStates.PATH, ClusterState.class), broker)
                .ifPresent(output::say);
        CarriedShards carried = noWait ? begin(http, broker) : drain(http, broker, output);
        output.print(carried, text(carried) + "\n");
        return ExitCode.DONE;
    }

    private static CarriedShards begin(BrokerHttp http, int broker) throws CommandFailure {
        return http.post("/api/v1/brokers/" + broker + "/drain", CarriedShards.class);
    }

    /// Returns when the broker carries nothing.
    static CarriedShards drain(BrokerHttp http, int broker, Output output) throws CommandFailure {
        AtomicReference<CarriedShards> now = new AtomicReference<>(begin(http, broker));
        try (ProgressLine _ = ProgressLine.onTerminal(output, () -> text(now.get()))) {
            while (!now.get().canStop()) {
                if (!now.get().drained()) {
                    throw new CommandFailure(
                            "the broker was undrained meanwhile: broker=" + broker);
                }
                LockSupport.parkNanos(LOOK.toNanos());
                now.set(http.get("/api/v1/brokers/" + broker + "/shards", CarriedShards.class));
            }
        }
        return now.get();
    }

    private static String text(CarriedShards carried) {
        return carried.canStop()
                ? "broker "
                        + carried.broker()
                        + " carries nothing: stop it, then forget it with kafka-cluster.sh unregister --id "
                        + carried.broker()
                : "broker " + carried.broker() + " still carries shards " + carried.shards();
    }
}
