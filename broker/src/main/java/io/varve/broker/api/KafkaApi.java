// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.authorizer.RequestRights;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.memory.MemoryBudget.Part;
import io.varve.broker.network.Request;
import io.varve.broker.network.RequestHandler;
import io.varve.broker.quota.ClientQuotas;
import io.varve.broker.share.ShareGroups;
import io.varve.broker.transactions.ClientTransactions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterConfigsRequest;
import org.apache.kafka.common.requests.AlterPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.AlterReplicaLogDirsRequest;
import org.apache.kafka.common.requests.AlterShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.AlterUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenRequest;
import org.apache.kafka.common.requests.CreatePartitionsRequest;
import org.apache.kafka.common.requests.CreateTopicsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteGroupsRequest;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DeleteShareGroupStateRequest;
import org.apache.kafka.common.requests.DeleteTopicsRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeDelegationTokenRequest;
import org.apache.kafka.common.requests.DescribeGroupsRequest;
import org.apache.kafka.common.requests.DescribeLogDirsRequest;
import org.apache.kafka.common.requests.DescribeProducersRequest;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeShareGroupOffsetsRequest;
import org.apache.kafka.common.requests.DescribeTopicPartitionsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.ExpireDelegationTokenRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.GetTelemetrySubscriptionsRequest;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitializeShareGroupStateRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetDeleteRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.PushTelemetryRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateRequest;
import org.apache.kafka.common.requests.ReadShareGroupStateSummaryRequest;
import org.apache.kafka.common.requests.RenewDelegationTokenRequest;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.UnregisterBrokerRequest;
import org.apache.kafka.common.requests.UpdateFeaturesRequest;
import org.apache.kafka.common.requests.WriteShareGroupStateRequest;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Every request of a Kafka client, sent to the handler of its family. Thread-safe; never blocks.
///
/// A request that is not served gets UNSUPPORTED_VERSION in its own response.
public final class KafkaApi implements RequestHandler {
    private final ApiVersionsHandler versions;
    private final MetadataHandler metadata;
    private final ClusterHandler cluster;
    private final TopicsHandler topics;
    private final ConfigsHandler configs;
    private final AlterConfigsHandler alterConfigs;
    private final LoggersHandler loggers;
    private final TlsChangesHandler tls;
    private final QuotasHandler quotas;
    private final UsersHandler users;
    private final PlacementHandler placement;
    private final QuorumHandler quorum;
    private final ProduceHandler produce;
    private final FetchHandler fetch;
    private final OffsetsHandler offsets;
    private final DeleteRecordsHandler deleteRecords;
    private final ProducerIdHandler producerIds;
    private final CoordinatorHandler coordinators;
    private final GroupsHandler groups;
    private final StreamsGroupsHandler streamsGroups;
    private final ShareGroupsHandler shareGroups;
    private final ShareFetchHandler shareFetch;
    private final ShareGroups shares;
    private final GroupOffsetsHandler groupOffsets;
    private final ProducersHandler producers;
    private final TransactionsHandler transactions;
    private final TelemetryHandler telemetry;
    private final TopicTraffic traffic;
    private final Executor workers;
    private final RequestForwarding forwarding;
    private final AclsHandler acls;
    private final TokensHandler tokens;
    private final ClusterChanges changes;
    private final ChangeAudit audit;
    private final ClientQuotas limits;
    private final Supplier<MetadataImage> image;
    private final Optional<RequestRights> rights;

