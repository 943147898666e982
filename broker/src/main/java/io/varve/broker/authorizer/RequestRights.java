// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.authorizer;

import static io.varve.broker.authorizer.Right.cluster;
import static io.varve.broker.authorizer.Right.group;
import static io.varve.broker.authorizer.Right.topic;
import static io.varve.broker.authorizer.Right.transaction;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.TWO_PHASE_COMMIT;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.varve.broker.audit.AuditLog;
import io.varve.broker.coordinator.GroupResets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.AddOffsetsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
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
import org.apache.kafka.common.requests.DescribeTopicPartitionsResponse;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeUserScramCredentialsRequest;
import org.apache.kafka.common.requests.ElectLeadersRequest;
import org.apache.kafka.common.requests.EndTxnRequest;
import org.apache.kafka.common.requests.ExpireDelegationTokenRequest;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorRequest.CoordinatorType;
import org.apache.kafka.common.requests.GetTelemetrySubscriptionsRequest;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitializeShareGroupStateRequest;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.LeaveGroupRequest;
import org.apache.kafka.common.requests.ListConfigResourcesRequest;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListPartitionReassignmentsRequest;
import org.apache.kafka.common.requests.ListTransactionsRequest;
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
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.requests.ShareGroupDescribeRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupDescribeRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.SyncGroupRequest;
import org.apache.kafka.common.requests.TxnOffsetCommitRequest;
import org.apache.kafka.common.requests.UnregisterBrokerRequest;
import org.apache.kafka.common.requests.UpdateFeaturesRequest;
import org.apache.kafka.common.requests.WriteShareGroupStateRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.server.authorizer.Authorizer;
import org.jspecify.annotations.Nullable;

/// Which right each request needs: as in Kafka 4.3, where `KafkaApis` and `ControllerApis` check
/// the same. Used only where an authorizer is configured.
///
/// `needs`: without it the whole request is refused. `each`: those things are refused that the user
/// has no right to, and the rest is answered. What an answer shows is up to [HiddenParts].
/// Thread-safe.
public final class RequestRights {
    /// First version of AddPartitionsToTxn that only brokers send.
    private static final short BETWEEN_BROKERS = 4;

    private static final short TOPIC_IDS_IN_DELETE = 6;

    private static final short TOPIC_IDS_IN_PRODUCE = 13;

    /// First version of FindCoordinator that asks for share groups.
    private static final short SHARE_COORDINATOR = 6;

    private final Rights rights;
    private final HiddenParts hidden;
    private final Supplier<MetadataImage> image;
    private final boolean autoCreate;

    /// @param audit is told of refusals
    /// @param image the newest metadata
    /// @param autoCreate whether topics that clients only mention are created
    public RequestRights(
            Authorizer authorizer,
            AuditLog audit,
            Supplier<MetadataImage> image,
            boolean autoCreate) {
        this.rights = new Rights(authorizer, audit);
        this.hidden = new HiddenParts(rights);
        this.image = image;
        this.autoCreate = autoCreate;
    }

    /// Answers a request as far as its user may ask.
    ///
    /// @param handler answers the request, out of which everything was taken that is refused;
    ///   called before this returns, or never
    public CompletionStage<@Nullable AbstractResponse> answer(
            RequestContext user,
            AbstractRequest request,
            Supplier<CompletionStage<@Nullable AbstractResponse>> handler) {
        try {
            CheckedRequest checked =
                    new CheckedRequest(rights, user, request, handler)
                            .then(answer -> hidden.hide(user, request, answer));
            return check(checked, user, request).answer();
        } catch (ApiException refused) {
            AbstractResponse answer = Refusals.of(request, refused);
            return answer == null
                    ? CompletableFuture.failedFuture(refused)
                    : CompletableFuture.completedFuture(answer);
        }
    }

