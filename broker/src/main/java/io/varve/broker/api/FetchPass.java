// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.cold.Pace;
import io.varve.broker.network.OutgoingRecords;
import io.varve.broker.read.PartitionReader;
import io.varve.broker.read.ReadOutcome;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import io.varve.manifest.state.AbortedTxn;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The partitions of a fetch, read under one byte budget: what local disk has at once, what the
/// bucket has is on its way. While a client waits for more, only what changed is read
/// ([#readChanged]), and what it was too little to answer with is given up until the end of the
/// wait ([#readGivenUp]). Ends with [#response] or [#release].
///
/// Owner: one thread at a time.
final class FetchPass {
    private static final Logger LOG = LoggerFactory.getLogger(FetchPass.class);
    private static final int NO_EPOCH = -1;

    /// First version whose responses name the current leader; its address came later.
    private static final short LEADER_IN_RESPONSE = 12;

    private static final short DIVERGING_EPOCH = 12;

    private static final short LEADER_ENDPOINTS = 16;

    /// What a pass looks at.
    ///
    /// @param memory for records that are read into the heap
    record Sources(
            Partitions partitions,
            LeaderView leaders,
            PartitionReader reader,
            NearReplicas near,
            FetchReads.Memory memory,
            Failures failures) {}

    /// Clients repeat a failed fetch at once: one line a second tells enough. Thread-safe.
    static final class Failures {
        private static final long SECOND_NS = 1_000_000_000L;

        private final AtomicLong nextNs = new AtomicLong(System.nanoTime());

        private boolean isFirstOfSecond() {
            long now = System.nanoTime();
            long next = nextNs.get();
            return now - next >= 0 && nextNs.compareAndSet(next, now + SECOND_NS);
        }
    }

    /// A fetch of more partitions is not looked at on a connection's thread.
    static final int FEW_PARTITIONS = 100;

    /// A partition that may have more later.
    ///
    /// @param end of what the client could see when it was read
    /// @param bytes that it was good for: what was read, or all that the client takes of a
    ///   partition when the next batch did not fit
    private record Seen(PartitionView view, long end, long bytes) {}

    /// A read that needs the bucket, and where its outcome goes.

    private record Loading(
            FetchRequest.PartitionData asked,
            PartitionPlace.Here here,
            PartitionData answer,
            CompletableFuture<ReadOutcome> outcome) {}

    private final Sources sources;
    private final FetchWish wanted;
    private final boolean committedOnly;
    private final FetchReads reads;
    private final LinkedHashMap<TopicIdPartition, PartitionData> answers = new LinkedHashMap<>();
    private final Map<TopicIdPartition, Seen> seen = new LinkedHashMap<>();
    private final Set<TopicIdPartition> givenUp = new LinkedHashSet<>();
    private final Set<TopicIdPartition> leftOut = new LinkedHashSet<>();
    private final List<Loading> loading = new ArrayList<>();
    private final Set<Integer> leadersNamed = new HashSet<>();

    /// From [#beginsInMemory] until they are read.
    private final Map<TopicIdPartition, PartitionPlace> lookedUp = new HashMap<>();

    private final int bytesMax;
    private int budget;
    private long bytes;
    private boolean tellsMore;

    FetchPass(Sources sources, FetchWish wanted, int bytesMax) {
        this.sources = sources;
        this.wanted = wanted;
        this.committedOnly = wanted.committedOnly();
        this.reads =
                new FetchReads(
                        sources.reader(),
                        sources.memory(),
                        wanted.connection(),
                        this::coldPositions);
        this.bytesMax = bytesMax;
        this.budget = bytesMax;
    }

    /// Whether [#readAll] has a few partitions to read, and what they have is in memory.
    boolean beginsInMemory() {
        if (wanted.partitions().size() > FEW_PARTITIONS) {
            return false;
        }
        for (TopicIdPartition id : wanted.partitions().keySet()) {
            PartitionPlace place = placeOf(id);
            lookedUp.put(id, place);
            Optional<PartitionView> view = viewOf(id, place);
            if (view.isPresent() && !isInMemory(id, view.get())) {
                lookedUp.clear(); // another thread goes on, later
                return false;
            }
        }
        return true;
    }

