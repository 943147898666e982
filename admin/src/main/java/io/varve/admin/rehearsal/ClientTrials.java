// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.rehearsal;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.recovery.RunView;
import io.varve.admin.rehearsal.RehearsalView.Checked;
import io.varve.admin.rehearsal.RehearsalView.Problem;
import io.varve.broker.metadata.ReadOnlyTopics;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RestoredSettings;
import io.varve.recovery.snapshot.GroupPlan;
import io.varve.recovery.verify.ClusterView;
import io.varve.recovery.verify.ClusterView.RecordView;
import io.varve.recovery.verify.RecordSample;
import io.varve.recovery.verify.RecoveryVerify;
import io.varve.recovery.verify.Verification;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// What a rehearsal does with Kafka's clients on the restored copy. The first step that finds a
/// problem is the last. Owner of [#run]: one thread; the results may be read by any.
final class ClientTrials {
    private static final String TIMEOUT_MS = "15000";

    /// Consumers that read samples at once, to hide the distance of the bucket.
    private static final int READERS_MAX = 8;

    private static final int SAMPLES_PER_READER_MIN = 16;
    private static final int TOPICS_WRITTEN_MAX = 8;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration RESUME_LIMIT = Duration.ofMinutes(1);

    private final ObjectStore store;
    private final RecoveryPlan plan;
    private final RehearsalLevel level;
    private final Cluster access;
    private final Properties client = new Properties();
    private final String bootstrap;
    private final InstantSource clock;
    private final Consumer<String> progress;
    private final Set<Problem> problems = Collections.synchronizedSet(new LinkedHashSet<>());
    private final AtomicLong records = new AtomicLong();
    private final AtomicInteger writes = new AtomicInteger();
    private volatile long partitions;
    private volatile RunView.@Nullable Rto rto;
    private volatile @Nullable String resumed;

    /// @param login client properties
    ClientTrials(
            ObjectStore store,
            RecoveryPlan plan,
            Rehearsal.Order order,
            String bootstrap,
            Map<String, String> login,
            Consumer<String> progress) {
        this.store = store;
        this.plan = plan;
        this.level = order.level();
        this.clock = order.clock();
        this.bootstrap = bootstrap;
        this.progress = progress;
        client.putAll(login);
        client.put("client.id", ScratchSettings.USER);
        client.put("metric.reporters", "");
        client.put("enable.metrics.push", "false");
        // A consumer goes from partition to partition, and waits for its last fetch each time.
        client.put("fetch.max.wait.ms", "20");
        client.put("retry.backoff.ms", "10");
        client.put(
                "max.partition.fetch.bytes", level == RehearsalLevel.bytes ? "4194304" : "65536");
        client.put("bootstrap.servers", bootstrap);
        client.put("request.timeout.ms", TIMEOUT_MS);
        client.put("default.api.timeout.ms", TIMEOUT_MS);
        this.access = order.connect().apply(bootstrap, clientProperties());
    }

    private Properties clientProperties() {
        Properties copy = new Properties();
        copy.putAll(client);
        return copy;
    }

    /// @param startNs when the restore began, as [System#nanoTime]
    /// @param mayChange whether records may be added to the restored topics
    /// @param afterOpening what is not to count as RTO, and comes before the long checks
    void run(long startNs, boolean mayChange, ScratchBroker.Work afterOpening)
            throws IOException, CommandFailure, InterruptedException {
        try (KafkaClusterView view = new KafkaClusterView(access, clientProperties(), clock)) {
            liftQuotas();
            // The stopwatch would wait for minutes for a damaged record.
            List<RecordSample> first =
                    each((topic, partition) ->
                                    Stream.of(
                                            RecordSample.at(
                                                    topic, partition, partition.logStart())))
                            .filter(sample -> sample.baseOffset() < sample.endOffset())
                            .limit(1)
                            .toList();
            long firstRecords = compare(view, first);
            if (!problems.isEmpty()) {
                return;
            }
            rto =
                    new RestoreTimes(bootstrap, clientProperties(), startNs, _ -> {})
                            .measure(plan.topics());
            writes.incrementAndGet();
            afterOpening.run();
            progress.accept("comparing the cluster with the bucket: level=" + level);
            view.rememberOffsets(
                    plan.topics().stream()
                            .filter(TopicPlan::isMounted)
                            .map(TopicPlan::name)
                            .collect(Collectors.toSet()));
            Verification whole =
                    RecoveryVerify.ofOpened(store, view, plan, level == RehearsalLevel.bytes);
            partitions = whole.partitions();
            records.addAndGet(level == RehearsalLevel.ends ? firstRecords : whole.records());
            whole.mismatches().forEach(mismatch -> problems.add(Problem.of(mismatch)));
            if (problems.isEmpty() && level == RehearsalLevel.samples) {
                compareSamples();
            }
            if (problems.isEmpty()) {
                resumeGroup(view);
            }
            if (problems.isEmpty() && mayChange) {
                append(view);
            }
        }
    }

