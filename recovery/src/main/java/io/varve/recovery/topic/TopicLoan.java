// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.hold.TopicHold;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.pack.SectionBuilder;
import io.varve.manifest.partition.ManifestChange;
import io.varve.manifest.partition.ManifestRank;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.EpochStart;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.snapshot.Lineage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;

/// Makes topics under new ids whose manifests borrow the objects of other topics of the same bucket
/// (decision 0052). No record is read or written: one hold for each topic, one manifest for each
/// partition, and a small segment where markers or a gap follow the restored end.
///
/// The holds come first, and the borrowed objects are looked for last. Until the cluster opens the
/// topics nothing names what was written, and [TopicHolds] removes it in the end. Owner: the
/// caller's thread.
public final class TopicLoan {
    private final ObjectStore store;
    private final String writer;
    private final InstantSource clock;
    private final RandomGenerator random;

    /// @param writer who writes, for people
    /// @param random names the objects; thread-safe
    public TopicLoan(
            ObjectStore store, String writer, InstantSource clock, RandomGenerator random) {
        this.store = store;
        this.writer = writer;
        this.clock = clock;
        this.random = random;
    }

    private record Lent(TopicTarget topic, PartitionEnding ending, SegmentRun rows) {
        PartitionId id() {
            return topic.partition(ending.plan());
        }

        Borrower borrower() {
            return new Borrower(topic.name(), id(), rows);
        }
    }

    /// All partitions of all topics side by side.
    ///
    /// @return in the order of `topics`
    /// @throws RecoveryException something of a source is lost or damaged, or the cluster is being
    ///   restored itself
    public List<RestoredTopic> run(Map<TopicTarget, TopicSource> topics)
            throws ObjectStoreException, RecoveryException {
        List<Map.Entry<TopicTarget, PartitionEnding>> endings = new ArrayList<>();
        for (Map.Entry<TopicTarget, TopicSource> topic : topics.entrySet()) {
            PartitionEnding.of(topic.getValue(), topic.getKey())
                    .forEach(ending -> endings.add(Map.entry(topic.getKey(), ending)));
        }
        Lineage lineage = TopicRestore.running(store);
        try {
            long nowMs = clock.millis();
            List<Lent> all =
                    each(
                            endings,
                            one ->
                                    new Lent(
                                            one.getKey(),
                                            one.getValue(),
                                            BorrowedRows.of(store, one.getValue(), nowMs)));
            each(
                    all.stream().collect(Collectors.groupingBy(Lent::topic)).values(),
                    partitions -> hold(partitions, nowMs));
            Map<Uuid, List<RestoredTopic.Partition>> written =
                    each(all, lent -> write(lent, lineage)).stream()
                            .collect(Collectors.groupingBy(partition -> partition.id().topicId()));
            Borrower.requireObjects(store, all.stream().map(Lent::borrower).toList());
            if (clock.millis() - nowMs > TopicHolds.LOAN_LIMIT.toMillis()) {
                throw new RecoveryException(
                        "the bucket is too slow: the restore took more than "
                                + TopicHolds.LOAN_LIMIT.toMinutes()
                                + " minutes");
            }
            return topics.entrySet().stream()
                    .map(topic ->
                            RestoredTopic.of(
                                    topic.getValue(),
                                    topic.getKey(),
                                    lineage.source(),
                                    written.getOrDefault(topic.getKey().id(), List.of())))
                    .toList();
        } catch (ObjectStoreException.NotFound e) {
            throw TopicRestore.gone(e);
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    private TopicHold hold(List<Lent> partitions, long nowMs) throws ObjectStoreException {
        TopicTarget topic = partitions.getFirst().topic();
        Set<String> keys = new TreeSet<>();
        partitions.forEach(lent -> keys.addAll(lent.borrower().keys()));
        TopicHold hold = new TopicHold(topic.name(), topic.id(), 0, "", nowMs, List.copyOf(keys));
        if (!hold.put(store)) {
            throw new CorruptObjectException(
                    "somebody else writes under this topic id: id=" + topic.id());
        }
        return hold;
    }

    private static <A, B> List<B> each(Collection<A> partitions, ParallelReads.Read<A, B> work)
            throws ObjectStoreException {
        return ParallelReads.map(ParallelReads.ALL_CONNECTIONS, partitions, work);
    }

    private RestoredTopic.Partition write(Lent lent, Lineage lineage) throws ObjectStoreException {
        String name = lent.topic().name();
        PartitionEnding ending = lent.ending();
        long logStart = ending.plan().logStart();
        if (ending.endOffset() == logStart) {
            return ending.result(lent.id(), null, 0, 0);
        }
        List<SegmentEntry> entries = new ArrayList<>(lent.rows().entries());
        if (ending.endOffset() > ending.plan().endOffset()) {
            entries.add(putEnd(lent, name, lineage));
        }
        SegmentRun rows = new SegmentRun(logStart, ending.endOffset(), entries, lent.rows().gaps());
        ManifestChange first =
                ManifestChange.first(
                        name,
                        lent.id(),
                        new ManifestRank(lineage.source(), 0, 0),
                        rows,
                        epochs(ending),
                        random);
        if (!(ManifestStore.commit(store, first) instanceof ManifestStore.CommitResult.Committed)) {
            throw new CorruptObjectException(
                    "somebody else writes under this topic id: partition=" + lent.id());
        }
        long records =
                entries.stream()
                        .mapToLong(row ->
                                Math.min(
                                        row.recordCount(),
                                        row.endOffset() - Math.max(logStart, row.baseOffset())))
                        .sum();
        return ending.result(lent.id(), first.manifest(), records, rows.bytes());
    }

    /// Those that have records from the log start on.
    private static List<EpochStart> epochs(PartitionEnding ending) {
        List<EpochStart> epochs = new ArrayList<>();
        for (EpochStart epoch : ending.opening().opened().epochs()) {
            long start = Math.max(epoch.startOffset(), ending.plan().logStart());
            if (start < ending.endOffset()) {
                epochs.removeIf(earlier -> earlier.startOffset() >= start);
                epochs.add(new EpochStart(epoch.epoch(), start));
            }
        }
        return epochs;
    }

    private SegmentEntry putEnd(Lent lent, String name, Lineage lineage)
            throws ObjectStoreException {
        PartitionEnding ending = lent.ending();
        try (PackWriter pack = PackWriter.inMemory()) {
            SectionBuilder section =
                    pack.section(
                            lent.id(),
                            name,
                            ending.plan().endOffset(),
                            ending.opening().opened().aborted());
            for (ByteBuffer batch : ending.batches()) {
                section.append(batch);
            }
            PackWriter.Written written =
                    pack.finish(
                            PackFacts.segment(
                                    lineage.identity().clusterId(),
                                    new ShardId(lineage.source(), ShardId.METADATA_SHARD, 0),
                                    writer,
                                    clock.millis()));
            SegmentEntry entry =
                    SegmentEntry.of(written.index(), lineage.source(), 1, random.nextLong(), false);
            PartitionRewrite.put(store, entry.key(name, lent.id()), written);
            return entry;
        } catch (ObjectStoreException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(e); // the pack is in memory
        }
    }
}
