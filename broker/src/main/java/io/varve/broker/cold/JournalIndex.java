// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import io.varve.broker.state.PartitionView;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.objectstore.ObjectStoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Which journals of one shard (and roll-ups, also of older generations) hold which offsets. Knows
/// what the newest checkpoint names: what is newer is on local disk. The tails of named journals
/// are read when somebody first looks. Bounded by what checkpoints name: each one told drops the
/// rest.
///
/// Thread-safe.
public final class JournalIndex {
    private final ShardId shard;
    private final @Nullable ForeignShard foreign;
    private final PackIndexCache packs;
    private final Executor threads;
    private final Semaphore tails = new Semaphore(ColdLimits.TAILS_MAX);
    private final ConcurrentHashMap<String, CompletableFuture<Boolean>> reads =
            new ConcurrentHashMap<>();

    private final ReentrantLock lock = new ReentrantLock();

    /// Named, and its tail not read yet. Guarded by lock.
    private final Map<String, JournalRef> unread = new LinkedHashMap<>();

    /// Of those, the ones whose tail is gone or damaged, and how. Guarded by lock.
    private final Map<String, Exception> unreadable = new LinkedHashMap<>();

    /// Everything that is named, by key. Guarded by lock.
    private final Map<String, JournalRef> known = new LinkedHashMap<>();

    /// Guarded by lock.
    private final Map<PartitionId, JournalPieces> pieces = new HashMap<>();

    JournalIndex(
            ShardId shard, @Nullable ForeignShard foreign, PackIndexCache packs, Executor threads) {
        this.shard = shard;
        this.foreign = foreign;
        this.packs = packs;
        this.threads = threads;
    }

    /// Takes in what a checkpoint of the shard names. Journals that it does not name and that end
    /// at or below it are forgotten. Does not block.
    public void checkpointed(ShardCheckpoint checkpoint) {
        lock.lock();
        try {
            Set<String> named = new HashSet<>();
            for (JournalRef journal : checkpoint.journals()) {
                named.add(journal.key());
                if (known.putIfAbsent(journal.key(), journal) == null) {
                    unread.put(journal.key(), journal);
                }
            }
            List<String> dropped = new ArrayList<>();
            known.forEach((key, journal) -> {
                if (!named.contains(key)
                        && !(isOwn(key) && journal.endIndex() > checkpoint.endIndex())) {
                    dropped.add(key);
                }
            });
            dropped.forEach(known::remove);
            dropped.forEach(unread::remove);
            dropped.forEach(unreadable::remove);
            Map<PartitionId, Long> archived = new HashMap<>();
            checkpoint.partitions().forEach(p -> archived.put(p.id(), p.archivedEnd()));
            pieces.forEach((id, of) ->
                    of.retain(
                            archived.getOrDefault(id, 0L), pack -> known.containsKey(pack.key())));
            pieces.values().removeIf(JournalPieces::isEmpty);
        } finally {
            lock.unlock();
        }
    }

    /// Takes in a journal after the newest checkpoint, for a shard that is not on local disk.
    public void followed(JournalRef journal, PackIndex index) {
        lock.lock();
        try {
            if (known.putIfAbsent(journal.key(), journal) == null) {
                unread.put(journal.key(), journal);
            }
            add(journal, index);
        } finally {
            lock.unlock();
        }
    }

    private boolean isOwn(String key) {
        return switch (BucketKeys.parse(key)) {
            case ObjectName.Journal journal -> journal.shard().equals(shard);
            case ObjectName.RollUp rollUp -> rollUp.shard().equals(shard);
            default -> false;
        };
    }

    private static int generationOf(String key) {
        return switch (BucketKeys.parse(key)) {
            case ObjectName.Journal journal -> journal.shard().generation();
            case ObjectName.RollUp rollUp -> rollUp.shard().generation();
            default -> throw new IllegalArgumentException("not a journal: object=" + key);
        };
    }