    /// Reads every partition once; may read the local disk.
    void readAll() {
        read(wanted.partitions().keySet());
        lookedUp.clear();
    }

    private void read(Collection<TopicIdPartition> ids) {
        try {
            for (TopicIdPartition id : ids) {
                answers.put(id, read(id, Objects.requireNonNull(wanted.partitions().get(id))));
            }
        } catch (RuntimeException | Error failure) {
            release();
            throw failure;
        }
    }

    /// Reads the partitions that have more than when they were read; may read the local disk.
    void readChanged() {
        List<TopicIdPartition> changed = outdated();
        changed.forEach(givenUp::remove);
        read(changed);
    }

    /// Reads again what was given up, to answer with it; may read the local disk.
    void readGivenUp() {
        List<TopicIdPartition> ids = List.copyOf(givenUp);
        givenUp.clear();
        read(ids);
    }

    /// The claim to wait with before [#readLeftOut], if there are records for the client and no
    /// memory for any of them.
    Optional<AnswerMemory.Claim> starved() {
        return reads.starved();
    }

    /// Tries again what got no memory; may read the local disk.
    void readLeftOut() {
        List<TopicIdPartition> ids = List.copyOf(leftOut);
        leftOut.clear();
        read(ids);
    }

    private List<TopicIdPartition> outdated() {
        List<TopicIdPartition> ids = new ArrayList<>();
        for (Map.Entry<TopicIdPartition, Seen> each : seen.entrySet()) {
            if (isOutdated(each.getValue())) {
                ids.add(each.getKey());
            }
        }
        return ids;
    }

    /// Whether a few partitions are to be read next, and what they have is in memory.
    boolean isInMemory() {
        if (seen.size() > FEW_PARTITIONS) {
            return false;
        }
        List<TopicIdPartition> next = outdated();
        next.addAll(givenUp);
        for (TopicIdPartition id : next) {
            if (!isInMemory(id, Objects.requireNonNull(seen.get(id)).view())) {
                return false;
            }
        }
        return true;
    }

    private boolean isInMemory(TopicIdPartition id, PartitionView view) {
        long offset = Objects.requireNonNull(wanted.partitions().get(id)).fetchOffset;
        return !hasRecords(view, offset) || PartitionReader.isInMemory(view, offset);
    }

    private boolean isOutdated(Seen each) {
        return each.view().closed()
                || PartitionReader.visibleEnd(each.view(), committedOnly) != each.end();
    }

    /// Whether the client gets as many bytes as it waits for, or as many as an answer may have.
    /// Answers end with a whole batch, so one that is full may have less. One that leaves out
    /// records is full too.
    boolean isFilled(int minBytes) {
        long found = 0;
        for (Seen each : seen.values()) {
            found += each.bytes();
        }
        return !leftOut.isEmpty() || found >= Math.min(minBytes, bytesMax);
    }

    /// Whether something besides records must be told: an error, a diverging epoch, or that nothing
    /// was asked.
    boolean tellsMore() {
        return tellsMore || answers.isEmpty();
    }

    /// Whether something is on its way from the bucket.
    boolean isLoading() {
        return !loading.isEmpty();
    }

    /// Done, in whatever way, when everything came that the bucket was asked for.
    CompletableFuture<Void> loaded() {
        return CompletableFuture.allOf(
                loading.stream().map(Loading::outcome).toArray(CompletableFuture<?>[]::new));
    }

    /// Partitions that may have more later.
    Set<PartitionId> partitions() {
        Set<PartitionId> ids = HashSet.newHashSet(seen.size());
        for (Seen each : seen.values()) {
            ids.add(each.view().id());
        }
        return ids;
    }

    /// Whether one of them has more by now.
    boolean isOutdated() {
        return !outdated().isEmpty();
    }

