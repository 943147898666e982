// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.broker.feature.restore.TopicRestoreRoutes;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.whole.Json;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.topic.TopicRequest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: whenever a cluster is lost during a restore of topics, or while their originals are
/// deleted, it comes back with all of the restored topics or with all that they replace. Method: as
/// in [EveryMomentIsACrashTest], every prefix of the bucket's changes is planned and read.
@Tag("long")
class TopicRestoreCrashTest {
    private static final List<String> ORIGINALS = List.of("a", "b");
    private static final List<String> REPLACED = List.of("a-2", "b-2");

    @TempDir Path folder;

    @Test
    void theTopicsOfARunAreAllThereOrAllAbsentWheneverTheClusterIsLost() throws Exception {
        RecordingBucket bucket = new RecordingBucket(new BucketHistory(List.of()));
        int first;
        BucketHistory history;
        try (Cluster cluster = new Cluster(folder, bucket, Optional.empty())) {
            cluster.start();
            Map<String, Object> client = Map.of("bootstrap.servers", cluster.bootstrap());
            try (Admin admin = Admin.create(client);
                    KafkaProducer<String, String> producer =
                            new KafkaProducer<>(
                                    client, new StringSerializer(), new StringSerializer())) {
                admin.createTopics(
                                Stream.concat(ORIGINALS.stream(), REPLACED.stream())
                                        .map(name ->
                                                new NewTopic(name, 2, (short) 2)
                                                        .configs(
                                                                Map.of(
                                                                        "restore.window.ms",
                                                                        "0",
                                                                        "segment.ms",
                                                                        "3600000")))
                                        .toList())
                        .all()
                        .get();
                write(producer, ORIGINALS, "archived");
                flush(cluster, true);
                write(producer, ORIGINALS, "journaled");
                write(producer, REPLACED, "garbage");
                flush(cluster, false);
                first = bucket.history().size();

                restoreInPlace(cluster.http().getLast());
                admin.deleteTopics(ORIGINALS).all().get();
                await().atMost(Duration.ofMinutes(2))
                        .until(() ->
                                bucket.list("topics/", "", 1_000).stream()
                                        .noneMatch(object ->
                                                object.key()
                                                        .matches("topics/[ab]/.*/manifest/.*")));
            }
            history = bucket.end();
        }

        List<List<String>> seen = new ArrayList<>();
        for (int position = first; position <= history.size(); position++) {
            List<String> values = valuesAt(history.prefix(position).bucket(), position);
            if (seen.isEmpty() || !seen.getLast().equals(values)) {
                seen.add(values);
            }
        }

        assertThat(seen)
                .containsExactly(
                        Collections.nCopies(4, "garbage"),
                        Collections.nCopies(4, "archived journaled"));
    }

    private static void write(
            KafkaProducer<String, String> producer, List<String> topics, String value)
            throws Exception {
        for (String topic : topics) {
            for (int partition = 0; partition < 2; partition++) {
                producer.send(new ProducerRecord<>(topic, partition, null, value)).get();
            }
        }
    }

    private static void flush(Cluster cluster, boolean segments) {
        for (String address : cluster.http()) {
            await().atMost(Duration.ofMinutes(2))
                    .until(() -> {
                        JsonNode answer =
                                AdminApi.ask(address, "POST", "archive/flush?segments=" + segments);
                        return answer.has("partitions") && !answer.has("noTick");
                    });
        }
    }

    private static void restoreInPlace(String address) throws Exception {
        TopicRequest wanted =
                new TopicRequest(
                        new TopicRequest.Choice(List.of("?"), false),
                        null,
                        null,
                        new TopicRequest.Naming("{topic}-2", true),
                        false,
                        0);
        HttpRequest request =
                HttpRequest.newBuilder(
                                URI.create(
                                        "http://" + address + TopicRestoreRoutes.PATH + "test/run"))
                        .POST(
                                HttpRequest.BodyPublishers.ofByteArray(
                                        Json.LENIENT.writeValueAsBytes(wanted)))
                        .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpResponse<String> answer = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        }
    }

    /// Of each partition of the topics that are replaced.
    private static List<String> valuesAt(ObjectStore bucket, int position) throws Exception {
        RecoveryPlan plan = RecoveryPlanner.plan(bucket);
        assertThat(plan.lost()).as("position %s", position).isEmpty();
        List<String> all = new ArrayList<>();
        for (TopicPlan topic : plan.topics()) {
            for (PartitionPlan partition :
                    REPLACED.contains(topic.name())
                            ? topic.partitions()
                            : List.<PartitionPlan>of()) {
                List<String> values = new ArrayList<>();
                new PartitionContent(bucket, partition)
                        .read(
                                partition.logStart(),
                                batch -> {
                                    Batches.checkedRecords(batch)
                                            .forEach(record ->
                                                    values.add(
                                                            StandardCharsets.UTF_8
                                                                    .decode(record.value())
                                                                    .toString()));
                                    return true;
                                });
                all.add(String.join(" ", values));
            }
        }
        return all;
    }
}
