// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.shell;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.status.RetentionRoutes;
import io.varve.broker.feature.status.RetentionRoutes.RetentionState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Asks a cluster which restored topics are on retention hold. Stateless.
public final class RetentionHolds {

    private RetentionHolds() {}

    /// The reasons, by topic. Each broker judges by its own file, so all are asked; one that does
    /// not answer is passed over.
    public static SortedMap<String, List<String>> of(List<BrokerApi> brokers) {
        SortedMap<String, List<String>> held = new TreeMap<>();
        for (BrokerApi broker : brokers) {
            try {
                broker.find(RetentionRoutes.PATH, RetentionState.class)
                        .ifPresent(state -> held.putAll(state.held()));
            } catch (CommandFailure _) {
                // It is dead, or it will soon be known to be.
            }
        }
        return held;
    }
}
