// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.cli.durability.BrokerNode;
import io.varve.cli.durability.Ended;
import io.varve.cli.durability.Program;
import io.varve.cli.shell.LoopbackCluster;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.RequestListener;
import io.varve.objectstore.StoreAccess;
import io.varve.objectstore.s3.MinioCommand;
import io.varve.objectstore.wire.Fault;
import io.varve.objectstore.wire.Wire;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.model.Credentials;

/// Rehearsals beside three brokers on MinIO: one by hand, under load and with credentials that can
/// only read, and those of `rehearse.cron`.
@Tag("long")
class RehearsalIT {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final String REHEARSALS = "/api/v1/recovery/rehearsals";
    private static final int PARTITIONS = 12;
    private static final int RECORD_BYTES = 1_000;
    private static final int RECORDS_PER_ROUND = 24;
    private static final long ROUND_MS = 25;
    private static final int ROUNDS_BEFORE = 200;

    /// As docs/rehearse.md says.
    private static final String READ_ONLY =
            """
            {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": ["s3:GetObject", "s3:ListBucket"],
              "Resource": ["arn:aws:s3:::varve", "arn:aws:s3:::varve/*"]}]}\
            """;

    @TempDir Path folder;

    private final List<BrokerNode> brokers = new ArrayList<>();

    @AfterEach
    void killBrokers() {
        brokers.forEach(BrokerNode::close);
    }

    private MinioBucket minio() throws IOException {
        Optional<Path> minio = MinioCommand.find();
        assumeTrue(minio.isPresent(), "no MinIO here: bin/test-servers minio install");
        return MinioBucket.start(minio.orElseThrow(), folder);
    }

