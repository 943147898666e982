// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What every file of the tree looks like. Each failure names the file and the line.
class TidyTest {
    private static final String SPDX = "// SPDX-License-Identifier: Apache-2.0";
    private static final Path ROOT = root();

    /// A longer file gets a second look: it is split where its second job begins, or it has only
    /// one job and stands in [#LONG_WITH_ONE_JOB].
    private static final int LINES_WITHOUT_A_LOOK = 600;

    /// File name to its one job.
    private static final Map<String, String> LONG_WITH_ONE_JOB =
            Map.of(
                    "BrokerKeys.java",
                    "is the table of all keys of a broker",
                    "ShardWriter.java",
                    "is the one thread that owns what a shard's leader assumes",
                    "ShardWriterTest.java",
                    "says what that thread does",
                    "ColdReaderTest.java",
                    "says what a read from the bucket gives",
                    "GroupCoordinatorHostTest.java",
                    "says what the coordinator knows after each kind of load",
                    "MemoryCluster.java",
                    "is all that the handlers of requests see of a broker, in memory");

    /// A link to a file, a heading, or both; links to the Web have a colon.
    private static final Pattern LINK = Pattern.compile("\\]\\(([^)#:\\s]*)(?:#([^)\\s]*))?\\)");

    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern FENCE = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern QUOTED = Pattern.compile("`([^`\\n]+)`");

    /// A word with a slash in it, such as `bench/cluster.sh`.
    private static final Pattern PATH = Pattern.compile("\\w[\\w.-]*(?:/[\\w.-]+)+");

    /// A Java name of two words or more, such as `ShardLog`.
    private static final Pattern TYPE = Pattern.compile("(?<![\\w:+-])(?:[A-Z][a-z0-9]+){2,}\\b");

    /// One of Kafka's scripts, with or without its ending.
    private static final Pattern KAFKA_SCRIPT =
            Pattern.compile(
                    "\\bkafka-([a-z-]+\\.sh|acls|configs|topics|reassign|leader-election|delegation-tokens|delete-records|log-dirs|get-offsets|features|transactions|metadata-quorum|client-metrics|console-|(consumer|share|streams)-groups|cluster [a-z]+-?[a-z]* --)");

    private static Path root() {
        Path here = Path.of("").toAbsolutePath();
        while (!Files.exists(here.resolve("mvnw"))) {
            here = here.getParent();
        }
        return here;
    }

    @Test
    void everySourceFileNamesItsLicence() throws IOException {
        assertThat(sources())
                .allSatisfy(
                        file -> assertThat(lines(file).getFirst()).as(name(file)).isEqualTo(SPDX));
    }

    @Test
    void longFilesHaveOneJob() throws IOException {
        List<String> toLookAt = new ArrayList<>();
        for (Path file : sources()) {
            if (lines(file).size() > LINES_WITHOUT_A_LOOK
                    && !LONG_WITH_ONE_JOB.containsKey(String.valueOf(file.getFileName()))) {
                toLookAt.add(name(file));
            }
        }
        assertThat(toLookAt)
                .as("split them where their second job begins, or list them in LONG_WITH_ONE_JOB")
                .isEmpty();
    }

    @Test
    void noTestIsDisabled() throws IOException {
        assertThat(found("@" + "Disabled")).isEmpty();
    }

    @Test
    void nothingIsLeftForLaterWithoutAnIssue() throws IOException {
        assertThat(found("\\b(TO" + "DO|FIX" + "ME|XX" + "X|HA" + "CK)\\b(?!\\(#\\d+\\))"))
                .isEmpty();
    }

    @Test
    void noTestSleeps() throws IOException {
        assertThat(
                        found("Thread\\." + "sleep\\(").stream()
                                .filter(hit -> hit.contains("/src/test/")))
                .isEmpty();
    }

