// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.metadata.AclChanges;
import io.varve.broker.metadata.ConfigChange;
import io.varve.broker.metadata.ConfigResult;
import io.varve.broker.metadata.Controller;
import io.varve.broker.metadata.MorePartitions;
import io.varve.broker.metadata.NewTopic;
import io.varve.broker.metadata.PartitionMoves;
import io.varve.broker.metadata.QuotaChanges;
import io.varve.broker.metadata.TokenChanges;
import io.varve.broker.metadata.TopicResult;
import io.varve.broker.metadata.TopicToDelete;
import io.varve.broker.metadata.UserChanges;
import io.varve.broker.peers.ControllerLink;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.server.authorizer.AclCreateResult;
import org.apache.kafka.server.authorizer.AclDeleteResult;

/// Changes of the cluster's metadata that clients may ask for. Futures do not fail: errors are in
/// the results. Thread-safe; does not block.
public interface ClusterChanges {
    /// Whether topics that clients only mention are created (`auto.create.topics.enable`).
    boolean autoCreate();

    /// Whether topics can be deleted (`delete.topic.enable`).
    boolean topicsDeletable();

    CompletableFuture<List<TopicResult>> createTopics(List<NewTopic> topics, boolean validateOnly);

    CompletableFuture<List<TopicResult>> createPartitions(
            List<MorePartitions> topics, boolean validateOnly);

    CompletableFuture<List<TopicResult>> deleteTopics(List<TopicToDelete> topics, long timeoutMs);

    CompletableFuture<List<ConfigResult>> alterConfigs(
            List<ConfigChange> changes, boolean validateOnly);

    CompletableFuture<List<AclCreateResult>> createAcls(List<AclBinding> acls);

    CompletableFuture<List<AclDeleteResult>> deleteAcls(List<AclBindingFilter> filters);

    /// Moves partitions to other brokers, or gives that up. Answers when it is decided.
    CompletableFuture<AlterPartitionReassignmentsResponseData> reassign(
            AlterPartitionReassignmentsRequestData request);

    /// @return by who they are about
    CompletableFuture<Map<ClientQuotaEntity, ApiError>> alterQuotas(
            List<ClientQuotaAlteration> changes, boolean validateOnly);

    /// Forgets a broker that is gone for good.
    CompletableFuture<ApiError> unregisterBroker(int nodeId);

    /// Changes users and their passwords.
    ///
    /// @return by name
    CompletableFuture<Map<String, ApiError>> alterUsers(
            AlterUserScramCredentialsRequestData request);

    /// Creates, renews or expires a delegation token.
    CompletableFuture<AbstractResponse> changeToken(KafkaPrincipal user, AbstractRequest request);

    /// Makes `__consumer_offsets` exist.
    CompletableFuture<ApiError> ensureOffsetsTopic();

    /// Makes `__transaction_state` exist.
    CompletableFuture<ApiError> ensureTransactionsTopic();

    /// Makes `__share_group_state` exist.
    CompletableFuture<ApiError> ensureSharesTopic();

    /// Through the controller: topics by whichever broker it is; the rest comes here only when it
    /// is this one, because such requests are forwarded whole.
    static ClusterChanges by(
            Controller controller,
            TokenChanges tokens,
            ControllerLink anywhere,
            BrokerConfig.Topics settings,
            Map<String, String> offsetsTopicConfigs) {
        return new ClusterChanges() {
            @Override
            public boolean autoCreate() {
                return settings.autoCreate();
            }

            @Override
            public boolean topicsDeletable() {
                return settings.deletable();
            }

            @Override
            public CompletableFuture<List<TopicResult>> createTopics(
                    List<NewTopic> topics, boolean validateOnly) {
                return controller.active()
                        ? controller.createTopics(topics, validateOnly)
                        : anywhere.createTopics(topics, validateOnly);
            }

            @Override
            public CompletableFuture<List<TopicResult>> createPartitions(
                    List<MorePartitions> topics, boolean validateOnly) {
                return controller.createPartitions(topics, validateOnly);
            }

            @Override
            public CompletableFuture<List<TopicResult>> deleteTopics(
                    List<TopicToDelete> topics, long timeoutMs) {
                return controller.deleteTopics(topics, timeoutMs);
            }

            @Override
            public CompletableFuture<List<ConfigResult>> alterConfigs(
                    List<ConfigChange> changes, boolean validateOnly) {
                return controller.alterConfigs(changes, validateOnly);
            }

            @Override
            public CompletableFuture<List<AclCreateResult>> createAcls(List<AclBinding> acls) {
                return new AclChanges(controller).create(acls);
            }

            @Override
            public CompletableFuture<List<AclDeleteResult>> deleteAcls(
                    List<AclBindingFilter> filters) {
                return new AclChanges(controller).delete(filters);
            }

            @Override
            public CompletableFuture<AlterPartitionReassignmentsResponseData> reassign(
                    AlterPartitionReassignmentsRequestData request) {
                return PartitionMoves.alter(controller, request);
            }

            @Override
            public CompletableFuture<Map<ClientQuotaEntity, ApiError>> alterQuotas(
                    List<ClientQuotaAlteration> changes, boolean validateOnly) {
                return new QuotaChanges(controller).alter(changes, validateOnly);
            }

            @Override
            public CompletableFuture<ApiError> unregisterBroker(int nodeId) {
                return controller.unregisterBroker(nodeId);
            }

            @Override
            public CompletableFuture<Map<String, ApiError>> alterUsers(
                    AlterUserScramCredentialsRequestData request) {
                return new UserChanges(controller).alter(request);
            }

            @Override
            public CompletableFuture<AbstractResponse> changeToken(
                    KafkaPrincipal user, AbstractRequest request) {
                return tokens.answer(user, request);
            }

            @Override
            public CompletableFuture<ApiError> ensureOffsetsTopic() {
                return anywhere.ensureOffsetsTopic(offsetsTopicConfigs);
            }

            @Override
            public CompletableFuture<ApiError> ensureTransactionsTopic() {
                return anywhere.ensureTransactionsTopic();
            }

            @Override
            public CompletableFuture<ApiError> ensureSharesTopic() {
                return anywhere.ensureSharesTopic();
            }
        };
    }
}
