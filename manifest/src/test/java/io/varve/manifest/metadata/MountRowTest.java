// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsImage;
import org.junit.jupiter.api.Test;

class MountRowTest {
    private static final Uuid TOPIC = new Uuid(0, 5);

    @Test
    void theRowsAreAsTheirPageSaysAndLeaveNothingBehind() throws IOException {
        var row =
                new MountRow(
                        new MountRow.Bucket(
                                "s3://archive/prod", "writer", "/etc/varve/prod.properties", ""),
                        "orders",
                        List.of(new Uuid(0, 7), new Uuid(0, 6)),
                        "");
        var placed = new MountPlace(64, new ShardId(2, 1, 0), false);
        var gone = new MountPlace(128, null, false);
        var records =
                List.of(
                        row.record(TOPIC),
                        placed.record(new PartitionId(TOPIC, 0)),
                        gone.record(new PartitionId(TOPIC, 1)));
        MetadataFold fold = MetadataFold.empty();

        ConfigurationsImage configs =
                fold.replay(MetadataRecords.batch(records, 0)).image().configs();

        assertThat(
                        Stream.concat(
                                        records.stream(),
                                        Stream.of(
                                                RestoredRow.descent(
                                                        configs, new Uuid(0, 7), new Uuid(0, 6))))
                                .map(each -> (ConfigRecord) each.message())
                                .map(each ->
                                        each.resourceName()
                                                + " "
                                                + each.name()
                                                + " "
                                                + each.value()))
                .containsExactlyElementsOf(
                        Files.readAllLines(Path.of("src/test/resources/golden/v1/mounts.txt")));
        assertThat(MountRow.all(configs)).isEqualTo(Map.of(TOPIC, row));
        assertThat(MountPlace.all(configs, TOPIC)).containsExactly(placed, gone);
        fold.replay(MetadataRecords.batch(MountRow.forgotten(configs, TOPIC), 0));
        assertThat(fold.image().configs().isEmpty()).isTrue();
    }

    @Test
    void aRewindIsAsItsPageSaysAndGoesWithItsMount() {
        var rewind = new MountRewind(new PartitionId(TOPIC, 0), 20, 65_536, 65, 1_798_294_828_795L);
        var row =
                new MountRow(
                        new MountRow.Bucket("mem:w", "w", "", ""), "orders", List.of(TOPIC), "");
        MetadataFold fold = MetadataFold.empty();
        ConfigurationsImage configs =
                fold.replay(MetadataRecords.batch(List.of(row.record(TOPIC), rewind.record()), 0))
                        .image()
                        .configs();

        assertThat(
                        configs.configMapForResource(
                                new ConfigResource(ConfigResource.Type.UNKNOWN, "mount-rewinds")))
                .isEqualTo(
                        Map.of(
                                "AAAAAAAAAAAAAAAAAAAABQ:0",
                                "end=20 writerEpoch=65536 ownEpoch=65 timeMs=1798294828795"));
        assertThat(MountRewind.all(configs)).containsExactly(rewind);
        fold.replay(MetadataRecords.batch(MountRow.forgotten(configs, TOPIC), 0));
        assertThat(fold.image().configs().isEmpty()).isTrue();
    }
}
