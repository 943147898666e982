// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.batch.TestBatches;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.BodyBlocks;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.memory.MemoryObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

final class DirectSegmentTest {
    private static final PartitionId BUSY = new PartitionId(new Uuid(7, 9), 0);
    private static final PartitionId QUIET = new PartitionId(new Uuid(7, 9), 1);
    private static final PackFacts SEGMENT =
            PackFacts.segment("cluster", new ShardId(1, 1, 0), "writer", 1_000);
    private static final ByteBuffer MANY = TestBatches.plain(0, 1, 1_000, 4, 30);
    private static final ByteBuffer FEW = TestBatches.plain(40, 1, 1_000, 1, 5);

    private final MemoryObjectStore store = new MemoryObjectStore(InstantSource.system());

    /// Puts the journal under the key `j`.
    ///
    /// @return the key of its direct segment
    private String put(boolean lettingGo) throws IOException {
        PackWriter writer = PackWriter.inMemory(100);
        SectionBuilder busy = writer.section(PartitionLedger.open(BUSY, "orders", "{}", 0, 0));
        busy.append(MANY.duplicate(), 1_000).fact(new ControlFact.LogStartMoved(1));
        if (lettingGo) {
            writer.letGo(sections ->
                    BodyBlocks.of(
                            sections.stream()
                                    .map(section -> section.partition().equals(BUSY) ? MANY : FEW)
                                    .toList()));
        }
        writer.section(PartitionLedger.open(QUIET, "orders", "{}", 0, 40))
                .append(FEW.duplicate(), 1_000);
        PackWriter.Detached direct = writer.detach(busy, SEGMENT, 0xabcdef);
        store.put(direct.key(), direct.pack().body(), PutMode.OVERWRITE);
        store.put("j", writer.finish(SectionFoldTest.journal(10, 20)).body(), PutMode.OVERWRITE);
        return direct.key();
    }

    private PackSection busy() throws IOException {
        return PackReader.open(store, "j").sectionIn("j", BUSY);
    }

    @Test
    void readersFindTheBytesWhereTheJournalSays() throws IOException {
        String key = put(false);

        PackIndex journal = PackReader.open(store, "j");

        assertThat(busy().objectKey("j")).isEqualTo(key);
        assertThat(PackReader.readSection(store, "j", busy())).isEqualTo(MANY);
        assertThat(PackReader.readSection(store, "j", journal.sectionIn("j", QUIET)))
                .isEqualTo(FEW);
        assertThat(PackedIndex.of(journal).open("j", null)).isEqualTo(journal);
        assertThat(new SlimSections().of(journal).sectionIn("j", BUSY).objectKey("j"))
                .isEqualTo(key);
        assertThat(busy().at(20).objectKey("copy")).isEqualTo("copy");
    }

    @Test
    void theJournalTellsTheRowOfAnOrdinarySegment() throws IOException {
        String key = put(false);

        SegmentEntry row = SegmentEntry.of(busy(), Objects.requireNonNull(busy().direct()));

        PackIndex segment = PackReader.open(store, key, row.bytes(), row.indexCrc());
        assertThat(row.key("orders", BUSY)).isEqualTo(key);
        assertThat(row).isEqualTo(SegmentEntry.of(segment, 1, 0, 0xabcdef, false));
        assertThat(PackReader.readSection(store, key, segment.sectionIn(key, BUSY)))
                .isEqualTo(MANY);
    }

    @Test
    void anotherPackCanNameItToo() throws IOException {
        put(false);
        PackWriter copy = PackWriter.inMemory();
        copy.name(busy());

        store.put("copy", copy.finish(SectionFoldTest.journal(1, 2)).body(), PutMode.IF_ABSENT);

        assertThat(new PackTails(store).open("copy", null).index().sections())
                .containsExactly(busy());
    }

    @Test
    void damageNamesTheSegment() throws IOException {
        String key = put(false);
        byte[] bytes = WholeObjects.read(store, key);
        bytes[50] ^= 1;
        store.put(key, ObjectBody.of(bytes), PutMode.OVERWRITE);

        assertThatThrownBy(() -> PackReader.readSection(store, "j", busy()))
                .isInstanceOf(CorruptObjectException.class)
                .hasMessageContaining(key);
    }

    @Test
    void aSectionThatEndsInATransactionStaysInItsJournal() throws IOException {
        PackWriter writer = PackWriter.inMemory();
        SectionBuilder section = writer.section(PartitionLedger.open(BUSY, "orders", "{}", 0, 0));
        section.append(
                TestBatches.transactional(
                        0, 1, 9, 0, 0, TestBatches.records(new Random(1), 900, 1, 5)),
                1_000);

        assertThatThrownBy(() -> writer.detach(section, SEGMENT, 1))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void theBytesOfVersionTwoStayAsTheyAre() throws IOException {
        for (boolean lettingGo : List.of(false, true)) {
            String key = put(lettingGo);
            assertThat(WholeObjects.read(store, "j")).isEqualTo(golden("journal.pack"));
            assertThat(WholeObjects.read(store, key)).isEqualTo(golden("direct-segment.pack"));
        }
    }

    private static byte[] golden(String name) throws IOException {
        try (InputStream in = DirectSegmentTest.class.getResourceAsStream("/golden/v2/" + name)) {
            return Objects.requireNonNull(in, name).readAllBytes();
        }
    }
}
