// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.api.ApiParts;
import io.varve.broker.api.ClusterChanges;
import io.varve.broker.api.ConfigViews;
import io.varve.broker.api.KafkaApi;
import io.varve.broker.api.TopicTraffic;
import io.varve.broker.audit.AuditLog;
import io.varve.broker.authorizer.MetadataAuthorizer;
import io.varve.broker.authorizer.RequestRights;
import io.varve.broker.cluster.BrokerStartException;
import io.varve.broker.cluster.ListenerAddresses;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.BrokerConfigs;
import io.varve.broker.config.GroupConfigs;
import io.varve.broker.config.HostPort;
import io.varve.broker.config.TopicConfigs;
import io.varve.broker.http.AdminHttp;
import io.varve.broker.http.HttpGate;
import io.varve.broker.http.HttpRights;
import io.varve.broker.http.InnerCalls;
import io.varve.broker.http.Logins;
import io.varve.broker.http.Route;
import io.varve.broker.http.RouteTable;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.ProducerIds;
import io.varve.broker.metadata.TokenChanges;
import io.varve.broker.network.ConnectionRates;
import io.varve.broker.network.NetworkCounters;
import io.varve.broker.network.RefusalLog;
import io.varve.broker.quota.ClientQuotas;
import io.varve.broker.read.BatchReads;
import io.varve.broker.read.FetchWaiters;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/// What clients meet: rights, quotas, the audit log, the coordinators, and the Kafka and HTTP
/// listeners. Opened by the starting thread; then thread-safe.
final class FrontEnd {
    private static final int FETCHES_WAITING_MAX = 100_000;

    final AuditLog audit;
    final Optional<MetadataAuthorizer> authorizer;
    final HttpRights rights;
    final Coordinators coordinators;
    final FetchWaiters waiters;
    final InnerCalls innerCalls;
    final TopicTraffic traffic;
    private final Basics basics;
    private final Credentials credentials;
    private final Storage storage;
    private final Control control;
    private final ProducerIds producerIds;
    private final ConnectionRates connections;
    private final ClientQuotas quotas;
    private volatile @Nullable AdminHttp http;
    private volatile @Nullable KafkaListeners listeners;
    private volatile @Nullable KafkaApi api;

    FrontEnd(Basics basics, Credentials credentials, Storage storage, Control control)
            throws IOException, BrokerStartException {
        this.basics = basics;
        this.credentials = credentials;
        this.storage = storage;
        this.control = control;
        BrokerConfig config = basics.config;
        ClusterMetadata metadata = storage.metadata;
        producerIds = new ProducerIds(control.link::producerIdBlock);
        audit =
                basics.keep(
                        AuditLog.open(
                                storage.directory.root().resolve(AuditLog.FOLDER), basics.clock));
        authorizer = MetadataAuthorizer.of(config);
        authorizer.ifPresent(each -> metadata.addListener(basics.keep(each)));
        rights = new HttpRights(authorizer.map(each -> each.plugin().get()), audit);
        connections = new ConnectionRates(config.quotas().connectionsPerSecond(), System::nanoTime);
        quotas = basics.keep(new ClientQuotas(config.quotas(), connections, basics.clock));
        metadata.addListener(quotas);
        traffic = new TopicTraffic(metadata::image, basics.clock);
        metadata.addListener(traffic);
        coordinators =
                basics.keep(
                        new Coordinators(
                                config,
                                new Coordinators.Parts(
                                        metadata,
                                        storage.shards.dataShards(),
                                        storage.policies,
                                        new BatchReads(storage.reader, basics.background),
                                        control.view,
                                        storage.peers,
                                        producerIds,
                                        control.archiveWaits,
                                        control.link::ensureSharesTopic,
                                        newWaiters(),
                                        storage.identity.generation(),
                                        storage.bucket.opened().cut(),
                                        authorizer.map(MetadataAuthorizer::plugin),
                                        basics.timer.executor(),
                                        basics.clock)));
        waiters = newWaiters();
        metadata.addListener((_, image, _) -> {
            credentials.users.become(image.scram());
            credentials.tokens.become(image.delegationTokens());
        });
        innerCalls =
                new InnerCalls(
                        control.view,
                        storage.peers,
                        rights,
                        config.listeners().advertised().getFirst().name(),
                        basics.background);
    }

    private FetchWaiters newWaiters() {
        return new FetchWaiters(basics.timer::after, basics.background, FETCHES_WAITING_MAX);
    }

