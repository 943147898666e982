// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.bucket;

import io.varve.objectstore.LimitedObjectStore;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.StoreOperation;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// The bucket for long work in a console. Its reads are paced, and they fail once the work is
/// stopped or the heap has run out. Thread-safe; closing it does nothing.
public final class SparingStore extends LimitedObjectStore {
    /// A quarter of the requests that a broker's background work may have in flight.
    static final int AT_ONCE_IN_BROKER = 8;

    /// Half of a broker's default rate.
    static final long REQUESTS_PER_SECOND_IN_BROKER = 500;

    /// Checking this many takes a small part of one processor.
    static final long BYTES_PER_SECOND_IN_BROKER = 32 << 20;

    private static final long RESERVE_BYTES_MAX = 128 << 20;

    /// What work is taken to keep of any answer.
    private static final int KEPT_BYTES_MIN = 16 << 10;

    private final boolean paced;

    private final HeapReserve reserve =
            new HeapReserve(Math.min(RESERVE_BYTES_MAX, Runtime.getRuntime().maxMemory() / 8));
    private final AtomicLong freeAtNs = new AtomicLong(System.nanoTime());
    private volatile boolean stopped;
    private volatile boolean writing;

    /// @param inBroker false where nothing else needs the bucket and the processors
    public SparingStore(ObjectStore store, boolean inBroker) {
        super(
                store,
                inBroker ? AT_ONCE_IN_BROKER : ParallelReads.ALL_CONNECTIONS,
                request ->
                        request.changes() || request.operation() == StoreOperation.SERVER_TIME
                                ? 0
                                : 1);
        this.paced = inBroker;
    }

    public void stop() {
        stopped = true;
    }

    /// While an object is being replaced, reads go on whatever happens.
    void writing(boolean now) {
        writing = now;
    }

    /// @throws ObjectStoreException the work must end
    void check() throws ObjectStoreException {
        if (reserve.wasTaken()) {
            throw new ObjectStoreException.Transient(
                    "this process has too little memory for it; run `varve audit`, `varve bucket repair` or `varve bucket du` on another machine",
                    null);
        }
        if (stopped) {
            throw new ObjectStoreException.Transient("the work was stopped", null);
        }
    }

    @Override
    protected <T> T admitted(StoreRequest<T> read) throws ObjectStoreException {
        if (!writing) {
            check();
        }
        awaitTurn();
        T answer = super.admitted(read);
        long bytes =
                switch (answer) {
                    case ObjectSlice slice -> slice.bytes().remaining();
                    case List<?> page ->
                            page.stream()
                                    .mapToLong(object -> ((ObjectInfo) object).key().length())
                                    .sum();
                    default -> 0;
                };
        reserve.grow(Math.max(KEPT_BYTES_MIN, bytes));
        if (paced) {
            charge(bytes);
        }
        return answer;
    }

    private void awaitTurn() {
        long turnNs = freeAtNs.get();
        while (turnNs - System.nanoTime() > 0 && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(turnNs - System.nanoTime());
        }
    }

    private void charge(long bytes) {
        long secondNs = TimeUnit.SECONDS.toNanos(1);
        long costNs =
                Math.max(
                        secondNs / REQUESTS_PER_SECOND_IN_BROKER,
                        bytes * secondNs / BYTES_PER_SECOND_IN_BROKER);
        long nowNs = System.nanoTime();
        freeAtNs.updateAndGet(atNs -> (atNs - nowNs > 0 ? atNs : nowNs) + costNs);
    }

    @Override
    public void close() {}
}
