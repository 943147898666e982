// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.shell.FreePorts;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A broker in this process that can be lost, and comes back at its address from its bucket.
final class LosableBroker implements AutoCloseable {
    private final Path folder;
    private final Map<String, String> settings = new HashMap<>();
    private @Nullable TopicClients running;
    private int lives;

    LosableBroker(Path folder, Map<String, String> more) throws Exception {
        this.folder = folder;
        settings.put("listeners", "PLAINTEXT://127.0.0.1:" + FreePorts.find(1).getFirst());
        settings.put("archive.bucket", bucket().toUri().toString());
        settings.put("transaction.state.log.num.partitions", "1");
        settings.put("share.coordinator.state.topic.num.partitions", "1");
        settings.put("group.initial.rebalance.delay.ms", "0");
        for (String type : List.of("consumer", "share")) {
            settings.put("group." + type + ".min.heartbeat.interval.ms", "200");
            settings.put("group." + type + ".heartbeat.interval.ms", "200");
        }
        settings.putAll(more);
        start();
    }

    Path bucket() {
        return folder.resolve("bucket");
    }

    TopicClients at() {
        return Objects.requireNonNull(running);
    }

    /// On an empty disk.
    void start() throws Exception {
        running =
                new TopicClients(
                        new OneBroker(folder.resolve("life-" + ++lives), settings), bucket());
    }

    /// Runs `recover run --cluster`.
    ///
    /// @return all that it said
    String restore(String options) {
        Run run =
                Run.of(
                        ("recover run --cluster --yes --force --bucket "
                                        + bucket().toUri()
                                        + " "
                                        + options)
                                .strip()
                                .split(" ", -1));
        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
        return run.out() + run.err();
    }

    void goBackTo(long timeMs) throws Exception {
        close();
        restore("--at " + timeMs);
        start();
    }

    @Override
    public void close() {
        if (running != null) {
            running.broker().close();
            running = null;
        }
    }
}
