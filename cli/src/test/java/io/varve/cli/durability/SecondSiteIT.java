// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.batch.Batches;
import io.varve.manifest.copy.CopyLog;
import io.varve.manifest.copy.CopyView;
import io.varve.manifest.state.BatchFacts;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.RequestListener;
import io.varve.objectstore.ScriptedServer;
import io.varve.objectstore.StoreAccess;
import io.varve.objectstore.StoreOperation;
import io.varve.objectstore.faulty.Fault;
import io.varve.objectstore.faulty.FaultPlan;
import io.varve.objectstore.faulty.FaultyObjectStore;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.copy.ClusterCopy;
import io.varve.recovery.copy.CopyOptions;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryRun;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Goal: a copy from MinIO to Azurite restores whenever it is stopped. Method: a broker works under
/// load with a short window. The copier is stopped `-Dcopy.stops` (10) times: every tenth one is a
/// process that gets SIGKILL, and the others run here and lose their connection. After each stop,
/// the objects of Azurite are restored in memory and compared with what the clients were told. The
/// last restore is in Azurite itself.
@Tag("long")
class SecondSiteIT {
    @RegisterExtension static final ScriptedServer MINIO = new ScriptedServer("minio");
    @RegisterExtension static final ScriptedServer AZURITE = new ScriptedServer("azurite");

    private static final int STOPS = Integer.getInteger("copy.stops", 10);
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final List<TopicPartition> ORDERS =
            List.of(new TopicPartition("orders", 0), new TopicPartition("orders", 1));

    @TempDir Path folder;
    private final SeededRecords records = SeededRecords.of(100, 500);
    private final Random random = new Random(records.seed());
    private final Instant began = Instant.now();
    private final long beganNs = System.nanoTime();
    private final Map<String, String> environment =
            new HashMap<>(Map.of("AWS_EC2_METADATA_DISABLED", "true"));
    private final Map<ObjectInfo, byte[]> fetched = new ConcurrentHashMap<>();
    private final SortedMap<String, Integer> counts = new TreeMap<>();

    private static String url(ScriptedServer server) {
        return server.bucketUrl().replace("?", "/second-site?");
    }

    private ObjectStore open(ScriptedServer server) throws IOException {
        return ObjectStores.openExisting(
                url(server),
                StoreAccess.of(BucketSettings.ofEnvironment(environment), RequestListener.NONE));
    }

    @Test
    void eachStopOfTheCopyRestores() throws Exception {
        System.out.println("SecondSiteIT: seed=" + records.seed());
        environment.putAll(AZURITE.variables());
        environment.put("VARVE_OBJECT_STORE_S3_ACCESS_KEY", MINIO.variable("AWS_ACCESS_KEY_ID"));
        environment.put(
                "VARVE_OBJECT_STORE_S3_SECRET_KEY", MINIO.variable("AWS_SECRET_ACCESS_KEY"));
        try (BrokerNode broker = BrokerNode.in(folder);
                ObjectStore from = open(MINIO);
                ObjectStore to = open(AZURITE)) {
            environment.forEach(broker::withEnvironment);
            Map.of(
                            "archive.bucket",
                            url(MINIO),
                            "shards.per.broker",
                            "2",
                            "transaction.state.log.num.partitions",
                            "1",
                            "archive.interval.ms",
                            "1500",
                            "log.retention.check.interval.ms",
                            "2000",
                            "archive.direct.bytes",
                            "20000",
                            "archive.segment.age.ms",
                            "8000",
                            "archive.delete.grace.ms",
                            "8000",
                            "restore.window.ms",
                            "8000")
                    .forEach(broker::with);
            broker.start();
            Cluster.createTopic(broker.kafka(), "orders", 2);
            Cluster.createTopic(broker.kafka(), "payments", 2);
            try (SeededProducer plain = new SeededProducer(broker.kafka(), 0, records, ORDERS);
                    SteadyTransactions steady =
                            new SteadyTransactions(
                                    broker.kafka(), "payments", 2, Duration.ofMillis(100))) {
                plain.start(100);
                Cluster.flush(broker);
                SortedSet<Instant> reached = new TreeSet<>();
                // On a slow machine, more stops come within one pass.
                for (int stop = 1;
                        stop <= (reached.size() > STOPS / 4 ? STOPS : 3 * STOPS);
                        stop++) {
                    if (stop % 10 == 0) {
                        copyUntilKilled(to);
                    } else {
                        copyUntilCutOff(from, to, stop % 3 == 1);
                    }
                    Instant until = restoreInMemory(to, plain, steady);
                    reached.add(until);
                    assertThat(until).as("never goes back").isEqualTo(reached.last());
                    System.out.printf(
                            "SecondSiteIT: stop=%s, seconds=%s, ticks=%s, %s%n",
                            stop,
                            Duration.between(began, Instant.now()).toSeconds(),
                            reached.size(),
                            counts);
                }
                assertThat(reached).hasSizeGreaterThan(STOPS / 4);

                broker.kill();
                plain.giveUp();
                Folders.deleteAll(broker.data());
                succeed("recover", "rehearse", "--bucket", url(AZURITE));
                succeed("recover", "run", "--cluster", "--yes", "--bucket", url(AZURITE));
                broker.with("archive.bucket", url(AZURITE)).start();
                long lost =
                        ReadBack.of(broker.kafka(), records, ORDERS)
                                .requireNoLossBefore(plain, ns(reached.last()));
                steady.checkRestored(
                        CommittedHistory.read(broker.kafka(), "payments", 2), reached.last());
                succeed("audit", "--bucket", url(AZURITE));
                System.out.printf(
                        "SecondSiteIT: records=%s, after the copy=%s, commits=%s%n",
                        plain.acknowledgedCount(), lost, steady.commits());
            }
        }
    }

