// SPDX-License-Identifier: Apache-2.0
package io.varve.objectstore;

import io.varve.objectstore.RequestCounts.OperationCounts;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;

/// Counts the requests to another store. Exact: a request is counted when it has ended, once; a
/// call that is refused for its arguments is no request. What is asked at the start only
/// ([ObjectStore#traits], [ObjectStore#enclosing]) is not counted. Thread-safe.
public final class CountingObjectStore extends ForwardingObjectStore {
    private static final int OK = 200;
    private static final int NOT_FOUND = 404;

    private final RequestListener listener;
    private final Map<StoreOperation, Counter> counters = new EnumMap<>(StoreOperation.class);

    /// @param store closed by [#close]
    public CountingObjectStore(ObjectStore store) {
        this(store, RequestListener.NONE);
    }

    /// @param listener told of each request, with the status that HTTP has for its outcome. So a
    ///   store without a network shows the same metrics as a service
    CountingObjectStore(ObjectStore store, RequestListener listener) {
        super(store);
        this.listener = listener;
        for (StoreOperation operation : StoreOperation.values()) {
            counters.put(operation, new Counter());
        }
    }

    /// The counts up to now. A request that ends meanwhile may be in some of them only.
    public RequestCounts counts() {
        Map<StoreOperation, OperationCounts> counts = new EnumMap<>(StoreOperation.class);
        counters.forEach((operation, counter) -> counts.put(operation, counter.counts()));
        return new RequestCounts(counts);
    }

    @Override
    protected <T> T send(StoreRequest<T> request) throws ObjectStoreException {
        Counter counter = Objects.requireNonNull(counters.get(request.operation()));
        long startNs = System.nanoTime();
        T answer;
        try {
            answer = super.send(request);
        } catch (ObjectStoreException e) {
            counter.requests.increment();
            counter.failures.increment();
            listener.answered(request.operation(), status(e), System.nanoTime() - startNs);
            throw e;
        }
        counter.add(answer);
        listener.answered(
                request.operation(),
                answer instanceof Optional<?> found && found.isEmpty() ? NOT_FOUND : OK,
                System.nanoTime() - startNs);
        return answer;
    }

    private static int status(ObjectStoreException error) {
        return switch (error) {
            case ObjectStoreException.Transient _ -> 500;
            case ObjectStoreException.NotFound _ -> NOT_FOUND;
            case ObjectStoreException.AlreadyExists _ -> 412;
            case ObjectStoreException.InvalidRange _ -> 416;
            case ObjectStoreException.Denied _ -> 403;
        };
    }

    private static final class Counter {
        private final LongAdder requests = new LongAdder();
        private final LongAdder failures = new LongAdder();
        private final LongAdder objects = new LongAdder();
        private final LongAdder bytes = new LongAdder();

        void add(Object answer) {
            requests.increment();
            objects.add(
                    switch (answer) {
                        case ObjectInfo _, ObjectSlice _ -> 1;
                        case Optional<?> found -> found.isPresent() ? 1 : 0;
                        case List<?> page -> page.size();
                        case Map<?, ?> deleted -> deleted.size();
                        default -> 0;
                    });
            bytes.add(
                    switch (answer) {
                        case ObjectInfo put -> put.bytes();
                        case ObjectSlice read -> read.bytes().remaining();
                        default -> 0;
                    });
        }

        OperationCounts counts() {
            return new OperationCounts(requests.sum(), failures.sum(), objects.sum(), bytes.sum());
        }
    }
}
