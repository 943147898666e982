// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.broker.feature.status.BrokerReport;
import io.varve.broker.feature.status.BrokerReport.Details;
import io.varve.broker.http.AdminView.BrokerState;
import io.varve.broker.http.AdminView.DiskState;
import io.varve.manifest.ShardId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A registered broker with what it says of itself.
///
/// @param version, disk null when it gave no report
/// @param details also null for an older version
public record BrokerRow(
        BrokerState broker,
        Status status,
        boolean controller,
        @Nullable String version,
        @Nullable DiskState disk,
        @Nullable Details details) {
    /// `silent`: counts as alive, and gave no report. `drained`: carries nothing.
    public enum Status {
        up,
        draining,
        drained,
        silent,
        down
    }

    /// By node id.
    public static List<BrokerRow> of(Survey survey) {
        return survey.state().brokers().stream()
                .map(broker -> {
                    BrokerReport report = survey.reports().get(broker.nodeId());
                    Details details = report == null ? null : report.details();
                    // The metadata still names a controller that has lost its majority.
                    boolean controller =
                            details == null
                                    ? report != null
                                            && broker.nodeId() == survey.state().controllerId()
                                    : details.protection()
                                            .ledShards()
                                            .contains(ShardId.METADATA_SHARD);
                    return report == null
                            ? new BrokerRow(
                                    broker,
                                    broker.alive() ? Status.silent : Status.down,
                                    controller,
                                    null,
                                    null,
                                    null)
                            : new BrokerRow(
                                    broker,
                                    status(broker),
                                    controller,
                                    report.info().version(),
                                    report.disk(),
                                    details);
                })
                .toList();
    }

    private static Status status(BrokerState broker) {
        if (!broker.alive()) {
            return Status.down;
        }
        return !broker.drained()
                ? Status.up
                : broker.replicas() > 0 ? Status.draining : Status.drained;
    }

    public int id() {
        return broker.nodeId();
    }
}
