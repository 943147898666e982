// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

class LinkRowTest {
    private static final Uuid TOPIC = new Uuid(0, 2);
    private static final LinkRow LINK =
            new LinkRow(
                    "prod",
                    new LinkRow.Source(
                            "kafka-1:9092",
                            "source-id",
                            Map.of("security.protocol", "SASL_SSL"),
                            Optional.of(
                                    new LinkRow.Sealed(
                                            "0123",
                                            "c2VhbGVk",
                                            Map.of(
                                                    "delegation.token.secret.key",
                                                    "d3JhcHBlZA==")))),
                    new LinkRow.Options(
                            List.of("orders.*"),
                            List.of(),
                            true,
                            false,
                            Map.of("retention.ms", "-1")),
                    false,
                    false);

    private final MetadataFold fold = MetadataFold.empty();

    private ConfigurationsImage apply(List<ApiMessageAndVersion> records) {
        return fold.replay(MetadataRecords.batch(records, 0)).image().configs();
    }

    @Test
    void theRowsAreWrittenAndReadAsTheirPageSays() throws IOException {
        var topic =
                new LinkedTopic(
                        "prod",
                        "orders",
                        new Uuid(0, 7),
                        LinkedTopic.State.FOLLOWING,
                        "",
                        Map.of("retention.ms", "-1"),
                        Set.of(0, 9));
        var partition = new PartitionId(TOPIC, 1);
        var accidents =
                new LinkAccidents(
                        Optional.of(new LinkAccidents.Stop("LOG_TRUNCATED", "why", 90)),
                        List.of(new LinkAccidents.Gap(10, 30, 1000)),
                        20,
                        OptionalLong.of(10));
        List<ApiMessageAndVersion> records =
                new ArrayList<>(LINK.records(ConfigurationsImage.EMPTY));
        records.addAll(
                List.of(
                        topic.record(TOPIC),
                        LinkLeftovers.TOPICS.added("prod", "payments"),
                        LinkLeftovers.GROUPS.added("prod", "billing"),
                        accidents.record(partition)));

        ConfigurationsImage configs = apply(records);

        assertThat(
                        records.stream()
                                .map(each -> (ConfigRecord) each.message())
                                .map(row ->
                                        String.join(
                                                        " ",
                                                        row.resourceName(),
                                                        row.name(),
                                                        row.value())
                                                .strip()))
                .containsExactlyElementsOf(
                        Files.readAllLines(Path.of("src/test/resources/golden/v1/links.txt")));
        assertThat(LinkRow.all(configs)).containsExactly(LINK);
        assertThat(LinkedTopic.of(configs, TOPIC)).contains(topic);
        assertThat(LinkAccidents.of(configs, partition)).isEqualTo(accidents);
        assertThat(LinkLeftovers.TOPICS.of(configs, "prod")).containsExactly("payments");
        assertThat(LinkLeftovers.TOPICS.of(configs, "pro")).isEmpty();
    }

    @Test
    void aLargeTrustStoreTakesSeveralRowsAndLeavesNoneBehind() {
        LinkRow large =
                LINK.withSource(
                        new LinkRow.Source(
                                "a:1",
                                "id",
                                Map.of("ssl.truststore.certificates", "x😀".repeat(100_000)),
                                Optional.empty()));

        ConfigurationsImage configs = apply(large.records(ConfigurationsImage.EMPTY));
        assertThat(LinkRow.all(configs)).containsExactly(large);
        configs = apply(LINK.records(configs));
        assertThat(LinkRow.all(configs)).containsExactly(LINK);
        assertThat(apply(LinkRow.forgotten(configs, "prod")).isEmpty()).isTrue();
    }
}
