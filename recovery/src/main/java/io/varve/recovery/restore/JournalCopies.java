// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.whole.PutOnce;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/// Copies the sections that [NeededJournals] names into roll-ups of the new shard. Stateless.
final class JournalCopies {
    /// Each is in memory whole.
    private static final int COPIES_AT_ONCE = 2;

    private JournalCopies() {}

    /// Writes the copies. The same plan gives the same bytes.
    ///
    /// @param named the journals of the shard, with the roll-ups of [Placeholders] among them
    /// @return the same with the copies in place of their originals; empty when an earlier attempt
    ///   left others under their names: the shard needs another incarnation
    static Optional<List<JournalRef>> put(
            Map<String, List<PackSection>> copied,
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
                        COPIES_AT_ONCE,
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

    private static Optional<JournalRef> copy(
            Map<String, List<PackSection>> copied,
            ObjectStore store,
            String clusterId,
            ShardId shard,
            long index,
            String original,
            long timeMs)
            throws ObjectStoreException {
        List<PackSection> sections = copied.getOrDefault(original, List.of());
        List<ByteBuffer> batches =
                ParallelReads.map(
                        sections, section -> PackReader.readSection(store, original, section));
        byte[] pack;
        try (PackWriter writer = PackWriter.inMemory()) {
            for (int i = 0; i < sections.size(); i++) {
                PackSection section = sections.get(i);
                writer.section(
                                section.partition(),
                                section.topicName(),
                                section.baseOffset(),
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
