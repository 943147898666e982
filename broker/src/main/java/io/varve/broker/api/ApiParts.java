// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.audit.AuditLog;
import io.varve.broker.authorizer.RequestRights;
import io.varve.broker.coordinator.GroupResets;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.metadata.ProducerIds;
import io.varve.broker.quota.ClientQuotas;
import io.varve.broker.read.FetchWaiters;
import io.varve.broker.read.OffsetLookup;
import io.varve.broker.read.PartitionReader;
import io.varve.broker.security.DelegationTokens;
import io.varve.broker.shard.ArchiveAcks;
import io.varve.broker.share.ShareGroups;
import io.varve.broker.transactions.Transactions;
import io.varve.broker.write.AppendRules;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.telemetry.ClientTelemetryExporter;

/// What the handlers work with.
///
/// @param forwarding to the controller, where that is another broker
/// @param rules what a topic, by name, allows producers to write; asked for every batch, so it is
///   quick
/// @param admission whether producers may write now
/// @param archiveAcks for answers that wait for the bucket
/// @param groups Kafka's group coordinator, started
/// @param shares what share groups have besides their membership
/// @param workers threads that may block on the local disk (virtual ones)
/// @param timer for the time limits of produce requests
/// @param producerIdExpiration `producer.id.expiration.ms`
/// @param fetchBytesMax `fetch.max.bytes`: largest response to a fetch, but for one batch
/// @param readsNear whether consumers are sent to a replica in their rack
/// @param dataDirectory as DescribeLogDirs shows it
/// @param raft the groups behind the cluster
/// @param loggers of this process
/// @param tls keys and certificates of this broker's listeners
/// @param audit is told of changes
/// @param quotas of users and client ids
/// @param tokens that users have given to others
/// @param clientMetrics takes what clients send of their own metrics
/// @param traffic counts what clients write and read
/// @param memory of the broker; the handlers take the parts for answers
/// @param rights what each request needs; empty: everybody may do everything
public record ApiParts(
        ClusterView cluster,
        ClusterChanges changes,
        RequestForwarding forwarding,
        ConfigViews configs,
        PartitionReader reader,
        OffsetLookup offsets,
        FetchWaiters waiters,
        Function<String, AppendRules> rules,
        WriteAdmission admission,
        ArchiveAcks archiveAcks,
        ProducerIds producerIds,
        GroupCoordinator groups,
        GroupResets resets,
        Transactions transactions,
        ShareGroups shares,
        Executor workers,
        ScheduledExecutorService timer,
        InstantSource clock,
        Duration producerIdExpiration,
        int fetchBytesMax,
        boolean readsNear,
        DataDirectoryView dataDirectory,
        RaftAdmin raft,
        Loggers loggers,
        TlsChanges tls,
        AuditLog audit,
        ClientQuotas quotas,
        DelegationTokens tokens,
        ClientTelemetryExporter clientMetrics,
        TopicTraffic traffic,
        MemoryBudget memory,
        Optional<RequestRights> rights) {}
