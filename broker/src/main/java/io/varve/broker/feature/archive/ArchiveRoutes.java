// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.archive;

import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.broker.metadata.ClusterMetadata;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.recovery.audit.AuditSummary;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// What a broker knows of the archive beyond `/api/v1/archive/status`. Thread-safe.
public record ArchiveRoutes(
        ClusterMetadata metadata, TopicPolicies policies, ArchiveService audits) {
    /// Answers [LastAudit].
    public static final String AUDIT = "/api/v1/broker/audit";

    /// Answers [PausedTopics].
    public static final String PAUSED = "/api/v1/broker/paused-topics";

    /// @param known false until the broker could read the bucket
    /// @param audit null when the bucket has no report, or when it is not known
    public record LastAudit(boolean known, @Nullable AuditSummary audit) {}

    /// @param topics those that the user may describe, by name
    /// @param hidden the number of the others
    public record PausedTopics(List<String> topics, int hidden) {}

    public List<Route> routes() {
        return List.of(
                Route.get(AUDIT, query -> HttpAnswer.json(200, lastAudit(query)))
                        .with(Route.Access.USER)
                        .describe(
                                "The last audit's time and numbers of findings, as this broker remembers them",
                                LastAudit.class,
                                "fresh: true reads the bucket first"),
                Route.get(PAUSED, query -> HttpAnswer.json(200, paused(query.user())))
                        .with(Route.Access.USER)
                        .describe("The topics whose archive is paused", PausedTopics.class));
    }

    private LastAudit lastAudit(HttpQuery query) {
        query.user().requireOnCluster(AclOperation.DESCRIBE);
        if (query.flag("fresh")) {
            audits.refresh();
        }
        return audits.known();
    }

    private PausedTopics paused(HttpUser user) {
        user.requireOnCluster(AclOperation.DESCRIBE);
        MetadataImage image = metadata.image();
        List<String> all =
                image.topics().topicsByName().keySet().stream()
                        .filter(name -> policies.policy(image, name).archivePaused())
                        .sorted()
                        .toList();
        List<String> seen =
                all.stream()
                        .filter(name -> user.may(AclOperation.DESCRIBE, ResourceType.TOPIC, name))
                        .toList();
        return new PausedTopics(seen, all.size() - seen.size());
    }
}
