// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.ConfigSources;
import io.varve.broker.config.InvalidConfigException;
import io.varve.broker.config.RehearsalConfig;
import io.varve.broker.feature.rehearsal.RehearsalSchedule.Outcome;
import io.varve.broker.metadata.RehearsalRow;
import io.varve.manifest.metadata.LastRehearsal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The schedules of two brokers over one row, with a clock that is turned by hand, and the process
/// that they start, with a script in the place of the program.
final class RehearsalScheduleTest {
    private static final long MIB = 1 << 20;
    private static final Outcome PASSED =
            new Outcome(true, OptionalLong.of(1), OptionalLong.of(2), "{}");

    @TempDir Path folder;

    private Instant now = Instant.parse("2026-03-01T02:59:00Z");
    private LastRehearsal row = LastRehearsal.NONE;
    private int controller = 1;
    private final List<CompletableFuture<Outcome>> started = new ArrayList<>();
    private final List<RehearsalSchedule> brokers = List.of(schedule(1), schedule(2));

    private static RehearsalConfig config(Map<String, String> more) {
        Map<String, String> keys =
                new HashMap<>(
                        Map.of(
                                "node.id",
                                "1",
                                "log.dirs",
                                "/d",
                                "archive.bucket",
                                "mem:",
                                "rehearse.cron",
                                "0 3 * * *"));
        keys.putAll(more);
        try {
            return RehearsalConfig.of(
                    BrokerConfig.load(
                            new ConfigSources("test", keys, null, Map.of(), List.of(), 2)));
        } catch (InvalidConfigException e) {
            throw new IllegalArgumentException(e.problems().toString(), e);
        }
    }

    private RehearsalSchedule schedule(int nodeId) {
        RehearsalRow shared =
                new RehearsalRow() {
                    @Override
                    public Optional<LastRehearsal> onController() {
                        return Optional.of(row).filter(_ -> controller == nodeId);
                    }

                    @Override
                    public CompletableFuture<Boolean> replace(
                            LastRehearsal before, LastRehearsal after) {
                        boolean stored = controller == nodeId && row.equals(before);
                        row = stored ? after : row;
                        return CompletableFuture.completedFuture(stored);
                    }
                };
        return new RehearsalSchedule(
                config(Map.of("rehearse.timeout.ms", "600000")),
                shared,
                () -> {
                    started.add(new CompletableFuture<>());
                    return started.getLast();
                },
                () -> now);
    }

    private void pass(Duration time) {
        now = now.plus(time);
        for (int i = 0; i < 3; i++) {
            brokers.forEach(RehearsalSchedule::step);
        }
    }

    @Test
    void eachTimeIsRehearsedOncePerCluster() {
        pass(Duration.ofSeconds(59));
        assertThat(started).isEmpty();

        pass(Duration.ofMillis(1_500));
        started.getFirst().complete(PASSED);
        pass(Duration.ofSeconds(5));
        controller = 2;
        pass(Duration.ofSeconds(5));
        assertThat(started).hasSize(1);
        assertThat(row.passed()).isTrue();
        assertThat(row.rtoMs()).hasValue(2);

        pass(Duration.ofDays(1).plus(RehearsalSchedule.LATE_MAX));
        assertThat(started).as("a time that is long past").hasSize(1);
        pass(Duration.ofDays(1).minusMinutes(5));
        assertThat(started).hasSize(2);
    }

    @Test
    void theNextControllerTriesAgainButNotForEver() {
        pass(Duration.ofMinutes(1));

        controller = 2;
        pass(Duration.ofSeconds(1));
        assertThat(started).extracting(CompletableFuture::isCancelled).containsExactly(true, false);

        controller = 1;
        pass(Duration.ofSeconds(1));
        assertThat(started)
                .hasSize(RehearsalSchedule.ATTEMPTS_MAX)
                .allMatch(CompletableFuture::isCancelled);
        assertThat(row.endedMs()).isPositive();
        assertThat(row.passed()).isFalse();
    }

