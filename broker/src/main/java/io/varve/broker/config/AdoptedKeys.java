// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import static io.varve.broker.config.KeyStatus.NOT_YET;
import static io.varve.broker.config.KeyStatus.REFUSED;
import static io.varve.broker.config.KeyStatus.UNUSED;
import static io.varve.broker.config.KeyStatus.WORKS;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.PASSWORD;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.coordinator.transaction.TransactionStateManagerConfig;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.config.ConfigSynonym;
import org.apache.kafka.server.config.QuotaConfig;
import org.jspecify.annotations.Nullable;

/// Broker keys whose definition comes from Kafka: of the coordinators, of security, and those from
/// which topics take their defaults. Kafka's other keys: [UnusedKeys]. Stateless.
final class AdoptedKeys {
    /// Keys that only tune what is not built.
    private static final Set<String> TUNING = Set.of("group.coordinator.rebalance.protocols");

    /// Kafka's keys of transactions, without those that are not about them and the one for commits
    /// in two phases, which is not built.
    static final ConfigDef TRANSACTIONS = transactions();

    /// Limits for the traffic between brokers, which tools set while partitions move.
    static final ConfigDef THROTTLES = QuotaConfig.brokerQuotaConfigs();

    private AdoptedKeys() {}

    private static ConfigDef transactions() {
        ConfigDef keys = new ConfigDef();
        Stream.of(TransactionLogConfig.CONFIG_DEF, TransactionStateManagerConfig.CONFIG_DEF)
                .flatMap(definition -> definition.configKeys().values().stream())
                .filter(key ->
                        key.name.startsWith("transaction")
                                && !key.name.equals("transaction.two.phase.commit.enable"))
                .forEach(keys::define);
        return keys;
    }

    static List<BrokerKey> define() {
        List<BrokerKey> keys = new ArrayList<>();
        adopt(keys, SecurityKeys.DEFINITION);
        adopt(keys, GroupCoordinatorConfig.CONFIG_DEF);
        adopt(keys, ShareGroupConfig.CONFIG_DEF);
        adopt(keys, ShareCoordinatorConfig.CONFIG_DEF);
        adopt(keys, TRANSACTIONS);
        authorization(keys);
        quotas(keys);
        throttles(keys);
        safety(keys);
        topicDefaults(keys);
        return keys;
    }

    private static void adopt(List<BrokerKey> keys, ConfigDef definition) {
        for (ConfigDef.ConfigKey key : definition.configKeys().values()) {
            if (!key.internalConfig) {
                keys.add(
                        BrokerKey.ofBroker(
                                key.name,
                                status(key.name),
                                key.type,
                                key.hasDefault() ? key.defaultValue : null,
                                key.validator,
                                false,
                                key.documentation));
            }
        }
    }

    private static KeyStatus status(String name) {
        if (TUNING.contains(name)) {
            return NOT_YET;
        }
        return name.startsWith("group.")
                        || name.startsWith("share.coordinator.")
                        || name.startsWith("offset")
                        || name.startsWith("transaction")
                        || SecurityKeys.works(name)
                ? WORKS
                : name.startsWith("share.") ? UNUSED : REFUSED;
    }

    /// How Kafka's quota managers measure.
    private static void quotas(List<BrokerKey> keys) {
        for (String name :
                List.of(
                        QuotaConfig.NUM_QUOTA_SAMPLES_CONFIG,
                        QuotaConfig.QUOTA_WINDOW_SIZE_SECONDS_CONFIG,
                        QuotaConfig.NUM_CONTROLLER_QUOTA_SAMPLES_CONFIG,
                        QuotaConfig.CONTROLLER_QUOTA_WINDOW_SIZE_SECONDS_CONFIG)) {
            ConfigDef.ConfigKey key =
                    Objects.requireNonNull(QuotaConfig.CONFIG_DEF.configKeys().get(name));
            keys.add(
                    BrokerKey.ofBroker(
                            name,
                            WORKS,
                            key.type,
                            key.defaultValue,
                            key.validator,
                            false,
                            key.documentation));
        }
    }

