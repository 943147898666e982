// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.manifest.CorruptObjectException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/// The files in which Ratis kept a group's log up to directory format 1. They are read once and
/// replaced by an outline. Stateless.
final class RatisSegments {
    private RatisSegments() {}

    /// Makes the outline of a folder that has such files. May be interrupted at any point.
    ///
    /// @param folder the group's `current`
    /// @param appliedEnd entries below it were applied here
    static void replace(Path folder, ReplicatedLog frames, long appliedEnd, int entryBytesMax)
            throws IOException {
        List<LogSegmentPath> segments = in(folder);
        if (!segments.isEmpty() && OutlineFile.load(folder).isEmpty()) {
            LogOutline log = withoutMissingFrames(read(folder, entryBytesMax), frames, appliedEnd);
            // Nothing tells which frames Ratis had cut off its log.
            OutlineFile.save(
                    folder,
                    new LogOutline(log.start(), log.end(), frames.framesEnd(), log.marks()));
        }
        for (LogSegmentPath segment : segments) {
            Files.delete(segment.getPath());
        }
    }

    /// @throws CorruptObjectException a file is damaged
    static LogOutline read(Path folder, int entryBytesMax) throws IOException {
        LogOutline[] log = {LogOutline.EMPTY};
        for (LogSegmentPath segment : in(folder)) {
            try {
                int _ =
                        LogSegment.readSegmentFile(
                                segment.getPath().toFile(),
                                segment.getStartEnd(),
                                SizeInBytes.valueOf(entryBytesMax),
                                RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION,
                                null,
                                entry -> log[0] = with(log[0], entry));
            } catch (IOException e) {
                throw new CorruptObjectException(
                        "a file of Raft's log is damaged: file="
                                + segment.getPath()
                                + ", error="
                                + e.getMessage());
            }
        }
        return log[0];
    }

    /// Entries in front of a gap were replaced by a checkpoint, and not deleted yet.
    private static LogOutline with(LogOutline log, LogEntryProto entry) {
        return (entry.getIndex() == log.end() ? log : log.emptyAt(entry.getIndex())).with(entry);
    }

    /// Both logs were flushed side by side, so the last entries may have no frames. Nobody was told
    /// that this replica has them.
    private static LogOutline withoutMissingFrames(
            LogOutline log, ReplicatedLog frames, long appliedEnd) {
        long floorEnd = frames.snapshot().map(floor -> floor.index() + 1).orElse(0L);
        long sureEnd = Math.max(Math.max(log.start(), floorEnd), appliedEnd);
        for (long index = Math.max(sureEnd, log.end() - ReplicatedLog.UNFLUSHED_FRAMES_MAX);
                index < log.end();
                index++) {
            if (log.otherAt(index) == null && !frames.holds(log.termAt(index), index)) {
                return log.cutAt(index);
            }
        }
        return log;
    }

    private static List<LogSegmentPath> in(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(LogSegmentPath::matchLogSegment)
                    .filter(Objects::nonNull)
                    .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
                    .toList();
        }
    }
}
