// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import static io.varve.broker.shard.ShardBroker.P0;
import static io.varve.broker.shard.ShardBroker.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.log.CommittedEntry;
import io.varve.broker.log.ForgetfulDisk;
import io.varve.broker.log.ShardCommand;
import io.varve.broker.raft.LogPosition;
import io.varve.broker.state.CommandOutcome;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionView;
import io.varve.broker.state.ShardListener;
import io.varve.broker.write.Acks;
import io.varve.broker.write.AppendOutcome;
import io.varve.broker.write.AppendRequest;
import io.varve.broker.write.AppendRules;
import io.varve.broker.write.AppendTicket;
import io.varve.broker.write.Origin;
import io.varve.broker.write.TestBatches;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.state.PartitionState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What Ratis does that would cost data or hang, each with a test that notices: one broker, real
/// Ratis, a disk that fails.
@Order(1)
class ShardTrapsTest {
    @TempDir Path directory;

    private final ForgetfulDisk disk = new ForgetfulDisk(new Random(7));

    @Test
    void failedFlushStopsTheProcessAndNothingIsAcknowledgedAfterIt() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            broker.open(P0);
            disk.failForces();

            AppendTicket lost = broker.append(P0, TestBatches.plain(1));
            Awaitility.await()
                    .atMost(10, TimeUnit.SECONDS)
                    .until(() -> !broker.fatal.facts.isEmpty());
            // Together they fill a frame, which does not wait for the one that is lost.
            int half = broker.limits.frameBytesTarget() / 2 + 1;
            AppendTicket later = broker.append(P0, TestBatches.sized(half));
            AppendTicket _ = broker.append(P0, TestBatches.sized(half));

