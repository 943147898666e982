// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.config.Secrets;
import io.varve.broker.network.AdminClients;
import io.varve.objectstore.Causes;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.ApiVersions;
import org.apache.kafka.clients.ClientUtils;
import org.apache.kafka.clients.DefaultHostResolver;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.MetadataRecoveryStrategy;
import org.apache.kafka.clients.MetadataUpdater;
import org.apache.kafka.clients.NetworkClient;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.internals.AdminMetadataManager;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.network.Selector;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;

/// Makes Kafka's clients for the source of a link, from settings that [SourceSettings] allows.
/// Stateless.
public final class SourceClients {

    private static final long RECONNECT_MS = 100;
    private static final long RECONNECT_MAX_MS = 2_000;

    /// Kafka's clients allocate what the first four bytes of an answer say. From a port with TLS or
    /// HTTP that is 350 MB or more, and a broker that runs out of memory exits.
    private static final int ANSWER_BYTES_MAX = 128 << 20;

    /// A fetch, and a request for metadata beside it.
    private static final int IN_FLIGHT_MAX = 2;

    private SourceClients() {}

    /// May block for name look-ups and a token service. The caller closes it.
    ///
    /// @param bootstrap `HOST:PORT`, with commas between several
    /// @throws KafkaException the settings are refused, or no name can be resolved
    public static Admin admin(String link, String bootstrap, Map<String, String> settings) {
        AdminClientConfig config = config(link, bootstrap, settings);
        var metadata =
                new AdminMetadataManager(
                        new LogContext(),
                        RECONNECT_MS,
                        config.getLong(AdminClientConfig.METADATA_MAX_AGE_CONFIG),
                        false);
        metadata.update(
                Cluster.bootstrap(ClientUtils.parseAndValidateAddresses(config)),
                Time.SYSTEM.milliseconds());
        return AdminClients.over(network(config, metadata.updater(), null), config, metadata);
    }

    /// Takes one of `updater` and `metadata`.
    static NetworkClient network(
            AdminClientConfig config,
            @Nullable MetadataUpdater updater,
            @Nullable Metadata metadata) {
        var log = new LogContext("[" + config.getString(AdminClientConfig.CLIENT_ID_CONFIG) + "] ");
        // These metrics have no reporter and no thread, so nothing of them needs closing.
        var selector =
                new Selector(
                        ANSWER_BYTES_MAX,
                        config.getLong(AdminClientConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG),
                        new Metrics(),
                        Time.SYSTEM,
                        "link",
                        Map.of(),
                        false,
                        ClientUtils.createChannelBuilder(config, Time.SYSTEM, log),
                        log);
        return new NetworkClient(
                updater,
                metadata,
                selector,
                config.getString(AdminClientConfig.CLIENT_ID_CONFIG),
                IN_FLIGHT_MAX,
                RECONNECT_MS,
                RECONNECT_MAX_MS,
                config.getInt(AdminClientConfig.SEND_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.RECEIVE_BUFFER_CONFIG),
                config.getInt(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG),
                config.getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MS_CONFIG),
                config.getLong(AdminClientConfig.SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS_CONFIG),
                Time.SYSTEM,
                true,
                new ApiVersions(),
                null,
                log,
                new DefaultHostResolver(),
                null,
                config.getLong(AdminClientConfig.METADATA_RECOVERY_REBOOTSTRAP_TRIGGER_MS_CONFIG),
                MetadataRecoveryStrategy.REBOOTSTRAP);
    }

    static Accident cannotConnect(String bootstrap, KafkaException error) {
        return new Accident(
                Accident.Kind.UNREACHABLE,
                "cannot connect to the source: source="
                        + bootstrap
                        + ", error="
                        + Secrets.UNKNOWN.hide(Causes.of(error))
                        + "; check the address and the client settings");
    }

    static AdminClientConfig config(String link, String bootstrap, Map<String, String> settings) {

        Map<String, Object> all = new HashMap<>(SourceSettings.checked(settings));
        all.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        all.putIfAbsent(AdminClientConfig.CLIENT_ID_CONFIG, "varve-link-" + link);
        // The kernel's own tuning fills a long line; Kafka's 64 KiB do not.
        all.putIfAbsent(AdminClientConfig.RECEIVE_BUFFER_CONFIG, "-1");
        all.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        all.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
        return new AdminClientConfig(all);
    }
}
