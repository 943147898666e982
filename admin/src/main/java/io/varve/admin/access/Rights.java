// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.access;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.ClusterAuthorizationException;

/// Says which right a refused request takes; Kafka's errors do not. Stateless.
final class Rights {
    private Rights() {}

    /// As [Cluster#ask].
    ///
    /// @param operation on the cluster
    static <T> T ask(Cluster cluster, String what, String operation, KafkaFuture<T> answer)
            throws CommandFailure {
        try {
            return cluster.ask(what, answer);
        } catch (CommandFailure e) {
            throw explained(e, operation);
        }
    }

    static CommandFailure explained(CommandFailure failure, String operation) {
        return failure.getCause() instanceof ClusterAuthorizationException refusal
                ? new CommandFailure(
                        new Failure(
                                String.valueOf(failure.getMessage()),
                                "it takes " + operation + " on the cluster"),
                        refusal)
                : failure;
    }
}
