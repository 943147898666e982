// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.network;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.handler.timeout.IdleState;
import io.netty.handler.timeout.IdleStateEvent;
import io.varve.objectstore.Causes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One client's requests: parsed, handed over in order, answered in order.
///
/// A request is open until the last byte of its response left. While as many as allowed are open
/// the channel is not read; what one receive buffer held beyond them waits here. Nor is it read
/// while its client is told to wait. What a client sent before it left is still done, as in Kafka:
/// a producer with acks=0 closes its connection without waiting. Owner: the connection's event
/// loop.
final class Connection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    private static final int CAUSES_SHOWN_MAX = 3;

    /// A client reads why it is refused before its connection ends.
    private static final int REFUSAL_SEEN_MS = 500;

    private final ListenerSettings settings;
    private final Caller caller;
    private final RequestHandler handler;
    private final NetworkCounters counters;
    private final RequestMemory memory;
    private final FrameDecoder decoder;
    private final ColdLoops loops;

    private final Deque<ByteBuf> waiting = new ArrayDeque<>();
    private final Deque<Exchange> unanswered = new ArrayDeque<>();
    private int open;
    private long openBytes;
    private boolean admitting;
    private boolean flushAfterRead;
    private boolean closing;
    private boolean clientLeft;
    private boolean muted;
    private boolean moving;
    private boolean cold;

    Connection(
            ListenerSettings settings,
            Caller caller,
            RequestHandler handler,
            NetworkCounters counters,
            RequestMemory memory,
            FrameDecoder decoder,
            ColdLoops loops) {
        this.settings = settings;
        this.caller = caller;
        this.handler = handler;
        this.counters = counters;
        this.memory = memory;
        this.decoder = decoder;
        this.loops = loops;
    }

    /// A request and, once it is there, its response.
    private static final class Exchange {
        final RequestContext context;
        final int sizeBytes;
        final long arrivedNs = System.nanoTime();
        boolean done;
        @Nullable AbstractResponse response;

        Exchange(RequestContext context, int sizeBytes) {
            this.context = context;
            this.sizeBytes = sizeBytes;
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf frame = (ByteBuf) message;
        if (closing) {
            drop(frame);
            return;
        }
        waiting.add(frame);
        flushAfterRead = true;
        admit(context);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        flushAfterRead = false;
        context.flush();
        admit(context);
    }

    private boolean mayStart() {
        return !muted
                && !moving
                && (open == 0
                        || (open < settings.inFlightMax()
                                && openBytes < settings.inFlightBytesMax()));
    }

    private void admit(ChannelHandlerContext context) {
        if (admitting) {
            return;
        }
        admitting = true;
        try {
            while (!closing && mayStart()) {
                ByteBuf frame = waiting.poll();
                if (frame == null) {
                    break;
                }
                start(context, frame);
            }
        } finally {
            admitting = false;
        }
        boolean read = mayStart() && !decoder.isWaiting();
        if (!closing && !clientLeft && context.channel().config().isAutoRead() != read) {
            context.channel().config().setAutoRead(read);
        }
    }

    private void start(ChannelHandlerContext context, ByteBuf frame) {
        int sizeBytes = frame.readableBytes();
        RequestContext requestContext;
        AbstractRequest body;
        try {
            ByteBuffer bytes = frame.nioBuffer();
            RequestHeader header = RequestHeader.parse(bytes);
            requestContext = caller.contextOf(context.channel(), header);
            body = requestContext.parseRequest(bytes).request;
        } catch (RuntimeException | StackOverflowError malformed) {
            drop(frame);
            counters.malformedInput();
            counters.refusals()
                    .say(
                            "connection closed, malformed request: client={}, size={}, cause={}",
                            context.channel().remoteAddress(),
                            sizeBytes,
                            causes(malformed));
            close(context);
            return;
        }
        counters.request(requestContext.header.apiKey(), sizeBytes);
        caller.introduce(body);
        if (caller.sessionIsOver() && !caller.renews(body)) {
            drop(frame);
            LOG.debug("connection closed, session is over: request={}", requestContext.header);
            close(context);
            return;
        }
        Exchange exchange = new Exchange(requestContext, sizeBytes);
        unanswered.add(exchange);
        open++;
        openBytes += sizeBytes;
        Request request =
                new Request(
                        requestContext,
                        body,
                        frame,
                        sizeBytes,
                        context.channel()::isActive,
                        context.executor());
        hand(context, exchange, request);
    }

    private void hand(ChannelHandlerContext context, Exchange exchange, Request request) {
        CompletionStage<@Nullable AbstractResponse> answer;
        try {
            answer =
                    caller.renews(request.body())
                            ? renew(context, request)
                            : handler.handle(request);
        } catch (RuntimeException | Error failure) {
            request.release();
            finish(context, exchange, errorResponse(context, request, failure));
            return;
        }
        answer.whenComplete((response, failure) -> {
            AbstractResponse result = null;
            boolean unanswerable = true;
            try {
                result = failure == null ? response : errorResponse(context, request, failure);
                unanswerable = failure != null && result == null;
            } catch (RuntimeException | Error unknown) {
                LOG.error(
                        "request failed, and its API has no error response: request={}",
                        exchange.context.header,
                        unknown);
            }
            request.release();
            AbstractResponse sent = result;
            if (context.executor().inEventLoop()) {
                finish(context, exchange, sent);
            } else {
                context.executor().execute(() -> finish(context, exchange, sent));
            }
            if (unanswerable) {
                ChannelFuture _ = context.close();
            }
        });
    }

    /// A client that has logged in does so again, among its other requests.
    private CompletionStage<@Nullable AbstractResponse> renew(
            ChannelHandlerContext context, Request request) {
        return caller.logIn(request.body())
                .thenApply(answer -> {
                    if (answer.refused() != null) {
                        counters.refusedLogin();
                        counters.refusals()
                                .say(
                                        "session not renewed: client={}, why={}",
                                        context.channel().remoteAddress(),
                                        answer.refused());
                        Future<?> _ =
                                context.executor()
                                        .schedule(
                                                () -> close(context),
                                                REFUSAL_SEEN_MS,
                                                TimeUnit.MILLISECONDS);
                    }
                    return answer.response();
                });
    }

    private static @Nullable AbstractResponse errorResponse(
            ChannelHandlerContext context, Request request, Throwable failure) {
        Throwable cause = Causes.unwrapped(failure);
        if (!(cause instanceof ApiException)) {
            LOG.error(
                    "request failed: api={}, version={}, client={}",
                    request.context().header.apiKey(),
                    request.context().apiVersion(),
                    context.channel().remoteAddress(),
                    cause);
        }
        return request.body().getErrorResponse(cause);
    }

    private void finish(
            ChannelHandlerContext context, Exchange exchange, @Nullable AbstractResponse response) {
        exchange.done = true;
        exchange.response = response;
        if (closing || clientLeft) {
            drop(exchange);
            admit(context);
            return;
        }
        answer(context);
    }

    /// Writes the responses that are there, in order.
    private void answer(ChannelHandlerContext context) {
        boolean wrote = false;
        Exchange head = unanswered.peek();
        while (!closing && !moving && head != null && head.done) {
            if (mayMove() && NettyWritable.isFromBucket(head.response) != cold) {
                move(context);
            } else {
                unanswered.remove();
                wrote |= write(context, head);
                head = unanswered.peek();
            }
        }
        if (wrote && !flushAfterRead) {
            context.flush();
        }
        admit(context);
    }

    /// Whether nothing but the one answer is to be done on this event loop.
    private boolean mayMove() {
        return open == 1 && waiting.isEmpty() && !muted && decoder.isBetweenRequests();
    }

    private void move(ChannelHandlerContext context) {
        moving = true;
        context.channel().config().setAutoRead(false);
        loops.move(
                context.channel(),
                !cold,
                moved -> {
                    moving = false;
                    cold = !cold;
                    if (moved) {
                        answer(context);
                    } else {
                        leave(context);
                    }
                });
    }

    private boolean write(ChannelHandlerContext context, Exchange exchange) {
        counters.answered(exchange.context.header.apiKey(), System.nanoTime() - exchange.arrivedNs);
        AbstractResponse response = exchange.response;
        if (response == null) {
            sent(exchange);
            return false;
        }
        List<Object> pieces;
        try {
            pieces =
                    NettyWritable.encode(
                            exchange.context.header.toResponseHeader(),
                            response,
                            exchange.context.apiVersion(),
                            context.alloc());
        } catch (RuntimeException | Error failure) {
            LOG.error(
                    "connection closed, response cannot be written: request={}",
                    exchange.context.header,
                    failure);
            sent(exchange);
            close(context);
            return false;
        }
        exchange.response = null; // its records live as long as the connection needs them
        counters.sent(response, NettyWritable.sizeOf(pieces));
        if (response.throttleTimeMs() > 0) {
            mute(context, response.throttleTimeMs());
        }
        ChannelFutureListener check = written -> requireWritten(context, written);
        Iterator<Object> rest = pieces.iterator();
        while (rest.hasNext()) {
            Object piece = rest.next();
            ChannelFuture written = context.write(piece);
            written.addListener(check);
            if (!rest.hasNext()) {
                written.addListener(_ -> {
                    sent(exchange);
                    admit(context);
                });
            }
        }
        return true;
    }

    /// Behind a piece that is missing, the client would wait for ever, or read what is none.
    private void requireWritten(ChannelHandlerContext context, ChannelFuture written) {
        if (!written.isSuccess() && !closing && context.channel().isActive()) {
            LOG.warn(
                    "connection closed, response could not be written: client={}, cause={}",
                    context.channel().remoteAddress(),
                    String.valueOf(written.cause()));
            close(context);
        }
    }

    /// A response that tells its client to wait is sent at once, and the client is not read for
    /// that long (KIP-219): one that does not wait gains nothing.
    private void mute(ChannelHandlerContext context, int forMs) {
        if (!muted) {
            muted = true;
            Future<?> _ =
                    context.executor()
                            .schedule(
                                    () -> {
                                        muted = false;
                                        admit(context);
                                    },
                                    forMs,
                                    TimeUnit.MILLISECONDS);
        }
    }

    private void sent(Exchange exchange) {
        open--;
        openBytes -= exchange.sizeBytes;
        memory.give(exchange.sizeBytes);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof IdleStateEvent idle)) {
            context.fireUserEventTriggered(event);
            return;
        }
        ChannelOutboundBuffer output = context.channel().unsafe().outboundBuffer();
        boolean outputWaits = output != null && output.totalPendingWriteBytes() > 0;
        if (idle.state() == IdleState.WRITER_IDLE && outputWaits) {
            LOG.info(
                    "connection closed, client takes no response: client={}, stalled={}",
                    context.channel().remoteAddress(),
                    settings.idleTimeout());
            close(context);
        } else if (idle.state() == IdleState.ALL_IDLE && open == 0 && !outputWaits) {
            LOG.debug("connection closed, idle: client={}", context.channel().remoteAddress());
            close(context);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        leave(context);
        context.fireChannelInactive();
    }

    private void leave(ChannelHandlerContext context) {
        if (!closing) {
            clientLeft = true;
            unanswered.stream().filter(exchange -> exchange.done).forEach(this::drop);
            unanswered.clear();
            admit(context);
        }
    }

    private void drop(ByteBuf frame) {
        memory.give(frame.readableBytes());
        frame.release();
    }

    /// Nobody hears the answer.
    private void drop(Exchange exchange) {
        if (exchange.response != null) {
            NettyWritable.releaseRecords(exchange.response);
        }
        sent(exchange);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        if (failure instanceof IOException) {
            LOG.info(
                    "connection lost: client={}, cause={}",
                    context.channel().remoteAddress(),
                    failure.getMessage());
            ChannelFuture _ = context.close();
        } else {
            LOG.error(
                    "connection closed after a failure: client={}",
                    context.channel().remoteAddress(),
                    failure);
            close(context);
        }
    }

    private void close(ChannelHandlerContext context) {
        dropAll();
        ChannelFuture _ = context.close();
    }

    private void dropAll() {
        closing = true;
        waiting.forEach(this::drop);
        waiting.clear();
        unanswered.stream().filter(exchange -> exchange.done).forEach(this::drop);
        unanswered.clear();
    }

    private static String causes(Throwable failure) {
        StringBuilder causes = new StringBuilder(String.valueOf(failure.getMessage()));
        Throwable cause = failure.getCause();
        for (int depth = 0;
                cause != null && depth < CAUSES_SHOWN_MAX;
                depth++, cause = cause.getCause()) {
            causes.append(": ").append(cause.getMessage());
        }
        return causes.toString();
    }
}
