// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.broker.cluster.SteadyClock;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.snapshot.Moment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A machine's clock is ten minutes wrong for a moment. Afterwards times name the right cuts, and
/// LogAppendTime is right.
final class WrongClockTest {
    private static final long ERROR_MS = 600_000;

    @TempDir Path directory;

    private final AtomicLong errorMs = new AtomicLong();
    private final ObjectStore bucket = new MemoryObjectStore(InstantSource.system());

    @ParameterizedTest
    @CsvSource({"1, false", "-1, false", "1, true", "-1, true"})
    @Tag("long")
    @Tag("every-run")
    void aWrongTimeDoesNotStick(int sign, boolean fromTheStart) throws Exception {
        if (fromTheStart) {
            try (RunningBroker founder = RunningBroker.start(directory, Map.of(), bucket)) {
                var _ = cut(founder);
            }
            errorMs.set(sign * ERROR_MS);
        }
        try (RunningBroker running =
                        RunningBroker.start(
                                directory,
                                Map.of(),
                                bucket,
                                () -> Instant.now().plusMillis(errorMs.get()));
                var producer =
                        new KafkaProducer<>(
                                running.client(), new StringSerializer(), new StringSerializer())) {
            SteadyClock clock = running.broker.parts().basics().clock;
            running.createTopic("t", Map.of("message.timestamp.type", "LogAppendTime"));
            errorMs.set(sign * ERROR_MS);
            await().until(() -> fromTheStart || clock.recentJump().isPresent());
            producer.send(new ProducerRecord<>("t", "during")).get();
            Instant during = cut(running);

            errorMs.set(0);
            await().until(() -> Math.abs(clock.millis() - System.currentTimeMillis()) < 2_000);
            long stampedMs = producer.send(new ProducerRecord<>("t", "after")).get().timestamp();
            Instant after = cut(running);

            assertThat(stampedMs).isBetween(during.toEpochMilli() - 2_000, after.toEpochMilli());
            assertThat(endAt(during)).isEqualTo(1);
            assertThat(endAt(after)).isEqualTo(2);
            assertThat(running.broker.parts().control().ticks.restorableUntil().orElseThrow())
                    .isBefore(after.plusSeconds(60));
            await().until(() -> clock.recentJump().isPresent());
        }
    }

    /// A time after a tick that has all so far.
    private static Instant cut(RunningBroker running) throws InterruptedException {
        assertThat(running.broker.parts().control().ticks.takeNow(Duration.ofMinutes(1))).isEmpty();
        Instant time = Instant.now().plusMillis(5);
        await().pollInterval(Duration.ofMillis(2))
                .until(() -> Instant.now().isAfter(time.plusMillis(5)));
        return time;
    }

    private long endAt(Instant time) throws Exception {
        return RecoveryPlanner.plan(bucket, new Moment.At(time), 0)
                .partition("t", 0)
                .orElseThrow()
                .endOffset();
    }
}
