// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.log.DiskFiles;
import io.varve.broker.log.DurableFile;
import io.varve.broker.log.ShardLog;
import io.varve.broker.raft.Divergence;
import io.varve.broker.raft.RaftNode;
import io.varve.broker.shard.LocalShard;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The note in a shard's folder that its replica differs from the leader: `diverged` until the
/// replica is rebuilt, then `diverged.done`. It holds one line of text for people.
///
/// The rebuild takes back only what the replica has concluded from its log: what is committed, and
/// the index files. Its entries and its vote stay, so Raft's rules hold while the leader replaces
/// the entries that differ. See decision 0077. Stateless.
record DivergenceFile(Path folder) {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceFile.class);
    private static final Duration REPORTED_FOR = Duration.ofDays(1);

    private Path pending() {
        return folder.resolve("diverged");
    }

    private Path done() {
        return folder.resolve("diverged.done");
    }

    /// Durable when it returns.
    void requestRebuild(Divergence found) throws IOException {
        DurableFile.replace(
                pending(),
                folder.resolve("diverged.tmp"),
                (found + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /// Call before the shard is opened. May be interrupted at any point.
    ///
    /// @param raft the directory of the Raft node
    void rebuildIfRequested(DiskFiles log, Path raft, UUID group, Instant now) throws IOException {
        if (!Files.exists(pending())) {
            return;
        }
        long floorEnd = LocalShard.checkpointIn(folder).map(ShardCheckpoint::endIndex).orElse(0L);
        ShardLog.forgetCommitted(log, floorEnd);
        RaftNode.forgetCommitted(raft, group);
        Files.setLastModifiedTime(pending(), FileTime.from(now));
        Files.move(pending(), done(), StandardCopyOption.ATOMIC_MOVE);
        DurableFile.syncFolder(folder);
        LOG.warn(
                "a replica that differed from its leader is rebuilt from its floor: folder={}, floorEnd={}",
                folder,
                floorEnd);
    }

    /// What there is to say about a rebuild within the last day.
    Optional<String> recentRebuild(Instant now) {
        if (!Files.exists(done())) {
            return Optional.empty();
        }
        try {
            Instant at =
                    Files.getLastModifiedTime(done()).toInstant().truncatedTo(ChronoUnit.SECONDS);
            return at.plus(REPORTED_FOR).isBefore(now)
                    ? Optional.empty()
                    : Optional.of(Files.readString(done()).strip() + "; it was rebuilt at " + at);
        } catch (IOException e) {
            return Optional.of("it was rebuilt, and the note cannot be read: " + e);
        }
    }
}
