// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.shell.ThisProgram;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What only a process has: pipes that others close, and signals.
@Tag("long")
class AtShellIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @TempDir static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static OneBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new OneBroker(folder.resolve("broker"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static Run run(String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--bootstrap", broker.kafka()));
        return Run.of(all.toArray(String[]::new));
    }

    private static List<String> program(String... arguments) {
        List<String> command = ThisProgram.command("256m", arguments);
        command.addAll(List.of("--bootstrap", broker.kafka()));
        return command;
    }

    @Test
    void aConsumerThatWaitsForMoreEndsWithItsReader() throws Exception {
        Path three = Files.writeString(folder.resolve("three"), "one\ntwo\nthree\n");
        assertThat(run("topic", "create", "head", "--partitions", "1").exitCode()).isZero();
        assertThat(run("produce", "head", "--input", three.toString()).exitCode()).isZero();
        Process consumer =
                new ProcessBuilder(program("consume", "head", "--from", "earliest")).start();
        try {
            assertThat(consumer.inputReader().readLine()).isEqualTo("one");

            consumer.getInputStream().close();

            assertThat(consumer.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(consumer.exitValue()).isEqualTo(141);
            assertThat(consumer.errorReader().readLine()).isNull();
        } finally {
            consumer.destroyForcibly();
        }
    }

    @Test
    void aProducerThatIsInterruptedSaysWhereToGoOn() throws Exception {
        assertThat(run("topic", "create", "stop", "--partitions", "1").exitCode()).isZero();
        Process producer = new ProcessBuilder(program("produce", "stop")).start();
        try {
            producer.getOutputStream().write("one\ntwo\n".getBytes(StandardCharsets.UTF_8));
            producer.getOutputStream().flush();
            Awaitility.await().atMost(LIMIT).until(AtShellIT::bothAreIn);

            producer.toHandle().destroy(); // unlike Process.destroy, leaves its output open

            assertThat(producer.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
            assertThat(producer.errorReader().readLine())
                    .contains("interrupted", "records acknowledged: 2", "from line 3");
        } finally {
            producer.destroyForcibly();
        }
    }

    private static boolean bothAreIn() throws IOException {
        return run("consume", "stop", "--from", "earliest", "--until-end")
                .out()
                .equals("one\ntwo\n");
    }
}
