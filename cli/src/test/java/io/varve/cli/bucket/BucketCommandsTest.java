// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.bucket;

import static io.varve.cli.shell.JsonShape.assertJsonShape;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.cli.Run;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackKind;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.pack.SectionBuilder;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.PutMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BucketCommandsTest {
    private static final String CLUSTER = "q5nKQQJgTsmYWsLDJmvKxA";

    @TempDir Path folder;
    private String bucket;

    @BeforeEach
    void makeABucketWithAnIdentity() throws ObjectStoreException {
        bucket = folder.resolve("bucket").toUri().toString();
        try (ObjectStore store = ObjectStores.open(bucket)) {
            ClusterFiles.createIdentity(store, new ClusterIdentity(1, CLUSTER, 1_000));
        }
    }

    @Test
    void listsWhatIsThere() {
        Run run = Run.of("bucket", "ls", "--bucket", bucket, "-o", "json");

        assertThat(run.exitCode()).isZero();
        List<String> lines = run.out().lines().toList();
        assertThat(lines).hasSize(1).first().asString().contains("varve.json");
        lines.forEach(line -> assertJsonShape("bucket-ls", line));
    }

    @Test
    void showsADocumentAsItIs() {
        Run run = Run.of("bucket", "show", "varve.json", "--bucket", bucket, "-o", "json");

        assertThat(run.exitCode()).isZero();
        assertThat(run.out()).contains(CLUSTER);
        assertJsonShape("bucket-show", run.out());
    }

    @Test
    void showsWhichSegmentAJournalNames() throws IOException {
        ShardId shard = new ShardId(1, 1, 0);
        String key = BucketKeys.journal(shard, 0);
        String segment;
        try (ObjectStore store = ObjectStores.open(bucket);
                PackWriter writer = PackWriter.inMemory()) {
            SectionBuilder section =
                    writer.section(new PartitionId(new Uuid(1, 2), 0), "orders", 0, List.of());
            section.append(
                    MemoryRecords.withRecords(
                                    0, Compression.NONE, 0, new SimpleRecord(1, new byte[1]))
                            .buffer());
            segment =
                    writer.detach(section, PackFacts.segment(CLUSTER, shard, "test", 1), 77).key();
            store.put(
                    key,
                    writer.finish(
                                    new PackFacts(
                                            PackKind.JOURNAL,
                                            CLUSTER,
                                            shard,
                                            0,
                                            1,
                                            1,
                                            1,
                                            0,
                                            "test",
                                            1))
                            .body(),
                    PutMode.IF_ABSENT);
        }

        Run run = Run.of("bucket", "show", key, "--bucket", bucket, "-o", "json");

        JsonNode shown = new ObjectMapper().readTree(run.out());
        assertThat(shown.at("/sections/0/direct").asBoolean()).isTrue();
        assertThat(shown.at("/directSegments/0").asText()).isEqualTo(segment);
    }

    @Test
    void aKeyThatIsNotThereIsAFailureThatNamesIt() {
        Run run = Run.of("bucket", "show", "generations/00000007/cut.json", "--bucket", bucket);

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err().lines()).hasSize(1);
        assertThat(run.err()).contains("generations/00000007/cut.json");
    }

    @Test
    void aBucketThatIsNotThereIsNotMade() {
        Path missing = folder.resolve("missing");

        for (String command : List.of("ls", "show varve.json", "cat orders/0")) {
            Run run = Run.of(("bucket " + command + " --bucket " + missing.toUri()).split(" "));

            assertThat(run.exitCode()).as(command).isEqualTo(2);
            assertThat(run.err().lines()).as(command).hasSize(1);
        }
        assertThat(Files.exists(missing)).isFalse();
    }

    @Test
    void catRefusesWhatIsNoPlace() {
        Run run = Run.of("bucket", "cat", "orders", "--bucket", bucket);

        assertThat(run.exitCode()).isEqualTo(2);
        assertThat(run.err()).contains("orders").contains("TOPIC/PARTITION");
    }
}
