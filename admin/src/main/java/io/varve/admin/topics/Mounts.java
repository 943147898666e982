// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.topics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.admin.BrokerApi;
import io.varve.admin.Cluster;
import io.varve.admin.CommandFailure;
import io.varve.admin.cluster.Attempt;
import io.varve.broker.feature.mount.MountRoutes;
import io.varve.broker.feature.mount.MountStatus;
import io.varve.manifest.whole.Json;
import io.varve.recovery.Failure;
import java.net.URLEncoder;
import java.time.Duration;

/// The mounted topics of a running cluster. Any broker answers for all. Owner: one thread.
public record Mounts(Cluster cluster) {
    private static final Duration TOPIC_LIMIT = Duration.ofSeconds(3);

    public MountStatus.All list() throws CommandFailure {
        return broker().find(MountRoutes.PATH, MountStatus.All.class)
                .orElseThrow(() ->
                        new CommandFailure(
                                CommandFailure.Kind.CONFLICT,
                                new Failure(
                                        "the broker is of a version without mounts",
                                        "upgrade all brokers")));
    }

    public MountStatus status(String name) throws CommandFailure {
        return broker().get(path(name), MountStatus.class);
    }

    /// Gives nothing for a topic that is not mounted, and when no broker's HTTP listener is reached
    /// soon.
    public Attempt<MountStatus> ask(String topic) {
        return Attempt.begin(TOPIC_LIMIT, () -> status(topic));
    }

    /// The mount is `starting` until its leaders have read the bucket.
    public MountStatus mount(String name, MountRoutes.NewMount mount) throws CommandFailure {
        var _ = list();
        return broker().send(
                        "POST",
                        path(name),
                        Json.LENIENT.valueToTree(mount).toString().getBytes(UTF_8))
                .as(MountStatus.class);
    }

    public MountRoutes.Unmounted unmount(String name) throws CommandFailure {
        return broker().post(
                        path(name) + "/delete?confirm=" + URLEncoder.encode(name, UTF_8),
                        MountRoutes.Unmounted.class);
    }

    private BrokerApi broker() throws CommandFailure {
        return cluster.brokers().getFirst();
    }

    private static String path(String name) {
        return MountRoutes.PATH + "/" + URLEncoder.encode(name, UTF_8).replace("+", "%20");
    }
}
