// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import java.util.Map;

/// The defaults that stand in the cluster's metadata. Broker configs that were altered while the
/// cluster runs win over the file; the file wins over what a restore brought. Immutable.
///
/// @param own of this broker
/// @param cluster of all brokers; a broker's own wins
/// @param inherited by topic key: the defaults of the lost cluster that this one was restored from
public record DynamicDefaults(
        Map<String, String> own, Map<String, String> cluster, Map<String, String> inherited) {
    /// Nothing was altered.
    public static final DynamicDefaults NONE = new DynamicDefaults(Map.of(), Map.of());

    public DynamicDefaults {
        own = Map.copyOf(own);
        cluster = Map.copyOf(cluster);
        inherited = Map.copyOf(inherited);
    }

    /// Of a cluster that was never restored.
    public DynamicDefaults(Map<String, String> own, Map<String, String> cluster) {
        this(own, cluster, Map.of());
    }
}
