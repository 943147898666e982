// SPDX-License-Identifier: Apache-2.0
package io.varve.bench;

import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectStore;
import java.nio.file.Path;
import java.util.Optional;

/// A store that does not tell where its objects lie, so that they are cached on disk as those of a
/// bucket elsewhere. Thread-safe.
final class Elsewhere extends ForwardingObjectStore {
    Elsewhere(ObjectStore store) {
        super(store);
    }

    @Override
    public Optional<Path> directory() {
        return Optional.empty();
    }
}
