// SPDX-License-Identifier: Apache-2.0
package io.varve.console.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.console.site.Show;
import io.varve.console.testing.Browser;
import io.varve.console.testing.Caller;
import io.varve.console.testing.ConsoleBroker;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.By;

/// The pages and routes of records on one broker with users.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RecordsTest {
    private static final String MARKUP = "<img src=x onerror=alert(1)>\"'</script>";

    private ConsoleBroker broker;
    private Caller admin;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        broker = ConsoleBroker.secured(folder, Map.of("transaction.state.log.num.partitions", "1"));
        admin = broker.as(ConsoleBroker.ADMIN);
    }

    @AfterAll
    void stop() {
        broker.close();
    }

    static String api(String topic) {
        return "/api/v1/topics/" + topic + "/records";
    }

    /// Follows `next` to the end.
    static List<JsonNode> readAll(Caller caller, String path) throws Exception {
        return readAll(caller, path, "");
    }

    static List<JsonNode> readAll(Caller caller, String path, String start) throws Exception {
        List<JsonNode> records = new ArrayList<>();
        int silentSteps = 0;
        for (String next = start; next != null; ) {
            JsonNode step = caller.json(Show.link(path, "next", next));
            step.path("records").forEach(records::add);
            silentSteps += step.path("stop").asText().equals("UNAVAILABLE") ? 1 : 0;
            assertThat(silentSteps).as("%s", step).isLessThan(20);
            next = step.path("next").textValue();
        }
        return records;
    }

    static void create(
            ConsoleBroker broker, String topic, int partitions, Map<String, String> configs)
            throws Exception {
        broker.admin()
                .createTopics(
                        List.of(
                                new NewTopic(topic, Optional.of(partitions), Optional.empty())
                                        .configs(configs)))
                .all()
                .get();
    }

    /// A page and the steps that its script would load.
    private static String page(Caller caller, String path) throws Exception {
        String html = caller.get(path).body();
        Matcher running = Pattern.compile("data-running=\"([^\"]+)\"").matcher(html);
        return running.find()
                ? html
                        + page(
                                caller.with("HX-Request", "true"),
                                running.group(1).replace("&amp;", "&"))
                : html;
    }

    private List<String> values(String path) throws Exception {
        return readAll(admin, path).stream()
                .map(record ->
                        record.at("/value/text").asText() + record.path("transaction").asText(""))
                .toList();
    }

    @Test
    void aRecordIsWrittenAsItWasTypedAndDownloadedAsTheCommandPrintsIt() throws Exception {
        broker.createTopic("typed", 3);

        assertThat(
                        admin.form(
                                        "/records/produce?topic=typed",
                                        "key",
                                        " k ",
                                        "value",
                                        "=1\r\n\r\n ü+% ",
                                        "headers",
                                        "a=b=c\r\n\r\nbare\r\na=2",
                                        "partition",
                                        "1")
                                .statusCode())
                .isEqualTo(303);
        admin.form(
                "/records/produce?topic=typed",
                "key",
                "",
                "value",
                "",
                "tombstone",
                "true",
                "partition",
                "1");
        assertThat(admin.post(api("typed"), "{\"partition\": 1, \"valueBase64\": \"/wA=\"}").body())
                .contains("\"offset\":2");

        HttpResponse<String> file = admin.get(api("typed") + "/download");
        assertThat(file.headers().firstValue("Content-Disposition"))
                .hasValue("attachment; filename=\"records-typed.jsonl\"");
        assertThat(file.body().replaceAll("\"timestamp\":\"[^\"]+\",", ""))
                .isEqualTo(
                        """
                        {"topic":"typed","partition":1,"offset":0,"key":" k ","value":"=1\\n\\n ü+% ","headers":{"a":"2","bare":null},"headersBase64":[{"key":"a","value":"Yj1j"},{"key":"bare","value":null},{"key":"a","value":"Mg=="}]}
                        {"topic":"typed","partition":1,"offset":1,"key":null,"value":null,"headers":{}}
                        {"topic":"typed","partition":1,"offset":2,"key":null,"value":"�\\u0000","headers":{},"valueBase64":"/wA="}
                        """);
        assertThat(admin.get(api("typed") + "/1/0/value").body()).isEqualTo("=1\n\n ü+% ");
        assertThat(admin.get(api("typed") + "/1/1/value").statusCode()).isEqualTo(404);
        assertThat(admin.get(api("typed") + "/download?from=1&limit=1").body().lines())
                .singleElement()
                .asString()
                .contains("\"offset\":1");
    }

    @Test
    void aKeyGoesToThePartitionThatKafkasProducerPicks() throws Exception {
        broker.createTopic("keyed", 7);
        broker.produce(List.of(new ProducerRecord<>("keyed", "some key", "client")));

        admin.post(api("keyed"), "{\"key\": \"some key\", \"value\": \"console\"}");

        assertThat(readAll(admin, api("keyed") + "?in=key&search=some%20key"))
                .map(record -> record.path("offset").asInt())
                .containsExactly(1, 0);
    }

    @Test
    void badInputIsRefusedAndChangesNothing() throws Exception {
        create(
                broker,
                "strict",
                1,
                Map.of("cleanup.policy", "compact", "max.message.bytes", "1000"));
        Map<String, String> bodies =
                Map.of(
                        "{}",
                        "no value",
                        "{\"value\": \"v\"}",
                        "without key",
                        "{\"key\": \"k\", \"value\": \"v\", \"tombstone\": true}",
                        "a tombstone has no value",
                        "{\"key\": \"k\", \"valueBase64\": \"!\"}",
                        "not Base64",
                        "{\"key\": \"k\", \"value\": \"\\ud800\"}",
                        "surrogate",
                        "{\"key\": \"k\", \"value\": \"v\", \"headers\": [null]}",
                        "no key",
                        "{\"key\": \"k\", \"value\": \"v\", \"partition\": 1}",
                        "from 0 to 0",
                        "{\"key\": \"k\", \"value\": \"" + "v".repeat(1_000) + "\"}",
                        "max.message.bytes");
        Map<String, String> reads =
                Map.of(
                        "?from=yesterday",
                        "not a position",
                        "?partition=1",
                        "from 0 to 0",
                        "?in=script&search=a",
                        "text, key, header, field",
                        "?in=field&search=a%20b",
                        "write it like",
                        "?limit=501",
                        "1 to 500",
                        "?next=AAAA",
                        "damaged",
                        "/0/0",
                        "the partition is empty",
                        "/0/x",
                        "two numbers",
                        "/download?from=live",
                        "no end");

        for (var body : bodies.entrySet()) {
            assertRefused(admin.post(api("strict"), body.getKey()), body.getValue());
        }
        for (var read : reads.entrySet()) {
            assertRefused(admin.get(api("strict") + read.getKey()), read.getValue());
        }
        assertRefused(admin.get(api("stricd")), "did you mean strict");
        assertRefused(admin.get("/records?topic=a%22%3Cb"), "No such topic");
        assertRefused(
                admin.post(api("__consumer_offsets"), "{\"key\": \"k\", \"value\": \"v\"}"),
                "topic");
        assertThat(page(admin, "/records?topic=strict")).contains("No records");
    }

    private static void assertRefused(HttpResponse<String> answer, String why) {
        assertThat(answer.body()).contains(why);
        assertThat(answer.statusCode()).as(answer.body()).isIn(400, 404);
    }

    @Test
    void abortedAndOpenTransactionsAreShownOnlyOnRequest() throws Exception {
        broker.createTopic("ledger", 1);
        Properties settings = broker.client();
        settings.put("transactional.id", "ledger");
        settings.put("compression.type", "zstd");
        try (var producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            for (String value : List.of("a", "b", "c")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("ledger", value)).get();
                if (value.equals("a")) {
                    producer.abortTransaction();
                } else if (value.equals("b")) {
                    producer.commitTransaction();
                }
            }

            assertThat(values(api("ledger") + "?limit=1")).containsExactly("bCOMMITTED");
            assertThat(values(api("ledger") + "?uncommitted=true&from=oldest"))
                    .containsExactly("aABORTED", "bCOMMITTED", "cUNDECIDED");
            assertThat(admin.get(api("ledger") + "/download").body().lines()).hasSize(1);
            assertThat(page(admin, "/records?topic=ledger&search=c"))
                    .contains("hidden by an open transaction", "Not all records were searched");
            assertThat(admin.get(api("ledger") + "/0/1").body()).contains("end of a transaction");
        }
    }

    @Test
    void aUserReadsAndWritesOnlyWhereItsAclsAllow() throws Exception {
        broker.addUser("alice");
        for (String topic : List.of("open", "opens-not")) {
            broker.createTopic(topic, 1);
            broker.produce(List.of(new ProducerRecord<>(topic, MARKUP, "in " + topic)));
        }
        broker.allow("alice", AclOperation.READ, ResourceType.TOPIC, "open");
        Caller alice = broker.as("alice");

        assertThat(alice.get("/records").body()).contains("topic=open").doesNotContain("opens-not");
        assertThat(page(alice, "/records?topic=open"))
                .contains("in open", "&lt;img")
                .doesNotContain("<img src=x", "Produce");
        for (String topic : List.of("opens-not", "missing")) {
            for (String path :
                    List.of(
                            api(topic),
                            api(topic) + "/download",
                            api(topic) + "/0/0",
                            api(topic) + "/0/0/value",
                            api(topic) + "/0/0/key",
                            "/records?topic=" + topic,
                            "/records/detail?offset=0&topic=" + topic)) {
                HttpResponse<String> answer = alice.get(path);
                assertThat(answer.statusCode()).as(path).isEqualTo(403);
                assertThat(answer.body()).contains("it takes Read on topic " + topic);
            }
        }
        assertThat(alice.post(api("open"), "{\"value\": \"v\"}").statusCode()).isEqualTo(403);
        assertThat(alice.form("/records/produce?topic=open", "value", "v").statusCode())
                .isEqualTo(403);
        assertThat(values(api("open"))).hasSize(1);
    }

    @Test
    void aQuotaHoldsASearchBack() throws Exception {
        broker.addUser("slow");
        broker.createTopic("heavy", 1);
        broker.allow("slow", AclOperation.READ, ResourceType.TOPIC, "heavy");
        broker.produce(Collections.nCopies(3, new ProducerRecord<>("heavy", "x".repeat(500_000))));
        throttle("slow");

        JsonNode step = broker.as("slow").json(api("heavy") + "?search=y&timeMs=30000");

        assertThat(step.path("stop").asText()).isEqualTo("QUOTA");
        assertThat(step.path("offsetsLeft").asInt()).isEqualTo(2);
        assertThat(broker.as("slow").get(api("heavy") + "/download").body())
                .contains("your quota is used up");
    }

    private void throttle(String user) throws Exception {
        broker.admin()
                .alterClientQuotas(
                        List.of(
                                new ClientQuotaAlteration(
                                        new ClientQuotaEntity(Map.of("user", user)),
                                        List.of(
                                                new ClientQuotaAlteration.Op(
                                                        "consumer_byte_rate", 100.0)))))
                .all()
                .get();
    }

    private void fillShop() throws Exception {
        create(broker, "shop", 3, Map.of("max.message.bytes", "12000000"));
        long startMs = Instant.now().minusSeconds(600).toEpochMilli();
        List<ProducerRecord<String, String>> orders = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            orders.add(
                    new ProducerRecord<>(
                            "shop",
                            i % 3,
                            startMs + 137L * i,
                            "order-" + (48_000 + i),
                            "{\"id\":"
                                    + (9_007_199_254_740_993L + i)
                                    + ",\"customer\":{\"name\":\""
                                    + List.of(
                                                    "Ada Okafor",
                                                    "Jürgen Weiß",
                                                    "Mei Tanaka",
                                                    "Luis Prado")
                                            .get(i % 4)
                                    + "\",\"country\":\"DE\"},\"total\":"
                                    + i % 97
                                    + ".50,\"items\":[{\"sku\":\"A-"
                                    + i % 40
                                    + "\",\"count\":2}]}",
                            List.of(
                                    new RecordHeader("trace", ("7f3a" + i).getBytes(UTF_8)),
                                    new RecordHeader("source", "checkout".getBytes(UTF_8)))));
        }
        orders.add(new ProducerRecord<>("shop", 0, "order-48001", null));
        orders.add(
                new ProducerRecord<>(
                        "shop",
                        1,
                        MARKUP,
                        MARKUP + (char) 0x202e + "evil\033\n",
                        List.of(new RecordHeader(MARKUP, MARKUP.getBytes(UTF_8)))));
        broker.produce(orders);
        admin.post(
                api("shop"), "{\"partition\": 0, \"valueBase64\": \"AAAAAAcQb3JkZXItNDL/gAE=\"}");
    }

    @Test
    @Tag("browser")
    @Tag("long")
    @Tag("every-run")
    void aPersonReadsSearchesAndWrites() throws Exception {
        fillShop();
        broker.addUser("dana");
        broker.allow("dana", AclOperation.ALL, ResourceType.TOPIC, "shop");
        try (Browser browser = Browser.at(broker.url()).logIn("dana")) {
            browser.open("/records").click("shop").sees("50 records");
            browser.open("/records?topic=shop&limit=4")
                    .sees("4 records")
                    .click("More")
                    .sees("8 records");
            browser.click("999").sees("Download value").sees("\"id\": 9007199254743992");
            browser.driver().findElement(By.xpath("//tr[contains(., 'evil')]//a")).click();
            browser.sees("</script>\\u202eevil\\x1b\n").check("records-list");
            assertThat(browser.driver().findElements(By.cssSelector("main img"))).isEmpty();
            browser.click("Hex").sees("00000000  3c 69 6d 67");

            browser.type("Search in", "JSON")
                    .type("Search for", "id = 9007199254740995")
                    .click("Show")
                    .sees("1 found")
                    .sees("All records were searched")
                    .sees("order-48002");
            browser.open("/records?topic=shop&from=oldest&partition=1&search=evil&bytes=1")
                    .sees("Stopped at the limit of 1 B. Not all records were searched.");

            browser.open("/records?topic=shop&from=live").sees("Waiting for new records");
            broker.produce(List.of(new ProducerRecord<>("shop", "first live")));
            browser.sees("first live").click("Pause").sees("Paused");
            broker.produce(List.of(new ProducerRecord<>("shop", "while paused")));
            browser.click("Go on").sees("while paused").sees("first live");

            browser.click("Produce")
                    .type("Key", "typed")
                    .type("Value", "one\ntwo")
                    .type("Headers", "by=hand")
                    .check("records-produce");
            browser.click("Write record").sees("Written to partition").sees("one\\ntwo");

            admin.post(
                    api("shop"),
                    "{\"partition\": 2, \"value\": \"[" + "1234,".repeat(2_000_000) + "0]\"}");
            browser.open("/records?topic=shop&partition=2&limit=5").sees("9.5 MiB");
            browser.driver().findElement(By.cssSelector("a[data-record]")).click();
            browser.sees("Only the start of 9.5 MiB is shown");
            assertThat(browser.text()).hasSizeLessThan(300_000);

            throttle("dana");
            browser.open("/records?topic=shop&partition=2&search=none&timeMs=1000000000")
                    .sees("Waiting for your quota")
                    .click("Stop")
                    .sees("Not all records were searched")
                    .sees("Go on");
        }
    }
}
