// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.broker.feature.status.BrokerReport.Details;
import io.varve.broker.feature.status.BrokerReport.Protection;
import io.varve.broker.http.AdminView.ShardStatus;
import io.varve.manifest.ShardId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a restore from the bucket would bring back if all brokers were lost now (decision 0061).
///
/// @param until everything acknowledged before it would come back; null when that is not known
/// @param upToNow nothing at all would be lost
/// @param reason why it is not safe, or not known; null when it is safe
public record Safety(
        State state, @Nullable String until, boolean upToNow, @Nullable String reason) {
    /// Beyond two archive intervals: an election or a slow upload is shorter.
    private static final Duration SLACK = Duration.ofSeconds(20);

    /// `safe`: at most the last archive intervals would be lost.
    public enum State {
        safe,
        unsafe,
        unknown
    }

    public static Safety of(Survey survey) {
        Collection<Details> details = survey.details().values();
        if (survey.archives().stream().anyMatch(shard -> !shard.damagedSegments().isEmpty())) {
            return damaged("records in the bucket are damaged or gone");
        }
        List<ShardStatus> refused =
                survey.archives().stream()
                        .filter(shard -> journalError(shard).isPresent())
                        .toList();
        // A journaler that cannot read its log shows no lag, and ticks take its shard for idle.
        Optional<Instant> until =
                refused.stream().anyMatch(shard -> shard.lagMs() == 0)
                        ? Optional.empty()
                        : details.stream()
                                .flatMap(each ->
                                        Stream.ofNullable(each.protection().restorableUntil()))
                                .map(Instant::parse)
                                .max(Comparator.naturalOrder());
        if (!refused.isEmpty()) {
            return until(State.unsafe, until, "new records do not reach the bucket");
        }
        if (details.stream().anyMatch(each -> each.protection().bucketError() != null)) {
            return new Safety(State.unknown, null, false, "the bucket does not answer");
        }
        if (details.stream().anyMatch(each -> each.rehearsalFailedAt() != null)) {
            return new Safety(State.unknown, null, false, "the last rehearsal of a restore failed");
        }
        Optional<String> gap = gap(survey);
        return gap.isPresent()
                ? until(State.unknown, until, gap.get())
                : ofAllLeaders(details, until);
    }

    /// For a bucket that lacks records which a restore needs.
    public static Safety damaged(String reason) {
        return new Safety(State.unsafe, null, false, reason);
    }

    static Optional<String> journalError(ShardStatus shard) {
        return shard.jobs().stream()
                .filter(job -> job.job().equals("journaler"))
                .flatMap(job -> Stream.ofNullable(job.lastError()))
                .findFirst();
    }

    /// Why the reports do not speak for all shards.
    private static Optional<String> gap(Survey survey) {
        if (!survey.silent().isEmpty()) {
            return Optional.of(Names.of("broker", survey.silent(), "does", "do") + " not answer");
        }
        List<Integer> older =
                survey.reports().keySet().stream()
                        .filter(broker -> !survey.details().containsKey(broker))
                        .toList();
        if (!older.isEmpty()) {
            return Optional.of(Names.of("broker", older, "runs", "run") + " an older version");
        }
        List<Integer> leaderless = usedExcept(survey.details().values(), Protection::ledShards);
        if (leaderless.contains(ShardId.METADATA_SHARD)) {
            return Optional.of("the cluster has no controller");
        }
        return leaderless.isEmpty()
                ? Optional.empty()
                : Optional.of(Names.of("shard", leaderless, "has", "have") + " no leader");
    }

    private static Safety ofAllLeaders(Collection<Details> details, Optional<Instant> until) {
        // Ticks have the controller's time, so their age is taken by the same clock.
        Details controller =
                details.stream()
                        .filter(each ->
                                each.protection().ledShards().contains(ShardId.METADATA_SHARD))
                        .findFirst()
                        .orElseThrow();
        if (until.isEmpty()) {
            return new Safety(
                    State.unknown, null, false, "the controller has not completed a cut yet");
        }
        if (usedExcept(details, Protection::restorableShards).isEmpty()) {
            return new Safety(State.safe, controller.now(), true, null);
        }
        Duration usual = SLACK.plusMillis(2 * controller.protection().archiveIntervalMs());
        return until.get().plus(usual).isBefore(Instant.parse(controller.now()))
                ? until(State.unsafe, until, "no cut has reached the bucket since then")
                : until(State.safe, until, null);
    }

    private static List<Integer> usedExcept(
            Collection<Details> details, Function<Protection, List<Integer>> some) {
        Set<Integer> shards = new TreeSet<>();
        details.forEach(each -> shards.addAll(each.protection().usedShards()));
        details.forEach(each -> some.apply(each.protection()).forEach(shards::remove));
        return List.copyOf(shards);
    }

    private static Safety until(State state, Optional<Instant> until, @Nullable String reason) {
        return new Safety(state, until.map(Instant::toString).orElse(null), false, reason);
    }

    /// The one sentence, without its full stop.
    public String sentence() {
        // Rounded down, so that it stays true.
        String time =
                until == null
                        ? null
                        : Instant.parse(until)
                                .truncatedTo(ChronoUnit.SECONDS)
                                .toString()
                                .replace("T", " ")
                                .replace("Z", " UTC");
        return switch (state) {
            case safe -> "Everything is safe in the bucket up to " + (upToNow ? "now" : time);
            case unsafe ->
                    time == null
                            ? "Not everything is safe, because " + reason
                            : "What was written after " + time + " is not safe, because " + reason;
            case unknown ->
                    time == null
                            ? "It is not known whether everything is safe, because " + reason
                            : "It is not known whether anything after "
                                    + time
                                    + " is safe, because "
                                    + reason;
        };
    }
}
