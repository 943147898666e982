// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.shell.ThisProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// Programs of other projects. Maven fetches their jars once, into the folder that the scripts in
/// `clients/` use. Stateless.
public final class Jars {
    private Jars() {}

    /// A file of the source tree.
    public static Path source(String path) {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve("mvnw"))) {
            root = Objects.requireNonNull(root.getParent(), "not inside the source tree");
        }
        return root.resolve(path);
    }

    /// The class path of a pom's dependencies.
    ///
    /// @param name of their folder
    /// @param options for Maven
    public static synchronized String of(String pom, String name, String... options)
            throws IOException, InterruptedException {
        String home = System.getProperty("user.home") + "/.cache/varve-clients";
        Path folder = Path.of(System.getenv().getOrDefault("CLIENTS_HOME", home), name);
        List<String> command =
                new ArrayList<>(
                        List.of(
                                "bash",
                                "-ec",
                                "root=$0; . \"$root/clients/jars.sh\"; fetch_jars \"$@\""));
        command.addAll(List.of(source("").toString(), source(pom).toString(), folder.toString()));
        command.addAll(List.of(options));
        Process maven =
                new ProcessBuilder(command)
                        .directory(source("").toFile())
                        .redirectErrorStream(true)
                        .start();
        String said = new String(maven.getInputStream().readAllBytes(), UTF_8);
        assertThat(maven.waitFor()).as("fetching the jars of %s: %s", pom, said).isZero();
        return folder + "/*";
    }

    /// The command line of a JVM that starts quickly and stays small.
    public static List<String> java(String classPath, String... arguments) {
        List<String> command = ThisProgram.java("512m");
        command.addAll(
                List.of(
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:ReservedCodeCacheSize=128m",
                        "-Xms128m",
                        "-Dlog4j2.configurationFile="
                                + source("bench/kafka/conf/log4j2.properties"),
                        "-Dlog4j.configuration="
                                + source("clients/old-kafka/log4j.properties").toUri(),
                        "-cp",
                        classPath));
        command.addAll(List.of(arguments));
        return command;
    }
}
