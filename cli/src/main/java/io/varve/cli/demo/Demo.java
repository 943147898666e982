// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.demo;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.admin.archive.FlushRounds;
import io.varve.broker.http.AdminView.Flushed;
import io.varve.broker.http.AdminView.PartitionStorage;
import io.varve.broker.http.AdminView.TopicStorage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// One run of the demo: its state, and its steps in the order in which [DemoScript] calls them.
/// Owner: one thread.
final class Demo implements AutoCloseable {
    static final String ORDERS = "orders";
    static final String EVENTS = "events";

    /// How the names of all groups begin.
    static final String GROUPS = "demo-";

    private static final List<NewTopic> TOPICS =
            List.of(
                    new NewTopic(ORDERS, 3, (short) DemoCluster.BROKERS)
                            .configs(Map.of("max.message.bytes", "900000")),
                    new NewTopic(EVENTS, 2, (short) DemoCluster.BROKERS)
                            .configs(Map.of("local.retention.ms", "1000")),
                    pipelineTopic(Pipeline.REQUESTS),
                    pipelineTopic(Pipeline.DEBITS),
                    pipelineTopic(Pipeline.CREDITS));
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");

    /// What the architecture promises: the interval, and as much again for a journal that was on
    /// its way.
    private static final long LOSS_MS_MAX = 10_000;

    private static final int RECORDS_PER_SECOND = 40;
    private static final Duration BOOKED_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration FREED_TIMEOUT = Duration.ofSeconds(20);

    private final DemoCluster cluster;
    private final SplittableRandom random;
    private final Truth truth = new Truth();
    private final List<Writer> writers = new ArrayList<>();
    private @Nullable Writer steady;
    private @Nullable Pipeline pipeline;
    private @Nullable GroupMember member;
    private Optional<Promises> promises = Optional.empty();
    private long booked;
    private long killedAtMs;
    private long restoreStartNs;
    private Optional<Comparison.Result> restored = Optional.empty();
    private DemoReport.Rpo lost = new DemoReport.Rpo(0, 0, 0);

    /// @param cluster closed with the demo
    Demo(DemoCluster cluster, long seed) {
        this.cluster = cluster;
        this.random = new SplittableRandom(seed);
    }

    Mistake mistake() {
        return new Mistake(cluster, partitionsOf(ORDERS));
    }

    /// What `--secure` adds.
    Optional<Safeguards> safeguards() {
        return cluster.safeguards();
    }

    private static NewTopic pipelineTopic(String name) {
        return new NewTopic(name, Pipeline.PARTITIONS, (short) DemoCluster.BROKERS)
                .configs(Map.of());
    }

    static List<String> topicNames() {
        return TOPICS.stream().map(NewTopic::name).toList();
    }

    private static List<TopicPartition> partitionsOf(String... topics) {
        List<TopicPartition> partitions = new ArrayList<>();
        for (NewTopic topic : TOPICS) {
            if (List.of(topics).contains(topic.name())) {
                for (int partition = 0; partition < topic.numPartitions(); partition++) {
                    partitions.add(new TopicPartition(topic.name(), partition));
                }
            }
        }
        return partitions;
    }

    /// The partitions whose records the [Truth] knows: all but those of the bookings.
    private static List<TopicPartition> partitions() {
        return partitionsOf(ORDERS, EVENTS, Pipeline.REQUESTS);
    }

    private Writer writer(String codec, String... topics) {
        return new Writer(cluster.clients(), codec, partitionsOf(topics), truth, random.split());
    }

    String startBrokers() throws CommandFailure, InterruptedException {
        return cluster.start();
    }

