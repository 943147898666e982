// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a link makes of a source's topics at once, and what it refuses.
class LinkCreateTest {
    @TempDir static Path folder;

    @SuppressWarnings("NullAway.Init")
    private static TopicClients source;

    @SuppressWarnings("NullAway.Init")
    private static TopicClients here;

    @BeforeAll
    static void start() throws Exception {
        source =
                new TopicClients(
                        new OneBroker(
                                folder.resolve("source"), Map.of("log.retention.hours", "720")),
                        folder);
        here =
                new TopicClients(
                        new OneBroker(
                                folder.resolve("here"),
                                Map.of(
                                        "log.retention.hours",
                                        "1",
                                        "log.retention.bytes",
                                        "5000000",
                                        "log.cleanup.policy",
                                        "compact")),
                        folder);
    }

    @AfterAll
    static void stop() {
        here.broker().close();
        source.broker().close();
    }

    @Test
    void aTopicGetsTheSourcesDefaultsAndNotOurs() throws Exception {
        source.done("topic create orders --partitions 3");
        source.done("topic create other --partitions 1");

        here.json(
                "link-create",
                "link create prod --topic ord.* --set max.message.bytes=2000000 --from "
                        + source.broker().kafka());
        await().until(() -> here.run("topic describe orders").exitCode() == 0);

        JsonNode topic = here.json("topic-describe", "topic describe orders");
        assertThat(topic.get("partitions")).hasSize(3);
        assertThat(topic.get("configs").toString())
                .isEqualTo(
                        "{\"cleanup.policy\":\"delete\",\"max.message.bytes\":\"2000000\",\"retention.bytes\":\"-1\",\"retention.ms\":\"2592000000\"}");
        await().untilAsserted(() ->
                assertThat(here.done("topic describe orders").out())
                        .contains("linked: read-only", "link prod"));
        assertThat(here.json("link-list", "link list").findValuesAsText("topic"))
                .contains("orders")
                .doesNotContain("other");
        assertThat(here.refused("link create prod --from " + source.broker().kafka()))
                .contains("link exists already");
        assertThat(here.json("link-pause", "link pause prod").get("state").asText())
                .isEqualTo("paused");
        assertThat(here.refused("link promote prod")).contains("link is paused");
        assertThat(here.refused("link promote prod --topic nothing"))
                .contains("no topic of the link matches");
        assertThat(here.json("link-resume", "link resume prod").get("state").asText())
                .isEqualTo("following");
        assertThat(here.refused("link delete prod"))
                .contains("not confirmed", "make them writable", "orders");
    }

    @Test
    void aBackupKeepsAsMuchAsItsSourceOrSaysSo() throws Exception {
        for (String topic : List.of("ever", "ever-too")) {
            source.done("topic create " + topic + " --partitions 1 --config retention.ms=-1");
        }
        source.done("topic create month --partitions 1");
        String from = " --from " + source.broker().kafka();

        Run less =
                here.done(
                        "link create less --topic ever --set retention.ms=31536000000 --acls"
                                + from);
        Run more = here.done("link create more --topic ever-too,month --keep-at-least 365d" + from);

        assertThat(less.out()).contains("problem keeps-less", "topic=ever,", "NOT enforced");
        assertThat(more.out()).doesNotContain("problem");
        await().untilAsserted(() ->
                assertThat(here.run("cluster health").out())
                        .contains("link=less, problem=keeps-less"));
        assertThat(
                        here.json("topic-describe", "topic describe ever-too")
                                .at("/configs/retention.ms")
                                .asText())
                .isEqualTo("-1");
        assertThat(
                        here.json("topic-describe", "topic describe month")
                                .at("/configs/retention.ms")
                                .asText())
                .isEqualTo("31536000000");
        assertThat(here.done("link promote less --force").out())
                .contains("warning: records are deleted here", "warning: the ACLs");
    }

    @Test
    void groupsOfAListFollowAlsoWhenAnOffsetIsRemovedAndSkippedTopicsAreNamed() throws Exception {
        for (String topic : List.of("shop", "shop-2", "__heartbeat.shop")) {
            source.done("topic create " + topic + " --partitions 1");
        }
        source.commit("a", "shop", 0);
        source.commit("a", "shop-2", 0);
        source.commit("b", "shop", 0);

        Run created =
                here.done(
                        "link create shop --topic .*shop.* --group a,b --from "
                                + source.broker().kafka());

        assertThat(created.out()).contains("two underscores: topic=__heartbeat.shop");
        await().until(() -> here.offsets("a").size() == 2 && here.offsets("b").size() == 1);
        source.done("group delete b --yes");
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", source.broker().kafka()))) {
            admin.deleteConsumerGroupOffsets("a", Set.of(new TopicPartition("shop", 0)))
                    .all()
                    .get();
        }
        await().untilAsserted(() -> assertThat(here.offsets("a")).containsOnlyKeys("shop-2"));
        assertThat(here.offsets("b")).containsOnlyKeys("shop");
    }

    @Test
    void aLinkThatCannotWorkIsRefusedAndChangesNothing() throws Exception {
        source.done("topic create both --partitions 1");
        source.done("topic create bold --partitions 1");
        here.done("topic create both --partitions 1");
        String create = "link create bad --from " + source.broker().kafka();

        assertThat(here.refused(create + " --topic bo.*"))
                .contains("a topic of that name exists here already: topics=both");
        assertThat(here.refused("link create bad --from " + here.broker().kafka()))
                .contains("the source is this cluster itself");
        assertThat(here.refused("link create bad --from no-port")).contains("give HOST:PORT");
        assertThat(here.refused(create + " --topic *bold")).contains("not a regular expression");
        assertThat(here.refused(create + " --topic bold --set retention.ms=soon"))
                .contains("bad value: key=retention.ms");
        assertThat(here.refused(create + " --from-config " + folder.resolve("none")))
                .contains("cannot read --from-config");
        assertThat(here.refused(create.replace("bad", "a/b"))).contains("not a name for a link");

        assertThat(here.done("link list").out()).doesNotContain("bad");
        assertThat(here.done("topic list").out()).doesNotContain("bold");
    }
}
