// SPDX-License-Identifier: Apache-2.0
package io.varve.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.broker.http.Route;
import io.varve.console.site.Show;
import io.varve.console.testing.Browser;
import io.varve.console.testing.Caller;
import io.varve.console.testing.ConsoleBroker;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// What must hold on all pages, routes and downloads. One cluster has a topic and a group that
/// alice may read, others that she may not, and markup wherever users choose the text.
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EveryPageTest {
    private static final String MARKUP = "\"'></textarea></title><x-mark onclick=alert(1)>&lt;";
    private static final String GROUP = "readers" + MARKUP;
    private static final String HIDDEN_TOPIC = "payroll";
    private static final String HIDDEN_GROUP = "auditors";
    private static final String HIDDEN_VALUE = "salary-of-bob";
    private static final String DELETED_TOPIC = "layoffs";

    private ConsoleBroker broker;
    private List<Route> routes;
    private KafkaConsumer<String, String> member;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        broker =
                ConsoleBroker.secured(
                        folder,
                        Map.of(
                                "group.initial.rebalance.delay.ms",
                                "0",
                                "broker.rack",
                                "rack" + MARKUP));
        routes = broker.access().asUser().routes();
        Admin admin = broker.admin();
        for (String topic : List.of("orders", HIDDEN_TOPIC, DELETED_TOPIC)) {
            broker.createTopic(topic, 1);
        }
        var headers = new RecordHeaders().add(MARKUP, MARKUP.getBytes(UTF_8));
        broker.produce(
                List.of(
                        new ProducerRecord<>("orders", 0, MARKUP, MARKUP, headers),
                        new ProducerRecord<>(
                                "orders",
                                0,
                                "=1+1",
                                new ObjectMapper().writeValueAsString(Map.of(MARKUP, MARKUP))),
                        new ProducerRecord<>(HIDDEN_TOPIC, 0, "bob", HIDDEN_VALUE),
                        new ProducerRecord<>(DELETED_TOPIC, 0, "bob", HIDDEN_VALUE)));
        // Her group has also read the hidden topic, and a hidden group hers.
        for (String group : List.of(GROUP, HIDDEN_GROUP)) {
            admin.alterConsumerGroupOffsets(
                            group,
                            Map.of(
                                    new TopicPartition("orders", 0),
                                    new OffsetAndMetadata(0, MARKUP),
                                    new TopicPartition(HIDDEN_TOPIC, 0),
                                    new OffsetAndMetadata(0)))
                    .all()
                    .get();
        }
        Properties client = broker.client();
        client.putAll(
                Map.of(
                        "group.id",
                        GROUP,
                        "client.id",
                        "client" + MARKUP,
                        "enable.auto.commit",
                        "false"));
        member = new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of("orders", HIDDEN_TOPIC));
        await().pollInSameThread().until(() -> !member.poll(Duration.ofMillis(100)).isEmpty());
        broker.addUser("alice");
        broker.addUser("user" + MARKUP);
        broker.allow("alice", AclOperation.READ, ResourceType.TOPIC, "orders");
        broker.allow("alice", AclOperation.READ, ResourceType.GROUP, GROUP);
        broker.allow("user" + MARKUP, AclOperation.READ, ResourceType.TOPIC, "prefix" + MARKUP);
        admin.alterClientQuotas(
                        List.of(
                                new ClientQuotaAlteration(
                                        new ClientQuotaEntity(
                                                Map.of(
                                                        ClientQuotaEntity.CLIENT_ID,
                                                        "client" + MARKUP)),
                                        List.of(
                                                new ClientQuotaAlteration.Op(
                                                        "producer_byte_rate", 1e9)))))
                .all()
                .get();
        assertThat(broker.anonymous().post("/api/v1/archive/flush", "").statusCode())
                .isEqualTo(200);
        admin.deleteTopics(List.of(DELETED_TOPIC)).all().get();
        assertThat(broker.anonymous().post("/api/v1/restore-points?name=before", "").statusCode())
                .isEqualTo(200);
        await().until(() -> broker.anonymous().get("/metrics").body().contains(HIDDEN_GROUP));
    }

    @AfterAll
    void stop() {
        member.close();
        broker.close();
    }

    @Test
    @Tag("every-run")
    void aUserWhoMayReadOneTopicSeesNoOther() throws Exception {
        Crawl crawl = new Crawl(broker.session("alice")).routes(routes, "orders", GROUP);

        assertThat(crawl.failed()).isEmpty();
        for (String hidden :
                List.of(
                        HIDDEN_TOPIC,
                        DELETED_TOPIC,
                        HIDDEN_GROUP,
                        HIDDEN_VALUE,
                        "__consumer_offsets")) {
            assertThat(crawl.showing(hidden)).as(hidden).isEmpty();
        }
        assertThat(crawl.showing("orders")).contains("/topics", "/api/v1/topics");
        assertThat(crawl.showing("readers")).contains("/groups", "/api/v1/groups");
        assertThat(crawl.showing("x-mark")).anyMatch(target -> target.contains("/download"));
    }

    /// An answer may repeat the name that was asked for. It must not tell it from one that does not
    /// exist.
    @Test
    @Tag("every-run")
    void askingForAHiddenNameIsLikeAskingForNone() throws Exception {
        Caller alice = broker.session("alice");
        for (Route route : routes) {
            if (route.method().equals("GET") && route.access() != Route.Access.OPEN) {
                HttpResponse<String> hidden =
                        alice.get(Crawl.target(route, HIDDEN_TOPIC, HIDDEN_GROUP));

                assertThat(hidden.body())
                        .as(route.path())
                        .doesNotContain(HIDDEN_VALUE, DELETED_TOPIC);
                assertThat(hidden.statusCode())
                        .as(route.path())
                        .isNotEqualTo(500)
                        .isEqualTo(
                                alice.get(Crawl.target(route, "payrolls", "auditor")).statusCode());
            }
        }
        assertThat(alice.get("/topics/payrol").body()).doesNotContain(HIDDEN_TOPIC);
    }

    @Test
    @Tag("every-run")
    void aUserWhoMayOnlyReadChangesNothing() throws Exception {
        Caller session = broker.session("alice");
        Caller alice = session.with("csrf-token", session.token());
        List<String> done = new ArrayList<>();
        for (Route route : routes) {
            if (route.method().equals("POST")) {
                for (String topic : List.of("orders", HIDDEN_TOPIC)) {
                    String target =
                            Show.link(
                                    Crawl.target(route, topic, HIDDEN_GROUP),
                                    "confirm",
                                    route.path().contains("groups") ? HIDDEN_GROUP : topic,
                                    "name",
                                    "alice",
                                    "partitions",
                                    2,
                                    "all",
                                    true,
                                    "value",
                                    "v");
                    HttpResponse<String> answer =
                            route.access() == Route.Access.PAGE
                                    ? alice.formWithoutToken(target)
                                    : alice.post(target, "{}");
                    if (answer.statusCode() < 400
                            || answer.statusCode() == 500
                            || answer.body().contains(HIDDEN_VALUE)) {
                        done.add(target + ": " + answer.statusCode());
                    }
                }
            }
        }

        assertThat(done).isEmpty();
        assertThat(broker.admin().listTopics().names().get())
                .containsExactlyInAnyOrder("orders", HIDDEN_TOPIC);
    }

    @Test
    @Tag("every-run")
    void withoutALoginNoPageOrNewRouteAnswers() throws Exception {
        for (Route route : routes) {
            if (route.access() == Route.Access.PAGE || route.access() == Route.Access.USER) {
                String target = Crawl.target(route, "orders", GROUP);
                HttpResponse<String> answer =
                        route.method().equals("GET")
                                ? broker.anonymous().get(target)
                                : broker.anonymous().post(target, "{}");

                assertThat(answer.statusCode())
                        .as(route.path())
                        .isEqualTo(route.access() == Route.Access.PAGE ? 303 : 401);
            }
        }
    }

    @Test
    @Tag("every-run")
    void markupStaysText() throws Exception {
        Caller admin = broker.session(ConsoleBroker.ADMIN);
        Crawl crawl = new Crawl(admin).routes(routes, "orders", GROUP);
        Map<String, HttpResponse<String>> answers = new TreeMap<>(crawl.answers());
        // What is typed into an address comes back in fields and errors.
        for (Route route : routes) {
            for (String parameter :
                    List.of(
                            "topic", "group", "search", "key", "from", "at", "next", "user",
                            "sort")) {
                if (route.method().equals("GET")
                        && route.path().matches("/(?!api|assets|metrics|health).*")) {
                    String target =
                            Show.link(Crawl.target(route, "orders", GROUP), parameter, MARKUP);
                    answers.put(target, admin.get(target));
                }
            }
        }

        assertThat(crawl.failed()).isEmpty();
        answers.forEach((target, answer) -> {
            assertThat(answer.statusCode()).as(target).isNotEqualTo(500);
            assertThat(answer.headers().firstValue("X-Content-Type-Options"))
                    .as(target)
                    .contains("nosniff");
            if (Crawl.isHtml(answer)) {
                // Within an attribute's quotes, "<" is text.
                assertThat(answer.body().replaceAll("=\"[^\"]*\"", ""))
                        .as(target)
                        .doesNotContain("<x-mark");
            }
        });
        for (String section : List.of("/records", "/groups", "/brokers", "/access")) {
            assertThat(crawl.showing("&lt;x-mark"))
                    .as("pages that show it as text")
                    .anyMatch(target -> target.startsWith(section));
        }
    }

    @Test
    @Tag("browser")
    void inABrowserNoPageMakesAnElementOfMarkup() throws Exception {
        Set<String> paths = new HashSet<>();
        var pages =
                new Crawl(broker.session(ConsoleBroker.ADMIN))
                        .routes(routes, "orders", GROUP)
                        .answers();
        try (Browser browser = Browser.at(broker.url()).logIn(ConsoleBroker.ADMIN)) {
            for (var page : pages.entrySet()) {
                String path = page.getKey().split("\\?", 2)[0];
                if (page.getValue().statusCode() == 200
                        && page.getValue().body().contains("<!DOCTYPE")
                        && !page.getKey().endsWith("(part)")
                        && paths.add(path)) {
                    browser.open(page.getKey()).check("page" + path.replace('/', '-'));

                    assertThat(
                                    browser.driver()
                                            .executeScript(
                                                    "return document.querySelectorAll('x-mark, [onclick]').length"))
                            .as(path)
                            .isEqualTo(0L);
                }
            }
        }
        assertThat(paths)
                .contains("/", "/records/detail", "/groups/detail", "/bucket", "/recovery");
    }
}
