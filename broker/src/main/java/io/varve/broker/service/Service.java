// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.service;

import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.broker.metadata.Capability;
import java.util.List;

/// One feature of a running broker. It is made from a [BrokerContext], and is one line in the list
/// of services. Its constructor defines its calls between brokers, its metrics and its share of
/// memory. That runs before the shards start, so it must not wait for the cluster.
public interface Service extends AutoCloseable {
    /// Its part of the HTTP listener.
    default List<Route> routes() {
        return List.of();
    }

    /// The capabilities that all brokers need before the feature may be used.
    default List<Capability> capabilities() {
        return List.of();
    }

    /// Its problems on this broker, as far as the user may know them. Must not block.
    default List<HealthLine> health(HttpUser user) {
        return List.of();
    }

    /// Begins its background jobs. They end with the broker, before [#close].
    default void start(Jobs jobs) {}

    @Override
    default void close() {}
}
