// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.objectstore.memory.MemoryObjectStore;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/// What the general wrappers of a store add, and what they pass on.
class WrappersTest {
    private final MemoryObjectStore store = new MemoryObjectStore(InstantSource.system());

    @Test
    void nothingCanBeWrittenOrDeletedThroughAnUnwritableStore() throws Exception {
        store.put("a", ObjectBody.of(new byte[] {1}), PutMode.IF_ABSENT);
        ObjectStore unwritable = new UnwritableObjectStore(store, null);

        for (PutMode mode : PutMode.values()) {
            assertThatThrownBy(() -> unwritable.put("b", ObjectBody.of(new byte[] {1}), mode))
                    .isInstanceOf(ObjectStoreException.Denied.class);
        }
        assertThatThrownBy(() -> unwritable.delete(List.of("a")))
                .isInstanceOf(ObjectStoreException.Denied.class);

        assertThat(unwritable.list("", "", 10)).extracting(ObjectInfo::key).containsExactly("a");
    }

    @Test
    void aHeavyRequestGoesAloneAndOneWithoutWeightDoesNotWait() throws Exception {
        Semaphore answers = new Semaphore(0);
        ObjectStore slow =
                new ForwardingObjectStore(store) {
                    @Override
                    public Optional<ObjectInfo> head(String key) throws ObjectStoreException {
                        answers.acquireUninterruptibly();
                        return super.head(key);
                    }
                };
        var limited =
                new LimitedObjectStore(
                        slow, 10, request -> request.operation() == StoreOperation.HEAD ? 99 : 0);

        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var both =
                    List.of(
                            threads.submit(() -> limited.head("a")),
                            threads.submit(() -> limited.head("b")));
            Awaitility.await().until(answers::hasQueuedThreads);

            assertThat(limited.list("", "", 1)).isEmpty();
            assertThat(limited.inFlight()).isEqualTo(10);
            assertThat(answers.getQueueLength()).isEqualTo(1);
            answers.release(both.size());
        }
        assertThat(limited.inFlight()).isZero();
    }

    @Test
    void anOverlayKnowsWhatTheSourceOfACopyHasDeleted() throws Exception {
        ObjectStore copy =
                new ForwardingObjectStore(store) {
                    @Override
                    public Predicate<String> goneAtSource() {
                        return "old"::equals;
                    }
                };

        var overlay =
                new OverlayObjectStore(
                        new UnwritableObjectStore(copy, null),
                        new MemoryObjectStore(InstantSource.system()));

        assertThat(overlay.goneAtSource()).accepts("old").rejects("new");
    }
}
