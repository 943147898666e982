// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.audit.AuditLog;
import io.varve.broker.cold.ColdTier;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.BrokerConfigs;
import io.varve.broker.config.ConfigDescription;
import io.varve.broker.config.ConfigSources;
import io.varve.broker.config.DynamicDefaults;
import io.varve.broker.config.GroupConfigs;
import io.varve.broker.config.TopicConfigs;
import io.varve.broker.coordinator.GroupCoordinatorHost;
import io.varve.broker.coordinator.HostPorts;
import io.varve.broker.log.CommittedLog;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.ConfigChange;
import io.varve.broker.metadata.ConfigResult;
import io.varve.broker.metadata.MorePartitions;
import io.varve.broker.metadata.NewTopic;
import io.varve.broker.metadata.ProducerIdBlock;
import io.varve.broker.metadata.ProducerIds;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.metadata.TopicResult;
import io.varve.broker.metadata.TopicToDelete;
import io.varve.broker.network.ConnectionQuota;
import io.varve.broker.network.ConnectionRates;
import io.varve.broker.network.KafkaListener;
import io.varve.broker.network.ListenerSettings;
import io.varve.broker.network.NetworkCounters;
import io.varve.broker.network.RequestMemory;
import io.varve.broker.network.WireRequests;
import io.varve.broker.peers.PeerView;
import io.varve.broker.quota.ClientQuotas;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.read.FetchWaiters;
import io.varve.broker.read.PartitionReader;
import io.varve.broker.security.DelegationTokens;
import io.varve.broker.shard.ManualArchiveAcks;
import io.varve.broker.shard.Shard;
import io.varve.broker.share.ShareGroups;
import io.varve.broker.share.SharePorts;
import io.varve.broker.transactions.TransactionPorts;
import io.varve.broker.transactions.Transactions;
import io.varve.broker.write.AppendRules;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.metadata.ShardTable;
import io.varve.objectstore.faulty.FaultyObjectStore;
import io.varve.objectstore.faulty.ScriptedFaults;
import io.varve.objectstore.faulty.Waiter;
import io.varve.objectstore.memory.MemoryObjectStore;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord.BrokerEndpoint;
import org.apache.kafka.common.metadata.RemoveTopicRecord;
import org.apache.kafka.common.metadata.TopicRecord;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;
import org.apache.kafka.server.common.Feature;
import org.apache.kafka.server.common.MetadataVersion;

/// One broker with one shard behind a real socket: what the handlers see of the rest of the broker.
final class MemoryCluster implements ClusterView, ClusterChanges, ConfigViews, AutoCloseable {
    static final int NODE_ID = 1;

    /// As this broker knows it.
    volatile OptionalInt controller = OptionalInt.of(NODE_ID);

    private static final int SHARD = 1;
    private static final int FETCH_BYTES_MAX = 50 << 20;
    private static final int FETCHES_WAITING_MAX = 100;

    private final CommittedLog disk;
    final ScriptedFaults faults = new ScriptedFaults();

    /// Requests to the bucket that are delayed wait for it.
    final CountDownLatch delayed = new CountDownLatch(1);

    final ColdTier bucket;
    final MemoryShard shard;
    final MemoryGroups groups = new MemoryGroups(NODE_ID);
    private final BrokerConfig config;

    /// Has no topic, so it coordinates nothing.
    private final Transactions transactions;

    /// As for transactions.
    private final ShareGroups shares;

