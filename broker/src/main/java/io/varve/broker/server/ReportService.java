// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.http.BrokerReport;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.RetentionRoutes;
import io.varve.broker.http.Route;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.metrics.ShardMetrics;
import io.varve.broker.security.CertificateEnd;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.LastRehearsal;
import io.varve.manifest.metadata.PartitionMove;
import io.varve.manifest.metadata.PastRehearsal;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Answers with this broker's [BrokerReport], and fetches that of another broker for a command that
/// reaches only this one. Asks the bucket nothing. Thread-safe.
final class ReportService implements Service {
    private static final Duration RELAY_LIMIT = Duration.ofSeconds(10);

    private final BrokerParts parts;
    private final Basics basics;
    private final Storage storage;
    private final Instant started;

    ReportService(BrokerParts parts) {
        this.parts = parts;
        basics = parts.basics();
        storage = parts.storage();
        started = basics.clock.instant();
        ShardMetrics.showDiverged(basics.metrics.registry(), storage.diverged);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(BrokerReport.PATH, query -> HttpAnswer.json(200, report(query.user())))
                        .describe(
                                "This broker's shards, disk, memory, certificates and failing jobs",
                                BrokerReport.class),
                parts.front()
                        .innerCalls
                        .relay("/api/v1/brokers/{broker}/report", BrokerReport.PATH, RELAY_LIMIT)
                        .describe(
                                "The report of any broker, fetched by this one",
                                BrokerReport.class));
    }

    private BrokerReport report(HttpUser user) {
        List<ShardRuntime> shards = List.copyOf(storage.runtimes.all());
        return new BrokerReport(
                parts.info(),
                parts.control().states.now(),
                storage.pressure.state(),
                shards.stream().map(BrokerAdmin::status).toList(),
                FailingJobs.of(basics.nodeId, shards, basics.loops),
                new RetentionRoutes(
                                storage.metadata,
                                storage.policies,
                                parts.control().settings,
                                basics.clock)
                        .state()
                        .held(),
                details(
                        user,
                        shards.stream()
                                .filter(each ->
                                        each.shard().leadsForSure()
                                                && each.archiving().running().isPresent())
                                .toList()));
    }

    private BrokerReport.Details details(HttpUser user, List<ShardRuntime> led) {
        MetadataImage image = storage.metadata.image();
        Set<String> topics = image.topics().topicsByName().keySet();

        Runtime java = Runtime.getRuntime();
        return new BrokerReport.Details(
                basics.clock.instant().toString(),
                started.toString(),
                protection(led),
                storage.pressure.level().number,
                led.stream()
                        .filter(each -> !each.id().isMetadata())
                        .mapToInt(each -> each.shard().partitions().size())
                        .sum(),
                PartitionMove.of(image.configs()).size(),
                (int) topics.stream().filter(topic -> !Topic.isInternal(topic)).count(),
                java.totalMemory() - java.freeMemory(),
                java.maxMemory(),
                Arrays.stream(MemoryBudget.Part.values())
                        .map(part ->
                                new BrokerReport.MemoryPart(
                                        part.label(),
                                        basics.memory.used(part),
                                        basics.memory.limit(part)))
                        .toList(),
                certificates(),
                topics.stream()
                        .filter(topic -> storage.policies.policy(image, topic).archivePaused())
                        .filter(topic -> user.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic))
                        .sorted()
                        .toList(),
                storage.mounts.get().stream()
                        .filter(mount ->
                                user.may(AclOperation.DESCRIBE, ResourceType.TOPIC, mount.topic()))
                        .flatMap(mount ->
                                mount.problems().stream()
                                        .limit(1)
                                        .map(problem -> mount.topic() + ": " + problem))
                        .toList(),
                rehearsalFailedAt(image),
                parts.control().linkTroubles,
                storage.diverged.problems(),
                basics.clock.recentJump().orElse(null));
    }

    /// An older version has left only the row of the schedule.
    private static @Nullable String rehearsalFailedAt(MetadataImage image) {
        List<PastRehearsal> past = PastRehearsal.all(image.configs());
        LastRehearsal scheduled = LastRehearsal.of(image.configs());
        boolean inHistory = !past.isEmpty() && past.getFirst().endedMs() >= scheduled.endedMs();
        long endedMs = inHistory ? past.getFirst().endedMs() : scheduled.endedMs();
        boolean passed = inHistory ? past.getFirst().passed() : scheduled.passed();
        return endedMs == 0 || passed ? null : Instant.ofEpochMilli(endedMs).toString();
    }

    private BrokerReport.Protection protection(List<ShardRuntime> led) {
        Set<Integer> used = new TreeSet<>(storage.metadata.usedShards());
        used.add(ShardId.METADATA_SHARD);
        return new BrokerReport.Protection(
                List.copyOf(used),
                led.stream().map(each -> each.id().shard()).toList(),
                led.stream()
                        .filter(each ->
                                each.archiving()
                                        .running()
                                        .filter(running -> running.archiver().isRestorable())
                                        .isPresent())
                        .map(each -> each.id().shard())
                        .toList(),
                parts.control().ticks.restorableUntil().map(Instant::toString).orElse(null),
                basics.config.archive().intervalMs(),
                parts.guard().bucketError().orElse(null));
    }

    private List<BrokerReport.Certificate> certificates() {
        Set<String> seen = new HashSet<>();
        return parts.credentials().security.ends().stream()
                .sorted(Comparator.comparing(CertificateEnd::end))
                .filter(each -> seen.add(each.listener() + " " + each.authority()))
                .map(each ->
                        new BrokerReport.Certificate(
                                each.listener(),
                                each.authority(),
                                each.subject(),
                                each.end().toString()))
                .toList();
    }
}
