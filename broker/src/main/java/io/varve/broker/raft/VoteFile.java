// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.log.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/// Saves a replica's term and vote in `raft-meta`, the file from which Ratis reads them at a start.
///
/// Ratis's own way of writing it does not flush the folder, so a power cut can take a vote back,
/// and it leaves an empty file on a full disk. Thread-safe.
final class VoteFile {
    static final String NAME = "raft-meta";

    private final Path folder;
    private final ReentrantLock saving = new ReentrantLock();

    // Changed under the lock.
    private volatile RaftStorageMetadata wanted;
    private volatile RaftStorageMetadata saved;

    /// @param folder the group's `current`
    /// @param found what the file holds
    VoteFile(Path folder, RaftStorageMetadata found) {
        this.folder = folder;
        this.wanted = found;
        this.saved = found;
    }

    RaftStorageMetadata saved() {
        return saved;
    }

    /// Durable when it returns. An older term changes nothing: Ratis's thread for elections saves
    /// without the group's monitor, and may come late.
    void save(RaftStorageMetadata next) throws IOException {
        saving.lock();
        try {
            if (next.getTerm() >= wanted.getTerm()) {
                wanted = next;
            }
            if (!wanted.equals(saved)) {
                write(folder, wanted.getTerm(), wanted.getVotedFor().toString());
                saved = wanted;
            }
        } finally {
            saving.unlock();
        }
    }

    /// Repeats a save that failed. Ratis goes on in the new term then, and would acknowledge
    /// entries of a term that a restart forgets.
    void saveIfBehind() throws IOException {
        RaftStorageMetadata next = wanted;
        if (!next.equals(saved)) {
            save(next);
        }
    }

    /// @param votedFor empty for nobody
    static void write(Path folder, long term, String votedFor) throws IOException {
        String text = "term=" + term + "\nvotedFor=" + votedFor + "\n";
        DurableFile.replace(
                folder.resolve(NAME),
                folder.resolve(NAME + ".tmp"),
                text.getBytes(StandardCharsets.UTF_8));
    }
}
