// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.config.HostPort;
import io.varve.broker.peers.PeerView;
import io.varve.broker.raft.PeerClient;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.metadata.BrokerRegistration;

/// Finds brokers of a version that lacks a feature, during a rolling upgrade. Stateless.
final class OlderBrokers {
    private static final Duration ASK_LIMIT = Duration.ofSeconds(2);

    private OlderBrokers() {}

    /// @param method a call without arguments that came with the feature
    /// @return the first live broker that does not answer it
    static CompletableFuture<Optional<Integer>> first(
            PeerView view, PeerClient peers, String method) {
        CompletableFuture<Optional<Integer>> older =
                CompletableFuture.completedFuture(Optional.empty());
        for (BrokerRegistration broker : view.metadata().image().cluster().brokers().values()) {
            Optional<HostPort> address = view.aliveAt(broker.id());
            if (broker.id() != view.nodeId() && address.isPresent()) {
                older =
                        older.thenCombine(
                                peers.ask(address.get().toString(), method, new byte[0], ASK_LIMIT)
                                        .handle((_, error) -> error == null),
                                (found, knows) ->
                                        found.isPresent() || knows
                                                ? found
                                                : Optional.of(broker.id()));
            }
        }
        return older;
    }
}