    /// Releases the records, so that their files are not held while the client waits for more.
    void giveUpRecords() {
        answers.forEach((id, answer) -> {
            if (answer.records() instanceof OutgoingRecords records) {
                records.release();
                answer.setRecords(MemoryRecords.EMPTY);
                givenUp.add(id);
            }
        });
        budget = bytesMax;
        bytes = 0;
    }

    /// The answer with what is here by now. What is still on its way stays out of it: the client
    /// asks again.
    ///
    /// @param listener whose addresses the client knows
    FetchResponse response(String listener) {
        for (Loading each : loading) {
            if (each.outcome().isDone()) {
                take(each.asked(), each.here(), each.answer(), each.outcome().join());
            } else {
                releaseWhenRead(each);
            }
        }
        loading.clear();
        boolean isSent = false;
        try {
            FetchResponse response =
                    wanted.session().updateAndGenerateResponseData(answers, leaders(listener));
            // A session that another request of the client went on with meanwhile takes no answer.
            isSent = response.error() == Errors.NONE;
            return response;
        } finally {
            if (!isSent) {
                release();
            }
        }
    }

    /// Gives up all records.
    void release() {
        loading.forEach(FetchPass::releaseWhenRead);
        loading.clear();
        for (PartitionData answer : answers.values()) {
            if (answer.records() instanceof OutgoingRecords records) {
                records.release();
            }
        }
    }

    private static void releaseWhenRead(Loading late) {
        CompletableFuture<ReadOutcome> _ =
                late.outcome()
                        .whenComplete((outcome, _) -> {
                            if (outcome instanceof ReadOutcome.Ready ready) {
                                ready.records().release();
                            }
                        });
    }

    /// Where the leaders are that the answer names.
    private List<Node> leaders(String listener) {
        return wanted.version() < LEADER_ENDPOINTS || leadersNamed.isEmpty()
                ? List.of()
                : sources.leaders().nodes(listener).stream()
                        .filter(node -> leadersNamed.contains(node.id()))
                        .toList();
    }

    private PartitionPlace placeOf(TopicIdPartition id) {
        PartitionPlace known = lookedUp.get(id);
        return known != null
                ? known
                : sources.partitions().place(id.topic(), id.topicId(), id.partition());
    }

    private PartitionData read(TopicIdPartition id, FetchRequest.PartitionData asked) {
        if (id.topic() != null && wanted.refused().contains(id.topic())) {
            return refused(id, Errors.TOPIC_AUTHORIZATION_FAILED);
        }
        return switch (placeOf(id)) {
            case PartitionPlace.Unknown unknown -> refused(id, unknown.error());
            case PartitionPlace.Elsewhere other -> {
                Optional<PartitionPlace.Here> follower = sources.near().follower(id, wanted.rack());
                if (follower.isPresent()) {
                    yield readFollower(id, asked, follower.get());
                }
                PartitionData answer = refused(id, Errors.NOT_LEADER_OR_FOLLOWER);
                if (wanted.version() >= LEADER_IN_RESPONSE) {
                    other.leader().ifPresent(leadersNamed::add);
                    answer.setCurrentLeader(
                            new LeaderIdAndEpoch()
                                    .setLeaderId(other.leader().orElse(-1))
                                    .setLeaderEpoch(other.leaderEpoch().orElse(NO_EPOCH)));
                }
                yield answer;
            }
            case PartitionPlace.Here here -> readLeader(id, asked, here);
        };
    }

    /// An offset out of range is the leader's to report: a consumer that hears it from a follower
    /// only comes back here.
    private PartitionData readLeader(
            TopicIdPartition id, FetchRequest.PartitionData asked, PartitionPlace.Here here) {
        OptionalInt nearer = sources.near().nearer(id, wanted.rack());
        if (nearer.isEmpty()
                || asked.fetchOffset < here.view().logStart()
                || asked.fetchOffset > here.view().highWatermark()) {
            return readHere(id, asked, here);
        }
        tellsMore = true;
        return found(id, here.view()).setPreferredReadReplica(nearer.getAsInt());
    }

