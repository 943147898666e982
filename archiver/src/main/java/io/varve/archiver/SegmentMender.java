// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.SegmentReplacer.Outcome;
import io.varve.archiver.SegmentReplacer.Replacement;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.AbortedTxn;
import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Lets a segment that is damaged or gone give way to one that is made again, while its records are
/// still held elsewhere.
///
/// ```
/// IDLE --begin--> MAKING --in the bucket, right--> REPLACING --committed, or outdated--> IDLE
///                    +--records are held nowhere else--> IDLE
/// ```
///
/// Owner: the scrubber.
final class SegmentMender {
    private static final String REASON = "damaged, made again";

    private final ArchiveContext context;
    private final ShardSource source;
    private final ShardShadow shadow;
    private final ManifestBook book;
    private final SegmentReplacer replacer;
    private final TemporaryRoom temporary;
    private @Nullable Work work;

    /// @param made true when the object is in the bucket
    private record Work(
            PartitionManifest manifest, SegmentEntry old, RemadeSegment segment, boolean made) {}

    SegmentMender(
            ArchiveContext context,
            ShardSource source,
            ShardShadow shadow,
            ManifestBook book,
            SegmentReplacer replacer,
            TemporaryRoom temporary) {
        this.context = context;
        this.source = source;
        this.shadow = shadow;
        this.book = book;
        this.replacer = replacer;
        this.temporary = temporary;
    }

    boolean isBusy() {
        return work != null;
    }

    /// @return false while somebody else has a temporary file
    /// @throws IOException there is no room for it, or the bucket does not answer
    /// @throws CorruptObjectException it cannot be made again
    boolean begin(PartitionManifest manifest, SegmentEntry old) throws IOException {
        if (old.compacted()) {
            throw new CorruptObjectException(
                    "it was compacted, and what compaction removed must not come back");
        }
        List<AbortedTxn> abortedLater = abortedLater(manifest, old);
        if (!temporary.enter(old.bytes())) {
            return false;
        }
        try {
            work =
                    new Work(
                            manifest,
                            old,
                            new RemadeSegment(
                                    context,
                                    source.shard(),
                                    new SegmentSource(context, source, shadow),
                                    manifest,
                                    old,
                                    abortedLater,
                                    temporary
                                            .folder()
                                            .resolve(
                                                    "remade-"
                                                            + Long.toHexString(
                                                                    context.random().nextLong()))),
                            false);
            return true;
        } finally {
            if (work == null) {
                temporary.leave();
            }
        }
    }

    /// The next segment tells of them; behind the last one, the shard's state does.
    private List<AbortedTxn> abortedLater(PartitionManifest manifest, SegmentEntry old)
            throws ObjectStoreException {
        long end = old.endOffset();
        List<AbortedTxn> known =
                new ArrayList<>(shadow.abortedIn(manifest.id(), old.baseOffset(), end));
        Optional<SegmentEntry> next =
                end < manifest.archivedEnd()
                        ? book.rows(manifest, end).entryAtOrAfter(end)
                        : Optional.empty();
        if (next.isPresent()) {
            known.addAll(
                    next.get()
                            .sectionIn(
                                    ManifestStore.readIndex(context.store(), manifest, next.get()),
                                    manifest)
                            .aborted());
        }
        return known.stream()
                .filter(txn -> txn.firstOffset() < end && txn.markerOffset() >= end)
                .distinct()
                .toList();
    }

    /// About one request.
    ///
    /// @return what came of it; empty while there is more to do
    /// @throws CorruptObjectException its records are held nowhere else: it is given up
    Optional<StepResult> step() throws IOException {
        Work running = work;
        if (running == null) {
            throw new IllegalStateException("nothing to mend: shard=" + source.shard());
        }
        try {
            if (!running.made()) {
                if (running.segment().step()) {
                    work = new Work(running.manifest(), running.old(), running.segment(), true);
                }
                return Optional.empty();
            }
            Outcome outcome =
                    replacer.replace(
                            new Replacement(
                                    running.manifest(),
                                    List.of(running.old()),
                                    List.of(running.segment().entry()),
                                    REASON));
            if (outcome instanceof Outcome.Busy) {
                return Optional.of(new StepResult.Waiting(ManifestBook.BUSY_MS));
            }
            close();
            return Optional.of(new StepResult.Finished());
        } catch (ObjectStoreException.Transient e) {
            throw e; // the same step again
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    /// Gives up what was begun. Idempotent.
    void close() throws IOException {
        Work last = work;
        work = null;
        if (last != null) {
            try {
                last.segment().close();
            } finally {
                temporary.leave();
            }
        }
    }
}
