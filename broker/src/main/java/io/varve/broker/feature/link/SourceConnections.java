// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.manifest.metadata.LinkRow;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.ClientResponse;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Time;

/// The connections of one fetcher to the brokers of its source. Owner: that fetcher.
final class SourceConnections implements AutoCloseable {
    private static final int FETCH_BYTES_MIN = 64 << 10;
    private static final int FETCH_BYTES_MAX = 8 << 20;

    /// Without metadata for so long, all begins again from the bootstrap addresses.
    private static final long SILENCE_MAX_MS = 40_000;

    final SourceMetadata metadata;

    private final NetworkClient client;
    private final AtomicLong heldBytes;
    private final Map<String, SourceBroker> brokers = new HashMap<>();

    /// May block for name look-ups and a token service.
    ///
    /// @throws KafkaException the settings are refused, or no name can be resolved
    SourceConnections(LinkRow link, Map<String, String> settings, AtomicLong heldBytes) {
        this.heldBytes = heldBytes;
        AdminClientConfig config =
                SourceClients.config(link.name(), link.source().bootstrap(), settings);
        metadata = new SourceMetadata(link.source().clusterId(), Time.SYSTEM.milliseconds());
        metadata.bootstrap(ClientUtils.parseAndValidateAddresses(config));
        client = SourceClients.network(config, null, metadata);
    }

    /// Why new connections must be made.
    Optional<Accident> failure() {
        return metadata.refusal()
                .or(() ->
                        Time.SYSTEM.milliseconds() - metadata.answeredMs() > SILENCE_MAX_MS
                                ? Optional.of(SourceLag.SILENT)
                                : Optional.empty());
    }

    /// Sends to each broker that is free, and waits for answers.
    ///
    /// @param memoryBytes for the answers of all brokers together
    List<ClientResponse> exchange(
            Map<Node, List<FetchRun>> runs, long memoryBytes, long nowNs, long waitNsMax) {
        long nowMs = Time.SYSTEM.milliseconds();
        long waitNs = waitNsMax;
        for (Map.Entry<Node, List<FetchRun>> each : runs.entrySet()) {
            Node node = each.getKey();
            SourceBroker broker =
                    brokers.computeIfAbsent(
                            node.idString(),
                            _ -> new SourceBroker(node.id(), heldBytes, client::wakeup));
            long busyNs = broker.waitNs(nowNs);
            if (client.connectionFailed(node)) {
                // The broker that answers next at this address may have another log.
                each.getValue().stream()
                        .filter(run -> run.stage() != FetchRun.Stage.START)
                        .forEach(run -> run.partition.refused(Errors.NETWORK_EXCEPTION));
                var _ = client.ready(node, nowMs);
            } else if (busyNs > 0) {
                waitNs = Math.min(waitNs, busyNs);
            } else if (client.ready(node, nowMs)) {
                int bytes =
                        Math.clamp(
                                memoryBytes / runs.size() / SourceBroker.ANSWERS_MAX,
                                FETCH_BYTES_MIN,
                                FETCH_BYTES_MAX);
                client.send(
                        client.newClientRequest(
                                node.idString(),
                                broker.next(each.getValue(), bytes, nowNs),
                                nowMs,
                                true),
                        nowMs);
            }
        }
        return client.poll(Math.ceilDiv(waitNs, 1_000_000), nowMs);
    }

    void take(ClientResponse response) {
        Objects.requireNonNull(brokers.get(response.destination())).take(response);
    }

    @Override
    public void close() {
        client.close();
    }
}
