// SPDX-License-Identifier: Apache-2.0
package io.varve.bench;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// Asks Kafka how much of a topic is in its tiered storage, which is `LocalTieredStorage` here.
final class TieredOffsets {
    private TieredOffsets() {}

    /// @return `copied`: records of all partitions that were ever copied; `waiting`: the most
    ///   records of one partition that were not
    static String of(Map<String, Object> client, String topic, int partitions)
            throws InterruptedException, ExecutionException {
        long copied = 0;
        long waiting = 0;
        try (Admin admin = Admin.create(client)) {
            var tiered = list(admin, topic, partitions, OffsetSpec.latestTiered());
            for (var end : list(admin, topic, partitions, OffsetSpec.latest()).entrySet()) {
                ListOffsetsResultInfo last = tiered.get(end.getKey());
                long tieredEnd = last == null ? 0 : last.offset() + 1;
                copied += tieredEnd;
                waiting = Math.max(waiting, end.getValue().offset() - tieredEnd);
            }
        }
        return "copied=" + copied + " waiting=" + waiting;
    }

    private static Map<TopicPartition, ListOffsetsResultInfo> list(
            Admin admin, String topic, int partitions, OffsetSpec which)
            throws InterruptedException, ExecutionException {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        for (int partition = 0; partition < partitions; partition++) {
            asked.put(new TopicPartition(topic, partition), which);
        }
        return admin.listOffsets(asked).all().get();
    }
}
