// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.manifest.batch.Batches;
import io.varve.manifest.codec.Crc32c;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.SingleThreadEventLoop;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends a leader's entries to one follower over a line ([LineProtocol]), for as long as all goes
/// well. Everything else is left to the follower's appender and gRPC: heartbeats, finding where the
/// logs part, checkpoints, newer terms, and older brokers. See decision 0066.
///
/// ```
/// CLOSED --entries flow--> CONNECTING --greeted--> READY --gRPC has nothing unanswered--> SENDING
///    ^------------------- closed, refused, silent, or an entry is not here any more ---------+
/// ```
///
/// Thread-safe. Entries are sent and answers read on the group's log thread; nothing here waits.
final class LeaderLine {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderLine.class);

    /// In the shortest time-outs of an election, which are a second in the product: how long a line
    /// waits for an answer, and the longest pause between two connections.
    private static final int PATIENCE_TIMEOUTS = 2;

    private static final int PAUSE_MAX_TIMEOUTS = 60;

    private static final int UNANSWERED_MAX = 1_024;

    /// A smaller body is copied behind its table, so that one buffer is written.
    private static final int COPIED_BYTES_MAX = 64 << 10;

    private enum State {
        CLOSED,
        CONNECTING,
        READY,
        SENDING,
        /// Until the connection is closed.
        CLOSING,
        STOPPED
    }

    private record Sent(long index, int bytes, Timestamp at) {}

    private final FollowerAppender appender;
    private final FollowerInfo follower;
    private final GroupLog log;
    private final SingleThreadEventLoop loop;
    private final Lines lines;
    private final LineProtocol.Greeting greeting;

    /// Without an answer for so long, entries go through gRPC again.
    private final long patienceNs;

    /// Between two connections; it doubles while they do not last.
    private final long pauseMinNs;

    private final long pauseMaxNs;
    private final AtomicBoolean sendAsked = new AtomicBoolean();
    private final Runnable sending = this::send;

    // Changed under this object's monitor.
    private volatile State state = State.CLOSED;
    private volatile boolean anyUnanswered;
    private final Deque<Sent> unanswered = new ArrayDeque<>();
    private long unansweredBytes;
    private @Nullable Channel channel;
    private final ReadAhead readAhead;
    private long next;
    private long heardNs;
    private long connectedNs;
    private long pauseNs;
    private int attempts;

    LeaderLine(FollowerAppender appender, SingleThreadEventLoop loop, Lines lines) {
        RaftServer.Division group = appender.getServer();
        this.appender = appender;
        this.follower = appender.getFollower();
        this.log = (GroupLog) group.getRaftLog();
        this.loop = loop;
        this.lines = lines;
        this.readAhead = new ReadAhead(log, this::sendSoon);
        long timeoutNs = TimeUnit.MILLISECONDS.toNanos(group.properties().minRpcTimeoutMs());
        this.patienceNs = PATIENCE_TIMEOUTS * timeoutNs;
        this.pauseMinNs = timeoutNs / 2;
        this.pauseMaxNs = PAUSE_MAX_TIMEOUTS * timeoutNs;
        this.connectedNs = System.nanoTime() - pauseMaxNs;
        this.pauseNs = pauseMinNs;
        this.greeting =
                new LineProtocol.Greeting(
                        group.getMemberId().getGroupId().getUuid(),
                        appender.term(),
                        group.getId().toString(),
                        follower.getId().toString());
    }

    /// Whether gRPC must send no entries.
    boolean isSending() {
        return state == State.SENDING;
    }

    /// Whether the line waits for gRPC's entries to be answered.
    boolean isReady() {
        return state == State.READY;
    }

    boolean hasUnanswered() {
        return anyUnanswered;
    }

    /// For a follower that answers and has entries to get.
    synchronized void connectIfDue() {
        long sinceNs = System.nanoTime() - connectedNs;
        if (state != State.CLOSED || sinceNs < pauseNs) {
            return;
        }
        pauseNs =
                sinceNs > 2 * pauseMaxNs || attempts == 0
                        ? pauseMinNs
                        : Math.min(2 * pauseNs, pauseMaxNs);
        connectedNs += sinceNs;
        state = State.CONNECTING;
        int attempt = attempts++;
        LineConnection connection =
                new LineConnection(
                        Peers.parse(follower.getPeer().getAddress()),
                        lines.outgoingTls(),
                        greeting,
                        this);
        Thread.ofPlatform()
                .daemon()
                .name("raft-line-connect")
                .start(() -> connection.open(loop, attempt));
    }

    void accepted(Channel opened) {
        synchronized (this) {
            if (state != State.CONNECTING) {
                LineConnection.abort(opened);
                return;
            }
            channel = opened;
            state = State.READY;
        }
        appender.wake();
    }

    /// The follower is of an older version. It may be replaced, so it is asked again.
    synchronized void refused() {
        pauseNs = pauseMaxNs;
    }

    /// For the appender, when the follower has answered all that it was sent.
    synchronized void takeOver() {
        if (state == State.READY
                && follower.getMatchIndex() >= 0
                && follower.getNextIndex() == follower.getMatchIndex() + 1) {
            next = follower.getNextIndex();
            state = State.SENDING;

            sendSoon();
        }
    }

    /// For the appender, at least with each heartbeat.
    synchronized void endIfSilent() {
        if (anyUnanswered && System.nanoTime() - heardNs > patienceNs) {
            end("no answer");
        }
    }

    synchronized void failed(Throwable cause) {
        end(cause.toString());
    }

    synchronized void closed() {
        end("closed");
        if (state != State.STOPPED) {
            state = State.CLOSED;
        }
    }

    synchronized void stop() {
        State before = state;
        state = State.STOPPED;
        if (before != State.STOPPED) {
            forget();
        }
    }

    private void end(String why) {
        if (state == State.SENDING) {
            LOG.info("entries go over gRPC again: follower={}, why={}", follower.getName(), why);
            follower.setNextIndex(follower.getMatchIndex() + 1);
        }
        if (state == State.SENDING || state == State.READY) {
            state = State.CLOSING;
            forget();
            appender.wake();
        }
    }

    private void forget() {
        unanswered.clear();
        unansweredBytes = 0;
        anyUnanswered = false;
        readAhead.forget();
        Channel open = channel;
        channel = null;
        if (open != null) {
            LineConnection.abort(open);
        }
    }

    /// The log has a new entry, and is about to wake its thread to write it.
    void sendBeforeDisk() {
        if (sendAsked.compareAndSet(false, true)) {
            loop.lazyExecute(sending);
        }
    }

    void sendSoon() {
        if (sendAsked.compareAndSet(false, true) && !loop.isShuttingDown()) {
            loop.execute(sending);
        }
    }

    private synchronized void send() {
        sendAsked.set(false);
        Channel open = channel;
        long first = next;
        while (state == State.SENDING && open != null && hasRoom(open) && sendNext(open)) {
            next++;
        }
        if (open != null && next > first) {
            open.flush();
        }
    }

    private boolean hasRoom(Channel open) {
        return open.isWritable()
                && unanswered.size() < UNANSWERED_MAX
                && unansweredBytes <= UnansweredBytes.BYTES_MAX;
    }

    private boolean sendNext(Channel open) {
        LogOutline now = log.outline();
        if (next >= now.end()) {
            return false;
        }
        if (!now.has(next - 1)) {
            end("the log begins later");
            return false;
        }
        LogEntryProto entry = entry(now);
        long commitIndex = Math.min(next, log.getLastCommittedIndex());
        // Asked last: the log of a leader that is none any more may have other entries.
        if (entry == null
                || appender.getServer().getInfo().getCurrentTerm() != greeting.term()
                || !appender.isRunning()) {
            return false;
        }
        heardNs = anyUnanswered ? heardNs : System.nanoTime();
        anyUnanswered = true;
        Timestamp at = Timestamp.currentTime();
        int bytes = write(open, entry, now.termAt(next - 1), commitIndex);
        unanswered.add(new Sent(next, bytes, at));
        unansweredBytes += bytes;
        follower.updateNextIndex(next + 1);
        lines.countSent();
        return true;
    }

    /// @return null while it is read from the disk
    private @Nullable LogEntryProto entry(LogOutline now) {
        try {
            return readAhead.entry(now, next);
        } catch (CompletionException e) {
            end(String.valueOf(e.getCause()));
            return null;
        }
    }

    private static int write(
            Channel open, LogEntryProto entry, long previousTerm, long commitIndex) {
        boolean isFrame = entry.hasStateMachineLogEntry();
        ByteBuffer table =
                isFrame ? FrameEntries.table(entry) : ByteBuffer.wrap(entry.toByteArray());
        ByteBuffer body = FrameEntries.body(entry);
        LineProtocol.Header header =
                new LineProtocol.Header(
                        entry.getIndex(),
                        entry.getTerm(),
                        previousTerm,
                        commitIndex,
                        isFrame,
                        table.remaining(),
                        body.remaining(),
                        Crc32c.joined(
                                Crc32c.of(table), Batches.crcOfVerified(body), body.remaining()));
        int copied = body.remaining() <= COPIED_BYTES_MAX ? body.remaining() : 0;
        ByteBuf front =
                open.alloc().ioBuffer(LineProtocol.Header.BYTES + table.remaining() + copied);
        header.encode(front).writeBytes(table);
        if (copied > 0) {
            front.writeBytes(body);
        }
        var _ = open.write(front, open.voidPromise());
        if (body.hasRemaining()) {
            var _ = open.write(Unpooled.wrappedBuffer(body), open.voidPromise());
        }
        return header.tableBytes() + header.bodyBytes();
    }

    /// The follower has flushed the entries up to this index.
    void answered(long index, long commitIndex) {
        Sent last = null;
        synchronized (this) {
            while (!unanswered.isEmpty() && unanswered.getFirst().index() <= index) {
                last = unanswered.removeFirst();
                unansweredBytes -= last.bytes();
            }
            if (last == null) {
                return;
            }
            heardNs = System.nanoTime();
            follower.updateMatchIndex(last.index());
            anyUnanswered = !unanswered.isEmpty();
            if (next < log.getNextIndex()) {
                sendSoon();
            }
        }
        appender.answeredOnLine(last.index(), last.at(), commitIndex);
    }
}
