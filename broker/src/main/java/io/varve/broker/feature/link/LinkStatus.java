// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.manifest.metadata.LinkRow;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A link as an operator sees it. Null means unknown, never 0.
///
/// @param source its bootstrap addresses
/// @param lagRecords of all partitions together
/// @param lagMs of the partition that is furthest back
/// @param groups whose offsets follow
/// @param problems what does not follow, why, and what to do
/// @param notes what is as it should be, but good to know
/// @param waitingFor what keeps a promotion from ending
/// @param promotedTopics they are ordinary topics now
public record LinkStatus(
        String name,
        State state,
        String source,
        String sourceClusterId,
        LinkRow.Options options,
        Secrets secrets,
        @Nullable Long lagRecords,
        @Nullable Long lagMs,
        @Nullable Integer groups,
        List<Problem> problems,
        List<String> notes,
        List<String> waitingFor,
        List<Topic> topics,
        List<String> promotedTopics) {

    /// By name.
    public record All(List<LinkStatus> links) {}

    /// Of a link or of a topic; only a topic is ever `stopped`.
    public enum State {
        following,
        paused,
        stopped,
        promoting,
        promoted
    }

    /// What opens the link's password or private key.
    public enum Keeper {
        /// The link has none.
        none,
        /// A key on the brokers' disks. A restore lacks it.
        brokers,
        /// Also a key that the operator keeps.
        operator,
        /// Nothing that this broker has.
        missing
    }

    /// @param message what that means for a restore
    public record Secrets(Keeper keeper, String message) {}

    /// @param kind such as `topic-recreated`
    /// @param topic null when it is about the whole link
    public record Problem(String kind, @Nullable String topic, String message) {}

    public record Topic(
            String topic,
            State state,
            @Nullable Long lagRecords,
            @Nullable Long lagMs,
            List<Partition> partitions) {}

    /// @param missedOffsets expired at the source before they were fetched
    /// @param accident the kind of its problem
    public record Partition(
            int partition,
            @Nullable Long endOffset,
            @Nullable Long sourceEndOffset,
            @Nullable Long lagRecords,
            @Nullable Long lagMs,
            int openTransactions,
            long missedOffsets,
            @Nullable String accident) {}
}
