// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// A feature that brokers of older versions lack. Each broker names its capabilities when it
/// registers, so brokers that are down count too. The feature can be used once all brokers have it;
/// while it is in use, a broker without it is refused. Immutable.
///
/// @param name in registrations; it never changes
/// @param things for messages, as in "links"
/// @param use why a broker without it must stay out; empty while the cluster does not use it
public record Capability(String name, String things, Function<MetadataImage, Optional<Use>> use) {
    /// @param reason follows "because"
    /// @param remedy follows "upgrade it"; may be empty
    /// @param where more `key=value` pairs, each after a comma
    public record Use(String reason, String remedy, String where) {}

    /// A capability that keeps no broker out.
    public Capability(String name, String things) {
        this(name, things, _ -> Optional.empty());
    }

    public boolean isIn(BrokerRegistration broker) {
        return broker.supportedFeatures().containsKey(name);
    }

    /// The registered brokers that lack it, by node id.
    public List<Integer> lackedBy(MetadataImage image) {
        return image.cluster().brokers().values().stream()
                .filter(broker -> !isIn(broker))
                .map(BrokerRegistration::id)
                .sorted()
                .toList();
    }

    /// False while no broker is known.
    public boolean isInAll(MetadataImage image) {
        return !image.cluster().brokers().isEmpty() && lackedBy(image).isEmpty();
    }

    /// Tells whether the feature may be used.
    public ApiError checkCluster(MetadataImage image) {
        List<Integer> older = lackedBy(image);
        return older.isEmpty()
                ? ApiError.NONE
                : new ApiError(
                        Errors.UNSUPPORTED_VERSION,
                        "brokers of an older version know no "
                                + things
                                + ": brokers="
                                + older
                                + "; upgrade them, or remove those that are gone");
    }

    /// Tells whether a broker may register.
    ApiError checkBroker(MetadataImage image, BrokerIdentity broker) {
        return (broker.features().contains(name) ? Optional.<Use>empty() : use.apply(image))
                .map(used ->
                        new ApiError(
                                Errors.UNSUPPORTED_VERSION,
                                "broker of an older version is refused, because "
                                        + used.reason()
                                        + "; upgrade it"
                                        + used.remedy()
                                        + ": node.id="
                                        + broker.nodeId()
                                        + used.where()))
                .orElse(ApiError.NONE);
    }
}
