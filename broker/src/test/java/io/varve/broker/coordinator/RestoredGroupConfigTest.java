// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.ConfigSources;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.manifest.metadata.MetadataRecords;
import io.varve.manifest.metadata.RestoredOffsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

class RestoredGroupConfigTest {
    private static final long WEEK_MS = Duration.ofDays(7).toMillis();

    private final ClusterMetadata metadata = new ClusterMetadata();
    private final AtomicLong nowMs = new AtomicLong(10 * WEEK_MS);

    @Test
    void noOffsetExpiresUntilARestoredClusterHasRunForTheWholeRetention() throws Exception {
        Map<String, String> keys =
                Map.of("node.id", "1", "log.dirs", "/data", "archive.bucket", "mem:");
        var config =
                new RestoredGroupConfig(
                        BrokerConfig.load(
                                        new ConfigSources(
                                                "test", keys, null, Map.of(), List.of(), 2))
                                .coordinators(),
                        metadata,
                        () -> Instant.ofEpochMilli(nowMs.get()));
        assertThat(config.offsetsRetentionMs()).isEqualTo(WEEK_MS);

        become(List.of(RestoredOffsets.unopened()));
        assertThat(config.offsetsRetentionMs()).isEqualTo(Long.MAX_VALUE);

        become(RestoredOffsets.opening(metadata.image().configs(), nowMs.get()));
        nowMs.addAndGet(WEEK_MS - 1);
        assertThat(config.offsetsRetentionMs()).isEqualTo(Long.MAX_VALUE);

        nowMs.incrementAndGet();
        assertThat(config.offsetsRetentionMs()).isEqualTo(WEEK_MS);
    }

    private void become(List<ApiMessageAndVersion> records) {
        metadata.shardListener()
                .onMetadataReset(
                        metadata.appliedEnd() + 1,
                        records.stream().map(MetadataRecords::serialize).toList());
    }
}
