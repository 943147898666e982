// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The ticks of one generation, as the checkpoints and journals of its metadata shard tell them. A
/// search reads a few checkpoints and the journals behind one of them, however long the log is.
///
/// Owner: the caller's thread.
final class TickLog {
    private final ObjectStore store;
    private final String clusterId;
    private final ShardId shard;
    private final List<Long> starts;

    private final StoreWitness witness;

    /// The store's time of each checkpoint, by index.
    private final Map<Long, Instant> storedAt;

    private @Nullable Stretch newest;

    /// A tick in the log.
    ///
    /// @param completeAt the time of the newest metadata that belongs to it
    /// @param changedAt the latest time at which any of that metadata, apart from the tick itself,
    ///   can have changed
    /// @param endOffset of the metadata that belongs to it
    record Found(
            Moment.Exact place, Tick tick, Instant completeAt, Instant changedAt, long endOffset) {}

    /// Times that the controller's clock has shown twice.
    record Twice(Instant from, Instant until) {}

    /// What lies between one checkpoint and the next.
    ///
    /// @param inherited the tick that the checkpoint has
    /// @param ticks those of the journals, as far as they follow on each other
    /// @param reached the time of the last change that was read
    /// @param endOffset of the metadata that was read
    /// @param whole whether the journals reach the next checkpoint, or the end of the log
    record Stretch(
            Optional<Found> inherited,
            List<Found> ticks,
            List<Twice> twice,
            Instant reached,
            long endOffset,
            boolean whole,
            MetadataImage image) {
        Optional<Found> last() {
            return ticks.isEmpty() ? inherited : Optional.of(ticks.getLast());
        }
    }

    private TickLog(
            ObjectStore store,
            String clusterId,
            ShardId shard,
            List<Long> starts,
            Map<Long, Instant> storedAt) {
        this.storedAt = storedAt;
        this.witness = new StoreWitness(store, shard.generation());
        this.store = store;
        this.clusterId = clusterId;
        this.shard = shard;
        this.starts = starts;
    }

    static TickLog of(ObjectStore store, String clusterId, int generation)
            throws ObjectStoreException {
        ShardId shard = metadataShard(store, generation);
        Map<Long, Instant> storedAt = new HashMap<>();
        for (ObjectInfo object : WholeObjects.list(store, BucketKeys.checkpointPrefix(shard))) {
            if (BucketKeys.parse(object.key()) instanceof ObjectName.Checkpoint name) {
                storedAt.put(name.index(), object.lastModified());
            }
        }
        TreeSet<Long> starts = new TreeSet<>(storedAt.keySet());
        if (generation == 1
                && (starts.isEmpty() || store.head(BucketKeys.journal(shard, 0)).isPresent())) {
            starts.add(0L);
        }
        return new TickLog(store, clusterId, shard, List.copyOf(starts), storedAt);
    }

    static ShardId metadataShard(ObjectStore store, int generation) throws ObjectStoreException {
        Optional<Cut> cut =
                generation == 1 ? Optional.empty() : ClusterFiles.cut(store, generation);
        return cut.map(Cut::shards).orElse(List.of()).stream()
                .map(Cut.ShardCut::to)
                .filter(ShardId::isMetadata)
                .findFirst()
                .orElse(new ShardId(generation, ShardId.METADATA_SHARD, 0));
    }

    /// The newest tick that was complete at a time.
    ///
    /// @return empty when all that is left of the log is later
    /// @throws RecoveryException the journals of that time are gone
    Optional<Found> before(Instant time) throws ObjectStoreException, RecoveryException {
        int at = newestStartBefore(time);
        return at < 0 ? Optional.empty() : before(time, stretch(at), at);
    }

    /// The tick that a time names to the millisecond; otherwise as [#before].
    Optional<Found> meantBy(Instant time) throws ObjectStoreException, RecoveryException {
        int at = newestStartBefore(time);
        if (at < 0) {
            return Optional.empty();
        }
        Stretch stretch = stretch(at);
        // A checkpoint's time may be left from a clock that was ahead. Its journals tell.
        while (stretch.whole() && at + 1 < starts.size() && !stretch.reached().isAfter(time)) {
            Stretch next = stretch(at + 1);
            if (next.twice().isEmpty()) {
                break;
            }
            stretch = next;
            at++;
        }
        Optional<Found> named = named(time, stretch, at);
        return named.isPresent() ? named : before(time, stretch, at);
    }

