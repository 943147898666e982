// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.memory.MemoryBudget;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoop;
import org.jspecify.annotations.Nullable;

/// What the lines of one broker share ([LineProtocol]): who takes a leader's connection, and the
/// memory for entries that are being received. Thread-safe.
final class Lines {
    /// Of all groups together, without a budget.
    private static final long RECEIVED_BYTES_MAX = 32 << 20;

    /// A group that is open here.
    record Group(RaftServer.Division division, EventLoop thread) {}

    private final Function<UUID, Optional<Group>> groups;
    private final @Nullable PeerTls outgoingTls;
    private final int entryBytesMax;

    /// One for each group: a leader that connects again has given up the one before.
    private final Map<UUID, Channel> accepted = new ConcurrentHashMap<>();

    private final AtomicLong receivedBytes = new AtomicLong();
    private final LongAdder sent = new LongAdder();
    private final LongAdder sentByGrpc = new LongAdder();
    private volatile long receivedBytesMax = RECEIVED_BYTES_MAX;

    /// @param outgoingTls null for plaintext
    Lines(
            Function<UUID, Optional<Group>> groups,
            @Nullable PeerTls outgoingTls,
            int entryBytesMax) {
        this.groups = groups;
        this.outgoingTls = outgoingTls;
        this.entryBytesMax = entryBytesMax;
    }

    /// Takes its bound from a budget.
    void within(MemoryBudget budget) {
        receivedBytesMax = budget.limit(MemoryBudget.Part.RAFT);
        budget.watch(MemoryBudget.Part.RAFT, receivedBytes::get);
    }

    @Nullable PeerTls outgoingTls() {
        return outgoingTls;
    }

    int entryBytesMax() {
        return entryBytesMax;
    }

    /// Moves a connection from the listener's thread to its group's, and answers the greeting.
    void accept(Channel channel, LineProtocol.Greeting greeting) {
        Group group =
                groups.apply(greeting.group())
                        .filter(open ->
                                open.division().getId().toString().equals(greeting.follower()))
                        .orElse(null);
        if (group == null) {
            LineConnection.abort(channel);
            return;
        }
        var _ = channel.deregister().addListener(_ -> register(channel, group, greeting));
    }

    /// Netty closes a connection that it cannot register.
    private void register(Channel channel, Group group, LineProtocol.Greeting greeting) {
        FollowerLine line = new FollowerLine(group.division(), greeting, this);
        var _ =
                group.thread()
                        .register(channel)
                        .addListener(moved -> {
                            if (moved.isSuccess()) {
                                begin(channel, greeting.group(), line);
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
        Channel channel = accepted.remove(group);
        if (channel != null) {
            LineConnection.abort(channel);
        }
    }

    void closeAll() {
        accepted.keySet().forEach(this::close);
    }

    /// Takes memory for an entry. One entry always fits.
    boolean reserve(int bytes) {
        long before = receivedBytes.getAndAdd(bytes);
        if (before > 0 && before + bytes > receivedBytesMax) {
            release(bytes);
            return false;
        }
        return true;
    }

    void release(int bytes) {
        receivedBytes.addAndGet(-bytes);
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
