// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.broker.config.RehearsalConfig;
import io.varve.manifest.metadata.LastRehearsal;
import io.varve.manifest.metadata.PastRehearsal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.MetadataProvenance;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A script stands for the rehearsal's process. It ends when the test writes its report.
class RehearsalRunsTest implements RehearsalRuns.History {
    @TempDir Path folder;
    private volatile MetadataImage image = MetadataImage.EMPTY;

    @Override
    public ConfigurationsImage rows() {
        return image.configs();
    }

    @Override
    public CompletableFuture<Boolean> add(PastRehearsal past) {
        store(past.added(rows()));
        return CompletableFuture.completedFuture(true);
    }

    private void store(List<ApiMessageAndVersion> records) {
        MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
        records.forEach(record -> delta.replay(record.message()));
        image = delta.apply(MetadataProvenance.EMPTY);
    }

    private RehearsalRuns runs(long totalBytes) throws IOException {
        Path jvm =
                Files.writeString(
                        folder.resolve("jvm"),
                        "#!/bin/sh\ncd '"
                                + folder
                                + "'; echo started >> starts; echo restoring >&2\nuntil [ -f report ]; do sleep 0.05; done; cat report\n");
        Files.setPosixFilePermissions(jvm, PosixFilePermissions.fromString("rwx------"));
        var config =
                new RehearsalConfig(
                        Optional.empty(), 1 << 28, Duration.ofMinutes(30), "mem:", Map.of());
        return new RehearsalRuns(
                config,
                new RehearsalProcess(
                        config,
                        Optional.of(_ -> List.of(jvm.toString())),
                        folder.resolve("tmp"),
                        new RehearsalProcess.Memory(totalBytes, 1 << 28)),
                this,
                2,
                InstantSource.system());
    }

    @Test
    void oneRunsAtATimeAndItsProblemsAreKept() throws Exception {
        try (RehearsalRuns runs = runs(1L << 32)) {
            assertThat(runs.startNow()).isEmpty();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> runs.state().running().step().equals("restoring"));
            assertThat(runs.startNow()).isEmpty();
            var scheduled = runs.startScheduled();

            String report =
                    "{'verdict': 'failed', 'checked': {'partitions': 3}, 'problemCount': 1, 'problems': [{'what': 'record', 'subject': 'orders-0', 'message': 'differs'}]}";
            Files.move(
                    Files.writeString(folder.resolve("new"), report.replace('\'', '"')),
                    folder.resolve("report"));
            await().atMost(Duration.ofMinutes(1)).until(() -> runs.state().running() == null);

            assertThat(scheduled.get().passed()).isFalse();
            assertThat(Files.readAllLines(folder.resolve("starts"))).hasSize(1);
            assertThat(runs.state().past())
                    .singleElement()
                    .satisfies(past -> {
                        assertThat(past.passed()).isFalse();
                        assertThat(past.partitions()).isEqualTo(3);
                        assertThat(past.why()).contains("record orders-0: differs");
                    });
        }
    }

    @Test
    void withoutMemoryARequestIsRefusedAndCountsAsNoFailure() throws Exception {
        try (RehearsalRuns runs = runs(1 << 29)) {
            assertThat(runs.startNow())
                    .hasValueSatisfying(why -> assertThat(why).contains("no memory"));
            assertThat(runs.state().past()).isEmpty();
        }
    }

    @Test
    void theLastRehearsalOfAnEarlierVersionIsShown() throws Exception {
        store(
                List.of(
                        LastRehearsal.NONE
                                .started(1)
                                .ended(2, true, OptionalLong.of(3), OptionalLong.empty())
                                .record()));

        try (RehearsalRuns runs = runs(1L << 32)) {
            assertThat(runs.state().past())
                    .singleElement()
                    .matches(past -> past.passed() && past.rpoMs() == 3);
        }
    }
}
