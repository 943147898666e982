// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.varve.broker.feature.restore.TopicRestoreRoutes;
import io.varve.broker.metadata.TopicToRestore;
import io.varve.broker.metadata.TopicsToRestore;
import io.varve.cli.durability.BrokerNode;
import io.varve.cli.durability.Ended;
import io.varve.cli.durability.Program;
import io.varve.cli.shell.BrokerHttp;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackWriter;
import io.varve.manifest.pack.SectionBuilder;
import io.varve.manifest.partition.ManifestChange;
import io.varve.manifest.partition.ManifestRank;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.s3.MinioCommand;
import io.varve.objectstore.wire.Fault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: the times of an undelete and of `--keep-later` over a bucket 30 ms away, which it prints.
/// `-Dfar.long=true` for 1 TB in 1,000 partitions, `-Dfar.journals` for the records that no segment
/// has yet.
///
/// Method: one real segment stands for all, as hard links; only the last partition's first segment
/// can be read. The cluster opens the topic with manifests that name them, and a producer adds the
/// journals.
@Tag("long")
class FarUndeleteIT {
    private static final boolean LONG = Boolean.getBoolean("far.long");
    private static final int PARTITIONS = LONG ? 1_000 : 50;
    private static final int SEGMENTS = 8;
    private static final int RECORDS = LONG ? 125 : 2;
    private static final int JOURNALS = Integer.getInteger("far.journals", 10);
    private static final String TOPIC = "far";
    private static final Uuid ID = new Uuid(7, 7);

    @TempDir Path folder;

    @Test
    void aLargeTopicComesBackWithoutARequestForItsRecords() throws Exception {
        Optional<Path> minio = MinioCommand.find();
        assumeTrue(minio.isPresent(), "no MinIO here: bin/test-servers minio install builds one");
        try (MinioBucket bucket = MinioBucket.start(minio.orElseThrow(), folder);
                BrokerNode broker = BrokerNode.in(folder)) {
            bucket.environment().forEach(broker::withEnvironment);
            broker.with("archive.bucket", bucket.urlWithoutLink())
                    .with("log.file.bytes", "16777216")
                    .with("archive.interval.ms", "100")
                    .start();
            long bytes = openLargeTopic(bucket, broker);
            LongAdder forRecords = new LongAdder();
            Map<String, LongAdder> requests = count(bucket, forRecords);
            writeJournalsAndDelete(broker);
            bucket.answerAfter(Duration.ofMillis(30));
            requests.clear();

            long beganNs = System.nanoTime();
            Ended ended =
                    Program.run(
                            folder,
                            bucket.environment(),
                            Duration.ofMinutes(5),
                            "topic",
                            "undelete",
                            TOPIC,
                            "--bootstrap",
                            broker.kafka());
            double open = (System.nanoTime() - beganNs) / 1e9;
            String asked = requests.toString();

            assertThat(ended.exitCode()).as("%s", ended.said()).isZero();
            assertThat(forRecords.sum()).isZero();
            assertThat(valueBytesAt(broker, PARTITIONS - 1, 0)).isEqualTo(1_000_000);
            double read = (System.nanoTime() - beganNs) / 1e9;
            assertThat(valueBytesAt(broker, 0, SEGMENTS * RECORDS + JOURNALS - 1)).isEqualTo(500);
            System.out.printf(
                    Locale.ROOT,
                    "undelete over a far bucket: gigabytes=%.1f, partitions=%d, journals=%d, open=%.1f s, firstRead=%.1f s, requests=%s%n",
                    bytes / 1e9,
                    PARTITIONS,
                    JOURNALS,
                    open,
                    read,
                    asked);
        }
    }

