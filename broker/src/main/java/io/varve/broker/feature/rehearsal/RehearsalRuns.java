// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rehearsal;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.varve.broker.config.RehearsalConfig;
import io.varve.broker.feature.rehearsal.RehearsalRoutes.Past;
import io.varve.broker.feature.rehearsal.RehearsalSchedule.Outcome;
import io.varve.manifest.metadata.LastRehearsal;
import io.varve.manifest.metadata.PastRehearsal;
import io.varve.manifest.whole.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.image.ConfigurationsImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The rehearsals that this broker runs, scheduled or asked for: one at a time, each with a row in
/// the cluster's history. Thread-safe.
final class RehearsalRuns implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RehearsalRuns.class);

    /// Enough for the election of a controller.
    private static final int RECORD_ATTEMPTS_MAX = 10;

    private static final Duration RECORD_PAUSE = Duration.ofSeconds(3);

    private final RehearsalConfig config;
    private final RehearsalProcess process;
    private final History history;
    private final int nodeId;
    private final InstantSource clock;
    private volatile @Nullable Run newest;

    /// The metadata's rows.
    interface History {
        ConfigurationsImage rows();

        /// @return false or fails if the outcome is unknown
        CompletableFuture<Boolean> add(PastRehearsal past);
    }

    /// @param recorded completes after the outcome, when the history has it or never will
    private record Run(
            long startedMs, CompletableFuture<Outcome> outcome, CompletableFuture<?> recorded) {}

    RehearsalRuns(
            RehearsalConfig config,
            RehearsalProcess process,
            History history,
            int nodeId,
            InstantSource clock) {
        this.config = config;
        this.process = process;
        this.history = history;
        this.nodeId = nodeId;
        this.clock = clock;
    }

    /// If one runs already, the schedule takes its outcome.
    synchronized CompletableFuture<Outcome> startScheduled() {
        Run run = newest;
        return run != null && !run.outcome().isDone() ? run.outcome().copy() : start(true);
    }

    /// Does nothing while a rehearsal runs here.
    ///
    /// @return why none can be started; empty when one runs
    synchronized Optional<String> startNow() {
        Optional<String> obstacle = process.obstacle();
        if (obstacle.isEmpty() && running().isEmpty()) {
            var _ =
                    start(false)
                            .completeOnTimeout(
                                    Outcome.late(config),
                                    config.timeout().toMillis(),
                                    TimeUnit.MILLISECONDS)
                            .thenAccept(outcome ->
                                    LOG.info(
                                            "a rehearsal that was asked for has ended: passed={}, report={}",
                                            outcome.passed(),
                                            outcome.report()));
        }
        return obstacle;
    }

    private CompletableFuture<Outcome> start(boolean scheduled) {
        long startedMs = clock.millis();
        CompletableFuture<Outcome> outcome = process.start();
        newest =
                new Run(
                        startedMs,
                        outcome,
                        outcome.thenCompose(ended ->
                                record(row(startedMs, scheduled, ended), RECORD_ATTEMPTS_MAX)));
        return outcome;
    }

    private CompletableFuture<Boolean> record(PastRehearsal past, int attempts) {
        return history.add(past)
                .exceptionally(_ -> false)
                .thenCompose(added -> {
                    if (!added && attempts > 1) {
                        return new CompletableFuture<Boolean>()
                                .completeOnTimeout(
                                        false, RECORD_PAUSE.toMillis(), TimeUnit.MILLISECONDS)
                                .thenCompose(_ -> record(past, attempts - 1));
                    }
                    if (!added) {
                        LOG.warn(
                                "the history lacks a rehearsal, because the controller does not answer or is of an earlier version: {}",
                                past.toLine());
                    }
                    return CompletableFuture.completedFuture(added);
                });
    }

    private PastRehearsal row(long startedMs, boolean scheduled, Outcome outcome) {
        JsonNode report = parsed(outcome.report());
        List<String> problems = new ArrayList<>();
        report.path("problems")
                .forEach(each ->
                        problems.add(
                                each.path("what").asText()
                                        + " "
                                        + each.path("subject").asText()
                                        + ": "
                                        + each.path("message").asText()));
        String why =
                problems.isEmpty()
                        ? outcome.report()
                        : "problems="
                                + report.path("problemCount").asInt()
                                + "\n"
                                + String.join("\n", problems);
        return new PastRehearsal(
                startedMs,
                clock.millis(),
                nodeId,
                scheduled,
                outcome.passed(),
                outcome.rpoMs(),
                outcome.rtoMs(),
                report.at("/checked/partitions").asLong(),
                report.at("/checked/records").asLong(),
                outcome.passed() ? "" : why);
    }

    private static JsonNode parsed(String report) {
        try {
            return Json.LENIENT.readTree(report);
        } catch (JsonProcessingException _) {
            return MissingNode.getInstance(); // it says why there is none
        }
    }

    /// A rehearsal counts as running until its result can be read.
    private Optional<Run> running() {
        return Optional.ofNullable(newest).filter(run -> !run.recorded().isDone());
    }

    RehearsalRoutes.State state() {
        Optional<RehearsalRoutes.Running> running =
                running()
                        .map(run ->
                                new RehearsalRoutes.Running(
                                        nodeId, iso(run.startedMs()), process.lastStep()));
        return new RehearsalRoutes.State(
                running.orElse(null),
                process.obstacle().orElse(null),
                config.cron()
                        .flatMap(cron -> cron.after(clock.instant()))
                        .map(Instant::toString)
                        .orElse(null),
                past(history.rows()));
    }

    /// The row of the last scheduled one may tell of a rehearsal that the history lacks.
    private static List<Past> past(ConfigurationsImage rows) {
        List<PastRehearsal> kept = PastRehearsal.all(rows);
        List<Past> past = new ArrayList<>();
        kept.forEach(each ->
                past.add(
                        new Past(
                                iso(each.startedMs()),
                                iso(each.endedMs()),
                                each.broker(),
                                each.scheduled(),
                                each.passed(),
                                boxed(each.rpoMs()),
                                boxed(each.rtoMs()),
                                each.partitions(),
                                each.records(),
                                each.why())));
        LastRehearsal last = LastRehearsal.of(rows);
        if (last.endedMs() > 0
                && last.attempts() == 0
                && kept.stream()
                        .noneMatch(
                                each -> each.scheduled() && each.endedMs() >= last.startedMs())) {
            past.add(
                    new Past(
                            iso(last.startedMs()),
                            iso(last.endedMs()),
                            null,
                            true,
                            last.passed(),
                            boxed(last.rpoMs()),
                            boxed(last.rtoMs()),
                            null,
                            null,
                            last.passed() ? "" : "the controller's log has the report"));
            past.sort(
                    Comparator.comparing((Past each) -> Instant.parse(each.endedAt())).reversed());
        }
        return past;
    }

    private static @Nullable Long boxed(OptionalLong value) {
        return value.isPresent() ? value.getAsLong() : null;
    }

    private static String iso(long timeMs) {
        return Instant.ofEpochMilli(timeMs).toString();
    }

    /// Ends the rehearsal that runs, without a result. Does not wait.
    @Override
    public void close() {
        running().ifPresent(run -> run.outcome().cancel(false));
    }
}
