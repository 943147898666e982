// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;

/// Keeps links and brokers of older versions apart: such a broker would let producers write into
/// linked topics. Stateless.
public final class LinkSupport {
    /// In the registration of a broker that knows links.
    public static final String FEATURE = "varve.links";

    private LinkSupport() {}

    /// Whether a link may be created. Brokers that are down count too.
    public static ApiError checkCluster(MetadataImage image) {
        return MembershipPlans.checkAllKnow(image, FEATURE, "links");
    }

    /// Whether a broker may register.
    static ApiError checkBroker(MetadataImage image, BrokerIdentity broker) {
        if (broker.features().contains(FEATURE)) {
            return ApiError.NONE;
        }
        return Stream.concat(
                        LinkRow.names(image.configs()).stream(),
                        LinkedTopic.all(image.configs()).values().stream().map(LinkedTopic::link))
                .findFirst()
                .map(link ->
                        new ApiError(
                                Errors.UNSUPPORTED_VERSION,
                                "broker of an older version is refused, because it knows no links; upgrade it, or delete the link: node.id="
                                        + broker.nodeId()
                                        + ", link="
                                        + link))
                .orElse(ApiError.NONE);
    }
}