    /// A consumer that comes from the leader may know more than is applied here: it waits.
    private PartitionData readFollower(
            TopicIdPartition id, FetchRequest.PartitionData asked, PartitionPlace.Here here) {
        PartitionView view = here.view();
        if (asked.fetchOffset <= view.highWatermark()) {
            return readHere(id, asked, here);
        }
        seen.put(id, new Seen(view, PartitionReader.visibleEnd(view, committedOnly), 0));
        return found(id, view);
    }

    private PartitionData readHere(
            TopicIdPartition id, FetchRequest.PartitionData asked, PartitionPlace.Here here) {
        PartitionView view = here.view();
        Errors fenced =
                EpochChecks.check(asked.currentLeaderEpoch.orElse(NO_EPOCH), view.leaderEpoch());
        if (fenced != Errors.NONE) {
            return refused(id, fenced);
        }
        // A session may hold the epoch from a request of a newer version.
        int lastFetchedEpoch =
                wanted.version() < DIVERGING_EPOCH
                        ? NO_EPOCH
                        : asked.lastFetchedEpoch.orElse(NO_EPOCH);
        if (lastFetchedEpoch != NO_EPOCH) {
            Optional<PartitionView.EpochEnd> end = view.endOffsetForEpoch(lastFetchedEpoch);
            if (end.isEmpty()) {
                return refused(id, Errors.OFFSET_OUT_OF_RANGE);
            }
            if (end.get().epoch() < lastFetchedEpoch || end.get().endOffset() < asked.fetchOffset) {
                tellsMore = true;
                return found(id, view)
                        .setDivergingEpoch(
                                new EpochEndOffset()
                                        .setEpoch(end.get().epoch())
                                        .setEndOffset(end.get().endOffset()));
            }
        }
        return readRecords(id, asked, here);
    }

    private PartitionData readRecords(
            TopicIdPartition id, FetchRequest.PartitionData asked, PartitionPlace.Here here) {
        PartitionView view = here.view();
        long end = PartitionReader.visibleEnd(view, committedOnly);
        seen.put(id, new Seen(view, end, 0));
        PartitionData answer = found(id, view);
        boolean isThere = asked.fetchOffset >= view.logStart() && asked.fetchOffset <= end;
        if (budget <= 0 && bytes > 0 && isThere) {
            return answer;
        }
        int room =
                asked.fetchOffset < view.hotStart()
                        ? Math.min(budget, PartitionReader.HEAP_BYTES_MAX)
                        : budget;
        int bytesMax = Math.max(0, Math.min(asked.maxBytes, room));
        Supplier<CompletableFuture<ReadOutcome>> read =
                () ->
                        sources.reader()
                                .read(view, asked.fetchOffset, bytesMax, committedOnly, bytes == 0);
        CompletableFuture<ReadOutcome> outcome =
                hasRecords(view, asked.fetchOffset)
                        ? reads.read(view, asked.fetchOffset, bytesMax, read).orElse(null)
                        : read.get();
        if (outcome == null) {
            leftOut.add(id);
        } else if (outcome.isDone()) {
            seen.put(id, new Seen(view, end, goodFor(asked, outcome.join(), end)));
            take(asked, here, answer, outcome.join());
        } else {
            loading.add(new Loading(asked, here, answer, outcome));
            budget -= bytesMax;
        }
        return answer;
    }

    private boolean hasRecords(PartitionView view, long offset) {
        return offset >= view.logStart()
                && offset < PartitionReader.visibleEnd(view, committedOnly);
    }

    private List<Pace.Position> coldPositions() {
        List<Pace.Position> positions = new ArrayList<>();
        wanted.partitions()
                .forEach((id, asked) ->
                        viewOf(id, placeOf(id))
                                .filter(view ->
                                        hasRecords(view, asked.fetchOffset)
                                                && asked.fetchOffset < view.hotStart())
                                .ifPresent(view ->
                                        positions.add(new Pace.Position(view, asked.fetchOffset))));
        return positions;
    }

