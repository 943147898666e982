// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.auditlog;

import io.varve.broker.audit.AuditLog;
import io.varve.broker.audit.AuditReader;
import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.HttpQuery;
import io.varve.broker.http.Route;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Service;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;

/// Lets users read this broker's audit log. It names every user, topic and group, so it takes Alter
/// on the cluster: that right can grant all others anyway. Thread-safe.
public final class AuditLogService implements Service {
    private final int nodeId;
    private final AuditReader reader;

    public AuditLogService(BrokerContext broker) {
        nodeId = broker.identity().nodeId();
        reader = new AuditReader(broker.directory().root().resolve(AuditLog.FOLDER), nodeId);
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(AuditReader.PATH, this::read)
                        .with(Route.Access.USER)
                        .describe(
                                "This broker's audit log, newest first. Takes Alter on the cluster",
                                AuditReader.Part.class,
                                "search: words that an entry must all have",
                                "cursor: BROKER.POSITION from which to go on",
                                "limit: entries, at most and by default "
                                        + AuditReader.ENTRIES_MAX));
    }

    private HttpAnswer read(HttpQuery query) throws IOException {
        query.user().requireOnCluster(AclOperation.ALTER);
        String limit =
                query.parameters().getOrDefault("limit", Integer.toString(AuditReader.ENTRIES_MAX));
        if (!limit.matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException("not a number from 1 on: limit=" + limit);
        }
        return HttpAnswer.json(
                200,
                reader.read(
                        AuditReader.positions(query.parameters().getOrDefault("cursor", ""))
                                .getOrDefault(nodeId, ""),
                        query.parameters().getOrDefault("search", ""),
                        Math.min(AuditReader.ENTRIES_MAX, Integer.parseInt(limit))));
    }
}
