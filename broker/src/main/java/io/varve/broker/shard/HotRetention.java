// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import io.varve.archiver.StepResult;
import io.varve.broker.log.HotRange;
import io.varve.broker.log.LogFileFacts;
import io.varve.broker.log.ShardLog;
import io.varve.broker.state.PartitionReplica;
import io.varve.broker.state.PartitionView;
import io.varve.manifest.PartitionId;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;

/// Makes room on local disk: moves each partition's local start as its local retention says, and
/// frees files of the shard log.
///
/// Nothing leaves that the bucket does not hold: a local start never passes archivedEnd, and a file
/// goes only when the floor is past its highest index (dead frames included) and Raft's log starts
/// behind it, which is purged first. In the normal case all of its records are also in segment
/// objects and past their local retention; under disk pressure the floor is enough, because the
/// journals up to it hold them.
///
/// Owner: the one thread that steps it.
public final class HotRetention {
    private static final long IDLE_MS = 5_000;

    private final LocalShard shard;
    private final ShardLog log;
    private final LocalRetention retention;
    private final InstantSource clock;

    public HotRetention(
            LocalShard shard, ShardLog log, LocalRetention retention, InstantSource clock) {
        this.shard = shard;
        this.log = log;
        this.retention = retention;
        this.clock = clock;
    }

    /// Frees at most one file.
    public StepResult step() {

        long nowMs = clock.millis();
        WriteTimes written = new WriteTimes(log, shard.appliedEndIndex());
        for (PartitionReplica partition : shard.state().partitions()) {
            partition.moveLocalStart(startOf(partition, written, nowMs), nowMs);
            partition.forgetAbortedBelow(partition.localStart());
        }
        for (LogFileFacts file : log.freeable(shard.floorEnd())) {
            if (mayGo(file)) {
                return free(file);
            }
        }
        return new StepResult.Idle(IDLE_MS);
    }

    /// Where the partition's local records should start: at most at archivedEnd.
    private long startOf(PartitionView partition, WriteTimes written, long nowMs) {
        LocalRetention.Policy policy = retention.of(partition.id());
        long start = partition.localStart();
        if (start >= partition.archivedEnd()) {
            return start;
        }
        long wanted = start;
        if (policy.ms().isPresent()) {
            wanted =
                    Math.max(
                            wanted,
                            endOfOld(partition, written, nowMs - policy.ms().getAsLong(), nowMs));
        }
        if (policy.bytes().isPresent()) {
            long excess = partition.localBytes() - policy.bytes().getAsLong();
            long bytes = 0;
            for (HotRange row : excess > 0 ? partition.rows(start, excess) : List.<HotRange>of()) {
                bytes += row.length();
                if (bytes > excess) {
                    break;
                }
                wanted = Math.max(wanted, row.endOffset());
            }
        }
        return Math.min(wanted, partition.archivedEnd());
    }

    /// Records are as old as their timestamps. Where one is missing or lies ahead, the time of
    /// writing counts.
    private static long endOfOld(
            PartitionView partition, WriteTimes written, long oldestMs, long nowMs) {
        List<HotRange> first = partition.rows(partition.localStart(), 0);
        if (!first.isEmpty() && first.getFirst().maxTimestampMs() < 0) {
            return written.endBefore(partition, oldestMs);
        }
        HotRange young = partition.rowAtTime(oldestMs).orElse(null);
        if (young == null) {
            return partition.highWatermark();
        }
        return young.maxTimestampMs() > nowMs
                ? Math.max(young.baseOffset(), written.endBefore(partition, oldestMs))
                : young.baseOffset();
    }

    private boolean mayGo(LogFileFacts file) {
        if (retention.underPressure()) {
            return true;
        }
        return file.partitions().stream().allMatch(this::isDone);
    }

    private boolean isDone(LogFileFacts.PartitionPart part) {
        PartitionId id = part.id();
        return shard.partition(id)
                .map(partition ->
                        part.endOffset() <= partition.archivedEnd()
                                && part.endOffset() <= partition.localStart())
                .orElse(true); // it left this shard
    }

    private StepResult free(LogFileFacts file) {
        shard.purgeBelow(file.highestIndex() + 1);
        if (shard.raftLogStart().orElse(0) <= file.highestIndex()) {
            return new StepResult.Idle(IDLE_MS); // its group is not open, or takes a checkpoint
        }
        boolean erases = file.partitions().stream().anyMatch(part -> retention.erases(part.id()));
        try {
            boolean isGone = erases ? log.delete(file.number()) : log.free(file.number());
            return isGone ? new StepResult.Finished() : new StepResult.Idle(IDLE_MS);
        } catch (IOException e) {
            return new StepResult.Failed("file not freed: file=" + file.number(), e);
        }
    }
}
