// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.broker.metadata.Controller;
import io.varve.broker.metadata.LinkedRows;
import io.varve.broker.network.OutgoingRecords;
import io.varve.broker.read.BatchReads;
import io.varve.broker.read.OffsetAnswer;
import io.varve.broker.read.ReadOutcome;
import io.varve.broker.server.RunningBroker;
import io.varve.broker.shard.LinkedLog;
import io.varve.broker.shard.MadeUpSource;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.PartitionView;
import io.varve.broker.write.AppendRules;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/// The one partition of a linked topic in running brokers. The test appends in the place of the
/// link, and compares what is served with the source. Owner: the test's thread.
final class CopiedPartition {
    static final TopicPartition NAME = new TopicPartition("copied", 0);
    static final PartitionId ID = new PartitionId(new Uuid(37, 37), 0);

    private final MadeUpSource source;
    private final Supplier<List<RunningBroker>> brokers;
    private final RandomGenerator random;

    private record Leader(RunningBroker broker, Shard shard, PartitionView view) {}

    CopiedPartition(
            MadeUpSource source, Supplier<List<RunningBroker>> brokers, RandomGenerator random) {
        this.source = source;
        this.brokers = brokers;
        this.random = random;
    }

    Controller controller() {
        return await().atMost(Operator.PATIENCE)
                .until(
                        () ->
                                brokers.get().stream()
                                        .map(RunningBroker::controller)
                                        .filter(Controller::active)
                                        .findAny(),
                        Optional::isPresent)
                .orElseThrow();
    }

    void create(int replicas) {
        LinkedRows.create(
                controller(),
                1,
                NAME.topic(),
                ID.topicId(),
                replicas,
                Map.of("retention.ms", "-1"));
    }

    private Optional<Leader> findLeader() {
        return brokers.get().stream()
                .flatMap(broker ->
                        broker.dataShards().stream()
                                .filter(Shard::leadsForSure)
                                .flatMap(shard ->
                                        shard.partition(ID).stream()
                                                .map(view -> new Leader(broker, shard, view))))
                .findAny();
    }

