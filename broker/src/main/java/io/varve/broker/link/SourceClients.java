// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.link;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;

/// Makes Kafka's clients for the source of a link, from settings that [SourceSettings] allows.
/// Stateless.
public final class SourceClients {

    private static final long RECONNECT_MS = 100;
    private static final long RECONNECT_MAX_MS = 5_000;

    private SourceClients() {}

    /// May block for name look-ups and a token service. The caller closes it.
    ///
    /// @param bootstrap `HOST:PORT`, with commas between several
    /// @throws KafkaException the settings are refused, or no name can be resolved
    public static Admin admin(String link, String bootstrap, Map<String, String> settings) {
        return Admin.create(properties(link, bootstrap, settings));
    }

    static AdminClientConfig config(String link, String bootstrap, Map<String, String> settings) {
        return new AdminClientConfig(properties(link, bootstrap, settings));
    }

    private static Map<String, Object> properties(
            String link, String bootstrap, Map<String, String> settings) {
        Map<String, Object> all = new HashMap<>(SourceSettings.checked(settings));
        all.put(AdminClientConfig.BOOTSTRAP_SERVERS_CONFIG, bootstrap);
        all.putIfAbsent(AdminClientConfig.CLIENT_ID_CONFIG, "varve-link-" + link);
        // The kernel's own tuning fills a long line; Kafka's 64 KiB do not.
        all.putIfAbsent(AdminClientConfig.RECEIVE_BUFFER_CONFIG, "-1");
        all.put(AdminClientConfig.RECONNECT_BACKOFF_MS_CONFIG, RECONNECT_MS);
        all.put(AdminClientConfig.RECONNECT_BACKOFF_MAX_MS_CONFIG, RECONNECT_MAX_MS);
        all.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        all.put(AdminClientConfig.METRIC_REPORTER_CLASSES_CONFIG, "");
        return all;
    }
}
