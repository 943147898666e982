// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.status;

import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.http.AdminView.FailingJob;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.broker.security.CertificateEnd;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.HealthLine;
import io.varve.broker.service.Service;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.PartitionMove;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;

/// Answers with this broker's [BrokerReport], and fetches that of another broker for a command that
/// reaches only this one. Asks the bucket nothing. Thread-safe.
final class BrokerReports {
    private static final Duration RELAY_LIMIT = Duration.ofSeconds(10);

    private final BrokerContext broker;
    private final StatusService.Core core;
    private final RetentionRoutes retention;
    private final List<Service> services;
    private final Instant started;

    BrokerReports(
            BrokerContext broker,
            StatusService.Core core,
            RetentionRoutes retention,
            List<Service> services) {
        this.broker = broker;
        this.core = core;
        this.retention = retention;
        this.services = services;
        started = broker.clock().instant();
    }

    List<Route> routes() {
        return List.of(
                Route.get(BrokerReport.PATH, query -> HttpAnswer.json(200, report(query.user())))
                        .describe(
                                "This broker's shards, disk, memory, certificates and failing jobs",
                                BrokerReport.class),
                broker.asUser()
                        .relay("/api/v1/brokers/{broker}/report", BrokerReport.PATH, RELAY_LIMIT)
                        .describe(
                                "The report of any broker, fetched by this one",
                                BrokerReport.class));
    }

    private BrokerReport report(HttpUser user) {
        List<ShardRuntime> shards = List.copyOf(broker.shards().all());
        Map<String, List<String>> health =
                services.stream()
                        .flatMap(service -> service.health(user).stream())
                        .collect(
                                Collectors.groupingBy(
                                        HealthLine::subject,
                                        TreeMap::new,
                                        Collectors.mapping(HealthLine::text, Collectors.toList())));
        return new BrokerReport(
                broker.info(),
                core.states().now(),
                broker.disk().state(),
                shards.stream().map(BrokerAdmin::status).toList(),
                failingJobs(shards, health),
                retention.state().held(),
                details(
                        user,
                        health,
                        shards.stream()
                                .filter(each ->
                                        each.shard().leadsForSure()
                                                && each.archiving().running().isPresent())
                                .toList()));
    }

    private BrokerReport.Details details(
            HttpUser user, Map<String, List<String>> health, List<ShardRuntime> led) {
        MetadataImage image = broker.metadata().image();
        Set<String> topics = image.topics().topicsByName().keySet();

        Runtime java = Runtime.getRuntime();
        return new BrokerReport.Details(
                broker.clock().instant().toString(),
                started.toString(),
                protection(led),
                broker.disk().level().number,
                led.stream()
                        .filter(each -> !each.id().isMetadata())
                        .mapToInt(each -> each.shard().partitions().size())
                        .sum(),
                PartitionMove.of(image.configs()).size(),
                (int) topics.stream().filter(topic -> !Topic.isInternal(topic)).count(),
                java.totalMemory() - java.freeMemory(),
                java.maxMemory(),
                broker.memory().parts().stream()
                        .map(part ->
                                new BrokerReport.MemoryPart(
                                        part.label(),
                                        broker.memory().used(part),
                                        broker.memory().limit(part)))
                        .toList(),
                certificates(),
                topics.stream()
                        .filter(topic -> broker.policies().policy(image, topic).archivePaused())
                        .filter(topic -> user.may(AclOperation.DESCRIBE, ResourceType.TOPIC, topic))
                        .sorted()
                        .toList(),
                health.getOrDefault(HealthLine.MOUNTS, List.of()),
                health.getOrDefault(HealthLine.REHEARSAL, List.of()).stream()
                        .findFirst()
                        .orElse(null),
                health.getOrDefault(HealthLine.LINKS, List.of()),
                core.diverged().problems(),
                core.clock().recentJump().orElse(null));
    }

    /// A feature that has no field of its own in the report is shown as a job.
    private List<FailingJob> failingJobs(
            List<ShardRuntime> shards, Map<String, List<String>> health) {
        int nodeId = broker.identity().nodeId();
        List<FailingJob> failing = new ArrayList<>(FailingJobs.of(nodeId, shards, broker.jobs()));
        health.forEach((subject, texts) -> {
            if (!Set.of(HealthLine.LINKS, HealthLine.MOUNTS, HealthLine.REHEARSAL)
                    .contains(subject)) {
                texts.forEach(
                        text -> failing.add(new FailingJob(subject, nodeId, null, false, text)));
            }
        });
        return failing;
    }

    private BrokerReport.Protection protection(List<ShardRuntime> led) {
        Set<Integer> used = new TreeSet<>(broker.metadata().usedShards());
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
                broker.ticks().restorableUntil().map(Instant::toString).orElse(null),
                broker.config().archive().intervalMs(),
                core.guard().bucketError().orElse(null));
    }

    private List<BrokerReport.Certificate> certificates() {
        Set<String> seen = new HashSet<>();
        return core.certificates().get().stream()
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
