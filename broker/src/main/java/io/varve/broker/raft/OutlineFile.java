// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.log.DurableFile;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.codec.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/// A [LogOutline] on disk: see docs/formats/raft-outline-v1.md. Stateless.
final class OutlineFile {
    private static final String NAME = "log_outline";
    private static final long MAGIC = 0x5641_5256_4552_4654L; // VARVERFT
    private static final int VERSION = 1;
    private static final int HEADER_BYTES = 8 + 4 + 3 * 8 + 4;
    private static final int MARK_BYTES = 8 + 8 + 4;
    private static final int CRC_BYTES = 4;

    private OutlineFile() {}

    /// Durable when it returns.
    ///
    /// @param folder the group's `current`
    static void save(Path folder, LogOutline outline) throws IOException {
        DurableFile.replace(folder.resolve(NAME), folder.resolve("outline.tmp"), encode(outline));
    }

    /// @return empty when there is none
    /// @throws CorruptObjectException it is damaged
    static Optional<LogOutline> load(Path folder) throws IOException {
        Path file = folder.resolve(NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        // A killed process may have left a name that a power cut would still take back.
        DurableFile.syncFolder(folder);
        return Optional.of(decode(ByteBuffer.wrap(Files.readAllBytes(file)), file.toString()));
    }

    static byte[] encode(LogOutline outline) {
        int bytes = HEADER_BYTES + CRC_BYTES;
        for (LogOutline.Mark mark : outline.marks()) {
            bytes += MARK_BYTES + bytesOf(mark).length;
        }
        ByteBuffer out = ByteBuffer.allocate(bytes).putLong(MAGIC).putInt(VERSION);
        out.putLong(outline.start()).putLong(outline.end()).putLong(outline.doubtEnd());
        out.putInt(outline.marks().size());
        for (LogOutline.Mark mark : outline.marks()) {
            byte[] entry = bytesOf(mark);
            out.putLong(mark.index()).putLong(mark.term()).putInt(entry.length).put(entry);
        }
        return out.putInt(Crc32c.of(out.slice(0, out.position()))).array();
    }

    private static byte[] bytesOf(LogOutline.Mark mark) {
        LogEntryProto entry = mark.entry();
        return entry == null ? new byte[0] : entry.toByteArray();
    }

    private static LogOutline decode(ByteBuffer in, String file) throws IOException {
        int covered = in.remaining() - CRC_BYTES;
        if (covered < HEADER_BYTES
                || in.getLong() != MAGIC
                || in.getInt(covered) != Crc32c.of(in.slice(0, covered))) {
            throw new CorruptObjectException("the outline of Raft's log is damaged: file=" + file);
        }
        int version = in.getInt();
        if (version > VERSION) {
            throw new VersionTooNewException(file, version, VERSION);
        }
        long start = in.getLong();
        long end = in.getLong();
        long doubtEnd = in.getLong();
        List<LogOutline.Mark> marks = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            long index = in.getLong();
            long term = in.getLong();
            byte[] entry = new byte[in.getInt()];
            in.get(entry);
            marks.add(
                    new LogOutline.Mark(
                            index,
                            term,
                            entry.length == 0 ? null : LogEntryProto.parseFrom(entry)));
        }
        return new LogOutline(start, end, doubtEnd, marks);
    }
}
