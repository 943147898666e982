// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// In a process of its own, because it stops all virtual threads.
class SpareCarriersTest {
    @Test
    @Tag("long")
    @Tag("every-run")
    void virtualThreadsThatWaitForAClassOnAllCarriersGoOnAndTheSparesAreTakenBack(
            @TempDir Path folder) throws Exception {
        Path output = folder.resolve("output");
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Djdk.virtualThreadScheduler.parallelism=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                Stuck.class.getName())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertThat(process.waitFor(Duration.ofMinutes(2))).as("ended").isTrue();
            assertThat(output).content().endsWith("went on" + System.lineSeparator());
        } finally {
            process.destroyForcibly();
        }
    }

    /// Three virtual threads need a class whose initializer waits for a fourth.
    static final class Stuck {
        private static final CompletableFuture<String> ANSWER = new CompletableFuture<>();

        private Stuck() {}

        private static final class Waiting {
            static final String VALUE = ANSWER.join();
        }

        public static void main(String[] arguments) throws InterruptedException {
            SpareCarriers.watch();
            VirtualThreadSchedulerMXBean scheduler =
                    ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
            List<Thread> threads = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                threads.add(Thread.startVirtualThread(() -> assertThat(Waiting.VALUE).isNotNull()));
            }
            threads.add(Thread.startVirtualThread(() -> ANSWER.complete("went on")));
            for (Thread thread : threads) {
                thread.join();
            }
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> scheduler.getParallelism() == 1);
            System.out.println(Waiting.VALUE);
        }
    }
}