    private void add(JournalRef journal, PackIndex index) {
        JournalPieces.Journal named =
                new JournalPieces.Journal(
                        PackRef.of(journal, foreign), generationOf(journal.key()));
        lock.lock();
        try {
            unreadable.remove(journal.key());
            if (unread.remove(journal.key()) == null) {
                return; // a checkpoint that does not name it came in between
            }
            for (PackSection section : index.sections()) {
                if (section.hasRecords()) {
                    pieces.computeIfAbsent(section.partition(), _ -> new JournalPieces())
                            .add(section.baseOffset(), section.endOffset(), named);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /// Whether every named journal is known by its sections.
    boolean isRead() {
        lock.lock();
        try {
            return unread.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /// Looks for the journal of an offset: reads tails that were not read yet, several at a time,
    /// until all or enough of them are read. Blocks. A journal that is gone or damaged does not
    /// keep others from being read: see [#checkReadable].
    ///
    /// A reader that goes on in order gets the next journals. Otherwise each round takes journals
    /// at even distances between the nearest known ones, so an hour of them takes three rounds.
    void read(PartitionView partition, long offset, Predicate<JournalIndex> enough)
            throws ObjectStoreException {
        Set<String> tried = new HashSet<>();
        while (!enough.test(this)) {
            Search search = search(partition.storedId(), offset, tried);
            List<JournalRef> left = search.journals();
            if (left.isEmpty()) {
                return;
            }
            boolean inOrder =
                    tried.isEmpty() && (search.follows() || offset == partition.archivedEnd());
            int count = Math.min(left.size(), ColdLimits.TAILS_MAX);
            List<JournalRef> round =
                    inOrder
                            ? left.subList(0, count)
                            : IntStream.range(0, count)
                                    .mapToObj(i ->
                                            left.get(
                                                    i * (left.size() - 1) / Math.max(1, count - 1)))
                                    .toList();
            boolean withRecords = inOrder && !PackSection.isInternal(partition.topicName());
            round.forEach(journal -> tried.add(journal.key()));
            for (CompletableFuture<Boolean> read :
                    round.stream().map(journal -> tail(journal, withRecords)).toList()) {
                Loads.await(read);
            }
        }
    }

    /// @param journals unread ones that may hold the offset, oldest first
    /// @param follows whether a known piece ends at the offset
    private record Search(List<JournalRef> journals, boolean follows) {}

    /// The order of journals is only a hint: when none is left between the neighbours of the
    /// offset, all others are searched.
    private Search search(PartitionId partition, long offset, Set<String> tried) {
        lock.lock();
        try {
            JournalPieces own = pieces.getOrDefault(partition, new JournalPieces());
            Optional<JournalPieces.Piece> before = own.lastFrom(offset);
            List<String> order = List.copyOf(known.keySet());
            int from = before.map(piece -> order.indexOf(piece.pack().key()) + 1).orElse(0);
            int until =
                    own.firstAfter(offset)
                            .map(piece -> order.indexOf(piece.pack().key()))
                            .orElse(order.size());
            List<JournalRef> between = untried(order.subList(from, Math.max(from, until)), tried);
            return new Search(
                    between.isEmpty() ? untried(order, tried) : between,
                    before.filter(piece -> piece.endOffset() == offset).isPresent());
        } finally {
            lock.unlock();
        }
    }

    /// Called with the lock held.
    private List<JournalRef> untried(List<String> keys, Set<String> tried) {
        return keys.stream()
                .filter(key -> !tried.contains(key))
                .flatMap(key -> Stream.ofNullable(unread.get(key)))
                .toList();
    }

    /// Whoever asks for a tail that is under way waits for the same request.
    private CompletableFuture<Boolean> tail(JournalRef journal, boolean withRecords) {
        CompletableFuture<Boolean> mine = new CompletableFuture<>();
        CompletableFuture<Boolean> other = reads.putIfAbsent(journal.key(), mine);
        if (other != null) {
            return other;
        }
        threads.execute(() -> readTail(journal, withRecords, mine));
        return mine;
    }

    private void readTail(
            JournalRef journal, boolean withRecords, CompletableFuture<Boolean> read) {
        tails.acquireUninterruptibly();
        try {
            if (isUnread(journal)) {
                add(journal, packs.load(PackRef.of(journal, foreign), withRecords));
            }
            reads.remove(journal.key(), read);
            read.complete(true);
        } catch (ObjectStoreException.NotFound | CorruptObjectException failure) {
            lock.lock();
            try {
                unreadable.put(journal.key(), failure);
            } finally {
                lock.unlock();
            }
            reads.remove(journal.key(), read);
            read.complete(false);
        } catch (ObjectStoreException | RuntimeException | Error failure) {
            reads.remove(journal.key(), read);
            read.completeExceptionally(failure);
        } finally {
            tails.release();
        }
    }

    private boolean isUnread(JournalRef journal) {
        lock.lock();
        try {
            return unread.containsKey(journal.key());
        } finally {
            lock.unlock();
        }
    }

    /// Throws what kept a journal from being read, if there is one: asked when an offset is found
    /// in none of the others.
    void checkReadable() throws ObjectStoreException {
        lock.lock();
        try {
            for (Exception failure : unreadable.values()) {
                switch (failure) {
                    case ObjectStoreException gone ->
                            throw new ObjectStoreException.NotFound(
                                    String.valueOf(gone.getMessage()), gone);
                    default ->
                            throw new CorruptObjectException(
                                    String.valueOf(failure.getMessage()), failure);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /// The piece that holds an offset; empty when none of those read does. Where an older
    /// generation and a newer one overlap, the older ends at `olderEnd`.
    ///
    /// @param generation the newest; pieces of older ones count up to `olderEnd` only
    Optional<JournalPieces.Piece> pieceAt(
            PartitionId partition, long offset, int generation, long olderEnd) {
        lock.lock();
        try {
            JournalPieces of = pieces.get(partition);
            return of == null ? Optional.empty() : of.at(offset, generation, olderEnd);
        } finally {
            lock.unlock();
        }
    }

    /// Where the first piece of the newest generation begins that begins behind an offset.
    OptionalLong nextBase(PartitionId partition, long offset, int generation) {
        lock.lock();
        try {
            JournalPieces of = pieces.get(partition);
            return of == null ? OptionalLong.empty() : of.nextBase(offset, generation);
        } finally {
            lock.unlock();
        }
    }

    /// Journals that are named.
    int journals() {
        lock.lock();
        try {
            return known.size();
        } finally {
            lock.unlock();
        }
    }
}
