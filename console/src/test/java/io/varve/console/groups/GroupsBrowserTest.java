// SPDX-License-Identifier: Apache-2.0
package io.varve.console.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.console.testing.Browser;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The groups pages, by clicks.
@Tag("browser")
@Tag("long")
@Tag("every-run")
final class GroupsBrowserTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)> & ../\"a\"";

    @Test
    void aGroupIsFoundMovedAndDeleted(@TempDir Path folder) throws Exception {
        try (ConsoleBroker broker =
                        ConsoleBroker.start(
                                folder,
                                Map.of(
                                        "group.initial.rebalance.delay.ms",
                                        "0",
                                        "log.retention.hours",
                                        "12"));
                Browser browser = Browser.at(broker.url())) {
            browser.open("/groups").sees("No groups yet");
            SampleGroups.fill(broker, "orders", 4);
            SampleGroups.fill(broker, "clicks", 1);
            SampleGroups.commit(broker, "billing", "orders", 10, 7, 9, 2);
            SampleGroups.commit(broker, "search-index", "orders", 10, 10, 10, 10);
            SampleGroups.commit(broker, "archive-2019", "clicks", 1);
            SampleGroups.commit(broker, MARKUP, "orders", 9, 8);
            broker.admin()
                    .deleteRecords(
                            Map.of(
                                    new TopicPartition("clicks", 0),
                                    RecordsToDelete.beforeOffset(4)))
                    .all()
                    .get();

            try (var _ =
                    SampleGroups.member(
                            broker, "billing", "classic", "<b>billing-1</b>", "orders")) {
                await().until(() ->
                        broker.anonymous()
                                        .json("/api/v1/groups/detail?group=billing")
                                        .path("detail")
                                        .path("history")
                                        .size()
                                > 0);
                browser.open("/groups").click("Lag").sees("overtaken").sees(MARKUP).check("groups");
                browser.click("billing").sees("<b>billing-1</b>").sees("0-3").check("group");
            }

            browser.open("/groups")
                    .click(MARKUP)
                    .click("Seek")
                    .click("By a number of offsets")
                    .type("Value", "five")
                    .click("Preview")
                    .sees("Not a valid number: five");
            browser.type("Value", "-5").click("Preview").sees("reads 5 again").check("group-seek");
            browser.click("Set offsets")
                    .type("Name to confirm", MARKUP)
                    .click("Set 2 offsets")
                    .sees("Set 2 offsets.");
            assertThat(SampleGroups.offset(broker, MARKUP, "orders", 1)).isEqualTo(3);

            browser.click("Delete")
                    .type("Name to confirm", MARKUP)
                    .click("Delete group")
                    .sees("Deleted group");
            assertThat(broker.admin().listGroups().all().get()).hasSize(3);
        }
    }
}
