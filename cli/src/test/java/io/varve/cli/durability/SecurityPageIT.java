// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.cli.Run;
import io.varve.cli.shell.ThisProgram;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: "From nothing to a safe cluster" in docs/security.md works as written. Method: its blocks
/// run in a shell at a terminal, a folder for each machine, and the test types what they ask for.
/// Only addresses, paths and the broker's account are replaced, and `sudo` changes no user.
@Tag("long")
class SecurityPageIT {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w+\\n(.*?)^```");
    private static final Pattern ADDRESS = Pattern.compile("10\\.0\\.0\\.\\d(:\\d+)?");
    private static final Pattern QUESTION =
            Pattern.compile("password of (\\w+): |once more: |go on\\? \\[y/N] ");
    private static final Duration LIMIT = Duration.ofMinutes(6);
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    @TempDir Path folder;

    private final Map<String, String> addresses = new HashMap<>();
    private final List<Process> processes = new ArrayList<>();
    private final StringBuilder exports = new StringBuilder();

    @AfterEach
    void stop() {
        for (Process process : processes) {
            process.descendants().toList().forEach(ProcessHandle::destroyForcibly);
            Program.kill(process);
        }
    }

    @Test
    void thePageLeadsToAClusterWithLoginsRightsAndAnEncryptedBucket() throws Exception {
        Assumptions.assumeTrue(
                System.getProperty("os.name").equals("Linux"),
                "the terminal is made by script of util-linux");
        Deque<String> blocks = blocks();
        installCommands();

        var _ = atTerminal(0, blocks.removeFirst());
        String file = blocks.removeFirst();
        String install = blocks.removeFirst();
        String start = blocks.removeFirst();
        for (int id : BROKERS) {
            Folders.copyAll(
                    machine(0).resolve("varve-certs/broker-" + id),
                    machine(id).resolve("broker-" + id));
            Files.copy(machine(0).resolve("first-users"), machine(id).resolve("first-users"));
            Files.copy(machine(0).resolve("bucket.key"), machine(id).resolve("bucket.key"));
            Files.writeString(machine(id).resolve("varve.properties"), local(id, file));
            assertThat(atTerminal(id, install)).doesNotContain("can read");
        }
        for (int id : BROKERS) {
            var _ =
                    start(
                            id,
                            List.of("bash", "-ec", local(id, start)),
                            folder.resolve("broker-" + id + ".log"));
        }
        var _ = atTerminal(0, blocks.removeFirst());
        assertThat(atTerminal(0, blocks.removeFirst()))
                .contains("first order")
                .doesNotContain("secret");
        String removal = blocks.removeFirst();
        for (int id : BROKERS) {
            var _ = atTerminal(id, removal);
        }

        aClientHasItsRightsAndNoOthers(blocks.removeFirst());
        assertThat(blocks).as("blocks that were not run").isEmpty();
        assertThat(Run.of("topic", "list", "--bootstrap", local(0, "10.0.0.1:9092")).err())
                .contains("wants TLS");
        assertThat(Run.of("audit", "--bucket", bucket()).err()).contains("encrypted");
        assertThat(Folders.files(folder.resolve("bucket"), ".*/encrypted/.*"))
                .hasSizeGreaterThan(3);
        for (Path object : Folders.files(folder.resolve("bucket"), ".*")) {
            try {
                assertThat(Files.readString(object, StandardCharsets.ISO_8859_1))
                        .as("%s", object)
                        .doesNotContain("first order", "alice");
            } catch (NoSuchFileException _) {
                // The brokers still run, and have replaced it.
            }
        }
    }

    private void aClientHasItsRightsAndNoOthers(String block) throws Exception {
        Properties properties = new Properties();
        properties.load(
                new StringReader(
                        local(0, block)
                                .replace("...", "alice's secret")
                                .replace(
                                        "varve-certs",
                                        machine(0).resolve("varve-certs").toString())));
        try (Admin alice = Admin.create(properties)) {
            assertThat(alice.listTopics().names().get()).containsExactly("orders");
            assertThatThrownBy(() -> alice.deleteTopics(List.of("orders")).all().get())
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    private static Deque<String> blocks() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "security.md"));
        int start = page.indexOf("## From nothing to a safe cluster");
        return BLOCK.matcher(page.substring(start, page.indexOf("\n## ", start)))
                .results()
                .map(block -> block.group(1))
                .collect(Collectors.toCollection(ArrayDeque::new));
    }

    private void installCommands() throws IOException {
        Path bin = Files.createDirectories(folder.resolve("bin"));
        String program =
                Program.command().stream()
                        .filter(word -> !word.contains(ThisProgram.WITHOUT_PROFILE))
                        .map(word -> "'" + word + "'")
                        .collect(Collectors.joining(" "));
        Map<String, String> commands =
                Map.of(
                        "varve",
                        "exec " + program + " \"$@\"",
                        "sudo",
                        "[ \"$1\" != -u ] || shift 2\nexec \"$@\"");
        for (Map.Entry<String, String> command : commands.entrySet()) {
            Files.setPosixFilePermissions(
                    Files.writeString(
                            bin.resolve(command.getKey()),
                            "#!/bin/sh\n" + command.getValue() + "\n"),
                    PosixFilePermissions.fromString("rwx------"));
        }
        Files.createDirectories(folder.resolve("bucket"));
    }

    /// @param id of a broker; 0 for the operator's machine
    private Path machine(int id) throws IOException {
        return Files.createDirectories(folder.resolve("machine-" + id));
    }

    private String bucket() {
        return "file://" + folder.resolve("bucket");
    }

    /// The page's text for one machine. The page shows the first broker's.
    private String local(int id, String text) throws IOException {
        String own =
                id == 0
                        ? text
                        : text.replace("node.id=1", "node.id=" + id)
                                .replace("broker-1", "broker-" + id)
                                .replaceAll("(?<!@)10\\.0\\.0\\.1", "10.0.0." + id);
        for (String address : ADDRESS.matcher(own).results().map(MatchResult::group).toList()) {
            addresses.putIfAbsent(
                    address, "127.0.0.1" + (address.contains(":") ? ":" + Program.freePort() : ""));
        }
        return ADDRESS.matcher(own)
                .replaceAll(found -> addresses.get(found.group()))
                .replace("s3://my-bucket/prod?region=eu-central-1", bucket())
                .replace("/etc/varve", machine(id) + "/etc/varve")
                .replace("/var/lib/varve", machine(id) + "/var/lib/varve")
                .replace("-o varve", "-o \"$(id -u)\"");
    }

    private Process start(int id, List<String> command, Path log) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(machine(id).toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile());
        builder.environment().clear();
        builder.environment()
                .putAll(
                        Map.of(
                                "PATH",
                                folder.resolve("bin") + ":" + System.getenv("PATH"),
                                "HOME",
                                machine(id).toString(),
                                "SHELL",
                                "/bin/sh",
                                "LC_ALL",
                                "C.UTF-8"));
        processes.add(builder.start());
        return processes.getLast();
    }

    /// Runs a block to its end, and answers its questions.
    ///
    /// @return what the terminal has shown
    private String atTerminal(int id, String block) throws Exception {
        String commands = local(id, block);
        Path script =
                Files.writeString(
                        Files.createTempFile(folder, "block-", ".sh"),
                        (id == 0 ? exports : "") + commands);
        commands.lines()
                .filter(line -> line.startsWith("export "))
                .forEach(line -> exports.append(line).append('\n'));
        Path screen = Files.createTempFile(folder, "screen-", ".txt");
        Process shell =
                start(
                        id,
                        List.of("script", "-qefc", "bash -eo pipefail " + script, "/dev/null"),
                        screen);
        List<String> typed = new ArrayList<>();
        try {
            await().pollInSameThread()
                    .atMost(LIMIT)
                    .until(() -> {
                        answer(shell, shown(screen), typed);
                        return !shell.isAlive();
                    });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError("not ended: " + commands + shown(screen), e);
        }
        assertThat(shell.exitValue()).as("%s%s", commands, shown(screen)).isZero();
        return shown(screen);
    }

    private static String shown(Path screen) throws IOException {
        return new String(Files.readAllBytes(screen), UTF_8);
    }

    private static void answer(Process shell, String screen, List<String> typed)
            throws IOException {
        for (MatchResult question :
                QUESTION.matcher(screen).results().skip(typed.size()).toList()) {
            typed.add(
                    question.group(1) != null
                            ? question.group(1) + "'s secret"
                            : question.group().startsWith("once") ? typed.getLast() : "y");
            shell.getOutputStream().write((typed.getLast() + "\n").getBytes(UTF_8));
            shell.getOutputStream().flush();
        }
    }
}
