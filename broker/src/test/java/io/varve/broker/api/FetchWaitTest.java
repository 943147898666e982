// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.broker.read.PartitionReader;
import io.varve.broker.write.Acks;
import io.varve.broker.write.AppendRequest;
import io.varve.broker.write.AppendRules;
import io.varve.broker.write.Origin;
import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.key.BucketKeys;
import io.varve.objectstore.StoreOperation;
import io.varve.objectstore.faulty.Fault;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.server.FetchContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a fetch waits for, and for how long: single requests over a socket.
final class FetchWaitTest {
    private static final short VERSION = 13;
    private static final int HOUR_MS = 3_600_000;

    /// More than two batches of [#append] and less than three.
    private static final int THREE_BATCHES = 400;

    @TempDir private Path directory;
    private MemoryCluster cluster;
    private Uuid topic;

    @BeforeEach
    void start() throws Exception {
        cluster = new MemoryCluster(directory);
        topic = cluster.createTopic("t", 2);
    }

    @AfterEach
    void stop() throws Exception {
        cluster.delayed.countDown();
        cluster.close();
    }

    private void append(int partition) {
        append(topic, partition);
    }

    private void append(Uuid topic, int partition) {
        MemoryRecords records =
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[100]));
        assertThat(
                        cluster.shard.append(
                                new AppendRequest(
                                        new PartitionId(topic, partition),
                                        records.buffer(),
                                        Acks.ALL,
                                        Origin.CLIENT,
                                        AppendRules.DEFAULT)))
                .isNotNull();
    }

    /// Fetches from offset 0 of both partitions.
    private List<PartitionData> fetch(int maxWaitMs) {
        return partitions(both().setMaxWaitMs(maxWaitMs));
    }

    private List<PartitionData> partitions(FetchRequestData request) {
        return fetch(request).data().responses().getFirst().partitions();
    }

    private FetchResponse fetch(FetchRequestData request) {
        try {
            return (FetchResponse) cluster.exchange(ApiKeys.FETCH, VERSION, request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Without a session.
    private FetchRequestData both() {
        return from(topic, 2);
    }

    private static FetchRequestData from(Uuid topic, int count) {
        List<FetchPartition> partitions =
                IntStream.range(0, count)
                        .mapToObj(i ->
                                new FetchPartition().setPartition(i).setPartitionMaxBytes(1 << 20))
                        .toList();
        return nothingNew()
                .setTopics(List.of(new FetchTopic().setTopicId(topic).setPartitions(partitions)));
    }

    private static FetchRequestData nothingNew() {
        return new FetchRequestData()
                .setReplicaId(-1)
                .setMaxWaitMs(20)
                .setMinBytes(1)
                .setMaxBytes(1 << 20);
    }

    @Test
    void aSessionIsToldOnlyWhatIsNew() {
        int session = fetch(both().setSessionEpoch(0)).sessionId();
        FetchResponse idle = fetch(nothingNew().setSessionId(session).setSessionEpoch(1));
        append(1);
        FetchResponse news = fetch(nothingNew().setSessionId(session).setSessionEpoch(2));

        assertThat(session).isNotZero();
        assertThat(idle.error()).isEqualTo(Errors.NONE);
        assertThat(idle.data().responses()).isEmpty();
        assertThat(news.data().responses().getFirst().partitions())
                .singleElement()
                .satisfies(answer -> {
                    assertThat(answer.partitionIndex()).isEqualTo(1);
                    assertThat(FetchResponse.recordsSize(answer)).isPositive();
                });
        assertThat(fetch(nothingNew().setSessionId(session).setSessionEpoch(7)).error())
                .isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
    }

    @Test
    void anIdleFetchLooksAtItsPartitionsOnce() {
        int before = cluster.shard.lookUps.get();

        List<PartitionData> answers = fetch(20);

        assertThat(answers).allMatch(answer -> FetchResponse.recordsSize(answer) == 0);
        assertThat(cluster.shard.lookUps.get() - before).isEqualTo(2);
    }

    /// How often partitions were looked at since.
    private int lookUpsSince(int before) {
        return cluster.shard.lookUps.get() - before;
    }

    @Test
    void aWaitingFetchReadsOnlyThePartitionsThatChange() {
        int before = cluster.shard.lookUps.get();
        CompletableFuture<List<PartitionData>> waiting =
                CompletableFuture.supplyAsync(
                        () -> partitions(both().setMaxWaitMs(HOUR_MS).setMinBytes(THREE_BATCHES)));
        await().until(() -> cluster.waiters.waiting() == 1);
        assertThat(lookUpsSince(before)).isEqualTo(2);

        append(0);
        await().until(() -> lookUpsSince(before) == 3 && cluster.waiters.waiting() == 1);
        append(1);
        await().until(() -> lookUpsSince(before) == 4 && cluster.waiters.waiting() == 1);
        append(1);

        // Partition 1, which ends the wait, and then partition 0, whose record is still to be sent.
        assertThat(waiting.join()).allMatch(answer -> FetchResponse.recordsSize(answer) > 0);
        assertThat(lookUpsSince(before)).isEqualTo(4 + 2);
    }

    @Test
    void theNewestRecordIsSentWithoutWakingAWorker() {
        CompletableFuture<List<PartitionData>> waiting =
                CompletableFuture.supplyAsync(() -> fetch(HOUR_MS));
        await().until(() -> cluster.waiters.waiting() == 1);
        int before = cluster.workerTasks.get();

        append(0);

        assertThat(FetchResponse.recordsSize(waiting.join().getFirst())).isPositive();
        assertThat(cluster.workerTasks.get()).isEqualTo(before);
    }

    @Test
    void fetchesAtTheTailNeedNoOtherThread() {
        int before = cluster.workerTasks.get();

        assertThat(fetch(1)).allMatch(answer -> FetchResponse.recordsSize(answer) == 0);
        append(0);
        assertThat(FetchResponse.recordsSize(fetch(HOUR_MS).getFirst())).isPositive();

        assertThat(cluster.workerTasks.get()).isEqualTo(before);
    }

    @Test
    void aSessionStaysOnItsConnectionsThreadOnlyIfItIsSmall() {
        assertThat(tasksOfLaterFetch(both())).isZero();
        assertThat(tasksOfLaterFetch(from(cluster.createTopic("wide", 101), 101))).isPositive();
    }

    private int tasksOfLaterFetch(FetchRequestData first) {
        int session = fetch(first.setMaxWaitMs(0).setSessionEpoch(0)).sessionId();
        FetchRequestData next = nothingNew().setMaxWaitMs(0).setSessionId(session);
        assertThat(fetch(next.setSessionEpoch(1)).error()).isEqualTo(Errors.NONE);
        int before = cluster.workerTasks.get();
        assertThat(fetch(next.setSessionEpoch(2)).error()).isEqualTo(Errors.NONE);
        return cluster.workerTasks.get() - before;
    }

    @Test
    void recordsOfTheBucketAreNotAskedForOnTheConnectionsThread() {
        firstPartitionInASilentBucket();
        assertThat(passOverFirstPartition(new AnswerMemory(1)).beginsInMemory()).isFalse();
    }

    @Test
    void aSessionIdThatNobodyWasGivenIsNotFound() {
        for (int id : List.of(Integer.MIN_VALUE, -1, 1, Integer.MAX_VALUE)) {
            assertThat(fetch(nothingNew().setSessionId(id).setSessionEpoch(1)).error())
                    .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
            assertThat(fetch(both().setSessionId(id).setSessionEpoch(0)).error())
                    .isEqualTo(Errors.NONE);
        }
    }

    @Test
    void ofAThousandPartitionsOnlyTheOneThatWakesTheFetchIsReadAgain() {
        Uuid wide = cluster.createTopic("wide", 1_000);
        int before = cluster.shard.lookUps.get();
        CompletableFuture<List<PartitionData>> waiting =
                CompletableFuture.supplyAsync(
                        () -> partitions(from(wide, 1_000).setMaxWaitMs(HOUR_MS)));
        await().until(() -> cluster.waiters.waiting() == 1);
        assertThat(lookUpsSince(before)).isEqualTo(1_000);

        append(wide, 777);

        assertThat(waiting.join())
                .filteredOn(answer -> FetchResponse.recordsSize(answer) > 0)
                .singleElement()
                .returns(777, PartitionData::partitionIndex);
        assertThat(lookUpsSince(before)).isEqualTo(1_000 + 1);
    }

    @Test
    void anAnswerThatIsFullIsNotKeptWaiting() {
        append(0);
        append(0);
        append(1);
        FetchRequestData all = both().setMaxWaitMs(HOUR_MS).setMinBytes(1 << 20);
        FetchRequestData one = from(topic, 1).setMaxWaitMs(HOUR_MS).setMinBytes(250);
        one.topics().getFirst().partitions().getFirst().setPartitionMaxBytes(250);

        List<PartitionData> limitOfAll = partitions(all.setMaxBytes(250));
        List<PartitionData> limitOfOne = partitions(one);

        assertThat(FetchResponse.recordsSize(limitOfAll.getFirst())).isBetween(100, 249);
        assertThat(FetchResponse.recordsSize(limitOfOne.getFirst())).isBetween(100, 249);
    }

    @Test
    void recordsThatArriveEndTheWait() {
        CompletableFuture<List<PartitionData>> waiting =
                CompletableFuture.supplyAsync(() -> fetch(HOUR_MS));
        await().until(() -> cluster.waiters.waiting() == 1);

        append(1);

        assertThat(FetchResponse.recordsSize(waiting.join().get(1))).isPositive();
        await().until(() -> cluster.waiters.waiting() == 0);
    }

    @Test
    void aBucketThatDoesNotAnswerKeepsNoOtherPartitionWaiting() {
        firstPartitionInASilentBucket();

        List<PartitionData> meanwhile = fetch(HOUR_MS);
        cluster.delayed.countDown();
        List<PartitionData> later = fetch(HOUR_MS);

        assertThat(meanwhile).allMatch(answer -> answer.errorCode() == Errors.NONE.code());
        assertThat(FetchResponse.recordsSize(meanwhile.get(0))).isZero();
        assertThat(FetchResponse.recordsSize(meanwhile.get(1))).isPositive();
        assertThat(later.get(0).errorCode()).isEqualTo(Errors.CORRUPT_MESSAGE.code());
        assertThat(FetchResponse.recordsSize(later.get(1))).isPositive();
    }

    /// Both have a record.
    private void firstPartitionInASilentBucket() {
        append(0);
        append(1);
        cluster.shard.of(new PartitionId(topic, 0)).hotStart = 1;
        JournalRef lost = new JournalRef(BucketKeys.journal(cluster.shard.id(), 1), 1, 10, 1_000);
        cluster.bucket
                .journals(cluster.shard.id())
                .checkpointed(
                        new ShardCheckpoint(
                                "cluster",
                                cluster.shard.id(),
                                10,
                                1,
                                0,
                                List.of(),
                                List.of(),
                                List.of(lost),
                                List.of(),
                                List.of()));
        cluster.faults.next(1, StoreOperation.GET, "", new Fault.Delay(Duration.ofHours(1)));
    }

    private FetchPass passOverFirstPartition(AnswerMemory memory) {
        Partitions partitions = new Partitions(cluster);
        LeaderView leaders = new LeaderView(cluster, partitions);
        FetchPass.Sources sources =
                new FetchPass.Sources(
                        partitions,
                        leaders,
                        new PartitionReader(cluster.bucket.reader()),
                        new NearReplicas(cluster, partitions, leaders, false),
                        new FetchReads.Memory(new AnswerMemory(1), memory, memory),
                        new FetchPass.Failures());
        TopicIdPartition cold = new TopicIdPartition(topic, 0, "t");
        Map<TopicIdPartition, FetchRequest.PartitionData> wanted =
                Map.of(cold, new FetchRequest.PartitionData(topic, 0, 0, 1_000, Optional.empty()));
        FetchWish first =
                new FetchWish(
                        "client",
                        VERSION,
                        "",
                        false,
                        new FetchContext.SessionlessFetchContext(wanted),
                        wanted,
                        Set.of());

        return new FetchPass(sources, first, 1_000);
    }

    @Test
    void aFetchWaitsForMemoryThatAnotherHolds() {
        firstPartitionInASilentBucket();
        AnswerMemory memory = new AnswerMemory(1_500);
        FetchPass waits = passOverFirstPartition(memory);
        waits.readAll();
        FetchPass tooMuch = passOverFirstPartition(memory);
        tooMuch.readAll();

        assertThat(waits.isLoading()).isTrue();
        assertThat(tooMuch.isLoading()).isFalse();
        assertThat(tooMuch.tellsMore()).isFalse();

        CompletableFuture<Boolean> turn = tooMuch.starved().orElseThrow().await();
        assertThat(turn).isNotDone();

        waits.release();
        cluster.delayed.countDown();
        turn.join();
        tooMuch.readLeftOut();

        assertThat(tooMuch.starved()).isEmpty();
        tooMuch.release();
        await().until(() -> memory.bytes() == 0);
    }
}
