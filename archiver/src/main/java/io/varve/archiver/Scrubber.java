// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackVerification;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reads all segments back in the course of [ArchiveSettings.Cleaning#scrubMs], and checks every
/// checksum: damage to records that nobody reads is found while a copy of them may still exist.
/// From that, the segment is made again ([SegmentMender]).
///
/// After each segment it waits for that one's share of the time. A round takes the partitions in a
/// random order, so that all get their turn also where leaders change often. What was found damaged
/// is looked at again each day. Who met damage asks for a look at once ([#ask]). Owner: the thread
/// that steps; the other methods are for any.
final class Scrubber implements Stepper {
    /// Damaged segments that are remembered; more are logged only.
    static final int DAMAGED_MAX = 1_000;

    private static final long AGAIN_MS = 24 * 3_600_000L;
    private static final long LOST_MS = 10 * 60_000L;
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

    private final ArchiveContext context;
    private final ShardSource source;
    private final ManifestBook book;
    private final SegmentMender mender;
    private final Map<PartitionId, Long> asked = new ConcurrentHashMap<>();
    private final Map<PartitionId, Lost> lost = new ConcurrentHashMap<>();
    private final Deque<PartitionId> round = new ArrayDeque<>();
    private final Deque<Segment> again = new ArrayDeque<>();
    private final Map<String, Segment> damaged = new LinkedHashMap<>();
    private volatile List<String> damagedKeys = List.of();
    private final AtomicLong repaired = new AtomicLong();

    /// Segments of the round's first partition were read below it.
    private long nextOffset;

    private long nextMs;
    private long againMs;
    private boolean begun;
    private @Nullable Reading reading;
    private @Nullable Segment mending;

    /// Offsets that nobody can read now: who asks is told so, until it is worth another look.
    private record Lost(long baseOffset, long endOffset, long untilMs) {}

    private record Segment(PartitionId partition, SegmentEntry entry, String key) {}

    private record Reading(Segment segment, PackVerification verification) {}

    Scrubber(ArchiveContext context, ShardSource source, ManifestBook book, SegmentMender mender) {
        this.context = context;
        this.source = source;
        this.book = book;
        this.mender = mender;
        // by then the collector has read the manifests
        this.nextMs = context.clock().millis() + 2 * context.settings().cleaning().collectMs();
    }

    @Override
    public String name() {
        return "scrubber";
    }

    /// Segments that manifests name and that are damaged or gone, as far as is known.
    List<String> damaged() {
        return damagedKeys;
    }

    /// Segments that were damaged or gone and were made again.
    long repaired() {
        return repaired.get();
    }

    /// Looks at the segment that holds an offset as soon as possible: somebody could not read it.
    /// The caller wakes the stepper.
    ///
    /// @return false when its records were looked for already, and are held nowhere else
    boolean ask(PartitionId partition, long offset) {
        Lost known = lost.get(partition);
        if (known != null
                && known.baseOffset() <= offset
                && offset < known.endOffset()
                && context.clock().millis() < known.untilMs()) {
            return false;
        }
        if (asked.size() < DAMAGED_MAX) {
            asked.putIfAbsent(partition, offset);
        }
        return true;
    }

    @Override
    public StepResult step() {
        if (!source.isLeader()) {
            giveUpMending();
            return StepResult.Stopped.leadershipLost(source);
        }
        try {
            if (mender.isBusy()) {
                return mend();
            }
            Reading running = reading;
            if (running != null) {
                return read(running);
            }
            if (!asked.isEmpty()) {
                return takeAsked();
            }
            long now = context.clock().millis();
            if (now < nextMs) {
                return pause(nextMs - now);
            }
            if (!begun) {
                begun = true;
                nextMs = now + context.random().nextLong(shareMs());
                return pause(Math.max(1, nextMs - now));
            }
            return choose(now);
        } catch (ObjectStoreException e) {
            return new StepResult.Failed("cannot read segments back: shard=" + source.shard(), e);
        }
    }

