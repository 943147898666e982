// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.status;

import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.DiskState;
import io.varve.broker.http.AdminView.FailingJob;
import io.varve.broker.http.AdminView.ShardStatus;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One broker's account of itself, from local state. Times are ISO-8601 by its own clock.
///
/// @param state the cluster as this broker's metadata has it
/// @param shards those with a replica here
/// @param retentionHeld by topic: why its retention waits for the operator
/// @param details null for a broker of an older version
public record BrokerReport(
        ClusterInfo info,
        ClusterState state,
        @Nullable DiskState disk,
        List<ShardStatus> shards,
        List<FailingJob> failingJobs,
        Map<String, List<String>> retentionHeld,
        @Nullable Details details) {
    /// Of the broker that is asked.
    public static final String PATH = "/api/v1/broker/report";

    /// What older versions do not tell.
    ///
    /// @param diskPressure as `varve_disk_pressure_level`
    /// @param partitionsMoving in the whole cluster
    /// @param pausedTopics with `archive.paused`, of those that the user may describe
    /// @param mountProblems of the same topics; null from a version without mounts
    /// @param rehearsalFailedAt null unless the last rehearsal failed
    /// @param linkProblems only the controller tells them; null from a version without links
    /// @param divergedReplicas those here whose committed log differs from their leader's, or did
    ///   within the last day; null from a version that does not look
    /// @param clockJump of the machine's clock, now or within the last 15 minutes
    public record Details(
            String now,
            String startedAt,
            Protection protection,
            int diskPressure,
            int partitionsLed,
            int partitionsMoving,
            int topics,
            long heapUsedBytes,
            long heapLimitBytes,
            List<MemoryPart> memory,
            List<Certificate> certificates,
            List<String> pausedTopics,
            @Nullable List<String> mountProblems,
            @Nullable String rehearsalFailedAt,
            @Nullable List<String> linkProblems,
            @Nullable List<String> divergedReplicas,
            @Nullable String clockJump) {}

    /// What this broker knows of the outcome of a restore.
    ///
    /// @param usedShards the metadata and all shards of the cluster that have partitions
    /// @param ledShards led here, with a majority that answers
    /// @param restorableShards of those, the ones that a restore would bring back whole
    /// @param restorableUntil a restore brings back all that any shard accepted before; null if
    ///   this broker has never been the controller
    /// @param bucketError null while the bucket answers this broker
    public record Protection(
            List<Integer> usedShards,
            List<Integer> ledShards,
            List<Integer> restorableShards,
            @Nullable String restorableUntil,
            long archiveIntervalMs,
            @Nullable String bucketError) {}

    /// A share of the memory budget.
    public record MemoryPart(String part, long usedBytes, long limitBytes) {}

    /// Of each listener, the own certificate and the authority that end first.
    public record Certificate(String listener, boolean authority, String subject, String endsAt) {}
}
