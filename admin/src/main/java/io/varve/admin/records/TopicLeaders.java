// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import io.varve.admin.CommandFailure;
import io.varve.admin.KafkaRequests;
import io.varve.manifest.batch.Batches;
import io.varve.recovery.Failure;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.jspecify.annotations.Nullable;

/// The leaders of one topic's partitions, found again when they move. A partition that gives no
/// answer is left out of a result, and [#trouble] says why. Owner: one request.
final class TopicLeaders {
    /// A response has no more, except for one larger batch.
    static final int FETCH_BYTES_MAX = 4 << 20;

    static final long RETRY_MS = 200;

    /// A request does not begin when the user's quota would hold it for longer.
    private static final long THROTTLE_MS_MAX = 10_000;

    private static final int NO_LEADER = -1;

    /// @param committedOnly as `read_committed`; only then are aborted transactions named
    record Wanted(int partition, long offset, int bytesMax, boolean committedOnly) {}

    /// @param batches whole ones; none when they are on their way from the bucket, or did not fit
    /// @param stableEnd all transactions below it have ended
    /// @param end of the partition
    /// @param outOfRange whether the partition does not have the offset
    record Fetched(
            ByteBuffer batches,
            List<AbortedTransaction> aborted,
            long stableEnd,
            long end,
            boolean committedOnly,
            boolean outOfRange) {}

    private final KafkaRequests requests;
    private final InstantSource clock;
    private final String topic;
    private final SortedMap<Integer, String> troubles = new TreeMap<>();
    private Uuid id = Uuid.ZERO_UUID;
    private int[] leaders = {};
    private boolean outdated;

