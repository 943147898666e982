// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.point;

import io.varve.broker.http.HttpAnswer;
import io.varve.broker.http.Route;
import io.varve.recovery.point.PointMaker;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The route that makes the present a moment that can be restored. A GET, because it changes
/// nothing that a user stores, and a time line asks for it before each reading. Stateless.
public final class TickRoute {
    /// Answers [Ticked].
    public static final String PATH = "/api/v1/broker/tick";

    /// @param noTick why the bucket has no tick of this moment; null when it has
    public record Ticked(@Nullable String noTick) {}

    private TickRoute() {}

    public static Route of(PointMaker.TickSource ticks) {
        return Route.get(
                        PATH,
                        query -> {
                            String topic = query.parameters().get("topic");
                            if (topic == null) {
                                query.user().requireOnCluster(AclOperation.DESCRIBE);
                            } else {
                                query.user()
                                        .require(AclOperation.DELETE, ResourceType.TOPIC, topic);
                            }
                            return HttpAnswer.json(200, new Ticked(ticks.takeNow().orElse(null)));
                        })
                .with(Route.Access.USER)
                .describe(
                        "Waits until the bucket has a tick with all that was accepted before",
                        Ticked.class,
                        "topic: whose records are about to be deleted; Delete on it counts instead of Describe on the cluster");
    }
}