    private static void throttles(List<BrokerKey> keys) {
        for (ConfigDef.ConfigKey key : THROTTLES.configKeys().values()) {
            keys.add(
                    BrokerKey.ofBroker(
                            key.name,
                            UNUSED,
                            key.type,
                            null,
                            key.validator,
                            false,
                            "Partitions move through the bucket."));
        }
    }

    private static void authorization(List<BrokerKey> keys) {
        keys.add(
                works(
                        BrokerConfig.Authorization.CLASS_KEY,
                        STRING,
                        "",
                        "org.apache.kafka.metadata.authorizer.StandardAuthorizer, or empty: everybody may do everything."));
        keys.add(
                works(
                        StandardAuthorizer.SUPER_USERS_CONFIG,
                        STRING,
                        "",
                        "User:NAME;User:NAME, who may do everything."));
        keys.add(
                works(
                        StandardAuthorizer.ALLOW_EVERYONE_IF_NO_ACL_IS_FOUND_CONFIG,
                        BOOLEAN,
                        false,
                        "Whether everybody may use what no ACL names."));
    }

    private static BrokerKey works(
            String name, ConfigDef.Type type, Object defaultValue, String documentation) {
        return BrokerKey.ofBroker(name, WORKS, type, defaultValue, null, false, documentation);
    }

    /// Keys outside `ssl.` and `sasl.` that people rely on for safety. Each default asks for
    /// nothing.
    private static void safety(List<BrokerKey> keys) {
        relied(
                keys,
                "security.inter.broker.protocol",
                STRING,
                "PLAINTEXT",
                "How brokers talk to each other.");
        relied(
                keys,
                "sasl.mechanism.controller.protocol",
                STRING,
                "GSSAPI",
                "How brokers log in to the controller.");
        relied(
                keys,
                "delegation.token.master.key",
                PASSWORD,
                null,
                "Older name of delegation.token.secret.key.");
        relied(
                keys,
                "create.topic.policy.class.name",
                STRING,
                "",
                "Class that decides which topics may be created.");
        relied(
                keys,
                "alter.config.policy.class.name",
                STRING,
                "",
                "Class that decides which configs may be altered.");
        relied(
                keys,
                "client.quota.callback.class",
                STRING,
                "",
                "Class that decides how much each client may use.");
        relied(
                keys,
                "config.providers",
                STRING,
                "",
                "Classes that fill in values such as ${file:...}.");
    }

    private static void relied(
            List<BrokerKey> keys,
            String name,
            ConfigDef.Type type,
            @Nullable Object harmless,
            String documentation) {
        keys.add(BrokerKey.ofBroker(name, REFUSED, type, harmless, null, false, documentation));
    }

    /// The broker keys from which topics take their defaults, typed as the topic key where the unit
    /// is the same.
    private static void topicDefaults(List<BrokerKey> keys) {
        for (BrokerKey topicKey : TopicKeys.all().values()) {
            List<ConfigSynonym> synonyms = TopicKeys.defaultsFrom(topicKey.name());
            for (ConfigSynonym synonym : synonyms) {
                String name = synonym.name();
                boolean otherUnit = name.endsWith(".hours") || name.endsWith(".minutes");
                boolean first = synonyms.getFirst().name().equals(name);
                keys.add(
                        BrokerKey.ofBroker(
                                name,
                                name.equals("log.flush.scheduler.interval.ms")
                                        ? UNUSED
                                        : topicKey.status(),
                                otherUnit ? INT : topicKey.type(),
                                otherUnit || !first ? null : topicKey.defaultValue(),
                                otherUnit || name.startsWith("log.retention.")
                                        ? null
                                        : topicKey.validator(),
                                false,
                                "Default of the topic key "
                                        + topicKey.name()
                                        + ". "
                                        + topicKey.documentation()));
            }
        }
    }
}
