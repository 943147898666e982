// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.archive;

import io.varve.broker.feature.archive.ArchiveRoutes.LastAudit;
import io.varve.broker.http.Route;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.governed.Priority;
import io.varve.recovery.audit.AuditSummary;
import io.varve.recovery.audit.KeptAudits;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tells which topics are paused, and remembers the last audit. It reads that report at the start
/// and when a console says that there is a new one, so an idle broker makes no requests for it.
/// Thread-safe.
public final class ArchiveService implements Service {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveService.class);

    /// A failed read is repeated at the first question after this time.
    private static final long AGAIN_AFTER_MS = 60_000;

    private static final long NEVER = Long.MAX_VALUE;

    private final BrokerContext broker;
    private final ReentrantLock reading = new ReentrantLock();
    private final AtomicLong readAgainAtMs = new AtomicLong(NEVER);
    private volatile LastAudit last = new LastAudit(false, null);

    public ArchiveService(BrokerContext broker) {
        this.broker = broker;
        AuditMetrics.show(
                broker.metrics(), () -> Optional.ofNullable(known().audit()), broker.clock());
    }

    @Override
    public List<Route> routes() {
        return new ArchiveRoutes(broker.metadata(), broker.policies(), this).routes();
    }

    @Override
    public void start(Jobs jobs) {
        broker.background().execute(this::refresh);
    }

    /// Does not wait for the bucket.
    LastAudit known() {
        long dueMs = readAgainAtMs.get();
        if (broker.clock().millis() >= dueMs && readAgainAtMs.compareAndSet(dueMs, NEVER)) {
            broker.background().execute(this::refresh);
        }
        return last;
    }

    /// Reads the last audit from the bucket again.
    void refresh() {
        reading.lock();
        try {
            last =
                    new LastAudit(
                            true,
                            KeptAudits.newest(broker.bucket(Priority.BACKGROUND))
                                    .map(AuditSummary::of)
                                    .orElse(null));
        } catch (ObjectStoreException e) {
            LOG.debug("the last audit cannot be read: error={}", e.getMessage());
            readAgainAtMs.set(broker.clock().millis() + AGAIN_AFTER_MS);
        } finally {
            reading.unlock();
        }
    }
}