    /// Builds all handlers over what they need.
    public KafkaApi(ApiParts parts) {
        Partitions partitions = new Partitions(parts.cluster());
        LeaderView leaders = new LeaderView(parts.cluster(), partitions);
        versions = new ApiVersionsHandler(parts.cluster());
        metadata = new MetadataHandler(parts.cluster(), partitions, leaders, parts.changes());
        cluster = new ClusterHandler(parts.cluster(), partitions, leaders, parts.dataDirectory());
        topics = new TopicsHandler(parts.changes(), parts.configs());
        loggers = new LoggersHandler(parts.cluster().nodeId(), parts.loggers());
        tls = new TlsChangesHandler(parts.cluster().nodeId(), parts.tls(), parts.workers());
        configs = new ConfigsHandler(parts.cluster(), partitions, parts.configs(), loggers);
        alterConfigs = new AlterConfigsHandler(parts.changes());
        quotas = new QuotasHandler(parts.cluster(), parts.changes());
        users = new UsersHandler(parts.cluster(), parts.changes());
        placement =
                new PlacementHandler(
                        parts.cluster(),
                        partitions,
                        leaders,
                        parts.dataDirectory(),
                        parts.raft(),
                        parts.changes());
        quorum = new QuorumHandler(parts.cluster(), parts.changes(), parts.raft(), parts.clock());
        produce =
                new ProduceHandler(
                        partitions,
                        leaders,
                        parts.rules(),
                        parts.admission(),
                        parts.transactions().gate(),
                        new HeldAnswers(
                                parts.archiveAcks(),
                                parts.memory().limit(MemoryBudget.Part.REQUESTS)),
                        parts.timer(),
                        parts.traffic());
        BiFunction<RequestContext, Set<TopicIdPartition>, Set<String>> unreadable =
                (user, session) ->
                        parts.rights().map(each -> each.unreadable(user, session)).orElse(Set.of());
        fetch =
                new FetchHandler(
                        unreadable,
                        () -> parts.cluster().image().topics().topicIdToNameView(),
                        new FetchPass.Sources(
                                partitions,
                                leaders,
                                parts.reader(),
                                new NearReplicas(
                                        parts.cluster(), partitions, leaders, parts.readsNear()),
                                answerMemory(parts),
                                new FetchPass.Failures()),
                        parts.waiters(),
                        parts.workers(),
                        parts.clock(),
                        parts.fetchBytesMax());
        shares = parts.shares();
        shareFetch =
                new ShareFetchHandler(
                        unreadable,
                        () -> parts.cluster().image().topics().topicIdToNameView(),
                        new SharePass.Sources(
                                partitions,
                                parts.reader(),
                                parts.offsets(),
                                shares.partitions(),
                                parts.workers(),
                                parts.clock(),
                                shareMemory(parts.memory())),
                        leaders,
                        parts.fetchBytesMax());
        offsets = new OffsetsHandler(partitions, parts.offsets(), parts.workers());
        deleteRecords = new DeleteRecordsHandler(partitions, parts.configs());
        ClientTransactions coordinated = parts.transactions().clients();
        producerIds = new ProducerIdHandler(parts.producerIds(), coordinated);
        coordinators =
                new CoordinatorHandler(
                        parts.groups(), coordinated, shares, partitions, leaders, parts.changes());
        RemovedMembers removed = new RemovedMembers(parts.resets());
        groups = new GroupsHandler(parts.groups(), removed);
        shareGroups = new ShareGroupsHandler(parts.groups(), removed, partitions);
        streamsGroups =
                new StreamsGroupsHandler(
                        parts.groups(),
                        removed,
                        parts.changes(),
                        (user, topics) ->
                                parts.rights()
                                        .map(known -> known.uncreatable(user, topics))
                                        .orElse(Set.of()));
        groupOffsets = new GroupOffsetsHandler(parts.groups(), parts.resets(), removed, partitions);
        producers = new ProducersHandler(partitions, parts.clock(), parts.producerIdExpiration());
        transactions = new TransactionsHandler(coordinated, parts.groups(), groupOffsets);
        telemetry = new TelemetryHandler(parts.cluster(), parts.clientMetrics(), parts.clock());
        traffic = parts.traffic();
        workers = parts.workers();
        rights = parts.rights();
        audit = new ChangeAudit(parts.audit());
        limits = parts.quotas();
        image = parts.cluster()::image;
        acls = new AclsHandler(parts.cluster(), parts.changes(), rights.isPresent());
        tokens = new TokensHandler(parts.cluster(), parts.tokens(), rights);
        changes = parts.changes();
        forwarding = parts.forwarding();
        forwarding.serve(this::change);
    }

    @Override
    public CompletionStage<@Nullable AbstractResponse> handle(Request request) {
        RequestContext context = request.context();
        if (!ServedApis.KEYS.contains(context.header.apiKey())) {
            return Answers.now(
                    request.body().getErrorResponse(Errors.UNSUPPORTED_VERSION.exception()));
        }
        return limits.answer(request, () -> audit.answer(request, () -> check(request)));
    }

    private CompletionStage<@Nullable AbstractResponse> check(Request request) {
        RequestContext context = request.context();
        AbstractRequest asked = request.body();
        if (asked instanceof IncrementalAlterConfigsRequest body) {
            return alterConfigs(context, body);
        } else if (ServedApis.CONTROLLER.contains(context.header.apiKey())) {
            return tokens.refusal(context, asked)
                    .map(Answers::now)
                    .orElseGet(() -> controller(context, asked));
        }
        return rights.isEmpty()
                ? answer(request)
                : rights.get().answer(context, asked, () -> answer(request));
    }

