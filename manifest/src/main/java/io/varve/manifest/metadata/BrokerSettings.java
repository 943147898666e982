// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// What one broker was started with, as the metadata keeps it. Immutable.
///
/// @param given by broker key: what its file, environment and options say, without secrets
/// @param secrets the keys whose values are left out
/// @param topicDefaults by topic key: what a topic gets on this broker when neither the topic nor a
///   dynamic broker config sets the key
public record BrokerSettings(
        SortedMap<String, String> given,
        SortedSet<String> secrets,
        SortedMap<String, String> topicDefaults) {
    private static final String GIVEN = "given.";
    private static final String SECRET = "secret.";
    private static final String DEFAULT = "default.";

    public BrokerSettings {
        given = Collections.unmodifiableSortedMap(new TreeMap<>(given));
        secrets = Collections.unmodifiableSortedSet(new TreeSet<>(secrets));
        topicDefaults = Collections.unmodifiableSortedMap(new TreeMap<>(topicDefaults));
    }

    /// Reads what [#rows] wrote.
    public static BrokerSettings fromRows(Map<String, String> rows) {
        return new BrokerSettings(
                under(GIVEN, rows),
                new TreeSet<>(under(SECRET, rows).keySet()),
                under(DEFAULT, rows));
    }

    /// All of it as one map.
    public SortedMap<String, String> rows() {
        SortedMap<String, String> rows = new TreeMap<>();
        given.forEach((key, value) -> rows.put(GIVEN + key, value));
        secrets.forEach(key -> rows.put(SECRET + key, ""));
        topicDefaults.forEach((key, value) -> rows.put(DEFAULT + key, value));
        return rows;
    }

    public boolean hasAuthorizer() {
        return !given.getOrDefault("authorizer.class.name", "").isEmpty();
    }

    /// The rows whose keys begin with a prefix, without it.
    static SortedMap<String, String> under(String prefix, Map<String, String> rows) {
        SortedMap<String, String> found = new TreeMap<>();
        rows.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                found.put(key.substring(prefix.length()), value);
            }
        });
        return found;
    }
}