    /// The replica that this client reads here, if there is one.
    private Optional<PartitionView> viewOf(TopicIdPartition id, PartitionPlace place) {
        if (id.topic() != null && wanted.refused().contains(id.topic())) {
            return Optional.empty();
        }
        return switch (place) {
            case PartitionPlace.Unknown _ -> Optional.empty();
            case PartitionPlace.Elsewhere _ ->
                    sources.near().follower(id, wanted.rack()).map(PartitionPlace.Here::view);
            case PartitionPlace.Here here ->
                    sources.near().nearer(id, wanted.rack()).isEmpty()
                            ? Optional.of(here.view())
                            : Optional.empty();
        };
    }

    private long goodFor(FetchRequest.PartitionData asked, ReadOutcome outcome, long end) {
        return switch (outcome) {
            case ReadOutcome.Ready ready -> {
                int size = ready.records().sizeInBytes();
                yield ready.endOffset() < end ? Math.max(size, asked.maxBytes) : size;
            }
            // Others have records, and the next batch is larger than what is left.
            case ReadOutcome.AtEnd _ -> asked.fetchOffset < end && bytes > 0 ? asked.maxBytes : 0;
            case ReadOutcome.OutOfRange _, ReadOutcome.Failed _ -> 0;
        };
    }

    private void take(
            FetchRequest.PartitionData asked,
            PartitionPlace.Here here,
            PartitionData answer,
            ReadOutcome outcome) {
        switch (outcome) {
            case ReadOutcome.Ready ready -> {
                int size = ready.records().sizeInBytes();
                budget -= size;
                bytes += size;
                answer.setRecords(ready.records());
                if (committedOnly) {
                    answer.setAbortedTransactions(aborted(ready.aborted()));
                }
            }
            case ReadOutcome.AtEnd _ -> {}
            case ReadOutcome.OutOfRange _ ->
                    // Only who leads for sure knows that an offset is not there.
                    refuse(
                            answer,
                            here.shard().leadsForSure()
                                    ? Errors.OFFSET_OUT_OF_RANGE
                                    : Errors.NOT_LEADER_OR_FOLLOWER);
            case ReadOutcome.Failed failed -> {
                if (sources.failures().isFirstOfSecond()) {
                    LOG.warn(
                            "read failed: partition={}, offset={}, error={}, message={}",
                            here.view().id(),
                            asked.fetchOffset,
                            failed.error(),
                            failed.message());
                }
                refuse(answer, failed.error());
            }
        }
    }

    private PartitionData found(TopicIdPartition id, PartitionView view) {
        return new PartitionData()
                .setPartitionIndex(id.partition())
                .setHighWatermark(view.highWatermark())
                .setLastStableOffset(view.lastStableOffset())
                .setLogStartOffset(view.logStart())
                .setAbortedTransactions(committedOnly ? List.of() : null)
                .setRecords(MemoryRecords.EMPTY);
    }

    private PartitionData refused(TopicIdPartition id, Errors error) {
        PartitionData answer = new PartitionData().setPartitionIndex(id.partition());
        refuse(answer, error);
        return answer;
    }

    private void refuse(PartitionData answer, Errors error) {
        tellsMore = true;
        answer.setErrorCode(error.code())
                .setHighWatermark(FetchResponse.INVALID_HIGH_WATERMARK)
                .setLastStableOffset(FetchResponse.INVALID_LAST_STABLE_OFFSET)
                .setLogStartOffset(FetchResponse.INVALID_LOG_START_OFFSET)
                .setAbortedTransactions(null)
                .setRecords(MemoryRecords.EMPTY);
    }

    private static List<AbortedTransaction> aborted(List<AbortedTxn> transactions) {
        return transactions.stream()
                .map(each ->
                        new AbortedTransaction()
                                .setProducerId(each.producerId())
                                .setFirstOffset(each.firstOffset()))
                .toList();
    }
}
