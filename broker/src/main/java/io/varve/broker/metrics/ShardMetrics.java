// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.varve.archiver.CompactionTotals;
import io.varve.archiver.JobStatus;
import io.varve.archiver.ShardArchiver.ArchiveStatus;
import io.varve.broker.cluster.DivergedReplicas;
import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.log.ShardLogCounters;
import io.varve.broker.state.Leadership;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/// The metrics of one shard on this broker. A status of the archive costs a look at every
/// partition, so that all meters of a scrape share one. Thread-safe.
public final class ShardMetrics {
    static final String LAST_SUCCESS = "varve_job_last_success_timestamp_seconds";
    static final String LAST_SUCCESS_IS =
            "when a job last finished something, or found nothing to do";

    static final String FAILING = "varve_job_failing";
    static final String FAILING_IS = "1 when a job has stopped or keeps failing";

    private static final List<String> JOBS =
            List.of(
                    "journaler",
                    "checkpointer",
                    "segmenter",
                    "merger",
                    "compactor",
                    "retention",
                    "collector",
                    "orphans",
                    "scrubber",
                    "keeper",
                    "trash",
                    "topics");
    private static final long STATUS_AGE_MAX_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ShardRuntime shard;
    private final String number;
    private volatile Looked looked;

    private record Looked(long atNs, Optional<ArchiveStatus> status) {}

    ShardMetrics(ShardRuntime shard) {
        this.shard = shard;
        this.number = Integer.toString(shard.id().shard());
        this.looked = look();
    }

    private Looked look() {
        return new Looked(
                System.nanoTime(),
                shard.archiving().running().map(running -> running.archiver().status()));
    }

    private Optional<ArchiveStatus> status() {
        Looked last = looked;
        if (System.nanoTime() - last.atNs() > STATUS_AGE_MAX_NS) {
            last = look();
            looked = last;
        }
        return last.status();
    }

    void bindTo(MeterRegistry registry) {
        leadership(registry);
        archive(registry);
        log(registry);
    }

    /// For all shards of a broker together: a shard's own gauges go while it is rebuilt.
    public static void showDiverged(MeterRegistry registry, DivergedReplicas replicas) {
        Gauge.builder("varve_replicas_diverged", () -> replicas.problems().size())
                .description(
                        "replicas whose committed log differs from their leader's, or did within the last day")
                .register(registry);
    }

    private void leadership(MeterRegistry registry) {
        gauge(
                registry,
                "varve_shard_leader",
                s -> s.shard().leadership() instanceof Leadership.Ready ? 1 : 0,
                "1 when this broker leads the shard and takes writes");
        gauge(
                registry,
                "varve_shard_queue_requests",
                s -> s.shard().load().queuedRequests(),
                "appends and commands that wait for the shard's writer");
        gauge(
                registry,
                "varve_shard_queue_bytes",
                s -> s.shard().load().queuedBytes(),
                "their bytes");
        gauge(
                registry,
                "varve_shard_frames_in_flight",
                s -> s.shard().load().framesInFlight(),
                "frames handed to Raft and not applied");
        gauge(
                registry,
                "varve_shard_partitions",
                s -> s.shard().partitions().size(),
                "partitions that are open");
        gauge(
                registry,
                "varve_shard_applied_index",
                s -> s.shard().appliedEndIndex(),
                "end of the Raft entries that are applied");
        gauge(
                registry,
                "varve_shard_floor_index",
                s -> s.shard().floorEnd(),
                "end of what the newest verified checkpoint covers");
    }

