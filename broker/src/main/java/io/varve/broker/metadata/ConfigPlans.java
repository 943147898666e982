// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.BrokerConfigs;
import io.varve.broker.config.ClientMetricsSettings;
import io.varve.broker.config.DynamicDefaults;
import io.varve.broker.config.GroupConfigs;
import io.varve.broker.config.TopicConfigs;
import io.varve.manifest.metadata.MountRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Works out what a change of configs comes to, against one image. A resource's changes are taken
/// whole or not at all. Stateless but for its settings.
final class ConfigPlans {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigPlans.class);

    private final int nodeId;
    private final TopicConfigs topicConfigs;
    private final BrokerConfigs brokerConfigs;
    private final GroupConfigs groupConfigs;

    ConfigPlans(int nodeId, TopicConfigs topicConfigs, BrokerConfig config) {
        this.nodeId = nodeId;
        this.topicConfigs = topicConfigs;
        brokerConfigs = new BrokerConfigs(config);
        groupConfigs = new GroupConfigs(config);
    }

    Plan<List<ConfigResult>> alter(
            MetadataImage image, List<ConfigChange> changes, boolean validateOnly) {
        List<ApiMessageAndVersion> records = new ArrayList<>();
        List<ConfigResult> results = new ArrayList<>();
        Set<ConfigResource> seen = new HashSet<>();
        for (ConfigChange change : changes) {
            List<ApiMessageAndVersion> own = new ArrayList<>();
            ApiError error =
                    seen.add(change.resource())
                            ? plan(image, change, own)
                            : new ApiError(
                                    Errors.INVALID_REQUEST,
                                    "Each resource must appear at most once: " + change.resource());
            if (error.isSuccess()) {
                records.addAll(own);
            }
            results.add(new ConfigResult(change.resource(), error));
        }
        return new Plan<>(validateOnly ? List.of() : records, results);
    }

    private ApiError plan(
            MetadataImage image, ConfigChange change, List<ApiMessageAndVersion> records) {
        ConfigResource resource = change.resource();
        ApiError error = resourceError(image, resource);
        if (error.isFailure()) {
            return error;
        }
        Map<String, String> before = Map.copyOf(image.configs().configMapForResource(resource));
        if (before.containsKey(MountRow.MARK)) {
            return new ApiError(
                    ReadOnlyTopics.ERROR,
                    "a mounted topic has its writer's settings: topic="
                            + resource.name()
                            + "; change them there");
        }
        Map<String, String> after = new LinkedHashMap<>(change.replacesAll() ? Map.of() : before);
        Set<String> named = new HashSet<>();
        for (ConfigChange.Op op : change.ops()) {
            ApiError refused = applyOp(resource, op, named, after);
            if (refused.isFailure()) {
                return refused;
            }
        }
        ApiError invalid = check(image, resource, after);
        if (invalid.isFailure()) {
            return invalid;
        }
        warnOfNoEffect(resource, named, after);
        Set<String> keys = new LinkedHashSet<>(before.keySet());
        keys.addAll(after.keySet());
        for (String key : keys) {
            String value = after.get(key);
            if (!java.util.Objects.equals(value, before.get(key))) {
                records.add(Records.config(resource.type().id(), resource.name(), key, value));
            }
        }
        return ApiError.NONE;
    }

    /// Kafka's tools and Kafka Streams set them too: they are taken, and the log says so.
    private static void warnOfNoEffect(
            ConfigResource resource, Set<String> named, Map<String, String> after) {
        Set<String> set = new HashSet<>(named);
        set.retainAll(after.keySet());
        List<String> idle =
                switch (resource.type()) {
                    case TOPIC -> TopicConfigs.withoutEffect(set);
                    case BROKER -> BrokerConfigs.withoutEffect(set);
                    default -> List.of();
                };
        if (!idle.isEmpty()) {
            LOG.warn(
                    "no effect in this version: {} {}: {}",
                    resource.type(),
                    resource.name(),
                    String.join(", ", idle));
        }
    }

    private ApiError resourceError(MetadataImage image, ConfigResource resource) {
        return switch (resource.type()) {
            case TOPIC ->
                    image.topics().getTopic(resource.name()) == null
                            ? new ApiError(
                                    Errors.UNKNOWN_TOPIC_OR_PARTITION,
                                    "The topic '" + resource.name() + "' does not exist.")
                            : ApiError.NONE;
            case BROKER -> brokerError(image, resource.name());
            case GROUP, CLIENT_METRICS ->
                    resource.name().isEmpty()
                            ? new ApiError(
                                    Errors.INVALID_REQUEST,
                                    "configs for all resources of this type cannot be altered: type="
                                            + resource.type())
                            : ApiError.NONE;
            default ->
                    new ApiError(
                            Errors.INVALID_REQUEST,
                            "configs of this resource type cannot be altered: type="
                                    + resource.type());
        };
    }

    private static ApiError brokerError(MetadataImage image, String name) {
        if (name.isEmpty()) {
            return ApiError.NONE;
        }
        return name.matches("[0-9]{1,9}") && image.cluster().broker(Integer.parseInt(name)) != null
                ? ApiError.NONE
                : new ApiError(Errors.INVALID_REQUEST, "no such broker: name=" + name);
    }

    private static ApiError applyOp(
            ConfigResource resource,
            ConfigChange.Op op,
            Set<String> named,
            Map<String, String> after) {
        ConfigResource.Type type = resource.type();
        String name = canonicalName(type, op.name());
        if (!named.add(name)) {
            return new ApiError(
                    Errors.INVALID_REQUEST, "Error due to duplicate config keys: " + name);
        }
        String value = op.value();
        if (op.type() == OpType.DELETE) {
            after.remove(name);
            return ApiError.NONE;
        }
        if (value == null) {
            return new ApiError(
                    Errors.INVALID_REQUEST,
                    "Null value not supported for : " + op.type() + " of " + op.name());
        }
        if (op.type() == OpType.SET) {
            after.put(name, value);
            return ApiError.NONE;
        }
        if (!isList(type, name)) {
            return new ApiError(
                    Errors.INVALID_CONFIG,
                    "Can't " + op.type() + " to key " + name + " because its type is not LIST.");
        }
        after.put(name, changedList(listBefore(type, name, after), op.type(), value));
        return ApiError.NONE;
    }

    private static String canonicalName(ConfigResource.Type type, String name) {
        return switch (type) {
            case TOPIC -> TopicConfigs.canonicalName(name).orElse(name);
            case BROKER -> BrokerConfigs.canonicalName(name).orElse(name);
            default -> name;
        };
    }

    private static boolean isList(ConfigResource.Type type, String name) {
        return switch (type) {
            case TOPIC -> TopicConfigs.isList(name);
            case BROKER -> BrokerConfigs.isList(name);
            case CLIENT_METRICS -> ClientMetricsSettings.isList(name);
            default -> false;
        };
    }

    /// As in Kafka, a list that nobody set starts from its default.
    private static String listBefore(
            ConfigResource.Type type, String name, Map<String, String> after) {
        String set = after.get(name);
        if (set != null) {
            return set;
        }
        return switch (type) {
            case TOPIC -> TopicConfigs.ownDefault(name).orElse("");
            case BROKER -> BrokerConfigs.ownDefault(name).orElse("");
            default -> "";
        };
    }

    private static String changedList(String before, OpType type, String value) {
        Set<String> items = items(before);
        if (type == OpType.APPEND) {
            // Nothing at all is a mistake, which the check of the list tells.
            items.addAll(value.isBlank() ? Set.of("") : items(value));
        } else {
            items.removeAll(items(value));
        }
        return String.join(",", items);
    }

    private static Set<String> items(String list) {
        Set<String> items = new LinkedHashSet<>();
        for (String item : list.split(",", -1)) {
            if (!item.isBlank()) {
                items.add(item.strip());
            }
        }
        return items;
    }

    private ApiError check(
            MetadataImage image, ConfigResource resource, Map<String, String> after) {
        DynamicDefaults dynamic = ClusterMetadata.dynamicDefaults(image, nodeId);
        return switch (resource.type()) {
            case TOPIC -> {
                ApiError error = topicConfigs.check(after, dynamic);
                yield error.isFailure() ? error : Capabilities.checkTopic(image, after);
            }
            case GROUP -> groupConfigs.check(after);
            case CLIENT_METRICS -> ClientMetricsSettings.check(resource.name(), after);
            default ->
                    brokerConfigs.check(
                            resource.name().isEmpty()
                                    ? new DynamicDefaults(Map.of(), after)
                                    : new DynamicDefaults(after, dynamic.cluster()));
        };
    }
}