    @Test
    void theRecordsOfALargeTopicComeBackWhileItsProducerWrites() throws Exception {
        Optional<Path> minio = MinioCommand.find();
        assumeTrue(minio.isPresent(), "no MinIO here: bin/test-servers minio install builds one");
        try (MinioBucket bucket = MinioBucket.start(minio.orElseThrow(), folder);
                BrokerNode broker = BrokerNode.in(folder)) {
            bucket.environment().forEach(broker::withEnvironment);
            broker.with("archive.bucket", bucket.urlWithoutLink())
                    .with("log.file.bytes", "16777216")
                    .start();
            long bytes = openLargeTopic(bucket, broker);
            BrokerHttp http = new BrokerHttp(broker.http());
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.kafka()));
                    TimedProducer producer = new TimedProducer(broker.kafka(), TOPIC, PARTITIONS)) {
                producer.awaitAnswers(Math.max(100, PARTITIONS));
                http.post("/api/v1/archive/flush?segments=false");
                long before = System.currentTimeMillis();
                admin.deleteRecords(
                                IntStream.range(0, PARTITIONS)
                                        .boxed()
                                        .collect(
                                                Collectors.toMap(
                                                        number -> new TopicPartition(TOPIC, number),
                                                        _ -> RecordsToDelete.beforeOffset(-1))))
                        .all()
                        .get();
                http.post("/api/v1/archive/flush?segments=true");
                bucket.answerAfter(Duration.ofMillis(30));
                var _ = producer.takeP99Ms();
                producer.awaitAnswers(Math.max(100, PARTITIONS));
                double quietMs = producer.takeP99Ms();
                Map<String, LongAdder> requests = count(bucket, new LongAdder());

                long beganNs = System.nanoTime();
                Ended ended =
                        Program.run(
                                folder,
                                bucket.environment(),
                                Duration.ofMinutes(5),
                                "recover",
                                "run",
                                "--topic",
                                TOPIC,
                                "--at",
                                String.valueOf(before),
                                "--in-place",
                                "--keep-later",
                                "--yes",
                                "--bucket",
                                bucket.urlWithoutLink(),
                                "--bootstrap",
                                broker.kafka());
                double seconds = (System.nanoTime() - beganNs) / 1e9;
                double besideMs = producer.takeP99Ms();
                String asked = requests.toString();

                assertThat(ended.exitCode()).as("%s", ended.said()).isZero();
                assertThat(
                                admin.listOffsets(
                                                IntStream.range(0, PARTITIONS)
                                                        .boxed()
                                                        .collect(
                                                                Collectors.toMap(
                                                                        number ->
                                                                                new TopicPartition(
                                                                                        TOPIC,
                                                                                        number),
                                                                        _ ->
                                                                                OffsetSpec
                                                                                        .earliest())))
                                        .all()
                                        .get()
                                        .values())
                        .allMatch(start -> start.offset() == 0);
                assertThat(valueBytesAt(broker, PARTITIONS - 1, 0)).isEqualTo(1_000_000);
                assertThat(valueBytesAt(broker, 0, (long) SEGMENTS * RECORDS))
                        .isEqualTo(TimedProducer.VALUE_BYTES);
                System.out.printf(
                        Locale.ROOT,
                        "keep-later over a far bucket: gigabytes=%.1f, partitions=%d, took=%.1f s, p99 before=%.0f ms, beside it=%.0f ms, requests=%s%n",
                        bytes / 1e9,
                        PARTITIONS,
                        seconds,
                        quietMs,
                        besideMs,
                        asked);
            }
        }
    }

    /// The requests from now on, by method and kind of object.
    private static Map<String, LongAdder> count(MinioBucket bucket, LongAdder forRecords) {
        Map<String, LongAdder> requests = new ConcurrentSkipListMap<>();
        bucket.answers()
                .follow(request -> {
                    requests.computeIfAbsent(
                                    request.replaceFirst(
                                            "(\\w+) [^?]*/(journal|segments|manifest|pages)/.*|(\\w+) .*",
                                            "$1$3 $2"),
                                    _ -> new LongAdder())
                            .increment();
                    if (request.matches("[^?]*/topics/" + TOPIC + "/[^?]*/segments/.*")) {
                        forRecords.increment();
                    }
                    return Fault.PASS;
                });

        return requests;
    }

    /// @return its bytes
    private long openLargeTopic(MinioBucket bucket, BrokerNode broker) throws Exception {
        try (ObjectStore store = bucket.openDirectly()) {
            PartitionId last = new PartitionId(ID, PARTITIONS - 1);
            SegmentEntry real = putSegment(store, last);
            List<SegmentEntry> rows =
                    IntStream.range(0, SEGMENTS)
                            .mapToObj(i ->
                                    new SegmentEntry(
                                            i * (long) RECORDS,
                                            (i + 1L) * RECORDS,
                                            (i + 1L) * RECORDS,
                                            1,
                                            1,
                                            0,
                                            real.bytes(),
                                            real.maxTimestampMs(),
                                            RECORDS,
                                            real.indexCrc(),
                                            false))
                            .toList();
            SegmentRun run = new SegmentRun(0, SEGMENTS * (long) RECORDS, rows, List.of());
            List<EpochStart> epochs = List.of(new EpochStart(0, 0));
            List<PartitionId> ids =
                    IntStream.range(0, PARTITIONS)
                            .mapToObj(number -> new PartitionId(ID, number))
                            .toList();
            ParallelReads.map(
                    ids,
                    id ->
                            ManifestStore.commit(
                                    store,
                                    ManifestChange.first(
                                            TOPIC,
                                            id,
                                            new ManifestRank(1, 0, 0),
                                            run,
                                            epochs,
                                            new Random(1))));
            for (PartitionId id : ids) {
                for (SegmentEntry row : rows.subList(id.equals(last) ? 1 : 0, SEGMENTS)) {
                    bucket.link(real.key(TOPIC, last), row.key(TOPIC, id));
                }
            }
            List<RestoredRow> partitions =
                    ids.stream()
                            .map(_ ->
                                    new RestoredRow(
                                            1, 0, run.endOffset(), new ManifestRef(1, 1), epochs))
                            .toList();
            TopicToRestore topic =
                    new TopicToRestore(
                            TOPIC, ID, 1, (short) -1, Map.of(), partitions, Optional.empty());
            new BrokerHttp(broker.http())
                    .post(
                            TopicRestoreRoutes.PATH + "test/open",
                            new TopicsToRestore("test", List.of(topic), List.of(), "").toJson());
            return run.bytes() * PARTITIONS;
        }
    }

    private SegmentEntry putSegment(ObjectStore store, PartitionId id) throws IOException {
        try (PackWriter writer = PackWriter.toFile(folder.resolve("segment"))) {
            SectionBuilder section = writer.section(id, TOPIC, 0, List.of());
            for (int offset = 0; offset < RECORDS; offset++) {
                section.append(
                        MemoryRecords.withRecords(
                                        offset,
                                        Compression.NONE,
                                        0,
                                        new SimpleRecord(
                                                System.currentTimeMillis(),
                                                null,
                                                new byte[1_000_000]))
                                .buffer());
            }
            PackWriter.Written written =
                    writer.finish(
                            PackFacts.segment(
                                    "test",
                                    new ShardId(1, 1, 0),
                                    "test",
                                    System.currentTimeMillis()));
            SegmentEntry entry = SegmentEntry.of(written.index(), 1, 1, 0, false);
            store.put(entry.key(TOPIC, id), written.body(), PutMode.IF_ABSENT);
            return entry;
        }
    }

    /// Each journal has a record of each partition.
    private static void writeJournalsAndDelete(BrokerNode broker) throws Exception {
        Map<String, Object> client =
                Map.of("bootstrap.servers", broker.kafka(), "linger.ms", "1000");
        try (KafkaProducer<byte[], byte[]> producer =
                        new KafkaProducer<>(
                                client, new ByteArraySerializer(), new ByteArraySerializer());
                Admin admin = Admin.create(client)) {
            for (int journal = 0; journal < JOURNALS; journal++) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(TOPIC, partition, null, new byte[500]));
                }
                producer.flush();
                new BrokerHttp(broker.http()).post("/api/v1/archive/flush?segments=false");
            }
            admin.deleteTopics(List.of(TOPIC)).all().get();
        }
    }

    private static int valueBytesAt(BrokerNode broker, int number, long offset) {
        TopicPartition partition = new TopicPartition(TOPIC, number);
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(
                        Map.of("bootstrap.servers", broker.kafka()),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);
            return consumer.poll(Duration.ofMinutes(2)).iterator().next().value().length;
        }
    }
}
