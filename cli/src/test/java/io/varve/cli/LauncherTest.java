// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The collector and the heap that `bin/varve` gives the JVM, as the JVM itself reports them.
class LauncherTest {
    private static final long MIB = 1 << 20;

    @TempDir Path folder;

    /// The JVM prints its flags and ends before it opens the program.
    private Map<String, String> flags(String variable, String options, String... command)
            throws Exception {
        Path script = Files.createDirectories(folder.resolve("bin")).resolve("varve");
        Files.copy(Path.of("../bin/varve"), script, StandardCopyOption.REPLACE_EXISTING);
        Files.write(folder.resolve("varve.jar"), new byte[0]);
        ProcessBuilder builder =
                new ProcessBuilder(
                                Stream.concat(
                                                Stream.of("sh", script.toString()),
                                                Stream.of(command))
                                        .toList())
                        .redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        environment.put("VARVE_JAVA_HOME", System.getProperty("java.home"));
        environment.put("XDG_CACHE_HOME", folder.toString());
        environment.put("VARVE_JVM_OPTS", "-XX:+PrintFlagsFinal -version");
        environment.merge(variable, options, (ours, theirs) -> theirs + " " + ours);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return Pattern.compile("(\\w+) += (\\S+)")
                .matcher(output)
                .results()
                .collect(
                        Collectors.toMap(
                                flag -> flag.group(1), flag -> flag.group(2), (first, _) -> first));
    }

    @ParameterizedTest
    @CsvSource({
        "VARVE_JVM_OPTS, topic",
        "VARVE_JVM_OPTS, server",
        "JAVA_TOOL_OPTIONS, produce",
        "JDK_JAVA_OPTIONS, dev"
    })
    void theCollectorOfTheUserWins(String variable, String command) throws Exception {
        assertThat(flags(variable, "-XX:+UseParallelGC", command))
                .containsEntry("UseParallelGC", "true");
    }

    @Test
    void aBrokerInlinesLittleUnlessItIsToldOtherwise() throws Exception {
        assertThat(flags("VARVE_JVM_OPTS", "-XX:MaxInlineLevel=15", "server", "start"))
                .containsEntry("FreqInlineSize", "150")
                .containsEntry("MaxInlineLevel", "15");
    }

    @Test
    void aBrokerWithOneProcessorGetsG1() throws Exception {
        assertThat(flags("VARVE_JVM_OPTS", "-XX:ActiveProcessorCount=1", "server", "start"))
                .containsEntry("UseG1GC", "true");
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:MaxRAM=512m, 128",
        "-XX:MaxRAM=1g, 460",
        "-XX:MaxRAM=4g, 2048",
        "-XX:MaxRAM=16g, 4096",
        "-XX:MaxRAM=1g -Xmx300m, 300"
    })
    void theHeapFollowsTheMemoryUnlessItIsGiven(String options, long heapMib) throws Exception {
        long heap =
                Long.parseLong(
                        flags("VARVE_JVM_OPTS", options, "server", "start").get("MaxHeapSize"));

        assertThat(heap / MIB).isBetween(heapMib, heapMib + 4);
    }
}
