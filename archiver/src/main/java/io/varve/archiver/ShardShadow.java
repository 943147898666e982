// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.manifest.history.Break;
import io.varve.manifest.history.ShardWalk;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.state.AbortedTxn;
import io.varve.manifest.state.PartitionLedger;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// The shard's state at the end of the newest journal. It is built from the journals' indexes, so
/// the leader that wrote them, the next leader and a restore get the same state. It also knows
/// which journals are in the bucket, and which objects are doomed.
///
/// The shard's applied state is ahead of it. Only the archived ends of partitions come from there
/// ([#takeArchived]), because journals do not contain them.
///
/// Thread-safe: one lock, never held across I/O.
final class ShardShadow {
    private final String clusterId;
    private final ShardId shard;
    private final MetadataShadow metadata;
    private final WaitingSegments waiting;
    private final ReentrantLock lock = new ReentrantLock();

    // all guarded by the lock
    private final ShardWalk walk;
    private final List<JournalCover> journals = new ArrayList<>();
    private final Map<String, DoomedObject> doomed = new TreeMap<>();
    private int journalsTaken;
    private long journalBytesTaken;
    private long directBytesTaken;
    private long lastFrameTimeMs;

    /// Where the newest journal ends.
    record Position(long endIndex, long lastTerm) {}

    /// A shard without any checkpoint: nothing happened yet.
    ShardShadow(String clusterId, ShardId shard) {
        this(clusterId, shard, new ShardWalk());
    }

    private ShardShadow(String clusterId, ShardId shard, ShardWalk walk) {
        this.clusterId = clusterId;
        this.shard = shard;
        this.metadata = MetadataShadow.of(shard.isMetadata());
        this.waiting = new WaitingSegments(shard.generation());
        this.walk = walk;
    }

    WaitingSegments waiting() {
        return waiting;
    }

    /// The shard as a checkpoint that was read back whole knows it.
    static ShardShadow from(ShardCheckpoint checkpoint) {
        ShardShadow shadow =
                new ShardShadow(
                        checkpoint.clusterId(), checkpoint.shard(), ShardWalk.from(checkpoint));
        checkpoint.journals().forEach(ref -> shadow.journals.add(JournalCover.named(ref)));
        checkpoint.doomed().forEach(object -> shadow.doomed.put(object.key(), object));
        shadow.metadata.restore(checkpoint.metadata());
        shadow.lastFrameTimeMs = checkpoint.lastFrameTimeMs();
        return shadow;
    }

    Position position() {
        return locked(() -> new Position(walk.endIndex(), walk.lastTerm()));
    }

    /// A copy of a partition's ledger to fold further; empty when the partition is not open at the
    /// newest journal's end.
    Optional<PartitionLedger> fork(PartitionId partition) {
        return locked(() ->
                Optional.ofNullable(walk.partitions().get(partition))
                        .map(PartitionLedger::snapshot)
                        .map(PartitionLedger::from));
    }

    boolean isClosed(PartitionId partition) {
        return locked(() -> walk.closed().containsKey(partition));
    }

    /// Takes in a journal that is in the bucket: the next one.
    ///
    /// @param batches the bytes of a section; asked for in the metadata shard only
    /// @param frameTimeMs the leader's time of the last frame, or 0 when only the index is known
    /// @throws CorruptObjectException the journal does not follow on what is known: it is left out
    void accept(
            PackIndex index,
            JournalRef ref,
            Function<PackSection, ByteBuffer> batches,
            long frameTimeMs,
            boolean verified) {
        lock.lock();
        try {
            Break wrong = walk.breakBefore(index).orElse(null);
            if (wrong != null) {
                throw new CorruptObjectException(
                        "journal does not follow: key=" + ref.key() + ", " + wrong.text());
            }
            walk.take(index, index.facts().createdAtMs());
            if (shard.isMetadata()) {
                index.sections().stream()
                        .filter(PackSection::hasRecords)
                        .forEach(section -> metadata.replay(batches.apply(section)));
            }
            journals.add(sharing(JournalCover.of(ref, index, verified)));
            journalsTaken++;
            journalBytesTaken += ref.bytes();
            directBytesTaken +=
                    index.sections().stream()
                            .filter(PackSection::isDirect)
                            .mapToLong(PackSection::length)
                            .sum();
            noteDirect(index);
            lastFrameTimeMs = Math.max(lastFrameTimeMs, frameTimeMs);
        } finally {
            lock.unlock();
        }
    }

    /// Under the lock.
    private void noteDirect(PackIndex journal) {
        for (PackSection section : journal.sections()) {
            PartitionLedger ledger = walk.partitions().get(section.partition());
            if (ledger != null && section.isDirect()) {
                waiting.see(section);
            }
        }
    }

    /// Partition ids of open partitions exist once, not once per journal.
    private JournalCover sharing(JournalCover cover) {
        if (cover.ends() == null) {
            return cover;
        }
        List<JournalCover.End> ends =
                cover.ends().stream()
                        .map(end -> {
                            PartitionLedger ledger = walk.partitions().get(end.partition());
                            return ledger == null
                                    ? end
                                    : new JournalCover.End(ledger.id(), end.endOffset());
                        })
                        .toList();
        return new JournalCover(cover.ref(), ends, cover.verified(), cover.lost());
    }

