// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.history;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.WrongIdentityException;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackKind;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.PackTails;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Goes over journals of one shard in the order of their keys, and tells what is under each key. It
/// reads several at once. Every reader of a shard's history uses it, each with its own reaction to
/// a journal that cannot be used. [ShardWalk] tells whether a journal continues the one before.
///
/// Owner: the caller's thread.
public final class JournalCursor {
    private final ShardId shard;
    private final @Nullable String clusterId;
    private final List<ObjectInfo> journals;
    private final int atOnce;
    private final Opener opener;
    private Iterator<Step> ready = Collections.emptyIterator();
    private int read;

    /// A journal without the records of its topics.
    ///
    /// @param fetched unchecked sections of internal topics that came with the index
    /// @param metadata the batches of the metadata shard, in the order of their sections
    /// @param thinned the journal is gone, and its index was kept
    public record Contents(
            PackIndex index,
            Map<PartitionId, ByteBuffer> fetched,
            Map<PackSection, ByteBuffer> metadata,
            boolean thinned) {
        public Contents(PackIndex index) {
            this(index, Map.of(), Map.of(), false);
        }
    }

    /// Reads one journal. Several threads call it at once.
    @FunctionalInterface
    public interface Opener {
        /// @throws ObjectStoreException.NotFound it is gone
        /// @throws CorruptObjectException it is damaged
        Contents open(ObjectInfo journal) throws ObjectStoreException;
    }

    /// Tells what is under one key.
    public sealed interface Step {
        ObjectInfo object();
    }

    /// The object is a pack that can be read.
    public sealed interface Opened extends Step {
        Contents contents();

        default PackFacts facts() {
            return contents().index().facts();
        }

        default JournalRef ref() {
            return new JournalRef(
                    object().key(),
                    facts().firstIndex(),
                    facts().endIndex(),
                    contents().index().objectBytes());
        }
    }

    /// The object is what its key says.
    public sealed interface Whole extends Opened {}

    /// The object is a journal with entries.
    public record Next(ObjectInfo object, Contents contents) implements Whole {}

    /// A restore or a rebuild has closed the shard's journals here.
    public record End(ObjectInfo object, Contents contents) implements Whole {}

    /// The object belongs to another cluster, shard or key, or is no journal.
    public record Foreign(ObjectInfo object, Contents contents) implements Opened {}

    /// The object is gone.
    public record Missing(ObjectInfo object, ObjectStoreException.NotFound error) implements Step {}

    /// The object cannot be read.
    public record Damaged(ObjectInfo object, CorruptObjectException error) implements Step {}

    /// @param clusterId null when any will do
    /// @param atOnce so many journals are read at once, and are in memory
    public JournalCursor(
            ShardId shard,
            @Nullable String clusterId,
            List<ObjectInfo> journals,
            int atOnce,
            Opener opener) {
        this.shard = shard;
        this.clusterId = clusterId;
        this.journals = journals;
        this.atOnce = atOnce;
        this.opener = opener;
    }

    /// Goes over the journals that begin within `[fromIndex, untilIndex)`, with the records of the
    /// metadata.
    public static JournalCursor over(
            ObjectStore store,
            ShardId shard,
            @Nullable String clusterId,
            long fromIndex,
            long untilIndex,
            int atOnce)
            throws ObjectStoreException {
        PackTails tails = new PackTails(store);
        return new JournalCursor(
                shard,
                clusterId,
                list(store, shard, fromIndex, untilIndex),
                atOnce,
                journal -> {
                    PackTails.Tail tail = tails.open(journal.key(), null);
                    Map<PackSection, ByteBuffer> metadata = new LinkedHashMap<>();
                    for (PackSection section : tail.index().sections()) {
                        if (tail.index().facts().shard().isMetadata() && section.hasRecords()) {
                            metadata.put(section, tails.readSection(journal.key(), tail, section));
                        }
                    }
                    return new Contents(tail.index(), Map.of(), metadata, false);
                });
    }

    /// Lists the journals that begin within `[fromIndex, untilIndex)`, and no others.
    public static List<ObjectInfo> list(
            ObjectStore store, ShardId shard, long fromIndex, long untilIndex)
            throws ObjectStoreException {
        List<ObjectInfo> journals = new ArrayList<>();
        WholeObjects.walk(
                store,
                BucketKeys.journalPrefix(shard),
                fromIndex == 0 ? "" : BucketKeys.journal(shard, fromIndex - 1),
                object ->
                        !(BucketKeys.parse(object.key()) instanceof ObjectName.Journal name)
                                || (name.firstIndex() < untilIndex && journals.add(object)));
        return journals;
    }

    /// The Raft index in a journal's key; -1 for another object.
    public static long firstIndexOf(ObjectInfo object) {
        return BucketKeys.parse(object.key()) instanceof ObjectName.Journal name
                ? name.firstIndex()
                : -1;
    }

    /// Null after the last one.
    public @Nullable Step next() throws ObjectStoreException {
        if (!ready.hasNext() && read < journals.size()) {
            // The first journal shows how much of each tail to fetch, which spares the others a
            // request.
            int end = read == 0 ? 1 : Math.min(journals.size(), read + atOnce);
            ready = ParallelReads.map(atOnce, journals.subList(read, end), this::read).iterator();
            read = end;
        }
        return ready.hasNext() ? ready.next() : null;
    }

    /// As [#next], for a reader that cannot go on without a journal.
    ///
    /// @throws CorruptObjectException it is damaged or foreign
    public @Nullable Whole nextWhole() throws ObjectStoreException {
        return switch (next()) {
            case null -> null;
            case Missing missing -> throw missing.error();
            case Damaged damaged -> throw damaged.error();
            case Foreign foreign ->
                    throw new WrongIdentityException(
                            "object of another cluster or shard: key="
                                    + foreign.object().key()
                                    + ", "
                                    + foreign.facts().identity());
            case Whole whole -> whole;
        };
    }

    private Step read(ObjectInfo object) throws ObjectStoreException {
        Contents contents;
        try {
            contents = opener.open(object);
        } catch (ObjectStoreException.NotFound e) {
            return new Missing(object, e);
        } catch (CorruptObjectException e) {
            return new Damaged(object, e);
        }
        PackFacts facts = contents.index().facts();
        boolean own =
                (clusterId == null || facts.clusterId().equals(clusterId))
                        && facts.shard().equals(shard)
                        && facts.firstIndex() == firstIndexOf(object);
        if (own && facts.kind() == PackKind.END && facts.endIndex() == facts.firstIndex()) {
            return new End(object, contents);
        }
        return own && facts.kind() == PackKind.JOURNAL && facts.endIndex() > facts.firstIndex()
                ? new Next(object, contents)
                : new Foreign(object, contents);
    }
}