    private void archive(MeterRegistry registry) {
        gauge(
                registry,
                "varve_archive_lag_seconds",
                _ -> status().map(status -> status.lagMs() / 1e3).orElse(0.0),
                "age of the oldest acknowledged record that is not in the bucket");
        gauge(
                registry,
                "varve_archive_lag_bytes",
                _ -> status().map(status -> (double) status.lagBytes()).orElse(0.0),
                "record bytes that are not in the bucket");
        gauge(
                registry,
                "varve_archive_floor_lag_seconds",
                _ -> status().map(status -> status.floorLagMs() / 1e3).orElse(0.0),
                "age of the oldest acknowledged record that no checkpoint covers");
        gauge(
                registry,
                "varve_archive_damaged_segments",
                s ->
                        s.archiving()
                                .running()
                                .map(running ->
                                        (double) running.archiver().damagedSegments().size())
                                .orElse(0.0),
                "segments in the bucket that were found damaged or gone");
        gauge(
                registry,
                "varve_archive_repaired_segments",
                s ->
                        s.archiving()
                                .running()
                                .map(running -> (double) running.archiver().repairedSegments())
                                .orElse(0.0),
                "segments that were damaged or gone and were made again, in this leadership");
        FunctionCounter.builder(
                        "varve_archive_direct_bytes",
                        shard,
                        s ->
                                s.archiving()
                                        .running()
                                        .map(running -> (double) running.archiver().directBytes())
                                        .orElse(0.0))
                .tag("shard", number)
                .description("record bytes that went straight into segments")
                .register(registry);
        compaction(
                registry,
                "varve_compaction_read_bytes",
                CompactionTotals::bytesRead,
                "bytes of segments that compaction read");
        compaction(
                registry,
                "varve_compaction_removed_bytes",
                CompactionTotals::bytesRemoved,
                "bytes by which compaction made segments smaller");
        gauge(
                registry,
                "varve_restore_window_bytes",
                s ->
                        s.archiving()
                                .running()
                                .map(running -> (double) running.archiver().windowBytes())
                                .orElse(0.0),
                "bytes that only the restore window keeps");
        for (String job :
                Stream.concat(
                                JOBS.stream(),
                                Stream.of(shard.id().isMetadata() ? "sweeper" : "thinner"))
                        .toList()) {
            Gauge.builder(LAST_SUCCESS, this, metrics -> metrics.lastSuccess(job))
                    .tag("job", job)
                    .tag("shard", number)
                    .description(LAST_SUCCESS_IS)
                    .strongReference(true)
                    .register(registry);
            Gauge.builder(FAILING, this, metrics -> metrics.isFailing(job) ? 1 : 0)
                    .tag("job", job)
                    .tag("shard", number)
                    .description(FAILING_IS)
                    .strongReference(true)
                    .register(registry);
        }
    }

    private boolean isFailing(String job) {
        return shard.archiving().running().stream()
                .flatMap(running -> running.archiver().failingJobs().stream())
                .anyMatch(failing -> failing.name().equals(job));
    }

    private double lastSuccess(String job) {
        return status().map(ArchiveStatus::jobs).orElse(List.of()).stream()
                        .filter(each -> each.name().equals(job))
                        .mapToLong(JobStatus::lastSuccessMs)
                        .max()
                        .orElse(0)
                / 1e3;
    }

    private void log(MeterRegistry registry) {
        gauge(
                registry,
                "varve_hot_disk_bytes",
                s -> s.log().diskBytes(),
                "size of the shard log's files, spares included");
        gauge(
                registry,
                "varve_hot_cache_bytes",
                s -> s.log().counters().cacheBytes(),
                "frames of the last seconds that are held in memory");
        counter(registry, "varve_shard_log_frames", ShardLogCounters::frames, "frames written");
        counter(
                registry,
                "varve_shard_log_written_bytes",
                ShardLogCounters::bytesWritten,
                "bytes written to the shard log");
        counter(
                registry,
                "varve_shard_log_flushes",
                ShardLogCounters::flushes,
                "flushes of the shard log");
        counter(
                registry,
                "varve_shard_log_files_freed",
                ShardLogCounters::filesFreed,
                "files of the shard log that were given up");
    }

    private void compaction(
            MeterRegistry registry,
            String name,
            ToDoubleFunction<CompactionTotals> value,
            String description) {
        FunctionCounter.builder(
                        name,
                        shard,
                        s ->
                                s.archiving()
                                        .running()
                                        .map(running -> running.archiver().compaction())
                                        .map(value::applyAsDouble)
                                        .orElse(0.0))
                .tag("shard", number)
                .description(description)
                .register(registry);
    }

    private void gauge(
            MeterRegistry registry,
            String name,
            ToDoubleFunction<ShardRuntime> value,
            String description) {
        Gauge.builder(name, shard, value)
                .tag("shard", number)
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    private void counter(
            MeterRegistry registry,
            String name,
            ToDoubleFunction<ShardLogCounters> value,
            String description) {
        FunctionCounter.builder(name, shard, s -> value.applyAsDouble(s.log().counters()))
                .tag("shard", number)
                .description(description)
                .register(registry);
    }
}
