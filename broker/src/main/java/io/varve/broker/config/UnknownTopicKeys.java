// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import io.varve.objectstore.NearestName;
import java.util.Map;
import java.util.Optional;

/// What is said to somebody who sets a topic key that does not exist: Kafka's words, and what to
/// use instead where that is known. Stateless.
final class UnknownTopicKeys {
    /// Keys of Redpanda, and keys that Kafka removed in version 4.
    private static final Map<String, String> INSTEAD =
            Map.ofEntries(
                    Map.entry(
                            "redpanda.remote.delete",
                            "leave it out: a deleted topic leaves the bucket after the broker's"
                                    + " archive.topic.undelete.ms"),
                    Map.entry(
                            "redpanda.remote.recovery",
                            "leave it out: `varve recover run --topic` restores one from a bucket"),
                    Map.entry("redpanda.remote.readreplica", "there are no read-only topics"),
                    Map.entry(
                            "write.caching", "leave it out: every acknowledged record is on disk"),
                    Map.entry("initial.retention.local.target.ms", "use local.retention.ms"),
                    Map.entry("initial.retention.local.target.bytes", "use local.retention.bytes"),
                    Map.entry(
                            "message.timestamp.difference.max.ms",
                            "use message.timestamp.before.max.ms and"
                                    + " message.timestamp.after.max.ms"),
                    Map.entry(
                            "message.format.version",
                            "leave it out: Kafka 4 has one message format"),
                    Map.entry(
                            "message.downconversion.enable",
                            "leave it out: Kafka 4 has one message format"));

    private UnknownTopicKeys() {}

    static String refusal(String name) {
        return "Unknown topic config name: "
                + name
                + Optional.ofNullable(INSTEAD.get(name))
                        .or(() -> ofBroker(name))
                        .map(instead -> "; " + instead)
                        .orElseGet(() -> NearestName.hint(name, TopicKeys.names()));
    }

    /// Topics have other names for what brokers call `log.retention.ms` or `message.max.bytes`.
    private static Optional<String> ofBroker(String name) {
        return TopicKeys.all().keySet().stream()
                .filter(key ->
                        TopicKeys.defaultsFrom(key).stream()
                                .anyMatch(synonym -> synonym.name().equals(name)))
                .findFirst()
                .map(key -> "that is a key of brokers, use " + key);
    }
}
