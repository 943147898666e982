// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.log.DurableFile;
import io.varve.broker.raft.RaftGroups;
import io.varve.broker.raft.RaftNode;
import io.varve.manifest.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Deletes what this disk holds of shards that went to other brokers. The shard's folder is renamed
/// first: from then on nothing of the shard counts, and the next start deletes what a crash left.
/// Owner: one thread.
record LeftShards(DataDirectory directory, String clusterId) {
    private static final String LEFT = ".left";

    /// A shard that is closed here.
    void delete(ShardId shard) throws IOException {
        Path folder = directory.shard(shard);
        if (Files.exists(folder)) {
            Files.move(folder, left(folder), StandardCopyOption.ATOMIC_MOVE);
            DurableFile.syncFolder(directory.shards());
        }
        deleteLeft(shard);
    }

    private static Path left(Path folder) {
        return folder.resolveSibling(folder.getFileName() + LEFT);
    }

    /// What a crash left. Before Raft starts, which opens every group that it finds.
    void deleteLeft(int generation) throws IOException {
        for (ShardId shard : directory.shards(generation, LEFT)) {
            deleteLeft(shard);
        }
    }

    /// Raft's folder first: without the other's name nobody would know that it may go.
    private void deleteLeft(ShardId shard) throws IOException {
        deleteTree(RaftNode.folderOf(directory.raft(), RaftGroups.idOf(clusterId, shard)));
        deleteTree(left(directory.shard(shard)));
    }

    private static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        List<Path> paths;
        try (Stream<Path> tree = Files.walk(root)) {
            paths = tree.sorted(Comparator.reverseOrder()).toList();
        }
        for (Path path : paths) {
            Files.deleteIfExists(path);
        }
    }
}
