// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.config.Secrets;
import io.varve.objectstore.Causes;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.utils.LogContext;
import org.jspecify.annotations.Nullable;

/// The leaders of a source's partitions. Kafka's client asks for them; its own cache is not used,
/// because it hides errors and epochs that go back. Owner: the link's fetcher.
final class SourceMetadata extends Metadata {
    private static final long PAUSE_MS = 100;
    private static final long PAUSE_MAX_MS = 1_000;

    /// Less than the quiet time of a promotion, so that no former leader confirms an end.
    private static final long AGE_MAX_MS = 4_000;

    private final String clusterId;
    private final Map<String, MetadataResponse.TopicMetadata> topics = new HashMap<>();
    private final Map<TopicPartition, Leader> leaders = new HashMap<>();
    private List<String> wanted = List.of();
    private long answeredMs;
    private @Nullable Accident refusal;

    /// @param epoch empty if the source does not tell it
    /// @param topicId zero if the source has no topic ids
    record Leader(Node node, Optional<Integer> epoch, Uuid topicId) {}

    SourceMetadata(String clusterId, long nowMs) {
        super(PAUSE_MS, PAUSE_MAX_MS, AGE_MAX_MS, new LogContext(), new ClusterResourceListeners());
        this.clusterId = clusterId;
        this.answeredMs = nowMs;
    }

    void want(Collection<String> names) {
        wanted = List.copyOf(names);
    }

    @Override
    protected MetadataRequest.Builder newMetadataRequestBuilder() {
        return new MetadataRequest.Builder(wanted, false);
    }

    @Override
    protected boolean retainTopic(String topic, boolean isInternal, long nowMs) {
        return false;
    }

    @Override
    public synchronized void update(
            int requestVersion, MetadataResponse response, boolean isPartial, long nowMs) {
        super.update(requestVersion, response, isPartial, nowMs);
        answeredMs = nowMs;
        topics.clear();
        leaders.clear();
        if (!clusterId.equals(Objects.requireNonNullElse(response.clusterId(), ""))) {
            refusal =
                    new Accident(
                            Accident.Kind.OTHER_CLUSTER,
                            "another cluster answers at the source's address: cluster="
                                    + response.clusterId()
                                    + ", expected="
                                    + clusterId
                                    + "; nothing is fetched from it");
            return;
        }
        for (MetadataResponse.TopicMetadata topic : response.topicMetadata()) {
            topics.put(topic.topic(), topic);
            for (MetadataResponse.PartitionMetadata partition : topic.partitionMetadata()) {
                partition
                        .leaderId
                        .map(response.brokersById()::get)
                        .ifPresent(node ->
                                leaders.put(
                                        partition.topicPartition,
                                        new Leader(node, partition.leaderEpoch, topic.topicId())));
            }
        }
    }

    /// Kafka's client calls this when any connection is refused for its login or its TLS.
    @Override
    public synchronized void fatalError(KafkaException error) {
        refusal =
                new Accident(
                        Accident.Kind.LOGIN_REFUSED,
                        "the source refuses the connection: error="
                                + Secrets.UNKNOWN.hide(Causes.of(error))
                                + "; give the right login with `varve link resume NAME --from-config FILE`");
    }

    /// Why these connections are of no use.
    Optional<Accident> refusal() {
        return Optional.ofNullable(refusal);
    }

    long answeredMs() {
        return answeredMs;
    }

    Optional<Leader> leader(TopicPartition partition) {
        return Optional.ofNullable(leaders.get(partition));
    }

    Errors whyNoLeader(String topic) {
        MetadataResponse.TopicMetadata known = topics.get(topic);
        return known == null || known.error() == Errors.NONE
                ? Errors.LEADER_NOT_AVAILABLE
                : known.error();
    }
}
