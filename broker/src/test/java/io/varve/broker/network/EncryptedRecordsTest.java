// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.broker.security.TestCertificates;
import java.io.DataInputStream;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EncryptedRecordsTest {
    @TempDir private Path directory;

    /// More of them than the memory for what clients have not taken: most are read again.
    @Test
    void recordsFromTheBucketArriveOverTls() throws Exception {
        byte[] records = new byte[6 << 20];
        new Random(5).nextBytes(records);
        List<ByteBuffer> parts =
                List.of(
                        ByteBuffer.wrap(records, 0, 3 << 20).slice(),
                        ByteBuffer.wrap(records, 3 << 20, 3 << 20).slice());
        OutgoingRecords outgoing =
                OutgoingRecords.fromBucket(
                        parts.stream()
                                .map(part ->
                                        new OutgoingRecords.BufferPart(
                                                List.of(copy(part)),
                                                () -> CompletableFuture.supplyAsync(() -> part)))
                                .toList(),
                        new UnsentMemory(1));
        TestCertificates certificates = new TestCertificates(directory);

        try (KafkaListener listener =
                        KafkaListener.open(
                                SecuredListeners.settings("SSL", certificates),
                                _ ->
                                        CompletableFuture.completedFuture(
                                                BufferedRecordsTest.answer(outgoing)),
                                new NetworkCounters(),
                                new ConnectionQuota(10, 10),
                                new RequestMemory(1 << 20));
                SSLSocket client = connect(listener, certificates)) {
            ByteBuffer request = WireRequests.fetch((short) 12);
            ByteBuffer framed = ByteBuffer.allocate(Integer.BYTES + request.remaining());
            client.getOutputStream().write(framed.putInt(request.remaining()).put(request).array());
            DataInputStream in = new DataInputStream(client.getInputStream());
            byte[] got = new byte[in.readInt()];
            in.readFully(got);

            // Behind the records are the tags of partition, topic and answer.
            int end = got.length - 3;
            assertThat(ByteBuffer.wrap(got, end - records.length, records.length))
                    .isEqualTo(ByteBuffer.wrap(records));
        }
    }

    /// Python's asyncio closes so, and waits 30 s for the answer.
    @Test
    void aClientThatEndsItsTlsAndKeepsItsSocketIsAnswered() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        try (KafkaListener listener =
                        KafkaListener.open(
                                SecuredListeners.settings("SSL", certificates),
                                _ -> new CompletableFuture<>(),
                                new NetworkCounters(),
                                new ConnectionQuota(10, 10),
                                new RequestMemory(1 << 20));
                Socket plain =
                        new Socket(
                                listener.localAddress().getAddress(),
                                listener.localAddress().getPort());
                SSLSocket client =
                        (SSLSocket)
                                sockets(certificates)
                                        .createSocket(plain, "localhost", plain.getPort(), false)) {
            client.setSoTimeout(20_000);
            client.startHandshake();

            client.shutdownOutput();

            assertThat(client.getInputStream().read()).isEqualTo(-1);
        }
    }

    private static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    private static SSLSocket connect(KafkaListener listener, TestCertificates certificates)
            throws Exception {
        return (SSLSocket)
                sockets(certificates)
                        .createSocket(
                                listener.localAddress().getAddress(),
                                listener.localAddress().getPort());
    }

    private static SSLSocketFactory sockets(TestCertificates certificates) throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(certificates.trust("trust.p12", "PKCS12"))) {
            trusted.load(in, TestCertificates.PASSWORD.toCharArray());
        }
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        return tls.getSocketFactory();
    }
}
