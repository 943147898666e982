// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.broker.state.PartitionView;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/// Reads a partition from the bucket: segments below archivedEnd, journals above. What is cached is
/// answered at once, from local disk at most; else the work goes to a thread of its own, and the
/// future ends with it or fails with a [ColdReadException].
///
/// An object that is not there makes the read look at the newest manifest and locate again; only
/// when that still names it is it an error. Thread-safe.
public final class ColdReader {
    private final ColdSource cached;
    private final ColdSource loading;
    private final ManifestCache manifests;
    private final Paces paces;
    private final Executor threads;
    private final ColdCounters counters;
    private final Semaphore reads = new Semaphore(ColdLimits.READS_MAX);
    private final ConcurrentHashMap<Asked, CompletableFuture<ColdRead>> underWay =
            new ConcurrentHashMap<>();

    ColdReader(
            ColdSource cached,
            ColdSource loading,
            ManifestCache manifests,
            Paces paces,
            Executor threads,
            ColdCounters counters) {
        this.cached = cached;
        this.loading = loading;
        this.manifests = manifests;
        this.paces = paces;
        this.threads = threads;
        this.counters = counters;
    }

    /// @param pinned a read of an earlier state of a mounted partition is another read
    private record Asked(
            PartitionId partition, @Nullable PartitionView pinned, long offset, int bytesMax) {}

    /// Something that is read, from either source.
    @FunctionalInterface
    private interface Attempt<T> {
        Optional<T> run(ColdSource source, long archivedEnd) throws ObjectStoreException;
    }

    /// The read-ahead of one reader, such as a client's connection. [#read] alone reads nothing
    /// ahead.
    ///
    /// @param reader equal for all calls of that reader
    public Pace pace(Object reader) {
        return paces.of(reader);
    }

    /// Whole batches from an offset on. Who asks while the same read is under way shares it:
    /// clients ask again before a slow bucket has answered.
    ///
    /// @param offset at least logStart, below the high watermark
    /// @param maxBytes of all batches, but the first one comes in any case; no more than 4 MiB
    ///   count
    public CompletableFuture<ColdRead> read(PartitionView view, long offset, int maxBytes) {
        PartitionView pinned = view instanceof ForeignPartition mounted ? mounted.pinned() : null;
        PartitionView partition = Objects.requireNonNullElse(pinned, view);
        counters.reads.increment();
        int bytesMax = Math.clamp(maxBytes, 0, ColdLimits.READ_BYTES_MAX);
        Attempt<ColdRead> attempt =
                (source, archivedEnd) ->
                        new RangeRead(
                                        cached,
                                        counters.bytesServed::add,
                                        part -> readAgain(partition, offset, part))
                                .read(source, partition, archivedEnd, offset, bytesMax);
        Optional<ColdRead> here = fromCache(partition, attempt);
        if (here.isPresent()) {
            return CompletableFuture.completedFuture(here.get());
        }
        Asked asked = new Asked(partition.id(), pinned, offset, bytesMax);
        CompletableFuture<ColdRead> outcome = new CompletableFuture<>();
        CompletableFuture<ColdRead> other = underWay.putIfAbsent(asked, outcome);
        if (other != null) {
            return other;
        }
        load(partition, offset, attempt, outcome, () -> underWay.remove(asked, outcome));
        return outcome;
    }

    /// On a thread of its own also when they are cached: that may be on disk. Bounded by the
    /// clients that wait, and never refused: a part of their answer is with them.
    private CompletableFuture<ByteBuffer> readAgain(
            PartitionView partition, long offset, PartPlace part) {
        CompletableFuture<ByteBuffer> outcome = new CompletableFuture<>();
        Attempt<ByteBuffer> attempt = (source, _) -> part.read(source);
        threads.execute(() -> run(partition, offset, attempt, outcome, () -> {}));
        return outcome;
    }

    /// The batch at an offset, for the broker itself: it does not count as a client's read.
    public CompletableFuture<ColdRead> peek(PartitionView partition, long offset) {
        return start(
                partition,
                offset,
                (source, archivedEnd) ->
                        new RangeRead(cached, _ -> {}, part -> readAgain(partition, offset, part))
                                .read(source, partition, archivedEnd, offset, 0));
    }

    /// The timestamp of a record at most 64 KiB after an offset, if the index is in memory. Never
    /// asks the bucket.
    public Optional<Long> timeNear(PartitionView partition, long offset) {
        try {
            if (Locator.locate(cached, partition, partition.archivedEnd(), offset).orElse(null)
                    instanceof Place.InSection in) {
                return Optional.of(
                        in.section().sparseIndex().stream()
                                .filter(point -> point.offset() > in.fromOffset())
                                .findFirst()
                                .map(PackSection.SparsePoint::maxTimestampMs)
                                .orElse(in.section().maxTimestampMs()));
            }
            return Optional.empty();
        } catch (ObjectStoreException | CorruptObjectException e) {
            return Optional.empty(); // what is cached may be out of date
        }
    }

    /// Aborted transactions that touch `[from, to)`, as the segments' indexes tell them: for bytes
    /// that are read from local disk although they are archived.
    public CompletableFuture<ArchivedAborts> abortedIn(
            PartitionView partition, long from, long to) {
        return start(
                partition,
                from,
                (source, archivedEnd) ->
                        AbortedLookup.find(source, partition, from, Math.min(to, archivedEnd)));
    }

