// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.house;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.durability.ProcessTimeout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which failures `.ci/timed-out` lets run again.
class SecondTryTest {
    private static final String LATE = ProcessTimeout.class.getName();
    private static final String PROCESS_TESTS =
            "[ERROR] Failed to execute goal org.apache.maven.plugins:maven-failsafe-plugin:3.6.1:verify (default) on project varve-cli: There are test failures.\n";
    private static final String UNIT_TESTS =
            "[ERROR] Failed to execute goal org.apache.maven.plugins:maven-surefire-plugin:3.6.1:test (default-test) on project varve-broker: There are test failures.\n";

    @TempDir Path folder;

    /// @param failures the exception of each test that failed
    private Optional<String> again(String log, String... failures) throws Exception {
        StringBuilder report =
                new StringBuilder("  <testcase name=\"fine\" classname=\"a.SomeIT\"/>\n");
        for (int i = 0; i < failures.length; i++) {
            report.append("  <testcase name=\"test" + i + "(String)[1]\" classname=\"a.SomeIT\">\n")
                    .append("    <failure message=\"text\" type=\"" + failures[i] + "\">\n");
        }
        Files.writeString(folder.resolve("TEST-a.SomeIT.xml"), report);
        Path logFile = Files.writeString(folder.resolve("log"), log);
        Process script =
                new ProcessBuilder("../.ci/timed-out", logFile.toString(), folder.toString())
                        .start();
        String tests = new String(script.getInputStream().readAllBytes(), UTF_8).strip();
        return script.waitFor() == 0 ? Optional.of(tests) : Optional.empty();
    }

    @Test
    void aTestWhoseProcessWasLateRunsAgain() throws Exception {
        assertThat(again(PROCESS_TESTS, LATE, LATE)).hasValue("a.SomeIT#test0,a.SomeIT#test1");
    }

    @Test
    void nothingRunsAgainAfterAnyOtherFailure() throws Exception {
        assertThat(again(PROCESS_TESTS, LATE, "java.lang.AssertionError")).isEmpty();
        assertThat(again(PROCESS_TESTS, "org.awaitility.core.ConditionTimeoutException")).isEmpty();
        assertThat(again(UNIT_TESTS + PROCESS_TESTS, LATE)).isEmpty();
        assertThat(again(PROCESS_TESTS + "[ERROR] The forked VM terminated\n", LATE)).isEmpty();
        assertThat(again(PROCESS_TESTS)).isEmpty();
        assertThat(again("", LATE)).isEmpty();
    }

    @Test
    void threeLateProcessesAreAFailure() throws Exception {
        assertThat(again(PROCESS_TESTS, LATE, LATE, LATE)).isEmpty();
    }
}
