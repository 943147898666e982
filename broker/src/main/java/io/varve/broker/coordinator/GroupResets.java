// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.OffsetCommitRequestData;

/// Sets the offsets of a group whose members keep running (decision 0078). Thread-safe.
public interface GroupResets {
    /// The metadata of a committed offset that asks for a reset.
    String SET = "varve.reset";

    /// As [#SET], but the partition's offset is deleted.
    String DELETE = "varve.reset.delete";

    /// Whether a commit asks for a reset: no member sends it, and all its offsets say so.
    static boolean isAskedBy(OffsetCommitRequestData commit) {
        if (commit.generationIdOrMemberEpoch() >= 0) {
            return false;
        }
        List<String> metadata =
                commit.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .map(partition -> String.valueOf(partition.committedMetadata()))
                        .toList();
        return !metadata.isEmpty()
                && metadata.stream().allMatch(each -> each.equals(SET) || each.equals(DELETE));
    }

    /// Removes the group's members and stores the offsets, before any member can join again.
    ///
    /// @param commit its topics have names and ids
    /// @return fails with an error for the client
    CompletableFuture<Void> reset(OffsetCommitRequestData commit);

    /// Whether a client may still hold positions from before a reset of the group, or from before a
    /// restore of the cluster.
    boolean isRecent(String group);
}