    /// Where the compacted segments end that begin at or before an offset; 0 when the offset is in
    /// none.
    public CompletableFuture<Long> compactedEnd(PartitionView partition, long offset) {
        return partition.manifest().exists()
                ? start(
                        partition,
                        offset,
                        (source, archivedEnd) ->
                                Locator.compactedEnd(source, partition, archivedEnd, offset))
                : CompletableFuture.completedFuture(0L);
    }

    /// The first record in `[from, to)` at or after a time.
    public CompletableFuture<Optional<TimedOffset>> firstAtTime(
            PartitionView partition, long from, long to, long timestampMs) {
        return start(
                partition,
                from,
                (source, archivedEnd) ->
                        TimeLookup.firstAtTime(
                                source, partition, archivedEnd, from, to, timestampMs));
    }

    /// The first record in `[from, to)` with the largest timestamp.
    public CompletableFuture<Optional<TimedOffset>> maxTime(
            PartitionView partition, long from, long to) {
        return start(
                partition,
                from,
                (source, archivedEnd) ->
                        TimeLookup.maxTime(source, partition, archivedEnd, from, to));
    }

    private <T> CompletableFuture<T> start(
            PartitionView partition, long offset, Attempt<T> attempt) {
        Optional<T> here = fromCache(partition, attempt);
        if (here.isPresent()) {
            return CompletableFuture.completedFuture(here.get());
        }
        CompletableFuture<T> outcome = new CompletableFuture<>();
        load(partition, offset, attempt, outcome, () -> {});
        return outcome;
    }

    private <T> Optional<T> fromCache(PartitionView partition, Attempt<T> attempt) {
        try {
            Optional<T> here = attempt.run(cached, partition.archivedEnd());
            if (here.isPresent()) {
                counters.readsFromCache.increment();
            }
            return here;
        } catch (ObjectStoreException | CorruptObjectException e) {
            // What is cached may be out of date: the slow way finds out, and tells.
            return Optional.empty();
        }
    }

    /// @param ended called before the outcome is told: who hears of a failure may ask again at
    ///   once, and must not get the same one
    private <T> void load(
            PartitionView partition,
            long offset,
            Attempt<T> attempt,
            CompletableFuture<T> outcome,
            Runnable ended) {
        if (!reads.tryAcquire()) {
            counters.readFailures.increment();
            ended.run();
            outcome.completeExceptionally(
                    new ColdReadException.Unavailable(
                            "too many reads are waiting for the bucket: limit="
                                    + ColdLimits.READS_MAX,
                            null));
            return;
        }
        threads.execute(() -> {
            try {
                run(partition, offset, attempt, outcome, ended);
            } finally {
                reads.release();
            }
        });
    }

    private <T> void run(
            PartitionView partition,
            long offset,
            Attempt<T> attempt,
            CompletableFuture<T> outcome,
            Runnable ended) {
        try {
            T read = load(partition, offset, attempt);
            ended.run();
            outcome.complete(read);
        } catch (ColdReadException | RuntimeException | Error failure) {
            counters.readFailures.increment();
            ended.run();
            outcome.completeExceptionally(failure);
        }
    }

    private <T> T load(PartitionView partition, long offset, Attempt<T> attempt)
            throws ColdReadException {
        String missing = "";
        long archivedEnd = partition.archivedEnd();
        try {
            for (int relocations = 0; ; relocations++) {
                try {
                    return attempt.run(loading, archivedEnd).orElseThrow();
                } catch (ObjectStoreException.NotFound e) {
                    String message = String.valueOf(e.getMessage());
                    if (message.equals(missing) || relocations == ColdLimits.RELOCATIONS_MAX) {
                        throw new ColdReadException.MissingObject(message, e);
                    }
                    missing = message;
                    archivedEnd = relocate(partition, offset);
                }
            }
        } catch (ObjectStoreException.InvalidRange | CorruptObjectException e) {
            throw new ColdReadException.CorruptCold(String.valueOf(e.getMessage()), e);
        } catch (ObjectStoreException | VersionTooNewException e) {
            throw new ColdReadException.Unavailable(String.valueOf(e.getMessage()), e);
        }
    }

    /// Looks at the newest manifest.
    ///
    /// @return where segments end by what is known now
    private long relocate(PartitionView partition, long offset)
            throws ObjectStoreException, ColdReadException {
        Optional<PartitionManifest> newest = manifests.newest(partition);
        if (newest.isEmpty()) {
            return partition.archivedEnd();
        }
        PartitionManifest manifest = newest.get();
        if (offset < manifest.logStart()) {
            throw new ColdReadException.Gone(
                    "offset was deleted: partition="
                            + partition.id()
                            + ", offset="
                            + offset
                            + ", logStart="
                            + manifest.logStart(),
                    manifest.logStart());
        }
        return manifest.generation() == partition.shard().generation()
                ? Math.clamp(
                        manifest.archivedEnd(), partition.archivedEnd(), partition.highWatermark())
                : partition.archivedEnd();
    }
}
