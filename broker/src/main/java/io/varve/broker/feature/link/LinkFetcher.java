// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.archiver.StepResult;
import io.varve.broker.config.Secrets;
import io.varve.broker.service.KeyedJobs;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkAccidents;
import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.Tick;
import io.varve.objectstore.Causes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies the partitions of one link that this broker leads. Owner: its own thread, which waits in
/// the selector of Kafka's client; [#lag] may be called by any.
final class LinkFetcher implements KeyedJobs.Job {
    private static final Logger LOG = LoggerFactory.getLogger(LinkFetcher.class);

    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long WAITING_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RECONNECT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int BUCKET_READS_MAX = 8;

    private final FetchParts parts;
    private final LongSupplier memoryBytes;
    private final AtomicLong heldBytes;
    private final Map<PartitionId, LinkedPartition> partitions = new ConcurrentHashMap<>();
    private final Semaphore reads = new Semaphore(BUCKET_READS_MAX);

    private LinkRow link;
    private ConfigurationsImage configs = ConfigurationsImage.EMPTY;
    private Map<Uuid, LinkedTopic> topics = Map.of();
    private long lookedNs;
    private long connectNs;
    private @Nullable SourceConnections connections;
    private CompletableFuture<List<LinkedPartition>> report =
            CompletableFuture.completedFuture(List.of());

    /// @param memoryBytes this link's part of the memory for answers
    LinkFetcher(FetchParts parts, LinkRow link, LongSupplier memoryBytes, AtomicLong heldBytes) {
        this.parts = parts;
        this.link = link;
        this.memoryBytes = memoryBytes;
        this.heldBytes = heldBytes;
        connectNs = parts.nowNs();
    }

    Optional<SourceLag> lag(FetchParts.Led led) {
        return Optional.ofNullable(partitions.get(led.view().id()))
                .filter(each -> each.led.equals(led))
                .map(each -> each.lag);
    }

    @Override
    public StepResult step() {
        try {
            exchange();
            return new StepResult.Finished();
        } catch (RuntimeException | Error e) {
            LOG.error("fetcher of a link failed, and begins again: link={}", link.name(), e);
            fail(
                    new Accident(
                            Accident.Kind.UNREACHABLE,
                            "cannot fetch from the source: error="
                                    + Secrets.UNKNOWN.hide(Causes.of(e))
                                    + "; see the brokers' logs"));
            return new StepResult.Waiting(TimeUnit.NANOSECONDS.toMillis(RECONNECT_NS));
        }
    }

    @Override
    public void close() {
        disconnect();
    }

    private void exchange() {
        look();
        SourceConnections source = connections;
        if (source == null) {
            LockSupport.parkNanos(LOOK_NS);
            return;
        }
        long nowNs = parts.nowNs();
        long waitNs = LOOK_NS;
        Map<Node, List<FetchRun>> runs = new HashMap<>();
        for (LinkedPartition partition : partitions.values()) {
            FetchRun run = partition.ready(source.metadata, reads, nowNs);
            if (run != null) {
                runs.computeIfAbsent(run.leader.node(), _ -> new ArrayList<>()).add(run);
            } else if (partition.isFetching()) {
                waitNs = WAITING_NS;
            }
        }
        List<ClientResponse> answers =
                source.exchange(runs, memoryBytes.getAsLong(), nowNs, waitNs);
        source.failure().ifPresent(this::fail);
        // No answer is appended after a pause or a promotion that this broker knows of.
        look();
        if (source.equals(connections)) {
            answers.forEach(source::take);
        }
    }

    /// Follows this cluster's metadata and leaders.
    @SuppressWarnings("ReferenceEquality") // images are replaced, and large
    private void look() {
        ConfigurationsImage newest = parts.metadata().image().configs();
        boolean changed = newest != configs && !Tick.isOnlyChange(configs, newest);
        configs = newest;
        if (changed) {
            topics = LinkedTopic.ofLink(newest, link.name());
            LinkRow next = LinkRow.of(newest, link.name()).orElse(link);
            if (!next.source().equals(link.source())) {
                disconnect();
            }
            link = next;
        } else if (parts.nowNs() - lookedNs < LOOK_NS) {
            return;
        }
        lookedNs = parts.nowNs();
        followLeaders(changed);
        report();
        Set<String> names =
                partitions.values().stream()
                        .filter(LinkedPartition::isFetching)
                        .map(each -> each.name.topic())
                        .collect(Collectors.toSet());
        if (names.isEmpty()) {
            disconnect();
        } else if (connections == null && lookedNs - connectNs >= 0) {
            connect();
        }
        if (connections != null) {
            connections.metadata.want(names);
        }
    }

    private void followLeaders(boolean rowsChanged) {
        partitions.forEach((id, partition) -> {
            if (!topics.containsKey(id.topicId())
                    || !parts.led(id).equals(Optional.of(partition.led))) {
                partition.endRun();
                partitions.remove(id);
            }
        });
        topics.forEach((topicId, row) -> {
            int count =
                    parts.metadata()
                            .topic(topicId)
                            .map(topic -> topic.partitions().size())
                            .orElse(0);
            for (int number = 0; number < count; number++) {
                var id = new PartitionId(topicId, number);
                if (!rowsChanged && partitions.containsKey(id)) {
                    continue;
                }
                LinkedPartition partition =
                        partitions.computeIfAbsent(
                                id,
                                _ ->
                                        parts.led(id)
                                                .map(led -> new LinkedPartition(parts, led, row))
                                                .orElse(null));
                if (partition != null) {
                    partition.update(row, LinkAccidents.of(configs, id), link.paused());
                }
            }
        });
    }

    /// A report that fails is made again at the next look.
    private void report() {
        if (!report.isDone()) {
            return;
        }
        report.join().forEach(LinkedPartition::recorded);
        List<LinkedPartition> some =
                partitions.values().stream()
                        .filter(each -> each.news() != null)
                        .limit(AccidentCalls.PARTITIONS_MAX)
                        .toList();
        report =
                some.isEmpty()
                        ? CompletableFuture.completedFuture(some)
                        : parts.accidents()
                                .report(
                                        some.stream()
                                                .collect(
                                                        Collectors.toMap(
                                                                each -> each.led.view().id(),
                                                                each ->
                                                                        Objects.requireNonNull(
                                                                                each.news()))))
                                .handle((_, failure) -> failure == null ? some : List.of());
    }

    private void connect() {
        Optional<Map<String, String>> settings = parts.secrets().clientSettings(link);
        if (settings.isEmpty()) {
            var missing = new Accident(Accident.Kind.KEY_MISSING, LinkReports.keyMissing(link));
            partitions.values().forEach(each -> each.lag.failed(missing, false));
            return;
        }
        try {
            connections = new SourceConnections(link, settings.get(), heldBytes);
        } catch (KafkaException e) {
            fail(SourceClients.cannotConnect(link.source().bootstrap(), e));
        }
    }

    private void fail(Accident accident) {
        disconnect();
        connectNs = parts.nowNs() + RECONNECT_NS;
        boolean isNew = false;
        for (LinkedPartition partition : partitions.values()) {
            isNew |= partition.lag.failed(accident, true);
        }
        if (isNew) {
            LOG.warn("link does not follow: link={}, {}", link.name(), accident.message());
        }
    }

    private void disconnect() {
        SourceConnections open = connections;
        connections = null;
        if (open != null) {
            partitions.values().forEach(LinkedPartition::endRun);
            open.close();
        }
    }
}
