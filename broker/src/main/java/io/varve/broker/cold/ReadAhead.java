// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.broker.state.PartitionView;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.objectstore.ObjectStoreException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;

/// Fetches what follows an offset of a partition, across the borders of objects. A [Pace] decides
/// how much. What fails here fails again, and is reported, when it is read.
///
/// Thread-safe; does not block the caller.
final class ReadAhead {
    /// Counted for an object whose index is not here yet.
    static final int UNKNOWN_BYTES = 1 << 20;

    /// What a read at an offset would find.
    ///
    /// @param bytes of the partition, from the offset to the end of the run that the read needs
    record Look(Presence presence, long bytes) {}

    private final ColdSource cached;
    private final ColdSource source;
    private final ChunkCache chunks;
    private final Executor threads;
    private final ColdCounters counters;
    private final Set<PartitionId> underWay = ConcurrentHashMap.newKeySet();
    private final Semaphore tasks = new Semaphore(ColdLimits.AHEAD_TASKS_MAX);

    /// @param source one that fetches
    ReadAhead(
            ColdSource cached,
            ColdSource source,
            ChunkCache chunks,
            Executor threads,
            ColdCounters counters) {
        this.cached = cached;
        this.source = source;
        this.chunks = chunks;
        this.threads = threads;
        this.counters = counters;
    }

    Look look(PartitionView partition, long offset) {
        Optional<Place> place = known(partition, offset);
        if (place.isEmpty()) {
            return new Look(
                    underWay.contains(partition.id()) ? Presence.UNDER_WAY : Presence.IN_BUCKET,
                    UNKNOWN_BYTES);
        }
        if (!(place.get() instanceof Place.InSection in)) {
            return new Look(Presence.IN_MEMORY, 0);
        }
        PackSection section = in.section();
        long from = positionOf(in);
        long to = SectionScan.stretchEnd(section, in.fromOffset());
        Presence farthest = Presence.IN_MEMORY;
        for (int chunk = section.chunkAt(from); chunk <= section.chunkAt(to - 1); chunk++) {
            Presence presence = chunks.presence(in.pack(), section, chunk);
            farthest = presence.compareTo(farthest) > 0 ? presence : farthest;
        }
        return new Look(
                farthest,
                Math.min(section.length(), (long) runEnd(section, to) * section.chunkBytes())
                        - from);
    }

    /// Starts what is missing of so many bytes from an offset on.
    ///
    /// @param windowBytes 0 for no more than the run that a read at the offset needs
    /// @return whether anything was started; not when there is no room
    boolean fetch(PartitionView partition, long offset, long windowBytes) {
        if (!(known(partition, offset).orElse(null) instanceof Place.InSection in)) {
            return startBehind(partition, offset, Math.max(1, windowBytes));
        }
        boolean started = expect(in, windowBytes);
        long left = windowBytes - restOf(in);
        if (left > -Math.max(windowBytes, 2L * ColdLimits.RUN_BYTES)) {
            var _ = startBehind(partition, in.endOffset(), left);
        }
        return started;
    }

    /// Where an offset is, if the caches know. An error counts as a hole: the read reports it.
    private Optional<Place> known(PartitionView partition, long offset) {
        try {
            return Locator.locate(cached, partition, partition.archivedEnd(), offset);
        } catch (ObjectStoreException | CorruptObjectException | VersionTooNewException e) {
            return Optional.of(new Place.Hole(offset));
        }
    }

    private static long positionOf(Place.InSection place) {
        return place.section().pointForOffset(place.fromOffset()).position();
    }

    /// Bytes from a place to the end of its section.
    private static long restOf(Place.InSection place) {
        return place.section().length() - positionOf(place);
    }

    private boolean startBehind(PartitionView partition, long offset, long window) {
        if (!underWay.add(partition.id())) {
            return true;
        }
        if (!tasks.tryAcquire()) {
            underWay.remove(partition.id());
            return false;
        }
        threads.execute(() -> {
            try {
                fetchBehind(partition, offset, window);
            } catch (ObjectStoreException
                    | CorruptObjectException
                    | VersionTooNewException
                    | RejectedExecutionException e) {
                counters.aheadFailures.increment(); // the last one: the broker stops
            } finally {
                underWay.remove(partition.id());
                tasks.release();
            }
        });
        return true;
    }

    /// Goes on in the objects that follow. Of the next one the index is fetched in any case, so
    /// that nobody waits for it at the border. Blocks.
    private void fetchBehind(PartitionView partition, long offset, long window)
            throws ObjectStoreException {
        fetchSmall(partition, offset, window);
        long at = offset;
        long left = window;
        for (int objects = 0; objects < ColdLimits.AHEAD_OBJECTS_MAX; objects++) {
            Optional<Place.InSection> next = next(partition, at);
            if (next.isEmpty() || left <= 0) {
                return;
            }
            Place.InSection place = next.get();
            var _ = expect(place, left);
            left -= restOf(place);
            at = place.endOffset();
        }
    }

    /// Small segments come whole, so they can come together, before anybody has seen their indexes.
    private void fetchSmall(PartitionView partition, long offset, long window)
            throws ObjectStoreException {
        long archivedEnd = partition.archivedEnd();
        if (offset >= archivedEnd) {
            return;
        }
        PartitionManifest manifest = source.manifest(partition).orElseThrow();
        SegmentRun rows = source.rows(partition, manifest, offset).orElseThrow();
        long at = offset;
        long left = window;
        for (int objects = 0; left > 0 && objects < ColdLimits.AHEAD_OBJECTS_MAX; objects++) {
            Optional<SegmentEntry> entry = rows.entryAtOrAfter(at);
            if (entry.isEmpty()
                    || entry.get().baseOffset() >= archivedEnd
                    || !PackRef.of(manifest, entry.get()).isSmall()) {
                return;
            }
            counters.aheadChunks.add(
                    chunks.ahead(PackRef.of(manifest, entry.get()).readBy(partition)));
            left -= entry.get().bytes();
            at = entry.get().endOffset();
        }
    }

    private Optional<Place.InSection> next(PartitionView partition, long offset)
            throws ObjectStoreException {
        long at = offset;
        for (int hops = 0; hops < ColdLimits.AHEAD_OBJECTS_MAX; hops++) {
            if (at >= partition.hotStart() || at >= partition.highWatermark()) {
                return Optional.empty();
            }
            Place place =
                    Locator.locate(source, partition, partition.archivedEnd(), at).orElseThrow();
            switch (place) {
                case Place.InSection in -> {
                    return Optional.of(in);
                }
                case Place.Hole hole -> at = hole.nextOffset();
            }
        }
        return Optional.empty();
    }

    /// Starts chunks from a place on; whole runs of them, so that a window that moves by one chunk
    /// does not cost a request for each.
    ///
    /// @return whether any was started
    private boolean expect(Place.InSection place, long window) {
        PackSection section = place.section();
        long position = positionOf(place);
        long wanted =
                Math.clamp(
                        position + window,
                        SectionScan.stretchEnd(section, place.fromOffset()),
                        section.length());
        int started =
                chunks.ahead(
                        place.pack(), section, section.chunkAt(position), runEnd(section, wanted));
        counters.aheadChunks.add(started);
        return started > 0;
    }

    /// The chunk after the run in which bytes up to a position end.
    private static int runEnd(PackSection section, long position) {
        int perRun = ChunkFetches.chunksPerRun(section);
        return Math.min(
                section.chunkCount(), (section.chunkAt(position - 1) / perRun + 1) * perRun);
    }
}
