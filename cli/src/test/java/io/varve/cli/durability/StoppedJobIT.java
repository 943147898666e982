// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.cli.Run;
import io.varve.manifest.ShardId;
import io.varve.manifest.key.BucketKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoppedJobIT {
    @TempDir Path folder;

    @Test
    @Tag("long")
    @Tag("every-run")
    void healthAndMetricsNameAJournalerThatHasStopped() throws Exception {
        try (BrokerNode broker = BrokerNode.in(folder).with("archive.interval.ms", "200").start()) {
            Cluster.createTopic(broker.kafka(), NumberedRecords.TOPIC, 1);
            Cluster.flush(broker);
            assertThat(broker.metric("varve_job_failing")).isZero();
            JsonNode shard =
                    Cluster.json("archive", "status", "--bootstrap", broker.kafka(), "-o", "json")
                            .at("/shards/1");
            String next =
                    BucketKeys.journal(
                            new ShardId(1, 1, 0), shard.get("journaledEndIndex").asLong());
            Files.writeString(broker.bucket().resolve(next), "no journal");

            new NumberedRecords().write(broker.kafka(), 1);

            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> broker.metric("varve_job_failing") == 1);
            Run health = Run.of("cluster", "health", "--bootstrap", broker.kafka());
            assertThat(health.exitCode()).isEqualTo(1);
            assertThat(health.out())
                    .contains("job has stopped", "job=journaler, shard=1, broker=1", next);
        }
    }
}
