// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.status;

import io.varve.archiver.JobStatus;
import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.http.AdminView.FailingJob;
import io.varve.broker.service.Jobs;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lists the jobs of this broker that have stopped or keep failing. Stateless.
final class FailingJobs {
    private FailingJobs() {}

    static List<FailingJob> of(int broker, List<ShardRuntime> shards, Jobs jobs) {
        List<FailingJob> failing = new ArrayList<>();
        for (ShardRuntime shard : shards) {
            shard.archiving().running().stream()
                    .flatMap(running -> running.archiver().failingJobs().stream())
                    .forEach(job -> failing.add(told(job, broker, shard.id().shard())));
        }
        jobs.failing().forEach(job -> failing.add(told(job, broker, null)));
        return failing;
    }

    private static FailingJob told(JobStatus job, int broker, @Nullable Integer shard) {
        boolean stopped = job.stopped() != null;
        return new FailingJob(
                job.name(),
                broker,
                shard,
                stopped,
                String.valueOf(stopped ? job.stopped() : job.lastError()));
    }
}
