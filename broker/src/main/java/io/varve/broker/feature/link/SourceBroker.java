// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.FetchSessionHandler;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.utils.LogContext;

/// Makes a link's requests to one broker of its source, one at a time, and hands the answers to the
/// runs of their partitions. They are a consumer's requests. Owner: the link's fetcher.
final class SourceBroker {
    /// Answers that are on their way or not yet applied here.
    static final int ANSWERS_MAX = 3;

    private static final int WAIT_MS = 500;

    /// After a smaller answer the next fetch waits, so that a trickle comes in fewer pieces.
    private static final int SMALL_BYTES = 64 << 10;

    private static final long SMALL_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final short FETCH_BY_NAME = 12;

    private final FetchSessionHandler session;
    private final AtomicLong heldBytes;
    private final Runnable wake;
    private final AtomicInteger unapplied = new AtomicInteger();
    private final Map<TopicPartition, FetchRun> asked = new HashMap<>();
    private long askedNs;
    private long pauseNs;
    private int turn;
    private int checksInARow;

    /// @param heldBytes counts the answers that are not yet applied
    /// @param wake called when there is room for another answer
    SourceBroker(int id, AtomicLong heldBytes, Runnable wake) {
        session = new FetchSessionHandler(new LogContext(), id);
        this.heldBytes = heldBytes;
        this.wake = wake;
    }

    /// How long until the next request may go; `Long.MAX_VALUE` until something else happens.
    long waitNs(long nowNs) {
        if (!asked.isEmpty() || unapplied.get() >= ANSWERS_MAX) {
            return Long.MAX_VALUE;
        }
        return pauseNs == 0 ? 0 : Math.max(0, askedNs + pauseNs - nowNs);
    }

    /// Runs that begin go first, but do not starve the others.
    ///
    /// @param runs not empty
    AbstractRequest.Builder<?> next(List<FetchRun> runs, int bytesMax, long nowNs) {
        askedNs = nowNs;
        pauseNs = 0;
        List<FetchRun> fetching = in(runs, FetchRun.Stage.COMPARE, FetchRun.Stage.COPY);
        if (fetching.size() == runs.size() || (!fetching.isEmpty() && checksInARow >= 2)) {
            checksInARow = 0;
            return fetch(ask(fetching), bytesMax);
        }
        checksInARow++;
        List<FetchRun> epochs = in(runs, FetchRun.Stage.EPOCH);
        return epochs.isEmpty()
                ? logStarts(ask(in(runs, FetchRun.Stage.START, FetchRun.Stage.RANGE)))
                : epochEnds(ask(epochs));
    }

    private static List<FetchRun> in(List<FetchRun> runs, FetchRun.Stage... stages) {
        List<FetchRun.Stage> wanted = List.of(stages);
        return runs.stream().filter(run -> wanted.contains(run.stage())).toList();
    }

    private List<FetchRun> ask(List<FetchRun> runs) {
        runs.forEach(run -> asked.put(run.partition.name, run));
        return runs;
    }

