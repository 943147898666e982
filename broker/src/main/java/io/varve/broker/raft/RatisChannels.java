// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Replaces Ratis's channels to a peer when they are silent. New channels look the name up again,
/// and have no back-off.
///
/// Ratis has no setting for this. See decision 0042. Owner: its own thread.
final class RatisChannels implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RatisChannels.class);

    /// @param entries also carries votes
    private record Pair(WatchedChannel entries, WatchedChannel heartbeats) {}

    private final RaftPeerId self;
    private final PeerProxyMap<?> proxies;

    private final Map<RaftPeerId, Pair> pairs = new HashMap<>(); // as many as Ratis keeps
    private final Set<RaftPeerId> nameless = new HashSet<>(); // logged, until they connect
    private final ScheduledExecutorService thread;

    RatisChannels(RaftServer server) {
        this.self = server.getId();
        this.proxies = ((RaftServerRpcWithProxy<?, ?>) server.getServerRpc()).getProxies();

        this.thread = Silence.watch("raft-watch", this::look);
    }

    private void look() {
        for (RaftPeerId peer : RatisInside.peersOf(proxies)) {
            try {
                if (!peer.equals(self)) {
                    look(peer, pairOf(peer));
                }
            } catch (IOException | IllegalArgumentException e) {
                // Being replaced, or an address that Ratis cannot use either.
                LOG.debug("no channel to look at: peer={}, error={}", peer, e.toString());
            }
        }
    }

    private Pair pairOf(RaftPeerId peer) throws IOException {
        RatisInside.Channels now = RatisInside.channelsTo(peer, proxies);
        Pair pair = pairs.get(peer);
        if (pair == null || !pair.entries.channel().equals(now.entries())) {
            pair =
                    new Pair(
                            new WatchedChannel(now.entries()),
                            new WatchedChannel(now.heartbeats()));
            pairs.put(peer, pair);
        }
        return pair;
    }

    private void look(RaftPeerId peer, Pair pair) {
        if (pair.entries.connected()) {
            nameless.remove(peer);
        }
        int entriesMax =
                pair.heartbeats.connected() && pair.entries.connected()
                        ? Silence.LOOKS_BEHIND_DATA_MAX
                        : Silence.LOOKS_MAX;
        int heartbeats = pair.heartbeats.look();
        int entries = pair.entries.look();
        if (heartbeats >= Silence.LOOKS_MAX || entries >= entriesMax) {
            replace(peer, pair, Math.max(heartbeats, entries));
        }
    }

    private void replace(RaftPeerId peer, Pair pair, int looks) {
        String address = pair.entries.channel().authority();
        if (pair.entries.connected()) {
            LOG.warn(
                    "another broker is silent, looking up its name and connecting again: address={}, seconds={}",
                    address,
                    looks * Silence.LOOK_MS / 1000);
        } else if (pair.entries.nameUnknown() && nameless.add(peer)) {
            LOG.warn(
                    "another broker's name has no address; it is looked up again every few seconds: address={}",
                    address);
        }
        // At once: Ratis would wait three seconds for the open streams of each.
        pair.heartbeats.channel().shutdownNow();
        pair.entries.channel().shutdownNow();

        // It waits until the old connections are closed; other peers must not wait for that.
        Thread.ofPlatform().daemon().name("raft-reconnect").start(() -> proxies.resetProxy(peer));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
