// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

class SettingsRowsTest {

    @Test
    void theRowsAreThoseThatWereReleased() throws IOException {
        var settings =
                new BrokerSettings(
                        new TreeMap<>(Map.of("log.retention.hours", "-1")),
                        new TreeSet<>(Set.of("ssl.key.password")),
                        new TreeMap<>(Map.of("retention.ms", "-1")));
        Map<String, String> own =
                Map.of("cleanup.policy", "delete, compact", "compression.type", "lz4");
        var guard =
                new RetentionGuard(
                        1_767_225_600_000L,
                        new RetentionLimits(86_400_000, RetentionLimits.NONE, 0, 86_400_000),
                        new TreeMap<>(own),
                        OptionalLong.of(1_767_830_400_000L));

        List<ApiMessageAndVersion> records =
                new ArrayList<>(ClusterSettings.changes(ConfigurationsImage.EMPTY, 1, settings));
        records.addAll(
                new ClusterSettings(MetadataImage.EMPTY, new TreeMap<>(Map.of(1, settings)))
                        .restoredRecords());
        records.add(guard.record(new Uuid(1, 2)));
        records.add(RestoredOffsets.unopened());

        assertThat(
                        records.stream()
                                .map(record -> (ConfigRecord) record.message())
                                .map(row ->
                                        String.join(
                                                        " ",
                                                        row.resourceName(),
                                                        row.name(),
                                                        row.value())
                                                .strip()))
                .containsExactlyElementsOf(
                        Files.readAllLines(Path.of("src/test/resources/golden/v1/settings.txt")));
        MetadataImage image =
                MetadataFold.from(records.stream().map(MetadataRecords::serialize).toList())
                        .image();
        assertThat(ClusterSettings.of(image).brokers()).isEqualTo(Map.of(1, settings));
        assertThat(RetentionGuard.all(image.configs())).isEqualTo(Map.of(new Uuid(1, 2), guard));
    }
}
