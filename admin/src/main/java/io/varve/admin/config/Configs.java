// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.config;

import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.Nearest;
import io.varve.broker.config.BrokerConfigs;
import io.varve.broker.config.KeyReference;
import io.varve.broker.config.TopicConfigs;
import io.varve.recovery.Failure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;

/// Reads and changes the settings of any [ConfigScope]. Owner: one command or one request.
public final class Configs {
    /// For brokers, these decide what all topics without a value of their own keep.
    private static final Pattern DELETING =
            Pattern.compile("log\\.(retention\\.(ms|minutes|hours|bytes)|cleanup\\.policy)");

    private final Cluster cluster;
    private final Admin admin;

    /// A setting as it counts now.
    ///
    /// @param value null when it has none, or is secret
    /// @param source `topic`, `group`, `client-metrics`, `log-levels`, `broker`, `cluster`, `file`
    ///   or `default`
    /// @param dynamic can be changed while brokers run
    public record Value(
            String key, @Nullable String value, String source, boolean secret, boolean dynamic) {}

    public Configs(Cluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /// Sorted by key. For the cluster, what is not set there comes from the broker with the lowest
    /// id.
    public List<Value> list(ConfigScope scope) throws CommandFailure {
        requireBroker(scope);
        boolean ofCluster = scope.kind() == ConfigScope.Kind.CLUSTER;
        ConfigResource resource =
                ofCluster
                        ? new ConfigResource(ConfigResource.Type.BROKER, brokers().getFirst())
                        : scope.resource();
        Config config =
                ask(
                        "cannot read the settings of ",
                        "DescribeConfigs",
                        scope,
                        admin.describeConfigs(
                                        List.of(resource),
                                        new DescribeConfigsOptions().includeSynonyms(true))
                                .values()
                                .get(resource));
        return config.entries().stream()
                .map(entry -> value(entry, ofCluster))
                .sorted(Comparator.comparing(Value::key))
                .toList();
    }

    private static Value value(ConfigEntry entry, boolean ofCluster) {
        if (ofCluster && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG) {
            return entry.synonyms().stream()
                    .filter(synonym -> synonym.source() != entry.source())
                    .findFirst()
                    .map(weaker ->
                            new Value(
                                    entry.name(),
                                    weaker.value(),
                                    source(weaker.source()),
                                    entry.isSensitive(),
                                    !entry.isReadOnly()))
                    .orElseGet(() ->
                            new Value(
                                    entry.name(),
                                    null,
                                    "default",
                                    entry.isSensitive(),
                                    !entry.isReadOnly()));
        }
        return new Value(
                entry.name(),
                entry.value(),
                source(entry.source()),
                entry.isSensitive(),
                !entry.isReadOnly());
    }

    private static String source(ConfigEntry.ConfigSource source) {
        return switch (source) {
            case DYNAMIC_TOPIC_CONFIG -> "topic";
            case DYNAMIC_GROUP_CONFIG -> "group";
            case DYNAMIC_CLIENT_METRICS_CONFIG -> "client-metrics";
            case DYNAMIC_BROKER_LOGGER_CONFIG -> "log-levels";
            case DYNAMIC_BROKER_CONFIG -> "broker";
            case DYNAMIC_DEFAULT_BROKER_CONFIG -> "cluster";
            case STATIC_BROKER_CONFIG -> "file";
            case DEFAULT_CONFIG, UNKNOWN -> "default";
        };
    }

    /// @param keys under any of their names
    public List<Value> get(ConfigScope scope, List<String> keys) throws CommandFailure {
        Map<String, Value> all =
                list(scope).stream().collect(Collectors.toMap(Value::key, value -> value));
        List<Value> values = new ArrayList<>();
        for (String key : keys) {
            requireScope(scope, key);
            Value value = all.get(canonical(scope, key));
            if (value == null) {
                throw Nearest.noSuch(
                        "setting of " + scope.text(),
                        key,
                        all.keySet(),
                        "varve config list --all shows what there is");
            }
            values.add(value);
        }
        return values;
    }

    /// All or nothing.
    ///
    /// @param removed these go back to the next weaker source
    /// @param dryRun the cluster only checks it
    public void alter(
            ConfigScope scope, Map<String, String> values, List<String> removed, boolean dryRun)
            throws CommandFailure {
        requireBroker(scope);
        List<AlterConfigOp> changes = new ArrayList<>();
        for (Map.Entry<String, String> each : values.entrySet()) {
            requireScope(scope, each.getKey());
            String value =
                    scope.kind() == ConfigScope.Kind.LOG_LEVELS
                            ? each.getValue().toUpperCase(Locale.ROOT)
                            : each.getValue();
            changes.add(
                    new AlterConfigOp(
                            new ConfigEntry(each.getKey(), value), AlterConfigOp.OpType.SET));
        }
        for (String key : removed) {
            requireScope(scope, key);
            // The cluster takes the removal of any name, also of a misspelt one.
            if (scope.kind() != ConfigScope.Kind.LOG_LEVELS && KeyReference.of(key).isEmpty()) {
                var _ = get(scope, List.of(key));
            }
            changes.add(new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE));
        }
        var _ =
                ask(
                        "cannot change the settings of ",
                        "AlterConfigs",
                        scope,
                        admin.incrementalAlterConfigs(
                                        Map.of(scope.resource(), changes),
                                        new AlterConfigsOptions().validateOnly(dryRun))
                                .all()
                                .thenApply(_ -> true));
    }

