// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// The alert rules by themselves. [MonitoringTest] holds them against a broker.
class AlertRulesTest {
    private static final Path FOLDER = Tools.DEPLOY.resolve("prometheus");
    private static final List<Path> TESTS =
            List.of(FOLDER.resolve("alerts-test.yml"), FOLDER.resolve("alerts-by-hours-test.yml"));

    static List<JsonNode> rules() throws IOException {
        return Tools.yaml(FOLDER.resolve("alerts.yml")).findParents("alert");
    }

    @Test
    void rulesFireAndStayQuietAsTheirTestsSay() throws Exception {
        Tools.need("promtool");
        List<String> command = new ArrayList<>(List.of("promtool", "test", "rules"));
        TESTS.forEach(file -> command.add(file.toString()));

        assertThat(Tools.out(Tools.run(command))).contains("SUCCESS");
    }

    @Test
    void everyRuleIsTestedBothQuietAndFiring() throws IOException {
        Map<String, List<String>> expected = new HashMap<>();
        for (Path file : TESTS) {
            for (JsonNode test : Tools.yaml(file).path("tests")) {
                expected.put(
                        test.path("name").asText(),
                        test.findValues("exp_samples").stream().map(JsonNode::toString).toList());
            }
        }

        assertThat(rules())
                .isNotEmpty()
                .allSatisfy(rule -> {
                    String name = rule.path("alert").asText();
                    assertThat(expected.get(name))
                            .as(name)
                            .contains("[]")
                            .anyMatch(samples -> samples.contains(name));
                });
    }

    @Test
    void everyRuleHasARemedyAndLeadsToASectionOfTheDocs() throws IOException {
        String page = Files.readString(Path.of("..", "docs", "alerts.md"));
        for (JsonNode rule : rules()) {
            String name = rule.path("alert").asText();
            String[] link = rule.at("/annotations/docs").asText().split("#", 2);

            assertThat(rule.at("/annotations/remedy").asText()).as(name).contains("`varve ");
            assertThat(Tools.found("(?m)^#+ (.+)$", Files.readString(Path.of("..", link[0]))))
                    .as(name)
                    .map(heading ->
                            heading.toLowerCase(Locale.ROOT)
                                    .replaceAll("[^a-z -]", "")
                                    .replace(' ', '-'))
                    .contains(link[1]);
            assertThat(page)
                    .contains("| " + name + " | " + rule.at("/labels/severity").asText() + " |");
        }
    }
}