    String createTopics() throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(cluster.admin().properties())) {
            admin.createTopics(TOPICS).all().get();
        }
        return String.join(", ", topicNames()) + "; " + EVENTS + " with local.retention.ms=1000";
    }

    void startWriters() {
        CODECS.forEach(codec -> writers.add(writer(codec, ORDERS, EVENTS)));
        writers.add(writer("none", Pipeline.REQUESTS));
        writers.forEach(writer -> writer.start(RECORDS_PER_SECOND));
    }

    /// These clients run through the mistake and its undo.
    String startClients(Duration limit) throws CommandFailure {
        CODECS.forEach(codec -> writers.add(writer(codec, ORDERS)));
        writers.forEach(writer -> writer.start(RECORDS_PER_SECOND));
        member =
                new GroupMember(
                        cluster.clients(), GROUPS + "running", "consumer", List.of(ORDERS), truth);
        return writers.size()
                + " producers write, and a consumer has read "
                + readOn(limit)
                + " records";
    }

    String stopClients(Duration limit) throws CommandFailure, InterruptedException {
        long read = readOn(limit);
        var _ = stopWriters();
        closeMember();
        return "no producer has failed, and the consumer has read " + read + " more";
    }

    private long readOn(Duration limit) throws CommandFailure {
        long read = Objects.requireNonNull(member).read(1, limit);
        if (read == 0) {
            throw new CommandFailure("the running consumer read nothing: topic=" + ORDERS);
        }
        return read;
    }

    private void closeMember() {
        Optional.ofNullable(member).ifPresent(GroupMember::close);
        member = null;
    }

    String startPipeline() {
        pipeline = Pipeline.start(cluster.clients(), truth);
        return "a transaction books requests: a debit and a credit for each, and their offsets";
    }

    private Pipeline runningPipeline() throws CommandFailure {
        Pipeline running = Optional.ofNullable(pipeline).orElseThrow();
        running.requireRunning();
        return running;
    }

    /// What the clients have done so far; none of them may have failed.
    String progress() throws CommandFailure {
        requireSound(writers);
        return truth.count() + " records acknowledged, " + runningPipeline().progress();
    }

    private void closePipeline() {
        Optional.ofNullable(pipeline).ifPresent(Pipeline::close);
        pipeline = null;
    }

    /// A producer that is silent while the broker dies, and goes on after it.
    void writeSteadily(int records) throws CommandFailure {
        Writer writer = steady;
        if (writer == null) {
            writer = writer("none", ORDERS, EVENTS, Pipeline.REQUESTS);
            steady = writer;
        }
        for (int i = 0; i < records; i++) {
            writer.send();
        }
        writer.flush();
        requireSound(List.of(writer));
    }

    String stopWriters() throws CommandFailure, InterruptedException {
        for (Writer writer : writers) {
            writer.stop();
        }
        writers.forEach(Writer::flush);
        requireSound(writers);
        closeWriters();
        return truth.count() + " records acknowledged, codecs " + String.join(" ", CODECS);
    }

    private static void requireSound(List<Writer> writers) throws CommandFailure {
        for (Writer writer : writers) {
            Exception failure = writer.failure();
            if (failure != null) {
                throw new CommandFailure("a producer failed: " + failure, failure);
            }
        }
    }

    private void closeWriters() {
        writers.forEach(Writer::close);
        writers.clear();
    }

    String readAsGroups(long records, Duration limit) throws CommandFailure {
        long classic = readAs(GROUPS + "classic", "classic", records, limit);
        long consumer = readAs(GROUPS + "consumer", "consumer", records, limit);
        return "classic group read " + classic + ", KIP-848 group read " + consumer;
    }

    private long readAs(String group, String protocol, long records, Duration limit)
            throws CommandFailure {
        try (GroupMember member =
                new GroupMember(
                        cluster.clients(), group, protocol, List.of(ORDERS, EVENTS), truth)) {
            long read = member.read(records, limit);
            if (read == 0) {
                throw new CommandFailure("group read nothing: group=" + group);
            }
            return read;
        }
    }

    String flush() throws CommandFailure {
        Flushed flushed =
                new FlushRounds(
                                () ->
                                        cluster.https().stream()
                                                .map(http ->
                                                        FlushRounds.Broker.at(
                                                                http, "?segments=true"))
                                                .toList(),
                                FLUSH_TIMEOUT)
                        .flush(partitions());
        return flushed.partitions().size() + " partitions are in the bucket up to their end";
    }

    /// Waits until old offsets of the topic with a short local retention are in the bucket only.
    String awaitFreed() throws CommandFailure, InterruptedException {
        long deadlineNs = System.nanoTime() + FREED_TIMEOUT.toNanos();
        while (System.nanoTime() < deadlineNs) {
            List<PartitionStorage> partitions = new ArrayList<>();
            for (BrokerApi broker : cluster.https()) {
                partitions.addAll(
                        broker.get("/api/v1/topics/" + EVENTS + "/storage", TopicStorage.class)
                                .partitions());
            }
            if (!partitions.isEmpty()
                    && partitions.stream().allMatch(p -> p.hotStartOffset() > p.logStartOffset())) {
                return partitions.stream().map(Demo::shown).collect(Collectors.joining("; "));
            }
            java.util.concurrent.locks.LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
        throw new CommandFailure(
                "local disk was not freed in " + FREED_TIMEOUT.toSeconds() + " s: topic=" + EVENTS);
    }

    private static String shown(PartitionStorage p) {
        return EVENTS
                + "-"
                + p.partition()
                + ": "
                + p.logStartOffset()
                + " to "
                + p.hotStartOffset()
                + " from the bucket only, then to "
                + p.highWatermark()
                + " also on disk";
    }

    /// Compares everything on the running broker, where nothing may be missing.
    String compareBefore() throws CommandFailure {
        Comparison.Result result = Comparison.of(cluster.clients(), truth, partitions());
        require(result.mismatches());
        if (result.lostRecords() > 0) {
            throw new CommandFailure(
                    "acknowledged records are not there: records=" + result.lostRecords());
        }
        return result.matched() + " records identical, old ones from the bucket";
    }

    String killAndRemove() throws InterruptedException, IOException {
        killedAtMs = System.currentTimeMillis();
        long bytes = cluster.killAndRemove();
        closeWriters();
        closePipeline();
        return "kill -9 of all brokers under load, nothing flushed, "
                + bytes / 1_000_000
                + " MB of local data removed";
    }

    String recover() throws CommandFailure, IOException, InterruptedException {
        restoreStartNs = System.nanoTime();
        promises = Optional.of(cluster.recover());
        return "generation 2 is prepared in the bucket, restoredUntil "
                + promises.get().restoredUntil();
    }

    double sinceRestoreStart() {
        return (System.nanoTime() - restoreStartNs) / 1e9;
    }

    /// One record of each partition.
    String firstRead() throws CommandFailure {
        try (KafkaConsumer<byte[], byte[]> consumer = Comparison.consumer(cluster.clients())) {
            TopicPartition first = partitions().getFirst();
            consumer.assign(List.of(first));
            consumer.seekToBeginning(List.of(first));
            if (consumer.poll(Duration.ofSeconds(20)).isEmpty()) {
                throw new CommandFailure("nothing could be read: partition=" + first);
            }
            return "read from " + first;
        }
    }

    String compareAfter() throws CommandFailure {
        Comparison.Result result = Comparison.of(cluster.clients(), truth, partitions());
        restored = Optional.of(result);
        // Brokers are killed one after the other, and the last one acknowledges until its turn.
        long endMs = Math.max(killedAtMs, truth.lastAcknowledgedMs());
        long beforeKillMs = endMs - result.oldestLostMs().orElse(endMs);
        lost =
                new DemoReport.Rpo(
                        result.lostMs(truth) / 1e3, result.lostRecords(), beforeKillMs / 1e3);
        require(result.mismatches());
        if (beforeKillMs > LOSS_MS_MAX) {
            throw new CommandFailure(
                    "a lost record is older than the loss allows: msBeforeKill=" + beforeKillMs);
        }
        return result.matched()
                + " acknowledged records are back and identical, "
                + result.unacknowledged()
                + " more had no answer yet; "
                + lost.inWords();
    }

    /// Holds the report of `recover run` against what the clients know.
    String checkPromises() throws CommandFailure {
        Comparison.Result result = restored.orElseThrow();
        Promises promised = promises.orElseThrow();
        require(promised.broken(result, result.lostMs(truth)));
        return "the end offsets are as reported, nothing from before restoredUntil is lost, the loss"
                + " is within the reported "
                + promised.lossMsMax() / 1e3
                + " s";
    }

    /// Before the pipeline goes on: no transaction came back in part.
    String compareBooks() throws CommandFailure {
        Books books = Books.read(cluster.clients());
        require(books.mismatches());
        if (books.done().isEmpty()) {
            throw new CommandFailure("no booking came back");
        }
        return books.done().size()
                + " requests have their debit, credit and offset; "
                + books.waiting().size()
                + " have none of them";
    }

    /// Lets a new instance of the pipeline book all requests that wait.
    String finishBookings() throws CommandFailure {
        Map<TopicPartition, Long> ends;
        try (KafkaConsumer<byte[], byte[]> consumer = Comparison.consumer(cluster.clients())) {
            ends = consumer.endOffsets(partitionsOf(Pipeline.REQUESTS));
        }
        Pipeline again = Pipeline.start(cluster.clients(), truth);
        pipeline = again;
        again.awaitCommitted(ends, BOOKED_TIMEOUT);
        closePipeline();
        return again.progress();
    }

    String checkBooks() throws CommandFailure {
        Books books = Books.read(cluster.clients());
        require(books.mismatches());
        require(
                books.waiting().stream()
                        .map(id -> "a request is not booked: request=" + id)
                        .toList());
        booked = books.done().size();
        return "each of " + booked + " requests has one debit and one credit";
    }

    /// The requests that are booked exactly once; 0 until that was checked.
    long booked() {
        return booked;
    }

    Optional<Instant> restoredUntil() {
        return promises.map(Promises::restoredUntil);
    }

    String compareTopics() throws CommandFailure, ExecutionException, InterruptedException {
        require(TopicCheck.mismatches(cluster.admin(), TOPICS));
        return TOPICS.size() + " topics with their partitions and configs";
    }

    String compareGroups() throws CommandFailure, ExecutionException, InterruptedException {
        Comparison.Result result = restored.orElseThrow();
        long safeUntilMs = restoredUntil().orElseThrow().toEpochMilli() - 1;
        require(GroupCheck.mismatches(cluster.admin(), truth, result.ends(), safeUntilMs));
        return truth.commits().size() + " groups have every commit from before restoredUntil";
    }

    /// What the disaster cost: known once every record was compared.
    DemoReport.Rpo rpo() {
        return lost;
    }

    /// What was acknowledged and lost is gone: new records take its offsets. Called before anything
    /// is written again.
    void forgetLost() {
        restored.ifPresent(
                result -> result.lost().forEach((tp, lost) -> truth.forget(tp, lost.firstKey())));
    }

    String compareAtEnd() throws CommandFailure {
        Comparison.Result result = Comparison.of(cluster.clients(), truth, partitions());
        require(result.mismatches());
        if (result.lostRecords() > 0) {
            throw new CommandFailure(
                    "acknowledged records are not there: records=" + result.lostRecords());
        }
        return result.matched() + " acknowledged records identical, without the lost ones";
    }

    private static void require(List<String> mismatches) throws CommandFailure {
        if (!mismatches.isEmpty()) {
            throw new CommandFailure(mismatches.size() + " mismatches: " + mismatches.getFirst());
        }
    }

    /// Leaves the brokers running, for `--keep`.
    List<BrokerProcess> keep() {
        return cluster.release();
    }

    @Override
    public void close() {
        closeMember();
        closePipeline();
        closeWriters();
        Writer writer = steady;
        if (writer != null) {
            writer.close();
        }
        cluster.close();
    }
}
