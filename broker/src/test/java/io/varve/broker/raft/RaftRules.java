// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.archiver.CommittedFrame;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.write.ShardLimits;
import io.varve.manifest.state.PartitionState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.raftlog.RaftLog;

/// Checks Raft's properties, the clients' history and the memory that replicas hold, from the
/// messages, from what is applied, and from looks at the replicas. Keeps the first rule that was
/// broken. Thread-safe.
final class RaftRules {
    /// @param atNs of [System#nanoTime]
    record Finding(String what, long atNs) {}

    /// @param byTerm the entry was committed in this term or an earlier one
    private record Committed(long term, long byTerm) {}

    private record InTerm(int replica, long term) {}

    /// @param last the candidate's last entry
    private record Grant(long term, LogPosition last) {}

    private static final Comparator<LogPosition> UP_TO_DATE =
            Comparator.comparingLong(LogPosition::term).thenComparingLong(LogPosition::index);

    private final Set<Long> electionTerms = new HashSet<>();
    private final NavigableMap<Long, Integer> leaders = new TreeMap<>();
    private final Map<InTerm, Integer> votes = new HashMap<>();

    /// Both by the voter and the term of a leader: the last entry that the voter acknowledged to
    /// it, and the voter's first vote while there was no later leader.
    private final Map<InTerm, LogPosition> stored = new HashMap<>();

    private final Map<InTerm, Grant> nextVotes = new HashMap<>();
    private final Map<LogPosition, Integer> contents = new HashMap<>();
    private final Map<LogPosition, Long> previousTerms = new HashMap<>();
    private final NavigableMap<Long, Committed> committed = new TreeMap<>();
    private final Map<Long, PartitionState> states = new HashMap<>();
    private final Map<Long, Long> recordsByOffset = new HashMap<>();
    private long acknowledged;
    private long acknowledgedEnd;
    private volatile Finding finding;

    Optional<Finding> finding() {
        return Optional.ofNullable(finding);
    }

    synchronized void broken(String what) {
        if (finding == null) {
            finding = new Finding(what, System.nanoTime());
        }
    }

    /// Terms in which a candidate asked for votes.
    synchronized int elections() {
        return electionTerms.size();
    }

    /// Terms in which there was a leader.
    synchronized int leaders() {
        return leaders.size();
    }

    synchronized long acknowledged() {
        return acknowledged;
    }

    /// End (exclusive) of the acknowledged offsets.
    synchronized long acknowledgedEnd() {
        return acknowledgedEnd;
    }

    private <K, V> void same(Map<K, V> known, K key, V value, String rule) {
        V before = known.putIfAbsent(key, value);
        if (before != null && !before.equals(value)) {
            broken(rule + ": at " + key + " first " + before + ", then " + value);
        }
    }

    synchronized void sent(RaftMessage message) {
        if (message.isAppend()) {
            appended(message.from(), message.append());
        } else if (message.request() instanceof RequestVoteRequestProto ask && !ask.getPreVote()) {
            electionTerms.add(ask.getCandidateTerm());
            if (message.reply() instanceof RequestVoteReplyProto reply
                    && reply.getServerReply().getSuccess()) {
                same(
                        votes,
                        new InTerm(message.from(), ask.getCandidateTerm()),
                        message.to(),
                        "two votes in a term");
                granted(message.from(), ask);
            }
        } else if (message.reply() instanceof AppendEntriesReplyProto reply
                && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
                && message.append().getEntriesCount() > 0) {
            LogEntryProto last = message.append().getEntriesList().getLast();
            InTerm key = new InTerm(message.from(), message.append().getLeaderTerm());
            stored.merge(
                    key,
                    new LogPosition(last.getTerm(), last.getIndex()),
                    BinaryOperator.maxBy(UP_TO_DATE));
            checkVote(key);
        }
    }

    private void granted(int voter, RequestVoteRequestProto ask) {
        if (!leaders.isEmpty() && leaders.lastKey() < ask.getCandidateTerm()) {
            TermIndexProto last = ask.getCandidateLastEntry();
            InTerm key = new InTerm(voter, leaders.lastKey());
            nextVotes.putIfAbsent(
                    key,
                    new Grant(
                            ask.getCandidateTerm(),
                            new LogPosition(last.getTerm(), last.getIndex())));
            checkVote(key);
        }
    }

    /// The step on which Raft's proof rests that a leader has all that was committed. Only a later
    /// leader can take an entry from a replica that has acknowledged it.
    private void checkVote(InTerm key) {
        LogPosition entry = stored.get(key);
        Grant vote = nextVotes.get(key);
        if (entry != null && vote != null && UP_TO_DATE.compare(entry, vote.last()) > 0) {
            broken(
                    "replica "
                            + key.replica()
                            + " acknowledges "
                            + entry
                            + ", and votes for a candidate that lacks it: "
                            + vote);
        }
    }

