// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import java.util.Collection;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.BrokerRegistration;

/// Whether journals may name direct segments: an older broker cannot read those. Registrations say
/// which brokers can, also those that are down. Stateless.
public final class DirectSegmentSupport {
    /// In the registration of a broker that reads packs of version 2.
    public static final String FEATURE = "varve.pack.v2";

    private DirectSegmentSupport() {}

    /// False while no broker is known.
    public static boolean isInAll(MetadataImage image) {
        Collection<BrokerRegistration> brokers = image.cluster().brokers().values();
        return !brokers.isEmpty()
                && brokers.stream()
                        .allMatch(broker -> broker.supportedFeatures().containsKey(FEATURE));
    }
}