    private CheckedRequest check(
            CheckedRequest asked, RequestContext user, AbstractRequest request) {
        return switch (request) {
            case ApiVersionsRequest _,
                    SaslHandshakeRequest _,
                    SaslAuthenticateRequest _,
                    GetTelemetrySubscriptionsRequest _,
                    PushTelemetryRequest _ ->
                    asked;
            case ProduceRequest body -> produce(asked, body);
            case FetchRequest _ -> asked; // READ for each topic of its session: see unreadable()
            case ListOffsetsRequest body ->
                    asked.each(body.data().topics(), each -> topic(DESCRIBE, each.name()));
            case OffsetsForLeaderEpochRequest _
                    when rights.hasQuietly(user, cluster(CLUSTER_ACTION)) ->
                    asked;
            case OffsetsForLeaderEpochRequest body ->
                    asked.each(body.data().topics(), each -> topic(DESCRIBE, each.topic()));
            case DeleteRecordsRequest body ->
                    asked.each(body.data().topics(), each -> topic(DELETE, each.name()));
            case DescribeProducersRequest body ->
                    asked.each(body.data().topics(), each -> topic(READ, each.name()));
            case MetadataRequest body ->
                    new MetadataRights(rights, image.get(), autoCreate).check(asked, user, body);
            case DescribeTopicPartitionsRequest body -> describeTopics(asked, user, body);
            default -> checkGroup(asked, user, request);
        };
    }

    private CheckedRequest checkGroup(
            CheckedRequest asked, RequestContext user, AbstractRequest request) {
        return switch (request) {
            case JoinGroupRequest body -> asked.needs(group(READ, body.data().groupId()));
            case SyncGroupRequest body -> asked.needs(group(READ, body.data().groupId()));
            case HeartbeatRequest body -> asked.needs(group(READ, body.data().groupId()));
            case LeaveGroupRequest body -> asked.needs(group(READ, body.data().groupId()));
            case ConsumerGroupHeartbeatRequest body ->
                    asked.needs(group(READ, body.data().groupId()))
                            .needs(
                                    mayDescribe(user, body.data().subscribedTopicNames()),
                                    Errors.TOPIC_AUTHORIZATION_FAILED);
            case StreamsGroupHeartbeatRequest body ->
                    asked.needs(group(READ, body.data().groupId()))
                            .needs(
                                    mayDescribe(user, StreamsTopics.of(body.data())),
                                    Errors.TOPIC_AUTHORIZATION_FAILED);
            // A reset makes other groups wait too, while the coordinator loads.
            case OffsetCommitRequest body ->
                    (GroupResets.isAskedBy(body.data()) ? asked.needs(cluster(ALTER)) : asked)
                            .needs(group(READ, body.data().groupId()))
                            .each(
                                    body.data().topics(),
                                    each -> topicOf(READ, each.name(), each.topicId()));
            case OffsetFetchRequest _ -> asked; // DESCRIBE for each group and topic of the answer
            case OffsetDeleteRequest body ->
                    asked.needs(group(DELETE, body.data().groupId()))
                            .each(body.data().topics(), each -> topic(READ, each.name()));
            case DescribeGroupsRequest body ->
                    asked.each(body.data().groups(), id -> group(DESCRIBE, id));
            case ConsumerGroupDescribeRequest body ->
                    asked.each(body.data().groupIds(), id -> group(DESCRIBE, id));
            case StreamsGroupDescribeRequest body ->
                    asked.each(body.data().groupIds(), id -> group(DESCRIBE, id));
            case ListGroupsRequest _ -> asked; // shows groups that the user may DESCRIBE
            case DeleteGroupsRequest body ->
                    asked.each(body.data().groupsNames(), id -> group(DELETE, id));
            case FindCoordinatorRequest body
                    when body.data().keyType() == CoordinatorType.SHARE.id()
                            && body.version() >= SHARE_COORDINATOR ->
                    asked.needs(cluster(CLUSTER_ACTION));
            case FindCoordinatorRequest body
                    when body.version() >= FindCoordinatorRequest.MIN_BATCHED_VERSION ->
                    asked.each(
                            body.data().coordinatorKeys(),
                            key -> coordinated(body.data().keyType(), key));
            case FindCoordinatorRequest body -> {
                Right needed = coordinated(body.data().keyType(), body.data().key());
                yield needed == null ? asked : asked.needs(needed);
            }
            default -> checkShareGroup(asked, user, request);
        };
    }

