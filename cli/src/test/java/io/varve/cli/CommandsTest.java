// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import picocli.CommandLine;

/// What every command has, whatever it does: found by walking the tree of commands, so that a new
/// one cannot be forgotten.
class CommandsTest {
    private static List<CommandLine> all() {
        List<CommandLine> all = new ArrayList<>();
        collect(Main.commandLine(), all);
        return all;
    }

    private static void collect(CommandLine command, List<CommandLine> all) {
        all.add(command);
        command.getSubcommands().values().forEach(sub -> collect(sub, all));
    }

    private static Stream<CommandLine> leaves() {
        return all().stream()
                .filter(command -> command.getSubcommands().isEmpty())
                .filter(command -> !command.getCommandSpec().usageMessage().hidden());
    }

    /// All but the one that prints a program for a shell.
    private static Stream<CommandLine> leavesWithResults() {
        return leaves().filter(command -> !command.getCommandName().equals("completion"));
    }

    private static String[] words(CommandLine command, String... more) {
        String[] name = command.getCommandSpec().qualifiedName().split(" ");
        return Stream.concat(Arrays.stream(name).skip(1), Arrays.stream(more))
                .toArray(String[]::new);
    }

    @TestFactory
    Stream<DynamicTest> helpEndsWell() {
        return all().stream()
                .map(command ->
                        DynamicTest.dynamicTest(
                                command.getCommandSpec().qualifiedName(),
                                () -> {
                                    Run help = Run.of(words(command, "--help"));

                                    assertThat(help.exitCode()).isZero();
                                    assertThat(help.err()).isEmpty();
                                    assertThat(help.out())
                                            .contains(
                                                    "Usage: "
                                                            + command.getCommandSpec()
                                                                    .qualifiedName());
                                }));
    }

    /// Each can be copied from the help as it stands, and is right.
    @TestFactory
    Stream<DynamicTest> everyExampleIsALineOfTheHelpThatParses() {
        CommandLine varve = Main.commandLine();
        return all().stream()
                .map(command ->
                        DynamicTest.dynamicTest(
                                command.getCommandSpec().qualifiedName(),
                                () -> {
                                    List<String> examples = examples(command);

                                    assertThat(examples).isNotEmpty();
                                    assertThat(Run.of(words(command, "--help")).out().lines())
                                            .containsAll(examples);
                                    examples.forEach(example -> requireItParses(varve, example));
                                }));
    }

    @Test
    void everyCommandInTheRemedyOfAnAlertParses() throws IOException {
        List<String> commands =
                Pattern.compile("`(varve [^`]+)`")
                        .matcher(
                                Files.readString(
                                        Path.of("..", "deploy", "prometheus", "alerts.yml")))
                        .results()
                        .map(found -> found.group(1).replaceAll("\\b(ID|SHARD|MS)\\b", "1"))
                        .distinct()
                        .toList();
        CommandLine varve = Main.commandLine();

        assertThat(commands)
                .isNotEmpty()
                .allSatisfy(command ->
                        varve.parseArgs(command.substring("varve ".length()).split(" ", -1)));
    }

    private static List<String> examples(CommandLine command) {
        return Arrays.stream(command.getCommandSpec().usageMessage().footer())
                .filter(line -> line.startsWith("  "))
                .toList();
    }

    private static void requireItParses(CommandLine varve, String example) {
        List<String> ofVarve =
                Pattern.compile("varve [^|()]+")
                        .matcher(example)
                        .results()
                        .map(found -> found.group().strip())
                        .toList();
        assertThat(ofVarve).as(example).isNotEmpty();
        for (String part : ofVarve) {
            String[] words =
                    Pattern.compile("('[^']*'|\\S)+")
                            .matcher(part)
                            .results()
                            .map(word -> word.group().replace("'", ""))
                            .toArray(String[]::new);
            varve.parseArgs(Arrays.copyOfRange(words, 1, words.length));
        }
    }

    @TestFactory
    Stream<DynamicTest> anUnknownOptionIsOneLineThatNamesTheHelp() {
        return all().stream()
                .map(command ->
                        DynamicTest.dynamicTest(
                                command.getCommandSpec().qualifiedName(),
                                () -> {
                                    Run run = Run.of(words(command, "--no-such-option"));

                                    assertThat(run.exitCode()).isEqualTo(2);
                                    assertThat(run.out()).isEmpty();
                                    assertThat(run.err().lines()).hasSize(1);
                                    assertThat(run.err())
                                            .startsWith(
                                                    command.getCommandSpec().qualifiedName() + ": ")
                                            .contains(
                                                    "see "
                                                            + command.getCommandSpec()
                                                                    .qualifiedName()
                                                            + " --help");
                                }));
    }

    @TestFactory
    Stream<DynamicTest> everyCommandTakesTextAndJson() {
        return leavesWithResults()
                .map(command ->
                        DynamicTest.dynamicTest(
                                command.getCommandSpec().qualifiedName(),
                                () ->
                                        assertThat(
                                                        command.getCommandSpec()
                                                                .findOption("--output")
                                                                .completionCandidates())
                                                .containsExactly("text", "json")));
    }

    @TestFactory
    Stream<DynamicTest> everyCommandsJsonHasASchema() {
        return leavesWithResults()
                .map(command -> String.join("-", words(command)))
                .map(name ->
                        DynamicTest.dynamicTest(
                                name,
                                () ->
                                        assertThat(
                                                        Main.class.getResource(
                                                                "/schema/" + name + ".json"))
                                                .isNotNull()));
    }

    /// The demo needs an empty bucket, and makes its own key.
    @Test
    void everyCommandOnABucketTakesItsKey() {
        List<String> without =
                all().stream()
                        .map(CommandLine::getCommandSpec)
                        .filter(spec ->
                                spec.findOption("--bucket") != null
                                        && spec.findOption("--key-file") == null)
                        .map(spec -> spec.qualifiedName())
                        .toList();

        assertThat(without).containsExactly("varve demo");
    }

    @Test
    void noCommandAtAllIsWrongUse() {
        Run run = Run.of();

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err())
                .isEqualToIgnoringNewLines("varve: a command is missing; see varve --help");
    }

    @Test
    void aMisspeltCommandIsGuessed() {
        Run run = Run.of("tpoic", "list");

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err().lines()).hasSize(1);
        assertThat(run.err()).contains("did you mean").contains("topic");
    }
}
