// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.peers;

import io.varve.broker.metadata.SettingsChanges;
import io.varve.manifest.metadata.BrokerSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;

/// Takes changes of settings, retention holds and restore windows to the controller. Thread-safe;
/// nothing blocks.
public final class SettingsCalls {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private static final Codec<Report> REPORT =
            Codec.binary(
                    (out, report) -> {
                        Map<String, String> rows = report.settings().rows();
                        out.writeInt(report.nodeId());
                        out.writeInt(rows.size());
                        for (Map.Entry<String, String> row : rows.entrySet()) {
                            out.writeUTF(row.getKey());
                            out.writeUTF(row.getValue());
                        }
                    },
                    in -> {
                        int nodeId = in.readInt();
                        Map<String, String> rows = new HashMap<>();
                        for (int left = in.readInt(); left > 0; left--) {
                            rows.put(in.readUTF(), in.readUTF());
                        }
                        return new Report(nodeId, BrokerSettings.fromRows(rows));
                    });

    private static final Codec<Uuid> TOPIC =
            Codec.binary(
                    (out, id) -> out.writeUTF(id.toString()), in -> Uuid.fromString(in.readUTF()));

    private static final Codec<Force> FORCE =
            Codec.binary(
                    (out, force) -> {
                        out.writeUTF(force.topicId().toString());
                        out.writeLong(force.nowMs());
                    },
                    in -> new Force(Uuid.fromString(in.readUTF()), in.readLong()));

    private final PeerCall<Report, Boolean> report;
    private final PeerCall<Uuid, Boolean> release;
    private final PeerCall<Force, Boolean> force;

    private record Report(int nodeId, BrokerSettings settings) {}

    private record Force(Uuid topicId, long nowMs) {}

    public SettingsCalls(SettingsChanges local, PeerRouter router) {
        report =
                router.change(
                        "broker-settings",
                        REPORT,
                        LIMIT,
                        asked -> local.report(asked.nodeId(), asked.settings()));
        release = router.change("release-retention", TOPIC, LIMIT, local::release);
        force =
                router.change(
                        "force-restore-window",
                        FORCE,
                        LIMIT,
                        asked -> local.forceWindow(asked.topicId(), asked.nowMs()));
    }

    /// @see SettingsChanges#report
    public CompletableFuture<Boolean> report(int nodeId, BrokerSettings settings) {
        return report.toController(new Report(nodeId, settings));
    }

    /// @see SettingsChanges#release
    public CompletableFuture<Boolean> release(Uuid topicId) {
        return release.toController(topicId);
    }

    /// @see SettingsChanges#forceWindow
    public CompletableFuture<Boolean> forceWindow(Uuid topicId, long nowMs) {
        return force.toController(new Force(topicId, nowMs));
    }
}