    private Leader leader() {
        return await().atMost(Operator.PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(this::findLeader, Optional::isPresent)
                .orElseThrow();
    }

    PartitionView view() {
        return leader().view();
    }

    /// Sends so many answers of the source without waiting in between.
    ///
    /// @return whether the source has more
    boolean follow(int answers) {
        Leader leader = leader();
        LinkedLog log =
                new LinkedLog(
                        leader.shard(), leader.view(), AppendRules.DEFAULT, InstantSource.system());
        List<LinkedLog.Step> steps = new ArrayList<>();
        for (int i = 0; i < answers; i++) {
            steps.add(
                    log.append(
                            source.fetch(
                                    log.endOffset(), random.nextInt(1, 12), random.nextBoolean()),
                            source.said()));
        }
        assertThat(steps)
                .allSatisfy(step -> assertThat(step).isInstanceOf(LinkedLog.Step.Sent.class));
        for (LinkedLog.Step step : steps) {
            ((LinkedLog.Step.Sent) step)
                    .done()
                    .join()
                    .ifPresent(refused ->
                            assertThat(refused.error())
                                    .as(refused.message())
                                    .isIn(
                                            Errors.NOT_LEADER_OR_FOLLOWER,
                                            Errors.REQUEST_TIMED_OUT,
                                            Errors.OUT_OF_ORDER_SEQUENCE_NUMBER));
        }
        return view().highWatermark() < source.end();
    }

    void followToTheEnd() {
        Operator.until("the copy has all", () -> !follow(200));
    }

    void flush(boolean segments) {
        for (RunningBroker each : brokers.get()) {
            Operator.until(
                    "the broker has flushed",
                    () -> {
                        JsonNode answer =
                                AdminApi.ask(
                                        each.broker.http(),
                                        "POST",
                                        "archive/flush?segments=" + segments);
                        return answer.has("partitions") && !answer.hasNonNull("noTick");
                    });
        }
    }

    /// Fetches from the start and from within gaps, and asks for times and epochs.
    void checkServed() {
        Leader leader = leader();
        PartitionView view = leader.view();
        long end = view.highWatermark();
        List<BatchHeader> batches = source.between(0, end);
        assertThat(view.lastStableOffset())
                .isEqualTo(Math.max(view.logStart(), source.stableEnd(end)));
        checkFetches(leader, view.logStart(), 1 << 20);
        checkFetches(leader, view.logStart(), 1);
        for (int i = 0; i < 5 && !batches.isEmpty(); i++) {
            BatchHeader batch = batches.get(random.nextInt(batches.size()));
            checkFetches(
                    leader,
                    Math.max(view.logStart(), batch.baseOffset() - random.nextInt(3)),
                    random.nextInt(100, 60_000));
            assertThat(view.endOffsetForEpoch(batch.partitionLeaderEpoch()))
                    .hasValue(
                            new PartitionView.EpochEnd(
                                    batch.partitionLeaderEpoch(),
                                    batches.stream()
                                            .filter(later ->
                                                    later.partitionLeaderEpoch()
                                                            > batch.partitionLeaderEpoch())
                                            .mapToLong(BatchHeader::baseOffset)
                                            .findFirst()
                                            .orElse(end)));
            if (!batch.isControl() && batch.recordCount() > 0) {
                assertThat(
                                leader.broker()
                                        .reader()
                                        .offsets()
                                        .lookUp(view, batch.maxTimestampMs(), false)
                                        .join())
                        .isEqualTo(
                                new OffsetAnswer.Found(
                                        batch.maxTimestampMs(),
                                        batch.baseOffset(),
                                        batch.partitionLeaderEpoch()));
            }
        }
        assertThat(consume(NAME))
                .containsExactlyElementsOf(source.committed(end).headSet(source.stableEnd(end)));
    }

    private void checkFetches(Leader leader, long from, int bytesMax) {
        long end = leader.view().highWatermark();
        List<BatchHeader> served = new ArrayList<>();
        for (long at = from; at < end; ) {
            ReadOutcome outcome =
                    leader.broker().reader().read(leader.view(), at, bytesMax, false, true).join();
            assertThat(outcome).as("at %s", at).isInstanceOf(ReadOutcome.Ready.class);
            ReadOutcome.Ready ready = (ReadOutcome.Ready) outcome;
            for (OutgoingRecords.Part part : ready.records().parts()) {
                if (part instanceof OutgoingRecords.BufferPart buffers) {
                    assertThat(buffers.again().get().join())
                            .as("read again")
                            .isEqualTo(Batches.joined(buffers.buffers()));
                }
            }
            Batches.in(BatchReads.inMemory(ready.records()).join()).forEach(served::add);
            at = served.getLast().endOffset();
            assertThat(ready.endOffset()).isEqualTo(at);
        }
        if (!served.isEmpty() && served.getLast().isGap()) {
            served.removeLast(); // the copy ends with a gap
        }
        assertSame(served, source.between(from, end));
    }

    static void assertSame(List<BatchHeader> found, List<BatchHeader> expected) {
        assertThat(found.toString()).isEqualTo(expected.toString());
        assertThat(found.stream().map(BatchHeader::bytes).toList())
                .isEqualTo(expected.stream().map(BatchHeader::bytes).toList());
    }

    Map<String, Object> client() {
        return Map.of(
                "bootstrap.servers",
                brokers.get().stream()
                        .map(each -> each.broker.kafka())
                        .collect(Collectors.joining(",")));
    }

    /// The offsets that a `read_committed` consumer gets.
    List<Long> consume(TopicPartition partition) {
        Map<String, Object> settings = new HashMap<>(client());
        settings.put("isolation.level", "read_committed");
        settings.put("fetch.max.wait.ms", "10");
        List<Long> offsets = new ArrayList<>();
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(
                        settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            long end =
                    Objects.requireNonNull(consumer.endOffsets(List.of(partition)).get(partition));
            await().atMost(Operator.PATIENCE)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(50))
                                .forEach(record -> offsets.add(record.offset()));
                        return consumer.position(partition) >= end;
                    });
        }
        return offsets;
    }
}
