// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStores;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.snapshot.Moment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One broker mounts the topics of another, and Kafka's consumer must get the same from both.
class MountTest {
    private static final TopicPartition MOUNTED = new TopicPartition("mounted", 0);
    private static final Map<String, String> EAGER =
            Map.of(
                    "archive.interval.ms",
                    "100",
                    "archive.direct.bytes",
                    "300",
                    "log.retention.check.interval.ms",
                    "200",
                    "group.initial.rebalance.delay.ms",
                    "0",
                    "transaction.state.log.num.partitions",
                    "1",
                    "share.coordinator.state.topic.num.partitions",
                    "1");

    @TempDir Path folder;
    private TopicClients writer;
    private TopicClients here;

    private TopicClients start(String cluster, String disk, Map<String, String> more)
            throws Exception {
        Map<String, String> settings = new HashMap<>(EAGER);
        settings.put("log.dirs", folder.resolve(cluster).resolve(disk).toString());
        settings.putAll(more);
        return new TopicClients(
                new OneBroker(folder.resolve(cluster), settings),
                folder.resolve(cluster).resolve("bucket"));
    }

    private void startAndMount(Map<String, String> ofWriter) throws Exception {
        writer = start("writer", "first", ofWriter);
        here = start("here", "first", Map.of());
        writer.done("topic create orders --partitions 1");
        writer.write("orders", "a", "b", "c");
        writer.done("archive flush");
        here.json("mount", mount("orders --as mounted"));
    }

    private String mount(String words) {
        return "mount " + words + " --bucket " + writer.bucket().toUri();
    }

    @AfterEach
    void stop() {
        Stream.of(here, writer).filter(Objects::nonNull).forEach(each -> each.broker().close());
    }

    private void awaitSame() {
        await().untilAsserted(
                        () -> assertThat(here.read("mounted")).isEqualTo(writer.read("orders")));
    }

    private TopicClients restored(
            TopicClients lost, String cluster, Moment moment, Map<String, String> more)
            throws Exception {
        lost.broker().close();
        try (ObjectStore store = ObjectStores.open(lost.bucket().toUri().toString())) {
            var _ =
                    new RecoveryRun(
                                    store,
                                    RecoveryOptions.careful("test").withForce().withMoment(moment),
                                    InstantSource.system(),
                                    _ -> {})
                            .run();
        }
        return start(cluster, "second", more);
    }

    private KafkaConsumer<String, String> readerAtTheEnd() {
        KafkaConsumer<String, String> reader = here.consumer(Map.of("auto.offset.reset", "none"));
        reader.assign(List.of(MOUNTED));
        reader.seekToBeginning(List.of(MOUNTED));
        TopicClients.readToEnd(reader, MOUNTED);
        return reader;
    }