    private <T> Stream<T> each(BiFunction<String, PartitionPlan, Stream<T>> ofPartition) {
        return plan.topics().stream()
                .filter(topic -> !topic.isMounted())
                .flatMap(topic ->
                        topic.partitions().stream()
                                .flatMap(partition -> ofPartition.apply(topic.name(), partition)));
    }

    /// The cluster's default quotas would apply to the rehearsal's own clients too.
    private void liftQuotas() throws CommandFailure {
        if (RestoredSettings.of(plan).image().clientQuotas().isEmpty()) {
            return;
        }
        String user =
                clientProperties().containsKey("sasl.mechanism")
                        ? ScratchSettings.USER
                        : "ANONYMOUS";
        var own =
                new ClientQuotaEntity(
                        Map.of(
                                ClientQuotaEntity.USER,
                                user,
                                ClientQuotaEntity.CLIENT_ID,
                                ScratchSettings.USER));
        List<ClientQuotaAlteration.Op> unlimited =
                Stream.of("consumer_byte_rate", "producer_byte_rate", "request_percentage")
                        .map(key -> new ClientQuotaAlteration.Op(key, 1e12))
                        .toList();
        try (Admin admin = access.admin()) {
            var _ =
                    access.ask(
                            "cannot lift the quotas",
                            admin.alterClientQuotas(
                                            List.of(new ClientQuotaAlteration(own, unlimited)))
                                    .all());
        }
    }

    /// @return how many records were compared
    private long compare(ClusterView view, List<RecordSample> samples) throws IOException {
        RecordSample.Compared found = RecordSample.compare(store, view, samples);
        found.mismatches().forEach(mismatch -> problems.add(Problem.of(mismatch)));
        return found.records();
    }

