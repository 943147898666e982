// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// A way to a port of the loopback whose connections can go silent: from then on they swallow all
/// bytes. New connections work. Thread-safe.
final class SilentRelay implements AutoCloseable {
    /// The listener does not know the first word of a line, as that of an older broker.
    volatile boolean hidesLines;

    final int target;

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    final List<Connection> connections = new CopyOnWriteArrayList<>();

    final class Connection {
        private final Socket near;
        private final Socket far;
        volatile boolean silent;
        volatile boolean isLine;

        /// The next bytes of the caller arrive with a wrong bit.
        volatile boolean damagesNext;

        volatile boolean closedByCaller;
        volatile boolean closedByListener;
        final AtomicLong answeredBytes = new AtomicLong();

        Connection(Socket near, Socket far) {
            this.near = near;
            this.far = far;
        }

        private void pass(Socket from, Socket to) {
            byte[] bytes = new byte[64 << 10];
            boolean first = true;
            try {
                for (int count; (count = from.getInputStream().read(bytes)) > 0; first = false) {
                    if (from.equals(far)) {
                        answeredBytes.addAndGet(count);
                    } else if (first) {
                        isLine = bytes[0] == LineProtocol.hello()[0];
                        bytes[1] ^= (byte) (isLine && hidesLines ? 1 : 0);
                    } else if (damagesNext) {
                        damagesNext = false;
                        bytes[count - 1] ^= 1;
                    }
                    if (!silent) {
                        to.getOutputStream().write(bytes, 0, count);
                    }
                }
            } catch (IOException _) {
                // A reset is an end too.
            }
            if (from.equals(near)) {
                closedByCaller = true;
            } else {
                closedByListener = true;
            }
            if (!silent) {
                close(to);
            }
        }
    }

    SilentRelay(int target) throws IOException {
        this.target = target;
        Thread.ofVirtual().start(() -> accept(target));
    }

    int port() {
        return listener.getLocalPort();
    }

    private void accept(int target) {
        while (!listener.isClosed()) {
            try {
                Socket near = listener.accept();
                Socket far = new Socket(InetAddress.getLoopbackAddress(), target);
                near.setTcpNoDelay(true);
                far.setTcpNoDelay(true);
                Connection connection = new Connection(near, far);
                connections.add(connection);
                Thread.ofVirtual().start(() -> connection.pass(near, far));
                Thread.ofVirtual().start(() -> connection.pass(far, near));
            } catch (IOException _) {
                // Closed, or the target is: the loop's condition says which.
            }
        }
    }

    private static void close(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception _) {
            // It is gone either way.
        }
    }

    @Override
    public void close() {
        close(listener);
        for (Connection connection : connections) {
            close(connection.near);
            close(connection.far);
        }
    }
}
