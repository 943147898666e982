// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import static io.varve.broker.shard.ShardBroker.P0;
import static io.varve.broker.shard.ShardBroker.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.log.ForgetfulDisk;
import io.varve.broker.log.ShardCommand;
import io.varve.broker.state.PartitionView;
import io.varve.broker.write.AppendOutcome;
import io.varve.broker.write.AppendRules;
import io.varve.broker.write.TestBatches;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.state.EpochStart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LinkedLogTest {
    private static final int BASE_EPOCH = 1 << 24;
    private static final long DAY_MS = 86_400_000;
    private static final LinkedLog.Source FAR_AHEAD = new LinkedLog.Source(0, 0, 1_000_000, DAY_MS);

    @TempDir private Path directory = Path.of("");
    private ShardBroker broker;
    private PartitionView view;
    private InstantSource clock;

    @BeforeEach
    void open() throws IOException {
        broker = ShardBroker.single(directory, new ForgetfulDisk(new Random(7)));
        var _ =
                get(
                        broker.shard.submit(
                                new ShardCommand.OpenPartition(P0, "topic", "{}", BASE_EPOCH, 0)));
        view = broker.shard.partition(P0).orElseThrow();
        clock = () -> Instant.ofEpochMilli(broker.clockMs.get());
    }

    @AfterEach
    void close() throws IOException {
        broker.close();
        assertThat(broker.fatal.facts).isEmpty();
    }

    @Test
    void anAnswerOfManySmallBatchesAndEpochsIsCutIntoFrames() {
        ByteBuffer[] batches =
                IntStream.range(0, 20_000)
                        .mapToObj(i -> at(2L * i, i < 10_000 ? 0 : i / 10, TestBatches.plain(1)))
                        .toArray(ByteBuffer[]::new);

        assertThat(append(log(), FAR_AHEAD, batches)).isEmpty();
        assertThat(append(log(), FAR_AHEAD, at(39_999, 1_999, TestBatches.sized(2 << 20))))
                .isEmpty();

        assertThat(view.highWatermark()).isEqualTo(40_000);
        assertThat(view.epochs()).hasSize(1_001);
    }

    @Test
    void aStaleAppendIsRefusedAndMovesNoStart() {
        LinkedLog stale = log();
        assertThat(append(log(), FAR_AHEAD, at(0, 1, TestBatches.plain(5)))).isEmpty();

        assertThat(
                        append(
                                stale,
                                new LinkedLog.Source(3, 5, 5, DAY_MS),
                                at(3, 1, TestBatches.plain(2))))
                .hasValue(Errors.OUT_OF_ORDER_SEQUENCE_NUMBER);
        assertThat(List.of(view.logStart(), view.highWatermark())).containsExactly(0L, 5L);
    }

    @Test
    void anEmptySourceGivesItsEnd() {
        long start = 1_000_000_000_000L;
        assertThat(append(log(), new LinkedLog.Source(start, start, start, DAY_MS))).isEmpty();

        assertThat(List.of(view.logStart(), view.highWatermark())).containsOnly(start);
    }

    @Test
    void whatDoesNotFitIsNamed() {
        assertThat(
                        append(
                                log(),
                                FAR_AHEAD,
                                at(0, 5, TestBatches.plain(3)),
                                at(3, -1, TestBatches.plain(1))))
                .isEmpty();
        ByteBuffer damaged = at(4, 5, TestBatches.plain(1)).put(65, (byte) 99);

        assertThat(append(log(), FAR_AHEAD, damaged)).hasValue(Errors.CORRUPT_MESSAGE);
        assertThat(stop(log(), FAR_AHEAD, at(3, 5, TestBatches.plain(3))))
                .isEqualTo(LinkedLog.Reason.DIVERGED);
        assertThat(stop(log(), FAR_AHEAD, at(4, BASE_EPOCH - 1, TestBatches.plain(1))))
                .isEqualTo(LinkedLog.Reason.EPOCH_TOO_HIGH);
        assertThat(stop(log(), FAR_AHEAD, ByteBuffer.allocate(100)))
                .isEqualTo(LinkedLog.Reason.CORRUPT);
        assertThat(view.highWatermark()).isEqualTo(4);
        assertThat(view.epochs()).containsExactly(new EpochStart(5, 0));
    }

    @Test
    void batchesOfOldFormatsKeepTheirOffsets() {
        SimpleRecord record = new SimpleRecord(5, "key".getBytes(UTF_8), null);
        ByteBuffer old =
                Batches.joined(
                        List.of(
                                MemoryRecords.withRecords(
                                                (byte) 0,
                                                3L,
                                                Compression.NONE,
                                                TimestampType.CREATE_TIME,
                                                record)
                                        .buffer(),
                                MemoryRecords.withRecords(
                                                (byte) 1,
                                                7L,
                                                Compression.gzip().build(),
                                                TimestampType.CREATE_TIME,
                                                record,
                                                record)
                                        .buffer()));

        FetchedBatches fetched = FetchedBatches.of(old);

        assertThat(fetched.batches()).hasSize(2);
        assertThat(Batches.records(BatchHeader.joined(fetched.batches())).records())
                .map(each ->
                        each.offset()
                                + " "
                                + each.timestamp()
                                + " "
                                + each.keySize()
                                + " "
                                + each.hasValue())
                .containsExactly("3 -1 3 false", "7 5 3 false", "8 5 3 false");
        assertThat(append(log(), FAR_AHEAD, old)).isEmpty();
        assertThat(view.highWatermark()).isEqualTo(9);
    }

    @Test
    void aMarkerThatTheSourceHasLostStopsTheLink() {
        assertThat(append(log(), FAR_AHEAD, at(0, 1, transactional(7, 3)))).isEmpty();
        ByteBuffer later = at(9, 1, TestBatches.plain(1));

        assertThat(
                        List.of(
                                stop(log(), new LinkedLog.Source(9, 9, 99, DAY_MS), later),
                                stop(log(), new LinkedLog.Source(0, 10, 10, DAY_MS), later),
                                stop(log(), FAR_AHEAD, at(9, 1, transactional(7, 4))),
                                stop(log(), FAR_AHEAD, at(9, 1, MadeUpSource.marker(7, 5, true))),
                                stop(log(), FAR_AHEAD, at(1, 1, MadeUpSource.emptyMarker(7, 3)))))
                .containsOnly(LinkedLog.Reason.MARKER_LOST);
        broker.clockMs.addAndGet(DAY_MS);
        assertThat(stop(log(), FAR_AHEAD, at(9, 1, MadeUpSource.marker(7, 3, true))))
                .isEqualTo(LinkedLog.Reason.MARKER_LOST);
        assertThat(view.highWatermark()).isEqualTo(1);

        LinkedLog accepting = log();
        accepting.acceptLostMarkers();
        assertThat(append(accepting, FAR_AHEAD, later)).isEmpty();
        assertThat(view.lastStableOffset()).isEqualTo(10);
        assertThat(view.abortedIn(0, 10)).containsExactly(new AbortedTxn(7, 0, 1, 2));
    }

    @Test
    void aLossThatOnlyTheSourcesStableOffsetShowsCanBeAcceptedToo() {
        assertThat(append(log(), FAR_AHEAD, at(0, 1, transactional(7, 3)))).isEmpty();
        LinkedLog.Source stable = new LinkedLog.Source(0, 10, 10, DAY_MS);
        LinkedLog accepting = log();
        accepting.acceptLostMarkers();

        assertThat(append(accepting, stable, at(9, 1, TestBatches.plain(1)))).isEmpty();

        assertThat(view.lastStableOffset()).isEqualTo(10);
    }

    @Test
    void anOldTransactionWhoseMarkerIsThereEndsByItOnceAccepted() {
        assertThat(append(log(), FAR_AHEAD, at(0, 1, transactional(7, 3)))).isEmpty();
        broker.clockMs.addAndGet(DAY_MS);
        LinkedLog accepting = log();
        accepting.acceptLostMarkers();

        assertThat(append(accepting, FAR_AHEAD, at(9, 1, MadeUpSource.marker(7, 4, true))))
                .isEmpty();

        assertThat(view.lastStableOffset()).isEqualTo(10);
        assertThat(view.abortedIn(0, 10)).isEmpty();
    }

    @Test
    void aCopyThatStaysLessStableThanItsSourceStops() {
        LinkedLog log = log();
        LinkedLog.Source stable = new LinkedLog.Source(0, 10, 10, DAY_MS);
        assertThat(
                        append(
                                log,
                                stable,
                                at(0, 1, transactional(7, 3)),
                                at(9, 1, TestBatches.plain(1))))
                .isEmpty();

        assertThat(stop(log, stable, ByteBuffer.allocate(0)))
                .isEqualTo(LinkedLog.Reason.MARKER_LOST);
    }

    @Test
    void noBatchOfTheLinkComesAfterOneOfAClient() {
        LinkedLog log = log();
        assertThat(append(log, FAR_AHEAD, at(0, 1, TestBatches.plain(1)))).isEmpty();
        var _ = broker.append(P0, TestBatches.plain(1));

        assertThat(append(log, FAR_AHEAD, at(1, 1, TestBatches.plain(1))))
                .hasValue(Errors.POLICY_VIOLATION);
        assertThat(append(log, FAR_AHEAD, at(2, 1, TestBatches.plain(1))))
                .hasValue(Errors.POLICY_VIOLATION);
    }

    @Test
    void theEndOfALinkAbortsEachTransactionOnce() {
        LinkedLog log = log();
        assertThat(
                        append(
                                log,
                                FAR_AHEAD,
                                at(0, 1, transactional(7, 3)),
                                at(1, 1, transactional(8, 3))))
                .isEmpty();

        List<CompletableFuture<Boolean>> ends =
                List.of(
                        LinkEnd.abortOpen(broker.shard, view, clock),
                        LinkEnd.abortOpen(broker.shard, view, clock));
        assertThat(append(log, FAR_AHEAD, at(2, 1, transactional(9, 3))))
                .hasValue(Errors.POLICY_VIOLATION);

        assertThat(ends.stream().map(ShardBroker::get)).contains(true);
        assertThat(get(LinkEnd.abortOpen(broker.shard, view, clock))).isTrue();
        assertThat(List.of(view.lastStableOffset(), view.highWatermark())).containsOnly(4L);
        assertThat(view.abortedIn(0, 4)).map(AbortedTxn::producerId).containsExactly(7L, 8L);
    }

    @Test
    void producersOfTheSourceNeitherFenceNorAnswerForOurs() {
        assertThat(
                        append(
                                log(),
                                FAR_AHEAD,
                                at(0, 1, TestBatches.idempotent(1, 0, 0, 1)),
                                at(1, 1, transactional(2, 9)),
                                at(2, 1, MadeUpSource.marker(2, 10, true)),
                                at(3, 1, transactional(3, 0))))
                .isEmpty();
        assertThat(get(broker.append(P0, transactional(3, 0)).done()))
                .isInstanceOf(AppendOutcome.Refused.class);
        assertThat(get(LinkEnd.abortOpen(broker.shard, view, clock))).isTrue();

        for (ByteBuffer own :
                List.of(
                        TestBatches.idempotent(1, 0, 0, 1),
                        transactional(2, 0),
                        transactional(3, 0))) {
            assertThat(get(broker.append(P0, own).done()))
                    .isInstanceOf(AppendOutcome.Appended.class);
        }

        assertThat(view.sourceTransactions()).isEmpty();
        assertThat(view.producers())
                .hasSize(3)
                .allMatch(producer ->
                        producer.coordinatorEpoch() == -1 && producer.batches().size() == 1);
    }

    private LinkedLog log() {
        return new LinkedLog(broker.shard, view, AppendRules.DEFAULT, clock);
    }

    private static ByteBuffer transactional(long producerId, int producerEpoch) {
        return TestBatches.build(1, Compression.NONE, producerId, (short) producerEpoch, 0, true);
    }

    private static ByteBuffer at(long offset, int epoch, ByteBuffer batch) {
        BatchHeader header = BatchHeader.at(batch, 0);
        header.setBaseOffset(offset);
        header.setPartitionLeaderEpoch(epoch);
        return batch;
    }

    private static Optional<Errors> append(
            LinkedLog log, LinkedLog.Source source, ByteBuffer... batches) {
        LinkedLog.Step step = log.append(Batches.joined(List.of(batches)), source);
        assertThat(step).isInstanceOf(LinkedLog.Step.Sent.class);
        return get(((LinkedLog.Step.Sent) step).done()).map(AppendOutcome.Refused::error);
    }

    private static LinkedLog.Reason stop(LinkedLog log, LinkedLog.Source source, ByteBuffer batch) {
        return ((LinkedLog.Step.Stopped) log.append(batch, source)).reason();
    }
}
