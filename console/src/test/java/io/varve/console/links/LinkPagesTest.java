// SPDX-License-Identifier: Apache-2.0
package io.varve.console.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.console.testing.Browser;
import io.varve.console.testing.Caller;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class LinkPagesTest {
    @TempDir Path folder;

    @Test
    void thePageShowsAnAccidentAndOnlyAnAdministratorChangesALink() throws Exception {
        try (ConsoleBroker source = ConsoleBroker.start(folder.resolve("source"), Map.of());
                ConsoleBroker here = ConsoleBroker.secured(folder.resolve("here"), Map.of())) {
            source.createTopic("orders", 2);
            source.createTopic("payroll", 1);
            here.addUser("alice");
            String body = "{\"from\":\"" + source.broker().kafka() + "\"}";
            Caller admin = here.as(ConsoleBroker.ADMIN);
            Caller alice = here.as("alice");

            assertThat(alice.get("/api/v1/links").statusCode()).isEqualTo(403);
            here.allow("alice", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
            here.allow("alice", AclOperation.DESCRIBE, ResourceType.TOPIC, "orders");
            assertThat(alice.post("/api/v1/links/prod", body).statusCode()).isEqualTo(403);
            assertThat(admin.post("/api/v1/links/prod", "{\"settings\": hunter2}").body())
                    .contains("it is no JSON")
                    .doesNotContain("hunter2");
            assertThat(admin.post("/api/v1/links/prod", body).statusCode()).isEqualTo(200);
            await().until(() -> admin.get("/links/prod").body().contains("payroll"));
            source.admin().deleteTopics(List.of("payroll")).all().get();
            await().until(() ->
                    admin.get("/links/prod").body().contains("was deleted at the source"));
            await().until(() -> admin.get("/").body().contains("link=prod, problem=topic-deleted"));
            assertThat(alice.get("/links/prod").body())
                    .contains("orders")
                    .doesNotContain("payroll");
            assertThat(alice.get("/api/v1/links").body())
                    .contains("topic-deleted")
                    .doesNotContain("payroll");
            assertThat(admin.get("/access/audit-log").body()).contains("/api/v1/links/prod");

            try (Browser browser = Browser.at(here.url())) {
                browser.logIn(ConsoleBroker.ADMIN).open("/links").sees("following").check("links");
                browser.click("prod").sees("was deleted at the source").check("link");
                browser.click("Pause").click("Pause").sees("The link is paused");
            }
            Caller session = here.session(ConsoleBroker.ADMIN);
            assertThat(session.form("/links/prod/delete", "confirm", "other").statusCode())
                    .isEqualTo(400);
            assertThat(session.form("/links/prod/delete", "confirm", "prod").statusCode())
                    .isEqualTo(303);
            assertThat(admin.get("/links").body()).contains("No links");
        }
    }
}
