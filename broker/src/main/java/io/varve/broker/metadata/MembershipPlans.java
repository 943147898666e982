// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.DrainedBrokers;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardRow.Replica;
import io.varve.manifest.metadata.ShardTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.metadata.BrokerRegistrationChangeRecord;
import org.apache.kafka.common.metadata.FeatureLevelRecord;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.apache.kafka.common.metadata.RegisterBrokerRecord;
import org.apache.kafka.common.metadata.UnregisterBrokerRecord;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.BrokerRegistrationFencingChange;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.server.common.GroupVersion;
import org.apache.kafka.server.common.MetadataVersion;

/// Works out what brokers that come and go write, against one image: the cluster's feature levels,
/// registrations, fences, farewells; and, after a restore, partitions that name other shards.
/// Stateless.
final class MembershipPlans {

    private MembershipPlans() {}

    /// Why a broker may not register: its id is taken, or its version lacks what the cluster uses.
    ///
    /// @param live whether the broker that has this id lives
    static ApiError refusal(
            MetadataImage image,
            BrokerIdentity broker,
            List<Capability> capabilities,
            BooleanSupplier live) {
        BrokerRegistration known = image.cluster().broker(broker.nodeId());
        Replica replica = new Replica(broker.nodeId(), broker.peerBits());
        if (known != null
                && !known.incarnationId().equals(broker.incarnation())
                && !ShardPlans.replicaOf(known).equals(Optional.of(replica))
                && live.getAsBoolean()) {
            return new ApiError(
                    Errors.DUPLICATE_BROKER_REGISTRATION,
                    "another live broker has this id: node.id=" + broker.nodeId());
        }
        return capabilities.stream()
                .map(capability -> capability.checkBroker(image, broker))
                .filter(ApiError::isFailure)
                .findFirst()
                .orElse(ApiError.NONE);
    }

    /// Registers a broker that may.
    ///
    /// @param epoch where the records will stand at the earliest
    /// @param founded the shards with which this broker has founded the cluster
    static Plan<Registration> admission(
            MetadataImage image, BrokerIdentity broker, long epoch, List<ShardId> founded) {
        BrokerRegistration known = image.cluster().broker(broker.nodeId());
        Replica replica = new Replica(broker.nodeId(), broker.peerBits());
        List<ApiMessageAndVersion> records = new ArrayList<>(features(image));
        records.addAll(registration(image, broker, epoch));
        records.addAll(ShardPlans.founded(image, founded, replica));
        records.addAll(ShardPlans.replaced(image, replica));
        long current =
                known != null && known.incarnationId().equals(broker.incarnation())
                        ? known.epoch()
                        : epoch;
        return new Plan<>(records, new Registration(current, true, ApiError.NONE));
    }

