// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.ShardId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.whole.PutOnce;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.content.JournalPart;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Copies the sections that [NeededJournals] names into roll-ups of the new shard. A direct segment
/// is not copied: the roll-up names it as the journal did. Stateless.
final class JournalCopies {
    /// Each is in memory whole, so only small ones are made more than two at a time.
    private static final int AT_ONCE_MIN = 2;

    private static final int AT_ONCE_MAX = 16;
    private static final long BYTES_AT_ONCE = 32 << 20;

    /// What is read in vain around a section that comes from a segment, at most.
    private static final long SPARE_BYTES = 128 << 10;

    private JournalCopies() {}

    /// Writes the copies. The same plan gives the same bytes.
    ///
    /// @param named the journals of the shard, with the roll-ups of [Placeholders] among them
    /// @return the same with the copies in place of their originals; empty when an earlier attempt
    ///   left others under their names: the shard needs another incarnation
    static Optional<List<JournalRef>> put(
            Map<String, List<JournalPart>> copied,
            ObjectStore store,
            String clusterId,
            ShardId shard,
            List<JournalRef> named,
            long timeMs)
            throws ObjectStoreException {
        List<JournalRef> all = new ArrayList<>(named);
        List<Integer> places =
                IntStream.range(0, named.size())
                        .filter(at -> copied.containsKey(named.get(at).key()))
                        .boxed()
                        .toList();
        List<Optional<JournalRef>> copies =
                ParallelReads.map(
                        atOnce(copied.values()),
                        places,
                        // Placeholders have the indexes up to the number of journals.
                        at ->
                                copy(
                                        copied,
                                        store,
                                        clusterId,
                                        shard,
                                        named.size() + 1L + at,
                                        named.get(at).key(),
                                        timeMs));
        if (copies.stream().anyMatch(Optional::isEmpty)) {
            return Optional.empty();
        }
        for (int i = 0; i < places.size(); i++) {
            all.set(places.get(i), copies.get(i).orElseThrow());
        }
        return Optional.of(all);
    }

    private static int atOnce(Collection<List<JournalPart>> copies) {
        long bytesMax =
                copies.stream()
                        .mapToLong(parts ->
                                parts.stream()
                                                .filter(part -> !part.isDirect())
                                                .mapToLong(part -> part.section().length())
                                                .sum()
                                        + SPARE_BYTES
                                                * Math.min(parts.size(), ParallelReads.AT_ONCE_MAX))
                        .reduce(1, Math::max);
        return Math.clamp(BYTES_AT_ONCE / bytesMax, AT_ONCE_MIN, AT_ONCE_MAX);
    }

    private static Optional<JournalRef> copy(
            Map<String, List<JournalPart>> copied,
            ObjectStore store,
            String clusterId,
            ShardId shard,
            long index,
            String original,
            long timeMs)
            throws ObjectStoreException {
        List<JournalPart> all = copied.getOrDefault(original, List.of());
        List<JournalPart> parts = all.stream().filter(part -> !part.isDirect()).toList();
        List<ByteBuffer> batches = ParallelReads.map(parts, part -> part.batches(store));
        byte[] pack;
        try (PackWriter writer = PackWriter.inMemory()) {
            all.stream().filter(JournalPart::isDirect).forEach(part -> writer.name(part.section()));
            for (int i = 0; i < parts.size(); i++) {
                PackSection section = parts.get(i).section();
                writer.section(
                                section.partition(),
                                section.topicName(),
                                BatchHeader.at(batches.get(i), batches.get(i).position())
                                        .baseOffset(),
                                section.aborted())
                        .append(batches.get(i), timeMs);
            }
            pack = EndMarkers.finish(writer, clusterId, shard, index, timeMs);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // nothing here does I/O
        }
        String key = BucketKeys.rollUp(shard, index, index);
        return WholeObjects.putOnce(store, key, pack) instanceof PutOnce.Ours<?>
                ? Optional.of(new JournalRef(key, index, index, pack.length))
                : Optional.empty();
    }
}
