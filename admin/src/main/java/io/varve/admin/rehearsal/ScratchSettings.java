// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.rehearsal;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.ConfigSources;
import io.varve.broker.config.InvalidConfigException;
import io.varve.manifest.metadata.ClusterSettings;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.security.plain.PlainLoginModule;

/// The configuration of a rehearsal's broker. It listens on loopback only, has no seeds, and takes
/// nothing from the environment. Topic defaults come with the restore. Immutable.
///
/// @param cluster the settings of the cluster that is copied
/// @param kafkaPort 0 for any free one
/// @param password of [#USER], who may do everything; empty if the broker asks for no login
record ScratchSettings(
        ClusterSettings cluster, Path folder, int kafkaPort, Optional<String> password) {
    static final String USER = "varve-rehearsal";

    /// What clients notice, and what names no machine, file or second broker.
    private static final Set<String> CARRIED =
            Set.of(
                    "allow.everyone.if.no.acl.found",
                    "auto.create.topics.enable",
                    "message.max.bytes",
                    "message.max.bytes.limit",
                    "num.partitions",
                    "offsets.retention.minutes",
                    "offsets.topic.num.partitions",
                    "producer.id.expiration.ms",
                    "share.coordinator.state.topic.num.partitions",
                    "super.users",
                    "transaction.max.timeout.ms",
                    "transaction.state.log.num.partitions");

    private static final String PLAIN = PlainLoginModule.class.getName() + " required ";

    /// Whether the cluster has an authorizer, users or logins. Then its copy is not open to all
    /// either.
    static boolean isProtected(ClusterSettings cluster) {
        return cluster.hadAuthorizer()
                || !cluster.image().scram().isEmpty()
                || cluster.brokers().values().stream()
                        .flatMap(broker -> broker.given().entrySet().stream())
                        .anyMatch(set ->
                                (set.getKey().contains("listener")
                                                && set.getValue().contains("SASL_"))
                                        || (set.getKey().endsWith("ssl.client.auth")
                                                && set.getValue().equals("required")));
    }

    /// Where the copy's own objects are.
    static Path bucketIn(Path folder) {
        return folder.resolve("bucket");
    }

    BrokerConfig broker() throws InvalidConfigException {
        Map<String, String> keys = new HashMap<>();
        cluster.brokers().values().forEach(broker -> keys.putAll(broker.given()));
        keys.keySet().retainAll(CARRIED);
        // An id that no dynamic config is about.
        int nodeId = 1;
        while (cluster.brokers().containsKey(nodeId)) {
            nodeId++;
        }
        keys.put("node.id", Integer.toString(nodeId));
        keys.put("log.dirs", folder.resolve("data").toString());
        keys.put("archive.bucket", bucketIn(folder).toUri().toString());
        keys.put(
                "listeners",
                (password.isPresent() ? "SASL_" : "") + "PLAINTEXT://127.0.0.1:" + kafkaPort);
        keys.put("raft.listener", "127.0.0.1:0");
        keys.put("http.listener", "127.0.0.1:0");
        keys.put("log.file.bytes", Integer.toString(4 << 20));
        keys.put("archive.scrub.days", "3650");
        keys.put("cluster.balance.interval.ms", "0");
        password.ifPresent(secret -> {
            keys.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
            keys.put(
                    "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                    PLAIN + "user_" + USER + "=\"" + secret + "\";");
        });
        if (cluster.hadAuthorizer()) {
            keys.put(
                    BrokerConfig.Authorization.CLASS_KEY,
                    "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
            keys.merge("super.users", "User:" + USER, (theirs, own) -> own + ";" + theirs);
        }
        return BrokerConfig.load(
                new ConfigSources("rehearsal", keys, null, Map.of(), List.of(), 1));
    }

    /// The client properties that log in as [#USER].
    Map<String, String> login() {
        return password.map(secret ->
                        Map.of(
                                "security.protocol", "SASL_PLAINTEXT",
                                "sasl.mechanism", "PLAIN",
                                "sasl.jaas.config",
                                        PLAIN
                                                + "username=\""
                                                + USER
                                                + "\" password=\""
                                                + secret
                                                + "\";"))
                .orElse(Map.of());
    }

    @Override
    public String toString() {
        return "ScratchSettings[folder=" + folder + "]";
    }
}