    /// @throws CommandFailure there is no such topic for this user
    TopicLeaders(KafkaRequests requests, InstantSource clock, String topic) throws CommandFailure {
        this.requests = requests;
        this.clock = clock;
        this.topic = topic;
        long throttledMs = requests.throttledMs();
        if (throttledMs > THROTTLE_MS_MAX) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure(
                            "your quota is used up",
                            "try again in " + Math.ceilDiv(throttledMs, 1_000) + " s"));
        }
        find();
    }

    private void find() throws CommandFailure {
        var answer =
                (MetadataResponse)
                        requests.send(
                                requests.nodeId(),
                                new MetadataRequest.Builder(List.of(topic), false));
        var found = answer.data().topics().iterator().next();
        switch (Errors.forCode(found.errorCode())) {
            case NONE -> {}
            case UNKNOWN_TOPIC_OR_PARTITION, INVALID_TOPIC_EXCEPTION ->
                    throw requests.noSuchTopic(topic);
            case Errors other -> throw refusal(other);
        }
        if (!id.equals(Uuid.ZERO_UUID)) {
            requireSame(found.topicId());
        }
        id = found.topicId();
        leaders = new int[found.partitions().size()];
        found.partitions().forEach(each -> leaders[each.partitionIndex()] = each.leaderId());
        outdated = false;
    }

    private void findAgain() throws CommandFailure {
        if (outdated && throttledMs() <= THROTTLE_MS_MAX) {
            find();
        }
    }

    private CommandFailure refusal(Errors error) {
        return new CommandFailure(
                "cannot read topic " + topic + ": " + error.message(), error.exception());
    }

    void requireSame(Uuid topicId) throws CommandFailure {
        if (!topicId.equals(id)) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure("another topic has the name " + topic + " by now", "start again"));
        }
    }

    void requirePartition(int partition) throws CommandFailure {
        Partitions.require(topic, partition, leaders.length);
    }

    Uuid id() {
        return id;
    }

    int partitions() {
        return leaders.length;
    }

    int leaderOf(int partition) {
        return leaders[partition];
    }

    long throttledMs() {
        return requests.throttledMs();
    }

    /// Why the partition's last request failed; empty when it did not.
    Optional<String> trouble(int partition) {
        return Optional.ofNullable(troubles.get(partition));
    }

    CommandFailure unavailable(int partition) {
        return new CommandFailure(
                CommandFailure.Kind.UNAVAILABLE,
                new Failure(
                        "no answer from partition "
                                + partition
                                + " of "
                                + topic
                                + ": "
                                + trouble(partition).orElse("its records do not arrive"),
                        "try again in a moment"));
    }

    /// ListOffsets.
    ///
    /// @param timestamp a time, or one of the request's special values
    /// @param patienceMs for how long partitions without an answer are asked again
    /// @return by partition; negative where no record is that late
    Map<Integer, Long> offsets(
            Collection<Integer> partitions, long timestamp, boolean committedOnly, long patienceMs)
            throws CommandFailure, InterruptedException {
        long endMs = clock.millis() + patienceMs;
        Map<Integer, Long> offsets = new HashMap<>();
        while (true) {
            if (!partitions.isEmpty()) {
                findAgain();
            }
            Map<Integer, List<Integer>> byLeader =
                    partitions.stream()
                            .filter(each -> !offsets.containsKey(each))
                            .collect(Collectors.groupingBy(this::leaderOf));
            for (List<Integer> led : byLeader.values()) {
                listOffsets(led, timestamp, committedOnly, offsets);
            }
            if (offsets.size() == partitions.size() || clock.millis() >= endMs) {
                return offsets;
            }
            pause(RETRY_MS);
        }
    }

    private void listOffsets(
            List<Integer> partitions,
            long timestamp,
            boolean committedOnly,
            Map<Integer, Long> offsets)
            throws CommandFailure, InterruptedException {
        var asked =
                new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(
                                partitions.stream()
                                        .map(each ->
                                                new ListOffsetsPartition()
                                                        .setPartitionIndex(each)
                                                        .setTimestamp(timestamp))
                                        .toList());
        var request =
                ListOffsetsRequest.Builder.forConsumer(true, isolation(committedOnly))
                        .setTargetTimes(List.of(asked));
        if (send(partitions, request) instanceof ListOffsetsResponse response) {
            for (var each : response.topics().getFirst().partitions()) {
                if (succeeded(each.partitionIndex(), Errors.forCode(each.errorCode()))) {
                    offsets.put(each.partitionIndex(), each.offset());
                }
            }
        }
    }

    /// One Fetch, which does not wait for new records.
    ///
    /// @param wanted of one leader, and alike in `committedOnly`
    Map<Integer, Fetched> fetch(List<Wanted> wanted) throws CommandFailure, InterruptedException {
        findAgain();
        Map<TopicPartition, FetchRequest.PartitionData> asked = new LinkedHashMap<>();
        for (Wanted each : wanted) {
            asked.put(
                    new TopicPartition(topic, each.partition()),
                    new FetchRequest.PartitionData(
                            id,
                            each.offset(),
                            FetchRequest.INVALID_LOG_START_OFFSET,
                            each.bytesMax(),
                            Optional.empty()));
        }
        boolean committedOnly = wanted.getFirst().committedOnly();
        var request =
                FetchRequest.Builder.forConsumer(ApiKeys.FETCH.latestVersion(), 0, 1, asked)
                        .isolationLevel(isolation(committedOnly))
                        .setMaxBytes(FETCH_BYTES_MAX);
        Map<Integer, Fetched> fetched = new HashMap<>();
        if (send(wanted.stream().map(Wanted::partition).toList(), request)
                instanceof FetchResponse response) {
            for (var each :
                    response.data().responses().stream()
                            .flatMap(all -> all.partitions().stream())
                            .toList()) {
                Errors error = Errors.forCode(each.errorCode());
                boolean outOfRange = error == Errors.OFFSET_OUT_OF_RANGE;
                if (succeeded(each.partitionIndex(), error) || outOfRange) {
                    var records = (MemoryRecords) FetchResponse.recordsOrFail(each);
                    fetched.put(
                            each.partitionIndex(),
                            new Fetched(
                                    Batches.whole(records.buffer()),
                                    Objects.requireNonNullElse(
                                            each.abortedTransactions(), List.of()),
                                    each.lastStableOffset(),
                                    each.highWatermark(),
                                    committedOnly,
                                    outOfRange));
                }
            }
        }
        return fetched;
    }

    private static IsolationLevel isolation(boolean committedOnly) {
        return committedOnly ? IsolationLevel.READ_COMMITTED : IsolationLevel.READ_UNCOMMITTED;
    }

    /// To the leader of the first partition; null when it does not answer.
    private @Nullable AbstractResponse send(
            List<Integer> partitions, AbstractRequest.Builder<?> request)
            throws InterruptedException {
        int leader = leaderOf(partitions.getFirst());
        String trouble = "it has no leader";
        if (throttledMs() > THROTTLE_MS_MAX) {
            trouble = "your quota is used up";
        } else if (leader != NO_LEADER) {
            try {
                return requests.send(leader, request);
            } catch (CommandFailure _) {
                trouble = "broker " + leader + " does not answer";
            }
        }
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        for (int partition : partitions) {
            troubles.put(partition, trouble);
        }
        outdated = true;
        return null;
    }

    private boolean succeeded(int partition, Errors error) throws CommandFailure {
        if (error == Errors.NONE) {
            troubles.remove(partition);
            return true;
        } else if (error == Errors.TOPIC_AUTHORIZATION_FAILED) {
            throw refusal(error);
        }
        troubles.put(
                partition,
                switch (error) {
                    case NOT_LEADER_OR_FOLLOWER, LEADER_NOT_AVAILABLE, OFFSET_NOT_AVAILABLE ->
                            "its leader is changing";
                    case KAFKA_STORAGE_ERROR -> "the bucket or the disk does not give its records";
                    case CORRUPT_MESSAGE -> "its data is damaged or missing, see `varve audit`";
                    default -> error.name();
                });
        outdated = true;
        return false;
    }

    void pause(long ms) throws InterruptedException {
        requests.pause(ms);
    }
}
