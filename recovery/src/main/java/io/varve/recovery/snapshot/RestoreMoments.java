// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.metadata.Tick;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.RecoveryException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// Finds what a restore is to bring back. Going back must lose nothing, so the end of each
/// generation can be restored like a tick, with the records after its last tick (decision 0079).
/// Writes nothing. Stateless.
public final class RestoreMoments {
    private RestoreMoments() {}

    /// What a command means by its options. A restore that no broker has opened is only a
    /// preparation: the newest state is still that of the cluster that last ran.
    ///
    /// @return [Moment.Newest] or a [Moment.Place]
    /// @throws RecoveryException the bucket does not have that moment
    public static Moment meantBy(ObjectStore store, Moment moment, long offsetGap)
            throws ObjectStoreException, RecoveryException {
        try {
            return switch (moment) {
                case Moment.Past past -> find(store, past);
                case Moment.Newest newest -> newest(store, newest, offsetGap);
            };
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    private static Moment newest(ObjectStore store, Moment.Newest newest, long offsetGap)
            throws ObjectStoreException, RecoveryException {
        Lineage lineage = Lineage.read(store);
        Cut cut = lineage.sourceCut().orElse(null);
        int used = cut == null ? lineage.source() : lineage.lastUsed(store);
        if (cut == null || used == lineage.source()) {
            return newest;
        }
        boolean plain =
                ClusterFiles.claim(store, cut.generation())
                        .map(claim ->
                                Moment.Place.of(claim).isEmpty()
                                        && !claim.reason().endsWith(Moment.End.IGNORING_TICKS))
                        .orElse(true);
        return plain && !newest.ignoreTicks() && hasGap(cut, offsetGap)
                ? newest
                : new Moment.End(used, newest.ignoreTicks());
    }

    /// Whether a restore has left the gap that is asked for. 0 asks for none in particular.
    public static boolean hasGap(Cut cut, long offsetGap) {
        return offsetGap == 0
                || cut.partitions().stream().anyMatch(row -> row.offsetGap() == offsetGap);
    }

    /// The tick of a moment, or the end of its generation.
    ///
    /// @return [Moment.Newest] for the end of the newest generation, else a [Moment.Place]
    public static Moment find(ObjectStore store, Moment.Past moment)
            throws ObjectStoreException, RecoveryException {
        if (moment instanceof Moment.Place) {
            return moment;
        }
        TickFinder finder = new TickFinder(store);
        Moment.Exact tick = finder.find(moment);
        Optional<Tick> last = moment instanceof Moment.At ? finder.ifLast(tick) : Optional.empty();
        if (last.isEmpty() || !(moment instanceof Moment.At(Instant time))) {
            return tick;
        }
        Lineage present = Lineage.read(store);
        boolean ended = present.source() != tick.generation();
        if (!endsBefore(store, present.backTo(store, tick), last.get(), time, ended)) {
            return tick;
        }
        return ended ? new Moment.End(tick.generation(), false) : Moment.NEWEST_TICK;
    }

    /// Whether the generation has records after its last tick, all of them written before the time.
    ///
    /// @param ended then each shard must still have its END. Without it, the window has begun to
    ///   drop its journals
    private static boolean endsBefore(
            ObjectStore store, Lineage lineage, Tick last, Instant time, boolean ended)
            throws ObjectStoreException {
        List<ShardHistory> shards = PresentEnds.shards(store, BucketSurvey.read(store, lineage));
        return shards.stream()
                        .anyMatch(shard ->
                                !shard.shard().isMetadata()
                                        && !shard.ledgers().isEmpty()
                                        && shard.endIndex() > last.endOf(shard.shard()).orElse(0))
                && shards.stream()
                        .allMatch(shard ->
                                (shard.closed() || !ended)
                                        && shard.completeUntil().filter(time::isBefore).isEmpty());
    }
}