    private void start(MinioBucket bucket, int count, Map<String, String> more) throws Exception {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ports.add(Program.freePort());
        }
        for (int id = 1; id <= count; id++) {
            BrokerNode broker = BrokerNode.in(folder.resolve("broker-" + id));
            brokers.add(broker);
            LoopbackCluster.properties(
                            id,
                            ports,
                            0,
                            broker.data(),
                            MinioBucket.urlAt(bucket.endpoint().getPort()))
                    .forEach((key, value) -> {
                        if (!key.equals("listeners") && !key.equals("http.listener")) {
                            broker.with(key, value);
                        }
                    });
            broker.with("object-store.s3.access-key", bucket.environment().get("AWS_ACCESS_KEY_ID"))
                    .with(
                            "object-store.s3.secret-key",
                            bucket.environment().get("AWS_SECRET_ACCESS_KEY"));
            more.forEach(broker::with);
            broker.spawn();
        }
        for (BrokerNode broker : brokers) {
            broker.awaitReady();
        }
    }

    static Credentials readOnly(MinioBucket bucket) {
        Map<String, String> root = bucket.environment();
        try (StsClient sts =
                StsClient.builder()
                        .endpointOverride(bucket.endpoint())
                        .region(Region.US_EAST_1)
                        .credentialsProvider(() ->
                                AwsBasicCredentials.create(
                                        root.get("AWS_ACCESS_KEY_ID"),
                                        root.get("AWS_SECRET_ACCESS_KEY")))
                        .build()) {
            return sts.assumeRole(request -> request.policy(READ_ONLY).durationSeconds(3_600))
                    .credentials();
        }
    }

    @Test
    void aClusterUnderLoadNoticesNothing() throws Exception {
        try (MinioBucket bucket = minio();
                Wire wire = new Wire(bucket.endpoint())) {
            start(
                    bucket,
                    3,
                    Map.of(
                            "min.insync.replicas",
                            "2",
                            "archive.interval.ms",
                            "1000",
                            "archive.segment.bytes",
                            "262144"));
            Set<String> methods = ConcurrentHashMap.newKeySet();
            wire.answerAfter(Duration.ofMillis(30));
            wire.follow(request -> {
                methods.add(request.split(" ", -1)[0]);
                return Fault.PASS;
            });
            Credentials reader = readOnly(bucket);
            requireUnwritable(bucket, reader);

            try (Load load = new Load(brokers.getFirst().kafka())) {
                await().atMost(LIMIT).until(() -> load.rounds() > ROUNDS_BEFORE);
                int before = load.rounds();
                Ended ended =
                        Program.run(
                                folder,
                                Map.of(
                                        "AWS_ACCESS_KEY_ID", reader.accessKeyId(),
                                        "AWS_SECRET_ACCESS_KEY", reader.secretAccessKey(),
                                        "AWS_SESSION_TOKEN", reader.sessionToken()),
                                LIMIT,
                                "recover",
                                "rehearse",
                                "-o",
                                "json",
                                "--scratch",
                                folder.resolve("scratch").toString(),
                                "--bucket",
                                MinioBucket.urlAt(wire.endpoint().getPort()));
                int during = load.rounds();
                await().atMost(LIMIT).until(() -> load.rounds() > during + ROUNDS_BEFORE);
                load.finish();

                System.out.printf(
                        "%s%nrequests of the rehearsal: %d%nacks=all before: %s%nduring: %s%nafter: %s%n",
                        ended.out(),
                        wire.requests(),
                        load.latencies(before / 2, before),
                        load.latencies(before, during),
                        load.latencies(during, load.rounds()));
                assertThat(ended.exitCode()).as(ended.out() + ended.err()).isZero();
                JsonNode checked = new ObjectMapper().readTree(ended.out()).at("/checked");
                assertThat(checked.at("/records").asInt()).isPositive();
                assertThat(checked.at("/resumedGroup").asText()).isEqualTo("readers");
            }
            assertThat(methods).isSubsetOf("GET", "HEAD");
            assertThat(brokers).allMatch(BrokerNode::alive);
            try (ObjectStore store = bucket.openDirectly()) {
                assertThat(ClusterFiles.generations(store)).containsExactly(1);
            }
        }
    }

    static void requireUnwritable(MinioBucket bucket, Credentials reader) throws IOException {
        BucketSettings login =
                BucketSettings.of(
                        Map.of(
                                "s3.access-key",
                                reader.accessKeyId(),
                                "s3.secret-key",
                                reader.secretAccessKey(),
                                "s3.session-token",
                                reader.sessionToken()));
        try (ObjectStore store =
                ObjectStores.open(
                        MinioBucket.urlAt(bucket.endpoint().getPort()),
                        StoreAccess.of(login, RequestListener.NONE))) {
            assertThatThrownBy(() -> store.put("k", ObjectBody.of(new byte[1]), PutMode.OVERWRITE))
                    .isInstanceOf(ObjectStoreException.Denied.class);
        }
    }

    @Test
    void aScheduledOneEndsWithItsBrokerAndItsResultOutlivesARestart() throws Exception {
        try (MinioBucket bucket = minio()) {
            start(bucket, 1, Map.of("rehearse.cron", "* * * * *"));
            BrokerNode broker = brokers.getFirst();
            ProcessHandle parent = ProcessHandle.of(broker.pid()).orElseThrow();
            ProcessHandle child =
                    await().atMost(LIMIT)
                            .until(() -> parent.children().findAny(), Optional::isPresent)
                            .orElseThrow();

            broker.kill();
            await().atMost(LIMIT).until(() -> hasEnded(child));
            broker.start();
            await().atMost(LIMIT).until(() -> broker.metric("varve_rehearsal_age_seconds") >= 0);

            assertThat(broker.metric("varve_rehearsal_passed")).as(broker.log()).isEqualTo(1);
            assertThat(broker.metric("varve_rehearsal_rto_seconds")).isPositive();
            double passedAt = broker.metric("varve_rehearsal_last_success_timestamp_seconds");
            broker.kill();
            broker.with("rehearse.cron", "off").start();
            assertThat(broker.metric("varve_rehearsal_last_success_timestamp_seconds"))
                    .isGreaterThanOrEqualTo(passedAt)
                    .isPositive();
        }
    }

    @Test
    void oneThatAFollowerIsAskedForJoinsTheHistoryOfAll() throws Exception {
        try (MinioBucket bucket = minio();
                HttpClient http =
                        HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY).build()) {
            start(bucket, 2, Map.of());
            int controller =
                    ask(http, brokers.getFirst(), "GET", "/api/v1/cluster/state")
                            .path("controllerId")
                            .asInt();
            BrokerNode follower = brokers.get(2 - controller);
            ask(http, follower, "POST", "/api/v1/archive/flush");

            assertThat(ask(http, follower, "POST", REHEARSALS).path("running")).hasSize(1);
            JsonNode past =
                    await().atMost(LIMIT)
                            .pollInterval(Duration.ofMillis(500))
                            .until(
                                    () ->
                                            ask(
                                                            http,
                                                            brokers.get(controller - 1),
                                                            "GET",
                                                            REHEARSALS)
                                                    .at("/past/0"),
                                    JsonNode::isObject);

            assertThat(past.path("passed").asBoolean()).as(past.toString()).isTrue();
            assertThat(past.path("broker").asInt()).isEqualTo(3 - controller);
            assertThat(past.path("rtoMs").asLong()).isPositive();
        }
    }

    private static JsonNode ask(HttpClient http, BrokerNode broker, String method, String path)
            throws Exception {
        HttpResponse<String> answer =
                http.send(
                        HttpRequest.newBuilder(URI.create("http://" + broker.http() + path))
                                .method(method, HttpRequest.BodyPublishers.noBody())
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return new ObjectMapper().readTree(answer.body());
    }

    /// In a container nobody may reap an orphan; then it has no command any more.
    private static boolean hasEnded(ProcessHandle process) {
        return !process.isAlive() || process.info().command().isEmpty();
    }

    /// A producer, and a group that reads and commits all that it writes. Any error ends it.
    private static final class Load implements AutoCloseable {
        private final ScheduledExecutorService thread =
                Executors.newSingleThreadScheduledExecutor();
        private final List<Long> roundsNs = new CopyOnWriteArrayList<>();
        private final KafkaProducer<byte[], byte[]> producer;
        private final KafkaConsumer<byte[], byte[]> consumer;
        private final ScheduledFuture<?> running;
        private long read;

        Load(String bootstrap) throws Exception {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
                admin.createTopics(List.of(new NewTopic("load", PARTITIONS, (short) 3)))
                        .all()
                        .get();
            }
            producer =
                    new KafkaProducer<>(
                            Map.of("bootstrap.servers", bootstrap),
                            new ByteArraySerializer(),
                            new ByteArraySerializer());
            consumer =
                    new KafkaConsumer<>(
                            Map.of(
                                    "bootstrap.servers",
                                    bootstrap,
                                    "group.id",
                                    "readers",
                                    "auto.offset.reset",
                                    "earliest",
                                    "enable.auto.commit",
                                    "false"),
                            new ByteArrayDeserializer(),
                            new ByteArrayDeserializer());
            consumer.subscribe(List.of("load"));
            // The group is in the bucket before anything is measured.
            round();
            await().pollInSameThread()
                    .atMost(LIMIT)
                    .until(() -> (read += consumer.poll(Duration.ZERO).count()) > 0);
            consumer.commitSync();
            running = thread.scheduleAtFixedRate(this::round, 0, ROUND_MS, TimeUnit.MILLISECONDS);
        }

        private void round() {
            long startNs = System.nanoTime();
            List<Future<RecordMetadata>> sent =
                    IntStream.range(0, RECORDS_PER_ROUND)
                            .mapToObj(i ->
                                    producer.send(
                                            new ProducerRecord<>(
                                                    "load",
                                                    i % PARTITIONS,
                                                    null,
                                                    new byte[RECORD_BYTES])))
                            .toList();
            producer.flush();
            roundsNs.add(System.nanoTime() - startNs);
            assertThat(sent).allSatisfy(each -> assertThat(each.get().hasOffset()).isTrue());
            read += consumer.poll(Duration.ZERO).count();
            if (roundsNs.size() % 20 == 0) {
                consumer.commitSync();
            }
        }

        int rounds() throws Exception {
            if (running.isDone() && !running.isCancelled()) {
                var _ = running.get();
            }
            return roundsNs.size();
        }

        /// Returns when the group has read each record once.
        void finish() throws Exception {
            thread.submit(() -> running.cancel(false)).get();
            long written = (long) rounds() * RECORDS_PER_ROUND;
            await().pollInSameThread()
                    .atMost(LIMIT)
                    .until(() ->
                            (read += consumer.poll(Duration.ofMillis(100)).count()) >= written);
            assertThat(read).isEqualTo(written);
        }

        String latencies(int fromRound, int endRound) {
            long[] ms =
                    List.copyOf(roundsNs).subList(fromRound, endRound).stream()
                            .mapToLong(TimeUnit.NANOSECONDS::toMillis)
                            .sorted()
                            .toArray();
            return "rounds="
                    + ms.length
                    + ", p50="
                    + ms[ms.length / 2]
                    + " ms, p99="
                    + ms[ms.length * 99 / 100]
                    + " ms";
        }

        @Override
        public void close() {
            thread.shutdownNow();
            thread.close();
            producer.close(Duration.ZERO);
            consumer.close();
        }
    }
}
