// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.house;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Which long tests `.ci/features` chooses, in this repository and in a small one.
class FeatureRulesTest {
    private static final Path REPOSITORY = Path.of("..");
    private static final String LINK = "broker/src/main/java/io/varve/broker/link/Link.java";
    private static final String MOUNT = "broker/src/main/java/io/varve/broker/mount/Mount.java";
    private static final String LONG = "@Tag(\"long\")\n";

    @TempDir Path small;

    private record Outcome(boolean passed, String output) {}

    @BeforeEach
    void twoFeatures() throws IOException {
        write(LINK, "one");
        write(MOUNT, "one");
        write("cli/src/test/java/LinkIT.java", LONG + "class LinkIT {}");
        write(
                ".ci/features.ini",
                """
                [links]
                paths = broker:link
                tests = LinkIT
                [mounts]
                paths = broker:mount
                commands = test ! -e broken
                """);
        Files.copy(
                REPOSITORY.resolve(".ci/features"),
                small.resolve(".ci/features"),
                StandardCopyOption.COPY_ATTRIBUTES);
        mavenReports("");
    }

    @Test
    void everyLongTestAndEveryFolderOfThisRepositoryHasARule() throws Exception {
        assertThat(features(REPOSITORY, "check")).isEqualTo(new Outcome(true, ""));
    }

    @Test
    void aChangeMakesOnlyTheTestsOfItsFeatureDue() throws Exception {
        assertThat(features(small, "run").passed()).isTrue();
        assertThat(features(small, "list").output()).startsWith("Due: 0 of 2");

        write(LINK, "two");

        assertThat(features(small, "list").output()).startsWith("LinkIT (links)\nDue: 1 of 2");
    }

    @Test
    void theGateFailsForADueTestThatFailsOrWouldTakeTooLong() throws Exception {
        assertThat(features(small, "run").passed()).isTrue();
        write("broken", "");
        assertThat(features(small, "gate").passed()).isTrue();
        write(MOUNT, "two");
        assertThat(features(small, "gate").output()).contains("FAILED: test ! -e broken");

        write(LINK, "two");
        Outcome tooLong = features(small, "list", "10");

        assertThat(tooLong.passed()).isFalse();
        assertThat(tooLong.output()).contains("run .ci/long changed");
    }

    @Test
    void aTestThatFailsOrIsSkippedOrDoesNotRunStaysDue() throws Exception {
        for (String result : List.of("<failure/>", "<error/>", "<skipped/>")) {
            mavenReports(result);
            assertThat(features(small, "run").output()).as(result).contains("FAILED: LinkIT");
        }
        write("mvnw", "#!/bin/sh\n");

        assertThat(features(small, "run").passed()).isFalse();
        assertThat(features(small, "list").output()).startsWith("LinkIT (links)\nDue: 1 of 2");
    }

    @Test
    void aLongTestWithoutARuleIsRefusedUnlessEachRunHasIt() throws Exception {
        write("cli/src/test/java/NewIT.java", LONG + "@Tag(\"every-run\")\nclass NewIT {}");
        assertThat(features(small, "check").passed()).isTrue();

        write("cli/src/test/java/NewIT.java", "class NewIT {\n    " + LONG + "void slow() {}}");

        assertThat(features(small, "check").output())
                .contains("FAILED: no rule chooses the long test", "NewIT.java");
    }

    @Test
    void aFolderWithoutARuleIsRefused() throws Exception {
        write("broker/src/main/java/io/varve/broker/fresh/Fresh.java", "");

        assertThat(features(small, "check").output())
                .contains("FAILED: no rule has the folder", "broker/fresh");
    }

    /// Puts a script in Maven's place that only writes the report of a test of one minute.
    private void mavenReports(String result) throws IOException {
        write(
                "mvnw",
                """
                #!/bin/sh
                mkdir -p cli/target/failsafe-reports
                echo '<s><testcase classname="a.LinkIT" time="60">%s</testcase></s>' \
                >cli/target/failsafe-reports/TEST-a.LinkIT.xml
                """
                        .formatted(result));
        assertThat(small.resolve("mvnw").toFile().setExecutable(true)).isTrue();
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(small.resolve(name).getParent());
        Files.writeString(small.resolve(name), text);
    }

    private static Outcome features(Path root, String... arguments) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("python3", root.resolve(".ci/features").toString()));
        command.addAll(List.of(arguments));
        Process script = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(script.getInputStream().readAllBytes(), UTF_8);
        return new Outcome(script.waitFor() == 0, output);
    }
}