    private void appended(int leader, AppendEntriesRequestProto request) {
        same(leaders, request.getLeaderTerm(), leader, "two leaders in a term");
        long previous = request.getPreviousLog().getTerm();
        for (LogEntryProto entry : request.getEntriesList()) {
            LogPosition at = new LogPosition(entry.getTerm(), entry.getIndex());
            int content =
                    Objects.hash(
                            FrameEntries.table(entry),
                            FrameEntries.body(entry),
                            entry.getConfigurationEntry());
            same(contents, at, content, "two entries with one term and index");
            same(previousTerms, at, previous, "different logs below an equal entry");
            previous = entry.getTerm();
        }
    }

    /// @param frames the entry that was applied; none after a checkpoint was loaded
    synchronized void applied(
            int replica, long endIndex, PartitionState state, List<CommittedFrame> frames) {
        for (CommittedFrame frame : frames) {
            for (CommittedFrame.Slice slice : frame.slices()) {
                if (slice instanceof CommittedFrame.Data data) {
                    MemoryRecords.readableRecords(data.bytes().duplicate())
                            .records()
                            .forEach(record ->
                                    same(
                                            recordsByOffset,
                                            record.offset(),
                                            record.value().getLong(),
                                            "replica "
                                                    + replica
                                                    + " has another record at an offset"));
                }
            }
        }
        same(states, endIndex, state, "replica " + replica + " has another state at an index");
    }

    synchronized void acknowledged(long record, long offset) {
        same(recordsByOffset, offset, record, "an offset was acknowledged for another record");
        acknowledged++;
        acknowledgedEnd = Math.max(acknowledgedEnd, offset + 1);
    }

    /// Reads a replica without stopping it. The order of the reads makes each check sound.
    void look(int replica, RealReplica.Run run) {
        RaftGroupHandle.Opened group = run.raft().group();
        RaftLog log = group.division().getRaftLog();
        RaftRole before = run.raft().role();
        long commit = log.getLastCommittedIndex();
        LogOutline outline = ((GroupLog) log).outline();
        long floorEnd = run.shard().floorEnd();
        RaftRole after = run.raft().role();
        Optional<Divergence> divergence = run.raft().divergence();
        long held = run.memory().used(MemoryBudget.Part.RAFT);
        synchronized (this) {
            if (!run.powered().get()) {
                return;
            }
            divergence.ifPresent(found ->
                    broken(
                            "replica "
                                    + replica
                                    + " has committed what its leader lacks: "
                                    + found));
            if (held > RealReplica.RECEIVED_BYTES_MAX + 2L * ShardLimits.DEFAULT.entryBytesMax()) {
                broken("replica " + replica + " holds too much: bytes=" + held);
            }
            checkChain(outline);
            if (commit >= floorEnd && outline.has(commit)) {
                checkCommitted(replica, commit, outline.termAt(commit), after.term());
            }
            if (before.leader() && before.equals(after)) {
                same(leaders, after.term(), replica, "two leaders in a term");
                checkComplete(replica, after.term(), outline);
            }
        }
    }

    private void checkChain(LogOutline log) {
        for (LogOutline.Mark mark : log.marks()) {
            if (log.has(mark.index()) && log.has(mark.index() - 1)) {
                same(
                        previousTerms,
                        new LogPosition(mark.term(), mark.index()),
                        log.termAt(mark.index() - 1),
                        "different logs below an equal entry");
            }
        }
    }

    private void checkCommitted(int replica, long index, long term, long byTerm) {
        Committed known = committed.putIfAbsent(index, new Committed(term, byTerm));
        if (known != null && known.term() != term) {
            broken(
                    "replica "
                            + replica
                            + " has committed another entry: index="
                            + index
                            + ", term="
                            + term
                            + ", before="
                            + known.term());
        }
    }

    private void checkComplete(int leader, long term, LogOutline log) {
        committed.descendingMap().entrySet().stream()
                .filter(entry -> entry.getValue().byTerm() < term)
                .findFirst()
                .map(entry -> new LogPosition(entry.getValue().term(), entry.getKey()))
                .filter(entry -> entry.index() >= log.start() && !log.has(entry))
                .ifPresent(entry ->
                        broken(
                                "leader "
                                        + leader
                                        + " of term "
                                        + term
                                        + " lacks the committed "
                                        + entry));
    }
}
