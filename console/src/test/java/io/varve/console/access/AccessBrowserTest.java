// SPDX-License-Identifier: Apache-2.0
package io.varve.console.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.console.testing.Browser;
import io.varve.console.testing.ConsoleBroker;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An administrator sets up a client by clicks, and finds each step in the audit log.
@Tag("browser")
@Tag("long")
@Tag("every-run")
class AccessBrowserTest {
    private static final String ODD = "<img src=x onerror=alert(1)>";

    @Test
    void usersAclsAndQuotasAreChangedAndLogged(@TempDir Path folder) throws Exception {
        try (ConsoleBroker broker = ConsoleBroker.secured(folder, Map.of());
                Browser browser = Browser.at(broker.url())) {
            broker.addUser("ops");
            broker.addUser("checkout");
            broker.allow("ops", AclOperation.ALL, ResourceType.CLUSTER, "kafka-cluster");
            broker.allow("checkout", AclOperation.WRITE, ResourceType.TOPIC, "payments");
            assertThat(broker.as("checkout").get("/api/v1/users").statusCode()).isEqualTo(403);

            browser.logIn("ops")
                    .open("/access")
                    .click("Create user")
                    .type("Name", ODD)
                    .type("Password", "hunter2")
                    .type("Password again", "hunter3")
                    .click("Create")
                    .sees("The two passwords differ");
            browser.type("Password again", "hunter2")
                    .click("Create")
                    .sees("Created " + ODD)
                    .check("access-users");

            browser.click("ACLs")
                    .click("Allow a client")
                    .type("User", ODD)
                    .click("Produce")
                    .click("Consume")
                    .type("Topic", "orders-*")
                    .type("Group", ODD)
                    .check("access-preset");
            browser.click("Allow").sees("Added 5 ACLs");
            browser.click("Add ACL")
                    .type("User", "*")
                    .type("Permission", "deny")
                    .type("Resource", "cluster")
                    .click("alter")
                    .click("Add")
                    .sees("which is you")
                    .check("access-lockout");
            browser.type("From", "10.0.0.7").click("Add").sees("Added 1 ACL for User:*");
            browser.click("Remove User:" + ODD + " on group " + ODD)
                    .type("Name to confirm", "User:" + ODD)
                    .click("Remove")
                    .sees("Removed 1 ACL")
                    .check("access-acls");

            browser.click("Quotas")
                    .sees("No quotas")
                    .click("Set quota")
                    .type("User", ODD)
                    .type("Limit", "10 MiB")
                    .click("Set")
                    .sees("10.0 MiB/s for user " + ODD);
            browser.click("Change producer_byte_rate of user " + ODD)
                    .type("Limit", "1GiB")
                    .click("Set")
                    .sees("1.0 GiB/s for user")
                    .click("Set quota")
                    .check("access-quotas");
            browser.click("Cancel")
                    .click("Remove producer_byte_rate of user " + ODD)
                    .type("Name to confirm", ODD)
                    .click("Remove")
                    .sees("No quotas");

            browser.click("Users")
                    .click("Delete " + ODD)
                    .type("Name to confirm", ODD)
                    .click("Delete user")
                    .sees("Deleted " + ODD);
            await().until(() ->
                    broker.as("ops")
                            .get("/access/audit-log")
                            .body()
                            .contains("/access/users/delete"));
            browser.click("Audit log")
                    .sees("ALLOW User:" + ODD + " WRITE PREFIXED TOPIC orders-;")
                    .check("access-log");
            assertThat(browser.text()).doesNotContain("hunter");
            browser.type("User, request, topic or “refused”", "nothing-like-it")
                    .click("Search")
                    .sees("No entry has these words");
        }
    }
}