    private CheckedRequest checkShareGroup(
            CheckedRequest asked, RequestContext user, AbstractRequest request) {
        return switch (request) {
            case ShareGroupHeartbeatRequest body ->
                    asked.needs(group(READ, body.data().groupId()))
                            .needs(
                                    mayDescribe(user, body.data().subscribedTopicNames()),
                                    Errors.TOPIC_AUTHORIZATION_FAILED);
            case ShareGroupDescribeRequest body ->
                    asked.each(body.data().groupIds(), id -> group(DESCRIBE, id));
            // READ for each topic, too: see unreadable(). A missing group id is for the handler.
            case ShareFetchRequest body ->
                    body.data().groupId() == null
                            ? asked
                            : asked.needs(group(READ, body.data().groupId()));
            case ShareAcknowledgeRequest body ->
                    body.data().groupId() == null
                            ? asked
                            : asked.needs(group(READ, body.data().groupId()));
            // DESCRIBE for each topic of the answer, too
            case DescribeShareGroupOffsetsRequest body ->
                    asked.each(body.data().groups(), each -> group(DESCRIBE, each.groupId()));
            case AlterShareGroupOffsetsRequest body ->
                    asked.needs(group(READ, body.data().groupId()))
                            .each(body.data().topics(), each -> topic(READ, each.topicName()));
            case DeleteShareGroupOffsetsRequest body ->
                    asked.needs(group(DELETE, body.data().groupId()))
                            .each(body.data().topics(), each -> topic(READ, each.topicName()));
            case InitializeShareGroupStateRequest _,
                    ReadShareGroupStateRequest _,
                    WriteShareGroupStateRequest _,
                    DeleteShareGroupStateRequest _,
                    ReadShareGroupStateSummaryRequest _ ->
                    asked.needs(cluster(CLUSTER_ACTION));
            default -> checkTransaction(asked, user, request);
        };
    }

    private CheckedRequest checkTransaction(
            CheckedRequest asked, RequestContext user, AbstractRequest request) {
        return switch (request) {
            case InitProducerIdRequest body when body.data().transactionalId() == null ->
                    asked.needs(
                            rights.hasQuietly(user, cluster(IDEMPOTENT_WRITE))
                                    || rights.hasAny(user, WRITE, ResourceType.TOPIC),
                            Errors.CLUSTER_AUTHORIZATION_FAILED);
            case InitProducerIdRequest body when body.enable2Pc() ->
                    asked.needs(transaction(WRITE, body.data().transactionalId()))
                            .needs(transaction(TWO_PHASE_COMMIT, body.data().transactionalId()));
            case InitProducerIdRequest body ->
                    asked.needs(transaction(WRITE, body.data().transactionalId()));
            case AddPartitionsToTxnRequest body when body.version() >= BETWEEN_BROKERS ->
                    asked.needs(cluster(CLUSTER_ACTION));
            case AddPartitionsToTxnRequest body ->
                    addPartitions(
                            asked.needs(
                                    transaction(WRITE, body.data().v3AndBelowTransactionalId())),
                            user,
                            body);
            case AddOffsetsToTxnRequest body ->
                    asked.needs(transaction(WRITE, body.data().transactionalId()))
                            .needs(group(READ, body.data().groupId()));
            case TxnOffsetCommitRequest body ->
                    asked.needs(transaction(WRITE, body.data().transactionalId()))
                            .needs(group(READ, body.data().groupId()))
                            .each(body.data().topics(), each -> topic(READ, each.name()));
            case EndTxnRequest body ->
                    asked.needs(transaction(WRITE, body.data().transactionalId()));
            case WriteTxnMarkersRequest _ when rights.hasQuietly(user, cluster(ALTER)) -> asked;
            case WriteTxnMarkersRequest _ -> asked.needs(cluster(CLUSTER_ACTION));
            case DescribeTransactionsRequest body ->
                    asked.each(body.data().transactionalIds(), id -> transaction(DESCRIBE, id));
            case ListTransactionsRequest _ -> asked; // shows ids that the user may DESCRIBE
            default -> checkAdministration(asked, user, request);
        };
    }

