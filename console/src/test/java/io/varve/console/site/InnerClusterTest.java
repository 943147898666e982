// SPDX-License-Identifier: Apache-2.0
package io.varve.console.site;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.admin.inside.InnerCluster;
import io.varve.admin.inside.InnerClusters;
import io.varve.broker.audit.AuditLog;
import io.varve.broker.http.HttpRights;
import io.varve.broker.http.HttpUser;
import io.varve.broker.service.BrokerContext;
import io.varve.console.testing.ConsoleBroker;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A request of the console acts as its user on every broker.
class InnerClusterTest {
    @TempDir Path folder;

    @Test
    @Tag("long")
    @Tag("every-run")
    void aUserReachesEveryBrokerWithItsOwnRightsOnly() throws Exception {

        List<ConsoleBroker> brokers = ConsoleBroker.three(folder, ConsoleBroker.withAcls(Map.of()));
        try {
            ConsoleBroker first = brokers.getFirst();
            first.createTopic("open", 6);
            first.createTopic("secret", 1);
            first.allow("alice", AclOperation.READ, ResourceType.TOPIC, "open");
            first.produce(
                    IntStream.range(0, 6)
                            .mapToObj(i -> new ProducerRecord<>("open", i, "k", "v" + i))
                            .toList());
            var alice =
                    new HttpUser(
                            new KafkaPrincipal("User", "alice"),
                            InetAddress.getLoopbackAddress(),
                            HttpUser.Login.SESSION,
                            "",
                            new HttpRights(Optional.empty(), AuditLog.none()));

            for (BrokerContext each : brokers.stream().map(ConsoleBroker::access).toList()) {
                await().until(() -> each.asUser().brokers().size() == 3);
                try (InnerCluster cluster =
                                new InnerClusters(each.asUser(), each.clock()).open(alice);
                        Admin admin = cluster.admin()) {
                    assertThat(admin.listTopics().names().get()).containsExactly("open");
                    assertThatThrownBy(() ->
                                    cluster.ask(
                                            "cannot delete",
                                            admin.deleteTopics(List.of("open")).all()))
                            .isInstanceOfSatisfying(
                                    CommandFailure.class,
                                    e ->
                                            assertThat(e.kind())
                                                    .isEqualTo(CommandFailure.Kind.DENIED));
                    for (BrokerApi broker : cluster.brokers()) {
                        assertThat(broker.send("GET", "/api/v1/cluster", null).status())
                                .isEqualTo(403);
                    }
                    TopicDescription open =
                            admin.describeTopics(List.of("open")).allTopicNames().get().get("open");
                    for (TopicPartitionInfo partition : open.partitions()) {
                        await().ignoreExceptions()
                                .untilAsserted(() ->
                                        assertThat(
                                                        firstValue(
                                                                cluster,
                                                                open.topicId(),
                                                                partition.partition()))
                                                .isEqualTo("v" + partition.partition()));
                    }
                }
            }
            assertThat(Files.readString(folder.resolve("data-1/audit/audit.log")))
                    .contains("User:alice");
            StringBuilder metrics = new StringBuilder();
            for (ConsoleBroker broker : brokers) {
                metrics.append(broker.anonymous().get("/metrics").body());
            }
            assertThat(metrics)
                    .contains(
                            "varve_request_errors_total{api=\"DeleteTopics\",code=\"TOPIC_AUTHORIZATION_FAILED\"}");
        } finally {
            brokers.forEach(ConsoleBroker::close);
        }
    }

    private static String firstValue(InnerCluster cluster, Uuid topicId, int partition)
            throws Exception {
        int leader =
                cluster.admin()
                        .describeTopics(List.of("open"))
                        .allTopicNames()
                        .get()
                        .get("open")
                        .partitions()
                        .get(partition)
                        .leader()
                        .id();
        var wanted =
                Map.of(
                        new TopicPartition("open", partition),
                        new FetchRequest.PartitionData(topicId, 0, -1, 1 << 20, Optional.empty()));
        var answer =
                (FetchResponse)
                        cluster.send(
                                leader,
                                FetchRequest.Builder.forConsumer(
                                        ApiKeys.FETCH.latestVersion(), 0, 1, wanted));
        var records =
                FetchResponse.recordsOrFail(
                        answer.data().responses().getFirst().partitions().getFirst());
        return UTF_8.decode(records.records().iterator().next().value()).toString();
    }
}
