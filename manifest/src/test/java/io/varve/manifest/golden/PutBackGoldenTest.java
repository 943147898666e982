// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.golden;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.pack.ControlFact;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackKind;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.partition.ManifestCodec;
import io.varve.manifest.partition.ManifestDelta;
import io.varve.manifest.partition.ManifestRank;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionState.ManifestRef;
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
import org.junit.jupiter.api.Test;

/// Goal: version 4 of manifests and packs is frozen. `-Dgolden.write=true` writes the files.
final class PutBackGoldenTest {
    private static final PartitionId ID = new PartitionId(new Uuid(1, 2), 0);
    private static final List<EpochStart> EPOCHS = List.of(new EpochStart(5, 0));

    private static void assertGolden(String name, byte[] bytes) throws IOException {
        Path file = Path.of("src/test/resources/golden/v1", name);
        if (Boolean.getBoolean("golden.write")) {
            Files.write(file, bytes);
        }
        assertThat(bytes).isEqualTo(Files.readAllBytes(file));
    }

    @Test
    void aManifestThatPutsRecordsBackIsWrittenAndReadAsEver() throws IOException {
        var rank = new ManifestRank(1, 0, 5);
        var row =
                new SegmentEntry(0, 100, 100, 1, 2, 0x11, 5_000, 6, 100, 0x1234abcd, false)
                        .lentBy("orders", ID);
        PartitionManifest manifest =
                PartitionManifest.first("orders", ID, rank, 100)
                        .apply(
                                rank,
                                List.of(
                                        new ManifestDelta.PutBack(
                                                new SegmentRun(0, 100, List.of(row), List.of()),
                                                EPOCHS)));

        byte[] bytes = ManifestCodec.encode(manifest);

        assertGolden("manifest-put-back.json", bytes);
        assertThat(ManifestCodec.decode(bytes, "golden")).isEqualTo(manifest);
    }

    @Test
    void aJournalThatPutsRecordsBackIsWrittenAndReadAsEver() throws IOException {
        List<ControlFact> facts =
                List.of(new ControlFact.PutBack(0, new ManifestRef(1, 2), EPOCHS));
        ObjectStore store = new MemoryObjectStore(InstantSource.system());
        try (PackWriter writer = PackWriter.inMemory()) {
            var _ = writer.section(ID, "orders", 100, List.of()).fact(facts.getFirst());
            store.put(
                    "j",
                    writer.finish(
                                    new PackFacts(
                                            PackKind.JOURNAL,
                                            "cluster",
                                            new ShardId(1, 1, 0),
                                            7,
                                            8,
                                            5,
                                            5,
                                            0,
                                            "test",
                                            6))
                            .body(),
                    PutMode.IF_ABSENT);
        }

        byte[] bytes = WholeObjects.read(store, "j");

        assertGolden("journal-put-back.pack", bytes);
        assertThat(ByteBuffer.wrap(bytes).getShort(bytes.length - 16)).isEqualTo((short) 4);
        assertThat(PackReader.open(store, "j").sections().getFirst().facts()).isEqualTo(facts);
    }
}