    /// Ends of all partitions that are open at the newest journal's end.
    Map<PartitionId, Long> journaledEnds() {
        return locked(() -> {
            Map<PartitionId, Long> ends = HashMap.newHashMap(walk.partitions().size());
            walk.partitions().forEach((id, ledger) -> ends.put(id, ledger.highWatermark()));
            return ends;
        });
    }

    OptionalLong journaledEnd(PartitionId partition) {
        return locked(() -> {
            PartitionLedger ledger = walk.partitions().get(partition);
            return ledger == null ? OptionalLong.empty() : OptionalLong.of(ledger.highWatermark());
        });
    }

    /// End of what is journaled and belongs to no open transaction.
    OptionalLong journaledStableEnd(PartitionId partition) {
        return locked(() -> {
            PartitionLedger ledger = walk.partitions().get(partition);
            return ledger == null
                    ? OptionalLong.empty()
                    : OptionalLong.of(ledger.lastStableOffset());
        });
    }

    /// Aborted transactions that touch a journaled range above the partition's archived end.
    List<AbortedTxn> abortedIn(PartitionId partition, long baseOffset, long endOffset) {
        return locked(() -> {
            PartitionLedger ledger = walk.partitions().get(partition);
            return ledger == null ? List.of() : ledger.abortedIn(baseOffset, endOffset);
        });
    }

    Optional<String> topicRecord(PartitionId partition) {
        return locked(() ->
                Optional.ofNullable(walk.partitions().get(partition))
                        .map(PartitionLedger::topicRecord));
    }

