// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Mends what a disk without a byte left did to a group's own small files: Ratis 3.3.0 renames an
/// empty file over them (`AtomicFileOutputStream.close()` after a write that failed), and does not
/// open the group again. Stateless.
///
/// - `raft-meta`, which Ratis wrote in earlier versions, held the last term and the vote in it. No
///   vote may be given twice, so the group begins in a term that it cannot have voted in, with its
///   vote given to itself.
/// - `raft-meta.conf` repeats the members that the log names; without it they come from the log, or
///   from the leader.
final class EmptiedFiles {
    private static final Logger LOG = LoggerFactory.getLogger(EmptiedFiles.class);

    /// Terms after that of the last entry that are taken for possible: each is an election of which
    /// no entry came here. One takes a second or more, so these fill a day.
    private static final long TERMS_AHEAD = 100_000;

    private EmptiedFiles() {}

    /// Call before the groups are opened.
    static void mend(RaftSettings settings) throws IOException {
        if (!Files.isDirectory(settings.directory())) {
            return;
        }
        List<Path> groups;
        try (Stream<Path> folders = Files.list(settings.directory())) {
            groups = folders.toList();
        }
        for (Path group : groups) {
            mend(group.resolve("current"), settings);
        }
    }

    private static void mend(Path current, RaftSettings settings) throws IOException {
        Path members = current.resolve(UnbornGroups.MEMBERS_FILE);
        if (isEmptied(members)) {
            Files.delete(members);
            LOG.warn(
                    "a Raft file was left empty by a full disk, its content is taken from the log: file={}",
                    members);
        }
        Path metadata = current.resolve(VoteFile.NAME);
        if (isEmptied(metadata)) {
            long term = lastTerm(current, settings.entryBytesMax()) + TERMS_AHEAD;
            VoteFile.write(current, term, settings.self().toString());
            LOG.warn(
                    "a Raft file was left empty by a full disk, this replica continues in a later term: file={}, term={}",
                    metadata,
                    term);
        }
    }

    private static boolean isEmptied(Path file) {
        return Files.isRegularFile(file) && file.toFile().length() == 0;
    }

    /// Of the newest entry in the log.
    private static long lastTerm(Path current, int entryBytesMax) throws IOException {
        Optional<LogOutline> saved = OutlineFile.load(current);
        LogOutline log =
                saved.isPresent() ? saved.get() : RatisSegments.read(current, entryBytesMax);
        if (log.marks().isEmpty()) {
            throw new IOException(
                    "a Raft file was left empty by a full disk, and the log has no entry to rebuild it from: directory="
                            + current
                            + "; move the data directory away and start again: this broker gets everything from the others");
        }
        return log.marks().getLast().term();
    }
}
