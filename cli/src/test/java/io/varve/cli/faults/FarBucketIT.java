// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import io.varve.cli.durability.BrokerNode;
import io.varve.cli.durability.Ended;
import io.varve.cli.durability.Folders;
import io.varve.cli.durability.Program;
import io.varve.cli.faults.client.Ticks;
import io.varve.manifest.PartitionId;
import io.varve.objectstore.StorePrices;
import io.varve.objectstore.s3.MinioCommand;
import io.varve.objectstore.wire.Fault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A broker whose bucket answers each request after 30 ms, as stores in a cloud do.
/// `-Dfar.long=true` for the size at which that once hurt.
@Tag("long")
class FarBucketIT {
    private static final boolean LONG = Boolean.getBoolean("far.long");
    private static final Duration ANSWER_AFTER = Duration.ofMillis(30);
    private static final int PARTITIONS = LONG ? 1_000 : 100;
    private static final int VALUE_BYTES = 500;
    private static final Duration SECOND = Duration.ofSeconds(1);

    /// How long the archive is watched, and what it is told meanwhile. A checkpoint comes every 64
    /// journals, or every 5 minutes.
    private static final int SECONDS = LONG ? 1_200 : 12;

    private static final int FLOOR_SECONDS_MAX =
            (LONG ? 420 : 60) * Integer.getInteger("faults.patience", 1);
    private static final int INTERVAL_MS = LONG ? 5_000 : 100;
    private static final int SEGMENT_AGE_SECONDS = LONG ? 300 : 6;

    /// Journals of the data shard after the last segments when the cluster is lost: an hour has
    /// 720.
    private static final int JOURNALS = LONG ? 720 : 60;

    /// The journals after the last checkpoint do not count: see [LongHistory].
    private static final int JOURNALS_PER_CHECKPOINT = 64;

    /// What the restore window has kept.
    private static final int HOURS = LONG ? 24 : 3;

    /// Records of each partition that are in segments by then, and their size. In the long form,
    /// `-Dfar.gigabytes` of them are in the bucket: 1 to 1000.
    private static final int OLD_RECORDS = LONG ? 1_000 : 100;

    private static final int OLD_VALUE_BYTES = 1_000 * Integer.getInteger("far.gigabytes", 1);

    private static final int GROUPS = 20;
    private static final int PATIENCE = Integer.getInteger("faults.patience", 1);

    private static final Pattern OBJECT =
            Pattern.compile("(\\w+) /[^ ]*?/(journal|segments|manifest|checkpoint)/.*");

    @TempDir Path folder;

    private static MinioBucket farBucket(Path folder) throws IOException {
        Path minio = MinioCommand.find().orElse(null);
        if (minio == null) {
            String reason = "no MinIO here: bin/test-servers minio install builds one";
            System.out.println("SKIPPED: FarBucketIT: " + reason);
            return abort(reason);
        }
        MinioBucket bucket = MinioBucket.start(minio, folder);
        bucket.answerAfter(ANSWER_AFTER);
        return bucket;
    }

    private static BrokerNode broker(Path folder, MinioBucket bucket) throws IOException {
        BrokerNode broker =
                BrokerNode.in(folder)
                        .with("archive.bucket", bucket.urlWithoutLink())
                        .with("log.file.bytes", "16777216")
                        .with("log.local.retention.ms", "60000")
                        .with("offsets.topic.num.partitions", "50");
        bucket.environment().forEach(broker::withEnvironment);
        return broker;
    }