    private CheckedRequest checkAdministration(
            CheckedRequest asked, RequestContext user, AbstractRequest request) {
        return switch (request) {
            case CreateTopicsRequest _ when rights.hasQuietly(user, cluster(CREATE)) -> asked;
            case CreateTopicsRequest body ->
                    asked.each(body.data().topics(), each -> topic(CREATE, each.name()));
            case DeleteTopicsRequest _ when rights.hasQuietly(user, cluster(DELETE)) -> asked;
            case DeleteTopicsRequest body when body.version() < TOPIC_IDS_IN_DELETE ->
                    asked.each(body.data().topicNames(), name -> deleted(name, Uuid.ZERO_UUID));
            case DeleteTopicsRequest body ->
                    asked.each(body.data().topics(), each -> deleted(each.name(), each.topicId()));
            case CreatePartitionsRequest body ->
                    asked.each(body.data().topics(), each -> topic(ALTER, each.name()));
            case DescribeConfigsRequest body ->
                    asked.each(
                            body.data().resources(),
                            each ->
                                    configs(
                                            DESCRIBE_CONFIGS,
                                            each.resourceType(),
                                            each.resourceName()));
            case AlterConfigsRequest body ->
                    asked.each(
                            body.data().resources(),
                            each ->
                                    configs(
                                            ALTER_CONFIGS,
                                            each.resourceType(),
                                            each.resourceName()));
            case IncrementalAlterConfigsRequest body ->
                    asked.each(
                            body.data().resources(),
                            each ->
                                    configs(
                                            ALTER_CONFIGS,
                                            each.resourceType(),
                                            each.resourceName()));
            case DescribeClusterRequest _ -> asked;
            case CreateAclsRequest _,
                    DeleteAclsRequest _,
                    AlterUserScramCredentialsRequest _,
                    AlterPartitionReassignmentsRequest _,
                    AlterReplicaLogDirsRequest _,
                    ElectLeadersRequest _,
                    UnregisterBrokerRequest _,
                    UpdateFeaturesRequest _ ->
                    asked.needs(cluster(ALTER));
            case AlterClientQuotasRequest _ -> asked.needs(cluster(ALTER_CONFIGS));
            case DescribeAclsRequest _,
                    DescribeUserScramCredentialsRequest _,
                    ListPartitionReassignmentsRequest _,
                    DescribeLogDirsRequest _,
                    DescribeQuorumRequest _ ->
                    asked.needs(cluster(DESCRIBE));
            case DescribeClientQuotasRequest _, ListConfigResourcesRequest _ ->
                    asked.needs(cluster(DESCRIBE_CONFIGS));
            // The broker that is asked has looked for rights to tokens of others.
            case CreateDelegationTokenRequest _,
                    RenewDelegationTokenRequest _,
                    ExpireDelegationTokenRequest _,
                    DescribeDelegationTokenRequest _ ->
                    asked;
            default ->
                    throw Errors.CLUSTER_AUTHORIZATION_FAILED.exception(
                            "nobody has the right to this request: api=" + request.apiKey());
        };
    }

    /// Topics that a user may not fetch from.
    ///
    /// @param session what it asks for; a topic has no name when nobody has its id
    public Set<String> unreadable(RequestContext user, Set<TopicIdPartition> session) {
        Set<Right> needed = new HashSet<>();
        for (TopicIdPartition partition : session) {
            if (partition.topic() != null) {
                needed.add(topic(READ, partition.topic()));
            }
        }
        return names(rights.refused(user, needed, true));
    }

    /// Topics that a user may not create.
    public Set<String> uncreatable(RequestContext user, Set<String> topics) {
        return rights.hasQuietly(user, cluster(CREATE))
                ? Set.of()
                : names(rights.refused(user, rights(CREATE, topics), true));
    }

    /// Whether a user may do something with a resource that no request names.
    public boolean has(
            RequestContext user, AclOperation operation, ResourceType type, String name) {
        return rights.has(user, new Right(operation, type, name));
    }

    /// Log levels and key stores are configs of a broker that the broker itself keeps.
    public boolean mayAlterBroker(RequestContext user) {
        return rights.has(user, cluster(ALTER_CONFIGS));
    }

    private static Set<Right> rights(AclOperation operation, Collection<String> topics) {
        return topics.stream().map(name -> topic(operation, name)).collect(Collectors.toSet());
    }

    private static Set<String> names(Set<Right> rights) {
        return rights.stream().map(Right::name).collect(Collectors.toSet());
    }

    private boolean mayDescribe(RequestContext user, @Nullable Collection<String> topics) {
        return topics == null || rights.refused(user, rights(DESCRIBE, topics), true).isEmpty();
    }

