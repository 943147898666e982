// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.jspecify.annotations.Nullable;

/// What the lines of one broker share ([LineProtocol]): who takes a leader's connection.
/// Thread-safe.
final class Lines {
    private final RaftSettings settings;
    private final Function<UUID, Optional<OpenGroup>> groups;
    private final @Nullable PeerTls outgoingTls;

    /// One for each group: a leader that connects again has given up the one before.
    private final Map<UUID, Channel> accepted = new ConcurrentHashMap<>();

    /// Groups whose log thread has not taken a connection yet. Its disk may hang, so there is at
    /// most one such connection.
    private final Set<UUID> arriving = ConcurrentHashMap.newKeySet();

    private final LongAdder sent = new LongAdder();
    private final LongAdder sentByGrpc = new LongAdder();

    /// @param outgoingTls null for plaintext
    Lines(
            RaftSettings settings,
            Function<UUID, Optional<OpenGroup>> groups,
            @Nullable PeerTls outgoingTls) {
        this.settings = settings;
        this.groups = groups;
        this.outgoingTls = outgoingTls;
    }

    @Nullable PeerTls outgoingTls() {
        return outgoingTls;
    }

    /// Moves a connection from the listener's thread to its group's, and answers the greeting.
    void accept(Channel channel, LineProtocol.Greeting greeting) {
        OpenGroup group = groups.apply(greeting.group()).orElse(null);
        EventLoop thread = group == null ? null : group.lineThread().orElse(null);
        if (group == null
                || thread == null
                || !settings.self().toString().equals(greeting.follower())
                || !arriving.add(greeting.group())) {
            LineConnection.abort(channel);
            return;
        }
        FollowerLine line = new FollowerLine(group, greeting, settings.entryBytesMax());
        var _ =
                channel.deregister()
                        .addListener(_ -> register(channel, thread, greeting.group(), line));
    }

    /// Netty closes a connection that it cannot register.
    private void register(Channel channel, EventLoop thread, UUID group, FollowerLine line) {
        var _ =
                thread.register(channel)
                        .addListener(moved -> {
                            arriving.remove(group);
                            if (moved.isSuccess()) {
                                begin(channel, group, line);
                            }
                        });
    }

    private void begin(Channel channel, UUID group, FollowerLine line) {
        Channel before = accepted.put(group, channel);
        if (before != null) {
            LineConnection.abort(before);
        }
        var _ = channel.closeFuture().addListener(_ -> accepted.remove(group, channel));
        channel.pipeline().addLast(line);
    }

    /// Ends the line of a group that is no longer open here.
    void close(UUID group) {
        arriving.remove(group);
        Channel channel = accepted.remove(group);
        if (channel != null) {
            LineConnection.abort(channel);
        }
    }

    void closeAll() {
        accepted.keySet().forEach(this::close);
    }

    void countSent() {
        sent.increment();
    }

    void countSentByGrpc(int entries) {
        sentByGrpc.add(entries);
    }

    RaftNode.SentEntries sent() {
        return new RaftNode.SentEntries(sent.sum(), sentByGrpc.sum());
    }
}
