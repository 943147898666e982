// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.demo;

import io.varve.admin.CommandFailure;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/// Somebody cuts off all records of a topic while its producers and a consumer run. The undo puts
/// them back in front of what was written since. Owner: one thread.
final class Mistake {
    private final DemoCluster cluster;
    private final List<TopicPartition> partitions;
    private Instant before = Instant.EPOCH;
    private long cutOff;

    /// @param partitions all of one topic, which has its records from offset 0
    Mistake(DemoCluster cluster, List<TopicPartition> partitions) {
        this.cluster = cluster;
        this.partitions = List.copyOf(partitions);
    }

    private String topic() {
        return partitions.getFirst().topic();
    }

    String make() throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(cluster.admin().properties())) {
            before = Instant.now();
            admin.deleteRecords(
                            partitions.stream()
                                    .collect(
                                            Collectors.toMap(
                                                    partition -> partition,
                                                    _ -> RecordsToDelete.beforeOffset(-1))))
                    .all()
                    .get();
            cutOff = sum(admin, OffsetSpec.earliest());
            return cutOff
                    + " records of "
                    + topic()
                    + " are trimmed, "
                    + (sum(admin, OffsetSpec.latest()) - cutOff)
                    + " are left";
        }
    }

    String undo() throws CommandFailure, ExecutionException, IOException, InterruptedException {
        cluster.putBack(topic(), before);
        try (Admin admin = Admin.create(cluster.admin().properties())) {
            long missing = sum(admin, OffsetSpec.earliest());
            long later = sum(admin, OffsetSpec.latest()) - cutOff;
            if (missing > 0 || later == 0) {
                throw new CommandFailure(
                        "the topic lacks records: topic="
                                + topic()
                                + ", stillCutOff="
                                + missing
                                + ", writtenSince="
                                + later);
            }
            return "varve recover run --topic "
                    + topic()
                    + " --at "
                    + before
                    + " --in-place --keep-later: "
                    + cutOff
                    + " records are back, in front of "
                    + later
                    + " that were written since";
        }
    }

    private long sum(Admin admin, OffsetSpec which)
            throws ExecutionException, InterruptedException {
        return admin
                .listOffsets(
                        partitions.stream()
                                .collect(Collectors.toMap(partition -> partition, _ -> which)))
                .all()
                .get()
                .values()
                .stream()
                .mapToLong(ListOffsetsResult.ListOffsetsResultInfo::offset)
                .sum();
    }
}
