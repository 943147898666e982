// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.metadata.BrokerSettings;
import io.varve.manifest.metadata.RetentionLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ArchivedSettingsTest {

    @Test
    void noSecretIsArchived() throws Exception {
        Map<String, String> secrets =
                Map.of(
                        "ssl.keystore.password", "hush",
                        "ssl.keystore.key", "-----BEGIN PRIVATE KEY----- hush",
                        "listener.name.plaintext.ssl.key.password", "hush",
                        "object-store.s3.access-key", "hush",
                        "object-store.s3.secret-key", "hush",
                        "object-store.azure.sas-token", "hush",
                        "sasl.oauthbearer.jwks.endpoint.url", "https://user:hush@127.0.0.1/keys");

        BrokerSettings settings = ArchivedSettings.of(config(secrets), Map.of());

        assertThat(settings.secrets()).containsExactlyInAnyOrderElementsOf(secrets.keySet());
        assertThat(settings.rows().toString())
                .doesNotContain("hush", "s3://")
                .contains("given.node.id=1");
    }

    @Test
    void aFileWinsOverWhatIsInheritedUnderAnyOfItsNames() throws Exception {
        Map<String, String> inherited =
                Map.of(
                        "retention.ms",
                        "-1",
                        "cleanup.policy",
                        "compact",
                        "max.message.bytes",
                        "60000000");

        BrokerSettings settings =
                ArchivedSettings.of(config(Map.of("log.retention.hours", "1")), inherited);

        assertThat(settings.topicDefaults()).containsEntry("retention.ms", "3600000");
        assertThat(ArchivedSettings.inheritedKeys(settings))
                .isEqualTo(
                        Map.of(
                                "log.cleanup.policy",
                                "compact",
                                "message.max.bytes",
                                String.valueOf(16 << 20)));
    }

    @Test
    void theDefaultsThatAPlanAssumesAreTheBrokers() throws Exception {
        BrokerConfig config = config(Map.of());
        for (Map<String, String> own :
                List.of(Map.<String, String>of(), Map.of("cleanup.policy", "compact"))) {
            assertThat(RetentionLimits.of(own))
                    .isEqualTo(new TopicConfigs(config).policy(own, DynamicDefaults.NONE).limits());
        }
    }

    private static BrokerConfig config(Map<String, String> more) throws InvalidConfigException {
        Map<String, String> all =
                new HashMap<>(
                        Map.of(
                                "node.id",
                                "1",
                                "log.dirs",
                                "/data",
                                "archive.bucket",
                                "s3://bucket?region=x"));
        all.putAll(more);
        return BrokerConfig.load(new ConfigSources("test", all, null, Map.of(), List.of(), 2));
    }
}
