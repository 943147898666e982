// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.admin.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jspecify.annotations.Nullable;

/// The settings of one topic at the target. While records are written, those that would change,
/// refuse or remove records are held at harmless values. Thread-safe.
final class TargetSettings {
    private static final String POLICY = "cleanup.policy";
    private static final String RETENTION_MS = "retention.ms";
    private static final String RETENTION_BYTES = "retention.bytes";
    private static final String MAX_BYTES = "max.message.bytes";
    static final String TIMESTAMP_TYPE = "message.timestamp.type";
    static final String CREATE_TIME = "CreateTime";

    private static final String ANY = Long.toString(Long.MAX_VALUE);
    private static final Map<String, String> NO_RETENTION =
            Map.of(RETENTION_MS, "-1", RETENTION_BYTES, "-1");
    private static final Map<String, String> HELD =
            Map.of(
                    POLICY,
                    "delete",
                    RETENTION_MS,
                    "-1",
                    RETENTION_BYTES,
                    "-1",
                    TIMESTAMP_TYPE,
                    CREATE_TIME,
                    "message.timestamp.before.max.ms",
                    ANY,
                    "message.timestamp.after.max.ms",
                    ANY,
                    "message.timestamp.difference.max.ms",
                    ANY);

    /// A default of the source cluster is set on the topic when the target's default is another.
    private static final List<String> INHERITED =
            List.of(
                    POLICY,
                    RETENTION_MS,
                    RETENTION_BYTES,
                    TIMESTAMP_TYPE,
                    MAX_BYTES,
                    "delete.retention.ms",
                    "min.compaction.lag.ms");

    /// Varve's own keys, and those that mean something else there or name its brokers.
    private static final Pattern NOT_PORTABLE =
            Pattern.compile(
                    "(archive|restore|remote|redpanda|local\\.retention)\\..*|segment\\.bytes|.*\\.throttled\\.replicas");

    private final KafkaTarget target;
    private final ConfigResource resource;

    /// What the topic has after the export.
    ///
    /// @param own its own settings
    /// @param retentionMs, retentionBytes the limits that then count; negative for none
    /// @param notes what was left out
    record Wanted(
            Map<String, String> own, long retentionMs, long retentionBytes, List<String> notes) {}

