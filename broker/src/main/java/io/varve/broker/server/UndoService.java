// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.broker.http.Route;
import io.varve.broker.metadata.UndoChanges;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.undo.RecordUndos;
import io.varve.broker.undo.UndoCalls;
import io.varve.broker.undo.UndoRoutes;
import io.varve.objectstore.governed.Priority;
import java.util.List;
import java.util.Map;

/// Puts deleted records back and leaves out stretches of time, while clients run.
final class UndoService implements Service {
    private final UndoCalls calls;
    private final RecordUndos undos;

    UndoService(BrokerParts parts) {
        Storage storage = parts.storage();
        Control control = parts.control();
        calls =
                new UndoCalls(
                        new UndoChanges(control.controller),
                        control.link,
                        storage.runtimes,
                        new ShardLeaders(storage.shards.dataShards(), control.view),
                        storage.peers);
        undos =
                new RecordUndos(
                        storage.store(Priority.READ),
                        storage.metadata,
                        storage.policies,
                        control.ticks,
                        calls,
                        parts.basics().clock);
    }

    @Override
    public Map<String, PeerHandler> handlers() {
        return calls.handlers();
    }

    @Override
    public List<Route> routes() {
        return UndoRoutes.of(undos);
    }
}
