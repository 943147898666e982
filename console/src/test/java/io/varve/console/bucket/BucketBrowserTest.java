// SPDX-License-Identifier: Apache-2.0
package io.varve.console.bucket;

import static io.varve.console.bucket.Buckets.fill;
import static io.varve.console.bucket.Buckets.segment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.admin.CommandFailure;
import io.varve.console.standalone.BucketConsole;
import io.varve.console.testing.Browser;
import io.varve.console.testing.ConsoleBroker;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.StorePrices;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The bucket's pages by clicks: in a broker, and of a bucket alone.
@Tag("browser")
class BucketBrowserTest {
    @Test
    @Tag("long")
    @Tag("every-run")
    void damageIsFoundAndRepairedByClicks(@TempDir Path folder) throws Exception {
        Path bucket = folder.resolve("<b>bucket");
        String url = bucket.toUri().toString();
        try (ConsoleBroker broker =
                        ConsoleBroker.start(
                                folder,
                                Map.of(
                                        "archive.bucket",
                                        url,
                                        "object-store.price.gb-month",
                                        "23000"));
                Browser browser = Browser.at(broker.url())) {
            fill(broker, broker.anonymous(), "clickstream", 900);
            fill(broker, broker.anonymous(), "orders", 400);
            fill(broker, broker.anonymous(), "payments", 150);

            browser.open("/bucket").sees("no audit yet").sees("clickstream");
            browser.click("Pause")
                    .sees("can cost data")
                    .type("Topics", "orders")
                    .click("Pause")
                    .sees("segments are paused for 1 topic");
            browser.check("bucket").click("Resume orders").sees("Resumed orders");
            browser.click("Flush").click("Flush").sees("Flush done");

            Files.delete(segment(bucket, "orders"));

            Files.writeString(bucket.resolve("notes.txt"), "foreign");
            browser.click("Run an audit").click("Start").sees("records or state are missing.");
            // The job's end loads the page again.
            await().until(() ->
                    broker.anonymous()
                            .json("/api/v1/console-jobs")
                            .at("/jobs/0")
                            .hasNonNull("endedAt"));
            browser.open("/bucket/audit").sees("offsets 0 to 399").check("findings");
            browser.click("Preview a repair").sees("1 object can be brought back").check("preview");
            browser.click("Repair now")
                    .click("Repair")
                    .sees("1 object brought back")
                    .click("See what is left")
                    .sees("found no loss");
        }
    }

    @Test
    @Tag("long")
    void aBucketAloneHasBothPages(@TempDir Path folder) throws Exception {
        try (ConsoleBroker broker = ConsoleBroker.start(folder, Map.of())) {
            fill(broker, broker.anonymous(), "orders", 400);
        }
        String url = folder.resolve("bucket").toUri().toString();
        try (var alone =
                        new BucketConsole(
                                url, () -> open(url), StorePrices.FREE, 0, InstantSource.system());
                var empty =
                        new BucketConsole(
                                "mem:",
                                () -> open("mem:"),
                                StorePrices.FREE,
                                0,
                                InstantSource.system());
                Browser browser = Browser.at("")) {
            assertThat(alone.problem()).isEmpty();
            browser.open(alone.address()).sees("no broker").sees("orders").check("alone");
            browser.click("Recovery").sees("orders").check("alone-recovery");
            browser.click("Bucket")
                    .click("Run an audit")
                    .click("Start")
                    .sees("found nothing wrong");

            assertThat(empty.problem()).isPresent();
            browser.open(empty.address())
                    .sees("holds no cluster")
                    .sees("Try again")
                    .check("no-cluster");
        }
    }

    private static ObjectStore open(String url) throws CommandFailure {
        try {
            return ObjectStores.openExisting(url);
        } catch (ObjectStoreException e) {
            throw new CommandFailure("cannot open", e);
        }
    }
}