    private long ns(Instant time) {
        return beganNs + Duration.between(began, time).toNanos();
    }

    private void succeed(String... arguments) throws Exception {
        Ended ended = Program.run(folder, environment, LIMIT, arguments);
        assertThat(ended.exitCode()).as(ended.out() + ended.err()).isZero();
    }

    private void copyUntilKilled(ObjectStore to) throws Exception {
        long entry = CopyLog.of(to).orElseThrow().state().number() + random.nextInt(1, 4);
        Path err = folder.resolve("copy.err");
        Process process =
                Program.start(
                        Program.command(
                                "bucket",
                                "copy",
                                "--follow",
                                "--from",
                                url(MINIO),
                                "--to",
                                url(AZURITE)),
                        environment,
                        folder.resolve("copy.out").toFile(),
                        err.toFile());
        try {
            Awaitility.await()
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(300))
                    .until(() ->
                            !process.isAlive()
                                    || CopyLog.of(to).orElseThrow().state().number() >= entry);
            assertThat(process.waitFor(random.nextInt(500), TimeUnit.MILLISECONDS))
                    .as(Files.readString(err))
                    .isFalse();
        } finally {
            Program.kill(process);
        }
    }

    /// From a random write on, no request reaches the target.
    private void copyUntilCutOff(ObjectStore from, ObjectStore to, boolean afterAPass)
            throws Exception {
        AtomicInteger writesLeft = new AtomicInteger(Integer.MAX_VALUE);
        FaultPlan faults =
                request ->
                        writesLeft.addAndGet(
                                                request.operation() == StoreOperation.PUT
                                                                || request.operation()
                                                                        == StoreOperation.DELETE
                                                        ? -1
                                                        : 0)
                                        < 0
                                ? Optional.of(new Fault.FailBefore())
                                : Optional.empty();
        ClusterCopy copy =
                new ClusterCopy(
                        from,
                        new FaultyObjectStore(to, faults, _ -> {}),
                        CopyOptions.of(
                                folder,
                                Optional.empty(),
                                false,
                                InstantSource.system(),
                                CopyOptions.Pause.until(new CountDownLatch(1))));
        if (afterAPass) {
            counts.merge("deletions followed", (int) copy.once().deleted(), Integer::sum);
        }
        writesLeft.set(random.nextInt(1, afterAPass ? 8 : 16));
        assertThatThrownBy(
                        () -> {
                            while (true) {
                                assertThat(copy.step()).isNotInstanceOf(ClusterCopy.Refused.class);
                            }
                        })
                .isInstanceOf(ObjectStoreException.Transient.class);
        assertThat(writesLeft.get()).isNegative();
    }

    private Instant restoreInMemory(ObjectStore to, SeededProducer plain, SteadyTransactions steady)
            throws Exception {
        ObjectStore memory = new MemoryObjectStore(InstantSource.system());
        var _ =
                ParallelReads.map(
                        WholeObjects.list(to, ""),
                        object -> {
                            if (!fetched.containsKey(object)) {
                                fetched.put(object, WholeObjects.read(to, object.key()));
                            }
                            return memory.put(
                                    object.key(),
                                    ObjectBody.of(fetched.get(object)),
                                    PutMode.IF_ABSENT);
                        });
        counts.merge(
                CopyLog.of(memory).orElseThrow().state().hidesObjects()
                        ? "within a pass"
                        : "between passes",
                1,
                Integer::sum);
        RecoveryRun run =
                new RecoveryRun(
                        CopyView.of(memory),
                        RecoveryOptions.careful("test"),
                        InstantSource.system(),
                        _ -> {});
        assertThat(run.run().isWhole()).isTrue();
        Instant until = run.plan().orElseThrow().restoredUntil().orElseThrow();

        RecoveryPlan restored = RecoveryPlanner.plan(memory);
        assertThat(restored.lost()).isEmpty();
        for (TopicPartition partition : ORDERS) {
            List<Record> read = committed(memory, restored, "orders", partition.partition());
            for (int sequence = 0; sequence < read.size(); sequence++) {
                assertThat(read.get(sequence).value())
                        .isEqualTo(ByteBuffer.wrap(records.record(partition, 0, sequence).value()));
            }
            plain.acknowledged()
                    .get(partition)
                    .forEach((sequence, told) ->
                            assertThat(
                                            sequence < read.size()
                                                    ? read.get(sequence.intValue()).offset()
                                                            == told.offset()
                                                    : told.atNs() >= ns(until))
                                    .as("%s, record %s", partition, sequence)
                                    .isTrue());
        }
        List<List<String>> payments = new ArrayList<>();
        for (int partition = 0; partition < 2; partition++) {
            payments.add(
                    committed(memory, restored, "payments", partition).stream()
                            .map(record -> UTF_8.decode(record.value()).toString())
                            .toList());
        }
        steady.checkRestored(payments, until);
        return until;
    }

    /// Of a partition with one producer.
    private static List<Record> committed(
            ObjectStore store, RecoveryPlan plan, String topic, int partition) throws IOException {
        List<Record> visible = new ArrayList<>();
        List<Record> open = new ArrayList<>();
        new PartitionContent(store, plan.partition(topic, partition).orElseThrow())
                .read(
                        0,
                        batch -> {
                            if (batch.isControl()) {
                                visible.addAll(
                                        batch.facts().kind() == BatchFacts.Kind.COMMIT_MARKER
                                                ? open
                                                : List.of());
                                open.clear();
                            } else {
                                Batches.records(batch.bytes())
                                        .records()
                                        .forEach((batch.isTransactional() ? open : visible)::add);
                            }
                            return true;
                        });
        assertThat(open).as("a transaction that the restore left open").isEmpty();
        return visible;
    }
}
