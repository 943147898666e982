// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.cluster.DirectoryIdentity;
import io.varve.broker.cluster.EncryptionWatch;
import io.varve.broker.cluster.GenerationGuard;
import io.varve.broker.cluster.Readiness;
import io.varve.broker.peers.Hello;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import io.varve.manifest.generation.BrokerAlive;
import io.varve.objectstore.governed.Priority;
import java.time.Duration;
import java.util.Map;

/// Watches the bucket and the disk: a later generation, encryption, locks, free space.
final class BucketService implements Service {
    private static final Duration IDLE_CHUNKS_INTERVAL = Duration.ofSeconds(5);

    private final Storage storage;
    private final Control control;
    private final GenerationGuard guard;

    BucketService(BrokerParts parts) {
        storage = parts.storage();
        control = parts.control();
        Basics basics = parts.basics();
        guard = parts.guard();
        storage.change.atClose(guard::sayStopped);
        storage.bucket.showOn(
                basics.metrics.bucket(),
                basics.config.archive(),
                storage.runtimes::storedBytes,
                basics.clock);
        basics.metrics.reads(storage.reader.hotCounters(), storage.cold);
        basics.metrics.disk(storage.pressure);
        control.router.serve(hello());
    }

    static GenerationGuard guard(Basics basics, Storage storage, FrontEnd front) {
        DirectoryIdentity identity = storage.identity;
        return new GenerationGuard(
                storage.store(Priority.JOURNAL),
                identity.clusterId(),
                identity.generation(),
                () ->
                        new BrokerAlive(
                                identity.peerId(),
                                identity.nodeId(),
                                front.kafka(),
                                basics.clock.millis()),
                storage.directory.documents(),
                basics::stop,
                basics.clock);
    }

    /// Tells another broker which cluster and bucket this one has.
    private Map<String, PeerHandler> hello() {
        DirectoryIdentity identity = storage.identity;
        return Hello.handler(asker ->
                new Hello(
                        identity.clusterId(),
                        identity.metadataShard(),
                        identity.nodeId(),
                        identity.peerId(),
                        storage.bucket.store().url(),
                        guard.aliveMs(),
                        control.view.aliveAt(asker),
                        Readiness.leaderless(identity.nodeId(), storage.metadata, storage.shards)
                                .isPresent(),
                        storage.change.sinceMs()));
    }

    @Override
    public void start(Jobs jobs) {
        jobs.repeat("generation-guard", GenerationGuard.CHECK_INTERVAL, guard::check);
        jobs.step(
                "encryption",
                new EncryptionWatch(storage.bucket.encryption(), storage.identity.peerId())::step);
        jobs.step("locks", () -> storage.bucket.protection().step(control.controller.active()));
        jobs.step("disk-pressure", storage.pressure::step);
        jobs.repeat("idle-chunks", IDLE_CHUNKS_INTERVAL, storage.cold::dropIdle);
    }
}
