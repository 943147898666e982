// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.memory.MemoryObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.junit.jupiter.api.Test;

class OtherControlTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/v3/segment.pack");

    @Test
    void aGapAndAnEmptiedMarkerAreTheBytesOfVersionThree() throws IOException {
        ByteBuffer marker = ByteBuffer.allocate(BatchHeader.HEADER_BYTES);
        DefaultRecordBatch.writeEmptyHeader(
                marker,
                BatchHeader.MAGIC,
                7,
                (short) 1,
                -1,
                9,
                9,
                2,
                TimestampType.CREATE_TIME,
                5,
                true,
                true);
        ObjectStore store = new MemoryObjectStore(InstantSource.system());
        try (PackWriter writer = PackWriter.inMemory()) {
            writer.section(new PartitionId(new Uuid(1, 2), 0), "linked", 0, List.of())
                    .append(Batches.gap(0, 9, 2))
                    .append(marker.flip());
            store.put(
                    "s",
                    writer.finish(PackFacts.segment("cluster", new ShardId(1, 1, 0), "test", 6))
                            .body(),
                    PutMode.IF_ABSENT);
        }
        byte[] bytes = WholeObjects.read(store, "s");
        if (Boolean.getBoolean("golden.write")) {
            Files.write(GOLDEN, bytes);
        }

        assertThat(bytes).isEqualTo(Files.readAllBytes(GOLDEN));
        assertThat(ByteBuffer.wrap(bytes).getShort(bytes.length - 16)).isEqualTo((short) 3);
        PackSection section = PackReader.open(store, "s").sections().getFirst();
        assertThat(section.hasOtherControl()).isTrue();
        assertThat(section.producers()).isEmpty();
    }
}
