// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.cli.OneBroker;
import io.varve.cli.Run;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Alert rules and dashboards in a real Prometheus that scrapes a real broker.
@Order(1)
@Tag("long")
@Tag("every-run")
class MonitoringTest {
    private static final String SELECTOR = "\\b((?:varve_\\w+|up)\\b(?:\\{[^}]*})?)";

    @TempDir Path folder;

    @Test
    void everyQueryOfADashboardGivesDataAndEveryRuleHasItsMetricsAndLabels() throws Exception {
        Tools.need("prometheus");
        Tools.out(
                Run.of(
                        "cert",
                        "broker",
                        "broker",
                        "--host",
                        "127.0.0.1",
                        "--folder",
                        folder.toString()));
        Map<String, String> settings =
                Map.of(
                        "archive.interval.ms",
                        "500",
                        "ssl.keystore.type",
                        "PEM",
                        "ssl.keystore.location",
                        folder.resolve("broker/keystore.pem").toString());
        try (var broker = new OneBroker(folder, settings);
                var prometheus = new Prometheus(folder, broker.http());
                var source = new OneBroker(folder.resolve("source"), Map.of());
                var traffic = new Traffic(broker.kafka())) {
            Tools.out(
                    Run.of(
                            "link",
                            "create",
                            "prod",
                            "--from",
                            source.kafka(),
                            "--bootstrap",
                            broker.kafka()));
            prometheus.awaitSamples();

            requireData(prometheus, traffic, true);
            await().atMost(Tools.LIMIT)
                    .until(() -> !prometheus.query("varve_link_problems").isEmpty());
            for (JsonNode rule : AlertRulesTest.rules()) {
                requireMetricsAndLabels(rule, prometheus);
            }
            await().atMost(Tools.LIMIT)
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() ->
                            assertThat(prometheus.get("rules").findValuesAsText("health"))
                                    .hasSameSizeAs(AlertRulesTest.rules())
                                    .containsOnly("ok"));
        }
    }

    /// @param allowUnknown for panels of audits and rehearsals, on a broker that has had none
    static void requireData(Prometheus prometheus, Traffic traffic, boolean allowUnknown) {
        List<Dashboards.Query> done = new ArrayList<>();
        await().atMost(Tools.LIMIT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    traffic.more();
                    for (Dashboards.Query query : Dashboards.queries(prometheus)) {
                        if (!done.contains(query)) {
                            query.requireData(prometheus, allowUnknown);
                            done.add(query);
                        }
                    }
                });
    }

    private static void requireMetricsAndLabels(JsonNode rule, Prometheus prometheus)
            throws Exception {
        String expression = rule.path("expr").asText();
        Set<String> labels = new HashSet<>(Set.of("namespace")); // Kubernetes adds it
        for (String selector : Tools.found(SELECTOR, expression)) {
            // A healthy bucket gives no status 503.
            String shown =
                    selector.startsWith("varve_bucket_requests_total")
                            ? "varve_bucket_requests_total"
                            : selector;
            List<JsonNode> series = prometheus.query(shown);
            assertThat(series).as("series of " + shown).isNotEmpty();
            series.forEach(each -> each.path("metric").fieldNames().forEachRemaining(labels::add));
        }
        List<String> grouped =
                Tools.found("\\b(?:by|on) \\(([^)]+)\\)", expression).stream()
                        .flatMap(list -> Stream.of(list.split(", ", -1)))
                        .toList();
        List<String> printed =
                Tools.found("\\$labels\\.(\\w+)", rule.path("annotations").toString());

        assertThat(labels)
                .as(expression)
                .containsAll(grouped)
                .containsAll(printed)
                .containsAll(Tools.found("(\\w+)=~?\"", expression));
        if (expression.contains(" by (")) {
            assertThat(grouped).as("labels that are left by " + expression).containsAll(printed);
        }
    }
}
