// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.state.PartitionState.ManifestRef;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Archives one shard during one leadership: journals, segments, checkpoints, retention,
/// collection. A new leadership gets a new one, after this one was closed.
///
/// ```
/// ShardArchiver archiver = new ShardArchiver(context, source, policies, StepLoop.waiting());
/// archiver.start(Thread.ofVirtual().name("archiver-1/3-0-", 0).factory());
/// archiver.flush(source.appliedEndIndex()).thenAccept(...);   // all that was acknowledged is in the bucket
/// archiver.close();
/// ```
///
/// Thread-safe. Nothing here blocks except [#close], which is bounded.
public final class ShardArchiver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ShardArchiver.class);
    private static final Duration CLOSE_MAX = Duration.ofSeconds(5);

    private final ArchiveContext context;
    private final ShardSource source;
    private final ShardJobs jobs;
    private final List<StepLoop> loops;

    /// @param policies what topics ask for, as it is now
    /// @param pause how idle steppers wait: [StepLoop#waiting]
    public ShardArchiver(
            ArchiveContext context,
            ShardSource source,
            ArchivePolicies policies,
            StepLoop.Pause pause) {
        this.context = context;
        this.source = source;
        this.jobs = new ShardJobs(context, source, policies);
        this.loops = jobs.jobs().stream().map(job -> loop(job, pause)).toList();
        var _ = jobs.opened().thenRun(this::wake);
    }

    private StepLoop loop(ShardJobs.Job job, StepLoop.Pause pause) {
        return new StepLoop(
                job.stepper(), context.settings().backOff(), context.random(), pause, job.record());
    }

    /// The state of one partition's archive.
    ///
    /// @param journaledEnd end of what is in journals
    public record PartitionArchive(
            PartitionId id,
            String topicName,
            long logStart,
            long hotStart,
            long archivedEnd,
            long journaledEnd,
            long highWatermark,
            long localBytes) {}

    /// How the shard's archive stands.
    ///
    /// @param open the shard's state was read from the bucket
    /// @param lagMs age of the oldest committed record that is in no journal, by local state: grows
    ///   while the bucket is away
    /// @param lagBytes record bytes in no journal (an estimate while much is waiting)
    /// @param floorLagMs age of the oldest committed record that the floor does not cover, about:
    ///   local disk must keep what is behind it
    /// @param lastJournaledAtMs, lastCheckpointAtMs our clock, 0 before the first of this
    ///   leadership
    /// @param jobs each with its last success
    public record ArchiveStatus(
            ShardId shard,
            boolean open,
            long journaledEndIndex,
            long lagMs,
            long lagBytes,
            long floorLagMs,
            long lastJournaledAtMs,
            long lastCheckpointAtMs,
            List<PartitionArchive> partitions,
            List<JobStatus> jobs) {}

    /// Starts the steppers, one thread each from `threads` (virtual ones).
    public void start(ThreadFactory threads) {
        loops.forEach(loop -> threads.newThread(loop).start());
    }

    /// Ships at once everything that is committed below a Raft index, e.g.
    /// [ShardSource#appliedEndIndex].
    ///
    /// @return where journals end then, by partition; fails when this leadership ends before. What
    ///   depends on it runs on an archiver's thread and must not block
    public CompletableFuture<Flushed> flush(long untilIndex) {
        return jobs.opened()
                .thenCompose(open -> {
                    CompletableFuture<Flushed> flushed = open.journaler().flush(untilIndex);
                    wake("journaler");
                    return flushed;
                });
    }

    /// Takes note of the newest tick that is in the bucket.
    ///
    /// @param tickEnd where this shard's journals end in it; empty when it does not name the shard
    /// @return whether the shard has accepted anything that the tick lacks
    /// @throws IllegalStateException the shard's state was not read from the bucket yet
    public boolean isAheadOfTick(OptionalLong tickEnd) {
        ShardJobs.Open open = jobs.open();
        if (open == null) {
            throw new IllegalStateException("archive is not open yet: shard=" + source.shard());
        }
        tickEnd.ifPresent(open.cover()::tickEndsAt);
        return tickEnd.isEmpty() || tickEnd.getAsLong() != open.journaler().contentEndIndex();
    }

    /// Where this shard's journals end in a tick that is in the bucket: the newest that this
    /// leadership was told of. Empty while it knows none that names the shard.
    public OptionalLong tickEnd() {
        ShardJobs.Open open = jobs.open();
        return open == null ? OptionalLong.empty() : open.cover().tickEnd();
    }

    /// Whether a restore would now bring back all that the shard has committed: it is in journals,
    /// and within [#tickEnd]. The metadata needs no tick.
    public boolean isRestorable() {
        ShardJobs.Open open = jobs.open();
        if (open == null || open.journaler().shippedEndIndex() < source.appliedEndIndex()) {
            return false;
        }
        return source.shard().isMetadata()
                || tickEnd().equals(OptionalLong.of(open.journaler().contentEndIndex()));
    }

    /// Ships at once everything before the barrier of a tick.
    ///
    /// @param index of the applied Raft entry that carries the barrier
    /// @return where the journals end then; fails when this leadership ends before
    public CompletableFuture<Long> endAtBarrier(long index) {
        return jobs.opened()
                .thenCompose(open -> {
                    CompletableFuture<Long> end = open.journaler().endAtBarrier(index);
                    wake("journaler");
                    return end;
                });
    }

    /// Makes segments of what these partitions have journaled, whatever size and age say: before
    /// local space is freed, or when an operator asks.
    public void archiveNow(Collection<PartitionId> partitions) {
        ShardJobs.Open open = jobs.open();
        if (open != null) {
            open.segments().ask(partitions);
            wake("segmenter");
        }
    }

    /// Empty until the shard's state was read from the bucket.
    public Optional<PutBacks> putBacks() {
        return Optional.ofNullable(jobs.open())
                .map(open -> new PutBacks(source, open.book(), id -> archiveNow(List.of(id))));
    }

    /// Writes a checkpoint now, if anything was journaled since the last.
    ///
    /// @return the floor after that; fails when this leadership ends before
    public CompletableFuture<Long> checkpointNow() {
        return jobs.opened()
                .thenCompose(open -> {
                    CompletableFuture<Long> floor = open.checkpointer().demand();
                    wake("checkpointer");
                    return floor;
                });
    }

    /// Something was committed: a journaler that slept looks at it now. For the apply thread: costs
    /// next to nothing while the journaler is awake.
    public void committed() {
        ShardJobs.Open open = jobs.open();
        if (open != null && open.journaler().committed()) {
            wake("journaler");
        }
    }

    /// Look now. Never blocks.
    void wake() {
        loops.forEach(StepLoop::wake);
    }

    private void wake(String job) {
        loops.stream().filter(loop -> loop.name().equals(job)).forEach(StepLoop::wake);
    }

    /// As it is now, from local state: asks the bucket nothing.
    public ArchiveStatus status() {
        ShardJobs.Open open = jobs.open();
        Map<PartitionId, Long> ends = open == null ? Map.of() : open.shadow().journaledEnds();
        List<HotPartition> hot = source.partitions();
        List<PartitionArchive> partitions =
                hot.stream().map(partition -> archive(partition, ends)).toList();
        Journaler.Lag lag = open == null ? unopenedLag(hot) : open.journaler().lag();
        return new ArchiveStatus(
                source.shard(),
                open != null,
                open == null ? 0 : open.shadow().position().endIndex(),
                lag.ms(),
                lag.bytes(),
                Math.max(lag.ms(), open == null ? 0 : open.checkpointer().uncoveredMs()),
                open == null ? 0 : open.journaler().lastJournaledAtMs(),
                open == null ? 0 : open.checkpointer().lastCheckpointAtMs(),
                partitions,
                List.copyOf(jobs.status()));
    }

    /// Bytes that the shard has in the bucket, as far as this leadership knows: segments (all of
    /// them after the collector's first round) and journals, also those that wait to be deleted;
    /// manifests and checkpoints are small and not counted. Asks the bucket nothing.
    public long storedBytes() {
        ShardJobs.Open open = jobs.open();
        return open == null
                ? 0
                : open.shadow().storedBytes() + open.book().storedBytes() + windowBytes();
    }

    /// End of what the bucket holds of a partition in any form; empty before the shard's state was
    /// read. Asks the bucket nothing.
    public OptionalLong journaledEnd(PartitionId partition, long archivedEnd) {
        ShardJobs.Open open = jobs.open();
        return open == null
                ? OptionalLong.empty()
                : OptionalLong.of(
                        Math.max(archivedEnd, open.shadow().journaledEnd(partition).orElse(0)));
    }

    /// Bytes of the segments that a partition is served from; empty before this leadership has read
    /// that manifest. Asks the bucket nothing.
    public OptionalLong segmentBytes(PartitionId partition, ManifestRef manifest) {
        if (!manifest.exists()) {
            return OptionalLong.of(0);
        }
        return Optional.ofNullable(jobs.open())
                .flatMap(open -> open.book().standing(partition, manifest))
                .map(standing -> OptionalLong.of(standing.servedBytes()))
                .orElse(OptionalLong.empty());
    }

    /// Bytes that only the restore window keeps: what is left of this shard's journals, and for the
    /// metadata shard the retired objects of the whole cluster. Asks the bucket nothing.
    public long windowBytes() {
        ShardJobs.Open open = jobs.open();
        return open == null ? 0 : open.sweeper().retiredBytes() + open.thinner().keptBytes();
    }

    /// Jobs that have stopped or keep failing while this broker leads the shard.
    public List<JobStatus> failingJobs() {
        return jobs.failing();
    }

    /// Keys of segments in the bucket that were found damaged or gone, and are still.
    public List<String> damagedSegments() {
        ShardJobs.Open open = jobs.open();
        return open == null ? List.of() : open.scrubber().damaged();
    }

    /// Record bytes in the direct segments of the journals that this leadership has taken in.
    public long directBytes() {
        ShardJobs.Open open = jobs.open();
        return open == null ? 0 : open.shadow().directBytesTaken();
    }

    /// How many segments were damaged or gone and were made again, in this leadership.
    public long repairedSegments() {
        ShardJobs.Open open = jobs.open();
        return open == null ? 0 : open.scrubber().repaired();
    }

    /// Somebody could not read an archived offset: its segment is looked at now, and made again if
    /// its records are still held elsewhere.
    ///
    /// @return false when that was tried already, and they are not
    public boolean lookAt(PartitionId partition, long offset) {
        ShardJobs.Open open = jobs.open();
        if (open == null) {
            return true;
        }
        boolean looks = open.scrubber().ask(partition, offset);
        if (looks) {
            wake("scrubber");
        }
        return looks;
    }

    /// What compaction did since this leadership began.
    public CompactionTotals compaction() {
        ShardJobs.Open open = jobs.open();
        return open == null ? new CompactionTotals(0, 0, 0, 0) : open.compactor().totals();
    }

    private static PartitionArchive archive(HotPartition hot, Map<PartitionId, Long> ends) {
        return new PartitionArchive(
                hot.id(),
                hot.topicName(),
                hot.logStart(),
                hot.hotStart(),
                hot.archivedEnd(),
                ends.getOrDefault(hot.id(), hot.archivedEnd()),
                hot.highWatermark(),
                hot.localBytes());
    }

    /// Before the bucket answered, only segments are known to be there.
    private Journaler.Lag unopenedLag(List<HotPartition> hot) {
        long oldest =
                hot.stream()
                        .flatMapToLong(partition -> partition.oldestUnarchivedMs().stream())
                        .min()
                        .orElse(Long.MAX_VALUE);
        long bytes = hot.stream().mapToLong(HotPartition::unarchivedBytes).sum();
        return new Journaler.Lag(
                Math.max(0, oldest == Long.MAX_VALUE ? 0 : context.clock().millis() - oldest),
                bytes);
    }

    /// Ends all steppers: no step begins after this. A step that runs is waited for, at most 5 s,
    /// and never interrupted: an interrupt would close the hot tier's files for everybody.
    /// Idempotent.
    @Override
    public void close() {
        loops.forEach(StepLoop::close);
        try {
            long deadlineNs = System.nanoTime() + CLOSE_MAX.toNanos();
            for (StepLoop loop : loops) {
                long leftNs = deadlineNs - System.nanoTime();
                if (!loop.awaitEnd(Math.max(0, TimeUnit.NANOSECONDS.toMillis(leftNs)))) {
                    LOG.warn(
                            "a request to the bucket still runs after closing, until its time limit: shard={}",
                            source.shard());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        jobs.close();
    }
}
