// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.cli.durability.Program;
import io.varve.cli.durability.SeededRecords;
import io.varve.cli.faults.net.Links;
import io.varve.cli.faults.net.Peers;
import io.varve.cli.faults.net.TcpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Who records what passes between clients and brokers and between brokers, and reads the whole
/// bucket, finds no record of a secure demo. The same search finds those of a plain one: records
/// are not compressed.
@Tag("long")
class CleartextIT {
    private static final int RECORDS = 300;

    @TempDir Path folder;

    /// Files of each place in which a key or a value begins.
    private record Found(long betweenClientsAndBrokers, long betweenBrokers, long inTheBucket) {}

    @Test
    void noRecordOfASecureDemoIsReadable() throws Exception {
        assertThat(search(true)).isEqualTo(new Found(0, 0, 0));
    }

    @Test
    void theRecordsOfAPlainDemoAreFoundEverywhere() throws Exception {
        Found found = search(false);

        assertThat(found.betweenClientsAndBrokers()).isPositive();
        assertThat(found.betweenBrokers()).isPositive();
        assertThat(found.inTheBucket()).isPositive();
    }

    private Found search(boolean secure) throws Exception {
        Path clients = Files.createDirectory(folder.resolve("clients"));
        Path brokers = Files.createDirectory(folder.resolve("brokers"));
        Path bucket = Files.createDirectory(folder.resolve("bucket"));
        List<TcpProxy> proxies = new ArrayList<>();
        long seed = SeededRecords.drawSeed();
        try (Demo demo =
                new Demo(
                        new DemoCluster(
                                folder,
                                bucket.toUri().toString(),
                                secure,
                                recorded(clients, proxies),
                                recorded(brokers, proxies)),
                        seed)) {
            write(demo);
            if (secure) {
                loseAndRestore(demo);
            }
        } finally {
            proxies.forEach(TcpProxy::close);
        }
        assertThat(bytes(clients)).as("seed=%d", seed).isGreaterThan(RECORDS);
        assertThat(bytes(brokers)).as("seed=%d", seed).isGreaterThan(RECORDS);
        return new Found(readable(clients), readable(brokers), readable(bucket));
    }

    /// Every connection to a port goes through a forwarder that records its bytes.
    private static DemoCluster.Way recorded(Path records, List<TcpProxy> proxies) {
        Links links = new Links();
        links.record(records);
        Peers anybody = new Peers();
        anybody.otherwise("anybody");
        return port -> {
            TcpProxy proxy =
                    TcpProxy.start(
                            links,
                            anybody,
                            Program.freePort(),
                            "broker",
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            proxies.add(proxy);
            return proxy.port();
        };
    }

    private static void write(Demo demo) throws Exception {
        if (demo.safeguards().isPresent()) {
            demo.safeguards().get().prepare();
        }
        demo.startBrokers();
        if (demo.safeguards().isPresent()) {
            demo.safeguards().get().grant();
        }
        demo.createTopics();
        demo.writeSteadily(RECORDS);
        demo.flush();
    }

    private static void loseAndRestore(Demo demo) throws Exception {
        demo.killAndRemove();
        demo.recover();
        demo.startBrokers();
        demo.compareAtEnd();
    }

    private static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.filter(Files::isRegularFile).toList();
        }
    }

    private static long bytes(Path folder) throws IOException {
        long bytes = 0;
        for (Path file : files(folder)) {
            bytes += Files.size(file);
        }
        return bytes;
    }

    private static long readable(Path folder) throws IOException {
        long found = 0;
        for (Path file : files(folder)) {
            String text = Files.readString(file, StandardCharsets.ISO_8859_1);
            if (text.contains(Writer.KEY_START) || text.contains(Writer.VALUE_START)) {
                found++;
            }
        }
        return found;
    }
}
