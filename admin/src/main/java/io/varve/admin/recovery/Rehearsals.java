// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.rehearsal.RehearsalRoutes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The rehearsals of a running cluster. Owner: one thread.
public final class Rehearsals {
    private final Cluster cluster;

    /// @param running on any broker that answers
    /// @param obstacle why the broker that was asked cannot run one; null when it can
    /// @param nextScheduled by `rehearse.cron`, ISO 8601; null when that is off
    /// @param past newest first
    /// @param silentBrokers how many do not answer, and so may run one too
    public record Overview(
            List<RehearsalRoutes.Running> running,
            @Nullable String obstacle,
            @Nullable String nextScheduled,
            List<RehearsalRoutes.Past> past,
            int silentBrokers) {}

    public Rehearsals(Cluster cluster) {
        this.cluster = cluster;
    }

    public Overview overview() throws CommandFailure {
        List<BrokerApi> brokers = cluster.brokers();
        List<RehearsalRoutes.Running> running = new ArrayList<>();
        int silent = 0;
        for (BrokerApi other : brokers.subList(1, brokers.size())) {
            try {
                other.find(RehearsalRoutes.PATH, RehearsalRoutes.State.class)
                        .map(RehearsalRoutes.State::running)
                        .ifPresent(running::add);
            } catch (CommandFailure _) {
                silent++;
            }
        }
        // Last, so that a rehearsal that has just ended elsewhere is among the past ones.
        RehearsalRoutes.State own =
                brokers.getFirst().get(RehearsalRoutes.PATH, RehearsalRoutes.State.class);
        if (own.running() != null) {
            running.add(own.running());
        }
        return new Overview(running, own.obstacle(), own.nextScheduled(), own.past(), silent);
    }

    /// The one that ended last.
    public Optional<RehearsalRoutes.Past> last() throws CommandFailure {
        return cluster
                .brokers()
                .getFirst()
                .get(RehearsalRoutes.PATH, RehearsalRoutes.State.class)
                .past()
                .stream()
                .findFirst();
    }

    /// Starts one on the first broker, unless one runs there. Does not wait for it.
    public Overview start() throws CommandFailure {
        cluster.brokers().getFirst().post(RehearsalRoutes.PATH);
        return overview();
    }
}
