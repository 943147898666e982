// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.varve.broker.cluster.ArchiveWaits;
import io.varve.broker.cluster.ClusterStates;
import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.cold.ColdTier;
import io.varve.broker.disk.DiskPressure;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.network.NetworkCounters;
import io.varve.broker.network.RequestErrors;
import io.varve.broker.network.RequestTimes;
import io.varve.broker.raft.PeerTls;
import io.varve.broker.raft.RaftNode;
import io.varve.broker.read.HotCounters;
import io.varve.broker.security.CertificateEnd;
import io.varve.manifest.ShardId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.protocol.ApiKeys;

/// The broker's metrics: all of them are on the page docs/metrics.md. Counts and states are read
/// when they are asked for; only times are measured as they pass. Thread-safe.
public final class BrokerMetrics implements AutoCloseable {
    /// Upper ends of the buckets of times.
    static final Duration[] BUCKETS = {
        Duration.ofMillis(1),
        Duration.ofMillis(2),
        Duration.ofMillis(5),
        Duration.ofMillis(10),
        Duration.ofMillis(20),
        Duration.ofMillis(50),
        Duration.ofMillis(100),
        Duration.ofMillis(200),
        Duration.ofMillis(500),
        Duration.ofSeconds(1),
        Duration.ofSeconds(2),
        Duration.ofSeconds(5),
        Duration.ofSeconds(10)
    };

    private final PrometheusMeterRegistry registry =
            new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gc = new JvmGcMetrics();
    private final BucketMetrics bucket = new BucketMetrics(registry);
    private final ErrorMetrics errors = new ErrorMetrics(registry);
    private final ClientMetrics clients;

    public BrokerMetrics(InstantSource clock) {
        clients = new ClientMetrics(clock);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        gc.bindTo(registry);
        registry.getPrometheusRegistry().register(clients);
        counter(
                "varve_client_metrics_left_out",
                clients,
                ClientMetrics::leftOut,
                "values of clients' own metrics that found no room, or have a name that is not Kafka's");
    }

    public PrometheusMeterRegistry registry() {
        return registry;
    }

    public BucketMetrics bucket() {
        return bucket;
    }

    /// Shows what clients send of their own metrics.
    public ClientMetrics clients() {
        return clients;
    }

    public RequestErrors requestErrors() {
        return errors;
    }

    // --- times