    private static ListOffsetsRequest.Builder logStarts(List<FetchRun> runs) {
        Map<TopicPartition, ListOffsetsPartition> partitions = new HashMap<>();
        for (FetchRun run : runs) {
            partitions.put(
                    run.partition.name,
                    new ListOffsetsPartition()
                            .setPartitionIndex(run.partition.name.partition())
                            .setCurrentLeaderEpoch(run.leader.epoch().orElse(-1))
                            .setTimestamp(ListOffsetsRequest.EARLIEST_TIMESTAMP));
        }
        return ListOffsetsRequest.Builder.forConsumer(true, IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(ListOffsetsRequest.toListOffsetsTopics(partitions));
    }

    private static OffsetsForLeaderEpochRequest.Builder epochEnds(List<FetchRun> runs) {
        var topics = new OffsetForLeaderTopicCollection();
        for (FetchRun run : runs) {
            TopicPartition name = run.partition.name;
            if (topics.find(name.topic()) == null) {
                topics.add(new OffsetForLeaderTopic().setTopic(name.topic()));
            }
            topics.find(name.topic())
                    .partitions()
                    .add(
                            new OffsetForLeaderPartition()
                                    .setPartition(name.partition())
                                    .setCurrentLeaderEpoch(run.leader.epoch().orElse(-1))
                                    .setLeaderEpoch(run.lastEpoch()));
        }
        return OffsetsForLeaderEpochRequest.Builder.forConsumer(topics);
    }

    private FetchRequest.Builder fetch(List<FetchRun> runs, int bytesMax) {
        if (runs.stream()
                .anyMatch(run ->
                        !run.knowsSource()
                                && session.sessionTopicPartitions().contains(run.partition.name))) {
            session.handleError(new IllegalStateException("a partition needs a full answer"));
        }
        FetchSessionHandler.Builder builder = session.newBuilder();
        // Without a session, the source serves partitions in the order of the request.
        turn = (turn + 1) % runs.size();
        for (int i = 0; i < runs.size(); i++) {
            FetchRun run = runs.get((turn + i) % runs.size());
            builder.add(
                    run.partition.name,
                    new FetchRequest.PartitionData(
                            run.leader.topicId(),
                            run.fetchOffset(),
                            FetchRequest.INVALID_LOG_START_OFFSET,
                            bytesMax,
                            run.leader.epoch()));
        }
        FetchSessionHandler.FetchRequestData data = builder.build();
        boolean isNew = !runs.stream().allMatch(FetchRun::knowsSource);
        return FetchRequest.Builder.forConsumer(
                        data.canUseTopicIds() ? ApiKeys.FETCH.latestVersion() : FETCH_BY_NAME,
                        isNew ? 0 : WAIT_MS,
                        1,
                        data.toSend())
                .isolationLevel(IsolationLevel.READ_UNCOMMITTED)
                .setMaxBytes(bytesMax)
                .metadata(data.metadata())
                .removed(data.toForget())
                .replaced(data.toReplace());
    }

    void take(ClientResponse response) {
        asked.values().removeIf(run -> !run.isCurrent());
        switch (response.responseBody()) {
            case FetchResponse fetched -> take(fetched, response.requestHeader().apiVersion());
            case ListOffsetsResponse starts ->
                    starts.topics()
                            .forEach(topic ->
                                    topic.partitions()
                                            .forEach(each ->
                                                    answered(
                                                                    topic.name(),
                                                                    each.partitionIndex(),
                                                                    each.errorCode())
                                                            .ifPresent(run ->
                                                                    run.onLogStart(
                                                                            each.offset()))));
            case OffsetsForLeaderEpochResponse ends ->
                    ends.data()
                            .topics()
                            .forEach(topic ->
                                    topic.partitions()
                                            .forEach(each ->
                                                    answered(
                                                                    topic.topic(),
                                                                    each.partition(),
                                                                    each.errorCode())
                                                            .ifPresent(run ->
                                                                    run.onEpochEnd(
                                                                            each.leaderEpoch(),
                                                                            each.endOffset()))));
            case null, default -> {
                session.handleError(Errors.NETWORK_EXCEPTION.exception());
                if (response.versionMismatch() != null
                        && response.requestHeader().apiKey() == ApiKeys.OFFSET_FOR_LEADER_EPOCH) {
                    asked.values().forEach(run -> run.onEpochEnd(-1, -1));
                    asked.clear();
                }
            }
        }
        refuseRest(
                response.versionMismatch() == null
                        ? Errors.NETWORK_EXCEPTION
                        : Errors.UNSUPPORTED_VERSION);
    }

    private void refuseRest(Errors error) {
        asked.values().forEach(run -> run.partition.refused(error));
        asked.clear();
    }

    private Optional<FetchRun> answered(String topic, int partition, short errorCode) {
        Optional<FetchRun> run =
                Optional.ofNullable(asked.remove(new TopicPartition(topic, partition)));
        if (errorCode == Errors.NONE.code()) {
            return run;
        }
        run.ifPresent(each -> each.partition.refused(Errors.forCode(errorCode)));
        return Optional.empty();
    }

    private void take(FetchResponse response, short version) {
        pauseNs = SMALL_PAUSE_NS;
        boolean fits = session.handleResponse(response, version);
        // A quota gives an empty answer, which does not say that nothing has changed.
        if (!fits || (response.throttleTimeMs() > 0 && response.data().responses().isEmpty())) {
            asked.clear();
            return;
        }
        Map<TopicPartition, FetchResponseData.PartitionData> answers =
                response.responseData(session.sessionTopicNames(), version);
        long bytes = answers.values().stream().mapToLong(FetchResponse::recordsSize).sum();
        List<CompletableFuture<?>> appends = new ArrayList<>();
        asked.forEach((name, run) -> {
            FetchResponseData.PartitionData answer = answers.get(name);
            run.onFetched(answer, askedNs, bytes > 0);
            if (answer != null) {
                appends.add(run.appended());
            }
        });
        asked.clear();
        if (bytes >= SMALL_BYTES) {
            pauseNs = 0;
        }
        unapplied.incrementAndGet();
        heldBytes.addAndGet(bytes);
        var _ =
                CompletableFuture.allOf(appends.toArray(CompletableFuture<?>[]::new))
                        .whenComplete((_, _) -> {
                            heldBytes.addAndGet(-bytes);
                            if (unapplied.getAndDecrement() == ANSWERS_MAX) {
                                wake.run();
                            }
                        });
    }
}