    /// Whether a change of this key can delete records of many topics.
    public static boolean deletesWidely(ConfigScope scope, String key) {
        return scope.hasBrokerKeys() && DELETING.matcher(canonical(scope, key)).matches();
    }

    /// Whether a value of this key must never be shown.
    public static boolean isSecret(String key) {
        return key.matches(".*(password|\\.keystore\\.key|secret[.-]key|jaas\\.config)");
    }

    /// The name under which a key is stored.
    public static String canonical(ConfigScope scope, String key) {
        return (scope.hasBrokerKeys()
                        ? BrokerConfigs.canonicalName(key)
                        : scope.kind() == ConfigScope.Kind.TOPIC
                                ? TopicConfigs.canonicalName(key)
                                : Optional.<String>empty())
                .orElse(key);
    }

    /// Says where a key of another scope belongs. An unknown one is left to the cluster, which may
    /// be newer.
    private static void requireScope(ConfigScope scope, String key) throws CommandFailure {
        List<KeyReference> known = KeyReference.of(key);
        String wanted = scope.hasBrokerKeys() ? "broker" : scope.kind().word();
        if (scope.kind() != ConfigScope.Kind.LOG_LEVELS
                && !known.isEmpty()
                && known.stream().noneMatch(each -> each.scope().equals(wanted))) {
            KeyReference other = known.getFirst();
            throw new CommandFailure(
                    new Failure(
                            key + " is no setting of " + scope.text(),
                            "give --"
                                    + other.scope()
                                    + (other.defaultsFrom().isEmpty()
                                            ? ""
                                            : ", or use "
                                                    + other.defaultsFrom().getFirst()
                                                    + " for the cluster")));
        }
    }

    /// Kafka's client would wait for a broker that is not there.
    private void requireBroker(ConfigScope scope) throws CommandFailure {
        if (scope.kind() == ConfigScope.Kind.BROKER
                || scope.kind() == ConfigScope.Kind.LOG_LEVELS) {
            List<String> running = brokers();
            if (!running.contains(scope.name())) {
                throw new CommandFailure(
                        CommandFailure.Kind.NOT_FOUND,
                        new Failure(
                                "no such running broker: " + scope.name(),
                                "use one of " + String.join(", ", running)));
            }
        }
    }

    private List<String> brokers() throws CommandFailure {
        List<String> ids =
                cluster.ask("cannot reach the cluster", admin.describeCluster().nodes()).stream()
                        .sorted(Comparator.comparingInt(Node::id))
                        .map(Node::idString)
                        .toList();
        if (ids.isEmpty()) {
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure("the cluster names no broker", "try again in a moment"));
        }
        return ids;
    }

    private <T> T ask(String what, String right, ConfigScope scope, @Nullable KafkaFuture<T> answer)
            throws CommandFailure {
        try {
            return cluster.ask(what + scope.text(), scope.name(), answer);
        } catch (CommandFailure e) {
            boolean named =
                    scope.kind() == ConfigScope.Kind.TOPIC
                            || scope.kind() == ConfigScope.Kind.GROUP;
            throw e.getCause() instanceof AuthorizationException refusal
                    ? new CommandFailure(
                            new Failure(
                                    String.valueOf(e.getMessage()),
                                    "it takes "
                                            + right
                                            + " on "
                                            + (named ? scope.text() : "the cluster")),
                            refusal)
                    : e;
        }
    }
}
