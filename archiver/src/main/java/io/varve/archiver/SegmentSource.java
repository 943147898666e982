// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.SectionReader;
import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Committed batches of a partition above its archived end: from local disk, and where that does
/// not hold them (after a restore, or on a replica that was started from a checkpoint) from
/// journals. Owner: the segmenter.
final class SegmentSource {
    /// At most this much is read at once, more only for one larger batch.
    private static final int READ_BYTES = 8 << 20;

    /// Less is not worth a request, however little room is left.
    private static final int READ_BYTES_MIN = 256 << 10;

    private final ArchiveContext context;
    private final ShardSource source;
    private final ShardShadow shadow;
    private @Nullable String openKey;
    private @Nullable PackIndex openIndex;

    SegmentSource(ArchiveContext context, ShardSource source, ShardShadow shadow) {
        this.context = context;
        this.source = source;
        this.shadow = shadow;
    }

    /// Goes on with a segment: one read of a journal, or as much from the local log.
    ///
    /// @return false when the segment is full, or has all that is there
    boolean addTo(SegmentDraft draft, SegmentChoice.Due due) throws IOException {
        long untilBytes = draft.bytes() + READ_BYTES;
        boolean added = addBlock(draft, due);
        boolean more = added && draft.isOfLog();
        while (more && draft.bytes() < untilBytes) {
            more = addBlock(draft, due);
        }
        return added;
    }

    private boolean addBlock(SegmentDraft draft, SegmentChoice.Due due) throws IOException {
        PartitionId id = due.hot().id();
        long offset = draft.endOffset();
        long end = due.endOffset();
        long room = due.bytesMax() - draft.bytes();
        if (room <= 0 || draft.isFull() || offset >= end) {
            return false;
        }
        int bytes = (int) Math.min(room, READ_BYTES);
        ByteBuffer block =
                draft.isOfLog()
                        ? source.readHotHeaders(id, offset, end, bytes, draft.room())
                        : read(id, offset, end, bytes);
        if (block.hasRemaining()) {
            draft.append(
                    block,
                    batch -> draft.isOfLog() ? wholeOf(id, batch) : batch.bytes(),
                    end,
                    context.settings().segments().bytesMax(),
                    (from, to) -> shadow.abortedIn(id, from, to));
        }
        return block.hasRemaining();
    }

    private ByteBuffer wholeOf(PartitionId partition, BatchHeader batch) throws IOException {
        return source.readHot(partition, batch.baseOffset(), batch.endOffset(), 1);
    }

    /// Whole batches from the one that holds `offset` on, none that ends behind `endOffset`. At
    /// most a few requests.
    ///
    /// @return empty when neither local disk nor a journal holds the offset, or its batch ends
    ///   behind `endOffset`
    /// @throws IOException also when the local disk is damaged there, and no journal helps
    ByteBuffer read(PartitionId partition, long offset, long endOffset, int maxBytes)
            throws IOException {
        IOException damage = null;
        try {
            ByteBuffer hot = source.readHot(partition, offset, endOffset, maxBytes);
            if (hot.hasRemaining()) {
                return hot;
            }
        } catch (IOException e) {
            damage = e;
        }
        ByteBuffer journaled = readJournal(partition, offset, endOffset, maxBytes);
        if (!journaled.hasRemaining()) {
            shadow.forgetLosses();
            if (damage != null) {
                throw damage;
            }
        }
        return journaled;
    }

    private ByteBuffer readJournal(PartitionId partition, long offset, long endOffset, int maxBytes)
            throws IOException {
        // a journal whose sections are not known comes before all that are: it may hold the offset
        boolean more = true;
        while (more) {
            more = ShadowOpening.learn(context, shadow, ref -> true);
        }
        Optional<JournalCover> cover = shadow.journalOf(partition, offset);
        if (cover.isEmpty()) {
            return ByteBuffer.allocate(0);
        }
        String key = cover.get().ref().key();
        PackSection section =
                open(key)
                        .section(partition)
                        .orElseThrow(() ->
                                new CorruptObjectException(
                                        "journal lost a section: key="
                                                + key
                                                + ", partition="
                                                + partition));
        if (section.baseOffset() > offset) {
            return ByteBuffer.allocate(0);
        }
        SectionReader reader =
                SectionReader.of(
                        context.store(),
                        key,
                        section,
                        new SectionReader.Range(offset, endOffset, false),
                        Math.max(maxBytes, READ_BYTES_MIN));
        ByteBuffer batches = ByteBuffer.allocate(0);
        try {
            while (!batches.hasRemaining() && reader.hasNext()) {
                batches = reader.next();
            }
        } catch (ObjectStoreException.NotFound e) {
            if (section.isDirect()) {
                throw new CorruptObjectException(
                        "a journal names a missing segment: key="
                                + section.objectKey(key)
                                + ", journal="
                                + key,
                        e);
            }
            throw e;
        }
        return Batches.between(batches, offset, endOffset, maxBytes);
    }

    private PackIndex open(String key) throws IOException {
        PackIndex index = openIndex;
        if (index == null || !key.equals(openKey)) {
            index = PackReader.open(context.store(), key);
            openIndex = index;
            openKey = key;
        }
        return index;
    }
}