    /// Hears how long each commit of a shard took.
    public LongConsumer commitTimes(int shard) {
        Timer timer =
                Timer.builder("varve_shard_commit")
                        .tag("shard", Integer.toString(shard))
                        .description(
                                "time from handing a frame to Raft to its being applied on the leader")
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry);
        return nanos -> timer.record(nanos, TimeUnit.NANOSECONDS);
    }

    /// Hears how long answers wait for the bucket.
    public ArchiveWaits.Meter archiveWaits() {
        AtomicInteger waiting = new AtomicInteger();
        gauge(
                "varve_archive_acks_waiting",
                waiting,
                AtomicInteger::get,
                "batches and commits whose answers wait for the bucket");
        Map<String, Timer> timers = new HashMap<>();
        for (String kind : List.of("records", "commit")) {
            timers.put(
                    kind,
                    Timer.builder("varve_archive_ack_wait")
                            .tag("kind", kind)
                            .description("time that archive.before.ack adds to an answer")
                            .serviceLevelObjectives(BUCKETS)
                            .register(registry));
        }
        return kind -> {
            long beganNs = System.nanoTime();
            waiting.incrementAndGet();
            return () -> {
                waiting.decrementAndGet();
                Objects.requireNonNull(timers.get(kind))
                        .record(System.nanoTime() - beganNs, TimeUnit.NANOSECONDS);
            };
        };
    }

    /// A key is shown from its first request on.
    public RequestTimes requestTimes() {
        Map<ApiKeys, Timer> timers = new ConcurrentHashMap<>();
        return (api, nanos) ->
                timers.computeIfAbsent(api, this::requestTimer).record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer requestTimer(ApiKeys api) {
        return Timer.builder("varve_request")
                .tag("api", api.name)
                .description(
                        "time from a whole request to its response being sent, waiting for records included")
                .serviceLevelObjectives(BUCKETS)
                .register(registry);
    }

    // --- counts and states

    public void network(NetworkCounters network) {
        gauge("varve_connections", network, NetworkCounters::connectionsOpen, "connections open");
        counter(
                "varve_connections_accepted",
                network,
                NetworkCounters::connectionsAccepted,
                "connections accepted");
        counter(
                "varve_connections_refused",
                network,
                NetworkCounters::connectionsRefused,
                "connections closed at once because there were too many");
        counter(
                "varve_malformed_requests",
                network,
                NetworkCounters::malformed,
                "connections closed because of bytes that are no request");
        counter(
                "varve_tls_handshakes_refused",
                network,
                NetworkCounters::handshakesRefused,
                "TLS handshakes of clients that failed");
        counter(
                "varve_logins_refused",
                network,
                NetworkCounters::loginsRefused,
                "logins of clients that failed");
        counter(
                "varve_network_received_bytes",
                network,
                NetworkCounters::bytesIn,
                "bytes of requests");
        counter(
                "varve_network_sent_bytes",
                network,
                NetworkCounters::bytesOut,
                "bytes of responses");
    }

    /// @param tls empty for a broker without certificates
    public void peers(Optional<PeerTls> tls) {
        gauge(
                "varve_peer_plaintext_allowed",
                tls,
                state -> state.map(PeerTls::acceptsPlaintext).orElse(true) ? 1 : 0,
                "1 when raft.listener accepts connections without TLS");
        gauge(
                "varve_peer_plaintext_connections",
                tls,
                state -> state.map(PeerTls::plaintextConnections).orElse(0),
                "open connections without TLS at the raft.listener of a broker that has raft.tls.dir");
    }

    public void raft(RaftNode node) {
        sentEntries("line", node, RaftNode.SentEntries::overLines);
        sentEntries("grpc", node, RaftNode.SentEntries::overGrpc);
    }

    private void sentEntries(
            String over, RaftNode node, ToDoubleFunction<RaftNode.SentEntries> count) {
        FunctionCounter.builder(
                        "varve_raft_sent_entries",
                        node,
                        each -> count.applyAsDouble(each.sentEntries()))
                .tag("over", over)
                .description("entries that leaders here have sent to followers")
                .register(registry);
    }

    public void reads(HotCounters hot, ColdTier cold) {
        tierReads("local", hot, HotCounters::reads, HotCounters::bytes);
        tierReads("bucket", cold, c -> c.counters().reads(), c -> c.counters().bytesServed());
        counter(
                "varve_tier_read_failures",
                cold,
                c -> c.counters().readFailures(),
                "reads that the bucket's tier could not answer");
        counter(
                "varve_cache_hits",
                cold,
                c -> c.counters().memoryHits() + c.counters().diskHits(),
                "chunks found in the cache");
        counter(
                "varve_cache_misses",
                cold,
                c -> c.counters().misses(),
                "chunks fetched from the bucket");
        gauge("varve_cache_bytes", cold, ColdTier::cacheBytes, "bytes in the disk cache");
    }

    private <T> void tierReads(
            String tier, T state, ToDoubleFunction<T> reads, ToDoubleFunction<T> bytes) {
        FunctionCounter.builder("varve_tier_read_requests", state, reads)
                .tag("tier", tier)
                .description("reads of clients, by the tier that answered")
                .register(registry);
        FunctionCounter.builder("varve_tier_read_bytes", state, bytes)
                .tag("tier", tier)
                .description("record bytes read by clients, by the tier that answered")
                .register(registry);
    }

    public void memory(MemoryBudget budget) {
        for (MemoryBudget.Part part : budget.parts()) {
            Gauge.builder("varve_memory_used_bytes", budget, b -> b.used(part))
                    .tag("part", part.label())
                    .description("memory that a part of the budget holds")
                    .register(registry);
            Gauge.builder("varve_memory_limit_bytes", budget, b -> b.limit(part))
                    .tag("part", part.label())
                    .description("its share of the budget")
                    .register(registry);
        }
    }

    public void disk(DiskPressure pressure) {
        gauge(
                "varve_disk_total_bytes",
                pressure,
                p -> p.space().totalBytes(),
                "size of the data directory's disk");
        gauge(
                "varve_disk_usable_bytes",
                pressure,
                p -> p.space().usableBytes(),
                "what is left of it");
        gauge(
                "varve_disk_pressure_level",
                pressure,
                p -> p.level().number,
                "0 room, 1 low (all that is archived may go), 2 high (producers are slowed), 3 scarce (refused), 4 full (all refused)");
        gauge(
                "varve_disk_pressure_shards",
                pressure,
                DiskPressure::shardsBehind,
                "shards that the bucket does not keep up with, under pressure");
        counter(
                "varve_produce_slowed",
                pressure,
                DiskPressure::slowed,
                "partitions of produce requests that were slowed for want of disk");
        counter(
                "varve_produce_refused",
                pressure,
                DiskPressure::refused,
                "partitions of produce requests that were refused for want of disk");
    }

    public void ready(BooleanSupplier ready) {
        gauge(
                "varve_ready",
                ready,
                state -> state.getAsBoolean() ? 1 : 0,
                "1 when this broker serves");
    }

    /// For each listener that has TLS; an authority may come and go with a renewal.
    public void certificates(Supplier<List<CertificateEnd>> ends) {
        for (String listener :
                ends.get().stream().map(CertificateEnd::listener).distinct().toList()) {
            for (boolean authority : List.of(false, true)) {
                Gauge.builder(
                                "varve_certificate_expiry_timestamp_seconds",
                                () ->
                                        ends.get().stream()
                                                .filter(end ->
                                                        end.listener().equals(listener)
                                                                && end.authority() == authority)
                                                .mapToDouble(end -> end.end().getEpochSecond())
                                                .min()
                                                .orElse(Double.POSITIVE_INFINITY))
                        .tag("listener", listener)
                        .tag("kind", authority ? "authority" : "own")
                        .description("when the first of the certificates in use expires")
                        .register(registry);
            }
        }
    }

    /// As this broker's metadata has it.
    public void cluster(ClusterStates states) {
        gauge(
                "varve_controller_active",
                states,
                ClusterStates::controllersHere,
                "1 when this broker is the controller");
        gauge(
                "varve_cluster_brokers",
                states,
                s -> s.now().brokers().size(),
                "brokers that are registered");
        gauge(
                "varve_cluster_brokers_silent",
                states,
                s -> s.now().brokers().stream().filter(broker -> !broker.alive()).count(),
                "of these, those that the controller does not hear");
        gauge(
                "varve_cluster_shards_without_leader",
                states,
                s -> s.now().shards().stream().filter(shard -> shard.leader() < 0).count(),
                "shards that take no writes");
        gauge(
                "varve_cluster_shards_under_replicated",
                states,
                s ->
                        s.now().shards().stream()
                                .filter(shard -> shard.inSync().size() < shard.replicas().size())
                                .count(),
                "shards with a replica that does not keep up");
        gauge(
                "varve_cluster_replicas_on_drained_brokers",
                states,
                ClusterStates::replicasToMove,
                "replicas of shards that are still to leave brokers that are drained");
    }

    public void shard(ShardRuntime shard) {
        new ShardMetrics(shard).bindTo(registry);
    }

    /// A shard that left this broker.
    public void forget(ShardId shard) {
        String number = Integer.toString(shard.shard());
        registry.getMeters().stream()
                .filter(meter -> number.equals(meter.getId().getTag("shard")))
                .toList()
                .forEach(registry::remove);
    }

    /// Jobs that are no shard's archiver's.
    ///
    /// @param lastSuccessMs of a job by its name
    public void jobs(
            Set<String> names, ToLongFunction<String> lastSuccessMs, Predicate<String> isFailing) {
        for (String name : names) {
            Gauge.builder(
                            ShardMetrics.LAST_SUCCESS,
                            lastSuccessMs,
                            last -> last.applyAsLong(name) / 1e3)
                    .tag("job", name)
                    .tag("shard", "")
                    .description(ShardMetrics.LAST_SUCCESS_IS)
                    .strongReference(true)
                    .register(registry);
            Gauge.builder(ShardMetrics.FAILING, isFailing, failing -> failing.test(name) ? 1 : 0)
                    .tag("job", name)
                    .tag("shard", "")
                    .description(ShardMetrics.FAILING_IS)
                    .strongReference(true)
                    .register(registry);
        }
    }

    /// A job of [#jobs] has ended.
    public void forgetJob(String name) {
        registry.getMeters().stream()
                .filter(meter -> name.equals(meter.getId().getTag("job")))
                .toList()
                .forEach(registry::remove);
    }

    private <T> void gauge(String name, T state, ToDoubleFunction<T> value, String description) {
        Gauge.builder(name, state, value)
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    private <T> void counter(String name, T state, ToDoubleFunction<T> value, String description) {
        FunctionCounter.builder(name, state, value).description(description).register(registry);
    }

    @Override
    public void close() {
        gc.close();
        registry.close();
    }
}
