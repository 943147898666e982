// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.cli.durability.Cluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A source leaves a group out of its list when the coordinator is down or a right is withdrawn.
@Tag("long")
class LinkHiddenGroupTest {
    @TempDir Path folder;

    @Test
    void aPromotionWaitsForAGroupThatTheSourceNoLongerLists() throws Exception {
        try (OneBroker from =
                        new OneBroker(
                                folder.resolve("source"),
                                Map.of(
                                        "authorizer.class.name",
                                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                                        "allow.everyone.if.no.acl.found",
                                        "true"));
                OneBroker to = new OneBroker(folder);
                Admin theirs = Cluster.admin(from.kafka());
                Admin ours = Cluster.admin(to.kafka())) {
            var source = new TopicClients(from, folder.resolve("source/bucket"));
            var here = new TopicClients(to, folder.resolve("bucket"));
            source.done("topic create orders --partitions 1");
            source.write("orders", "a", "b");
            source.commit("billing", "orders", 1);
            WatchedLink link = WatchedLink.create(here, "orders", from.kafka());
            await().untilAsserted(() -> assertThat(offsets(ours)).containsExactly(1L));

            AclBinding hidden =
                    acl(
                            ResourceType.GROUP,
                            "billing",
                            AclOperation.DESCRIBE,
                            AclPermissionType.DENY);
            theirs.createAcls(
                            List.of(
                                    hidden,
                                    acl(
                                            ResourceType.CLUSTER,
                                            "kafka-cluster",
                                            AclOperation.ALL,
                                            AclPermissionType.ALLOW),
                                    acl(
                                            ResourceType.CLUSTER,
                                            "kafka-cluster",
                                            AclOperation.DESCRIBE,
                                            AclPermissionType.DENY)))
                    .all()
                    .get();
            assertThat(theirs.listGroups().all().get()).isEmpty();

            Run waiting =
                    Run.of(
                            "link",
                            "promote",
                            "orders",
                            "--timeout",
                            "10",
                            "--bootstrap",
                            to.kafka());
            assertThat(waiting.exitCode()).as("%s", waiting).isEqualTo(1);
            assertThat(waiting.out()).contains("the last group offsets", "billing");

            theirs.deleteAcls(List.of(hidden.toFilter())).all().get();
            source.commit("billing", "orders", 2);
            link.done("promote");
            assertThat(offsets(ours)).containsExactly(2L);
        }
    }

    private static AclBinding acl(
            ResourceType type, String name, AclOperation operation, AclPermissionType permission) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:ANONYMOUS", "*", operation, permission));
    }

    private static List<Long> offsets(Admin admin) throws Exception {
        return admin
                .listConsumerGroupOffsets("billing")
                .partitionsToOffsetAndMetadata()
                .get()
                .values()
                .stream()
                .map(OffsetAndMetadata::offset)
                .toList();
    }
}
