// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.broker.feature.mount.MountRoutes;
import io.varve.broker.server.RunningBroker;
import io.varve.broker.shard.MadeUpSource;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.whole.Json;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.PutMode;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RestoredSettings;
import io.varve.recovery.snapshot.GroupPlan;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: a mount gives its writer's records, whatever either cluster loses. Method: real brokers on
/// both sides, and one consumer that may never be reset. As in [EveryMomentIsACrashTest], each
/// prefix of the mounting cluster's bucket is then planned.
@Tag("long")
class MountedTopicCrashTest {
    private static final TopicPartition MOUNTED = new TopicPartition("mounted", 0);

    @TempDir private Path folder = Path.of("");
    private int mirrored;

    @Test
    void aLinkedTopicIsReadOnceWhileEachMountingBrokerStops() throws Exception {
        long seed = Long.getLong("sim.seed", System.nanoTime() & 0xffff_ffffL);
        System.out.println("MountedTopicCrashTest: seed=" + seed);
        MadeUpSource source = new MadeUpSource(seed, 400);
        RecordingBucket bucket = new RecordingBucket(new BucketHistory(List.of()));
        Set<Long> commits = new HashSet<>();
        int first;
        try (RunningBroker writer =
                        RunningBroker.start(
                                folder.resolve("writer"), Map.of("archive.direct.bytes", "200"));
                Cluster here = new Cluster(folder, bucket, Optional.empty(), Duration.ofHours(1))) {
            here.start();
            var copy =
                    new CopiedPartition(source, () -> List.of(writer), new SplittableRandom(seed));
            copy.create(1);
            copy.follow(3);
            copy.flush(true);
            first = bucket.now().position();
            assertThat(
                            mount(
                                    here.http().getLast(),
                                    new MountRoutes.NewMount(
                                            writer.broker.bucketUrl(),
                                            CopiedPartition.NAME.topic(),
                                            null,
                                            null)))
                    .contains("writerTopicId");

            List<Long> read = new ArrayList<>();
            try (var reader = reader(here.bootstrap())) {
                for (int broker : Cluster.BROKERS) {
                    here.stop(broker);
                    here.start();
                    copy.follow(25);
                    copy.flush(broker == 2);
                    readUntil(copy.view().lastStableOffset(), reader)
                            .forEach(record -> read.add(record.offset()));
                    reader.commitSync();
                    commits.add(reader.position(MOUNTED));
                }
            }
            assertThat(read).isNotEmpty().isEqualTo(copy.consume(CopiedPartition.NAME));
            Operator.until(
                    "the bucket has the last commit",
                    () ->
                            offsetsIn(RecoveryPlanner.plan(bucket.history().bucket()))
                                    .contains(Collections.max(commits)));
            assertThat(here.ends()).isEmpty();
        }

        BucketHistory history = bucket.end();
        for (int position = first; position <= history.size(); position++) {
            RecoveryPlan plan = RecoveryPlanner.plan(history.prefix(position).bucket(), 1_000);
            assertThat(plan.lost()).isEmpty();
            assertThat(offsetsIn(plan)).isSubsetOf(commits);
            for (TopicPlan topic : plan.topics()) {
                assertThat(
                                MountRow.isMounted(
                                        RestoredSettings.of(plan).image().configs(), topic.id()))
                        .as("%s at %s", topic.name(), position)
                        .isEqualTo(topic.name().equals(MOUNTED.topic()));
            }
        }
        System.out.println("MountedTopicCrashTest: prefixes=" + (history.size() - first + 1));
    }

    private static List<Long> offsetsIn(RecoveryPlan plan) {
        return plan.groups().stream()
                .flatMap(group -> group.offsets().stream())
                .map(GroupPlan.CommittedOffset::offset)
                .toList();
    }