    private Optional<Found> before(Instant time, Stretch stretch, int at)
            throws ObjectStoreException, RecoveryException {
        if (!stretch.whole() && !stretch.reached().isAfter(time)) {
            throw new RecoveryException(
                    new Failure(
                            "the metadata's journals of that time are missing or damaged",
                            "prefix="
                                    + BucketKeys.journalPrefix(shard)
                                    + ", readableUntil="
                                    + stretch.reached(),
                            "`varve recover list` shows what can be restored"));
        }
        for (Twice times : stretch.twice()) {
            if (!time.isBefore(times.from()) && !time.isAfter(times.until())) {
                throw new RecoveryException(
                        new Failure(
                                "the controller's clock was set back, so this time names two moments",
                                "time="
                                        + time
                                        + ", from="
                                        + times.from()
                                        + ", until="
                                        + times.until(),
                                "give a time outside of these, a restore point, or none for the newest state"));
            }
        }
        Optional<Found> own =
                stretch.ticks().stream()
                        .filter(found -> !found.completeAt().isAfter(time))
                        .reduce((_, later) -> later);
        return own.isPresent() ? own : inherited(stretch, at);
    }

    /// The newest tick that has no metadata from an offset on.
    ///
    /// @return empty when the log does not reach the offset, or the tick left the window before
    ///   `windowFrom`
    Optional<Found> beforeOffset(long offset, Instant windowFrom) throws ObjectStoreException {
        int at = newestStart(checkpoint -> endOffsetOf(checkpoint) <= offset);
        if (at < 0) {
            return Optional.empty();
        }
        Stretch stretch = stretch(at);
        Instant replacedAt =
                stretch.ticks().stream()
                        .filter(found -> found.endOffset() > offset)
                        .map(Found::completeAt)
                        .findFirst()
                        .orElse(at + 1 < starts.size() ? timeOf(checkpoint(at + 1)) : Instant.MAX);
        if (stretch.endOffset() < offset || replacedAt.isBefore(windowFrom)) {
            return Optional.empty();
        }
        Optional<Found> own =
                stretch.ticks().stream()
                        .filter(found -> found.endOffset() <= offset)
                        .reduce((_, later) -> later);
        return own.isPresent() ? own : inherited(stretch, at);
    }

    private static long endOffsetOf(Optional<ShardCheckpoint> checkpoint) {
        return checkpoint.stream()
                .flatMap(found -> found.partitions().stream())
                .mapToLong(PartitionState::highWatermark)
                .max()
                .orElse(0);
    }

    private Optional<Found> inherited(Stretch stretch, int at) throws ObjectStoreException {
        if (stretch.inherited().isEmpty() || at == 0) {
            return stretch.inherited();
        }
        // The checkpoint may have changes that came after its tick; the tick's own journal has
        // none.
        Tick inherited = stretch.inherited().get().tick();
        return stretch(at - 1).ticks().stream()
                .filter(found -> found.tick().equals(inherited))
                .findFirst()
                .or(stretch::inherited);
    }

    /// So the time that an answer gave for a cut leads to that cut again, unless the metadata
    /// changed before the cut was complete. Its record may lie behind the next checkpoint.
    private Optional<Found> named(Instant time, Stretch stretch, int at)
            throws ObjectStoreException {
        List<Found> ticks = new ArrayList<>(stretch.ticks());
        if (at + 1 < starts.size()
                && ticks.stream().allMatch(found -> found.tick().timeMs() < time.toEpochMilli())) {
            ticks.addAll(stretch(at + 1).ticks());
        }
        return ticks.stream()
                .filter(found -> Instant.ofEpochMilli(found.tick().timeMs()).equals(time))
                .filter(found -> !found.changedAt().isAfter(time))
                .reduce((_, later) -> later);
    }

    /// Whether [#before] finds a tick.
    boolean tellsOf(Instant time) throws ObjectStoreException {
        try {
            return before(time).isPresent();
        } catch (RecoveryException _) {
            return false;
        }
    }

    /// Whether the log's first objects are left.
    boolean hasItsStart() {
        return starts.contains(0L);
    }

    /// The first tick from a time on whose journals are left.
    Optional<Found> from(Instant time) throws ObjectStoreException {
        return from(time, _ -> true);
    }

    /// The same among those that pass a test.
    Optional<Found> from(Instant time, Predicate<Found> wanted) throws ObjectStoreException {
        for (int at = Math.max(0, newestStartBefore(time)); at < starts.size(); at++) {
            Stretch stretch = stretch(at);
            Optional<Found> first =
                    Stream.concat(stretch.inherited().stream(), stretch.ticks().stream())
                            .filter(found -> stretch.whole() && !found.completeAt().isBefore(time))
                            .filter(wanted)
                            .findFirst();
            if (first.isPresent()) {
                return first;
            }
        }
        return Optional.empty();
    }

    /// The end of the log; empty when nothing of it is left.
    Optional<Stretch> newest() throws ObjectStoreException {
        if (newest == null && !starts.isEmpty()) {
            newest = stretch(starts.size() - 1);
        }
        return Optional.ofNullable(newest);
    }

    /// @return a position in `starts`, or -1
    private int newestStartBefore(Instant time) throws ObjectStoreException {
        return newestStart(checkpoint -> !timeOf(checkpoint).isAfter(time));
    }

    private interface CheckpointTest {
        boolean passes(Optional<ShardCheckpoint> checkpoint) throws ObjectStoreException;
    }

