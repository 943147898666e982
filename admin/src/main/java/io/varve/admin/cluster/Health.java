// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.admin.ByteSize;
import io.varve.broker.http.AdminView.BrokerState;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.DiskState;
import io.varve.broker.http.AdminView.FailingJob;
import io.varve.broker.http.AdminView.Job;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.broker.http.AdminView.ShardStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/// Whether brokers, shards, disks and jobs work. [Attention] adds what to do.
///
/// @param draining brokers that are drained and still carry something: no problem, but not to be
///   stopped yet
/// @param notArchived shards whose new records the bucket has not taken for a minute
/// @param diskFull brokers that refuse producers because of it
/// @param retentionHeld restored topics whose retention waits for the operator
/// @param problems one line each, what and where
public record Health(
        boolean healthy,
        int controllerId,
        int brokers,
        int brokersAlive,
        int shards,
        List<Integer> leaderless,
        List<Integer> underReplicated,
        List<Integer> diskFull,
        List<Integer> notArchived,
        List<Integer> draining,
        List<FailingJob> failingJobs,
        List<String> retentionHeld,
        List<String> problems) {
    static final String DIVERGED = "a replica had committed entries that its leader lacks";
    static final String DIVERGED_REMEDY =
            "acknowledged records may be lost, see docs/lost-disks.md#a-replica-differs-from-its-leader";

    public static final String CLOCK_JUMPED = "a machine's clock jumped";
    public static final String CLOCK_REMEDY = "check the time service of that machine";

    /// So long a bucket may fail before it is bad news: a store's own troubles are shorter.
    private static final long LAG_MS_MAX = 60_000;

    public static Health of(
            ClusterState state,
            List<String> silent,
            SortedMap<Integer, DiskState> disks,
            List<ShardStatus> archives,
            List<FailingJob> failingJobs,
            SortedMap<String, List<String>> held) {
        List<String> problems = new ArrayList<>();
        silent.forEach(broker -> problems.add("broker does not answer: " + broker));
        if (state.controllerId() < 0) {
            problems.add("no controller is known");
        }
        List<BrokerState> dead =
                state.brokers().stream().filter(broker -> !broker.alive()).toList();
        dead.forEach(broker -> problems.add("broker is not alive: broker=" + broker.nodeId()));
        List<Integer> leaderless = new ArrayList<>();
        List<Integer> under = new ArrayList<>();
        for (ShardState shard : state.shards()) {
            if (shard.leader() < 0) {
                leaderless.add(shard.shard());
                problems.add("shard has no leader: shard=" + shard.shard() + ifLost(shard));
            }
            if (shard.inSync().size() < shard.replicas().size()) {
                under.add(shard.shard());
                problems.add(
                        "shard lacks replicas: shard="
                                + shard.shard()
                                + ", replicas="
                                + shard.replicas()
                                + ", inSync="
                                + shard.inSync()
                                + (shard.leader() < 0 ? "" : ifLost(shard)));
            }
        }
        List<Integer> full = new ArrayList<>();
        disks.forEach((broker, disk) -> {
            if (disk.refused() != DiskState.Refused.none) {
                full.add(broker);
                problems.add(full(broker, disk));
            }
        });
        List<Integer> notArchived = new ArrayList<>();
        for (ShardStatus shard : archives) {
            Optional<Job> failing =
                    shard.jobs().stream().filter(job -> job.lastError() != null).findFirst();
            if (failing.isPresent() && shard.lagMs() >= LAG_MS_MAX) {
                notArchived.add(shard.shard());
                problems.add(
                        "the bucket does not take new records: shard="
                                + shard.shard()
                                + ", seconds="
                                + shard.lagMs() / 1_000
                                + ", error="
                                + failing.get().lastError());
            }
        }
        failingJobs.forEach(job -> problems.add(failing(job)));
        held.forEach((topic, reasons) ->
                problems.add(
                        "retention is on hold since a restore: topic="
                                + topic
                                + ", "
                                + String.join("; ", reasons)
                                + "; `varve recover resume-retention "
                                + topic
                                + "` lets it delete"));
        return new Health(
                problems.isEmpty(),
                state.controllerId(),
                state.brokers().size(),
                state.brokers().size() - dead.size() - silent.size(),
                state.shards().size(),
                leaderless,
                under,
                full,
                notArchived,
                state.brokers().stream()
                        .filter(broker -> broker.drained() && broker.replicas() > 0)
                        .map(BrokerState::nodeId)
                        .toList(),
                failingJobs,
                List.copyOf(held.keySet()),
                problems);
    }

    /// With more problems.
    Health with(List<String> more) {
        return new Health(
                healthy && more.isEmpty(),
                controllerId,
                brokers,
                brokersAlive,
                shards,
                leaderless,
                underReplicated,
                diskFull,
                notArchived,
                draining,
                failingJobs,
                retentionHeld,
                Stream.concat(problems.stream(), more.stream()).toList());
    }

    /// What to do about a shard of which no majority is in sync. The metadata may still name its
    /// last leader.
    private static String ifLost(ShardState shard) {
        if (2 * shard.inSync().size() > shard.replicas().size()) {
            return "";
        }
        return "; if most of its disks are lost for good, " + Majorities.remedy(shard);
    }

    static String failing(FailingJob job) {
        return (job.stopped()
                        ? "job has stopped, restart its broker: job="
                        : "job keeps failing: job=")
                + job.job()
                + (job.shard() == null ? "" : ", shard=" + job.shard())
                + ", broker="
                + job.broker()
                + ", error="
                + job.error();
    }

    static String full(int broker, DiskState disk) {
        return (disk.refused() == DiskState.Refused.all
                        ? "disk is full, producers are refused: broker="
                        : "disk is nearly full and the bucket lags, some producers are refused: broker=")
                + broker
                + ", left="
                + ByteSize.text(disk.usableBytes())
                + " of "
                + ByteSize.text(disk.totalBytes());
    }
}
