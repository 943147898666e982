// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rehearsal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.sun.management.OperatingSystemMXBean;
import io.varve.broker.config.RehearsalConfig;
import io.varve.broker.feature.rehearsal.RehearsalSchedule.Outcome;
import io.varve.broker.service.OwnProgram;
import io.varve.manifest.whole.Json;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs `varve recover rehearse` beside this broker: as a process of its own, at a low priority,
/// and only where there is memory for both. It ends when this process does, however that ends.
/// Thread-safe.
final class RehearsalProcess {
    private static final Logger LOG = LoggerFactory.getLogger(RehearsalProcess.class);
    private static final long MIB = 1 << 20;

    /// What a JVM takes beside one and a half times its heap; docs/reference/memory.md has the
    /// broker's.
    private static final long BROKER_OWN_BYTES = 320 * MIB;

    private static final long REHEARSAL_OWN_BYTES = 256 * MIB;

    /// It needs some seconds to remove its scratch space.
    private static final long STOP_LIMIT_S = 20;

    private static final int OUTPUT_BYTES_MAX = 1 << 20;
    private static final int LAST_WORDS_MAX = 2_000;

    /// They may name agents, ports, a collector and a heap, all meant for the broker.
    private static final Set<String> JVM_VARIABLES =
            Set.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

    /// The JVM's options that tell how the bucket is reached: trust, proxies, credentials.
    private static final Pattern NETWORK_OPTION =
            Pattern.compile("-D(javax?\\.net|https?|aws|jdk\\.tls)\\.[^']*");

    private final RehearsalConfig config;
    private final Optional<OwnProgram> program;
    private final Path folder;
    private final Memory memory;

    /// @param totalBytes of the container, or else of the machine
    record Memory(long totalBytes, long brokerHeapBytes) {
        static Memory ofThisProcess() {
            return new Memory(
                    ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                            .getTotalMemorySize(),
                    Runtime.getRuntime().maxMemory());
        }
    }

    RehearsalProcess(
            RehearsalConfig config, Optional<OwnProgram> program, Path folder, Memory memory) {
        this.config = config;
        this.program = program;
        this.folder = folder;
        this.memory = memory;
    }

    /// Why it cannot be started here; empty when it can.
    Optional<String> obstacle() {
        long broker = memory.brokerHeapBytes() / 2 * 3 + BROKER_OWN_BYTES;
        long rehearsal = config.heapBytes() / 2 * 3 + REHEARSAL_OWN_BYTES;
        if (broker + rehearsal > memory.totalBytes()) {
            return Optional.of(
                    "there is no memory for it beside the broker: totalMiB="
                            + memory.totalBytes() / MIB
                            + ", brokerMiB="
                            + broker / MIB
                            + ", rehearsalMiB="
                            + rehearsal / MIB
                            + "; give the container more memory and keep the broker's heap with -Xmx in VARVE_JVM_OPTS, or run `varve recover rehearse` elsewhere");
        }
        return program.isEmpty()
                ? Optional.of("this broker was not started by `varve`")
                : Optional.empty();
    }

    /// Completing the answer ends the process.
    CompletableFuture<Outcome> start() {
        Optional<String> obstacle = obstacle();
        if (obstacle.isPresent()) {
            return CompletableFuture.completedFuture(Outcome.without(obstacle.get()));
        }
        Path out = folder.resolve("rehearsal.json");
        Path err = log();
        Process process;
        try {
            Files.createDirectories(folder);
            // An earlier process may still write to its files.
            Files.deleteIfExists(out);
            Files.deleteIfExists(err);
            process = builder().redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        } catch (IOException e) {
            return CompletableFuture.completedFuture(
                    Outcome.without("cannot start it: " + e.getMessage()));
        }
        offerToOomKiller(process);
        CompletableFuture<Outcome> outcome =
                process.onExit().thenApply(ended -> outcome(ended.exitValue(), out, err));
        var _ = outcome.whenComplete((_, _) -> stop(process));
        return outcome;
    }