    /// Null for a topic id that nobody has: the handler says so.
    private @Nullable Right topicOf(AclOperation operation, @Nullable String name, Uuid id) {
        if (Uuid.ZERO_UUID.equals(id)) {
            return name == null || name.isEmpty() ? null : topic(operation, name);
        }
        TopicImage topic = image.get().topics().getTopic(id);
        return topic == null ? null : topic(operation, topic.name());
    }

    private CheckedRequest produce(CheckedRequest asked, ProduceRequest body) {
        if (RequestUtils.hasTransactionalRecords(body)) {
            String id = body.transactionalId();
            if (id == null) {
                throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception();
            }
            asked.needs(transaction(WRITE, id));
        }
        boolean byName = body.version() < TOPIC_IDS_IN_PRODUCE;
        return asked.each(
                body.data().topicData(),
                each ->
                        byName
                                ? topic(WRITE, each.name())
                                : topicOf(WRITE, each.name(), each.topicId()));
    }

    /// All topics are those that the user may see.
    private CheckedRequest describeTopics(
            CheckedRequest asked, RequestContext user, DescribeTopicPartitionsRequest body) {
        if (!body.data().topics().isEmpty()) {
            return asked.each(body.data().topics(), each -> topic(DESCRIBE, each.name()));
        }
        Set<String> all = image.get().topics().topicsByName().keySet();
        Set<String> hiddenNames = names(rights.refused(user, rights(DESCRIBE, all), false));
        all.stream()
                .filter(name -> !hiddenNames.contains(name))
                .forEach(name -> body.data().topics().add(new TopicRequest().setName(name)));
        return body.data().topics().isEmpty()
                ? asked.isAnswered(
                        new DescribeTopicPartitionsResponse(
                                new DescribeTopicPartitionsResponseData()))
                : asked;
    }

    /// One partition that is refused keeps all others out of the transaction. Clients never add
    /// internal topics.
    private CheckedRequest addPartitions(
            CheckedRequest asked, RequestContext user, AddPartitionsToTxnRequest body) {
        Set<String> topics = new HashSet<>();
        body.data().v3AndBelowTopics().forEach(topic -> topics.add(topic.name()));
        Set<String> refused = names(rights.refused(user, rights(WRITE, topics), true));
        topics.stream().filter(Topic::isInternal).forEach(refused::add);
        if (refused.isEmpty()) {
            return asked;
        }
        Map<TopicPartition, Errors> errors = new HashMap<>();
        body.data()
                .v3AndBelowTopics()
                .forEach(topic -> {
                    TopicImage known = image.get().topics().getTopic(topic.name());
                    for (int partition : topic.partitions()) {
                        errors.put(
                                new TopicPartition(topic.name(), partition),
                                refused.contains(topic.name())
                                        ? Errors.TOPIC_AUTHORIZATION_FAILED
                                        : known == null
                                                        || !known.partitions()
                                                                .containsKey(partition)
                                                ? Errors.UNKNOWN_TOPIC_OR_PARTITION
                                                : Errors.OPERATION_NOT_ATTEMPTED);
                    }
                });
        return asked.isAnswered(
                new AddPartitionsToTxnResponse(
                        new AddPartitionsToTxnResponseData()
                                .setResultsByTopicV3AndBelow(
                                        AddPartitionsToTxnResponse.resultForTransaction("", errors)
                                                .topicResults())));
    }

    /// What it takes to learn a group's or a transaction's coordinator.
    private static @Nullable Right coordinated(byte type, String key) {
        return type == CoordinatorType.GROUP.id()
                ? group(DESCRIBE, key)
                : type == CoordinatorType.TRANSACTION.id() ? transaction(DESCRIBE, key) : null;
    }

    /// Whoever may describe a topic learns that it does not exist.
    private @Nullable Right deleted(@Nullable String name, Uuid id) {
        boolean isMissing = name != null && image.get().topics().getTopic(name) == null;
        return topicOf(isMissing ? DESCRIBE : DELETE, name, id);
    }

    /// Null for a type that nobody knows: the handler says so.
    private static @Nullable Right configs(AclOperation operation, byte type, String name) {
        return switch (ConfigResource.Type.forId(type)) {
            case TOPIC -> topic(operation, name);
            case GROUP -> group(operation, name);
            case BROKER, BROKER_LOGGER, CLIENT_METRICS -> cluster(operation);
            case UNKNOWN -> null;
        };
    }
}