    private StepResult takeAsked() throws ObjectStoreException {
        Map.Entry<PartitionId, Long> next = asked.entrySet().iterator().next();
        asked.remove(next.getKey());
        PartitionManifest manifest;
        try {
            bringBackManifest(next.getKey());
            manifest = manifest(next.getKey()).orElse(null);
        } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
            lose(next.getKey(), 0, Long.MAX_VALUE);
            return new StepResult.Failed(
                    "manifest is gone or damaged: partition=" + next.getKey(), e);
        }
        long offset = next.getValue();
        Optional<SegmentEntry> entry =
                manifest != null && offset < manifest.archivedEnd()
                        ? book.rows(manifest, offset).entryAt(offset)
                        : Optional.empty();
        if (manifest != null && entry.isPresent() && !entry.get().isSection()) {
            begin(segment(manifest, entry.get()));
        } else {
            lose(next.getKey(), offset, offset + 1); // in a journal: nobody makes that again
        }
        return new StepResult.Progressed();
    }

    /// Nobody reads archived records without it; here it may be in memory still.
    private void bringBackManifest(PartitionId id) throws ObjectStoreException {
        HotPartition hot = source.partition(id).orElse(null);
        if (hot != null && hot.manifest().exists() && book.claim(id)) {
            try {
                if (!book.isInBucket(hot)) {
                    book.bringBack(hot);
                }
            } finally {
                book.release(id);
            }
        }
    }

    /// The segment in hand is the one that was last found damaged.
    private StepResult mend() {
        Segment segment = mending;
        try {
            StepResult result = mender.step().orElse(new StepResult.Progressed());
            if (result instanceof StepResult.Finished && segment != null) {
                LOG.info("a segment was made again: key={}", segment.key());
                damaged.remove(segment.key());
                damagedKeys = List.copyOf(damaged.keySet());
                repaired.incrementAndGet();
                return damaged.isEmpty() ? result : new StepResult.Progressed();
            }
            return result;
        } catch (ObjectStoreException.Transient e) {
            return new StepResult.Failed("cannot make a segment again: shard=" + source.shard(), e);
        } catch (IOException | RuntimeException e) {
            return stays(segment, e);
        }
    }

    private void lose(PartitionId partition, long baseOffset, long endOffset) {
        lost.put(partition, new Lost(baseOffset, endOffset, context.clock().millis() + LOST_MS));
    }

    private StepResult stays(@Nullable Segment segment, Exception why) {
        if (segment != null) {
            lose(segment.partition(), segment.entry().baseOffset(), segment.entry().endOffset());
        }
        String what =
                "a segment in the bucket is damaged or gone, and cannot be made again: key="
                        + (segment == null ? "none" : segment.key());
        LOG.error("{}", what, why);
        return new StepResult.Failed(what, why);
    }

    private void giveUpMending() {
        try {
            mender.close();
        } catch (IOException e) {
            LOG.warn("temporary file stays until the next start: shard={}", source.shard(), e);
        }
    }

    /// While something is damaged, the job has no success, and its last error stays.
    private StepResult pause(long ms) {
        return damaged.isEmpty() ? new StepResult.Idle(ms) : new StepResult.Waiting(ms);
    }

    /// Of one segment, of the time for all.
    private long shareMs() {
        return Math.max(1, context.settings().cleaning().scrubMs() / Math.max(1, book.segments()));
    }

    private StepResult choose(long now) throws ObjectStoreException {
        if (!damaged.isEmpty() && now >= againMs) {
            againMs = now + AGAIN_MS;
            again.addAll(damaged.values());
        }
        Segment doubtful = again.poll();
        if (doubtful != null) {
            begin(doubtful);
            return new StepResult.Progressed();
        }
        PartitionId id = round.peek();
        if (id == null) {
            return nextRound(now);
        }
        Optional<Segment> next;
        try {
            next = next(id);
        } catch (CorruptObjectException e) {
            leave();
            return new StepResult.Failed("manifest is damaged: partition=" + id, e);
        }
        if (next.isPresent()) {
            begin(next.get());
        } else {
            leave();
        }
        return new StepResult.Progressed();
    }

    private StepResult nextRound(long now) {
        List<PartitionId> partitions = new ArrayList<>();
        for (HotPartition hot : source.partitions()) {
            if (hot.manifest().exists()) {
                partitions.add(hot.id());
            }
        }
        lost.keySet().retainAll(partitions);
        Collections.shuffle(partitions, Random.from(context.random()));
        round.addAll(partitions);
        if (book.segments() == 0) {
            round.clear();
            nextMs = now + context.settings().cleaning().collectMs();
            return pause(nextMs - now);
        }
        return new StepResult.Progressed();
    }

    private void leave() {
        round.poll();
        nextOffset = 0;
    }

    private void begin(Segment segment) {
        reading =
                new Reading(
                        segment,
                        new PackVerification(
                                context.store(), segment.key(), segment.entry().bytes()));
    }

    private Optional<Segment> next(PartitionId id) throws ObjectStoreException {
        PartitionManifest manifest = manifest(id).orElse(null);
        if (manifest == null) {
            return Optional.empty();
        }
        for (PageRef page : manifest.pages()) {
            if (page.endOffset() > nextOffset) {
                Optional<SegmentEntry> found = next(book.page(manifest, page).rows());
                if (found.isPresent()) {
                    return found.map(entry -> segment(manifest, entry));
                }
            }
        }
        return next(manifest.inline()).map(entry -> segment(manifest, entry));
    }

    private Optional<PartitionManifest> manifest(PartitionId id) throws ObjectStoreException {
        Optional<HotPartition> hot = source.partition(id);
        return hot.isEmpty() ? Optional.empty() : book.current(hot.get());
    }

    /// Borrowed sections are checked when the merger makes segments of them.
    private Optional<SegmentEntry> next(SegmentRun rows) {
        return rows.entries().stream()
                .filter(entry -> entry.endOffset() > nextOffset && !entry.isSection())
                .findFirst();
    }

    private static Segment segment(PartitionManifest manifest, SegmentEntry entry) {
        return new Segment(manifest.id(), entry, entry.key(manifest.topicName(), manifest.id()));
    }

    private StepResult read(Reading running) throws ObjectStoreException {
        Segment segment = running.segment();
        try {
            PackIndex back = running.verification().step();
            if (back == null) {
                return new StepResult.Progressed();
            }
            if (back.indexCrc() != segment.entry().indexCrc()) {
                throw new CorruptObjectException(
                        "segment is another one than the manifest names: object=" + segment.key());
            }
            done(segment, false);
            return pause(Math.max(1, nextMs - context.clock().millis()));
        } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
            boolean named = isNamed(segment);
            done(segment, named);
            if (!named) {
                return new StepResult.Progressed(); // it went meanwhile, as it should
            }
            LOG.error("a segment in the bucket is damaged or gone: key={}", segment.key(), e);
            return beginMending(segment);
        }
    }

    private StepResult beginMending(Segment segment) throws ObjectStoreException {
        try {
            PartitionManifest manifest = manifest(segment.partition()).orElseThrow();
            mending = segment;
            if (mender.begin(manifest, segment.entry())) {
                return new StepResult.Progressed();
            }
            ask(segment.partition(), segment.entry().baseOffset()); // after the file of another job
            return new StepResult.Waiting(ManifestBook.BUSY_MS);
        } catch (ObjectStoreException.Transient e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            return stays(segment, e);
        }
    }

    private boolean isNamed(Segment segment) throws ObjectStoreException {
        PartitionManifest manifest = manifest(segment.partition()).orElse(null);
        if (manifest == null) {
            return false;
        }
        return book.rows(manifest, segment.entry().baseOffset()).entries().stream()
                .anyMatch(entry -> entry.random() == segment.entry().random());
    }

    private void done(Segment segment, boolean isDamaged) {
        reading = null;
        if (!isDamaged) {
            damaged.remove(segment.key());
        } else if (damaged.size() < DAMAGED_MAX) {
            damaged.put(segment.key(), segment);
            againMs = Math.max(againMs, context.clock().millis() + AGAIN_MS);
        }
        damagedKeys = List.copyOf(damaged.keySet());
        if (segment.partition().equals(round.peek())) {
            nextOffset = Math.max(nextOffset, segment.entry().endOffset());
        }
        if (again.isEmpty()) {
            nextMs = context.clock().millis() + shareMs();
        }
    }
}
