// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.util.AwaitForSignal;
import org.jspecify.annotations.Nullable;

/// A signal that is kept until somebody waits. Ratis's own is lost when it comes between a look at
/// the state and the wait; a commit is then applied 100 ms late. For one waiting thread.
class KeptSignal extends AwaitForSignal {
    private final AtomicBoolean signalled = new AtomicBoolean();
    private volatile @Nullable Thread waiting;

    KeptSignal() {
        super("kept");
    }

    @Override
    public void await() throws InterruptedException {
        var _ = await(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean await(long time, TimeUnit unit) throws InterruptedException {
        long beganNs = System.nanoTime();
        waiting = Thread.currentThread();
        while (!signalled.getAndSet(false)) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            long leftNs = unit.toNanos(time) - (System.nanoTime() - beganNs);
            if (leftNs <= 0) {
                return false;
            }
            LockSupport.parkNanos(this, leftNs);
        }
        return true;
    }

    @Override
    public void signal() {
        if (!signalled.getAndSet(true)) {
            LockSupport.unpark(waiting);
        }
    }
}