    private static void requireTruncatedAt(long offset, KafkaConsumer<String, String> reader) {
        assertThatThrownBy(() ->
                        await().pollInSameThread()
                                .until(() -> !reader.poll(Duration.ofMillis(100)).isEmpty()))
                .isInstanceOfSatisfying(
                        LogTruncationException.class,
                        told ->
                                assertThat(told.divergentOffsets().get(MOUNTED).offset())
                                        .isEqualTo(offset));
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void aMountIsItsWritersTopicForConsumersAndRefusesChanges() throws Exception {
        startAndMount(Map.of());
        long later = writer.cut();
        try (var producer = writer.producer(Map.of("transactional.id", "t"))) {
            producer.initTransactions();
            producer.beginTransaction();
            TopicClients.send(producer, "orders", "aborted".repeat(100));
            producer.abortTransaction();
            producer.beginTransaction();
            TopicClients.send(producer, "orders", "open");
            await().until(() -> here.json("mounts", "mounts").findValue("endOffset").asLong() == 6);
            assertThat(here.read("mounted")).containsExactly("a@0", "b@1", "c@2");
            producer.commitTransaction();
        }
        writer.done("topic add-partitions orders --partitions 2");
        writer.deleteRecords("orders", 1);

        await().untilAsserted(() ->
                assertThat(here.read("mounted")).containsExactly("b@1", "c@2", "open@5"));
        await().until(() ->
                here.json("topic-describe", "topic describe mounted").at("/mount/readable").size()
                        == 2);
        try (var reader = readerAtTheEnd()) {
            assertThat(reader.offsetsForTimes(Map.of(MOUNTED, later)).get(MOUNTED).offset())
                    .isEqualTo(3);
            reader.seek(MOUNTED, 0);
            assertThatThrownBy(() -> reader.poll(Duration.ofMinutes(1)))
                    .isInstanceOf(OffsetOutOfRangeException.class);
        }
        assertThat(here.done("mounts").out()).contains("retention has overtaken a reader");
        assertThat(here.refused("consume mounted --from 0 --until-end"))
                .contains("retention has overtaken a reader", "offset=0, logStartOffset=1");
        assertThat(here.done("consume mounted --group g --from earliest --max 1").out())
                .isEqualTo("b\n");
        assertThat(here.json("group-lag", "group lag g").findValuesAsText("lag")).contains("5");
        refusesChanges();

        assertThat(here.refused("unmount mounted")).contains("not confirmed");
        here.json("unmount", "unmount mounted --yes");
        assertThat(here.done("topic list").out()).doesNotContain("mounted");
        assertThat(here.refused("topic undelete mounted"))
                .contains("has no records in this bucket");
    }

    private void refusesChanges() {
        try (var producer = here.producer(Map.of())) {
            assertThatThrownBy(producer.send(new ProducerRecord<>("mounted", "x"))::get)
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("is mounted");
        }
        assertThatThrownBy(() -> here.deleteRecords("mounted", 2))
                .hasCauseInstanceOf(PolicyViolationException.class);
        assertThat(here.refused("topic add-partitions mounted --partitions 9"))
                .contains("read-only");
        assertThat(here.refused("topic alter mounted --config retention.ms=1"))
                .contains("its writer's settings");
        here.done("topic create orders");
        assertThat(here.refused(mount("orders"))).contains("already exists", "--as");
        assertThat(here.refused("unmount orders")).contains("no such mount");
        assertThat(here.refused(mount("nothing"))).contains("no such topic");
        assertThat(here.refused(mount("orders --as a/b"))).contains("is invalid");
        assertThat(here.refused(mount("orders --as __transaction_state")))
                .contains("internal topics");
        assertThat(here.refused(mount("orders --as x") + "topics")).contains("holds no cluster");
        assertThat(here.refused("mount orders --as x --bucket " + here.bucket().toUri()))
                .contains("own bucket");
    }

    @Tag("long")
    @Test
    void aMountFollowsThroughMergingCompactionAndARestoreOfItsWriter() throws Exception {
        Map<String, String> deleting =
                Map.of("archive.delete.grace.ms", "1000", "restore.window.ms", "0");
        startAndMount(deleting);
        for (int i = 0; i < 12; i++) {
            writeSegment("k" + i % 5);
        }

        List<String> small = segments();
        assertThat(small).hasSizeGreaterThan(10);
        // The restore's checkpoint names the small segments, so the mount relies on them.
        writer = restored(writer, "writer", Moment.NEWEST_TICK, deleting);
        writeSegment("k0");
        awaitSame();
        for (int i = 0; i < 7; i++) {
            writeSegment("k" + i % 5);
        }
        await().atMost(Duration.ofMinutes(3)).until(() -> Collections.disjoint(segments(), small));
        awaitSame();
        assertThat(here.read("mounted")).hasSize(23);

        writer.done(
                "topic alter orders --config cleanup.policy=compact --config min.cleanable.dirty.ratio=0");
        await().until(() -> writer.read("orders").size() == 8);
        awaitSame();

        writer.write("orders", "last");
        awaitSame();
        assertThat(here.read("mounted")).hasSize(9).endsWith("last@23");
    }

    private void writeSegment(String key) {
        writer.write("orders", key);
        writer.done("archive flush --segments");
    }

    private List<String> segments() throws Exception {
        return writer.keys("topics/orders/").stream()
                .filter(key -> key.contains("/segments/"))
                .toList();
    }

    @Tag("long")
    @Test
    void aReaderNoticesThatTheWriterOrItsTopicWentBack() throws Exception {
        startAndMount(Map.of());
        long before = writer.cut();
        writer.done("topic add-partitions orders --partitions 2");
        writeSegment("mistake");
        awaitSame();
        await().until(() -> here.done("mounts").out().contains("2/2"));
        try (var reader = readerAtTheEnd()) {
            writer =
                    restored(
                            writer,
                            "writer",
                            new Moment.At(Instant.ofEpochMilli(before)),
                            Map.of());
            writer.write("orders", "d", "e");
            awaitSame();
            requireTruncatedAt(3, reader);
        }
        assertThat(here.done("mounts").out()).contains("fewer partitions");

        before = writer.cut();
        writer.write("orders", "mistake");
        awaitSame();
        try (var reader = readerAtTheEnd()) {
            writer.done("recover run --topic orders --in-place --yes --at " + before);
            writer.write("orders", "f", "g");
            awaitSame();
            requireTruncatedAt(5, reader);
        }
        assertThat(here.read("mounted"))
                .containsExactly("a@0", "b@1", "c@2", "d@3", "e@4", "f@5", "g@6");
    }

    @Tag("long")
    @Test
    void whatHappensToTheTopicOrItsBucketIsNamed() throws Exception {
        startAndMount(Map.of());
        writer.done("topic delete orders --yes");
        awaitProblem("was deleted at its writer");
        writer.done("topic undelete orders");
        awaitSame();

        writer.done("topic delete orders --yes");
        writer.done("topic create orders");
        writer.write("orders", "other");
        awaitProblem("deleted and created again");
        assertThat(here.refused(mount("orders --as mounted"))).contains("unmount it");
        here.done("unmount mounted");
        here.done(mount("orders --as mounted"));
        awaitSame();

        writer.broker().close();
        Path moved = Files.move(writer.bucket(), folder.resolve("moved"));
        awaitProblem("bucket cannot be read");
        here.done("mount orders --as mounted --bucket " + moved.toUri());
        assertThat(here.read("mounted")).containsExactly("other@0");
        here.done("cluster health");
    }

    private void awaitProblem(String words) {
        await().untilAsserted(() -> assertThat(here.run("cluster health").out()).contains(words));
        assertThat(here.run("mounts").exitCode()).isEqualTo(1);
        assertThat(here.done("topic describe mounted").out()).contains(words);
        assertThat(here.refused("consume mounted --from earliest --until-end")).contains(words);
    }

    @Tag("long")
    @Test
    void aMountAndItsGroupsOutliveTheirClusterAndNoToolTakesItForEmpty() throws Exception {
        startAndMount(Map.of());
        here.commit("g", "mounted", 2);
        beginSharesAtTheStart();
        assertThat(shareUntil("c")).containsExactly("a", "b", "c");
        here.done("archive flush");
        String note = "a mounted topic has no records in this bucket";
        String bucket = here.bucket().toUri().toString();

        assertThat(here.json("audit", "audit --level bytes").toString()).contains(note);
        assertThat(here.done("recover plan --cluster").out()).contains(note);
        assertThat(here.refused("recover run --topic mounted --as copy --yes")).contains(note);
        assertThat(
                        Run.of(
                                        "export",
                                        "--bucket",
                                        bucket,
                                        "--topic",
                                        "mounted",
                                        "--to",
                                        writer.broker().kafka())
                                .err())
                .contains(note);
        Run rehearsal =
                Run.of(
                        "recover",
                        "rehearse",
                        "--bucket",
                        bucket,
                        "--scratch",
                        folder.resolve("scratch").toString());
        assertThat(rehearsal.exitCode()).as(rehearsal.out() + rehearsal.err()).isZero();
        assertThat(rehearsal.out()).contains(note);

        here = restored(here, "here", Moment.NEWEST_TICK, Map.of());
        writer.write("orders", "d");
        awaitSame();
        assertThat(here.offsets("g")).containsEntry("mounted", 2L);
        assertThat(here.done("recover verify").err()).contains(note);
        assertThat(shareUntil("d")).containsExactly("d");
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void groupsThatWereAheadReadWhatTheRestoredWriterGivesTheirOffsets(boolean inPlace)
            throws Exception {
        startAndMount(Map.of());
        beginSharesAtTheStart();
        long before = writer.cut();
        writer.write("orders", "x", "y");
        awaitSame();
        assertThat(shareUntil("y")).hasSize(5);
        here.commit("without-epoch", "mounted", 5);
        here.commit("behind", "mounted", 2);
        here.done("consume mounted --group with-epoch --from earliest --max 5");

        if (inPlace) {
            writer.done("recover run --topic orders --in-place --yes --at " + before);
        } else {
            writer =
                    restored(
                            writer,
                            "writer",
                            new Moment.At(Instant.ofEpochMilli(before)),
                            Map.of());
        }
        writer.write("orders", "d", "e", "f");
        awaitSame();

        for (String group : List.of("without-epoch", "with-epoch")) {
            await().untilAsserted(
                            () -> assertThat(here.offsets(group)).isEqualTo(Map.of("mounted", 3L)));
        }
        assertThat(here.offsets("behind")).isEqualTo(Map.of("mounted", 2L));
        assertThat(shareUntil("f")).endsWith("d", "e", "f");
        here.done("consume mounted --group with-epoch --max 3");
        here.commit("without-epoch", "mounted", 6);
        here.broker().close();
        here = start("here", "first", Map.of());
        assertThat(here.offsets("with-epoch")).isEqualTo(Map.of("mounted", 6L));
        assertThat(here.offsets("without-epoch")).isEqualTo(Map.of("mounted", 6L));
        writer.write("orders", "g");
        assertThat(shareUntil("g")).containsExactly("g");
    }

    private void beginSharesAtTheStart() throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", here.broker().kafka()))) {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.GROUP, "shared"),
                                    List.of(
                                            new AlterConfigOp(
                                                    new ConfigEntry(
                                                            "share.auto.offset.reset", "earliest"),
                                                    AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
    }

    private List<String> shareUntil(String last) {
        List<String> values = new ArrayList<>();
        try (var member =
                new KafkaShareConsumer<>(
                        Map.of("bootstrap.servers", here.broker().kafka(), "group.id", "shared"),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            member.subscribe(List.of("mounted"));
            await().pollInSameThread()
                    .until(() -> {
                        member.poll(Duration.ofMillis(100))
                                .forEach(record -> values.add(record.value()));
                        return values.contains(last);
                    });
            member.commitSync();
        }
        return values;
    }
}
