// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.varve.broker.feature.restore.TopicRestoreRoutes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The life of borrowed objects, with a broker that deletes everything as soon as it may.
@Tag("long")
class BorrowedTopicTest {
    private static final Map<String, String> HASTY =
            Map.of(
                    "archive.interval.ms",
                    "100",
                    "archive.orphan.scan.interval.ms",
                    "2000",
                    "archive.delete.grace.ms",
                    "1000",
                    "archive.topic.undelete.ms",
                    "4000",
                    "log.retention.check.interval.ms",
                    "200");

    @TempDir private Path folder = Path.of("");

    private TopicClients start(String data, Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>(settings);
        all.put("log.dirs", folder.resolve(data).toString());
        return new TopicClients(new OneBroker(folder, all), folder.resolve("bucket"));
    }

    private static List<String> segments(TopicClients at, String topic) throws Exception {
        return at.keys("topics/" + topic + "/").stream()
                .filter(key -> key.contains("/segments/"))
                .toList();
    }

    private static void fill(TopicClients at, String topic) {
        at.done("topic create " + topic + " --partitions 1");
        at.write(topic, "a", "b");
        at.done("archive flush --segments");
        at.write(topic, "c");
    }

    @Test
    void borrowedObjectsOutliveTheirOwnersAndGoWithTheLastBorrower() throws Exception {
        TopicClients at = start("data", HASTY);
        try (OneBroker _ = at.broker()) {
            fill(at, "first");
            List<String> lent = segments(at, "first");
            at.done("recover run --yes --topic first --as second");
            at.write("second", "d");
            at.done("recover run --yes --topic second --as third");

            at.done("topic delete first --yes");
            at.done("topic delete second --yes");
            await().until(() ->
                    at.keys("topics/").stream()
                            .noneMatch(key -> key.matches("topics/(first|second)/.*/manifest/.*")));
            await().until(() -> !segments(at, "third").isEmpty());

            assertThat(segments(at, "first")).isEqualTo(lent);
            assertThat(at.read("third")).containsExactly("a@0", "b@1", "c@2", "d@3");
            at.done("audit --level bytes");

            // Long after the shard has last had a reason to think of "first".
            long forgottenMs = System.currentTimeMillis() + 8_000;
            await().until(() -> System.currentTimeMillis() > forgottenMs);
            at.write("third", "e");
            assertThat(at.done("recover plan --cluster").out()).doesNotContain("unknown-topic");
            at.done("topic alter third --config cleanup.policy=compact,delete");
            at.deleteRecords("third", 2);

            await().atMost(Duration.ofSeconds(25))
                    .until(() ->
                            at.keys("holds/").isEmpty()
                                    && at.keys("topics/first/").isEmpty()
                                    && at.keys("topics/second/").isEmpty()
                                    && at.keys("trash/").isEmpty());
            assertThat(at.read("third")).containsExactly("c@2", "d@3", "e@4");
            at.done("audit --level bytes");
        }
    }

    @Test
    void aClusterGoesBackToAfterALoanAndToBeforeItAndAPointKeepsWhatItsTopicsBorrow()
            throws Exception {
        Map<String, String> windowed = new HashMap<>(HASTY);
        windowed.put("restore.window.ms", "3600000");
        TopicClients lost = start("lost", windowed);
        long before;
        long after;
        try (OneBroker _ = lost.broker()) {
            fill(lost, "first");
            before = lost.cut();
            lost.done("topic delete first --yes");
            lost.done("topic undelete first --as second");
            after = lost.cut();
            lost.done("restore-point create lent");
            lost.deleteRecords("second", 3);
            await().until(() -> !lost.keys("retired/").isEmpty());
            lost.done("recover run --yes --topic second --point lent --as third");
            assertThat(lost.read("third")).containsExactly("a@0", "b@1", "c@2");
            lost.done("archive flush");
        }

        for (Map.Entry<Long, String> moment :
                List.of(Map.entry(before, "first"), Map.entry(after, "second"))) {
            lost.done("recover run --cluster --yes --force --at " + moment.getKey());
            TopicClients at = start(moment.getValue(), windowed);
            try (OneBroker _ = at.broker()) {
                assertThat(at.read(moment.getValue())).containsExactly("a@0", "b@1", "c@2");
                at.done("audit --level bytes");
            }
        }
    }

    @Test
    void noTopicIsReplacedWhereNoneMayBeDeleted() throws Exception {
        TopicClients at = start("data", Map.of("delete.topic.enable", "false"));
        try (OneBroker _ = at.broker()) {
            fill(at, "first");

            assertThat(at.refused("recover run --yes --topic first --in-place --at " + at.cut()))
                    .contains("delete.topic.enable");
        }
    }

