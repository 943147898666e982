// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.manifest.codec.Crc32c;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.AdaptiveRecvByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.RecvByteBufAllocator;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The follower's end of a line ([LineProtocol]): gives each entry to the group's inbox as gRPC
/// does, and answers when it is flushed. Owner: the group's log thread, so nothing more is read
/// while the disk is busy.
final class FollowerLine extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerLine.class);

    /// Reads of a quiet group take little memory, those of a busy one few calls.
    private static final RecvByteBufAllocator READS =
            new AdaptiveRecvByteBufAllocator(4 << 10, 16 << 10, 256 << 10);

    private final OpenGroup group;
    private final int entryBytesMax;
    private final long leaderTerm;
    private final RaftRpcRequestProto names;

    /// Read, and waiting for memory.
    private final Deque<ByteBuf> unread = new ArrayDeque<>();

    private final ByteBuffer front = ByteBuffer.allocate(LineProtocol.Header.BYTES);
    private LineProtocol.@Nullable Header header;

    /// Table and body, once there is memory for them.
    private @Nullable ByteBuffer entry;

    FollowerLine(OpenGroup group, LineProtocol.Greeting greeting, int entryBytesMax) {
        this.group = group;
        this.entryBytesMax = entryBytesMax;
        this.leaderTerm = greeting.term();
        this.names =
                RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RaftPeerId.valueOf(greeting.leader()).toByteString())
                        .setReplyId(RaftPeerId.valueOf(greeting.follower()).toByteString())
                        .setRaftGroupId(
                                ProtoUtils.toRaftGroupIdProtoBuilder(
                                        RaftGroupId.valueOf(greeting.group())))
                        .build();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().config().setRecvByteBufAllocator(READS);
        var _ = context.writeAndFlush(Unpooled.wrappedBuffer(LineProtocol.hello()));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) throws IOException {
        unread.add((ByteBuf) message);
        if (context.channel().config().isAutoRead()) {
            take(context);
        }
    }

    private void take(ChannelHandlerContext context) throws IOException {
        while (!unread.isEmpty() && context.channel().isActive()) {
            ByteBuf in = unread.getFirst();
            if (!in.isReadable()) {
                unread.removeFirst().release();
            } else if (!take(context, in)) {
                context.channel().config().setAutoRead(false);
                var _ =
                        context.executor()
                                .schedule(
                                        () -> goOn(context),
                                        ReceivedBytes.ROOM_LOOK_MS,
                                        TimeUnit.MILLISECONDS);
                return;
            }
        }
        context.channel().config().setAutoRead(true);
    }

    private void goOn(ChannelHandlerContext context) {
        try {
            take(context);
        } catch (IOException | RuntimeException e) {
            exceptionCaught(context, e);
        }
    }

    /// @return false when there is no memory
    private boolean take(ChannelHandlerContext context, ByteBuf in) throws IOException {
        LineProtocol.Header next = header;
        if (next == null) {
            if (fill(front, in)) {
                header = checked(LineProtocol.Header.decode(front.flip()));
                front.clear();
            }
            return true;
        }
        ByteBuffer bytes = entry;
        if (bytes == null) {
            if (!group.memory().reserve(costOf(next.tableBytes() + next.bodyBytes()))) {
                return false;
            }
            bytes = ByteBuffer.allocate(next.tableBytes() + next.bodyBytes());
            entry = bytes;
        }
        if (fill(bytes, in)) {
            AppendEntriesRequestProto request = requestOf(next, bytes.flip());
            long cost = costOf(bytes.capacity());
            header = null;
            entry = null;
            var _ =
                    group.inbox()
                            .append(request)
                            .whenComplete((reply, _) -> {
                                group.memory().release(cost);
                                answer(context, reply);
                            });
        }
        return true;
    }

    private static long costOf(int entryBytes) {
        return ReceivedBytes.costOf(1, entryBytes);
    }

    /// @return whether it is full
    private static boolean fill(ByteBuffer buffer, ByteBuf in) {
        int count = Math.min(buffer.remaining(), in.readableBytes());
        in.readBytes(buffer.array(), buffer.arrayOffset() + buffer.position(), count);
        return !buffer.position(buffer.position() + count).hasRemaining();
    }

    private LineProtocol.Header checked(LineProtocol.Header next) throws IOException {
        if (next.tableBytes() < 1
                || next.bodyBytes() < 0
                || next.bodyBytes() > entryBytesMax - next.tableBytes()) {
            throw new IOException("entry of impossible length: " + next + ", max=" + entryBytesMax);
        }
        return next;
    }

    private AppendEntriesRequestProto requestOf(LineProtocol.Header of, ByteBuffer bytes)
            throws IOException {
        if (Crc32c.of(bytes) != of.crc()) {
            throw new IOException("entry was damaged on its way: " + of);
        }
        // The table stays in memory until it is applied, and must not keep the body there.
        ByteBuffer table =
                ByteBuffer.allocate(of.tableBytes()).put(bytes.slice(0, of.tableBytes())).flip();
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(names)
                .setLeaderTerm(leaderTerm)
                .setPreviousLog(
                        TermIndexProto.newBuilder()
                                .setTerm(of.previousTerm())
                                .setIndex(of.index() - 1))
                .setLeaderCommit(of.commitIndex())
                .addEntries(
                        of.isFrame()
                                ? FrameEntries.of(
                                        of.term(),
                                        of.index(),
                                        table,
                                        bytes.slice(of.tableBytes(), of.bodyBytes()))
                                : LogEntryProto.parseFrom(table))
                .build();
    }

    /// Any thread.
    private static void answer(
            ChannelHandlerContext context, @Nullable AppendEntriesReplyProto reply) {
        if (reply == null || reply.getResult() != AppendEntriesReplyProto.AppendResult.SUCCESS) {
            LineConnection.abort(context.channel());
            return;
        }
        ByteBuf out = context.alloc().ioBuffer(LineProtocol.ANSWER_BYTES);
        out.writeLong(reply.getMatchIndex()).writeLong(reply.getFollowerCommit());
        var _ = context.writeAndFlush(out, context.voidPromise());
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LOG.info(
                "connection for Raft's entries lost: peer={}, error={}",
                context.channel().remoteAddress(),
                cause.toString());
        LineConnection.abort(context.channel());
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        unread.forEach(ByteBuf::release);
        unread.clear();
        ByteBuffer bytes = entry;
        entry = null;
        if (bytes != null) {
            group.memory().release(costOf(bytes.capacity()));
        }
    }
}