    final NetworkCounters counters = new NetworkCounters();
    volatile boolean autoCreate = true;
    volatile WriteAdmission admission = WriteAdmission.always();
    final MemoryLoggers loggers = new MemoryLoggers();
    private final AtomicLong producerId = new AtomicLong(1L << 40);
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("test-timer").factory());

    /// Tasks that the workers were given.
    final AtomicInteger workerTasks = new AtomicInteger();

    private final ExecutorService workers =
            Executors.newThreadPerTaskExecutor(task -> {
                workerTasks.incrementAndGet();
                return Thread.ofVirtual().unstarted(task);
            });
    final FetchWaiters waiters = new FetchWaiters(this::after, workers, FETCHES_WAITING_MAX);
    private final KafkaListener listener;
    private volatile MetadataImage image;

    /// @param directory for the shard's log
    MemoryCluster(Path directory) throws Exception {
        disk = new CommittedLog(directory.resolve("log"), 1 << 20);
        shard = new MemoryShard(disk);
        shard.addListener(waiters);
        bucket =
                new ColdTier(
                        new FaultyObjectStore(
                                new MemoryObjectStore(InstantSource.system()),
                                faults,
                                Waiter.until(delayed)),
                        directory.resolve("cache"),
                        1 << 20,
                        workers);
        config =
                BrokerConfig.load(
                        new ConfigSources(
                                "test",
                                Map.of(
                                        "node.id",
                                        "1",
                                        "log.dirs",
                                        "/data",
                                        "archive.bucket",
                                        "mem:"),
                                null,
                                Map.of(),
                                List.of(),
                                2));
        transactions = transactions();
        shares = shares();
        image = MetadataImage.EMPTY;
        KafkaApi api = new KafkaApi(parts());
        listener =
                KafkaListener.open(
                        ListenerSettings.at("PLAINTEXT", "127.0.0.1", 0),
                        api,
                        counters,
                        new ConnectionQuota(100, 100),
                        new RequestMemory(1 << 30));
        change(delta -> {
            delta.replay(
                    new FeatureLevelRecord()
                            .setName(MetadataVersion.FEATURE_NAME)
                            .setFeatureLevel(MetadataVersion.LATEST_PRODUCTION.featureLevel()));
            delta.replay(
                    new FeatureLevelRecord()
                            .setName(Feature.GROUP_VERSION.featureName())
                            .setFeatureLevel((short) 1));
            RegisterBrokerRecord broker =
                    new RegisterBrokerRecord()
                            .setBrokerId(NODE_ID)
                            .setFenced(false)
                            .setIncarnationId(new Uuid(1, 1));
            broker.endPoints()
                    .add(
                            new BrokerEndpoint()
                                    .setName("PLAINTEXT")
                                    .setHost("127.0.0.1")
                                    .setPort(port()));
            delta.replay(broker);
        });
    }

    private HostPorts ports(ClusterMetadata empty) {
        return new HostPorts(
                empty,
                Map.of(),
                new TopicPolicies(empty, new TopicConfigs(config), NODE_ID),
                (id, offset, maxBytes) -> new CompletableFuture<>(),
                (id, producerId, epoch, partition, guard, add) -> new CompletableFuture<>(),
                Optional.empty(),
                InstantSource.system());
    }

    private ShareGroups shares() {
        ClusterMetadata empty = new ClusterMetadata();
        return new ShareGroups(
                config,
                ports(empty),
                new SharePorts(
                        new PeerView(NODE_ID, empty, List.of(), OptionalInt::empty),
                        new PeerClient(null),
                        CompletableFuture::new,
                        waiters,
                        timer,
                        System::nanoTime),
                GroupCoordinatorHost.groupConfigs(config));
    }

    private Transactions transactions() {
        ClusterMetadata empty = new ClusterMetadata();
        return new Transactions(
                config,
                ports(empty),
                new TransactionPorts(
                        new PeerView(NODE_ID, empty, List.of(), OptionalInt::empty),
                        new PeerClient(null),
                        new ProducerIds(this::producerIdBlock),
                        (partition, producerId, epoch, coordinatorEpoch, result, version) ->
                                new CompletableFuture<>(),
                        new ManualArchiveAcks(),
                        timer,
                        1));
    }

    ApiParts parts() {
        return new ApiParts(
                this,
                this,
                RequestForwarding.none(),
                this,
                new PartitionReader(bucket.reader()),
                new PartitionReader(bucket.reader()).offsets(),
                waiters,
                _ -> AppendRules.DEFAULT,
                (shard, bytes) -> admission.of(shard, bytes),
                new ManualArchiveAcks(),
                new ProducerIds(this::producerIdBlock),
                groups.service,
                groups,
                transactions,
                shares,
                workers,
                timer,
                InstantSource.system(),
                Duration.ofDays(1),
                FETCH_BYTES_MAX,
                false,
                new DataDirectoryView() {
                    @Override
                    public String path() {
                        return "/data";
                    }

                    @Override
                    public long totalBytes() {
                        return 1_000;
                    }

                    @Override
                    public long usableBytes() {
                        return 400;
                    }
                },
                new MemoryRaft(),
                loggers,
                (_, _) -> new ApiError(Errors.INVALID_REQUEST, "the listener has no TLS"),
                AuditLog.none(),
                new ClientQuotas(
                        config.quotas(),
                        new ConnectionRates(Integer.MAX_VALUE, System::nanoTime),
                        InstantSource.system()),
                new DelegationTokens(config.security(), InstantSource.system()),
                (_, _) -> {},
                new TopicTraffic(this::image, InstantSource.system()),
                new MemoryBudget(1L << 30, OptionalLong.empty()),
                Optional.empty());
    }

    private CompletableFuture<ProducerIdBlock> producerIdBlock() {
        long first = producerId.getAndAdd(10);
        return CompletableFuture.completedFuture(
                new ProducerIdBlock(first, first + 10, ApiError.NONE));
    }

    int port() {
        return listener.localAddress().getPort();
    }

    /// Sends one request over a connection of its own.
    AbstractResponse exchange(ApiKeys key, short version, ApiMessage body) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            socket.setSoTimeout(20_000);
            RequestHeader header = new RequestHeader(key, version, "test", 5);
            ByteBuffer request = WireRequests.serialize(header, body);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(request.remaining());
            byte[] bytes = new byte[request.remaining()];
            request.get(bytes);
            out.write(bytes);
            out.flush();
            DataInputStream in = new DataInputStream(socket.getInputStream());
            byte[] response = new byte[in.readInt()];
            in.readFully(response);
            return AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
        }
    }

    String bootstrap() {
        return "127.0.0.1:" + port();
    }

    synchronized void change(Consumer<MetadataDelta> records) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        records.accept(delta);
        image = delta.apply(new MetadataProvenance(image.offset() + 1, 1, 1, true));
        groups.service.onMetadataUpdate(delta, image);
    }

    Uuid createTopic(String name, int partitions) {
        Uuid id = Uuid.randomUuid();
        change(delta -> {
            delta.replay(new TopicRecord().setName(name).setTopicId(id));
            addPartitions(delta, id, name, 0, partitions);
        });
        return id;
    }

    private void addPartitions(MetadataDelta delta, Uuid id, String name, int from, int to) {
        for (int i = from; i < to; i++) {
            shard.open(new PartitionId(id, i), name);
            delta.replay(
                    new PartitionRecord()
                            .setTopicId(id)
                            .setPartitionId(i)
                            .setReplicas(List.of(NODE_ID))
                            .setIsr(List.of(NODE_ID))
                            .setLeader(NODE_ID)
                            .setDirectories(List.of(ShardDirectories.of(SHARD))));
        }
    }

    private Runnable after(Runnable task, Duration delay) {
        Future<?> scheduled = timer.schedule(task, delay.toMillis(), TimeUnit.MILLISECONDS);
        return () -> scheduled.cancel(false);
    }

    @Override
    public int nodeId() {
        return NODE_ID;
    }

    @Override
    public String clusterId() {
        return "AAAAAAAAAAAAAAAAAAAAAQ";
    }

    @Override
    public int generation() {
        return 1;
    }

    @Override
    public MetadataImage image() {
        return image;
    }

    @Override
    public ShardTable shards() {
        return ShardTable.of(image.configs());
    }

    @Override
    public OptionalInt controllerId() {
        return controller;
    }

    @Override
    public Optional<Shard> shard(int number) {
        return number == SHARD ? Optional.of(shard) : Optional.empty();
    }

    @Override
    public boolean autoCreate() {
        return autoCreate;
    }

    @Override
    public boolean topicsDeletable() {
        return true;
    }

    @Override
    public CompletableFuture<List<TopicResult>> createTopics(
            List<NewTopic> topics, boolean validateOnly) {
        return CompletableFuture.completedFuture(
                topics.stream()
                        .map(topic -> {
                            if (image.topics().getTopic(topic.name()) != null) {
                                return new TopicResult(
                                        topic.name(),
                                        Uuid.ZERO_UUID,
                                        new ApiError(
                                                Errors.TOPIC_ALREADY_EXISTS,
                                                "topic exists: " + topic.name()),
                                        -1,
                                        (short) -1);
                            }
                            int partitions = topic.partitions() < 0 ? 2 : topic.partitions();
                            Uuid id =
                                    validateOnly
                                            ? Uuid.ZERO_UUID
                                            : createTopic(topic.name(), partitions);
                            topic.configs()
                                    .forEach((key, value) -> setConfig(topic.name(), key, value));
                            return new TopicResult(
                                    topic.name(), id, ApiError.NONE, partitions, (short) 1);
                        })
                        .toList());
    }

    @Override
    public CompletableFuture<List<TopicResult>> createPartitions(
            List<MorePartitions> topics, boolean validateOnly) {
        return CompletableFuture.completedFuture(
                topics.stream()
                        .map(more -> {
                            TopicImage topic = image.topics().getTopic(more.topic());
                            change(delta ->
                                    addPartitions(
                                            delta,
                                            topic.id(),
                                            topic.name(),
                                            topic.partitions().size(),
                                            more.count()));
                            return new TopicResult(
                                    more.topic(), topic.id(), ApiError.NONE, -1, (short) -1);
                        })
                        .toList());
    }

    @Override
    public CompletableFuture<List<TopicResult>> deleteTopics(
            List<TopicToDelete> topics, long timeoutMs) {
        return CompletableFuture.completedFuture(
                topics.stream()
                        .map(named -> {
                            TopicImage topic =
                                    switch (named) {
                                        case TopicToDelete.ByName byName ->
                                                image.topics().getTopic(byName.name());
                                        case TopicToDelete.ById byId ->
                                                image.topics().getTopic(byId.id());
                                    };
                            if (topic == null) {
                                return new TopicResult(
                                        named instanceof TopicToDelete.ByName byName
                                                ? byName.name()
                                                : "",
                                        named instanceof TopicToDelete.ById byId
                                                ? byId.id()
                                                : Uuid.ZERO_UUID,
                                        new ApiError(
                                                named instanceof TopicToDelete.ById
                                                        ? Errors.UNKNOWN_TOPIC_ID
                                                        : Errors.UNKNOWN_TOPIC_OR_PARTITION),
                                        -1,
                                        (short) -1);
                            }
                            change(delta ->
                                    delta.replay(new RemoveTopicRecord().setTopicId(topic.id())));
                            return new TopicResult(
                                    topic.name(), topic.id(), ApiError.NONE, -1, (short) -1);
                        })
                        .toList());
    }

    @Override
    public CompletableFuture<List<ConfigResult>> alterConfigs(
            List<ConfigChange> changes, boolean validateOnly) {
        return CompletableFuture.completedFuture(
                changes.stream()
                        .map(change -> {
                            if (change.replacesAll()) {
                                image.configs()
                                        .configMapForResource(change.resource())
                                        .keySet()
                                        .forEach(key -> setConfig(change.resource(), key, null));
                            }
                            change.ops()
                                    .forEach(op ->
                                            setConfig(change.resource(), op.name(), op.value()));
                            return new ConfigResult(change.resource(), ApiError.NONE);
                        })
                        .toList());
    }

    private void setConfig(String topic, String key, String value) {
        setConfig(new ConfigResource(ConfigResource.Type.TOPIC, topic), key, value);
    }

    private void setConfig(ConfigResource resource, String key, String value) {
        change(delta ->
                delta.replay(
                        new ConfigRecord()
                                .setResourceType(resource.type().id())
                                .setResourceName(resource.name())
                                .setName(key)
                                .setValue(value)));
    }

    /// Nothing ever moves here.
    @Override
    public CompletableFuture<AlterPartitionReassignmentsResponseData> reassign(
            AlterPartitionReassignmentsRequestData request) {
        AlterPartitionReassignmentsResponseData answer =
                new AlterPartitionReassignmentsResponseData().setErrorMessage(null);
        for (var topic : request.topics()) {
            var answered =
                    new AlterPartitionReassignmentsResponseData.ReassignableTopicResponse()
                            .setName(topic.name());
            topic.partitions()
                    .forEach(partition ->
                            answered.partitions()
                                    .add(
                                            new AlterPartitionReassignmentsResponseData
                                                            .ReassignablePartitionResponse()
                                                    .setPartitionIndex(partition.partitionIndex())
                                                    .setErrorMessage(null)
                                                    .setErrorCode(
                                                            Errors.NO_REASSIGNMENT_IN_PROGRESS
                                                                    .code())));
            answer.responses().add(answered);
        }
        return CompletableFuture.completedFuture(answer);
    }

    @Override
    public CompletableFuture<List<AclCreateResult>> createAcls(List<AclBinding> acls) {
        throw new UnsupportedOperationException("no authorizer here");
    }

    @Override
    public CompletableFuture<List<AclDeleteResult>> deleteAcls(List<AclBindingFilter> filters) {
        throw new UnsupportedOperationException("no authorizer here");
    }

    @Override
    public CompletableFuture<Map<ClientQuotaEntity, ApiError>> alterQuotas(
            List<ClientQuotaAlteration> changes, boolean validateOnly) {
        Map<ClientQuotaEntity, ApiError> none = new HashMap<>();
        changes.forEach(change -> none.put(change.entity(), ApiError.NONE));
        return CompletableFuture.completedFuture(none);
    }

    @Override
    public CompletableFuture<ApiError> unregisterBroker(int nodeId) {
        return CompletableFuture.completedFuture(new ApiError(Errors.BROKER_ID_NOT_REGISTERED));
    }

    @Override
    public CompletableFuture<Map<String, ApiError>> alterUsers(
            AlterUserScramCredentialsRequestData request) {
        return CompletableFuture.completedFuture(Map.of());
    }

    @Override
    public CompletableFuture<AbstractResponse> changeToken(
            KafkaPrincipal user, AbstractRequest request) {
        return CompletableFuture.completedFuture(
                request.getErrorResponse(Errors.DELEGATION_TOKEN_AUTH_DISABLED.exception()));
    }

    @Override
    public CompletableFuture<ApiError> ensureOffsetsTopic() {
        if (image.topics().getTopic(Topic.GROUP_METADATA_TOPIC_NAME) == null) {
            createTopic(Topic.GROUP_METADATA_TOPIC_NAME, MemoryGroups.PARTITIONS);
        }
        return CompletableFuture.completedFuture(ApiError.NONE);
    }

    @Override
    public CompletableFuture<ApiError> ensureSharesTopic() {
        return CompletableFuture.completedFuture(
                new ApiError(Errors.COORDINATOR_NOT_AVAILABLE, "no share groups in this test"));
    }

    @Override
    public CompletableFuture<ApiError> ensureTransactionsTopic() {
        return CompletableFuture.completedFuture(ApiError.NONE);
    }

    @Override
    public List<ConfigDescription> topic(String name) {
        return new TopicConfigs(config)
                .describe(
                        image.configs()
                                .configMapForResource(
                                        new ConfigResource(ConfigResource.Type.TOPIC, name)),
                        DynamicDefaults.NONE);
    }

    @Override
    public List<ConfigDescription> newTopic(Map<String, String> overrides) {
        return List.of();
    }

    @Override
    public List<ConfigDescription> broker() {
        return new BrokerConfigs(config).describe(DynamicDefaults.NONE);
    }

    @Override
    public List<ConfigDescription> clientMetrics(String name) {
        return List.of();
    }

    @Override
    public List<ConfigDescription> group(String name) {
        return new GroupConfigs(config)
                .describe(
                        image.configs()
                                .configMapForResource(
                                        new ConfigResource(ConfigResource.Type.GROUP, name)));
    }

    @Override
    public void close() throws IOException {
        listener.close();
        groups.close();
        shares.close();
        transactions.close();
        timer.shutdownNow();
        workers.shutdownNow();
        disk.close();
    }
}
