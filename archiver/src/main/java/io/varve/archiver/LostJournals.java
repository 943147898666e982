// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackWriter;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes journals again that are gone from the middle of a shard's history, from the local log:
/// committed entries never change, so they are what they were. Owner: the opening.
final class LostJournals {
    private static final Logger LOG = LoggerFactory.getLogger(LostJournals.class);
    private static final int ENTRIES_MAX = 4_096;

    private final ArchiveContext context;
    private final ShardSource source;
    private final ShardShadow shadow;
    private final Consumer<PackIndex> onJournal;

    LostJournals(
            ArchiveContext context,
            ShardSource source,
            ShardShadow shadow,
            Consumer<PackIndex> onJournal) {
        this.context = context;
        this.source = source;
        this.shadow = shadow;
        this.onJournal = onJournal;
    }

    /// Makes room for a journal that is damaged: it is written again with what follows, or by the
    /// journaler when nothing does.
    ///
    /// @return why it stays; null when it is gone
    @Nullable String discard(String key, CorruptObjectException damage)
            throws ObjectStoreException {
        long from = shadow.position().endIndex();
        String problem = problem(from, from);
        if (problem != null) {
            return "journal is damaged: " + damage.getMessage() + "; " + problem;
        }
        LOG.error("a journal is damaged, writing it again: key={}", key, damage);
        var _ = context.store().delete(List.of(key));
        return null;
    }

    /// @param untilIndex where the next journal begins that is there
    /// @return why they cannot be written; null when nothing is missing any more
    @Nullable String writeUntil(long untilIndex) throws ObjectStoreException {
        long from = shadow.position().endIndex();
        if (from >= untilIndex) {
            return null;
        }
        String problem = problem(from, untilIndex);
        if (problem != null) {
            return problem;
        }
        LOG.warn(
                "journals are gone from the bucket, writing them again from the local log: shard={}, fromIndex={}, toIndex={}",
                source.shard(),
                from,
                untilIndex);
        try {
            while (shadow.position().endIndex() < untilIndex) {
                write(untilIndex);
            }
            return null;
        } catch (ObjectStoreException e) {
            throw e;
        } catch (IOException e) {
            return "journals are missing, and the local log cannot be read: shard="
                    + source.shard()
                    + ", "
                    + e.getMessage();
        }
    }

    /// Whether the local log holds what follows on the shadow, and this generation may write.
    private @Nullable String problem(long fromIndex, long untilIndex) throws ObjectStoreException {
        if (fromIndex < source.firstReadableIndex() || untilIndex > source.appliedEndIndex()) {
            return "journals are missing, and the local log does not hold their entries: shard="
                    + source.shard()
                    + ", fromIndex="
                    + fromIndex
                    + ", toIndex="
                    + untilIndex
                    + ", firstReadableIndex="
                    + source.firstReadableIndex();
        }
        int newest = ClusterFiles.newestGeneration(context.store()).orElse(0);
        return newest > source.shard().generation()
                ? "journals are missing, and a later generation was claimed: generation=" + newest
                : null;
    }

    private void write(long untilIndex) throws IOException {
        JournalDraft draft = new JournalDraft(shadow, source.shard().isMetadata(), null);
        int bytesMax = context.settings().journals().bytes();
        while (draft.endIndex() < untilIndex && draft.bytes() < bytesMax) {
            long from = draft.endIndex();
            List<CommittedFrame> frames =
                    source.frames(
                            from,
                            Math.min(untilIndex, from + ENTRIES_MAX),
                            (int) (bytesMax - draft.bytes()));
            for (CommittedFrame frame : frames) {
                draft.add(frame, context.clock().millis());
            }
        }
        PackWriter.Written pack =
                draft.finish(
                        context.clusterId(),
                        source.shard(),
                        context.writer(),
                        context.clock().millis());
        String key = BucketKeys.journal(source.shard(), draft.firstIndex());
        try {
            context.store().put(key, pack.body(), PutMode.IF_ABSENT);
        } catch (ObjectStoreException.AlreadyExists e) {
            throw new ObjectStoreException.Transient("journal came back: key=" + key, e);
        }
        shadow.accept(
                pack.index(),
                new JournalRef(
                        key, draft.firstIndex(), draft.endIndex(), pack.index().objectBytes()),
                draft::batchesOf,
                draft.lastFrameTimeMs(),
                context.settings().verification() == StoreVerification.BY_STORE);
        onJournal.accept(pack.index());
    }
}
