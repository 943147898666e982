// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.PartitionId;
import io.varve.manifest.generation.Cut.LoweredOffset;
import io.varve.manifest.metadata.Tick;
import io.varve.recovery.Finding;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.snapshot.GroupPlan;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What a restore would bring back, what is lost, and what it costs. Immutable.
///
/// @param source generation that is restored
/// @param target generation that a run makes
/// @param prepared the newest generation is this very restore, and no broker opened it: a run has
///   nothing to do
/// @param firstEpoch base of all leader epochs of the new generation
/// @param firstProducerId no lower producer id is given out
/// @param topics by name, internal ones included, `__cluster_metadata` not
/// @param shards by number
/// @param deleted partitions of topics that were deleted, which shards still know: the new cluster
///   closes them
/// @param findings everything that is not as it should be
/// @param tick at which the cluster is restored; empty when each shard ends where its journals end
/// @param restoredUntil everything that was acknowledged before this time comes back, apart from
///   what the findings name
/// @param rewind empty for a restore of the newest state
/// @param plannedAt the store's time, rounded up
/// @param lastSignOfLife the store's time of the last sign of life of a broker of [#ended]; for the
///   end of a generation, of that one
/// @param cost what planning cost, and what a run will
public record RecoveryPlan(
        String clusterId,
        int source,
        int target,
        boolean prepared,
        int firstEpoch,
        long firstProducerId,
        List<TopicPlan> topics,
        List<ShardPlan> shards,
        Optional<PartitionPlan> metadata,
        List<PartitionPlan> deleted,
        List<GroupPlan> groups,
        List<Finding> findings,
        Optional<Tick> tick,
        Optional<Instant> restoredUntil,
        Optional<Rewind> rewind,
        Instant plannedAt,
        Optional<Instant> lastSignOfLife,
        Cost cost) {

    /// The limit of every restore under running clients.
    public static final String READERS_WITHOUT_GROUP =
            "members of groups join again and go on at the stored offsets; readers that assign partitions themselves, or store offsets elsewhere, keep their positions: restart or reset them";

    /// A broker gives a sign of life at its first check, one every 10 s, after 30 s have passed.
    private static final Duration SIGN_OF_LIFE_GAP_MAX = Duration.ofSeconds(45);

    /// Requests and bytes.
    ///
    /// @param requests, bytesRead of this plan
    /// @param runPuts objects that a run puts; it also plans twice
    public record Cost(long requests, long bytesRead, long runPuts) {}

    public RecoveryPlan {
        topics = List.copyOf(topics);
        shards = List.copyOf(shards);
        deleted = List.copyOf(deleted);
        groups = List.copyOf(groups);
        findings = List.copyOf(findings);
    }

    /// The latest time at which a broker can have acknowledged anything, if the brokers could reach
    /// the bucket for as long as they ran.
    ///
    /// @param runsOn how long a broker that is still alive goes on after this plan
    Instant stoppedBy(Duration runsOn) {
        Instant alive = plannedAt.plus(runsOn);
        return lastSignOfLife
                .map(sign -> sign.plus(SIGN_OF_LIFE_GAP_MAX))
                .filter(alive::isAfter)
                .orElse(alive);
    }

    /// The newest generation, whose brokers a run shuts out.
    public int ended() {
        return rewind.map(back -> back.present().generation()).orElse(source);
    }

    /// Findings that say that something is not restored as it was.
    public List<Finding> lost() {
        return findings.stream().filter(Finding::isLoss).toList();
    }

    /// A line for each mounted topic.
    public List<String> mountNotes() {
        return topics.stream().filter(TopicPlan::isMounted).map(TopicPlan::mountNote).toList();
    }

    /// Topics that no metadata named.
    public List<TopicPlan> adopted() {
        return topics.stream().filter(TopicPlan::adopted).toList();
    }

    /// Group offsets that lie behind a restored end.
    public List<LoweredOffset> lowered() {
        return groups.stream()
                .flatMap(group ->
                        group.offsets().stream()
                                .filter(GroupPlan.CommittedOffset::isLowered)
                                .map(offset ->
                                        new LoweredOffset(
                                                group.group(),
                                                offset.topicName(),
                                                offset.partition(),
                                                offset.committedOffset(),
                                                offset.offset())))
                .toList();
    }

    /// How many offsets to leave unused behind each restored end ([RecoveryOptions#offsetGap]):
    /// groups that were ahead of it, or readers that keep their own offsets, would else take new
    /// records for some they have seen. 0 when no group was ahead, and no partition goes back.
    public long recommendedOffsetGap() {
        long ahead =
                lowered().stream()
                        .mapToLong(lowered -> lowered.from() - lowered.to())
                        .reduce(rewind.map(Rewind::offsetsMax).orElse(0L), Math::max);
        long gap = ahead == 0 ? 0 : 1_000;
        while (gap < 2 * ahead) {
            gap *= 10;
        }
        return gap;
    }

    /// All partitions that have a state, of all kinds.
    public List<PartitionPlan> partitions() {
        List<PartitionPlan> all = new ArrayList<>();
        metadata.ifPresent(all::add);
        topics.forEach(topic -> all.addAll(topic.partitions()));
        all.addAll(deleted);
        return List.copyOf(all);
    }

    /// A partition by its topic's name.
    public Optional<PartitionPlan> partition(String topicName, int partition) {
        return topics.stream()
                .filter(topic -> topic.name().equals(topicName))
                .flatMap(topic -> topic.partitions().stream())
                .filter(plan -> plan.id().partition() == partition)
                .findFirst();
    }

    /// A partition by its id.
    public Optional<PartitionPlan> partition(PartitionId id) {
        return partitions().stream().filter(plan -> plan.id().equals(id)).findFirst();
    }

    /// Producers whose sequences go on, over all partitions.
    public long producers() {
        return partitions().stream().mapToLong(PartitionPlan::producers).sum();
    }
}
