// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.server.FetchContext;

/// What a client wants to know: the partitions of its session with what this request changes.
///
/// @param connection names the client, whose reads from the bucket follow each other
/// @param refused topics that the client may not read
/// @param rack of the client; empty when it has not said
record FetchWish(
        String connection,
        short version,
        String rack,
        boolean committedOnly,
        FetchContext session,
        Map<TopicIdPartition, FetchRequest.PartitionData> partitions,
        Set<String> refused) {
    static FetchWish of(
            String connection,
            FetchRequest request,
            FetchContext session,
            Function<Set<TopicIdPartition>, Set<String>> unreadable) {
        Map<TopicIdPartition, FetchRequest.PartitionData> partitions = new LinkedHashMap<>();
        session.foreachPartition(partitions::put);
        return new FetchWish(
                connection,
                request.version(),
                request.rackId(),
                request.isolationLevel() == IsolationLevel.READ_COMMITTED,
                session,
                partitions,
                unreadable.apply(partitions.keySet()));
    }
}
