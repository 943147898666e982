// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.archive;

import io.varve.admin.CommandFailure;
import io.varve.admin.archive.ArchiveLag;
import io.varve.broker.http.AdminView.ArchiveStatus;
import io.varve.broker.http.AdminView.Job;
import io.varve.broker.http.AdminView.ShardStatus;
import io.varve.cli.shell.ClusterAccess;
import io.varve.cli.shell.ExitCode;
import io.varve.cli.shell.Output;
import io.varve.cli.shell.Table;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `varve archive status`
@Command(
        name = "status",
        description = "How far the bucket is behind, by shard, and how the jobs do.",
        footer = {"", "Example:", "  varve archive status"})
final class ArchiveStatusCommand implements Callable<Integer> {
    @Mixin private final Output output = new Output();
    @Mixin private final ClusterAccess cluster = new ClusterAccess();

    @Override
    public Integer call() throws CommandFailure {
        ArchiveStatus status = ArchiveLag.status(cluster);
        output.print(status, text(status));
        return ExitCode.DONE;
    }

    private static String text(ArchiveStatus status) {
        Table shards =
                new Table(
                        "SHARD",
                        "LEADER",
                        "APPLIED-END",
                        "JOURNALED-END",
                        "CHECKPOINT",
                        "LAG-MS",
                        "LAG-BYTES");
        Table jobs = new Table("SHARD", "JOB", "LAST-SUCCESS", "LAST-ERROR");
        for (ShardStatus shard : status.shards()) {
            shards.row(
                    shard.shard(),
                    shard.leader() ? "yes" : "no",
                    shard.appliedEndIndex(),
                    shard.journaledEndIndex(),
                    shard.floorIndex(),
                    shard.lagMs(),
                    shard.lagBytes());
            for (Job job : shard.jobs()) {
                jobs.row(
                        shard.shard(),
                        job.job(),
                        orDash(job.lastSuccessAt()),
                        orDash(job.lastError()));
            }
        }
        StringBuilder damaged = new StringBuilder();
        status.shards()
                .forEach(shard ->
                        shard.damagedSegments()
                                .forEach(key ->
                                        damaged.append("damaged or gone: ")
                                                .append(key)
                                                .append('\n')));
        return shards + "\n" + jobs + damaged;
    }

    private static String orDash(@org.jspecify.annotations.Nullable String text) {
        return text == null ? "-" : text;
    }
}