    private int newestStart(CheckpointTest early) throws ObjectStoreException {
        int low = -1;
        int high = starts.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) / 2;
            if (!early.passes(checkpoint(middle))) {
                high = middle - 1;
            } else {
                low = middle;
            }
        }
        return low;
    }

    /// In place of one that is damaged or was deleted just now, the one before it counts.
    private Optional<ShardCheckpoint> checkpoint(int at) throws ObjectStoreException {
        for (long index : starts.subList(0, at + 1).reversed()) {
            try {
                return Optional.of(CheckpointStore.read(store, shard, index));
            } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
                // the journals behind an older one give the same
            }
        }
        return Optional.empty();
    }

    /// The time of frames never goes back, so it may be ahead long after the clock was.
    private Instant timeOf(Optional<ShardCheckpoint> checkpoint) throws ObjectStoreException {
        if (checkpoint.isEmpty()) {
            return Instant.EPOCH;
        }
        Instant time =
                completeAt(
                        MetadataFold.from(checkpoint.get().metadata()).image(),
                        checkpoint.get().lastFrameTimeMs());
        return witness.corrected(time, storedAt.getOrDefault(checkpoint.get().endIndex(), time));
    }

    private static Instant completeAt(MetadataImage image, long changedAtMs) {
        return Instant.ofEpochMilli(
                Math.max(
                        changedAtMs,
                        Tick.of(image.configs())
                                .map(tick -> tick.timeMs() + tick.tookMs())
                                .orElse(0L)));
    }

    private Stretch stretch(int at) throws ObjectStoreException {
        Optional<ShardCheckpoint> checkpoint = checkpoint(at);
        MetadataFold fold =
                checkpoint
                        .map(found -> MetadataFold.from(found.metadata()))
                        .orElseGet(MetadataFold::empty);
        long index = checkpoint.map(ShardCheckpoint::endIndex).orElse(0L);
        long until = at + 1 < starts.size() ? starts.get(at + 1) : Long.MAX_VALUE;
        Instant reached = timeOf(checkpoint);
        long endOffset = endOffsetOf(checkpoint);
        Optional<Found> inherited = found(fold.image(), index, reached, reached, endOffset);
        Optional<Tick> known = inherited.map(Found::tick);
        Instant stored = storedAt.getOrDefault(index, Instant.EPOCH);
        List<Twice> twice = new ArrayList<>();
        List<Found> ticks = new ArrayList<>();
        var cursor =
                JournalCursor.over(
                        store, shard, clusterId, index, until, ParallelReads.ALL_CONNECTIONS);
        for (var step = cursor.next(); step != null; step = cursor.next()) {
            if (!(step instanceof JournalCursor.Whole read) || read.facts().firstIndex() != index) {
                return new Stretch(
                        inherited, ticks, twice, reached, endOffset, false, fold.image());
            }
            for (ByteBuffer batches : read.contents().metadata().values()) {
                var _ = fold.replay(batches);
            }
            index = read.facts().endIndex();
            long records = 0;
            for (PackSection section : read.contents().index().sections()) {
                records += section.recordCount();
                endOffset = Math.max(endOffset, section.endOffset());
            }
            Instant journalStored = read.object().lastModified();
            Instant changedAt =
                    records == 1
                            ? reached
                            : Instant.ofEpochMilli(
                                    fold.image().provenance().lastContainedLogTimeMs());
            Instant own =
                    witness.corrected(
                            completeAt(
                                    fold.image(),
                                    fold.image().provenance().lastContainedLogTimeMs()),
                            journalStored);
            if (own.isAfter(reached)) {
                reached = own;
            } else if (!StoreWitness.agree(own, reached)
                    && StoreWitness.agree(reached, stored)
                    && !journalStored.isBefore(stored)) {
                // The store agreed with the clock until it was set back, and has gone on.
                reached = Collections.max(List.of(reached, journalStored));
            } else if (records > 0 && !StoreWitness.agree(own, reached)) {
                // The clock was set back, and the store cannot say which time was right.
                twice.add(new Twice(own, reached));
                reached = own;
            }
            stored = journalStored;
            Optional<Found> found = found(fold.image(), index, reached, changedAt, endOffset);
            if (!found.map(Found::tick).equals(known)) {
                found.ifPresent(ticks::add);
                known = found.map(Found::tick);
            }
        }
        return new Stretch(
                inherited,
                ticks,
                twice,
                reached,
                endOffset,
                until == Long.MAX_VALUE || index == until,
                fold.image());
    }

    private Optional<Found> found(
            MetadataImage image,
            long endIndex,
            Instant completeAt,
            Instant changedAt,
            long endOffset) {
        return Tick.of(image.configs())
                .map(tick ->
                        new Found(
                                new Moment.Exact(shard.generation(), endIndex),
                                tick,
                                completeAt,
                                changedAt,
                                endOffset));
    }
}
