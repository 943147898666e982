// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.api.TopicTraffic;
import io.varve.broker.api.WriteAdmission;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.read.PartitionReader;
import io.varve.broker.shard.Shard;
import io.varve.broker.state.Leadership;
import io.varve.broker.state.PartitionView;
import io.varve.broker.write.AppendRules;
import io.varve.manifest.PartitionId;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// What the fetchers of links need of their broker. Thread-safe.
public record FetchParts(
        ClusterMetadata metadata,
        Logs logs,
        LinkSecrets secrets,
        AccidentCalls accidents,
        InstantSource clock,
        LongSupplier nanos) {
    /// The partitions of this broker.
    ///
    /// @param rules by topic name
    public record Logs(
            Map<Integer, Shard> shards,
            PartitionReader reader,
            Function<String, AppendRules> rules,
            WriteAdmission admission,
            TopicTraffic traffic) {}

    /// A partition that this broker leads.
    record Led(Shard shard, PartitionView view, long term) {}

    Optional<Led> led(PartitionId id) {
        return metadata.placement(id)
                .map(place -> logs.shards().get(place.shard()))
                .flatMap(shard ->
                        shard.leadership() instanceof Leadership.Ready ready && !shard.cutOff()
                                ? shard.partition(id)
                                        .filter(view -> !view.closed())
                                        .map(view -> new Led(shard, view, ready.term()))
                                : Optional.empty());
    }

    long nowNs() {
        return nanos.getAsLong();
    }
}