    private void compareSamples() throws IOException, InterruptedException {
        RandomGenerator random = new SplittableRandom();
        List<RecordSample> all =
                each((topic, partition) -> RecordSample.of(topic, partition, random).stream())
                        .filter(sample -> sample.baseOffset() < sample.endOffset())
                        .toList();
        int perReader = Math.max(SAMPLES_PER_READER_MIN, Math.ceilDiv(all.size(), READERS_MAX));
        List<Callable<Long>> readers =
                all.stream()
                        .gather(Gatherers.windowFixed(perReader))
                        .<Callable<Long>>map(samples ->
                                () -> {
                                    try (KafkaClusterView view =
                                            new KafkaClusterView(
                                                    access, clientProperties(), clock)) {
                                        return compare(view, samples);
                                    }
                                })
                        .toList();
        try (ExecutorService threads =
                Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory())) {
            for (Future<Long> reader : threads.invokeAll(readers)) {
                records.addAndGet(reader.get());
            }
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failed
                    ? failed
                    : new IOException(e.getMessage(), e);
        }
    }

    /// A committed offset, and the records that follow it.
    private record Place(String group, RecordSample next) {
        boolean hasLag() {
            return next.baseOffset() < next.endOffset();
        }
    }

    /// One with records left to read, if there is any.
    private Optional<Place> placeToResume() {
        Map<TopicPartition, PartitionPlan> restored =
                each((topic, partition) ->
                                Stream.of(
                                        Map.entry(
                                                new TopicPartition(
                                                        topic, partition.id().partition()),
                                                partition)))
                        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
        Place atEnd = null;
        for (GroupPlan group : plan.groups()) {
            for (GroupPlan.CommittedOffset offset : group.offsets()) {
                PartitionPlan partition =
                        restored.get(new TopicPartition(offset.topicName(), offset.partition()));
                if (partition != null
                        && offset.offset() >= partition.logStart()
                        && !group.group().isBlank()) {
                    atEnd =
                            new Place(
                                    group.group(),
                                    RecordSample.at(
                                            offset.topicName(), partition, offset.offset()));
                    if (atEnd.hasLag()) {
                        return Optional.of(atEnd);
                    }
                }
            }
        }
        return Optional.ofNullable(atEnd);
    }

    /// The consumer does not join: it would be given other partitions than the one that is tried.
    private void resumeGroup(ClusterView view) throws IOException, CommandFailure {
        Place place = placeToResume().orElse(null);
        if (place == null) {
            return;
        }
        RecordSample next = place.next();
        var _ = compare(view, List.of(next));
        Properties client = clientProperties();
        client.put("group.id", place.group());
        client.put("enable.auto.commit", "false");
        client.put("auto.offset.reset", "none");
        var partition = new TopicPartition(next.topic(), next.partition().id().partition());
        try (var consumer =
                new KafkaConsumer<>(
                        client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(partition));
            long begin = consumer.position(partition);
            long deadlineNs = System.nanoTime() + RESUME_LIMIT.toNanos();
            boolean waits = place.hasLag() && problems.isEmpty();
            while (waits && System.nanoTime() - deadlineNs < 0) {
                waits = consumer.poll(POLL).isEmpty() && consumer.position(partition) == begin;
            }
            if (begin != next.baseOffset() || waits) {
                problems.add(
                        new Problem(
                                "resume",
                                place.group(),
                                "group does not go on at its offset: partition="
                                        + partition
                                        + ", position="
                                        + begin
                                        + ", expected="
                                        + next.baseOffset()));
            } else if (problems.isEmpty()) {
                resumed = place.group();
            }
        }
    }

    /// Writes a record behind the restored end of some partitions, and reads it back.
    private void append(ClusterView view) throws IOException, CommandFailure, InterruptedException {
        MetadataImage image = RestoredSettings.of(plan).image();
        List<TopicPlan> topics =
                plan.topics().stream()
                        .filter(topic -> !ReadOnlyTopics.has(image, topic.name()))
                        .filter(topic ->
                                !Topic.isInternal(topic.name()) && !topic.partitions().isEmpty())
                        .limit(TOPICS_WRITTEN_MAX)
                        .toList();
        try (var producer =
                new KafkaProducer<>(
                        clientProperties(), new ByteArraySerializer(), new ByteArraySerializer())) {
            for (TopicPlan topic : topics) {
                PartitionPlan partition = topic.partitions().getLast();
                int number = partition.id().partition();
                String subject = topic.name() + "-" + number;
                byte[] mark = {1};
                try {
                    long offset =
                            producer.send(new ProducerRecord<>(topic.name(), number, mark, mark))
                                    .get()
                                    .offset();
                    Iterator<RecordView> read =
                            view.records(topic.name(), number, offset, offset + 1);
                    if (offset < partition.endOffset()
                            || !read.hasNext()
                            || !ByteBuffer.wrap(mark).equals(read.next().value())) {
                        problems.add(
                                new Problem(
                                        "write",
                                        subject,
                                        "a new record is not behind the restored end: offset="
                                                + offset
                                                + ", endOffset="
                                                + partition.endOffset()));
                    }
                    writes.incrementAndGet();
                } catch (ExecutionException e) {
                    problems.add(
                            new Problem(
                                    "write", subject, "a record is refused: " + e.getMessage()));
                }
            }
        }
    }

    List<Problem> problems() {
        synchronized (problems) {
            return List.copyOf(problems);
        }
    }

    RunView.@Nullable Rto rto() {
        return rto;
    }

    Checked checked() {
        return new Checked(
                partitions,
                records.get(),
                partitions == 0 ? 0 : plan.groups().size(),
                writes.get(),
                resumed);
    }
}
