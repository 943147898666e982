// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.net.UnknownHostException;
import org.apache.ratis.thirdparty.io.grpc.CallOptions;
import org.apache.ratis.thirdparty.io.grpc.ClientCall;
import org.apache.ratis.thirdparty.io.grpc.ConnectivityState;
import org.apache.ratis.thirdparty.io.grpc.ManagedChannel;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor;
import org.apache.ratis.thirdparty.io.grpc.Status;

/// A gRPC channel to another broker that is asked for a sign of life at every second look.
///
/// The question is a method that no broker has. gRPC itself answers it, in every version of Varve
/// and whatever the broker is waiting for. Owner: the thread that looks.
final class WatchedChannel {
    private static final MethodDescriptor<byte[], byte[]> PROBE =
            PeerCalls.method("no-such-method");

    private final ManagedChannel channel;
    private final Silence silence = new Silence();
    private volatile boolean asking;
    private volatile boolean nameUnknown;

    WatchedChannel(ManagedChannel channel) {
        this.channel = channel;
    }

    ManagedChannel channel() {
        return channel;
    }

    /// Whether it has a connection or wants one.
    boolean inUse() {
        ConnectivityState state = channel.getState(false);
        return state != ConnectivityState.IDLE && state != ConnectivityState.SHUTDOWN;
    }

    boolean connected() {
        return channel.getState(false) == ConnectivityState.READY;
    }

    /// Whether the last question failed because the name has no address.
    boolean nameUnknown() {
        return nameUnknown;
    }

    /// @return looks in a row without an answer, also while it tries to connect; 0 when not in use
    int look() {
        if (!inUse()) {
            silence.heard();
        } else if (!asking) {
            int looks = silence.look();
            if (looks > 0) {
                ask();
            }
            return looks;
        }
        return silence.look();
    }

    private void ask() {
        asking = true;
        ClientCall<byte[], byte[]> call = channel.newCall(PROBE, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
                            silence.heard();
                        }
                        nameUnknown = status.getCause() instanceof UnknownHostException;
                        asking = false;
                    }
                },
                new Metadata());
        call.halfClose();
    }
}
