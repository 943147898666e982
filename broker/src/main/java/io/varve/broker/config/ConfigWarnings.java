// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// What somebody set and has no effect, or most likely another one than was meant. A broker starts
/// with it, and says so. Stateless.
final class ConfigWarnings {
    /// Values that ask for nothing.
    private static final Set<String> NOTHING = Set.of("", "0", "false", BrokerKeys.OFF);

    private static final String VOTERS = "controller.quorum.voters";

    private ConfigWarnings() {}

    static List<String> of(ConfigValues values) {
        List<String> warnings = new ArrayList<>();
        Collection<Setting> notYet = given(values, KeyStatus.NOT_YET).values();
        if (!notYet.isEmpty()) {
            boolean points =
                    given(values, KeyStatus.NOT_YET).containsKey(BrokerKeys.RESTORE_POINT_INTERVAL);
            warnings.add(
                    "no effect in this version: "
                            + ConfigValues.places(notYet)
                            + (points
                                    ? "; "
                                            + BrokerKeys.RESTORE_POINT_INTERVAL
                                            + " is not needed, because every moment within restore.window.ms can be restored"
                                    : ""));
        }
        TreeMap<String, Setting> unused = given(values, KeyStatus.UNUSED);
        unused.putAll(values.unused());
        if (!unused.isEmpty()) {
            boolean voters = unused.containsKey(VOTERS) && values.list(BrokerKeys.SEEDS).isEmpty();
            warnings.add(
                    "keys of Kafka that Varve does not use: "
                            + String.join(", ", unused.keySet())
                            + (voters
                                    ? "; a cluster of brokers needs cluster.seeds instead of "
                                            + VOTERS
                                    : ""));
        }
        if (values.list(BrokerKeys.SEEDS).size() > 1
                && values.optionalText(BrokerKeys.RAFT_TLS).isEmpty()
                && values.list(BrokerKeys.LISTENERS).stream()
                        .anyMatch(listener -> !listener.startsWith("PLAINTEXT"))) {
            warnings.add(
                    "clients are protected, but brokers talk to each other in plaintext; set raft.tls.dir");
        }
        unfinishedTls(values).ifPresent(warnings::add);
        warnings.addAll(ConfigDoubts.of(values));
        seedsDiffer(values).ifPresent(warnings::add);
        return warnings;
    }

    private static Optional<String> unfinishedTls(ConfigValues values) {
        PeerTlsMode mode = PeerTlsMode.of(values.text(BrokerKeys.RAFT_TLS_MODE));
        if (mode == PeerTlsMode.REQUIRE) {
            return Optional.empty();
        }
        return Optional.of(
                "raft.listener still accepts plaintext, so anybody who reaches it can act as a broker: raft.tls.mode="
                        + mode.text()
                        + "; when all brokers run with this mode, restart each with raft.tls.mode="
                        + (mode == PeerTlsMode.ALLOW ? PeerTlsMode.PREFER : PeerTlsMode.REQUIRE)
                                .text());
    }

    /// Others look for this broker where the seeds say. The host may have several names; a port is
    /// seldom mapped.
    private static Optional<String> seedsDiffer(ConfigValues values) {
        HostPort raft = HostPort.parse(values.text(BrokerKeys.RAFT_LISTENER));
        if (raft == null || raft.port() == 0) {
            return Optional.empty();
        }
        String own = values.text(BrokerKeys.NODE_ID) + "@";
        return values.list(BrokerKeys.SEEDS).stream()
                .filter(seed -> seed.startsWith(own) && !seed.endsWith(":" + raft.port()))
                .findFirst()
                .map(seed ->
                        "other brokers look for this one at another port than it has: cluster.seeds="
                                + seed
                                + ", raft.listener="
                                + raft);
    }

    private static TreeMap<String, Setting> given(ConfigValues values, KeyStatus status) {
        TreeMap<String, Setting> given = new TreeMap<>();
        values.all()
                .forEach((name, value) -> {
                    if (value.given()
                            && value.key().status() == status
                            && !NOTHING.contains(value.shown())) {
                        given.put(
                                name,
                                new Setting(value.writtenAs(), value.shown(), value.origin()));
                    }
                });
        return given;
    }
}