    private static List<TopicPartition> createTopic(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("far", PARTITIONS, (short) 1)))
                .all()
                .get(60, TimeUnit.SECONDS);
        List<TopicPartition> partitions = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            partitions.add(new TopicPartition("far", i));
        }
        return partitions;
    }

    private static Admin admin(BrokerNode broker) {
        return Admin.create(Map.of("bootstrap.servers", broker.kafka()));
    }

    private static KafkaProducer<byte[], byte[]> producer(BrokerNode broker) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", broker.kafka(), "linger.ms", "20"),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    private static void send(
            KafkaProducer<byte[], byte[]> producer, TopicPartition partition, byte[] value) {
        var _ =
                producer.send(
                        new ProducerRecord<>(
                                partition.topic(), partition.partition(), null, value));
    }

    /// One record into each partition.
    private static void write(
            KafkaProducer<byte[], byte[]> producer, List<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            send(producer, partition, new byte[VALUE_BYTES]);
        }
        producer.flush();
    }

    /// One record into each partition, spread over a second, so that every journal has some.
    private static void writeForASecond(
            KafkaProducer<byte[], byte[]> producer, List<TopicPartition> partitions) {
        long beganNs = System.nanoTime();
        int tenth = partitions.size() / 10;
        for (int i = 1; i <= 10; i++) {
            write(producer, partitions.subList((i - 1) * tenth, i * tenth));
            Ticks.pass(
                    SECOND.dividedBy(10).multipliedBy(i).minusNanos(System.nanoTime() - beganNs));
        }
    }

    // --- the archive keeps up ---

    /// Requests by kind, as `PUT journal`.
    private static final class Requests {
        private final Map<String, LongAdder> counts = new ConcurrentSkipListMap<>();

        Fault count(String request) {
            Matcher object = OBJECT.matcher(request);
            String kind = object.matches() ? object.group(1) + " " + object.group(2) : "others";
            counts.computeIfAbsent(kind, any -> new LongAdder()).increment();
            return Fault.PASS;
        }

        long of(String kind) {
            LongAdder count = counts.get(kind);
            return count == null ? 0 : count.sum();
        }
    }

    @Test
    void theFloorFollowsTheDiskStaysBoundedAndRequestsAreAsPlanned() throws Exception {
        Requests requests = new Requests();
        List<Double> lagSeconds = new ArrayList<>();
        List<Double> floorLagSeconds = new ArrayList<>();
        List<Long> diskBytes = new ArrayList<>();
        double seconds;
        boolean covered = false;
        try (MinioBucket bucket = farBucket(folder);
                BrokerNode broker =
                        broker(folder, bucket)
                                .with("archive.interval.ms", String.valueOf(INTERVAL_MS))
                                .with(
                                        "archive.segment.age.ms",
                                        String.valueOf(1_000 * SEGMENT_AGE_SECONDS))
                                .start();
                Admin admin = admin(broker);
                KafkaProducer<byte[], byte[]> producer = producer(broker)) {
            List<TopicPartition> partitions = createTopic(admin);
            bucket.answers().follow(requests::count);
            long beganNs = System.nanoTime();
            while (secondsSince(beganNs) < SECONDS
                    || (!covered && secondsSince(beganNs) < FLOOR_SECONDS_MAX)) {
                writeForASecond(producer, partitions);
                String metrics = broker.get("/metrics");
                lagSeconds.add(Collections.max(ofShards(metrics, "varve_archive_lag_seconds")));
                List<Double> floorLags = ofShards(metrics, "varve_archive_floor_lag_seconds");
                floorLagSeconds.add(Collections.max(floorLags));
                diskBytes.add(Folders.bytes(Folders.files(broker.data(), ".*")));
                // the metadata shard has few journals, and waits for its time
                covered |= Collections.min(floorLags) < secondsSince(beganNs) - 2;
            }
            seconds = secondsSince(beganNs);
        }

        report(requests, seconds, lagSeconds, floorLagSeconds, diskBytes);
        assertThat(covered).as("a checkpoint covers what was written first").isTrue();
        assertThat(Collections.max(lagSeconds)).isLessThan(10.0 * PATIENCE);
        assertThat(Collections.max(floorLagSeconds)).isLessThan(FLOOR_SECONDS_MAX);
        if (LONG) {
            int quarter = diskBytes.size() / 4;
            long early = Collections.max(diskBytes.subList(quarter, 2 * quarter));
            long late = Collections.max(diskBytes.subList(3 * quarter, diskBytes.size()));
            assertThat(late).as("bytes on disk").isLessThan(early + early / 2);
        }
        // Ticks come a twentieth sooner than the interval; each has a journal in the metadata too.
        assertThat(requests.of("PUT journal"))
                .isLessThanOrEqualTo(2 * (long) (1_000 * seconds / (0.95 * INTERVAL_MS)) + 100);
        long rounds = (long) seconds / SEGMENT_AGE_SECONDS + 1;
        assertThat(requests.of("PUT segments")).isPositive().isLessThan(PARTITIONS * rounds + 1);
        assertThat(requests.of("PUT manifest")).isLessThan(PARTITIONS * (rounds + 1) + 1);
        assertThat(requests.of("GET segments") + requests.of("GET journal"))
                .as("the store verifies uploads")
                .isLessThan(20);
        assertThat(requests.of("others")).isLessThan(200L + (long) seconds);
    }

    private static List<Double> ofShards(String metrics, String name) {
        return metrics.lines()
                .filter(line -> line.startsWith(name + "{"))
                .map(line -> Double.valueOf(line.substring(line.lastIndexOf(' ') + 1)))
                .toList();
    }

    /// What the same would cost in a month with the defaults for journals and segments.
    private static void report(
            Requests requests,
            double seconds,
            List<Double> lag,
            List<Double> floorLag,
            List<Long> diskBytes) {
        double months = 730 * 3_600.0 / seconds;
        double segments = requests.of("PUT segments") + requests.of("PUT manifest");
        double puts =
                requests.of("PUT journal") * INTERVAL_MS / 5_000.0
                        + requests.of("PUT checkpoint")
                        + segments * SEGMENT_AGE_SECONDS / 3_600;
        double usd =
                StorePrices.of("s3", Map.of())
                        .monthlyUsd(0, months * puts, months * requests.of("others"), 0);
        System.out.printf(
                "far bucket: partitions=%d, seconds=%.0f, lagMaxSeconds=%.1f, floorLagMaxSeconds=%.0f, diskMaxMiB=%d, diskMiB=%d, requests=%s, usdPerMonth=%.2f%n",
                PARTITIONS,
                seconds,
                Collections.max(lag),
                Collections.max(floorLag),
                Collections.max(diskBytes) >> 20,
                diskBytes.getLast() >> 20,
                requests.counts,
                usd);
    }

    // --- a restore ---

    @Test
    void aLostClusterIsReadAgainAsItWasLastAndHoursBefore() throws Exception {
        Path earlier = folder.resolve("earlier");
        Instant middle;
        try (MinioBucket bucket = farBucket(folder)) {
            long bytes = liveAndDie(bucket);
            middle = LongHistory.add(bucket, "far", HOURS);
            bucket.copyInto(earlier);
            System.out.printf(
                    "far bucket: gigabytes=%.2f, partitions=%d, hours=%d%n",
                    bytes / 1e9, PARTITIONS, HOURS);

            restore(bucket, folder);
        }
        try (MinioBucket bucket = farBucket(earlier)) {
            ThinnedHour.in(bucket);

            restore(bucket, earlier, "--at", middle.toString());
        }
    }

    /// @return bytes of the topic's segments
    private long liveAndDie(MinioBucket bucket) throws Exception {
        Uuid topicId;
        try (BrokerNode broker = broker(folder, bucket).with("archive.interval.ms", "100").start();
                Admin admin = admin(broker);
                KafkaProducer<byte[], byte[]> producer = producer(broker)) {
            List<TopicPartition> partitions = createTopic(admin);
            topicId = admin.listTopics().namesToListings().get().get("far").topicId();
            writeOldRecords(producer, partitions);
            run(bucket, "archive", "flush", "--segments", "--bootstrap", broker.kafka());
            LongAdder journals = new LongAdder();
            bucket.answers()
                    .follow(request -> {
                        journals.add(request.matches("PUT .*/1-0/journal/.*") ? 1 : 0);
                        return Fault.PASS;
                    });
            while (journals.sum() < JOURNALS + JOURNALS_PER_CHECKPOINT || !hasCheckpoints(bucket)) {
                write(producer, partitions);
                commit(admin, partitions);
            }
            run(bucket, "archive", "flush", "--bootstrap", broker.kafka());
        }
        Folders.deleteAll(folder.resolve("data"));
        return SharedSegments.ofLast(bucket, "far", new PartitionId(topicId, PARTITIONS - 1));
    }

    private static boolean hasCheckpoints(MinioBucket bucket) throws IOException {
        return bucket.count("shards/1/0-0/checkpoint/\\d+") > 0
                && bucket.count("shards/1/1-0/checkpoint/\\d+") > 0;
    }

    /// Restores the cluster, starts a broker in this folder, and prints how long each step took.
    private void restore(MinioBucket bucket, Path home, String... moment) throws Exception {
        List<String> command =
                new ArrayList<>(List.of("recover", "run", "--cluster", "--yes", "--force"));
        command.addAll(List.of("--bucket", bucket.urlWithoutLink()));
        command.addAll(List.of(moment));
        Requests requests = new Requests();
        try (BrokerNode broker = broker(home, bucket)) {
            bucket.answers().follow(requests::count);
            long beganNs = System.nanoTime();
            run(bucket, command.toArray(String[]::new));
            double prepared = secondsSince(beganNs);
            bucket.answers().end();
            broker.start();
            double started = secondsSince(beganNs);
            readOne(broker, new TopicPartition("far", PARTITIONS - 1));
            double read = secondsSince(beganNs);
            int groups;
            try (Admin admin = admin(broker)) {
                groups = admin.listGroups().all().get(60L * PATIENCE, TimeUnit.SECONDS).size();
            }

            System.out.printf(
                    "restore from a far bucket: moment=%s, prepared=%.1f s, started=%.1f s, firstRead=%.1f s, groupsKnown=%.1f s, requests=%s%n",
                    moment.length == 0 ? "newest" : "earlier",
                    prepared,
                    started,
                    read,
                    secondsSince(beganNs),
                    requests.counts);
            assertThat(groups).isEqualTo(GROUPS);
            assertThat(requests.of("GET segments"))
                    .as("only those with group offsets")
                    .isLessThan(4 * GROUPS);
        }
    }

    private void run(MinioBucket bucket, String... arguments) throws Exception {
        Ended ended = Program.run(folder, bucket.environment(), Duration.ofMinutes(5), arguments);
        assertThat(ended.exitCode()).as("%s", ended.said()).isZero();
    }

    /// Only those of the last partition have a value: see [SharedSegments].
    private static void writeOldRecords(
            KafkaProducer<byte[], byte[]> producer, List<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            byte[] value = new byte[partition.equals(partitions.getLast()) ? OLD_VALUE_BYTES : 0];
            for (int i = 0; i < OLD_RECORDS; i++) {
                send(producer, partition, value);
            }
        }
        producer.flush();
    }

    private static double secondsSince(long beganNs) {
        return (System.nanoTime() - beganNs) / 1e9;
    }

    /// Each group commits an offset of its own partition.
    private static void commit(Admin admin, List<TopicPartition> partitions) throws Exception {
        List<Future<Void>> commits = new ArrayList<>();
        for (int group = 0; group < GROUPS; group++) {
            Map<TopicPartition, OffsetAndMetadata> offset =
                    Map.of(partitions.get(group), new OffsetAndMetadata(1));
            commits.add(admin.alterConsumerGroupOffsets("group-" + group, offset).all());
        }
        for (Future<Void> commit : commits) {
            commit.get(30L * PATIENCE, TimeUnit.SECONDS);
        }
    }

    private static void readOne(BrokerNode broker, TopicPartition partition) {
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(
                        Map.of("bootstrap.servers", broker.kafka()),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            boolean late =
                    Ticks.passWhile(
                            Duration.ofMinutes(2),
                            () -> consumer.poll(Duration.ofMillis(100)).isEmpty());
            assertThat(late).as("no record read").isFalse();
        }
    }
}
