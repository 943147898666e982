// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.inside;

import io.varve.broker.http.HttpUser;
import io.varve.broker.http.InnerCalls;
import io.varve.broker.network.AdminClients;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.utils.LogContext;

/// Makes Kafka's admin client over an [InnerClient]. Stateless.
final class InnerAdmin {
    private static final int TIMEOUT_MS = 15_000;
    private static final long BACKOFF_MS = 50;

    private InnerAdmin() {}

    static Admin open(InnerCalls calls, HttpUser user, Throttles throttles, InstantSource clock) {
        var config =
                new AdminClientConfig(
                        Map.of(
                                "bootstrap.servers",
                                "inside:0",
                                "metric.reporters",
                                "",
                                "enable.metrics.push",
                                "false",
                                "request.timeout.ms",
                                TIMEOUT_MS,
                                "default.api.timeout.ms",
                                TIMEOUT_MS,
                                "retry.backoff.ms",
                                BACKOFF_MS));
        Node self = new Node(calls.nodeId(), "inside", 0);
        var metadata = new AdminMetadataManager(new LogContext(), BACKOFF_MS, TIMEOUT_MS, false);
        metadata.update(
                org.apache.kafka.common.Cluster.bootstrap(
                        List.of(InetSocketAddress.createUnresolved("inside", 0))),
                clock.millis());
        return AdminClients.over(new InnerClient(calls, user, throttles, self), config, metadata);
    }
}
