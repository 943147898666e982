// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.config.Secrets;
import io.varve.objectstore.Causes;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeAclsOptions;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeConsumerGroupsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsResult;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/// Asks the source of a link about its topics, groups and ACLs. Changes nothing there. An error is
/// never turned into an empty answer. Owner: one thread; blocks.
final class LinkSource implements AutoCloseable {
    private static final int TIMEOUT_MS = 10_000;

    private final String bootstrap;
    private final Admin admin;

    /// The source did not answer a question.
    static final class Failure extends Exception {
        private static final long serialVersionUID = 1L;
        private final String kind;

        Failure(String kind, String message) {
            super(message);
            this.kind = kind;
        }

        String kind() {
            return kind;
        }

        String text() {
            return String.valueOf(getMessage());
        }

        boolean lacksRights() {
            return kind.equals(Accident.Kind.NOT_AUTHORIZED.label());
        }
    }

    /// What the source says of one topic or group.
    sealed interface Answer<T> {
        record Found<T>(T value) implements Answer<T> {}

        /// The source says that there is none. It says so only to a user who may describe it.
        record Absent<T>() implements Answer<T> {}

        record Failed<T>(Failure failure) implements Answer<T> {}
    }

    LinkSource(String link, String bootstrap, Map<String, String> settings) throws Failure {
        this.bootstrap = bootstrap;
        try {
            admin = SourceClients.admin(link, bootstrap, settings);
        } catch (KafkaException e) {
            throw new Failure(
                    Accident.Kind.UNREACHABLE.label(),
                    SourceClients.cannotConnect(bootstrap, e).message());
        }
    }

    String clusterId() throws Failure, InterruptedException {
        return Objects.requireNonNullElse(
                get(
                        admin.describeCluster(new DescribeClusterOptions().timeoutMs(TIMEOUT_MS))
                                .clusterId(),
                        "the cluster",
                        "Describe"),
                "");
    }

    /// Those that the user may describe, without Kafka's own.
    Set<String> topicNames() throws Failure, InterruptedException {
        return get(
                admin.listTopics(new ListTopicsOptions().timeoutMs(TIMEOUT_MS)).names(),
                "the topics",
                "Describe");
    }

    Map<String, Answer<TopicDescription>> topics(Set<String> names) throws InterruptedException {
        return each(
                admin.describeTopics(names, new DescribeTopicsOptions().timeoutMs(TIMEOUT_MS))
                        .topicNameValues(),
                "topic",
                "Describe");
    }

    /// All that count for each topic, also those that come from the brokers.
    Map<String, Answer<Map<String, String>>> settings(Set<String> topics)
            throws InterruptedException {
        Map<String, KafkaFuture<Map<String, String>>> asked = new HashMap<>();
        admin.describeConfigs(
                        topics.stream()
                                .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                                .toList(),
                        new DescribeConfigsOptions().timeoutMs(TIMEOUT_MS))
                .values()
                .forEach((topic, answer) ->
                        asked.put(
                                topic.name(),
                                answer.thenApply(config ->
                                        config.entries().stream()
                                                .filter(entry -> entry.value() != null)
                                                .collect(
                                                        Collectors.toMap(
                                                                ConfigEntry::name,
                                                                ConfigEntry::value)))));
        return each(asked, "the settings of topic", "DescribeConfigs");
    }

    /// By topic: the highest leader epoch of its partitions that answer.
    Map<String, Integer> epochs(Collection<TopicDescription> topics) throws InterruptedException {
        Map<String, Integer> epochs = new HashMap<>();
        offsets(topics, OffsetSpec.latest())
                .forEach((partition, end) ->
                        epochs.merge(
                                partition.topic(),
                                Math.max(0, end.leaderEpoch().orElse(0)),
                                Math::max));
        return epochs;
    }

    /// By topic: the partitions that are known to begin above offset 0.
    Map<String, Set<Integer>> trimmed(Collection<TopicDescription> topics)
            throws InterruptedException {
        return offsets(topics, OffsetSpec.earliest()).entrySet().stream()
                .filter(start -> start.getValue().offset() > 0)
                .map(Map.Entry::getKey)
                .collect(
                        Collectors.groupingBy(
                                TopicPartition::topic,
                                Collectors.mapping(TopicPartition::partition, Collectors.toSet())));
    }

    private Map<TopicPartition, ListOffsetsResult.ListOffsetsResultInfo> offsets(
            Collection<TopicDescription> topics, OffsetSpec which) throws InterruptedException {
        Map<TopicPartition, OffsetSpec> asked = new HashMap<>();
        topics.forEach(topic ->
                topic.partitions().stream()
                        .filter(each -> each.leader() != null && !each.leader().isEmpty())
                        .forEach(each ->
                                asked.put(
                                        new TopicPartition(topic.name(), each.partition()),
                                        which)));
        ListOffsetsResult result =
                admin.listOffsets(asked, new ListOffsetsOptions().timeoutMs(TIMEOUT_MS));
        Map<TopicPartition, ListOffsetsResult.ListOffsetsResultInfo> offsets = new HashMap<>();
        for (TopicPartition partition : asked.keySet()) {
            if (answer(result.partitionResult(partition), "partition " + partition, "Describe")
                    instanceof Answer.Found<ListOffsetsResult.ListOffsetsResultInfo> found) {
                offsets.put(partition, found.value());
            }
        }
        return offsets;
    }

