// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.StepResult;
import io.varve.broker.api.Loggers;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.metadata.Capability;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.HealthLine;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.KeyedJobs;
import io.varve.broker.service.Service;
import io.varve.manifest.PartitionId;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.governed.Priority;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.records.CommittedRecords;
import io.varve.recovery.records.PartitionRange;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Moment;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A feature that the broker does not know gets all that it needs from the public context.
class FeatureTest {
    @TempDir Path directory;

    private final CompletableFuture<Counter> made = new CompletableFuture<>();

    /// Counts the records of the topic `counted`.
    private static final class Counter implements Service {
        static final Capability CAPABILITY = new Capability("test.counter", "counters");

        final BrokerContext broker;
        final PeerCall<String, Integer> length;
        final Set<PartitionId> led = ConcurrentHashMap.newKeySet();
        final AtomicInteger starts = new AtomicInteger();
        volatile boolean controls;

        Counter(BrokerContext broker) {
            this.broker = broker;
            length =
                    broker.peers()
                            .call(
                                    "test-length",
                                    Codec.TEXT,
                                    Codec.INT,
                                    Duration.ofSeconds(5),
                                    broker.peers().blocking(String::length));
            broker.memory().watch(new MemoryBudget.Part("counters", 0, 4_096, 4_096), () -> 7);
        }

        @Override
        public List<Route> routes() {
            return List.of(
                    Route.get(
                            "/api/v1/counter",
                            _ -> HttpAnswer.json(200, length.toController("four").join())));
        }

        @Override
        public List<Capability> capabilities() {
            return List.of(CAPABILITY);
        }

        @Override
        public List<HealthLine> health(HttpUser user) {
            return List.of(new HealthLine("counter", "it has lost count"));
        }

        @Override
        public void start(Jobs jobs) {
            jobs.once("counter-start", starts::incrementAndGet);
            jobs.onController(
                    "counter-control",
                    broker,
                    () -> {
                        controls = true;
                        return new StepResult.Idle(60_000);
                    });
            jobs.forEachLedPartition(
                    "counter",
                    broker,
                    "counted"::equals,
                    here ->
                            new KeyedJobs.Job() {
                                @Override
                                public StepResult step() {
                                    led.add(here.partition());
                                    return new StepResult.Idle(60_000);
                                }

                                @Override
                                public void close() {
                                    led.remove(here.partition());
                                }
                            });
        }

        List<Long> offsets(long from, long until) throws Exception {
            assertThat(broker.ticks().takeNow(Duration.ofMinutes(1))).isEmpty();
            ObjectStore bucket = broker.bucket(Priority.READ);
            PartitionPlan plan =
                    BucketSnapshot.forTopics(bucket, Moment.NEWEST_TICK).topics().stream()
                            .filter(topic -> topic.name().equals("counted"))
                            .findFirst()
                            .orElseThrow()
                            .partitions()
                            .getFirst();
            List<Long> offsets = new ArrayList<>();
            try (var records =
                    new CommittedRecords(
                            new CommittedRecords.Source(bucket, 1 << 20, false),
                            PartitionRange.of(plan, from, until),
                            0,
                            _ -> {})) {
                for (var item = records.next(); item != null; item = records.next()) {
                    offsets.add(item.record().offset());
                }
            }
            return offsets;
        }
    }

    @Test
    void aFeatureOfAnotherModuleHasRoutesCallsJobsHealthMemoryAndRecords() throws Exception {
        Function<BrokerContext, Service> feature =
                broker -> {
                    made.complete(new Counter(broker));
                    return made.join();
                };
        try (RunningBroker running =
                        RunningBroker.start(
                                directory,
                                Map.of(),
                                Surroundings.real(
                                        Loggers.none(), Optional.empty(), List.of(feature)));
                Admin admin = Admin.create(running.client())) {
            Counter counter = made.join();
            running.createTopic("counted", Map.of());
            running.createTopic("other", Map.of());
            try (var producer =
                    new KafkaProducer<>(
                            running.client(), new StringSerializer(), new StringSerializer())) {
                for (int i = 0; i < 5; i++) {
                    var _ = producer.send(new ProducerRecord<>("counted", "record"));
                }
            }

            assertThat(get(running, "/api/v1/counter")).isEqualTo("4");
            assertThat(get(running, "/api/v1/broker/report")).contains("it has lost count");
            assertThat(get(running, "/metrics"))
                    .contains("varve_memory_used_bytes{part=\"counters\"} 7");
            assertThat(Counter.CAPABILITY.isInAll(counter.broker.metadata().image())).isTrue();
            assertThat(counter.offsets(1, 4)).containsExactly(1L, 2L, 3L);
            Awaitility.await().until(() -> counter.controls && counter.led.size() == 1);
            assertThat(counter.starts).hasValue(1);

            admin.deleteTopics(List.of("counted")).all().get();
            Awaitility.await().until(counter.led::isEmpty);
        }
    }

    private static String get(RunningBroker running, String path) throws Exception {
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(
                            HttpRequest.newBuilder(
                                            URI.create("http://" + running.broker.http() + path))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString())
                    .body();
        }
    }
}
