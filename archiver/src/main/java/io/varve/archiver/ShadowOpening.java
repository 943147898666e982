// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.WrongIdentityException;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Incarnations;
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Rebuilds a shard's shadow from the bucket at the start of a leadership: the newest checkpoint
/// that can be read, and the indexes of the journals after it. Four listings and one read per
/// object; nothing is kept on failure.
final class ShadowOpening {
    private static final Logger LOG = LoggerFactory.getLogger(ShadowOpening.class);

    private ShadowOpening() {}

    /// What opening came to.
    sealed interface Opened {
        /// @param checkpointEnd end of the checkpoint that it was opened from; empty when there is
        ///   none
        record Ready(ShardShadow shadow, OptionalLong checkpointEnd) implements Opened {}

        /// This leader must not archive: why.
        record Refused(String reason) implements Opened {}
    }

    /// @param onJournal told of every journal behind the checkpoint
    static Opened open(ArchiveContext context, ShardSource source, Consumer<PackIndex> onJournal)
            throws ObjectStoreException {
        ObjectStore store = context.store();
        if (Incarnations.isReplaced(store, source.shard())) {
            return new Opened.Refused(
                    "shard was rebuilt without this replica: shard=" + source.shard());
        }
        CheckpointStore.Usable usable =
                CheckpointStore.newestUsable(store, source.shard(), source.appliedEndIndex());
        usable.skipped()
                .forEach(damaged ->
                        LOG.error(
                                "checkpoint is damaged, an older one is used: key={}",
                                damaged.key(),
                                damaged.error()));
        ShardCheckpoint checkpoint = usable.checkpoint().orElse(null);
        if (checkpoint == null && ClusterFiles.isRestored(store, source.shard())) {
            return new Opened.Refused("restored shard has no checkpoint: shard=" + source.shard());
        }
        if (checkpoint != null && !checkpoint.clusterId().equals(context.clusterId())) {
            return new Opened.Refused(
                    "checkpoint of another cluster: shard="
                            + source.shard()
                            + ", clusterId="
                            + checkpoint.clusterId()
                            + ", expected="
                            + context.clusterId());
        }
        ShardShadow shadow =
                checkpoint == null
                        ? new ShardShadow(context.clusterId(), source.shard())
                        : ShardShadow.from(checkpoint);
        try {
            String problem = foldTails(context, source, shadow, onJournal);
            if (problem == null) {
                problem = checkFollows(source, shadow);
            }
            if (problem != null) {
                return new Opened.Refused(problem);
            }
        } catch (CorruptObjectException e) {
            return new Opened.Refused(
                    "cannot continue from the bucket: shard="
                            + source.shard()
                            + ", "
                            + e.getMessage());
        }
        shadow.takeArchived(source.partitions());
        return new Opened.Ready(
                shadow,
                checkpoint == null ? OptionalLong.empty() : OptionalLong.of(checkpoint.endIndex()));
    }

    private static @Nullable String foldTails(
            ArchiveContext context,
            ShardSource source,
            ShardShadow shadow,
            Consumer<PackIndex> onJournal)
            throws ObjectStoreException {
        LostJournals lost = new LostJournals(context, source, shadow, onJournal);
        var cursor =
                JournalCursor.over(
                        context.store(),
                        source.shard(),
                        context.clusterId(),
                        shadow.position().endIndex(),
                        Long.MAX_VALUE,
                        context.readsAtOnce());
        for (var step = cursor.next(); step != null; step = cursor.next()) {
            String key = step.object().key();
            String problem =
                    switch (step) {
                        case JournalCursor.Missing missing -> throw missing.error();
                        case JournalCursor.Damaged damaged -> lost.discard(key, damaged.error());
                        case JournalCursor.Foreign foreign
                                when isMisplaced(context, key, foreign.facts()) ->
                                lost.discard(
                                        key,
                                        new WrongIdentityException(
                                                "object does not match its key: key="
                                                        + key
                                                        + ", facts="
                                                        + foreign.facts()));
                        case JournalCursor.Opened read -> {
                            PackIndex index = read.contents().index();
                            String missing =
                                    lost.writeUntil(JournalCursor.firstIndexOf(read.object()));
                            String wrong =
                                    missing != null
                                            ? missing
                                            : JournalCheck.problem(
                                                    index,
                                                    key,
                                                    context.clusterId(),
                                                    source,
                                                    shadow.position().endIndex());
                            if (wrong == null) {
                                accept(context, shadow, key, index, read.contents().metadata());
                                onJournal.accept(index);
                            }
                            yield wrong;
                        }
                    };
            if (problem != null) {
                return problem;
            }
        }
        return null;
    }

