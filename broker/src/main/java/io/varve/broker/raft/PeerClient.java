// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.broker.network.RefusalLog;
import io.varve.objectstore.Causes;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyChannelBuilder;
import org.apache.ratis.thirdparty.io.grpc.stub.ClientCalls;
import org.apache.ratis.thirdparty.io.grpc.stub.StreamObserver;
import org.jspecify.annotations.Nullable;

/// Asks other brokers, at their Raft listeners. One connection to each, kept until it is silent:
/// then its calls fail, and the next call looks the name up again. Thread-safe; nothing blocks.
public final class PeerClient implements AutoCloseable {
    /// Brokers that are asked at a time; beyond it connections are made anew.
    private static final int CHANNELS_MAX = 64;

    private final @Nullable PeerTls tls;
    private final RefusalLog refusals = new RefusalLog(System::nanoTime);
    private final ReentrantLock lock = new ReentrantLock();

    private final Map<String, WatchedChannel> channels = new HashMap<>(); // under lock
    private @Nullable ScheduledExecutorService watch; // under lock; from the first call on
    private boolean closed; // under lock

    /// @param tls null for plaintext
    public PeerClient(@Nullable PeerTls tls) {
        this.tls = PeerTls.outgoing(tls);
    }

    /// @param address `HOST:PORT`
    /// @return fails with an IOException that names the address when there is no answer in time, or
    ///   an error is the answer; what was asked for may have happened all the same
    public CompletableFuture<byte[]> ask(
            String address, String method, byte[] request, Duration limit) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        try {
            ManagedChannel channel = channel(address);
            if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
                channel.resetConnectBackoff(); // gRPC alone would wait up to two minutes
            }
            ClientCalls.asyncUnaryCall(
                    channel.newCall(
                            PeerCalls.method(method),
                            CallOptions.DEFAULT
                                    .withDeadlineAfter(limit.toMillis(), TimeUnit.MILLISECONDS)
                                    .withMaxInboundMessageSize(PeerCalls.ANSWER_BYTES_MAX)),
                    request,
                    new StreamObserver<>() {
                        @Override
                        public void onNext(byte[] value) {
                            answer.complete(value);
                        }

                        @Override
                        public void onError(Throwable error) {
                            answer.completeExceptionally(failed(address, method, error));
                        }

                        @Override
                        public void onCompleted() {
                            answer.completeExceptionally(
                                    failed(address, method, new IOException("empty answer")));
                        }
                    });
        } catch (RuntimeException | IOException e) {
            answer.completeExceptionally(failed(address, method, e));
        }
        return answer;
    }

    private IOException failed(String address, String method, Throwable error) {
        Optional<String> mismatch = TlsMismatch.of(error);
        if (mismatch.isPresent()) {
            String text =
                    "cannot talk to another broker: address=" + address + ", " + mismatch.get();
            refusals.say("{}", text);
            return new IOException(text, error);
        }
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLException) {
                refusals.say(
                        "no TLS with another broker: address={}, why={}",
                        address,
                        Causes.of(cause));
                break;
            }
        }
        return new IOException(
                "broker does not answer: address="
                        + address
                        + ", asked="
                        + method
                        + ", error="
                        + error.getMessage(),
                error);
    }

    private ManagedChannel channel(String address) throws IOException {
        lock.lock();
        try {
            if (closed) {
                throw new IOException("this broker stops");
            }
            if (channels.size() >= CHANNELS_MAX && !channels.containsKey(address)) {
                shutAll();
            }
            if (watch == null) {
                watch = Silence.watch("peers-watch", this::dropSilent);
            }
            return channels.computeIfAbsent(address, _ -> new WatchedChannel(connect(address)))
                    .channel();
        } finally {
            lock.unlock();
        }
    }

    private void dropSilent() {
        Map<String, WatchedChannel> open;
        lock.lock();
        try {
            open = Map.copyOf(channels);
        } finally {
            lock.unlock();
        }
        open.forEach((address, watched) -> {
            if (watched.look() >= Silence.LOOKS_MAX) {
                lock.lock();
                try {
                    channels.remove(address, watched);
                } finally {
                    lock.unlock();
                }
                watched.channel().shutdownNow();
            }
        });
    }

    private ManagedChannel connect(String address) {
        // No proxy, as for Ratis's own channels.
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(address).proxyDetector(_ -> null);
        PeerTls wanted = tls;
        return (wanted == null ? builder.usePlaintext() : builder.sslContext(wanted.client()))
                .build();
    }

    /// Under the lock.
    private void shutAll() {
        channels.values().forEach(watched -> watched.channel().shutdownNow());
        channels.clear();
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            if (watch != null) {
                watch.shutdownNow();
            }
            shutAll();
        } finally {
            lock.unlock();
        }
    }

    /// Whether a question failed because the other broker runs a version that does not know it.
    public static boolean isUnknownMethod(Throwable failure) {
        return Status.fromThrowable(failure).getCode() == Status.Code.UNIMPLEMENTED;
    }
}
