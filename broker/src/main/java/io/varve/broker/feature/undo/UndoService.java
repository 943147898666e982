// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.undo;

import io.varve.broker.http.Route;
import io.varve.broker.metadata.UndoChanges;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Service;
import io.varve.objectstore.governed.Priority;
import java.util.List;

/// Puts deleted records back and leaves out stretches of time, while clients run.
public final class UndoService implements Service {
    private final RecordUndos undos;

    public UndoService(BrokerContext broker) {
        undos =
                new RecordUndos(
                        broker.bucket(Priority.READ),
                        broker.metadata(),
                        broker.policies(),
                        broker.ticks(),
                        new UndoCalls(
                                new UndoChanges(broker.controller()),
                                broker.shards(),
                                broker.peers()),
                        broker.clock());
    }

    @Override
    public List<Route> routes() {
        return UndoRoutes.of(undos);
    }
}