    /// A journal that this cluster has under another name was copied there by hand.
    private static boolean isMisplaced(ArchiveContext context, String key, PackFacts facts) {
        return facts.clusterId().equals(context.clusterId())
                && !key.equals(BucketKeys.journal(facts.shard(), facts.firstIndex()));
    }

    /// Takes in a journal that somebody else put.
    static void take(ArchiveContext context, ShardShadow shadow, PackIndex index, String key)
            throws ObjectStoreException {
        Map<PackSection, ByteBuffer> metadata = new HashMap<>();
        for (PackSection section :
                index.facts().shard().isMetadata() ? index.sections() : List.<PackSection>of()) {
            metadata.put(section, PackReader.readSection(context.store(), key, section));
        }
        accept(context, shadow, key, index, metadata);
    }

    private static void accept(
            ArchiveContext context,
            ShardShadow shadow,
            String key,
            PackIndex index,
            Map<PackSection, ByteBuffer> metadata) {
        shadow.accept(
                index,
                new JournalRef(
                        key,
                        index.facts().firstIndex(),
                        index.facts().endIndex(),
                        index.objectBytes()),
                section -> metadata.getOrDefault(section, ByteBuffer.allocate(0)),
                0,
                context.settings().verification() == StoreVerification.BY_STORE);
    }

    /// Reads the indexes of the oldest journals that a checkpoint named, as far as they are wanted.
    ///
    /// @return false when there was none to read
    static boolean learn(ArchiveContext context, ShardShadow shadow, Predicate<JournalRef> wanted)
            throws ObjectStoreException {
        List<JournalRef> unknown =
                shadow.unknownJournals().stream()
                        .takeWhile(wanted)
                        .limit(context.readsAtOnce())
                        .toList();
        List<Optional<PackIndex>> indexes =
                ParallelReads.map(
                        context.readsAtOnce(), unknown, ref -> indexOf(context.store(), ref));
        for (int i = 0; i < unknown.size(); i++) {
            JournalRef ref = unknown.get(i);
            indexes.get(i)
                    .ifPresentOrElse(index -> shadow.learn(ref, index), () -> shadow.lose(ref));
        }
        return !unknown.isEmpty();
    }

    /// @return empty when it is gone, damaged, or another one than was named
    private static Optional<PackIndex> indexOf(ObjectStore store, JournalRef ref)
            throws ObjectStoreException {
        String problem;
        try {
            PackIndex index = PackReader.open(store, ref.key());
            PackFacts facts = index.facts();
            if (facts.firstIndex() == ref.firstIndex()
                    && facts.endIndex() == ref.endIndex()
                    && index.objectBytes() == ref.bytes()) {
                return Optional.of(index);
            }
            problem = "it is another one: facts=" + facts;
        } catch (ObjectStoreException.NotFound | CorruptObjectException e) {
            problem = e.getMessage();
        }
        LOG.error(
                "a journal that the checkpoint names cannot be read, see `varve bucket repair`: key={}, error={}",
                ref.key(),
                problem);
        return Optional.empty();
    }

    private static @Nullable String checkFollows(ShardSource source, ShardShadow shadow) {
        ShardShadow.Position position = shadow.position();
        if (position.endIndex() < source.firstReadableIndex()) {
            return "the newest journal ends before the local log starts: shard="
                    + source.shard()
                    + ", journaledEndIndex="
                    + position.endIndex()
                    + ", firstReadableIndex="
                    + source.firstReadableIndex();
        }
        return JournalCheck.divergence(
                "newest journal of " + source.shard(),
                source,
                position.endIndex(),
                position.lastTerm());
    }
}