    /// Feature levels that a new cluster gets; nothing when it has them.
    static List<ApiMessageAndVersion> features(MetadataImage image) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        if (image.features().metadataVersion().isEmpty()) {
            records.add(feature(MetadataVersion.FEATURE_NAME, Records.VERSION.featureLevel()));
        }
        if (!image.features().finalizedVersions().containsKey(GroupVersion.FEATURE_NAME)) {
            records.add(feature(GroupVersion.FEATURE_NAME, GroupVersion.GV_1.featureLevel()));
        }
        return records;
    }

    private static ApiMessageAndVersion feature(String name, short level) {
        return Records.of(new FeatureLevelRecord().setName(name).setFeatureLevel(level));
    }

    /// A broker as it is now; nothing when the image says the same. It is fenced until it says that
    /// it has applied this. If an older controller has left its features out, they are added, and
    /// nothing else changes.
    ///
    /// @param nextOffset where the record will stand at the earliest: the new broker epoch
    static List<ApiMessageAndVersion> registration(
            MetadataImage image, BrokerIdentity broker, long nextOffset) {
        BrokerRegistration known = image.cluster().broker(broker.nodeId());
        BrokerRegistration same =
                known != null && known.incarnationId().equals(broker.incarnation()) ? known : null;
        if (same != null && same.supportedFeatures().keySet().containsAll(broker.features())) {
            return List.of();
        }
        RegisterBrokerRecord record =
                new RegisterBrokerRecord()
                        .setBrokerId(broker.nodeId())
                        .setIncarnationId(broker.incarnation())
                        .setBrokerEpoch(same == null ? nextOffset : same.epoch())
                        .setRack(broker.rack().orElse(null))
                        .setLogDirs(List.of(broker.peerBits()))
                        .setFenced(same == null || same.fenced());
        Stream.concat(Stream.of(Capabilities.MOVES.name()), broker.features().stream().sorted())
                .map(name ->
                        new RegisterBrokerRecord.BrokerFeature()
                                .setName(name)
                                .setMinSupportedVersion((short) 0)
                                .setMaxSupportedVersion((short) 1))
                .forEach(record.features()::add);
        record.endPoints()
                .add(
                        new RegisterBrokerRecord.BrokerEndpoint()
                                .setName(BrokerIdentity.RAFT_LISTENER)
                                .setHost(broker.raft().host())
                                .setPort(broker.raft().port())
                                .setSecurityProtocol(SecurityProtocol.PLAINTEXT.id));
        broker.advertised()
                .forEach(endpoint ->
                        record.endPoints()
                                .add(
                                        new RegisterBrokerRecord.BrokerEndpoint()
                                                .setName(endpoint.name())
                                                .setHost(endpoint.host())
                                                .setPort(endpoint.port())
                                                .setSecurityProtocol(endpoint.protocol().id)));
        return List.of(Records.of(record));
    }

    /// A registered broker leaves the brokers that clients are told of, or comes back to them.
    static List<ApiMessageAndVersion> fence(BrokerRegistration broker, boolean fenced) {
        return broker.fenced() == fenced
                ? List.of()
                : List.of(
                        Records.of(
                                new BrokerRegistrationChangeRecord()
                                        .setBrokerId(broker.id())
                                        .setBrokerEpoch(broker.epoch())
                                        .setFenced(
                                                fenced
                                                        ? BrokerRegistrationFencingChange.FENCE
                                                                .value()
                                                        : BrokerRegistrationFencingChange.UNFENCE
                                                                .value())));
    }

    /// A broker that will not come back leaves the cluster.
    ///
    /// @param live whether it was heard just now
    static Plan<ApiError> unregistration(MetadataImage image, int nodeId, boolean live) {
        BrokerRegistration broker = image.cluster().broker(nodeId);
        if (broker == null) {
            return refused(
                    Errors.BROKER_ID_NOT_REGISTERED,
                    "Broker ID " + nodeId + " is not currently registered");
        }
        if (live && !broker.fenced()) {
            return refused(
                    Errors.POLICY_VIOLATION, "broker is running, stop it first: broker=" + nodeId);
        }
        List<Integer> shards =
                ShardTable.of(image.configs()).rows().values().stream()
                        .filter(row -> row.nodes().contains(nodeId))
                        .map(ShardRow::number)
                        .toList();
        if (!shards.isEmpty()) {
            return refused(
                    Errors.POLICY_VIOLATION,
                    "broker has replicas of shards, move them first with `varve cluster drain "
                            + nodeId
                            + "`: broker="
                            + nodeId
                            + ", shards="
                            + shards);
        }
        List<ApiMessageAndVersion> records = new ArrayList<>();
        records.add(
                Records.of(
                        new UnregisterBrokerRecord()
                                .setBrokerId(nodeId)
                                .setBrokerEpoch(broker.epoch())));
        if (DrainedBrokers.of(image.configs()).contains(nodeId)) {
            records.add(DrainedBrokers.record(nodeId, false));
        }
        return new Plan<>(records, ApiError.NONE);
    }

    private static Plan<ApiError> refused(Errors error, String message) {
        return new Plan<>(List.of(), new ApiError(error, message));
    }

    /// Where a partition is open decides: the image follows a shard that carries it under another
    /// number, as after a restore into other shards. Only when the shard that the image names lacks
    /// it: what a shard has said may be older than the image, which names the next shard of a
    /// partition that moved meanwhile.
    ///
    /// @param open partitions by shard, of those that told
    static List<ApiMessageAndVersion> whereTheyAreOpen(
            MetadataImage image, Map<Integer, Map<PartitionId, String>> open) {
        Set<Integer> known = ShardTable.of(image.configs()).rows().keySet();
        List<ApiMessageAndVersion> records = new ArrayList<>();
        PartitionReconciler.shardOf(open)
                .forEach((id, shard) -> {
                    PartitionRegistration partition =
                            image.topics().getPartition(id.topicId(), id.partition());
                    if (partition == null) {
                        return;
                    }
                    int named = ClusterMetadata.shardOf(partition).orElse(ShardId.METADATA_SHARD);
                    Map<PartitionId, String> there = open.get(named);
                    boolean lacks = there == null ? !known.contains(named) : !there.containsKey(id);
                    if (lacks) {
                        records.add(
                                Records.of(
                                        new PartitionChangeRecord()
                                                .setTopicId(id.topicId())
                                                .setPartitionId(id.partition())
                                                .setDirectories(
                                                        Arrays.stream(partition.replicas)
                                                                .mapToObj(replica ->
                                                                        ShardDirectories.of(shard))
                                                                .toList())));
                    }
                });
        return records;
    }
}
