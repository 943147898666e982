// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Goal: applications that never stop lose no request to a restore. Method: workers read requests,
/// write results and commit, while random restores take the cluster or its topics back. In the end
/// each request that the cluster has must have a result from each worker. `-Dsim.seed=N` repeats
/// the choices, not the timing.
@Tag("long")
class EveryRequestHasItsResultTest {
    private static final List<String> WORKERS =
            Stream.concat(Stream.of("classic", "consumer", "share"), OutsideWorker.NAMES.stream())
                    .toList();
    private static final int BATCH = 30;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    private volatile boolean stopped;
    private int requests;

    private enum Undo {
        CLUSTER,
        TOPICS_WITH_GROUPS,
        REQUESTS_ALONE,
        KEEP_LATER,
        LEAVE_OUT
    }

    @Test
    void throughRestoresOfTheClusterAndOfTopics() throws Exception {
        long seed = Long.getLong("sim.seed", Long.getLong("sim.first", System.nanoTime()));
        System.out.println("replay with -Dsim.seed=" + seed + "; the workers' logs: " + folder);
        for (String name : OutsideWorker.NAMES) {
            OutsideWorker.install(name, folder);
        }
        Random random = new Random(seed);
        List<Undo> undos =
                new ArrayList<>(
                        Collections.nCopies(2, List.of(Undo.values())).stream()
                                .flatMap(List::stream)
                                .toList());
        Collections.shuffle(undos, random);
        try (LosableBroker cluster =
                        new LosableBroker(
                                folder,
                                Map.of(
                                        "group.share.min.record.lock.duration.ms",
                                        "1000",
                                        "group.share.record.lock.duration.ms",
                                        "5000"));
                ExecutorService threads = Executors.newCachedThreadPool()) {
            TopicClients first = cluster.at();
            first.done("topic create app-requests --partitions 1");
            WORKERS.forEach(worker -> first.done("topic create app-" + worker + " --partitions 1"));
            beginAtTheStart(first);
            List<Future<?>> workers =
                    WORKERS.stream()
                            .<Future<?>>map(worker ->
                                    threads.submit(() -> {
                                        work(first, worker);
                                        return null;
                                    }))
                            .toList();
            try {
                for (Undo undo : undos) {
                    request(cluster.at(), BATCH + random.nextInt(BATCH));
                    long cut = cluster.at().cut();
                    request(cluster.at(), random.nextInt(BATCH));
                    if (random.nextBoolean()) {
                        awaitResults(cluster.at(), workers, "before " + undo);
                    }
                    switch (undo) {
                        case CLUSTER -> cluster.goBackTo(cut);
                        case KEEP_LATER -> trimAndPutBack(cluster.at(), cut, workers);
                        case LEAVE_OUT -> leaveOut(cluster.at(), cut);
                        case TOPICS_WITH_GROUPS ->
                                cluster.at()
                                        .done(
                                                "recover run --yes --in-place --with-groups --topic app-* --at "
                                                        + cut);
                        case REQUESTS_ALONE ->
                                cluster.at()
                                        .done(
                                                "recover run --yes --in-place --topic app-requests --at "
                                                        + cut);
                    }
                    request(cluster.at(), BATCH);
                    awaitResults(cluster.at(), workers, "after " + undo + " of " + undos);
                }
            } finally {
                stopped = true;
                threads.shutdownNow();
            }
        }
    }

    /// Workers skip what is cut off before they read it, so only answered requests are.
    private void trimAndPutBack(TopicClients at, long cut, List<Future<?>> workers)
            throws Exception {
        awaitResults(at, workers, "before a trim");
        List<String> answered = at.read("app-requests");
        request(at, BATCH);
        String last = answered.getLast();
        long end = Long.parseLong(last.substring(last.indexOf('@') + 1));
        at.deleteRecords("app-requests", end);
        at.deleteRecords("app-consumer", -1);
        at.done("recover run --yes --in-place --keep-later --topic app-* --at " + cut);
        assertThat(at.read("app-requests")).containsAll(answered);
    }

    private void leaveOut(TopicClients at, long from) throws Exception {
        request(at, BATCH);
        String bad = "r" + (requests - 1) + "@";
        at.done(
                "recover leave-out --yes --topic app-requests --from "
                        + from
                        + " --until "
                        + at.cut());
        assertThat(at.read("app-requests")).noneMatch(record -> record.startsWith(bad));
    }

    private static void beginAtTheStart(TopicClients at) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", at.broker().kafka()))) {
            admin.incrementalAlterConfigs(
                            Map.of(
                                    new ConfigResource(ConfigResource.Type.GROUP, "share"),
                                    List.of(
                                            new AlterConfigOp(
                                                    new ConfigEntry(
                                                            "share.auto.offset.reset", "earliest"),
                                                    AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
        }
    }

    private void request(TopicClients at, int count) {
        at.write(
                "app-requests",
                IntStream.range(0, count).mapToObj(_ -> "r" + requests++).toArray(String[]::new));
    }

    private static void awaitResults(TopicClients at, List<Future<?>> workers, String when) {
        Function<String, List<String>> values =
                topic ->
                        at.read(topic).stream()
                                .map(record -> record.substring(0, record.indexOf('@')))
                                .toList();
        List<String> asked = values.apply("app-requests");
        for (String worker : WORKERS) {
            await().pollInterval(Duration.ofMillis(300))
                    .failFast(() -> {
                        for (Future<?> each : workers) {
                            if (each.isDone()) {
                                each.get();
                            }
                        }
                    })
                    .untilAsserted(() ->
                            assertThat(values.apply("app-" + worker))
                                    .as("%s, %s", worker, when)
                                    .containsAll(asked));
        }
    }

    private void work(TopicClients at, String worker) throws IOException {
        if (OutsideWorker.NAMES.contains(worker)) {
            OutsideWorker.work(worker, folder, at.broker().kafka());
            return;
        }
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        at.broker().kafka(),
                        "group.id",
                        worker,
                        "max.poll.records",
                        "3");
        try (var producer = at.producer(Map.of("linger.ms", "20"))) {
            if (worker.equals("share")) {
                try (var consumer =
                        new KafkaShareConsumer<>(
                                settings, new StringDeserializer(), new StringDeserializer())) {
                    consumer.subscribe(List.of("app-requests"));
                    while (!stopped) {
                        consumer.poll(Duration.ofMillis(100))
                                .forEach(record -> answer(producer, worker, record.value()));
                        var _ = consumer.commitSync();
                    }
                }
                return;
            }
            Map<String, Object> member = new HashMap<>(settings);
            member.putAll(Map.of("group.protocol", worker, "auto.offset.reset", "earliest"));
            try (var consumer = at.consumer(member)) {
                consumer.subscribe(List.of("app-requests"));
                while (!stopped) {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(record -> answer(producer, worker, record.value()));
                    try {
                        consumer.commitSync();
                    } catch (CommitFailedException | RebalanceInProgressException e) {
                        System.out.println(worker + " joins again");
                    }
                }
            }
        } catch (RuntimeException e) {
            if (!stopped) {
                throw new AssertionError(worker + " has failed", e);
            }
        }
    }

    private void answer(KafkaProducer<String, String> producer, String worker, String request) {
        while (!stopped) {
            try {
                producer.send(new ProducerRecord<>("app-" + worker, request)).get();
                return;
            } catch (ExecutionException e) {
                System.out.println(worker + " sends again: " + e.getCause());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
