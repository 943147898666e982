// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import io.varve.manifest.PartitionId;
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
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The journals that a restored shard begins with. Immutable.
///
/// Most are named as they are. Two kinds are copied into roll-ups of the new shard instead, with
/// only the sections that are needed: a journal with records after a restored end, whose offsets
/// the new generation gives out again, and a spare one, which is doomed or belongs to another
/// shard.
///
/// @param refs all of them in order, also those that are to be copied
/// @param copied by key: the sections to keep
public record FirstJournals(List<JournalRef> refs, Map<String, List<PackSection>> copied) {
    /// Each is in memory whole.
    private static final int COPIES_AT_ONCE = 2;

    public FirstJournals {
        refs = List.copyOf(refs);
        copied = Map.copyOf(copied);
    }

    /// @param shard null when the bucket has nothing of it
    /// @param partitions that it is to carry
    static FirstJournals of(
            @Nullable ShardHistory shard,
            List<PartitionPlan> partitions,
            Comparator<String> order) {
        if (shard == null) {
            return new FirstJournals(List.of(), Map.of());
        }
        Map<String, List<PackSection>> needed = new HashMap<>();
        Map<PartitionId, Long> ends = new HashMap<>();
        for (PartitionPlan partition : partitions) {
            ends.put(partition.id(), partition.endOffset());
            partition
                    .journalParts()
                    .forEach(part ->
                            needed.computeIfAbsent(part.key(), _ -> new ArrayList<>())
                                    .add(part.section()));
        }
        List<JournalRef> refs = new ArrayList<>();
        Map<String, List<PackSection>> copied = new HashMap<>();
        for (Journal journal : shard.journals()) {
            String key = journal.ref().key();
            List<PackSection> kept =
                    Objects.requireNonNullElseGet(needed.remove(key), ArrayList::new);
            if (!reachesBeyond(shard, journal, ends)) {
                refs.add(journal.ref());
                continue;
            }
            // A deleted topic can be brought back from its journals.
            journal.index().sections().stream()
                    .filter(section ->
                            section.hasRecords()
                                    && !shard.ledgers().containsKey(section.partition()))
                    .forEach(kept::add);
            if (!kept.isEmpty()) {
                refs.add(journal.ref());
                copied.put(key, kept);
            }
        }
        needed.keySet().forEach(spare -> refs.add(new JournalRef(spare, 0, 0, 0)));
        copied.putAll(needed);
        refs.sort(Comparator.comparing(JournalRef::key, order));
        return new FirstJournals(refs, copied);
    }

    /// Also when the partition is restored in another shard: it may end earlier there.
    private static boolean reachesBeyond(
            ShardHistory shard, Journal journal, Map<PartitionId, Long> ends) {
        AfterTick after = shard.afterTick();
        return after != null
                && after.has(journal.ref().key())
                && journal.index().sections().stream()
                        .anyMatch(section ->
                                section.hasRecords()
                                        && shard.ledgers().containsKey(section.partition())
                                        && section.endOffset()
                                                > ends.getOrDefault(section.partition(), 0L));
    }

    /// Writes the copies. The same plan gives the same bytes.
    ///
    /// @param named [#refs], with the roll-ups of [Placeholders] among them
    /// @return the same with the copies in place of their originals; empty when an earlier attempt
    ///   left others under their names: the shard needs another incarnation
    Optional<List<JournalRef>> put(
            ObjectStore store, String clusterId, ShardId shard, List<JournalRef> named, long timeMs)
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

    private Optional<JournalRef> copy(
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