    private CompletionStage<@Nullable AbstractResponse> answer(Request request) {
        RequestContext context = request.context();
        return switch (request.body()) {
            case ProduceRequest body -> widen(produce.produce(request, body));
            case FetchRequest body -> fetch.fetch(request, body).thenApply(traffic::sent);
            case ShareFetchRequest body -> shareFetch.fetch(request, body).thenApply(traffic::sent);
            case ShareAcknowledgeRequest body -> widen(shareFetch.acknowledge(request, body));
            case ApiVersionsRequest body -> Answers.now(versions.apiVersions(body));
            case MetadataRequest body -> widen(metadata.metadata(body, context.listenerName()));
            case ListOffsetsRequest body -> widen(offsets.listOffsets(body));
            case OffsetsForLeaderEpochRequest body ->
                    Answers.now(offsets.offsetForLeaderEpoch(body));
            case InitProducerIdRequest body -> widen(producerIds.initProducerId(body));
            case DeleteRecordsRequest body -> widen(deleteRecords.deleteRecords(body));
            default -> admin(request, context);
        };
    }

    private CompletionStage<@Nullable AbstractResponse> admin(
            Request request, RequestContext context) {
        String listener = context.listenerName();
        return switch (request.body()) {
            case DescribeConfigsRequest body -> Answers.on(workers, () -> configs.describe(body));
            case ListConfigResourcesRequest body -> Answers.on(workers, () -> configs.list(body));
            case DescribeClusterRequest body ->
                    Answers.now(cluster.describeCluster(body, listener));
            case DescribeTopicPartitionsRequest body ->
                    Answers.on(workers, () -> cluster.describeTopics(body, listener));
            case DescribeLogDirsRequest body ->
                    Answers.on(workers, () -> cluster.describeLogDirs(body));
            default -> operator(request, context);
        };
    }

    /// What operators ask beside topics and configs.
    private CompletionStage<@Nullable AbstractResponse> operator(
            Request request, RequestContext context) {
        return switch (request.body()) {
            case ListPartitionReassignmentsRequest body ->
                    Answers.now(placement.reassignments(body));
            case AlterReplicaLogDirsRequest body ->
                    Answers.now(placement.moveBetweenDirectories(body));
            case ElectLeadersRequest body -> widen(placement.elect(body));
            case UpdateFeaturesRequest body -> Answers.now(versions.update(body));
            case DescribeClientQuotasRequest body -> Answers.now(quotas.describe(body));
            case DescribeUserScramCredentialsRequest body -> Answers.now(users.describe(body));
            case DescribeAclsRequest body -> Answers.on(workers, () -> acls.describe(body));
            case DescribeDelegationTokenRequest body ->
                    Answers.on(workers, () -> tokens.describe(context, body));
            case SaslHandshakeRequest _, SaslAuthenticateRequest _ ->
                    Answers.now(SecurityHandler.answer(request.body()));
            case GetTelemetrySubscriptionsRequest body ->
                    Answers.on(workers, () -> telemetry.subscriptions(body, context));
            case PushTelemetryRequest body ->
                    Answers.on(workers, () -> telemetry.push(body, context));
            default -> group(request, context);
        };
    }

    /// Log levels, keys and certificates are this broker's own; all other configs are the
    /// controller's.
    private CompletionStage<@Nullable AbstractResponse> alterConfigs(
            RequestContext context, IncrementalAlterConfigsRequest request) {
        BooleanSupplier allowed = () -> rights.isEmpty() || rights.get().mayAlterBroker(context);
        List<AlterConfigsResourceResponse> here = loggers.takeFrom(request, allowed);
        if (!here.isEmpty() && request.data().resources().isEmpty()) {
            return Answers.now(
                    new IncrementalAlterConfigsResponse(
                            new IncrementalAlterConfigsResponseData().setResponses(here)));
        }
        return tls.answer(request, allowed, () -> controller(context, request))
                .thenApply(answer -> {
                    if (answer instanceof IncrementalAlterConfigsResponse response) {
                        response.data().responses().addAll(here);
                    }
                    return answer;
                });
    }

    /// What only the controller can do: here, or on the broker that is it.
    private CompletionStage<@Nullable AbstractResponse> controller(
            RequestContext context, AbstractRequest body) {
        return forwarding.isController()
                ? change(context, body)
                : widen(forwarding.forward(context, body));
    }

    private CompletionStage<@Nullable AbstractResponse> change(
            RequestContext context, AbstractRequest body) {
        return rights.isEmpty()
                ? limited(context, body)
                : rights.get().answer(context, body, () -> limited(context, body));
    }

    private CompletionStage<@Nullable AbstractResponse> limited(
            RequestContext context, AbstractRequest body) {
        return limits.change(context, body, image, () -> apply(context, body));
    }