    /// Those that the user may describe.
    Collection<GroupListing> groups() throws Failure, InterruptedException {
        return get(
                admin.listGroups(new ListGroupsOptions().timeoutMs(TIMEOUT_MS)).all(),
                "the groups",
                "Describe");
    }

    Map<String, Answer<Map<TopicPartition, OffsetAndMetadata>>> offsets(Set<String> groups)
            throws InterruptedException {
        if (groups.isEmpty()) {
            return Map.of();
        }
        ListConsumerGroupOffsetsResult result =
                admin.listConsumerGroupOffsets(
                        groups.stream()
                                .collect(
                                        Collectors.toMap(
                                                group -> group,
                                                _ -> new ListConsumerGroupOffsetsSpec())),
                        new ListConsumerGroupOffsetsOptions().timeoutMs(TIMEOUT_MS));
        return each(
                groups.stream()
                        .collect(
                                Collectors.toMap(
                                        group -> group, result::partitionsToOffsetAndMetadata)),
                "the offsets of group",
                "Describe");
    }

    /// The topics that the members of each group read. Empty during a rebalance.
    Map<String, Answer<Set<String>>> assignedTopics(Set<String> groups)
            throws InterruptedException {
        Map<String, KafkaFuture<Set<String>>> asked = new HashMap<>();
        admin.describeConsumerGroups(
                        groups, new DescribeConsumerGroupsOptions().timeoutMs(TIMEOUT_MS))
                .describedGroups()
                .forEach((group, answer) ->
                        asked.put(
                                group,
                                answer.thenApply(described ->
                                        described.members().stream()
                                                .flatMap(member ->
                                                        member
                                                                .assignment()
                                                                .topicPartitions()
                                                                .stream())
                                                .map(TopicPartition::topic)
                                                .collect(Collectors.toSet()))));
        return each(asked, "group", "Describe");
    }

    Collection<AclBinding> acls() throws Failure, InterruptedException {
        return get(
                admin.describeAcls(
                                AclBindingFilter.ANY,
                                new DescribeAclsOptions().timeoutMs(TIMEOUT_MS))
                        .values(),
                "the ACLs",
                "Describe on the cluster");
    }

    private <T> Map<String, Answer<T>> each(
            Map<String, KafkaFuture<T>> asked, String what, String right)
            throws InterruptedException {
        Map<String, Answer<T>> answers = new TreeMap<>();
        for (Map.Entry<String, KafkaFuture<T>> one : asked.entrySet()) {
            answers.put(one.getKey(), answer(one.getValue(), what + " " + one.getKey(), right));
        }
        return answers;
    }

    private <T> Answer<T> answer(KafkaFuture<T> asked, String what, String right)
            throws InterruptedException {
        try {
            return new Answer.Found<>(asked.get());
        } catch (ExecutionException e) {
            return e.getCause() instanceof UnknownTopicOrPartitionException
                    ? new Answer.Absent<>()
                    : new Answer.Failed<>(failure(e, what, right));
        }
    }

    private <T> T get(KafkaFuture<T> asked, String what, String right)
            throws Failure, InterruptedException {
        try {
            return asked.get();
        } catch (ExecutionException e) {
            throw failure(e, what, right);
        }
    }

    private Failure failure(ExecutionException failed, String what, String right) {
        Throwable cause = Objects.requireNonNullElse(failed.getCause(), failed);
        String error = Secrets.UNKNOWN.hide(Causes.of(cause));
        return switch (cause) {
            case AuthorizationException _ ->
                    new Failure(
                            Accident.Kind.NOT_AUTHORIZED.label(),
                            "the link's user may not read "
                                    + what
                                    + " at the source; give it the right "
                                    + right
                                    + " there");
            case SslAuthenticationException _ ->
                    new Failure(
                            Accident.Kind.LOGIN_REFUSED.label(),
                            "TLS with the source failed: source="
                                    + bootstrap
                                    + ", error="
                                    + error
                                    + "; check the trust store and the key store of --from-config");
            case AuthenticationException _ ->
                    new Failure(
                            Accident.Kind.LOGIN_REFUSED.label(),
                            "the source refuses the login: source="
                                    + bootstrap
                                    + ", error="
                                    + error
                                    + "; check user, password and sasl.mechanism of --from-config");
            case org.apache.kafka.common.errors.TimeoutException _ ->
                    new Failure(
                            Accident.Kind.UNREACHABLE.label(),
                            "the source does not answer: source="
                                    + bootstrap
                                    + ", asked for "
                                    + what
                                    + "; check that the brokers here reach this address and those that the source advertises, and that security.protocol of --from-config fits its listener");
            default ->
                    new Failure(
                            "source-error",
                            "cannot read " + what + " at the source: error=" + error);
        };
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
