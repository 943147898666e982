// SPDX-License-Identifier: Apache-2.0
package io.varve.console.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.console.testing.Caller;
import io.varve.console.testing.ConsoleBroker;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Groups of all types through the JSON routes, on one broker with ACLs.
final class GroupsApiTest {
    private static final String API = "/api/v1/groups";

    @TempDir static Path folder;
    private static ConsoleBroker broker;
    private static Caller admin;

    @BeforeAll
    static void start() throws Exception {
        broker =
                ConsoleBroker.secured(
                        folder,
                        Map.of(
                                "group.initial.rebalance.delay.ms",
                                "0",
                                "share.coordinator.state.topic.num.partitions",
                                "1",
                                "group.share.min.heartbeat.interval.ms",
                                "100",
                                "group.share.heartbeat.interval.ms",
                                "100",
                                "group.streams.initial.rebalance.delay.ms",
                                "0"));
        admin = broker.as(ConsoleBroker.ADMIN);
        SampleGroups.fill(broker, "orders", 2);
        SampleGroups.fill(broker, "secret", 1);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void theListIsSearchedSortedAndPaged() throws Exception {
        for (int i = 0; i < 5; i++) {
            SampleGroups.commit(broker, "list-" + i, "orders", 10 - i, 10);
        }

        JsonNode page = admin.json(API + "?search=LIST-&sort=time&offset=1&limit=2");

        assertThat(page.path("groups").findValuesAsText("group"))
                .containsExactly("list-3", "list-2");
        assertThat(page.path("groups").findValuesAsText("records")).containsExactly("3", "2");
        assertThat(page.path("counts").path("behind").asInt()).isEqualTo(4);
        assertThat(admin.json(API + "?search=list-&state=Stable").path("groups")).isEmpty();
        assertThat(admin.get(API + "?sort=size").statusCode()).isEqualTo(400);
        assertThat(admin.get(API + "/detail?group=lsit-1").body())
                .contains("no such group: lsit-1");
    }

    @Test
    void aUserSeesAndChangesNothingOfOtherTopicsAndGroups() throws Exception {
        SampleGroups.commit(broker, "mixed", "orders", 9, 9);
        SampleGroups.commit(broker, "mixed", "secret", 1);
        SampleGroups.commit(broker, "secret-group", "orders", 0);
        broker.addUser("ann");
        broker.allow("ann", AclOperation.READ, ResourceType.TOPIC, "orders");
        broker.allow("ann", AclOperation.READ, ResourceType.GROUP, "mixed");
        Caller ann = broker.as("ann");

        try (var _ = SampleGroups.member(broker, "mixed", "classic", "c", "orders", "secret")) {
            for (String path :
                    List.of(
                            API,
                            API + "/detail?group=mixed",
                            "/groups",
                            "/groups/detail?group=mixed",
                            "/api/v1/broker/groups/topics")) {
                assertThat(ann.get(path).body())
                        .as(path)
                        .contains("orders")
                        .doesNotContain("secret");
            }
            assertThat(ann.json(API).findValuesAsText("records")).containsExactly("2");
        }
        assertThat(ann.json(API + "?topic=secret").path("groups")).isEmpty();
        assertThat(ann.get(API + "/detail?group=secret-group").statusCode()).isEqualTo(403);
        assertThat(ann.get("/api/v1/broker/groups/detail?group=secret-group").statusCode())
                .isEqualTo(403);
        assertThat(ann.post(API + "/delete?group=mixed&confirm=mixed", "").statusCode())
                .isEqualTo(403);

        broker.allow("ann", AclOperation.DESCRIBE, ResourceType.TOPIC, "secret");
        assertThat(ann.post(API + "/seek?confirm=mixed", plan("mixed", "latest", "")).body())
                .contains("it takes Read on topic secret");
        assertThat(SampleGroups.offset(broker, "mixed", "orders", 0)).isEqualTo(9);
    }

    @Test
    void everyTargetGivesItsOffsets() throws Exception {
        SampleGroups.commit(broker, "targets", "orders", 1, 8);

        assertThat(offsets(plan("targets", "earliest", ""))).containsExactly("0", "0");
        assertThat(offsets(plan("targets", "latest", ""))).containsExactly("10", "10");
        assertThat(offsets(plan("targets", "offset", "4"))).containsExactly("4", "4");
        assertThat(offsets(plan("targets", "time", "150m ago"))).containsExactly("8", "8");
        assertThat(offsets(plan("targets", "shift", "-3"))).containsExactly("0", "5");
        assertThat(offsets(plan("targets", "as-of", Instant.now().toString())))
                .containsExactly("1", "8");
        assertThat(plan("targets", "offset", "11")).contains("orders-0 does not have offset 11");
        assertThat(plan("targets", "latest", "5")).contains("takes no value");
        assertThat(admin.post(API + "/seek/plan", "{}").statusCode()).isEqualTo(400);
        assertThat(admin.post(API + "/seek?confirm=targets", "{}").statusCode()).isEqualTo(400);
    }

    @Test
    void whatIsAppliedIsWhatWasPreviewedOrNothing() throws Exception {
        SampleGroups.fill(broker, "growing", 1);
        SampleGroups.commit(broker, "exact", "growing", 2);
        String toLatest = plan("exact", "latest", "");
        String toThree = plan("exact", "offset", "3");
        broker.produce(List.of(new ProducerRecord<>("growing", "after the preview")));
        String seek = API + "/seek?confirm=exact";

        assertThat(admin.post(API + "/seek", toLatest).statusCode()).isEqualTo(400);
        try (var _ = SampleGroups.member(broker, "exact", "consumer", "c", "growing")) {

            assertThat(admin.post(API + "/delete?group=exact&confirm=exact", "").statusCode())
                    .isEqualTo(409);
            JsonNode members = admin.json(API + "/detail?group=exact").path("membership");
            assertThat(members.path("type").asText()).isEqualTo("Consumer");
            assertThat(members.findValuesAsText("topic")).containsExactly("growing");
            assertThat(admin.post(seek, toLatest).statusCode()).isEqualTo(200);
        }
        assertThat(admin.post(seek, toThree).body()).contains("has changed since the plan");

        assertThat(SampleGroups.offset(broker, "exact", "growing", 0)).isEqualTo(10);
        await().until(() ->
                admin.post(API + "/delete?group=exact&confirm=exact", "").statusCode() == 200);
        assertThat(admin.json(API + "?search=exact").path("groups")).isEmpty();
    }

    @Test
    void aShareGroupHasMembersALagAndCanBeMoved() throws Exception {
        SampleGroups.fill(broker, "jobs", 1);
        Properties properties = broker.client();
        properties.put("group.id", "workers");
        try (var worker =
                new KafkaShareConsumer<>(
                        properties, new StringDeserializer(), new StringDeserializer())) {
            worker.subscribe(List.of("jobs"));
            await().pollInSameThread()
                    .until(() -> {
                        worker.poll(Duration.ofMillis(50));
                        return admin.get(API + "/detail?group=workers").body().contains("\"jobs\"");
                    });
            JsonNode members = admin.json(API + "/detail?group=workers").path("membership");
            assertThat(members.path("type").asText()).isEqualTo("Share");
            assertThat(members.findValuesAsText("topic")).containsExactly("jobs");
        }

        String wish =
                "{\"group\": \"workers\", \"to\": \"offset\", \"value\": \"6\", \"topics\": [\"jobs:0\"]}";
        String plan = admin.post(API + "/seek/plan", wish).body();
        await().untilAsserted(() ->
                assertThat(admin.post(API + "/seek?confirm=workers", plan).body())
                        .doesNotContain("error"));

        await().untilAsserted(() ->
                assertThat(admin.json(API + "?search=workers").findValuesAsText("records"))
                        .containsExactly("4"));
        assertThat(admin.json(API + "?search=workers").findValue("timeMs").asLong())
                .isBetween(4 * SampleGroups.HOUR_MS, 5 * SampleGroups.HOUR_MS);
    }

    @Test
    void streamsAndConnectGroupsAreDescribed() throws Exception {
        SampleGroups.commit(broker, "creates-the-offsets-topic", "orders", 10);
        var topology =
                new StreamsGroupHeartbeatRequestData.Topology()
                        .setSubtopologies(
                                List.of(
                                        new StreamsGroupHeartbeatRequestData.Subtopology()
                                                .setSubtopologyId("0")
                                                .setSourceTopics(List.of("orders"))));
        send(
                new StreamsGroupHeartbeatRequest.Builder(
                                new StreamsGroupHeartbeatRequestData()
                                        .setGroupId("app")
                                        .setMemberId("m")
                                        .setProcessId("p")
                                        .setRebalanceTimeoutMs(600_000)
                                        .setTopology(topology)
                                        .setActiveTasks(List.of())
                                        .setStandbyTasks(List.of())
                                        .setWarmupTasks(List.of()))
                        .build());
        var protocols = new JoinGroupRequestData.JoinGroupRequestProtocolCollection();
        protocols.add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("sessioned"));
        send(
                new JoinGroupRequest.Builder(
                                new JoinGroupRequestData()
                                        .setGroupId("connectors")
                                        .setProtocolType("connect")
                                        .setSessionTimeoutMs(600_000)
                                        .setRebalanceTimeoutMs(600_000)
                                        .setProtocols(protocols))
                        .build((short) 3));

        JsonNode streams = admin.json(API + "/detail?group=app");
        JsonNode connect = admin.json(API + "/detail?group=connectors");

        assertThat(streams.findValuesAsText("type")).containsExactly("Streams", "Streams");
        assertThat(streams.path("membership").findValue("assignment").toString())
                .isEqualTo("[{\"topic\":\"orders\",\"partitions\":[0,1]}]");
        assertThat(connect.findValuesAsText("protocol")).containsExactly("connect", "connect");
        assertThat(connect.path("membership").path("members")).hasSize(1);
        assertThat(connect.path("detail").path("group").path("members").asInt()).isOne();
        assertThat(admin.get("/groups/detail?group=connectors").body()).contains("No offsets");
    }

    private static void send(AbstractRequest request) throws Exception {
        String address = broker.broker().kafka();
        try (Socket socket = new Socket(Utils.getHost(address), Utils.getPort(address))) {
            byte[] bytes =
                    Utils.toArray(
                            request.serializeWithHeader(
                                    new RequestHeader(
                                            request.apiKey(), request.version(), "raw", 1)));
            socket.getOutputStream()
                    .write(
                            ByteBuffer.allocate(4 + bytes.length)
                                    .putInt(bytes.length)
                                    .put(bytes)
                                    .array());
            assertThat(socket.getInputStream().read()).as("an answer").isNotNegative();
        }
    }

    private static String plan(String group, String to, String value) throws Exception {
        return admin.post(
                        API + "/seek/plan",
                        new ObjectMapper()
                                .writeValueAsString(
                                        Map.of("group", group, "to", to, "value", value)))
                .body();
    }

    private static List<String> offsets(String plan) throws Exception {
        assertThat(plan).doesNotContain("error");
        return new ObjectMapper().readTree(plan).findValuesAsText("offset");
    }
}
