// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.durability;

import static io.varve.cli.shell.JsonShape.assertJsonShape;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.cli.Run;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStores;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `varve audit --parquet` on the bucket of a real broker, read by DuckDB: the tables say what the
/// JSON says, and the examples of docs/audit.md find what is wrong.
class AuditTablesIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final List<TopicPartition> ORDERS =
            List.of(new TopicPartition("orders", 0), new TopicPartition("orders", 1));
    private static final String SEGMENTS = ".*/topics/orders/.*/segments/.*";

    @TempDir Path folder;

    @Test
    @Tag("long")
    void theTablesSayWhatTheJsonSaysAndTheExamplesFindWhatIsWrong() throws Exception {
        Path bucket = writtenBucket();
        JsonNode healthy = audit(0, bucket, "--parquet", folder.resolve("sunday").toString());
        List<Path> segments = Folders.files(bucket, SEGMENTS);
        Path gone = segments.getFirst();
        Path flipped = segments.getLast();
        Path orphan = orphanOf(flipped);
        Files.delete(gone);
        Folders.flip(flipped, Files.size(flipped) / 3);

        JsonNode damaged = audit(1, bucket, "--parquet", folder.resolve("monday").toString());

        assertThat(kinds(damaged)).contains("missing-object", "crc-mismatch", "orphan");
        try (Sql sql = new Sql(folder)) {
            equalTheJson(sql, "sunday", healthy);
            equalTheJson(sql, "monday", damaged);
            objectsEqualTheListing(sql, bucket);
            finds(sql, "Holes", bucket, gone);
            finds(sql, "Orphans", bucket, orphan);
            finds(sql, "Damaged records", bucket, flipped);
            assertThat(sql.example(page(), "largest topics").getFirst())
                    .containsEntry("topic", "orders");
            findsTheSameByAnInventory(sql, bucket, damaged);
        }
        saysWhatChanged(bucket, gone, orphan);
        readsOnlyWhatIsNew(bucket);
    }

    @Test
    void badInputIsOneLineThatNamesItAndChangesNothing() throws Exception {
        String bucket = "file://" + folder.resolve("bucket");
        try (ObjectStore store = ObjectStores.open(bucket)) {
            ClusterFiles.createIdentity(store, new ClusterIdentity(1, "q5nKQQJgTsmYWsLDJmvKxA", 1));
        }
        Path full = Files.createDirectory(folder.resolve("full"));
        Files.writeString(full.resolve("mine.txt"), "mine");
        Path other = Files.createDirectory(folder.resolve("other"));
        Files.writeString(
                other.resolve("audit.json"), "{\"clusterId\":\"x\",\"findings\":[],\"counts\":{}}");
        Path report = Files.createDirectory(folder.resolve("report")).resolve("manifest.json");
        Files.writeString(report, "{}");

        fails("exists already", bucket, "--parquet", full.toString());
        fails("no such folder", bucket, "--parquet", folder.resolve("no/such").toString());
        fails("no audit in this folder", bucket, "--since", full.toString());
        fails("audit of another cluster", bucket, "--since", other.toString());
        fails("not the URL of a manifest.json", bucket, "--inventory", "file://" + full);
        fails("not a manifest.json", bucket, "--inventory", "file://" + report);
        fails("holds no cluster", "file://" + full, "--parquet", folder.resolve("new").toString());
        Run diff = Run.of("audit", "diff", full.toString(), full.toString());
        assertThat(diff.exitCode()).isEqualTo(2);
        assertThat(diff.err()).contains("no audit in this folder");

        try (Stream<Path> left = Files.list(folder)) {
            assertThat(left.map(path -> path.getFileName().toString()))
                    .containsExactlyInAnyOrder("bucket", "full", "other", "report");
        }
        assertThat(Folders.files(full, ".*")).containsExactly(full.resolve("mine.txt"));
    }

    private static void fails(String why, String bucket, String option, String value) {
        Run run = Run.of("audit", "--bucket", bucket, option, value);
        assertThat(run.exitCode()).as(run.out()).isEqualTo(2);
        assertThat(run.err().lines()).as(run.err()).hasSize(1);
        assertThat(run.err()).contains(why);
    }

    private Path writtenBucket() throws Exception {
        SeededRecords records = SeededRecords.of(1_000, 4_000);
        try (BrokerNode broker =
                BrokerNode.in(folder.resolve("cluster"))
                        .with("archive.interval.ms", "50")
                        .with("archive.segment.age.ms", "1000")
                        .start()) {
            Cluster.createTopic(broker.kafka(), "orders", ORDERS.size());
            try (SeededProducer producer = new SeededProducer(broker.kafka(), 0, records, ORDERS)) {
                producer.start(60);
                Awaitility.await("segments")
                        .atMost(LIMIT)
                        .until(() -> Folders.files(broker.bucket(), SEGMENTS).size() > 4);
                producer.stop();
            }
            Cluster.flush(broker);
            broker.stop();
            return broker.bucket();
        }
    }

    /// The same bytes under a name that no manifest has, two hours old.
    private static Path orphanOf(Path segment) throws IOException {
        String name = segment.getFileName().toString();
        Path orphan =
                segment.resolveSibling(
                        name.substring(0, name.lastIndexOf('-') + 1) + "00000000000000aa");
        Files.copy(segment, orphan);
        Files.setLastModifiedTime(orphan, FileTime.from(Instant.now().minus(Duration.ofHours(2))));
        return orphan;
    }

    private JsonNode audit(int exitCode, Path bucket, String... more) throws IOException {
        List<String> arguments =
                new ArrayList<>(
                        List.of("audit", "--level", "bytes", "--bucket", "file://" + bucket));
        arguments.addAll(List.of("-o", "json"));
        arguments.addAll(Arrays.asList(more));
        Run run = Run.of(arguments.toArray(String[]::new));
        assertThat(run.exitCode()).as(run.err() + run.out()).isEqualTo(exitCode);
        assertJsonShape("audit", run.out());
        return new ObjectMapper().readTree(run.out());
    }

    private static List<String> kinds(JsonNode report) {
        List<String> kinds = new ArrayList<>();
        report.get("findings").forEach(finding -> kinds.add(finding.get("kind").asText()));
        return kinds;
    }

    private void equalTheJson(Sql sql, String audit, JsonNode report) throws Exception {
        List<Map<String, @Nullable Object>> expected = new ArrayList<>();
        for (JsonNode finding : report.get("findings")) {
            Map<String, @Nullable Object> row = new LinkedHashMap<>();
            finding.properties().forEach(field -> row.put(field.getKey(), value(field.getValue())));
            expected.add(row);
        }
        List<Map<String, @Nullable Object>> found =
                sql.rows("FROM '" + audit + "/findings.parquet'");
        found.forEach(row ->
                row.replaceAll(
                        (name, value) -> value instanceof Integer n ? (Long) (long) n : value));
        assertThat(found).isEqualTo(expected);
        assertThat(new ObjectMapper().readTree(folder.resolve(audit + "/audit.json").toFile()))
                .isEqualTo(report);
        assertThat(
                        sql.rows(
                                "SELECT count(*) n, sum(bytes)::BIGINT b FROM '"
                                        + audit
                                        + "/objects.parquet'"))
                .containsExactly(
                        Map.of(
                                "n", report.get("objects").asLong(),
                                "b", report.get("bytes").asLong()));
    }

    private static @Nullable Object value(JsonNode value) {
        return value.isNull() ? null : value.isNumber() ? (Object) value.asLong() : value.asText();
    }

    private void objectsEqualTheListing(Sql sql, Path bucket) throws Exception {
        List<String> listed = new ArrayList<>();
        Run run = Run.of("bucket", "ls", "--bucket", "file://" + bucket, "-o", "json");
        for (String line : run.out().lines().toList()) {
            JsonNode object = new ObjectMapper().readTree(line);
            listed.add(
                    object.get("key").asText()
                            + " "
                            + object.get("bytes").asLong()
                            + " "
                            + Instant.parse(object.get("lastModified").asText())
                                    .truncatedTo(ChronoUnit.MICROS));
        }
        List<String> inTable =
                sql.rows("FROM 'monday/objects.parquet'").stream()
                        .map(row ->
                                row.get("key")
                                        + " "
                                        + row.get("bytes")
                                        + " "
                                        + (row.get("lastModified") instanceof OffsetDateTime time
                                                ? time.toInstant()
                                                : row.get("lastModified")))
                        .toList();
        assertThat(inTable).isEqualTo(listed);
    }

    private static Path page() {
        Path here = Path.of("").toAbsolutePath();
        while (!Files.exists(here.resolve("docs/audit.md"))) {
            here = here.getParent();
        }
        return here.resolve("docs/audit.md");
    }

    private static void finds(Sql sql, String example, Path bucket, Path object) throws Exception {
        assertThat(sql.example(page(), example))
                .as(example)
                .extracting(row -> row.get("key"))
                .containsExactly(bucket.relativize(object).toString());
    }

    /// In the form of S3 Inventory, by a writer that is not ours.
    private void findsTheSameByAnInventory(Sql sql, Path bucket, JsonNode damaged)
            throws Exception {
        Path data = Files.createDirectories(folder.resolve("reports/data")).resolve("a.parquet");
        Path manifest =
                Files.createDirectories(folder.resolve("reports/2026-01-31T01-00Z"))
                        .resolve("manifest.json");
        var _ =
                sql.rows(
                        "COPY (SELECT 'b' AS bucket, key, true AS is_latest, bytes AS size, lastModified AS last_modified_date FROM 'monday/objects.parquet' ORDER BY random()) TO '"
                                + data
                                + "' (FORMAT parquet, COMPRESSION snappy)");
        Files.writeString(
                manifest,
                "{\"sourceBucket\":\"b\",\"fileFormat\":\"Parquet\",\"files\":[{\"key\":\"x/b/daily/data/a.parquet\",\"size\":"
                        + Files.size(data)
                        + "}]}");

        JsonNode report = audit(1, bucket, "--inventory", "file://" + manifest);

        assertThat(report.get("findings")).isEqualTo(damaged.get("findings"));
        assertThat(report.get("objects")).isEqualTo(damaged.get("objects"));
    }

    private void saysWhatChanged(Path bucket, Path gone, Path orphan) throws Exception {
        String sunday = folder.resolve("sunday").toString();
        String monday = folder.resolve("monday").toString();

        Run run = Run.of("audit", "diff", sunday, monday, "-o", "json");

        assertThat(run.exitCode()).as(run.err()).isEqualTo(1);
        assertJsonShape("audit-diff", run.out());
        JsonNode changes = new ObjectMapper().readTree(run.out());
        assertThat(changes.get("newFindings")).hasSizeGreaterThanOrEqualTo(3);
        assertThat(changes.get("added").get("objects").asLong()).isEqualTo(1);
        assertThat(changes.get("removed").get("objects").asLong()).isEqualTo(1);
        assertThat(changes.get("changed").get("objects").asLong()).isEqualTo(1);
        assertThat(Run.of("audit", "diff", sunday, monday).out())
                .contains("added " + bucket.relativize(orphan))
                .contains("removed " + bucket.relativize(gone));
        Run back = Run.of("audit", "diff", monday, sunday);
        assertThat(back.exitCode()).as(back.out()).isZero();
        Run same = Run.of("audit", "diff", monday, monday);
        assertThat(same.out()).contains("new findings: 0").contains("objects added: 0");
    }

    /// What had a finding is read again, and what is whole is not.
    private void readsOnlyWhatIsNew(Path bucket) throws Exception {
        String monday = folder.resolve("monday").toString();
        String tuesday = folder.resolve("tuesday").toString();

        JsonNode whole = audit(1, bucket);
        JsonNode since = audit(1, bucket, "--since", monday, "--parquet", tuesday);
        JsonNode sinceThat = audit(1, bucket, "--since", tuesday);

        assertThat(since.get("findings")).isEqualTo(whole.get("findings"));
        assertThat(sinceThat.get("findings")).isEqualTo(whole.get("findings"));
        assertThat(since.get("requests").asLong()).isLessThan(whole.get("requests").asLong());
        assertThat(sinceThat.get("requests").asLong()).isEqualTo(since.get("requests").asLong());
    }
}
