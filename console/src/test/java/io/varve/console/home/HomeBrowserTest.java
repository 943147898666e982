// SPDX-License-Identifier: Apache-2.0
package io.varve.console.home;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.console.testing.Browser;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("browser")
class HomeBrowserTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    @Test
    @Tag("long")
    @Tag("every-run")
    void oneBrokerFromItsFirstRunToARefusedDrain(@TempDir Path folder) throws Exception {
        try (ConsoleBroker broker = ConsoleBroker.start(folder, Map.of("broker.rack", MARKUP));
                Browser browser = Browser.at(broker.url())) {
            browser.open("/").sees("Get started").check("home-first");

            broker.admin()
                    .createTopics(
                            List.of(
                                    new NewTopic("orders", 3, (short) 1)
                                            .configs(Map.of("archive.paused", "true"))))
                    .all()
                    .get();
            browser.open("/").sees("varve archive resume orders").check("home-attention");

            browser.open("/brokers").sees(MARKUP).sees("Memory of broker 1").check("brokers-one");
            browser.click("Drain broker 1").click("Drain").sees("broker=1").click("Cancel");
            browser.click("Balance").sees("Balanced already");
        }
    }

    @Test
    @Tag("long")
    void aClusterIsBalancedLosesABrokerAndItsMajority(@TempDir Path folder) throws Exception {
        List<ConsoleBroker> brokers = ConsoleBroker.three(folder, Map.of("shards.per.broker", "1"));
        ConsoleBroker first = brokers.getFirst();
        try (Browser browser = Browser.at(first.url())) {
            await().until(() -> first.admin().describeCluster().nodes().get().size() == 3);
            Map<Integer, List<Integer>> onTwo =
                    IntStream.range(0, 6)
                            .boxed()
                            .collect(Collectors.toMap(each -> each, _ -> List.of(1, 2)));
            first.admin().createTopics(List.of(new NewTopic("orders", onTwo))).all().get();
            first.produce(
                    IntStream.range(0, 600)
                            .mapToObj(i -> new ProducerRecord<>("orders", "k" + i, "v".repeat(500)))
                            .toList());

            browser.open("/brokers")
                    .click("Balance")
                    .sees("Move 4 partitions")
                    .check("balance")
                    .click("Move 4 partitions")
                    .sees("Moving 4 partitions");
            await().until(() -> first.anonymous().json("/api/v1/moves").get("moves").isEmpty());
            browser.open("/brokers/balance").sees("Balanced already");
            browser.open("/").sees("Everything is safe").check("home-three");

            browser.open("/brokers")
                    .click("Drain broker 3")
                    .click("Drain")
                    .sees("has begun")
                    .check("brokers-draining");
            browser.click("Undrain broker 3").click("Undrain").sees("may carry shards again");
            browser.click("Drain broker 3").click("Drain").sees("Broker 3 carries nothing");
            assertThat(first.anonymous().post("/api/v1/brokers/3/forget", "").body())
                    .contains("stop it first");
            brokers.get(2).close();
            browser.click("Forget broker 3").click("Forget").sees("has forgotten broker 3");
            assertThat(first.anonymous().json("/api/v1/brokers").get("brokers")).hasSize(2);

            brokers.get(1).close();
            browser.open("/")
                    .sees("It is not known whether")
                    .sees("Needs attention")
                    .check("home-unwell");
            browser.open("/brokers").sees("Memory of broker 1").check("brokers-unwell");
        } finally {
            brokers.forEach(ConsoleBroker::close);
        }
    }
}