    /// A broker of an earlier version does not know the routes, and one with a small heap makes no
    /// plan.
    @Test
    void theCommandDoesTheWorkWhenACopyIsAskedForOrTheBrokersCannot() throws Exception {
        TopicClients at = start("data", Map.of());
        HttpServer older =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        AtomicBoolean upgraded = new AtomicBoolean();
        older.createContext("/", exchange -> passOn(exchange, at.broker().http(), upgraded.get()));
        older.start();
        try (OneBroker _ = at.broker()) {
            fill(at, "first");
            String through = " --http 127.0.0.1:" + older.getAddress().getPort();

            assertThat(
                            at.json(
                                            "recover-run-topic",
                                            "recover run --yes --topic first --as asked --copy")
                                    .at("/copied")
                                    .asBoolean())
                    .isTrue();
            at.done("topic delete first --yes");
            assertThat(at.refused("topic undelete first --in-place --yes" + through))
                    .contains("finish the upgrade");
            assertThat(at.done("topic undelete first" + through).err()).contains("must be copied");

            assertThat(at.read("first"))
                    .containsExactly("a@0", "b@1", "c@2")
                    .isEqualTo(at.read("asked"));
            assertThat(at.keys("holds/")).isEmpty();

            upgraded.set(true);
            assertThat(at.done("recover run --yes --topic first --as lent" + through).err())
                    .contains("too large");
            assertThat(at.read("lent")).isEqualTo(at.read("first"));
            assertThat(segments(at, "lent")).isEmpty();
            assertThat(at.keys("holds/")).hasSize(1);
        } finally {
            older.stop(0);
        }
    }

    private static void passOn(HttpExchange exchange, String broker, boolean upgraded)
            throws IOException {
        try (exchange;
                HttpClient http = HttpClient.newHttpClient()) {
            String path =
                    exchange.getRequestURI()
                            .toString()
                            .replace(
                                    TopicRestoreRoutes.PATH,
                                    upgraded ? TopicRestoreRoutes.PATH : "/unknown/");
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create("http://" + broker + path))
                            .method(
                                    exchange.getRequestMethod(),
                                    HttpRequest.BodyPublishers.ofByteArray(
                                            exchange.getRequestBody().readAllBytes()))
                            .build();
            HttpResponse<byte[]> answer =
                    http.sendAsync(request, HttpResponse.BodyHandlers.ofByteArray()).join();
            byte[] body =
                    path.endsWith("/plan") ? "{}".getBytes(StandardCharsets.UTF_8) : answer.body();
            exchange.sendResponseHeaders(answer.statusCode(), body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Test
    void compactionRewritesWhatIsBorrowedAndLeavesTheOwnerAlone() throws Exception {
        TopicClients at = start("data", HASTY);
        try (OneBroker _ = at.broker()) {
            fill(at, "first");
            at.done("recover run --yes --topic first --as second");
            at.write("second", "a", "c");
            at.done(
                    "topic alter second --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0");
            at.done("archive flush --segments");

            await().until(() -> at.keys("holds/").isEmpty());

            await().untilAsserted(() ->
                    assertThat(at.read("second")).containsExactly("b@1", "a@3", "c@4"));
            assertThat(at.read("first")).containsExactly("a@0", "b@1", "c@2");
            at.done("audit --level bytes");
        }
    }

    @Test
    void aClusterComesBackWithItsBorrowersAndALostObjectIsNamedAndCanBeGivenUp() throws Exception {
        TopicClients lost = start("lost", Map.of());
        try (OneBroker _ = lost.broker()) {
            fill(lost, "first");
            lost.done("topic delete first --yes");
            lost.done("topic undelete first --as second");
            lost.write("second", "d");
            lost.done("archive flush");
        }
        lost.done("recover run --cluster --yes --force");

        TopicClients at = start("new", Map.of());
        try (OneBroker _ = at.broker()) {
            assertThat(at.read("second")).containsExactly("a@0", "b@1", "c@2", "d@3");
            at.done("audit --level bytes");
            at.done("archive flush --segments");
        }
        String segment = segments(at, "first").getFirst();
        Files.delete(at.bucket().resolve(segment));

        assertThat(at.run("audit --topic second").out()).contains("missing-object", segment);
        assertThat(at.run("recover plan --cluster").out()).contains("missing-object", segment);
        assertThat(at.run("bucket repair --yes").out()).contains("has borrowed it");
        assertThat(at.run("recover run --cluster --yes --force --accept-loss").exitCode())
                .isEqualTo(1);
        TopicClients last = start("last", Map.of());
        try (OneBroker _ = last.broker()) {
            assertThat(last.read("second")).containsExactly("c@2", "d@3");
        }
    }
}