    private Path log() {
        return folder.resolve("rehearsal.log");
    }

    /// The last line that the newest process has printed about its progress; empty before the
    /// first.
    String lastStep() {
        return text(log())
                .lines()
                .filter(line -> !line.isBlank() && !line.startsWith("Picked up "))
                .reduce("", (_, last) -> last);
    }

    private ProcessBuilder builder() {
        List<String> command =
                new ArrayList<>(program.orElseThrow().command(config.heapBytes() / MIB + "m"));
        command.addAll(
                1,
                List.of(
                        "-XX:+ExitOnOutOfMemoryError",
                        "-XX:ActiveProcessorCount=2",
                        "-Djdk.nio.maxCachedBufferSize=1048576",
                        "-Djava.io.tmpdir=" + System.getProperty("java.io.tmpdir")));
        command.addAll(
                List.of(
                        "recover",
                        "rehearse",
                        "--attached",
                        "--output=json",
                        "--bucket=" + config.bucketUrl(),
                        "--scratch=" + folder));
        Stream.of("/usr/bin/nice", "/bin/nice")
                .filter(nice -> Files.isExecutable(Path.of(nice)))
                .findFirst()
                .ifPresent(command::addFirst);
        ProcessBuilder builder = new ProcessBuilder(command);
        Map<String, String> environment = builder.environment();
        environment
                .keySet()
                .removeIf(name -> name.startsWith("VARVE_") || JVM_VARIABLES.contains(name));
        environment.putAll(config.bucketVariables());
        environment.putIfAbsent("MALLOC_ARENA_MAX", "2");
        // Not on the command line, where every user could read a password.
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(NETWORK_OPTION.asMatchPredicate())
                .forEach(option ->
                        environment.merge(
                                "JAVA_TOOL_OPTIONS",
                                "'" + option + "'",
                                (all, more) -> all + " " + more));
        return builder;
    }

    /// If memory runs out all the same, Linux ends the rehearsal first.
    private static void offerToOomKiller(Process process) {
        try {
            Files.writeString(
                    Path.of("/proc", Long.toString(process.pid()), "oom_score_adj"),
                    "1000",
                    StandardOpenOption.WRITE);
        } catch (IOException e) {
            LOG.debug(
                    "the rehearsal is not the first to be ended for want of memory: error={}",
                    e.toString());
        }
    }

    private static void stop(Process process) {
        process.destroy();
        var _ =
                process.onExit()
                        .orTimeout(STOP_LIMIT_S, TimeUnit.SECONDS)
                        .exceptionally(_ -> process.destroyForcibly());
    }

    private static Outcome outcome(int exitCode, Path out, Path err) {
        String printed = text(out);
        try {
            JsonNode report = Json.LENIENT.readTree(printed);
            if (report.has("verdict")) {
                return new Outcome(
                        exitCode == 0 && report.get("verdict").asText().equals("passed"),
                        largestMs(List.of(report.at("/rpo/seconds"))),
                        largestMs(report.path("rto")),
                        report.toString());
            }
        } catch (JsonProcessingException _) {
            // The JVM says there that it ran out of heap.
        }
        String words =
                (text(err) + printed).replaceAll("(?m)^Picked up JAVA_TOOL_OPTIONS.*$", "").strip();
        return Outcome.without(
                "it gave no verdict: exitCode="
                        + exitCode
                        + ", output="
                        + words.substring(Math.max(0, words.length() - LAST_WORDS_MAX)));
    }

    private static OptionalLong largestMs(Iterable<JsonNode> seconds) {
        return StreamSupport.stream(seconds.spliterator(), false)
                .filter(JsonNode::isNumber)
                .mapToLong(each -> Math.round(each.asDouble() * 1e3))
                .max();
    }

    private static String text(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(OUTPUT_BYTES_MAX), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