            assertThat(broker.fatal.facts)
                    .anySatisfy(fact -> assertThat(fact).contains("flush of the shard log failed"));
            assertThat(get(later.done())).isInstanceOf(AppendOutcome.Refused.class);
            assertThat(lost.done().getNow(null) instanceof AppendOutcome.Appended).isFalse();
            assertThat(broker.shard.partition(P0).orElseThrow().highWatermark()).isZero();
        }
    }

    @Test
    void failedWriteStopsTheProcess() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            broker.open(P0);
            disk.leaveBytes(0);

            AppendTicket lost = broker.append(P0, TestBatches.plain(1));
            Awaitility.await()
                    .atMost(10, TimeUnit.SECONDS)
                    .until(() -> !broker.fatal.facts.isEmpty());

            assertThat(broker.fatal.facts)
                    .anySatisfy(fact -> assertThat(fact).contains("append failed"));
            assertThat(lost.done().getNow(null) instanceof AppendOutcome.Appended).isFalse();
        }
    }

    @Test
    void keepsEveryAcknowledgedRecordOverAPowerCut() throws Exception {
        Path after = directory.resolve("after");
        long acknowledged = 0;
        try (ShardBroker broker = ShardBroker.single(directory.resolve("before"), disk)) {
            broker.open(P0);
            List<AppendTicket> tickets = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                tickets.add(broker.append(P0, TestBatches.plain(1 + i % 3)));
            }
            for (AppendTicket ticket : tickets.subList(0, 150)) {
                acknowledged = ((AppendOutcome.Appended) get(ticket.done())).endOffset();
            }
            // No close: what Ratis and the log have on disk at this moment.
            copy(directory.resolve("before"), after);
            disk.crash();
        }

        try (ShardBroker broker = ShardBroker.single(after, disk)) {
            PartitionView partition = broker.shard.partition(P0).orElseThrow();
            assertThat(partition.highWatermark()).isGreaterThanOrEqualTo(acknowledged);
            long records = 0;
            for (CommittedEntry entry :
                    broker.log.framesFrom(
                            broker.log.firstIndex().orElseThrow(),
                            broker.shard.appliedEndIndex(),
                            Long.MAX_VALUE)) {
                if (entry.location().isPresent()) {
                    for (BatchHeader batch : Batches.in(broker.log.readBody(entry.frame()))) {
                        batch.verify();
                        records = batch.endOffset();
                    }
                }
            }
            assertThat(records).isEqualTo(partition.highWatermark());
            assertThat(get(broker.append(P0, TestBatches.plain(1)).done()))
                    .isInstanceOfSatisfying(
                            AppendOutcome.Appended.class,
                            appended ->
                                    assertThat(appended.baseOffset())
                                            .isEqualTo(partition.highWatermark() - 1));
        }
    }

    @Test
    void flushesPerCommitDoNotDependOnTheNumberOfPartitions() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            int few = flushesFor(broker, 1, 0);
            int many = flushesFor(broker, 500, 1);

            assertThat(few).isPositive();
            // All partitions share frames; 500 batches that wait together are a handful of frames,
            // whoever they belong to.
            assertThat(many).isLessThanOrEqualTo(few + 4);
        }
    }

    private int flushesFor(ShardBroker broker, int partitions, int topic) {
        List<PartitionId> ids =
                IntStream.range(0, partitions)
                        .mapToObj(i -> new PartitionId(new Uuid(9, topic), i))
                        .toList();
        var opened =
                ids.stream()
                        .map(id ->
                                broker.shard.submit(
                                        new ShardCommand.OpenPartition(id, "topic", "{}", 0, 0)))
                        .toList();
        opened.forEach(ShardBroker::get);
        long before = broker.log.counters().flushes();
        for (int round = 0; round < 10; round++) {
            // The same 500 batches a round, over one partition or over all.
            List<AppendTicket> tickets = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                tickets.add(broker.append(ids.get(i % partitions), TestBatches.plain(1)));
            }
            tickets.forEach(ticket ->
                    assertThat(get(ticket.done())).isInstanceOf(AppendOutcome.Appended.class));
        }
        return Math.toIntExact((broker.log.counters().flushes() - before + 9) / 10);
    }

    @Test
    void batchThatRaftCouldNotTakeIsRefusedBeforeItCostsTheLeadership() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            broker.open(P0);
            AppendRules rules =
                    new AppendRules(
                            Integer.MAX_VALUE,
                            AppendRules.DEFAULT.timestampType(),
                            Long.MAX_VALUE,
                            Long.MAX_VALUE,
                            null,
                            false);
            java.nio.ByteBuffer huge = TestBatches.sized(broker.limits.batchBytesMax() + 1);
            java.nio.ByteBuffer large = TestBatches.sized(broker.limits.batchBytesMax() - 100);

            AppendTicket refused =
                    broker.shard.append(
                            new AppendRequest(P0, huge, Acks.ALL, Origin.CLIENT, rules));
            AppendTicket fits =
                    broker.shard.append(
                            new AppendRequest(P0, large, Acks.ALL, Origin.CLIENT, rules));

            assertThat(get(refused.done()))
                    .isInstanceOfSatisfying(
                            AppendOutcome.Refused.class,
                            outcome ->
                                    assertThat(outcome.error())
                                            .isEqualTo(Errors.MESSAGE_TOO_LARGE));
            assertThat(get(fits.done())).isInstanceOf(AppendOutcome.Appended.class);
            assertThat(broker.shard.leadership()).isEqualTo(new Leadership.Ready(1));
        }
    }

    @Test
    void noMoreReplicasAreAskedForThanThereAre() throws Exception {
        AppendRules two =
                new AppendRules(
                        1 << 20,
                        AppendRules.DEFAULT.timestampType(),
                        Long.MAX_VALUE,
                        Long.MAX_VALUE,
                        null,
                        false,
                        2);
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            broker.open(P0);
            AppendRequest request =
                    new AppendRequest(P0, TestBatches.plain(1), Acks.ALL, Origin.CLIENT, two);

            broker.shard.replicasSeen(1, 1, false);
            assertThat(get(broker.shard.append(request).done()))
                    .isInstanceOf(AppendOutcome.Appended.class);

            broker.shard.replicasSeen(1, 3, false);
            assertThat(get(broker.shard.append(request).done()))
                    .isInstanceOfSatisfying(
                            AppendOutcome.Refused.class,
                            refused ->
                                    assertThat(refused.error())
                                            .isEqualTo(Errors.NOT_ENOUGH_REPLICAS));
        }
    }

    @Test
    void manyWritesAtOnceAreAllAnswered() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            broker.open(P0);
            List<AppendTicket> tickets = new ArrayList<>();
            for (int i = 0; i < 10_000; i++) {
                tickets.add(broker.append(P0, TestBatches.plain(1)));
            }

            // Every one is answered by offsets: none met ResourceUnavailable, which leaks a permit
            // each.
            tickets.forEach(ticket ->
                    assertThat(get(ticket.done())).isInstanceOf(AppendOutcome.Appended.class));
            assertThat(broker.shard.leadership()).isEqualTo(new Leadership.Ready(1));
        }
    }

    @Test
    void goesOnInANewTermAfterSteppingDown() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            broker.open(P0);
            get(broker.append(P0, TestBatches.idempotent(5, 0, 0, 2)).done());

            broker.group().stepDown();
            Awaitility.await()
                    .atMost(20, TimeUnit.SECONDS)
                    .until(() -> broker.shard.leadership().equals(new Leadership.Ready(2)));

            assertThat(get(broker.append(P0, TestBatches.idempotent(5, 0, 2, 2)).done()))
                    .isInstanceOfSatisfying(
                            AppendOutcome.Appended.class,
                            appended -> assertThat(appended.baseOffset()).isEqualTo(2));
            assertThat(broker.shard.partition(P0).orElseThrow().epochs())
                    .extracting(epoch -> epoch.epoch() + "@" + epoch.startOffset())
                    .containsExactly("1@0", "2@2");
        }
    }

    @Test
    void startsBehindTheFloorAndReplaysOnlyWhatIsAboveIt() throws Exception {
        ShardBroker broker = ShardBroker.single(directory, disk);
        try {
            broker.open(P0);
            for (int i = 0; i < 50; i++) {
                get(broker.append(P0, TestBatches.plain(1)).done());
            }
            long endIndex = broker.shard.appliedEndIndex();
            PartitionView partition = broker.shard.partition(P0).orElseThrow();
            broker.bucket.put(endIndex, checkpoint(endIndex, partition.state()));

            CommandOutcome raised =
                    get(broker.shard.submit(new ShardCommand.RaiseFloor(endIndex, 1)));
            assertThat(raised).isInstanceOf(CommandOutcome.Applied.class);
            Awaitility.await()
                    .atMost(10, TimeUnit.SECONDS)
                    .until(() -> broker.shard.floorEnd() == endIndex);
            get(broker.append(P0, TestBatches.plain(7)).done());
        } finally {
            broker.close();
        }

        AtomicInteger replayed = new AtomicInteger();
        ShardListener counting =
                new ShardListener() {
                    @Override
                    public void onApplied(Set<PartitionId> changed) {
                        replayed.incrementAndGet();
                    }
                };
        try (ShardBroker again = ShardBroker.single(directory, disk, counting)) {
            assertThat(again.shard.partition(P0).orElseThrow().highWatermark()).isEqualTo(57);
            assertThat(replayed).hasValue(1);
        }
    }

    @Test
    void anInstallWaitsUntilTheBucketHasACheckpointThatReachesFarEnough() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            broker.open(P0);
            PartitionState state = broker.shard.partition(P0).orElseThrow().state();
            broker.bucket.put(5L, checkpoint(5, state));

            CompletableFuture<LogPosition> installed =
                    broker.shard.replicatedLog().installCheckpoint(100);
            // One that ends too early does not help, and is no failure either.
            Awaitility.await()
                    .during(1_500, TimeUnit.MILLISECONDS)
                    .until(() -> !installed.isDone());
            broker.bucket.put(120L, checkpoint(120, state));

            assertThat(get(installed)).isEqualTo(new LogPosition(1, 119));
            assertThat(broker.shard.floorEnd()).isEqualTo(120);

            // One that comes late takes nothing back.
            broker.bucket.remove(120L);
            broker.bucket.put(110L, checkpoint(110, state));
            assertThat(get(broker.shard.replicatedLog().installCheckpoint(100)))
                    .isEqualTo(new LogPosition(1, 119));
            assertThat(broker.shard.floorEnd()).isEqualTo(120);
            assertThat(LocalShard.checkpointIn(directory.resolve("shard")).orElseThrow().endIndex())
                    .isEqualTo(120);
        }
    }

    private static ShardCheckpoint checkpoint(long endIndex, PartitionState state) {
        return new ShardCheckpoint(
                "cluster",
                ShardBroker.SHARD,
                endIndex,
                1,
                0,
                List.of(state),
                List.of(),
                List.of(),
                List.of(),
                List.of());
    }

    @Test
    void tellsHowLongEachCommitTook() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            broker.open(P0);
            get(broker.append(P0, TestBatches.plain(1)).done());

            Awaitility.await().until(() -> broker.commitTimesNs.size() == 2);
            assertThat(broker.commitTimesNs).allMatch(nanos -> nanos > 0);
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (Files.isDirectory(file)) {
                    Files.createDirectories(target);
                } else if (!file.getFileName().toString().equals("in_use.lock")) {
                    Optional<byte[]> bytes = Optional.of(Files.readAllBytes(file));
                    Files.write(target, bytes.get());
                }
            }
        }
    }
}
