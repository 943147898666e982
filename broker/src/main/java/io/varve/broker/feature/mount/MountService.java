// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import io.varve.broker.http.HttpUser;
import io.varve.broker.http.Route;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.HealthLine;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;

/// Serves topics from the buckets of other clusters. Thread-safe.
public final class MountService implements Service {
    private final BrokerContext broker;
    private final BucketFollowers followers;
    private final MountCalls calls;

    public MountService(BrokerContext broker) {
        this.broker = broker;
        var archive = broker.config().archive();
        var parts =
                new MountParts(
                        broker.metadata(),
                        broker.controller(),
                        broker.dataShards(),
                        broker.cold(),
                        new WriterBuckets(
                                archive.bucketUrl(), archive.bucketSettings(), broker.clock()),
                        broker.waiters()::onApplied,
                        System::nanoTime);
        followers = new BucketFollowers(parts, broker.jobs());
        calls = new MountCalls(new MountCommands(parts), followers, broker.peers());
        MountMetrics.show(broker.metrics(), followers::reports);
    }

    @Override
    public List<Route> routes() {
        return new MountRoutes(calls).routes();
    }

    @Override
    public List<HealthLine> health(HttpUser user) {
        return followers.reports().stream()
                .filter(mount ->
                        !mount.problems().isEmpty()
                                && user.may(
                                        AclOperation.DESCRIBE, ResourceType.TOPIC, mount.topic()))
                .map(mount ->
                        new HealthLine(
                                HealthLine.MOUNTS,
                                mount.topic() + ": " + mount.problems().getFirst()))
                .toList();
    }

    /// A rehearsal's copy reaches no other bucket.
    @Override
    public void start(Jobs jobs) {
        if (!broker.isCopy()) {
            jobs.every(
                    "mounts",
                    Duration.ofSeconds(1),
                    () -> {
                        if (broker.notReady().isEmpty()) {
                            followers.tend();
                        }
                    });
        }
    }
}
