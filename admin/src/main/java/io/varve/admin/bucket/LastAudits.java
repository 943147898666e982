// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.bucket;

import io.varve.admin.BrokerAnswers;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.archive.ArchiveRoutes;
import io.varve.broker.feature.archive.ArchiveRoutes.LastAudit;

/// The last audit, from the brokers' memory. It takes Describe on the cluster. Stateless.
public final class LastAudits {
    private LastAudits() {}

    /// Asks one broker, and never the bucket. A broker of an older version does not know.
    public static LastAudit of(Cluster cluster) throws CommandFailure {
        return cluster.brokers()
                .getFirst()
                .find(ArchiveRoutes.AUDIT, LastAudit.class)
                .orElse(new LastAudit(false, null));
    }

    /// Tells all brokers to read the bucket's newest report. One that is down reads it at its
    /// start.
    public static void announce(Cluster cluster) throws CommandFailure {
        var _ =
                BrokerAnswers.of(
                        cluster,
                        (broker, _) ->
                                broker.find(ArchiveRoutes.AUDIT + "?fresh=true", LastAudit.class));
    }
}
