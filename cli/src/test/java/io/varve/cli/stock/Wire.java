// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.stock;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;

/// A plain connection to one broker, for single requests. Owner: one thread.
public final class Wire implements AutoCloseable {
    private static final int ANSWER_LIMIT_MS = 30_000;

    private final Socket socket;
    private int correlationId;

    public Wire(String host, int port) throws IOException {
        socket = new Socket(host, port);
        socket.setSoTimeout(ANSWER_LIMIT_MS);
        socket.setTcpNoDelay(true);
    }

    public AbstractResponse ask(AbstractRequest request) throws IOException {
        RequestHeader header =
                new RequestHeader(request.apiKey(), request.version(), "test", ++correlationId);
        ByteBuffer body = request.serializeWithHeader(header);
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(Integer.BYTES + body.remaining())
                                .putInt(body.remaining())
                                .put(body)
                                .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] answer = new byte[in.readInt()];
        in.readFully(answer);
        return AbstractResponse.parseResponse(ByteBuffer.wrap(answer), header);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