    /// Binds all listeners. Where there are users, Kafka's clients wait for [#accept].
    void open(List<Route> routes) throws BrokerStartException {
        RouteTable table = new RouteTable(routes, audit);
        innerCalls.serve(table);
        AdminHttp started = basics.keep(startHttp(table));
        http = started;
        KafkaApi kafka = new KafkaApi(apiParts(started));
        api = kafka;
        NetworkCounters counters =
                new NetworkCounters(
                        basics.metrics.requestTimes(), basics.metrics.requestErrors(), audit);
        basics.metrics.network(counters);
        listeners =
                basics.keep(
                        KafkaListeners.open(
                                basics.config,
                                credentials.security.kafka(),
                                kafka,
                                counters,
                                connections,
                                basics.memory));
        if (!knowsUsers()) {
            accept();
        }
    }

    /// Serves Kafka's requests from now on.
    void accept() {
        authorizer.ifPresent(MetadataAuthorizer::loaded);
        innerCalls.serve(Objects.requireNonNull(api), basics.metrics.requestErrors());
        listeners().accept();
    }

    boolean knowsUsers() {
        return authorizer.isPresent()
                || basics.config.listeners().kafka().stream()
                        .anyMatch(listener -> listener.protocol().name.startsWith("SASL"));
    }

    private AdminHttp startHttp(RouteTable routes) throws BrokerStartException {
        BrokerConfig.Listeners config = basics.config.listeners();
        HostPort address = config.http();
        boolean openToAll =
                authorizer.isEmpty()
                        && config.kafka().stream()
                                .anyMatch(listener ->
                                        listener.protocol() == SecurityProtocol.PLAINTEXT);
        var logins =
                new Logins(
                        credentials.users,
                        !openToAll,
                        new RefusalLog(System::nanoTime, audit),
                        basics.clock);
        try {
            return AdminHttp.start(
                    new InetSocketAddress(address.host(), address.port()),
                    routes,
                    new HttpGate(
                            logins,
                            credentials.security.http(),
                            rights,
                            InetAddress::isLoopbackAddress,
                            Set.copyOf(config.httpAnonymous())));
        } catch (IOException e) {
            throw ListenerAddresses.refused("http.listener", address, e);
        }
    }

    private ApiParts apiParts(AdminHttp started) {
        BrokerConfig config = basics.config;
        ConfigViews configs =
                ConfigViews.of(
                        storage.metadata,
                        new TopicConfigs(config),
                        new BrokerConfigs(config),
                        new GroupConfigs(config),
                        storage.identity.nodeId());
        return new ApiParts(
                control.cluster,
                ClusterChanges.by(
                        control.controller,
                        new TokenChanges(control.controller, credentials.tokens, basics.clock),
                        control.link,
                        config.topics(),
                        offsetsTopicConfigs()),
                control.forwarding,
                new BoundConfigs(
                        configs,
                        Map.of("http.listener", started.advertised()),
                        credentials.security::describe),
                storage.reader,
                storage.reader.offsets(),
                waiters,
                storage.policies::rules,
                storage.pressure,
                control.archiveWaits,
                producerIds,
                coordinators.groups().service(),
                coordinators.groups(),
                coordinators.transactions(),
                coordinators.shares(),
                ClientQuotas.timed(basics.background),
                basics.timer.executor(),
                basics.clock,
                Duration.ofMillis(config.topics().producerIdExpirationMs()),
                config.network().maxFetchBytes(),
                config.network().readsNear(),
                storage.pressure.asDirectory(config.node().dataDir()),
                control.raft,
                basics.surroundings.loggers(),
                credentials.security,
                audit,
                quotas,
                credentials.tokens,
                basics.metrics.clients(),
                traffic,
                basics.memory,
                authorizer.map(each ->
                        new RequestRights(
                                each.plugin().get(),
                                audit,
                                storage.metadata::image,
                                config.topics().autoCreate())));
    }

    private Map<String, String> offsetsTopicConfigs() {
        Properties configs = coordinators.groups().service().groupMetadataTopicConfigs();
        return configs.stringPropertyNames().stream()
                .collect(Collectors.toMap(name -> name, configs::getProperty));
    }

    KafkaListeners listeners() {
        KafkaListeners open = listeners;
        if (open == null) {
            throw new IllegalStateException("not listening yet");
        }
        return open;
    }

    /// Where Kafka clients connect first, `HOST:PORT`; empty until the listeners are bound.
    String kafka() {
        KafkaListeners open = listeners;
        return open == null ? "" : open.first().toString();
    }

    /// Where the HTTP listener is, `HOST:PORT`; empty until it is bound.
    String http() {
        AdminHttp open = http;
        return open == null
                ? ""
                : new HostPort(
                                open.address().getAddress().getHostAddress(),
                                open.address().getPort())
                        .toString();
    }
}
