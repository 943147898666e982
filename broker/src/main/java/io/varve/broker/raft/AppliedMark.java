// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.log.DurableFile;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// How far this replica has applied its group's log, in a small file beside Raft's log: tells a
/// frame that was damaged from one whose write never ended ([MissingFrames]).
///
/// Ratis applies what this replica holds durably, so nothing up to the mark may be missing. The
/// mark outlives the process. It is not flushed each time: after a power cut it may be too low,
/// never too high.
///
/// Owner: the apply thread.
final class AppliedMark {
    static final String NAME = "applied";

    private static final int BYTES = Long.BYTES;

    private final long endAtStart;
    private final MappedByteBuffer file;
    private long end;

    private AppliedMark(long endAtStart, MappedByteBuffer file) {
        this.endAtStart = endAtStart;
        this.file = file;
        this.end = file.getLong(0);
    }

    static AppliedMark open(Path path) throws IOException {
        // Where there is no mark yet, each entry was written after its frame was flushed.
        boolean known = Files.exists(path) && Files.size(path) == BYTES;
        try (FileChannel channel =
                FileChannel.open(
                        path,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE)) {
            MappedByteBuffer file = channel.map(FileChannel.MapMode.READ_WRITE, 0, BYTES);
            channel.force(true);
            return new AppliedMark(known ? file.getLong(0) : Long.MAX_VALUE, file);
        }
    }

    /// Sets the mark of a group that is closed back to nothing. Durable when it returns.
    static void reset(Path path) throws IOException {
        DurableFile.replace(path, path.resolveSibling(NAME + ".tmp"), new byte[BYTES]);
    }

    /// End (exclusive) of the entries that were surely on this disk when the last process ended.
    long endAtStart() {
        return endAtStart;
    }

    void applied(long index) {
        if (index >= end) {
            end = index + 1;
            file.putLong(0, end);
        }
    }
}
