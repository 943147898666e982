// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.manifest.encryption.SwitchFiles;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.encryption.LiveSwitch;
import io.varve.recovery.encryption.OlderObjects;
import io.varve.recovery.encryption.RollCall;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.core.ConditionTimeoutException;

/// The two lives of a cluster, with a disaster and a restore in between. The seed chooses the
/// partitions, brokers and pauses. With an odd seed the bucket is encrypted, and gets a new key.
/// With every second even seed, it is switched to encryption in the first life. Owner: the test's
/// thread.
final class Script {
    private final Path folder;
    private final boolean encrypted;
    private final boolean switched;
    private final boolean undoes;
    private final SplittableRandom random;

    private interface Part {
        void play(Operator operator) throws Exception;
    }

    /// @param undoes whether records are put back and left out, and the clocks jump
    Script(long seed, Path folder, boolean undoes) {
        this.undoes = undoes;
        this.folder = folder;
        encrypted = seed % 2 != 0;
        switched = Math.floorMod(seed, 4) == 2;
        random = new SplittableRandom(seed);
    }

    private Optional<Path> key(int generation) {
        if (switched) {
            return Optional.of(folder.resolve("only.key"));
        }
        return encrypted ? Optional.of(folder.resolve(generation + ".key")) : Optional.empty();
    }

    private KeyRing keys(ObjectStore bucket, int generation) throws IOException {
        return BucketEncryption.keys(
                bucket, MasterKey.read(key(generation).orElseThrow()), InstantSource.system());
    }

    Life firstLife(Duration window) throws Exception {
        RecordingBucket bucket = new RecordingBucket(new BucketHistory(List.of()));
        if (encrypted) {
            MasterKey.create(key(1).orElseThrow(), new SecureRandom());
            MasterKey.create(key(2).orElseThrow(), new SecureRandom());
            KeyRing keys =
                    KeyRing.create(
                            bucket, MasterKey.read(key(1).orElseThrow()), InstantSource.system());
            new OlderObjects(bucket, keys, folder, new SecureRandom()).encrypt();
        }
        if (switched) {
            SwitchFiles.announce(
                    bucket, MasterKey.create(key(1).orElseThrow(), new SecureRandom()), 0);
        }
        return live(
                1,
                bucket,
                new ClientHistory(),
                window,
                operator -> {
                    operator.awaitCommits(5);
                    operator.stallShard(1);
                    operator.writeSegments();
                    operator.move(new TopicPartition(Topics.DEBITS, random.nextInt(2)));
                    if (encrypted) {
                        keys(bucket, 1).add(MasterKey.read(key(2).orElseThrow()));
                    }
                    try (ExecutorService beside = Executors.newSingleThreadExecutor()) {
                        Future<?> switching = beside.submit(() -> switched && encrypt(bucket));
                        operator.changeLeader(false);
                        switching.get();
                    }
                    operator.awaitCommits(5);
                    operator.stallShard(1);
                });
    }

    /// As `varve bucket encrypt` does it, with more patience for a busy machine.
    private boolean encrypt(ObjectStore bucket) throws IOException, RecoveryException {
        MasterKey master = MasterKey.read(key(1).orElseThrow());
        RollCall brokers =
                new RollCall(
                        bucket,
                        master,
                        new SecureRandom(),
                        pause -> LockSupport.parkNanos(2 * pause.toNanos()),
                        System.out::println);
        LiveSwitch live =
                new LiveSwitch(bucket, master, Optional.of(brokers), InstantSource.system());
        KeyRing keys = live.begin();
        live.finish(keys, new OlderObjects(bucket, keys, folder, new SecureRandom()));
        return true;
    }

    /// @param bucket restored
    /// @param missed events that the first life did not show; this one lasts until it has
    Life secondLife(RecordingBucket bucket, ClientHistory told, Set<Event> missed, Duration window)
            throws Exception {
        int first = bucket.now().position();
        return live(
                2,
                bucket,
                told,
                window,
                operator -> {
                    operator.awaitCommits(3);
                    if (encrypted) {
                        keys(bucket, 2).removeOthers();
                    }
                    operator.move(new TopicPartition(Topics.TABLE, 0));
                    operator.changeLeader(true);
                    operator.stallShard(2);
                    operator.drainAndStop(
                            new TopicPartition(
                                    random.nextBoolean() ? Topics.REQUESTS : Topics.CREDITS, 1));
                    operator.awaitCommits(3);
                    operator.changeLeader(false);
                    awaitEvents(() -> new Life(bucket.history(), first, told, key(2)), missed);
                });
    }

    /// Also waits until `restoredUntil` has passed the end of the script, so that no restore passes
    /// the checks by promising nothing.
    private static void awaitEvents(Supplier<Life> soFar, Set<Event> wanted) {
        Instant end = Instant.now();
        Set<Event> missed = new HashSet<>(wanted);
        try {
            Operator.until(
                    "all events have happened",
                    () -> {
                        Life life = soFar.get();
                        Crash crash = life.crashAt(life.bucket().size());
                        ObjectStore store = life.open(crash.left().bucket());
                        RecoveryPlan plan = RecoveryPlanner.plan(store);
                        Restored restored =
                                new Restored(
                                        crash,
                                        plan,
                                        PlannedContent.read(store, plan, new Verdicts()));
                        missed.removeIf(event -> event.isShownBy(restored));
                        return missed.isEmpty()
                                && plan.restoredUntil().filter(end::isBefore).isPresent();
                    });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "restoredUntil stands still, or events did not happen: " + missed, e);
        }
    }

    /// Ends in the middle of the load, without a flush.
    private Life live(
            int generation, RecordingBucket bucket, ClientHistory told, Duration window, Part part)
            throws Exception {
        int restored = bucket.now().position();
        try (Cluster cluster =
                new Cluster(
                        folder.resolve("life-" + generation), bucket, key(generation), window)) {
            cluster.start();
            int first = generation == 1 ? bucket.now().position() : restored;
            Clients clients = new Clients(cluster.bootstrap(), bucket, told);
            try (Operator operator = new Operator(cluster, clients, random.split())) {
                if (generation == 1) {
                    Topics.all().forEach(operator::create);
                    if (undoes) {
                        operator.create(new ToldTopic(Topics.UNDONE, 2, Map.of()));
                    }
                }
                try (Workload _ =
                        new Workload(
                                clients,
                                random,
                                undoes
                                        ? List.of(
                                                new Undoer(clients, cluster),
                                                new ClockJumper(cluster))
                                        : List.of())) {
                    if (undoes) {
                        operator.awaitUndos(1);
                        operator.move(new TopicPartition(Topics.UNDONE, 0));
                    }
                    part.play(operator);
                    if (undoes) {
                        operator.awaitUndos(2);
                    }
                    assertThat(cluster.ends()).isEmpty();
                    return new Life(bucket.end(), first, told, key(generation));
                }
            }
        }
    }
}