    TargetSettings(KafkaTarget target, String topic) {
        this.target = target;
        this.resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    /// Changes nothing. Settings that the topic already has at the target win.
    Wanted plan(ExportTopic topic, int replicas) throws CommandFailure {
        Config present = describe();
        Map<String, String> offered = new TreeMap<>(topic.configs());
        for (String key : INHERITED) {
            String value = topic.effective().get(key);
            if (value != null && !has(present, key, value)) {
                offered.putIfAbsent(key, value);
            }
        }
        Map<String, String> own = new TreeMap<>();
        present.entries().stream()
                .filter(entry -> isOwn(entry) && entry.value() != null)
                .forEach(entry -> own.put(entry.name(), entry.value()));
        List<String> notes = new ArrayList<>();
        for (Map.Entry<String, String> setting : offered.entrySet()) {
            String key = setting.getKey();
            String value = setting.getValue();
            Optional<String> obstacle = obstacle(present, key, value, replicas);
            if (obstacle.isEmpty()) {
                own.put(key, value);
            } else {
                notes.add(
                        "setting is left out: topic="
                                + topic.name()
                                + ", "
                                + key
                                + "="
                                + value
                                + ": "
                                + obstacle.get());
            }
        }
        boolean deletes = valueOf(own, present, POLICY, "delete").contains("delete");
        return new Wanted(
                own,
                deletes ? Long.parseLong(valueOf(own, present, RETENTION_MS, "-1")) : -1,
                deletes ? Long.parseLong(valueOf(own, present, RETENTION_BYTES, "-1")) : -1,
                notes);
    }

    private static String valueOf(
            Map<String, String> own, Config present, String key, String otherwise) {
        ConfigEntry entry = present.get(key);
        return own.getOrDefault(
                        key, entry == null || entry.value() == null ? otherwise : entry.value())
                .strip();
    }

    private Optional<String> obstacle(Config present, String key, String value, int replicas)
            throws CommandFailure {
        ConfigEntry entry = present.get(key);
        if (NOT_PORTABLE.matcher(key).matches()) {
            return Optional.of("it is about Varve's storage");
        }
        if (entry == null) {
            return Optional.of("the target does not know it");
        }
        if (isOwn(entry)) {
            return has(present, key, value)
                    ? Optional.empty()
                    : Optional.of("the topic at the target has " + entry.value());
        }
        if (key.equals("min.insync.replicas") && Integer.parseInt(value.strip()) > replicas) {
            return Optional.of("the replication factor is " + replicas);
        }
        try {
            alter(List.of(set(key, value)), true);
            return Optional.empty();
        } catch (CommandFailure e) {
            if (e.getCause() instanceof AuthorizationException
                    || !(e.getCause() instanceof InvalidConfigurationException
                            || e.getCause() instanceof PolicyViolationException
                            || e.getCause() instanceof InvalidRequestException)) {
                throw e;
            }
            return Optional.of("the target refuses it: " + e.getCause().getMessage());
        }
    }

    void hold(Wanted wanted) throws CommandFailure {
        Config present = describe();
        List<AlterConfigOp> changes = new ArrayList<>();
        wanted.own()
                .forEach((key, value) -> {
                    if (!HELD.containsKey(key)
                            && !(has(present, key, value) && isOwn(present.get(key)))) {
                        changes.add(set(key, value));
                    }
                });
        HELD.forEach((key, value) -> {
            if (present.get(key) != null && !has(present, key, value)) {
                changes.add(set(key, value));
            }
        });
        alter(changes, false);
    }

    /// The largest batch that the topic takes now.
    int batchBytesMax() throws CommandFailure {
        return Integer.parseInt(valueOf(Map.of(), describe(), MAX_BYTES, "1000000"));
    }

    /// Lets a batch of this size in, until [#release].
    synchronized void admit(int batchBytes) throws CommandFailure {
        if (batchBytesMax() < batchBytes) {
            alter(List.of(set(MAX_BYTES, Integer.toString(batchBytes))), false);
        }
    }

    /// Gives the held keys their wanted values.
    ///
    /// @param keepAll retention stays off
    void release(Wanted wanted, boolean keepAll) throws CommandFailure {
        Set<String> keys = new TreeSet<>(HELD.keySet());
        keys.add(MAX_BYTES);
        if (keepAll) {
            keys.removeAll(NO_RETENTION.keySet());
        }
        reset(wanted, keys);
    }

    void applyRetention(Wanted wanted) throws CommandFailure {
        reset(wanted, NO_RETENTION.keySet());
    }

    boolean keepsAll() throws CommandFailure {
        Config present = describe();
        return has(present, RETENTION_MS, "-1") && has(present, RETENTION_BYTES, "-1");
    }

    /// Does not go by what the topic has: a broker may not show the last change yet.
    private void reset(Wanted wanted, Set<String> keys) throws CommandFailure {
        Config present = describe();
        alter(
                keys.stream()
                        .filter(key -> present.get(key) != null)
                        .map(key -> {
                            String value = wanted.own().get(key);
                            return value == null
                                    ? new AlterConfigOp(
                                            new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE)
                                    : set(key, value);
                        })
                        .toList(),
                false);
    }

    private static boolean isOwn(@Nullable ConfigEntry entry) {
        return entry != null && entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
    }

    private static boolean has(Config config, String key, String value) {
        ConfigEntry entry = config.get(key);
        return entry != null
                && entry.value() != null
                && entry.value().replace(" ", "").equals(value.replace(" ", ""));
    }

    private static AlterConfigOp set(String key, String value) {
        return new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
    }

    private Config describe() throws CommandFailure {
        return Objects.requireNonNull(
                target.ask(
                                "cannot read the settings of " + resource.name(),
                                () -> target.admin().describeConfigs(List.of(resource)).all())
                        .get(resource));
    }

    private void alter(List<AlterConfigOp> changes, boolean validateOnly) throws CommandFailure {
        if (!changes.isEmpty()) {
            target.ask(
                    "cannot change the settings of " + resource.name(),
                    () ->
                            target.admin()
                                    .incrementalAlterConfigs(
                                            Map.of(resource, changes),
                                            new AlterConfigsOptions().validateOnly(validateOnly))
                                    .all());
        }
    }
}