    private CompletionStage<@Nullable AbstractResponse> apply(
            RequestContext context, AbstractRequest request) {
        return switch (request) {
            case CreateTopicsRequest body -> widen(topics.createTopics(body));
            case DeleteTopicsRequest body -> widen(topics.deleteTopics(body));
            case CreatePartitionsRequest body -> widen(topics.createPartitions(body));
            case IncrementalAlterConfigsRequest body -> widen(alterConfigs.alter(body));
            case AlterConfigsRequest body -> widen(alterConfigs.replace(body));
            case AlterClientQuotasRequest body -> widen(quotas.alter(body));
            case CreateAclsRequest body -> widen(acls.create(body));
            case DeleteAclsRequest body -> widen(acls.delete(body));
            case AlterUserScramCredentialsRequest body -> widen(users.alter(body));
            case CreateDelegationTokenRequest _,
                    RenewDelegationTokenRequest _,
                    ExpireDelegationTokenRequest _ ->
                    widen(changes.changeToken(context.principal(), request));
            case UnregisterBrokerRequest body -> widen(quorum.unregister(body));
            case AlterPartitionReassignmentsRequest body -> widen(placement.reassign(body));
            case DescribeQuorumRequest body -> Answers.now(quorum.describe(body));
            default ->
                    Answers.now(request.getErrorResponse(Errors.UNSUPPORTED_VERSION.exception()));
        };
    }

    private CompletionStage<@Nullable AbstractResponse> group(
            Request request, RequestContext context) {
        return switch (request.body()) {
            case FindCoordinatorRequest body ->
                    widen(coordinators.find(body, context.listenerName()));
            case JoinGroupRequest body -> widen(groups.join(context, body));
            case SyncGroupRequest body -> widen(groups.sync(context, body));
            case HeartbeatRequest body -> widen(groups.heartbeat(context, body));
            case LeaveGroupRequest body -> widen(groups.leave(context, body));
            case ConsumerGroupHeartbeatRequest body ->
                    widen(groups.consumerHeartbeat(context, body));
            case ConsumerGroupDescribeRequest body ->
                    widen(groups.describeConsumerGroups(context, body));
            case StreamsGroupHeartbeatRequest body -> widen(streamsGroups.heartbeat(context, body));
            case StreamsGroupDescribeRequest body -> widen(streamsGroups.describe(context, body));
            case DescribeGroupsRequest body -> widen(groups.describe(context, body));
            case ListGroupsRequest body -> widen(groups.list(context, body));
            case DeleteGroupsRequest body -> widen(groups.delete(context, body));
            case OffsetCommitRequest body -> widen(groupOffsets.commit(context, body));
            case OffsetFetchRequest body -> widen(groupOffsets.fetch(context, body));
            case OffsetDeleteRequest body -> widen(groupOffsets.delete(context, body));
            case DescribeProducersRequest body ->
                    Answers.on(workers, () -> producers.describe(body));
            default -> shareGroup(request.body(), context);
        };
    }

    private CompletionStage<@Nullable AbstractResponse> shareGroup(
            AbstractRequest request, RequestContext context) {
        return switch (request) {
            case ShareGroupHeartbeatRequest body -> widen(shareGroups.heartbeat(context, body));
            case ShareGroupDescribeRequest body -> widen(shareGroups.describe(context, body));
            case DescribeShareGroupOffsetsRequest body -> widen(shareGroups.offsets(context, body));
            case AlterShareGroupOffsetsRequest body ->
                    widen(shareGroups.alterOffsets(context, body));
            case DeleteShareGroupOffsetsRequest body ->
                    widen(shareGroups.deleteOffsets(context, body));
            case InitializeShareGroupStateRequest _,
                    ReadShareGroupStateRequest _,
                    WriteShareGroupStateRequest _,
                    DeleteShareGroupStateRequest _,
                    ReadShareGroupStateSummaryRequest _ ->
                    shares.answer(request).thenApply(response -> response);
            default -> widen(transactions.answer(request, context));
        };
    }

    private static CompletionStage<@Nullable AbstractResponse> widen(
            CompletableFuture<? extends @Nullable AbstractResponse> answer) {
        return answer.thenApply(response -> response);
    }

    /// Records count as answers from their read until their client has taken them. Those that a
    /// client is taking count in both sums.
    private static FetchReads.Memory answerMemory(ApiParts parts) {
        MemoryBudget budget = parts.memory();
        AnswerMemory local = new AnswerMemory(budget.limit(Part.LOCAL_ANSWERS));
        AnswerMemory bucket = new AnswerMemory(budget.limit(Part.ANSWERS) / 3 * 2);
        AnswerMemory ahead = new AnswerMemory(budget.limit(Part.ANSWERS) / 3);
        budget.watch(Part.LOCAL_ANSWERS, local::bytes);
        budget.watch(
                Part.ANSWERS,
                () -> Math.max(bucket.bytes() + ahead.bytes(), parts.reader().unsentBytes()));
        return new FetchReads.Memory(local, bucket, ahead);
    }

    private static Semaphore shareMemory(MemoryBudget budget) {
        int bytesMax = Math.toIntExact(budget.limit(Part.SHARE_ANSWERS));
        Semaphore memory = new Semaphore(bytesMax);
        budget.watch(Part.SHARE_ANSWERS, () -> bytesMax - memory.availablePermits());
        return memory;
    }
}
