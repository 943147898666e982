// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// A worker of `clients/workers/run`, as a process. It writes into `NAME.log` in its folder.
final class OutsideWorker {
    static final List<String> NAMES = List.of("streams", "librdkafka", "franz-go");

    private static final String SCRIPT =
            Path.of("../clients/workers/run").toAbsolutePath().normalize().toString();

    private OutsideWorker() {}

    static void install(String name, Path folder) throws IOException, InterruptedException {
        Process install = start(folder, name, List.of(SCRIPT, name));
        try {
            assertThat(install.waitFor(10, TimeUnit.MINUTES) && install.exitValue() == 0)
                    .as("%s is installed: %s", name, Files.readString(log(folder, name)))
                    .isTrue();
        } finally {
            install.destroyForcibly();
        }
    }

    /// Returns when the thread is interrupted, and fails if the worker ends before.
    static void work(String name, Path folder, String bootstrap) throws IOException {
        Process worker = start(folder, name, List.of(SCRIPT, name, bootstrap));
        try {
            int status = worker.waitFor();
            throw new AssertionError(
                    name + " ended with " + status + ": " + Files.readString(log(folder, name)));
        } catch (InterruptedException _) {
            worker.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    private static Process start(Path folder, String name, List<String> command)
            throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(Redirect.appendTo(log(folder, name).toFile()));
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return builder.start();
    }

    private static Path log(Path folder, String name) {
        return folder.resolve(name + ".log");
    }
}
