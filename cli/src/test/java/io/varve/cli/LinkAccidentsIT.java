// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.cli.stock.KafkaRelease;
import io.varve.cli.stock.StockKafka;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Each accident at a source of stock Kafka is named, and the copy keeps its records. The link's
/// user has read rights only. One story, because the three brokers take long to start.
@Tag("long")
class LinkAccidentsIT {
    @TempDir Path folder;

    private StockKafka kafka;
    private Admin admin;
    private TopicClients here;

    @Test
    void eachAccidentIsNamedAndTheCopyKeepsItsRecords() throws Exception {
        try (StockKafka source =
                        StockKafka.in(folder.resolve("kafka"), KafkaRelease.V4_3, 3)
                                .withLogins(Map.of("link", "secret"))
                                .with("min.insync.replicas", "1")
                                .start();
                OneBroker broker = new OneBroker(folder.resolve("varve"));
                Admin client = source.admin()) {
            kafka = source;
            admin = client;
            here = new TopicClients(broker, folder.resolve("varve/bucket"));
            Files.writeString(
                    folder.resolve("login"), StockKafka.loginProperties("link", "secret"));

            rightsAreWithdrawn();
            recordsExpire();
            aTopicIsCreatedAgain();
            anElectionIsUnclean();

            kafka.close();
            WatchedLink left = new WatchedLink(here, "secret");
            left.awaitProblem("unreachable", "the source does not answer");
            left.done("promote --force");
            here.write("secret", "own");
            assertThat(here.read("secret")).containsExactly("first@0", "second@1", "own@2");
        }
    }

    private void rightsAreWithdrawn() throws Exception {
        WatchedLink link = link("secret");
        admin.deleteAcls(List.of(allow("secret", AclOperation.READ).toFilter())).all().get();
        link.awaitProblem("not-authorized", "topic=secret", "the right Read");
        write("secret", "second");

        admin.createAcls(List.of(allow("secret", AclOperation.READ))).all().get();
        link.awaitEnd(2);
        await().untilAsserted(() -> link.done("status"));
    }

    private void recordsExpire() throws Exception {
        WatchedLink link = link("short");
        link.done("pause");
        write("short", "lost", "lost too", "kept");
        admin.deleteRecords(Map.of(new TopicPartition("short", 0), RecordsToDelete.beforeOffset(3)))
                .all()
                .get();
        link.done("resume");

        link.awaitEnd(4);
        link.awaitProblem("records-expired", "offsets=1 to 2");
        assertThat(here.read("short")).containsExactly("first@0", "kept@3");
    }

    private void aTopicIsCreatedAgain() throws Exception {
        WatchedLink link = link("again");
        admin.deleteTopics(List.of("again")).all().get();
        link.awaitProblem("topic-deleted", "its records are still here");
        create("again");
        write("again", "new", "newer");
        link.awaitProblem("topic-recreated", "deleted and created again");
        assertThat(here.read("again")).containsExactly("first@0");

        here.done("topic delete again --yes");
        link.awaitEnd(2);
        assertThat(here.read("again")).containsExactly("new@0", "newer@1");
    }

    /// One log stays shorter than its copy. The other grows past it while nobody looks.
    private void anElectionIsUnclean() throws Exception {
        WatchedLink shorter = link("shorter");
        WatchedLink longer = link("longer");
        kafka.kill(2);
        for (WatchedLink link : List.of(shorter, longer)) {
            write(link.name(), "dropped");
            link.awaitEnd(2);
        }
        longer.done("pause");
        kafka.kill(1);
        kafka.start(List.of(2));
        await().ignoreExceptions()
                .until(() -> {
                    admin.electLeaders(ElectionType.UNCLEAN, null).partitions().get();
                    return admin
                            .describeTopics(List.of("shorter", "longer"))
                            .allTopicNames()
                            .get()
                            .values()
                            .stream()
                            .allMatch(topic -> topic.partitions().getFirst().leader().id() == 2);
                });
        write("longer", "other", "more");
        longer.done("resume");

        for (WatchedLink link : List.of(shorter, longer)) {
            link.awaitProblem("log-truncated", "copyEnd=2", "differ at offset 1");
            assertThat(here.read(link.name())).containsExactly("first@0", "dropped@1");
            // The leader stops the partition; the controller stops the topic at its next look.
            await().until(() -> link.status().at("/topics/0/state").asText().equals("stopped"));
            assertThat(here.refused("link promote " + link.name())).contains("stopped following");
        }
        new WatchedLink(here, "secret").awaitEnd(2);
    }

    private WatchedLink link(String topic) throws Exception {
        admin.createAcls(
                        List.of(
                                allow(topic, AclOperation.READ),
                                allow(topic, AclOperation.DESCRIBE_CONFIGS)))
                .all()
                .get();
        create(topic);
        write(topic, "first");
        WatchedLink link =
                WatchedLink.create(
                        here,
                        topic,
                        kafka.loginBootstrap() + " --from-config " + folder.resolve("login"));
        link.awaitEnd(1);
        return link;
    }

    private void create(String topic) throws Exception {
        admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1, 2))))).all().get();
    }

    private static AclBinding allow(String topic, AclOperation operation) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry("User:link", "*", operation, AclPermissionType.ALLOW));
    }

    /// Each value in a batch of its own.
    private void write(String topic, String... values) throws Exception {
        try (var producer =
                new KafkaProducer<>(
                        Map.<String, Object>of("bootstrap.servers", kafka.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, value)).get();
            }
        }
    }
}