    /// Takes over how far partitions are archived. Deleted records count as archived. So when the
    /// log start has moved and no journal says so yet, only an archived end above the log start
    /// means that segments hold the records.
    void takeArchived(Collection<HotPartition> applied) {
        lock.lock();
        try {
            for (HotPartition hot : applied) {
                PartitionLedger ledger = walk.partitions().get(hot.id());
                if (ledger == null) {
                    continue;
                }
                boolean real =
                        hot.archivedEnd() > hot.logStart() || ledger.logStart() >= hot.logStart();
                if (real && hot.archivedEnd() <= ledger.highWatermark()) {
                    ledger.archived(hot.archivedEnd(), hot.manifest());
                    ledger.forgetAbortedBelow(hot.archivedEnd());
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /// The first journal that holds records of a partition at or above an offset, among those whose
    /// sections are known.
    Optional<JournalCover> journalOf(PartitionId partition, long offset) {
        return locked(() ->
                journals.stream()
                        .filter(cover -> !cover.lost() && cover.endOf(partition).orElse(0) > offset)
                        .findFirst());
    }

    /// Journals whose sections are not known here, oldest first.
    List<JournalRef> unknownJournals() {
        return locked(() ->
                journals.stream()
                        .filter(cover -> cover.ends() == null)
                        .map(JournalCover::ref)
                        .toList());
    }

    /// What the index of a journal says that a checkpoint named.
    void learn(JournalRef ref, PackIndex index) {
        replaceJournal(
                ref,
                cover -> {
                    noteDirect(index);
                    return sharing(cover.withIndex(index));
                });
    }

    /// A journal that a checkpoint named cannot be read. It may have held any record that is
    /// journaled, so checkpoints go on naming it until all of those are in segments.
    void lose(JournalRef ref) {
        replaceJournal(
                ref,
                _ -> {
                    List<JournalCover.End> ends = new ArrayList<>();
                    walk.partitions()
                            .forEach((id, ledger) ->
                                    ends.add(new JournalCover.End(id, ledger.highWatermark())));
                    walk.closed().keySet().forEach(id -> ends.add(new JournalCover.End(id, 0)));
                    return new JournalCover(ref, List.copyOf(ends), true, true);
                });
    }

    /// Lost journals are looked for again: somebody may have put them back.
    void forgetLosses() {
        replaceJournals(cover -> cover.lost() ? JournalCover.named(cover.ref()) : cover);
    }

    /// The oldest journal that was not read back.
    Optional<JournalRef> unverifiedJournal() {
        return locked(() ->
                journals.stream()
                        .filter(cover -> !cover.verified())
                        .map(JournalCover::ref)
                        .findFirst());
    }

    /// How many journals were taken in since the shadow was opened.
    int journalsTaken() {
        return locked(() -> journalsTaken);
    }

    /// The size of those journals.
    long journalBytesTaken() {
        return locked(() -> journalBytesTaken);
    }

    /// Record bytes in the direct segments of those journals.
    long directBytesTaken() {
        return locked(() -> directBytesTaken);
    }

    /// How many journals and doomed objects a checkpoint would name now.
    int namedObjects() {
        return locked(() -> journals.size() + doomed.size());
    }

    /// Where each partition's records end in the journals that come before the newest `kept`.
    Map<PartitionId, Long> endsBeforeNewest(int kept) {
        return locked(() -> {
            Map<PartitionId, Long> ends = new HashMap<>();
            for (JournalCover cover : journals.subList(0, Math.max(0, journals.size() - kept))) {
                if (cover.ends() != null) {
                    cover.ends().forEach(end -> ends.put(end.partition(), end.endOffset()));
                }
            }
            return ends;
        });
    }

    /// What no longer is needed.
    List<DoomedObject> doomed() {
        return locked(() -> List.copyOf(doomed.values()));
    }

    /// What another leader's checkpoint doomed.
    void takeDoomed(Collection<DoomedObject> objects) {
        lock.lock();
        try {
            objects.forEach(this::doom);
            Set<String> keys = Set.copyOf(doomed.keySet());
            journals.removeIf(cover -> keys.contains(cover.ref().key()));
        } finally {
            lock.unlock();
        }
    }

    void verified(JournalRef ref) {
        replaceJournal(ref, JournalCover::asVerified);
    }

    private void replaceJournal(JournalRef ref, UnaryOperator<JournalCover> change) {
        replaceJournals(cover -> cover.ref().equals(ref) ? change.apply(cover) : cover);
    }

    private void replaceJournals(UnaryOperator<JournalCover> change) {
        lock.lock();
        try {
            journals.replaceAll(change);
        } finally {
            lock.unlock();
        }
    }

    /// Dooms what the next checkpoint no longer needs, and takes the snapshot for it.
    ///
    /// @param doom decides
    /// @param producerExpiryMs see [ArchiveSettings.Checkpoints]
    ShardCheckpoint checkpoint(JournalDoom doom, long producerExpiryMs) {
        lock.lock();
        try {
            walk.partitions()
                    .values()
                    .forEach(ledger -> ledger.expireProducers(lastFrameTimeMs, producerExpiryMs));
            Set<String> going = doom.keys(shard, journals, walk.partitions(), walk.closed());
            for (JournalCover cover : journals) {
                if (going.contains(cover.ref().key())) {
                    doom(
                            doom.object(
                                    cover.ref().key(),
                                    cover.ref().bytes(),
                                    "journal below archived ends"));
                }
            }
            journals.removeIf(cover -> going.contains(cover.ref().key()));
            doom.checkpoints().forEach(this::doom);
            walk.closed().values().removeIf(gone -> doom.forgets(gone) && isInNoJournal(gone.id()));
            return new ShardCheckpoint(
                    clusterId,
                    shard,
                    walk.endIndex(),
                    walk.lastTerm(),
                    lastFrameTimeMs,
                    walk.partitions().values().stream().map(PartitionLedger::snapshot).toList(),
                    List.copyOf(walk.closed().values()),
                    journals.stream().map(JournalCover::ref).toList(),
                    List.copyOf(doomed.values()),
                    metadata.records());
        } finally {
            lock.unlock();
        }
    }

    /// A journal with records of a partition that nobody knows would stay for ever.
    private boolean isInNoJournal(PartitionId partition) {
        return journals.stream()
                .allMatch(cover -> cover.ends() != null && cover.endOf(partition).isEmpty());
    }

    private void doom(DoomedObject object) {
        doomed.putIfAbsent(object.key(), object);
    }

    /// Delays the deletion of doomed objects.
    ///
    /// @param drafted rows of a checkpoint that nobody has seen yet
    /// @return these rows, the `late` ones with the new time
    List<DoomedObject> postpone(List<DoomedObject> drafted, Set<String> late, long deleteAfterMs) {
        lock.lock();
        try {
            List<DoomedObject> rows = new ArrayList<>();
            for (DoomedObject object : drafted) {
                DoomedObject row =
                        late.contains(object.key())
                                ? new DoomedObject(
                                        object.key(),
                                        object.bytes(),
                                        object.reason(),
                                        deleteAfterMs)
                                : object;
                doomed.replace(object.key(), row);
                rows.add(row);
            }
            return rows;
        } finally {
            lock.unlock();
        }
    }

    /// Objects that are gone: the next checkpoint does not name them any more.
    void gone(Collection<String> keys) {
        lock.lock();
        try {
            keys.forEach(doomed::remove);
        } finally {
            lock.unlock();
        }
    }

    /// Bytes of journals that are in the bucket, the doomed ones included, of direct segments that
    /// wait, and of doomed checkpoints.
    long storedBytes() {
        return locked(() ->
                journals.stream().mapToLong(cover -> cover.ref().bytes()).sum()
                        + doomed.values().stream().mapToLong(DoomedObject::bytes).sum())
                + waiting.bytes();
    }

    List<ClosedPartition> closedPartitions() {
        return locked(() -> List.copyOf(walk.closed().values()));
    }

    /// Journals that are in the bucket and not doomed, oldest first.
    List<JournalRef> journals() {
        return locked(() -> journals.stream().map(JournalCover::ref).toList());
    }

    private <T> T locked(java.util.function.Supplier<T> read) {
        lock.lock();
        try {
            return read.get();
        } finally {
            lock.unlock();
        }
    }
}
