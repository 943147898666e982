// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.pack.PackWriter;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Puts the direct segments of one journal, side by side. Owner: the journaler.
final class DirectUploads {
    private static final int AT_ONCE = 8;

    /// Each of these reads pieces into memory.
    private static final int AT_ONCE_READ_BACK = 4;

    private final Queue<SegmentUpload> left = new ConcurrentLinkedQueue<>();
    private final int atOnce;

    DirectUploads(ArchiveContext context, List<PackWriter.Detached> segments) {
        segments.forEach(
                segment -> left.add(new SegmentUpload(context, segment.key(), segment.pack())));
        this.atOnce =
                Math.min(
                        context.readsAtOnce(),
                        context.settings().verification() == StoreVerification.BY_STORE
                                ? AT_ONCE
                                : AT_ONCE_READ_BACK);
    }

    /// Returns when all are in the bucket and verified. After a failure it goes on with the rest.
    ///
    /// @throws io.varve.manifest.CorruptObjectException one differs from what was sent
    void finish() throws ObjectStoreException {
        var _ =
                ParallelReads.map(
                        atOnce,
                        List.copyOf(left),
                        upload -> {
                            boolean done = false;
                            while (!done) {
                                done = upload.step();
                            }
                            return left.remove(upload);
                        });
    }
}
