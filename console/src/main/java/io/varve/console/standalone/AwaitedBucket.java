// SPDX-License-Identifier: Apache-2.0
package io.varve.console.standalone;

import io.varve.admin.CommandFailure;
import io.varve.console.site.Fetched;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.key.BucketKeys;
import io.varve.objectstore.EnclosingObject;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.Failure;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// A bucket that could perhaps not be opened when the console started. Each visit tries again,
/// until it is open and holds a cluster. Thread-safe.
final class AwaitedBucket extends ForwardingObjectStore {
    private static final Duration FOR_GOOD = Duration.ofDays(36_500);

    private final String url;
    private final Fetched<ObjectStore> opened;

    AwaitedBucket(String url, BucketConsole.Opening opening, InstantSource clock) {
        super(new MemoryObjectStore(clock)); // it has no abilities, and gets no request
        this.url = url;
        this.opened = new Fetched<>(clock, _ -> FOR_GOOD, () -> withCluster(opening.open()));
    }

    /// Names are enough: a cluster whose documents are damaged needs this console most.
    private ObjectStore withCluster(ObjectStore store) throws ObjectStoreException, CommandFailure {
        try {
            if (store.list(BucketKeys.varveJson(), "", 1).isEmpty()
                    && ClusterFiles.generations(store).isEmpty()) {
                throw new CommandFailure(
                        CommandFailure.Kind.NOT_FOUND,
                        new Failure("the bucket holds no cluster", "check the URL and its prefix"));
            }
            return store;
        } catch (ObjectStoreException | CommandFailure | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    Fetched<ObjectStore> opened() {
        return opened;
    }

    private Optional<ObjectStore> find() {
        return Optional.ofNullable(opened.now().value());
    }

    private ObjectStore store() throws ObjectStoreException {
        return find().orElseThrow(() ->
                new ObjectStoreException.Transient("the bucket is not open yet", null));
    }

    @Override
    protected <T> T send(StoreRequest<T> request) throws ObjectStoreException {
        return request.to(store());
    }

    @Override
    protected ObjectStore behind() {
        return find().orElse(super.behind());
    }

    @Override
    public List<EnclosingObject> enclosing(String name) throws ObjectStoreException {
        return store().enclosing(name);
    }

    @Override
    public Predicate<String> goneAtSource() throws ObjectStoreException {
        return store().goneAtSource();
    }

    @Override
    public String url() {
        return find().map(ObjectStore::url).orElse(url);
    }
}
