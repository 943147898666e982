// SPDX-License-Identifier: Apache-2.0
package io.varve.console.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.console.testing.Browser;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;
import org.openqa.selenium.Keys;
import org.openqa.selenium.interactions.Actions;

/// The recovery pages as an operator uses them, with one broker and one browser.
@Tag("browser")
class RecoveryBrowserTest {
    private static final String GO_BACK = "Go back to just before this";

    @TempDir static Path folder;
    private static ConsoleBroker broker;
    private static Orders orders;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        broker = ConsoleBroker.start(folder, Map.of());
        orders = new Orders(broker);
        browser = Browser.at(broker.url());
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
        broker.close();
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void recordsThatWereDeletedByMistakeComeBackByClicks() throws Exception {
        // No tick has these records yet.
        broker.createTopic("orders", Orders.PARTITIONS);
        orders.write("orders", 3_000);
        Set<String> before = orders.read("orders");
        browser.open("/topics/orders")
                .click("Trim")
                .type("Delete", "Records before an offset")
                .type("Time or offset", "900")
                .click("Preview")
                .click("Delete records")
                .type("Name to confirm", "orders")
                .click("Delete records")
                .sees("Deleted 2,700 offsets");
        assertThat(orders.read("orders")).hasSize(300);

        browser.click("Go back in time")
                .sees("Records deleted")
                .check("recovery-timeline")
                .click("Undo this")
                .sees("2700 offsets in 3 partitions come back")
                .check("recovery-records")
                .click("go back with everything")
                .sees("2,700 offsets come back. Nothing is left out.")
                .check("recovery-plan")
                .type("Name to confirm", "orders")
                .click("Restore")
                .sees("orders is back.")
                .check("recovery-result");

        assertThat(orders.read("orders")).hasSize(3_000).isEqualTo(before);
    }

    @Test
    @Tag("long")
    void aTrimIsUndoneAndWhatWasWrittenSinceStays() throws Exception {
        orders.create("kept", 30);
        orders.trim("kept", 5);
        orders.write("kept", 6);

        browser.open("/recovery?topic=kept")
                .sees("Records deleted")
                .click("Undo this")
                .click("Bring the records back")
                .sees("Back again: 15 offsets.");

        assertThat(orders.read("kept")).hasSize(36);
    }

    @Test
    @Tag("long")
    void aRestorePointBringsATopicBackBesideTheOriginal() throws Exception {
        orders.create("payments", 60);
        Set<String> before = orders.read("payments");
        browser.open("/recovery/points")
                .click("Create a restore point")
                .type("Name", "before-release")
                .click("Create")
                .sees("stays until it is dropped")
                .click("Change expiry")
                .type("Expires in", "30d")
                .click("Keep")
                .sees("stays until 20")
                .sees("Go back to this point")
                .check("recovery-points");
        orders.write("payments", 30);

        browser.click("Go back to this point")
                .click("payments")
                .check("recovery-moment")
                .click("Show the plan")
                .sees("30 later offsets are left out")
                .click("Beside it, under a new name")
                .sees("Nothing is replaced")
                .click("Restore")
                .sees("payments-restored is back.");

        assertThat(orders.read("payments-restored")).isEqualTo(before);
        browser.open("/recovery/points")
                .click("Drop")
                .type("Name to confirm", "before-release")
                .click("Drop")
                .sees("No restore points");
    }

    @Test
    @Tag("long")
    void aDeletedTopicComesBackWithItsGroups() throws Exception {
        String group = "<img src=x onerror=alert(1)>";
        orders.create("invoices", 30);
        orders.commit(group, "invoices", 5);
        orders.delete("invoices");

        browser.open("/recovery?deleted=1")
                .sees("invoices")
                .check("recovery-deleted")
                .click("Undelete")
                .sees("Nothing is replaced")
                .click("Undelete")
                .sees("invoices is back.")
                .sees(group);

        assertThat(orders.committed(group, "invoices")).contains(5L);
    }

    @Test
    @Tag("long")
    void aGroupThatWasResetGoesBack() throws Exception {
        String group = "<b>billing</b> & ..";
        orders.create("bills", 30);
        orders.commit(group, "bills", 8);
        orders.tick();
        orders.commit(group, "bills", 0);

        browser.open("/recovery?topic=bills")
                .sees("Group reset")
                .click(GO_BACK)
                .sees("skip 8")
                .check("recovery-groups")
                .type("Name to confirm", group)
                .click("Set the offsets")
                .sees("The offsets of 1 group are set.");

        assertThat(orders.committed(group, "bills")).contains(8L);
    }

    @Test
    @Tag("long")
    void theFirstOfferForAChangedSettingKeepsTheLaterRecords() throws Exception {
        orders.create("visits", 30);
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "visits");
        var longer =
                new AlterConfigOp(
                        new ConfigEntry("retention.ms", "999000000"), AlterConfigOp.OpType.SET);
        broker.admin().incrementalAlterConfigs(Map.of(topic, List.of(longer))).all().get();
        orders.write("visits", 60);

        browser.open("/recovery?topic=visits")
                .sees("Setting changed")
                .click("Undo this")
                .sees("from 999000000 back to the default")
                .sees("go back with the records")
                .check("recovery-undo")
                .click("Set the earlier value")
                .sees("retention.ms has its earlier value again.");

        assertThat(
                        broker.admin()
                                .describeConfigs(List.of(topic))
                                .all()
                                .get()
                                .get(topic)
                                .get("retention.ms")
                                .isDefault())
                .isTrue();
        assertThat(orders.read("visits")).hasSize(90);
    }

    @Test
    @Tag("long")
    void aBrokerThatCannotRehearseSaysWhy() throws Exception {
        browser.open("/recovery/rehearsals")
                .sees("This broker cannot rehearse")
                .check("recovery-rehearsals");
    }

    @Test
    @Tag("long")
    void theDrawingWorksByKeyboard() throws Exception {
        orders.create("clicks", 30);
        orders.trim("clicks", 1);
        browser.open("/recovery?topic=clicks").sees("Records deleted");

        browser.sees("Times are UTC");
        browser.driver().findElement(By.id("slider")).sendKeys(Keys.ARROW_LEFT);
        assertThat(browser.driver().findElement(By.id("at")).getDomProperty("value"))
                .endsWith(" UTC");
        browser.click("Go back to this moment").sees("Choose what goes back");
        browser.open("/recovery?topic=clicks").sees("Records deleted");
        browser.driver()
                .executeScript(
                        "[...document.querySelectorAll('.mark')].find(mark => mark.ariaLabel.includes('Topic created')).focus()");
        new Actions(browser.driver()).sendKeys(Keys.ARROW_UP, Keys.ENTER).perform();
        browser.sees("3 offsets in 3 partitions come back");
    }
}
