// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.batch.TestBatches;
import io.varve.manifest.pack.SectionReader.Range;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.memory.MemoryObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SectionReaderTest {
    private static final String KEY = "pack";
    private static final long BASE = 1L << 33;
    private static final int CHUNK_BYTES = 4_096;

    private final MemoryObjectStore store = new MemoryObjectStore(() -> Instant.EPOCH);

    /// Batches of two records and 20 KB at these distances from [#BASE].
    private PackSection put(long... batches) throws IOException {
        try (PackWriter writer = PackWriter.inMemory(CHUNK_BYTES)) {
            SectionBuilder section =
                    writer.section(new PartitionId(new Uuid(1, 2), 0), "orders", BASE, List.of());
            for (long at : batches) {
                section.skipTo(BASE + at).append(TestBatches.plain(BASE + at, 0, 1, 2, 10_000));
            }
            PackWriter.Written written =
                    writer.finish(PackFacts.segment("cluster", new ShardId(1, 1, 0), "test", 1));
            store.put(KEY, written.body(), PutMode.IF_ABSENT);
            return written.index().sections().getFirst();
        }
    }

    private static List<Long> read(SectionReader reader) throws IOException {
        List<Long> found = new ArrayList<>();
        assertThat(reader.forEach(batch -> found.add(batch.baseOffset() - BASE))).isTrue();
        return found;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30_000, SectionReader.READ_BYTES})
    void givesTheBatchesOfEveryRangeWhateverTheSizeOfARead(int readBytes) throws Exception {
        PackSection section = put(LongStream.range(0, 10).map(i -> 2 * i).toArray());

        for (long from = 0; from < 20; from++) {
            for (long end = from + 1; end <= 20; end++) {
                Range range = new Range(BASE + from, BASE + end, false);
                assertThat(read(SectionReader.of(store, KEY, section, range, readBytes)))
                        .isEqualTo(
                                LongStream.range(from / 2, (end + 1) / 2)
                                        .mapToObj(i -> 2 * i)
                                        .toList());
            }
        }
    }

    @Test
    void aHoleIsDamageUnlessTheSectionWasCompacted() throws Exception {
        PackSection section = put(0, 2, 8);

        assertThat(read(SectionReader.of(store, KEY, section, new Range(BASE, BASE + 10, true))))
                .containsExactly(0L, 2L, 8L);
        assertThatThrownBy(() ->
                        read(
                                SectionReader.of(
                                        store, KEY, section, new Range(BASE, BASE + 10, false))))
                .isInstanceOf(CorruptObjectException.class)
                .hasMessageContainingAll("records are missing", "baseOffset=" + (BASE + 4), KEY);
    }

    @Test
    void fetchedBytesAreCheckedToo() throws Exception {
        PackSection section = put(0, 2);
        ByteBuffer fetched =
                ByteBuffer.allocate((int) section.length())
                        .put(PackReader.readSection(store, KEY, section))
                        .flip();
        Range all = new Range(BASE, BASE + 4, false);
        assertThat(read(SectionReader.of(fetched, KEY, section, all))).containsExactly(0L, 2L);

        fetched.put(30_000, (byte) ~fetched.get(30_000));

        assertThatThrownBy(() -> read(SectionReader.of(fetched, KEY, section, all)))
                .isInstanceOf(CorruptObjectException.class)
                .hasMessageContaining("chunk crc mismatch");
    }
}
