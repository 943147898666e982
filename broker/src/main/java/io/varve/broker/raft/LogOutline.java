// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.jspecify.annotations.Nullable;

/// Raft's log without its frames: where it begins and ends, the term of each entry, and the entries
/// that are no frames. The frames themselves are in the shard log only. Immutable.
///
/// @param start, end the entries that the log holds, `end` exclusive
/// @param doubtEnd below this index, the shard log may have frames that were cut off Raft's log
/// @param marks by index. A mark's term holds up to the next mark. The first may lie below `start`
record LogOutline(long start, long end, long doubtEnd, List<Mark> marks) {

    static final LogOutline EMPTY = new LogOutline(0, 0, 0, List.of());

    /// @param entry null where the entry at this index is a frame
    record Mark(long index, long term, @Nullable LogEntryProto entry) {}

    LogOutline {
        marks = List.copyOf(marks);
    }

    boolean isEmpty() {
        return start == end;
    }

    boolean has(long index) {
        return start <= index && index < end;
    }

    boolean has(LogPosition position) {
        return has(position.index()) && termAt(position.index()) == position.term();
    }

    long termAt(long index) {
        return markOf(index).term();
    }

    /// @return null for a frame
    @Nullable LogEntryProto otherAt(long index) {
        Mark mark = markOf(index);
        return mark.index() == index ? mark.entry() : null;
    }

    private Mark markOf(long index) {
        int low = 0;
        int high = marks.size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (marks.get(middle).index() <= index) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return marks.get(low);
    }

    /// Whether the shard log alone can tell that this entry follows: a frame of the last term.
    boolean goesOnWith(LogEntryProto entry) {
        return entry.hasStateMachineLogEntry()
                && !marks.isEmpty()
                && marks.getLast().term() == entry.getTerm();
    }

    /// With one more entry.
    LogOutline with(LogEntryProto entry) {
        if (entry.getIndex() != end) {
            throw new IllegalArgumentException(
                    "entry does not follow: index=" + entry.getIndex() + ", expected=" + end);
        }
        if (goesOnWith(entry)) {
            return endingAt(end + 1);
        }
        List<Mark> more = new ArrayList<>(marks);
        more.add(new Mark(end, entry.getTerm(), entry.hasStateMachineLogEntry() ? null : entry));
        return new LogOutline(start, end + 1, doubtEnd, more);
    }

    /// The same marks with more or fewer frames behind the last.
    LogOutline endingAt(long otherEnd) {
        return new LogOutline(start, otherEnd, doubtEnd, marks);
    }

    /// Without the entries from this index on.
    LogOutline cutAt(long index) {
        if (index <= start) {
            return emptyAt(index);
        }
        List<Mark> before = marks.stream().filter(mark -> mark.index() < index).toList();
        return new LogOutline(start, index, doubtOnceCut(), before);
    }

    /// Without any entry; the next one has this index.
    LogOutline emptyAt(long index) {
        return new LogOutline(index, index, doubtOnceCut(), List.of());
    }

    private long doubtOnceCut() {
        return Math.max(doubtEnd, end + ReplicatedLog.UNFLUSHED_FRAMES_MAX);
    }

    /// Without the entries below this index, which is at most the end.
    LogOutline from(long index) {
        if (index <= start) {
            return this;
        }
        List<Mark> needed = marks.subList(marks.indexOf(markOf(index)), marks.size());
        return new LogOutline(index, end, doubtEnd, needed);
    }
}
