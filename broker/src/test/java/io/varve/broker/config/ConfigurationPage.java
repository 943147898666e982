// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import static java.util.stream.Collectors.joining;

import io.varve.objectstore.BucketSettings;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;

/// `docs/configuration.md`, made from the definitions of all keys. Stateless.
final class ConfigurationPage {
    private static final Set<String> DYNAMIC = TopicConfigs.dynamicBrokerKeys();

    private ConfigurationPage() {}

    static String text() {
        return """
        # Configuration

        A broker reads one file: `key=value` properties as Kafka has them, or YAML with the same keys. An environment variable wins over the file: `VARVE_NUM_PARTITIONS` is `num.partitions`. Write `_` for a dot, a dash or an underscore: `VARVE_LISTENER_NAME_SASL_SSL_SCRAM_SHA_512_SASL_JAAS_CONFIG`. The `__` (underscore) and `___` (dash) of Kafka's image work too.
        `varve server check-config --config FILE` shows every value with its origin, every warning and every mistake, and starts nothing. `varve config explain KEY` prints a key's whole description; `varve config list` and `get` show [what counts in a running cluster](topics.md#change-settings). The settings, without secrets, are also [kept in the bucket](restore-cluster.md#the-brokers-settings): a restored cluster has the lost one's topic defaults wherever its own file sets none.

        | status | what it means to set the key |
        |---|---|
        | works | it has an effect |
        | no effect in this version | it is accepted, and a warning says so |
        | refused unless it has its default | people rely on it for safety, and this version cannot keep that promise: the broker does not start |
        | Kafka's, not used by Varve | a file of Kafka may keep it; one warning lists all of them |

        *dynamic*: `varve config set` can change it while brokers run, for one broker or for all. *also*: other names that are accepted. The file is UTF-8, or what its byte-order mark says; comments may be in Latin-1. Values are taken as they stand: without quotes, and with a comment on a line of its own.
        This page is made from the code: after a change of keys, run `ConfigurationPageTest` with `-Dconfiguration.write=true`.

        ## Keys of a broker

        %s
        ### Groups and their offsets

        %s
        ### TLS and logins of clients

        [Security](security.md) shows how to use them. Behind `listener.name.NAME.` each of them is for one listener, behind `listener.name.NAME.MECHANISM.` for one SASL mechanism of it; `sasl.jaas.config` and `sasl.server.callback.handler.class` have an effect only there.

        %s
        ### No effect in this version

        %s
        ### Refused unless it has its default

        The same holds for these keys behind `listener.name.NAME.`.

        %s
        ### Kafka's, not used by Varve

        %s

        ## Keys of a topic

        Set them with `varve topic create --config` or `varve config set --topic`. All are dynamic. Where a topic does not say otherwise, the broker's value counts.

        %s
        ## Keys of the bucket

        Of a broker's file, or of the environment of brokers and commands (`VARVE_OBJECT_STORE_PROXY`). None is dynamic, all work; without a value the store's own default counts. [Object stores](object-stores.md) has the details.

        | key | what it does |
        |---|---|
        %s
        """
                .formatted(
                        table(key -> works(key) && !ofGroups(key) && !ofSecurity(key)),
                        table(key -> works(key) && ofGroups(key)),
                        table(key -> works(key) && ofSecurity(key)),
                        table(key -> key.status() == KeyStatus.NOT_YET),
                        table(key -> key.status() == KeyStatus.REFUSED),
                        unused(),
                        topics(),
                        BucketSettings.NAMES.stream()
                                .map(name ->
                                        row(code(name), BucketSettings.meaning(name))
                                                .stripTrailing())
                                .collect(joining("\n")));
    }

    private static boolean works(BrokerKey key) {
        return key.status() == KeyStatus.WORKS;
    }

    private static boolean ofSecurity(BrokerKey key) {
        return SecurityKeys.works(key.name());
    }

    private static boolean ofGroups(BrokerKey key) {
        return key.name().startsWith("group.") || key.name().startsWith("offset");
    }

    private static String table(Predicate<BrokerKey> wanted) {
        return "| key | type | default | unit | dynamic | also | what it does |\n|---|---|---|---|---|---|---|\n"
                + BrokerKeys.all().values().stream()
                        .filter(wanted)
                        .map(key ->
                                row(
                                        code(key.name()),
                                        type(key),
                                        value(key),
                                        key.unit(),
                                        DYNAMIC.contains(key.name()) ? "yes" : "",
                                        aliases(key),
                                        sentence(key)))
                        .collect(joining());
    }

    private static String topics() {
        return "| key | type | default | unit | also | status | what it does |\n|---|---|---|---|---|---|---|\n"
                + TopicKeys.all().values().stream()
                        .map(key ->
                                row(
                                        code(key.name()),
                                        type(key),
                                        value(key),
                                        key.unit(),
                                        aliases(key),
                                        key.status().words(),
                                        sentence(key)))
                        .collect(joining());
    }

    private static String unused() {
        return Stream.concat(
                        BrokerKeys.all().values().stream()
                                .filter(key -> key.status() == KeyStatus.UNUSED)
                                .map(BrokerKey::name),
                        UnusedKeys.names().stream())
                .sorted()
                .map(ConfigurationPage::code)
                .collect(joining(", "));
    }

    private static String row(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text.replace("|", "\\|") + "`";
    }

    private static String aliases(BrokerKey key) {
        return key.aliases().stream().map(ConfigurationPage::code).collect(joining(", "));
    }

    private static String type(BrokerKey key) {
        return key.type() == ConfigDef.Type.PASSWORD
                ? "secret"
                : key.type().toString().toLowerCase(Locale.ROOT);
    }

    private static String value(BrokerKey key) {
        String value = key.defaultText().orElse("");
        return key.required()
                ? "required"
                : value.equals(Long.toString(Long.MAX_VALUE))
                                || value.equals(Integer.toString(Integer.MAX_VALUE))
                        ? "no limit"
                        : code(value);
    }

    /// The first sentence of Kafka's documentation is enough here.
    private static String sentence(BrokerKey key) {
        String text =
                key.documentation()
                        .replaceAll("<[^>]+>", "")
                        .replaceAll("\\s+", " ")
                        .replace("|", "\\|")
                        .strip();
        for (String end : List.of("e.g.", "i.e.")) {
            text = text.replace(end + " ", end + "\u00a0");
        }
        return text.split("(?<=[.!]) ", 2)[0].replace('\u00a0', ' ');
    }
}
