// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.NearestName;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.apache.kafka.common.config.ConfigException;

/// Puts the settings of one source after the other on top of the defaults, and sorts out those that
/// are not a broker key. Owner: one call of [ConfigValues#resolve].
final class ConfigLayers {
    /// Every key, by name.
    final SortedMap<String, ConfigValues.Value> values = new TreeMap<>();

    /// `object-store.*` keys.
    final SortedMap<String, Setting> open = new TreeMap<>();

    /// Kafka's keys that Varve does not use.
    final SortedMap<String, Setting> unused = new TreeMap<>();

    /// Settings for one listener that have an effect (`listener.name.*`).
    final SortedMap<String, Setting> ofListeners = new TreeMap<>();

    /// What asks for a protection that this version does not have.
    final SortedMap<String, Setting> relied = new TreeMap<>();

    private final List<String> problems;

    ConfigLayers(List<String> problems) {
        this.problems = problems;
        for (BrokerKey key : BrokerKeys.all().values()) {
            values.put(
                    key.name(),
                    new ConfigValues.Value(
                            key, key.defaultValue(), new ConfigOrigin.Default(), key.name()));
        }
    }

    /// Kafka's keys that ask for TLS or logins between brokers are satisfied, whatever they say.
    void betweenBrokersIsSafe() {
        for (String name :
                List.of(
                        "security.inter.broker.protocol",
                        "sasl.mechanism.inter.broker.protocol",
                        "sasl.mechanism.controller.protocol")) {
            Setting setting = relied.remove(name);
            if (setting != null) {
                unused.put(name, setting);
            }
        }
    }

    void add(Collection<Setting> settings) {
        Map<String, Setting> seen = new TreeMap<>();
        for (Setting setting : settings) {
            Optional<BrokerKey> key = BrokerKeys.find(setting.name());
            Setting before =
                    seen.putIfAbsent(key.map(BrokerKey::name).orElse(setting.name()), setting);
            if (before == null) {
                key.ifPresentOrElse(known -> add(known, setting), () -> addOther(setting));
            } else if (!before.text().equals(setting.text())) {
                problems.add(
                        "value given twice: key="
                                + setting.name()
                                + ", where="
                                + setting.origin().describe()
                                + ", before="
                                + before.origin().describe()
                                + " as "
                                + before.name());
            }
        }
    }

    private void add(BrokerKey key, Setting setting) {
        if (key.status() == KeyStatus.REFUSED) {
            addRelied(key, setting);
            values.put(
                    key.name(),
                    new ConfigValues.Value(
                            key, key.defaultValue(), setting.origin(), setting.name()));
            return;
        }
        try {
            values.put(
                    key.name(),
                    new ConfigValues.Value(
                            key, key.parse(setting.text()), setting.origin(), setting.name()));
        } catch (ConfigException e) {
            problems.add(
                    "bad value: key="
                            + setting.name()
                            + ", value="
                            + setting.text()
                            + ", where="
                            + setting.origin().describe()
                            + ", allowed="
                            + key.allowed());
        }
    }

    /// A stronger source may take back what a weaker one asked for.
    private void addRelied(BrokerKey key, Setting setting) {
        String name =
                setting.name().startsWith(SecurityKeys.OF_LISTENER) ? setting.name() : key.name();
        if (asksForNothing(key, setting.text())) {
            relied.remove(name);
        } else {
            relied.put(name, setting);
        }
    }

    private static boolean asksForNothing(BrokerKey key, String text) {
        String value = withoutBlanks(text);
        return value.isEmpty()
                || key.defaultText()
                        .map(ConfigLayers::withoutBlanks)
                        .filter(value::equals)
                        .isPresent();
    }

    private static String withoutBlanks(String text) {
        return text.replaceAll("\\s", "").toLowerCase(Locale.ROOT);
    }

    private void addOther(Setting setting) {
        String name = setting.name();
        if (name.startsWith(BucketSettings.PREFIX)) {
            open.put(name, setting);
        } else if (name.startsWith(SecurityKeys.OF_LISTENER)) {
            addOfListener(setting);
        } else if (isSecurity(name)) {
            relied.put(name, setting);
        } else if (UnusedKeys.contains(name)) {
            unused.put(name, setting);
        } else {
            problems.add(
                    "unknown key: key="
                            + name
                            + ", where="
                            + setting.origin().describe()
                            + UnusedKeys.replacement(name)
                                    .map(instead -> "; set " + instead)
                                    .orElseGet(() -> NearestName.hint(name, BrokerKeys.names())));
        }
    }

    /// `listener.name.LISTENER.KEY`, with a mechanism before the key or without.
    private void addOfListener(Setting setting) {
        Optional<BrokerKey> key =
                endOf(setting.name(), name -> BrokerKeys.find(name).isPresent())
                        .flatMap(BrokerKeys::find);
        if (key.isPresent()
                && (key.get().name().equals(BrokerKeys.MAX_CONNECTION_RATE)
                        || SecurityKeys.worksForListener(setting.name(), key.get().name()))) {
            ofListeners.put(setting.name(), setting);
        } else if (key.isPresent() && key.get().status() == KeyStatus.REFUSED) {
            addRelied(key.get(), setting);
        } else if (isSecurity(setting.name().substring(SecurityKeys.OF_LISTENER.length()))) {
            relied.put(setting.name(), setting);
        } else if (key.isPresent() || endOf(setting.name(), UnusedKeys::contains).isPresent()) {
            unused.put(setting.name(), setting);
        } else {
            problems.add(
                    "unknown key: key="
                            + setting.name()
                            + ", where="
                            + setting.origin().describe());
        }
    }

    private static boolean isSecurity(String name) {
        return name.matches("(.+\\.)?(ssl|sasl)\\..+") && !UnusedKeys.contains(name);
    }

    /// The longest end of a name, from a dot on, that is known.
    private static Optional<String> endOf(String name, Predicate<String> known) {
        int dot = name.indexOf('.', SecurityKeys.OF_LISTENER.length());
        while (dot >= 0) {
            String end = name.substring(dot + 1);
            if (known.test(end)) {
                return Optional.of(end);
            }
            dot = name.indexOf('.', dot + 1);
        }
        return Optional.empty();
    }
}
