// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.house;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.AllCommands;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Goal: pages, messages and help texts name only commands, options and sections that exist, and
/// the page of a task stays short. Method: their text is compared with picocli's model.
class ManualTest {
    private static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final CommandSpec VARVE = AllCommands.root();
    private static final int TASK_WORDS_MAX = 1_500;

    /// Pages for operators. Names in capitals are for developers.
    private static final Pattern OPERATORS_PAGE =
            Pattern.compile("README\\.md|docs/(reference/)?(?!faults|benchmarks)[a-z-]+\\.md");

    /// Pages that are looked up and not read, and so may be long.
    private static final Pattern REFERENCE =
            Pattern.compile("docs/(reference/.*|(api|configuration|kafka-api|metrics)\\.md)");

    private static final Pattern READ =
            Pattern.compile(
                    ".*\\.md|.*/src/main/.*\\.(java|jte)|(deploy|packaging)/.*\\.(ya?ml|txt|properties)");

    /// A command up to the end of its quotation or clause. After an option or one of these words,
    /// `varve` is the name of a user, a namespace or a service.
    private static final Pattern COMMAND =
            Pattern.compile(
                    "(?:bin/|(?<![\\w./=:-])(?<!(?: -[a-z]|--[a-z]{1,12}|namespace|install|exec|this) ))varve ((?:(?! -- |[,.:] )[^`|;#<>()\\n])+)");

    /// Labels inside formats, which are frozen, and a broker's name for itself.
    private static final Pattern NO_COMMAND =
            Pattern.compile("varve ((link |data )?key\\b.*|older objects |switch|broker )");

    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z0-9-]*+(?<!-)");
    private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```|`[^`\\n]+`");
    private static final Pattern LITERAL = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"");
    private static final Pattern PAGE = Pattern.compile("\\b(docs/[\\w/-]+\\.md)(?:#([\\w-]+))?");

    /// File name to its text. Of a Java file, only the string literals count.
    private static final Map<String, String> TEXTS = new TreeMap<>();

    @BeforeAll
    static void readTheTree() throws IOException {
        Files.walkFileTree(
                ROOT,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes any) {
                        return name(folder).matches("(.*/)?(target|\\.git|varve-data|src/test)")
                                ? FileVisitResult.SKIP_SUBTREE
                                : FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes any)
                            throws IOException {
                        String name = name(file);
                        if (READ.matcher(name).matches()) {
                            String text = Files.readString(file);
                            TEXTS.put(name, name.endsWith(".java") ? literals(text) : text);
                        }
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    @Test
    void everyNamedCommandExistsWithItsOptions() {
        List<String> wrong = new ArrayList<>();
        TEXTS.forEach((name, text) ->
                mistakes(name.endsWith(".md") ? String.join("\n", found(CODE, text)) : text)
                        .forEach(mistake -> wrong.add(name + ": " + mistake)));

        assertThat(TEXTS).containsKeys("README.md", "deploy/helm/varve/files/alerts.yml");
        assertThat(wrong).isEmpty();
    }

    @Test
    void aWrongCommandOrOptionIsNoticed() {
        assertThat(mistakes("its data is damaged, see varve bucket audit")).hasSize(1);
        assertThat(mistakes("run `varve restore`")).hasSize(1);
        assertThat(mistakes("bin/varve topic trim orders --everything")).hasSize(1);
        assertThat(mistakes("sudo -u varve varve topic trim orders --all # --no")).isEmpty();
    }

    /// An option without its command must belong to some command.
    @Test
    void everyOptionThatStandsAloneExists() {
        Set<String> known = new HashSet<>();
        collectOptions(VARVE, known);
        Pattern quoted = Pattern.compile("`--[^`\\n]+`");
        Pattern inSentence = Pattern.compile("(?m)^.*[a-z] --.*$");
        List<String> unknown = new ArrayList<>();

        TEXTS.forEach((name, text) -> {
            List<String> parts = List.of();
            if (OPERATORS_PAGE.matcher(name).matches()) {
                parts = found(quoted, text);
            } else if (name.endsWith(".java") && text.contains(" --")) {
                parts = found(inSentence, text);
            }
            found(OPTION, String.join("\n", parts)).stream()
                    .filter(option -> !known.contains(option))
                    .forEach(option -> unknown.add(name + ": " + option));
        });

        assertThat(unknown).isEmpty();
    }

    @Test
    void sectionsThatMessagesAndRulesNameExist() {
        List<String> dead = new ArrayList<>();
        TEXTS.forEach((name, text) -> {
            for (MatchResult link : PAGE.matcher(text).results().toList()) {
                String page = TEXTS.get(link.group(1));
                String section = link.group(2);
                if (!name.endsWith(".md")
                        && (page == null
                                || (section != null
                                        && !TidyTest.anchors(page).contains(section)))) {
                    dead.add(name + ": " + link.group());
                }
            }
        });

        assertThat(dead).isEmpty();
    }

    /// The bars of tables and the signs of lists are no words.
    @Test
    void thePageOfATaskIsShort() {
        Pattern word = Pattern.compile("\\S*\\w\\S*");
        List<String> tooLong = new ArrayList<>();
        TEXTS.forEach((name, text) -> {
            if (OPERATORS_PAGE.matcher(name).matches()
                    && !REFERENCE.matcher(name).matches()
                    && word.matcher(text).results().count() > TASK_WORDS_MAX) {
                tooLong.add(name);
            }
        });

        assertThat(tooLong).as("shorten them, or move details to docs/reference/").isEmpty();
    }

    private static List<String> mistakes(String text) {
        if (!text.contains("varve ")) {
            return List.of();
        }
        return COMMAND.matcher(text.replace("\\\n", " "))
                .results()
                .filter(command -> !exists(command.group(1)))
                .map(MatchResult::group)
                .filter(NO_COMMAND.asMatchPredicate().negate())
                .toList();
    }

    private static boolean exists(String arguments) {
        CommandSpec command = VARVE;
        for (String word : arguments.split("[ \"]+", -1)) {
            if (command.subcommands().isEmpty() || !word.matches("[a-z][a-z-]*")) {
                break;
            }
            CommandLine next = command.subcommands().get(word);
            if (next == null) {
                return false;
            }
            command = next.getCommandSpec();
        }
        return command.optionsMap().keySet().containsAll(found(OPTION, arguments));
    }

    private static void collectOptions(CommandSpec command, Set<String> options) {
        options.addAll(command.optionsMap().keySet());
        command.subcommands()
                .values()
                .forEach(each -> collectOptions(each.getCommandSpec(), options));
    }

    /// One literal on each line.
    private static String literals(String source) {
        StringBuilder text = new StringBuilder();
        source.lines()
                .filter(line -> line.contains("\"") && !line.strip().startsWith("//"))
                .flatMap(line -> LITERAL.matcher(line).results())
                .forEach(
                        literal -> text.append(literal.group(1).replace("\\n", "\n")).append('\n'));
        return text.toString();
    }

    private static List<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(MatchResult::group).toList();
    }

    private static String name(Path file) {
        return ROOT.relativize(file).toString();
    }
}