    @Test
    void everyPackageSaysWhatItIsFor() throws IOException {
        List<String> silent =
                sources().stream()
                        .filter(file -> name(file).contains("/src/main/"))
                        .map(Path::getParent)
                        .distinct()
                        .filter(folder -> !Files.exists(folder.resolve("package-info.java")))
                        .map(TidyTest::name)
                        .toList();
        assertThat(silent).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker", "cli"})
    void aModulesReadmeNamesEveryPackage(String module) throws IOException {
        Path packages = ROOT.resolve(module + "/src/main/java/io/varve/" + module);
        List<String> named =
                lines(ROOT.resolve(module + "/README.md")).stream()
                        .filter(line -> line.startsWith("| `"))
                        .flatMap(row -> quoted(row.substring(0, row.indexOf('|', 1))).stream())
                        .toList();

        try (Stream<Path> folders = Files.list(packages)) {
            assertThat(named)
                    .as("first column of the table in %s/README.md", module)
                    .containsAll(
                            folders.filter(folder ->
                                            Files.exists(folder.resolve("package-info.java")))
                                    .map(folder -> String.valueOf(folder.getFileName()))
                                    .toList());
        }
    }

    @Test
    void linksInDocumentsLeadToFilesAndHeadings() throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path document : files(".md")) {
            Matcher links = LINK.matcher(Files.readString(document));
            while (links.find()) {
                Path target =
                        links.group(1).isEmpty()
                                ? document
                                : document.resolveSibling(links.group(1)).normalize();
                String heading = links.group(2);
                if (!Files.exists(target)
                        || (heading != null
                                && !anchors(Files.readString(target)).contains(heading))) {
                    dead.add(name(document) + ": " + links.group());
                }
            }
        }
        assertThat(dead).isEmpty();
    }

    /// A path counts when it begins with a folder of the tree's root, or ends like a document or a
    /// source file. Build output is not there before a build.
    @Test
    void filesThatDocumentsNameExist() throws IOException {
        List<String> gone = new ArrayList<>();
        for (Path document : files(".md")) {
            for (String code : code(Files.readString(document))) {
                Matcher paths = PATH.matcher(code);
                while (paths.find()) {
                    String path = paths.group();
                    boolean ours =
                            Files.isDirectory(ROOT.resolve(path.substring(0, path.indexOf('/'))))
                                    || path.matches(".*\\.(md|java)");
                    if (ours
                            && startsWord(code, paths.start())
                            && !("/" + path + "/").contains("/target/")
                            && !Files.exists(ROOT.resolve(path))
                            && !Files.exists(document.resolveSibling(path))) {
                        gone.add(name(document) + ": " + path);
                    }
                }
            }
        }
        assertThat(gone).isEmpty();
    }

    @Test
    void documentsThatSourcesNameExist() throws IOException {
        Pattern page = Pattern.compile("\\bdocs/[\\w/-]+\\.md\\b");
        List<String> gone = new ArrayList<>();
        for (Path source : sources()) {
            page.matcher(Files.readString(source))
                    .results()
                    .map(MatchResult::group)
                    .filter(name -> !Files.exists(ROOT.resolve(name)))
                    .forEach(name -> gone.add(name(source) + ": " + name));
        }
        assertThat(gone).isEmpty();
    }

    /// Types of libraries count as well, where the sources use them. The page of all configuration
    /// keys is made from the code, and has Kafka's own words.
    @Test
    void classesThatDocumentsNameOccurInTheSources() throws IOException {
        Set<String> known = new HashSet<>();
        for (Path file : sources()) {
            TYPE.matcher(Files.readString(file)).results().forEach(type -> known.add(type.group()));
        }
        List<String> unknown = new ArrayList<>();
        for (Path document : files(".md")) {
            if (name(document).equals("docs/configuration.md")) {
                continue;
            }
            for (String code : quoted(Files.readString(document))) {
                TYPE.matcher(code)
                        .results()
                        .map(MatchResult::group)
                        .filter(type -> !known.contains(type))
                        .forEach(type -> unknown.add(name(document) + ": " + type));
            }
        }
        assertThat(unknown).isEmpty();
    }

    /// A sentence may say that a script works "too". No command to copy and no message may name
    /// one. Decisions and the pages about tests may: Kafka's tools are tested.
    @Test
    void noPageAndNoMessageNeedsKafkasScripts() throws IOException {
        List<String> needs = new ArrayList<>();
        for (Path file : files("")) {
            String name = name(file);
            Stream<String> parts = Stream.empty();
            if (name.matches(
                    "(README|docs/(?!TESTING)(reference/)?[^/]+|packaging/.+|deploy/.+)\\.md")) {
                String page = Files.readString(file);
                parts =
                        Stream.concat(
                                FENCE.matcher(page).results().map(MatchResult::group),
                                Pattern.compile("\\. |\\n")
                                        .splitAsStream(FENCE.matcher(page).replaceAll(""))
                                        .filter(sentence -> !sentence.matches(".* too\\b.*")));
            } else if (name.matches(
                    ".*/src/main/.*\\.(java|jte)|(packaging|deploy)/.*\\.(ya?ml|txt|properties)")) {
                parts = lines(file).stream().filter(line -> !line.strip().startsWith("//"));
            }
            parts.filter(KAFKA_SCRIPT.asPredicate()).forEach(part -> needs.add(name + ": " + part));
        }

        assertThat(needs).as("name the command of varve that does it").isEmpty();
    }

    /// What a page's headings are called in links, as GitHub does it.
    static Set<String> anchors(String page) {
        return HEADING.matcher(FENCE.matcher(page).replaceAll(""))
                .results()
                .map(heading ->
                        heading.group(1)
                                .toLowerCase(Locale.ROOT)
                                .replaceAll("[^\\p{L}\\p{N} _-]", "")
                                .replace(' ', '-'))
                .collect(Collectors.toSet());
    }

    private static List<String> quoted(String page) {
        return QUOTED.matcher(FENCE.matcher(page).replaceAll(""))
                .results()
                .map(code -> code.group(1))
                .toList();
    }

    private static List<String> code(String page) {
        return Stream.concat(
                        quoted(page).stream(),
                        FENCE.matcher(page).results().map(MatchResult::group))
                .toList();
    }

    /// Whether what begins here is not the rest of something longer, such as a URL.
    private static boolean startsWord(String text, int at) {
        return at == 0 || Character.isWhitespace(text.charAt(at - 1));
    }

    @Test
    void everyFormatNamesItsGoldenBytes() throws IOException {
        List<String> golden =
                files("").stream()
                        .map(TidyTest::name)
                        .filter(name -> name.contains("/resources/golden/v1/"))
                        .map(name -> name.substring(name.indexOf("golden/v1/")))
                        .toList();
        List<String> without = new ArrayList<>();
        for (Path format : files("-v1.md")) {
            String page = Files.readString(format);
            if (golden.stream().noneMatch(page::contains)) {
                without.add(name(format));
            }
        }
        assertThat(golden).isNotEmpty();
        assertThat(without).isEmpty();
    }

    private static List<String> found(String pattern) throws IOException {
        Pattern wanted = Pattern.compile(pattern);
        List<String> hits = new ArrayList<>();
        for (Path file : sources()) {
            List<String> lines = lines(file);
            for (int i = 0; i < lines.size(); i++) {
                if (wanted.matcher(lines.get(i)).find()) {
                    hits.add(name(file) + ":" + (i + 1) + ": " + lines.get(i).strip());
                }
            }
        }
        return hits;
    }

    private static List<Path> sources() throws IOException {
        return files(".java");
    }

    private static List<Path> files(String ending) throws IOException {
        try (Stream<Path> tree = Files.walk(ROOT)) {
            return tree.filter(Files::isRegularFile)
                    .filter(file -> file.toString().endsWith(ending))
                    .filter(file -> !name(file).matches("(.*/)?(target|\\.git|varve-data)/.*"))
                    .toList();
        }
    }

    private static List<String> lines(Path file) throws IOException {
        return Files.readAllLines(file, StandardCharsets.UTF_8);
    }

    private static String name(Path file) {
        return ROOT.relativize(file.toAbsolutePath()).toString();
    }
}
