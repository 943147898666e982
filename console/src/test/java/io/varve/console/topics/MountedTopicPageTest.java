// SPDX-License-Identifier: Apache-2.0
package io.varve.console.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
class MountedTopicPageTest {
    @Test
    void onlyAnAdministratorMountsAndThePageShowsTheState(@TempDir Path folder) throws Exception {
        try (ConsoleBroker writer = ConsoleBroker.start(folder.resolve("writer"), Map.of());
                ConsoleBroker here = ConsoleBroker.secured(folder.resolve("here"), Map.of())) {
            writer.createTopic("payroll", 2);
            writer.anonymous().post("/api/v1/archive/flush", "");
            here.addUser("alice");
            here.allow("alice", AclOperation.DESCRIBE, ResourceType.CLUSTER, "kafka-cluster");
            here.allow("alice", AclOperation.ALL, ResourceType.TOPIC, "own");
            Caller admin = here.as(ConsoleBroker.ADMIN);
            Caller alice = here.as("alice");
            String body =
                    "{\"topic\":\"payroll\",\"bucket\":\"" + writer.broker().bucketUrl() + "\"}";

            assertThat(alice.post("/api/v1/mounts/own", body).body())
                    .contains("Alter on the cluster");
            assertThat(admin.post("/api/v1/mounts/payroll", "{}").statusCode()).isEqualTo(400);
            assertThat(admin.post("/api/v1/mounts/payroll", body).statusCode()).isEqualTo(200);
            await().untilAsserted(() ->
                    assertThat(admin.get("/topics/payroll").body())
                            .contains("Mounted, read-only", ">following<"));
            assertThat(admin.get("/topics/payroll/strips").statusCode()).isEqualTo(200);

            writer.admin().deleteTopics(List.of("payroll")).all().get();
            for (String page : List.of("/topics/payroll", "/", "/api/v1/mounts")) {
                await().untilAsserted(() ->
                        assertThat(admin.get(page).body()).contains("was deleted at its writer"));
                assertThat(alice.get(page).body()).doesNotContain("was deleted at its writer");
            }
        }
    }
}
