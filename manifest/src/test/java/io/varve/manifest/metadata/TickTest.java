// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.ShardId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;

class TickTest {
    private static final Tick TICK =
            new Tick(
                    1_767_225_600_000L,
                    41,
                    new TreeMap<>(Map.of(new ShardId(1, 1, 0), 1207L, new ShardId(1, 2, 0), 88L)));

    private static ConfigRecord row(String value) {
        return ((ConfigRecord) TICK.record().message()).setValue(value);
    }

    private static ConfigurationsImage after(MetadataFold fold, ApiMessageAndVersion record) {
        return fold.replay(MetadataRecords.batch(List.of(record), 0)).image().configs();
    }

    private static Optional<Tick> read(String value) {
        return Tick.of(
                after(MetadataFold.empty(), new ApiMessageAndVersion(row(value), (short) 0)));
    }

    @Test
    void readsAndWritesTheGoldenLine() throws Exception {
        String golden = Files.readString(Path.of("src/test/resources/golden/v1/tick.txt")).strip();

        assertThat(TICK.record().message()).isEqualTo(row(golden));
        assertThat(read(golden)).contains(TICK);
    }

    @Test
    void aLineOfAnotherFormIsDamage() {
        assertThatThrownBy(() -> read("timeMs=1 tookMs=1 ends=1:2"))
                .isInstanceOf(CorruptObjectException.class);
    }

    @Test
    void tellsANewTickFromOtherChanges() {
        MetadataFold fold = MetadataFold.empty();
        ConfigurationsImage drained = after(fold, DrainedBrokers.record(1, true));
        ConfigurationsImage ticked = after(fold, TICK.record());

        assertThat(Tick.isOnlyChange(drained, ticked)).isTrue();
        assertThat(Tick.isOnlyChange(ticked, after(fold, DrainedBrokers.record(2, true))))
                .isFalse();
    }
}