    @Test
    void oneThatTakesTooLongIsEndedAndHasFailed() {
        pass(Duration.ofMinutes(1));
        pass(Duration.ofMinutes(10));
        assertThat(started.getFirst()).isNotDone();

        pass(Duration.ofSeconds(1));

        assertThat(started.getFirst().join().report()).contains("rehearse.timeout.ms");
        assertThat(row.endedMs()).isEqualTo(now.toEpochMilli());
        assertThat(row.passed()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "60 3 * * *",
                "0 3 30 2 *",
                "0 3 * *",
                "0 0 3 * * *",
                "*/0 * * * *",
                "daily",
                "- - - - -"
            })
    void aLineThatNamesNoTimeIsRefused(String line) {
        assertThatThrownBy(() -> config(Map.of("rehearse.cron", line)))
                .hasMessageContaining("five cron fields");
    }

    @ParameterizedTest
    @CsvSource({
        "*/15 * * * *, 2026-03-01T03:00:00Z",
        "30 2 * * MON, 2026-03-02T02:30:00Z",
        "0 4 * * 7, 2026-03-01T04:00:00Z",
        "0 0 15 * 2, 2026-03-03T00:00:00Z",
        "0  0 29 2 *, 2028-02-29T00:00:00Z"
    })
    void linesMeanWhatTheyMeanToCron(String line, Instant next) {
        assertThat(
                        config(Map.of("rehearse.cron", line))
                                .cron()
                                .orElseThrow()
                                .after(now.plusMillis(500)))
                .contains(next);
    }

    private RehearsalProcess process(String script, Map<String, String> keys, long totalMib)
            throws IOException {
        Path file = Files.writeString(folder.resolve("program"), script);
        Path jvm = Files.writeString(folder.resolve("jvm"), "#!/bin/sh\n. '" + file + "'\n");
        Files.setPosixFilePermissions(jvm, PosixFilePermissions.fromString("rwx------"));
        return new RehearsalProcess(
                config(keys),
                Optional.of(heap -> List.of(jvm.toString(), "-Xmx" + heap)),
                folder.resolve("tmp"),
                new RehearsalProcess.Memory(totalMib * MIB, 460 * MIB));
    }

    @Test
    void theProcessGetsItsHeapAndTheBucketsCredentials() throws Exception {
        Map<String, String> keys =
                Map.of(
                        "rehearse.heap.bytes",
                        "209715200",
                        "object-store.s3.access-key",
                        "who",
                        "object-store.s3.secret-key",
                        "hush");

        Outcome outcome =
                process(
                                "echo \"$* secret=$VARVE_OBJECT_STORE_S3_SECRET_KEY\" >&2; exit 2",
                                keys,
                                2_048)
                        .start()
                        .get();

        assertThat(outcome.passed()).isFalse();
        assertThat(outcome.report())
                .contains("exitCode=2", "-Xmx200m", "--bucket=mem:", "secret=hush")
                .containsOnlyOnce("hush");
    }

    @Test
    void theVerdictAndTheSlowestTimeAreTaken() throws Exception {
        String report =
                "{\"verdict\":\"passed\",\"rpo\":{\"seconds\":1.5},\"rto\":{\"a\":2.0,\"b\":3.25}}";

        assertThat(process("echo '" + report + "'", Map.of(), 2_048).start().get())
                .isEqualTo(
                        new Outcome(true, OptionalLong.of(1_500), OptionalLong.of(3_250), report));
    }

    @Test
    void noneIsStartedInAContainerThatTheBrokerFills() throws Exception {
        assertThat(process("exit 0", Map.of(), 1_024).start().get().report())
                .contains("no memory", "totalMiB=1024, brokerMiB=1010, rehearsalMiB=640");
    }

    @Test
    void theProcessEndsWithItsOutcome() throws Exception {
        Path pid = folder.resolve("pid");
        CompletableFuture<Outcome> outcome =
                process("echo $$ > '" + pid + "'; exec cat", Map.of(), 2_048).start();
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(pid) && Files.size(pid) > 0);
        ProcessHandle child =
                ProcessHandle.of(Long.parseLong(Files.readString(pid).strip())).orElseThrow();

        outcome.cancel(false);

        await().atMost(Duration.ofMinutes(1)).until(() -> !child.isAlive());
    }
}
