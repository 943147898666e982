// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.manifest.CorruptObjectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds Raft's log at a start: the saved outline, and the frames of its last term that the shard
/// log has behind it.
///
/// A frame that is missing among the last [ReplicatedLog#UNFLUSHED_FRAMES_MAX] may never have been
/// flushed. Unless it was applied ([AppliedMark]), the log ends before it. Any other frame that is
/// missing was lost later: its entry stays, and applying it ends the process. Stateless.
final class LogStart {
    private static final Logger LOG = LoggerFactory.getLogger(LogStart.class);

    private LogStart() {}

    /// @param appliedEnd entries below it were applied here
    /// @throws CorruptObjectException entries that were applied are not in the log
    static LogOutline of(LogOutline saved, ReplicatedLog frames, long appliedEnd) {
        LogOutline sure =
                saved.marks().isEmpty() ? saved : saved.endingAt(Math.max(saved.end(), appliedEnd));
        LogOutline found =
                withTail(
                        frames.snapshot().map(floor -> reaching(sure, floor, frames)).orElse(sure),
                        frames);
        if (found.end() < appliedEnd) {
            throw new CorruptObjectException(
                    "entries that were applied are missing: logEnd="
                            + found.end()
                            + ", appliedEnd="
                            + appliedEnd);
        }
        return found;
    }

    /// A checkpoint may have come from the bucket, past entries that never came here.
    private static LogOutline reaching(LogOutline log, LogPosition floor, ReplicatedLog frames) {
        long floorEnd = floor.index() + 1;
        if (log.start() >= floorEnd || log.has(floor)) {
            return log;
        }
        if (log.end() >= floorEnd
                || log.marks().isEmpty()
                || log.marks().getLast().term() != floor.term()) {
            return log.emptyAt(floorEnd);
        }
        LogOutline longer = log.endingAt(floorEnd);
        return firstMissing(frames, floor.term(), log.end(), floorEnd) == floorEnd
                ? longer
                : longer.from(floorEnd);
    }

    private static LogOutline withTail(LogOutline log, ReplicatedLog frames) {
        if (log.marks().isEmpty()) {
            return log;
        }
        long term = log.marks().getLast().term();
        long heldEnd = Math.max(log.end(), frames.framesEnd());
        while (heldEnd > log.end() && !frames.holds(term, heldEnd - 1)) {
            heldEnd--;
        }
        long flushedEnd =
                heldEnd > log.doubtEnd()
                        ? Math.max(log.end(), heldEnd - ReplicatedLog.UNFLUSHED_FRAMES_MAX)
                        : log.end();
        long end = firstMissing(frames, term, flushedEnd, heldEnd);
        if (end < heldEnd) {
            LOG.warn(
                    "the end of the shard log was never acknowledged and is not whole, dropping it: term={}, indexes=[{}, {}]",
                    term,
                    end,
                    heldEnd - 1);
        }
        // A mark is saved before its frame is written.
        return end == log.marks().getLast().index() ? log.cutAt(end) : log.endingAt(end);
    }

    /// @return `end` when all are there
    private static long firstMissing(ReplicatedLog frames, long term, long from, long end) {
        long index = from;
        while (index < end && frames.holds(term, index)) {
            index++;
        }
        return index;
    }
}