    @Test
    void anEncryptedTopicIsFollowedThroughAMoveAndTheRebuildOfItsShard() throws Exception {
        String url = Files.createDirectory(folder.resolve("mirror")).toUri().toString();
        try (LosingCluster writer = new LosingCluster(folder);
                RunningBroker here = RunningBroker.start(folder.resolve("here"), Map.of())) {
            writer.begin(Cluster.BROKERS);
            writer.awaitReady();
            Map<String, Object> client = Map.of("bootstrap.servers", writer.kafka(1));
            try (Admin admin = Admin.create(client);
                    var producer =
                            new KafkaProducer<>(
                                    client, new StringSerializer(), new StringSerializer());
                    var reader = reader(here.broker.kafka())) {
                admin.createTopics(
                                List.of(
                                        new NewTopic(
                                                "mounted", Map.of(0, List.of(1), 1, List.of(1)))))
                        .all()
                        .get();
                write(producer, "first");
                mirror(writer, url);
                assertThat(
                                mount(
                                        here.broker.http(),
                                        new MountRoutes.NewMount(url, null, null, null)))
                        .contains("the bucket is encrypted");
                assertThat(
                                mount(
                                        here.broker.http(),
                                        new MountRoutes.NewMount(
                                                url,
                                                null,
                                                null,
                                                writer.key().values().iterator().next())))
                        .contains("writerTopicId");
                assertThat(readUntil(1, reader))
                        .map(ConsumerRecord::value)
                        .containsExactly("first");

                write(producer, "before the move");
                admin.alterPartitionReassignments(
                                Map.of(
                                        MOUNTED,
                                        Optional.of(new NewPartitionReassignment(List.of(3)))))
                        .all()
                        .get();
                Operator.until(
                        "it has moved",
                        () -> admin.listPartitionReassignments().reassignments().get().isEmpty());
                write(producer, "moved");
                mirror(writer, url);
                assertThat(readUntil(3, reader))
                        .map(ConsumerRecord::value)
                        .containsExactly("before the move", "moved");

                write(producer, "lost");
                String rebuild =
                        "shards/"
                                + writer.ask(3, "GET", "topics/mounted/storage").findValue("shard")
                                + "/rebuild";
                writer.stop(3);
                Operator.until(
                        "the shard is rebuilt", () -> writer.ask(1, "POST", rebuild).has("state"));
                write(producer, "rebuilt");
                mirror(writer, url);
                assertThat(readUntil(4, reader))
                        .map(ConsumerRecord::value)
                        .containsExactly("rebuilt");
                reader.seek(MOUNTED, 0);
                assertThat(readUntil(4, reader))
                        .map(ConsumerRecord::value)
                        .containsExactly("first", "before the move", "moved", "rebuilt");
            }
        }
    }

    private static void write(KafkaProducer<String, String> producer, String value)
            throws Exception {
        producer.send(new ProducerRecord<>(MOUNTED.topic(), 0, value, value)).get();
    }

    /// Gives the writer's bucket a URL.
    private void mirror(LosingCluster writer, String url) throws ObjectStoreException {
        writer.flush(false);
        List<BucketHistory.Change> changes = writer.bucket.history().changes();
        try (ObjectStore store = ObjectStores.open(url)) {
            for (BucketHistory.Change change : changes.subList(mirrored, changes.size())) {
                if (change.content() == null) {
                    store.delete(List.of(change.key()));
                } else {
                    store.put(
                            change.key(),
                            ObjectBody.of(List.of(change.content())),
                            PutMode.OVERWRITE);
                }
            }
        }
        mirrored = changes.size();
    }

    private static String mount(String address, MountRoutes.NewMount mount) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(
                                            URI.create(
                                                    "http://"
                                                            + address
                                                            + MountRoutes.PATH
                                                            + "/mounted"))
                                    .POST(
                                            HttpRequest.BodyPublishers.ofByteArray(
                                                    Json.LENIENT.writeValueAsBytes(mount)))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }

    private static KafkaConsumer<String, String> reader(String bootstrap) {
        var reader =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                bootstrap,
                                "group.id",
                                "g",
                                "enable.auto.commit",
                                "false",
                                "auto.offset.reset",
                                "none",
                                "isolation.level",
                                "read_committed"),
                        new StringDeserializer(),
                        new StringDeserializer());
        reader.assign(List.of(MOUNTED));
        reader.seekToBeginning(List.of(MOUNTED));
        return reader;
    }

    private static List<ConsumerRecord<String, String>> readUntil(
            long end, KafkaConsumer<String, String> reader) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        await().pollInSameThread()
                .until(() -> {
                    reader.poll(Duration.ofMillis(100)).forEach(records::add);
                    return reader.position(MOUNTED) >= end;
                });
        return records;
    }
}
