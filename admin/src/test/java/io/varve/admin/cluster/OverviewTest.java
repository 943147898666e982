// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.broker.feature.lag.GroupRow;
import io.varve.broker.feature.lag.Lag;
import io.varve.broker.feature.status.BrokerReport;
import io.varve.broker.feature.status.BrokerReport.Certificate;
import io.varve.broker.feature.status.BrokerReport.Details;
import io.varve.broker.feature.status.BrokerReport.Protection;
import io.varve.broker.http.AdminView.ArchiveStatus;
import io.varve.broker.http.AdminView.BrokerState;
import io.varve.broker.http.AdminView.ClusterInfo;
import io.varve.broker.http.AdminView.ClusterState;
import io.varve.broker.http.AdminView.Job;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.broker.http.AdminView.ShardStatus;
import io.varve.manifest.whole.Json;
import io.varve.recovery.audit.AuditSummary;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The sentence and the concerns for each state of two brokers. Broker 1 is the controller, and
/// broker 2 leads the only data shard.
class OverviewTest {
    private static final String NOW = "2026-01-02T12:00:00Z";
    private static final List<Integer> BOTH = List.of(1, 2);

    private String restorableUntil = "2026-01-02T11:59:56.900Z";
    private List<Integer> led = List.of(1);
    private List<Integer> restorable = List.of(1);
    private List<Integer> ledByFirst = List.of(0);
    private long lagMs;
    private @Nullable String journalError;
    private @Nullable String bucketError;
    private @Nullable String rehearsalFailedAt;
    private List<String> damaged = List.of();
    private List<String> diverged = List.of();
    private List<String> paused = List.of();
    private List<Certificate> certificates = List.of();

    @Test
    void anIdleClusterIsSafeUpToNow() throws Exception {
        assertThat(overview().sentence()).isEqualTo("Everything is safe in the bucket up to now.");
    }

    @Test
    void aBusyClusterIsSafeUpToItsLastTickRoundedDown() throws Exception {
        restorable = List.of();

        assertThat(overview().sentence())
                .isEqualTo("Everything is safe in the bucket up to 2026-01-02 11:59:56 UTC.");
    }

    @Test
    void stoppedTicksAreNotSafeThoughJournalsKeepUp() throws Exception {
        restorable = List.of();
        restorableUntil = "2026-01-02T11:58:00Z";

        assertThat(overview().sentence())
                .startsWith("What was written after 2026-01-02 11:58:00 UTC is not safe");
        assertThat(overview().concerns())
                .singleElement()
                .extracting(Concern::nextStep)
                .asString()
                .contains("varve archive flush");
    }

    @Test
    void aRefusedJournalIsNotSafe() throws Exception {
        journalError = "put: 403";
        lagMs = 6_000;

        assertThat(overview().sentence()).contains("after 2026-01-02 11:59:56 UTC is not safe");
        assertThat(overview().concerns().getFirst().details()).containsExactly("shard 1: put: 403");
    }

    @Test
    void aJournalerThatSeesNothingVouchesForNoTime() throws Exception {
        journalError = "cannot read committed frames";

        assertThat(overview().safety())
                .extracting(Safety::state, Safety::until)
                .containsExactly(Safety.State.unsafe, null);
    }

    @Test
    void aDamagedSegmentLeavesNoSafeTime() throws Exception {
        damaged = List.of("a", "b", "c", "d", "e");

        assertThat(overview().sentence())
                .isEqualTo(
                        "Not everything is safe, because records in the bucket are damaged or gone.");
        assertThat(overview().concerns().getFirst().details())
                .containsExactly("a", "b", "c", "and 2 more");
    }

    @Test
    void anIdleClusterWithoutItsBucketIsNotKnownToBeSafe() throws Exception {
        bucketError = "connection refused";

        assertThat(overview().sentence())
                .isEqualTo(
                        "It is not known whether everything is safe, because the bucket does not answer.");
    }

    @Test
    void aFailedRehearsalIsNotKnownToBeSafe() throws Exception {
        rehearsalFailedAt = NOW;

        assertThat(overview().safety().state()).isEqualTo(Safety.State.unknown);
        assertThat(overview().concerns().getFirst().nextStep()).contains("rehearse again");
    }

    @Test
    void aReplicaThatDiffersFromItsLeaderIsCriticalAndUnhealthy() throws Exception {
        assertThat(survey().health(List.of()).problems()).isEmpty();

        diverged = List.of("shard=1, index=4");

        assertThat(overview().concerns().getFirst().details())
                .containsExactly("broker=2, shard=1, index=4");
        assertThat(survey().health(List.of()).problems())
                .singleElement()
                .asString()
                .contains("broker=2, shard=1, index=4", "acknowledged records may be lost");
    }

    @Test
    void onlyALeaderSpeaksForAShard() throws Exception {
        led = List.of();
        assertThat(overview().sentence())
                .startsWith("It is not known")
                .endsWith("shard 1 has no leader.");

        ledByFirst = List.of();
        assertThat(overview().sentence()).endsWith("the cluster has no controller.");
    }

    @Test
    void aBrokerThatHangsIsGivenUpAndNamed() throws Exception {
        BrokerApi hangs =
                (_, _, _) -> {
                    while (!Thread.currentThread().isInterrupted()) {
                        LockSupport.park();
                    }
                    throw new CommandFailure("interrupted");
                };

        Survey first = Survey.of(List.of(answering(report(1)), hangs), Duration.ofMillis(1));

        assertThat(Overview.of(first).sentence())
                .isEqualTo(
                        "It is not known whether anything after 2026-01-02 11:59:56 UTC is safe, because broker 2 does not answer.");
        assertThat(first.completedBy(answering(report(2)), Duration.ofMinutes(1)).silent())
                .isEmpty();
    }

    @Test
    void anOlderBrokerIsAskedByItsOwnRoutesAndVouchesForNothing() throws Exception {
        BrokerReport second = report(2);
        Map<String, Object> routes =
                Map.of(
                        "/api/v1/cluster",
                        second.info(),
                        "/api/v1/cluster/state",
                        second.state(),
                        "/api/v1/archive/status",
                        new ArchiveStatus(second.shards()));
        BrokerApi older =
                (_, path, _) ->
                        new BrokerApi.Answer(
                                "",
                                routes.containsKey(path) ? 200 : 404,
                                Json.LENIENT.valueToTree(routes.getOrDefault(path, "")));

        Survey survey = Survey.of(List.of(older, answering(report(1))), Duration.ofMinutes(1));

        assertThat(survey.health().healthy()).isTrue();
        assertThat(Overview.of(survey).sentence())
                .startsWith("It is not known")
                .endsWith("broker 2 runs an older version.");
    }

    @Test
    void whatCostsNoDataYetStandsInTheSameSentence() throws Exception {
        paused = List.of("orders");
        assertThat(overview().sentence())
                .isEqualTo(
                        "Everything is safe in the bucket up to now, but the archive of topic orders is paused.");

        certificates =
                List.of(
                        new Certificate("SSL", false, "CN=a", "2026-01-20T00:00:00Z"),
                        new Certificate("raft", false, "CN=b", "2026-01-01T00:00:00Z"),
                        new Certificate("HTTP", false, "CN=c", "2027-01-01T00:00:00Z"));
        assertThat(overview().sentence()).endsWith("but 3 things need attention.");
        assertThat(overview().concerns().getFirst().problem())
                .isEqualTo("a certificate has expired");
        assertThat(overview().concerns().toString()).contains("CN=a").doesNotContain("CN=c");
    }

    @Test
    void theDamageOfAnAuditIsNotSafeAndItsWarningsAre() throws Exception {
        assertThat(overview().withAudit(new AuditSummary("names", NOW, 1, 0, 0, 0, 0)).sentence())
                .isEqualTo(
                        "Not everything is safe, because the last audit found lost or damaged objects.");
        assertThat(overview().withAudit(new AuditSummary("names", NOW, 0, 0, 2, 0, 0)).sentence())
                .endsWith("up to now, but the last audit has warnings.");
        assertThat(overview().withAudit(new AuditSummary("names", NOW, 0, 0, 0, 9, 0)).concerns())
                .isEmpty();
    }

    @Test
    void aGroupIsNamedWhenMostOfItsTimeHasPassed() {
        List<GroupRow> groups =
                List.of(
                        group("overtaken", 0, 0, 7),
                        group("late", 86_000_000, 600_000, 0),
                        group("short retention", 1_000, 599_000, 0),
                        group("far", 86_000_000, 7_200_000, 0));

        assertThat(GroupsAtRisk.of(groups))
                .flatMap(Concern::details)
                .containsExactly(
                        "group overtaken has missed 7 offsets", "group late has 10 min left");
    }

    private static GroupRow group(String name, long behindMs, long leftMs, long missed) {
        return new GroupRow(
                name,
                "Classic",
                "",
                "Empty",
                0,
                List.of(),
                1,
                new Lag(1, 9L, behindMs, leftMs, true, missed));
    }

    private Overview overview() throws CommandFailure {
        return Overview.of(survey());
    }

    private Survey survey() throws CommandFailure {
        return Survey.of(
                List.of(answering(report(1)), answering(report(2))), Duration.ofMinutes(1));
    }

    private static BrokerApi answering(BrokerReport report) {
        return (_, _, _) -> new BrokerApi.Answer("", 200, Json.LENIENT.valueToTree(report));
    }

    private BrokerReport report(int id) {
        var state =
                new ClusterState(
                        1,
                        BOTH.stream()
                                .map(each ->
                                        new BrokerState(each, "k", "r", null, true, 1, 2, false))
                                .toList(),
                        List.of(
                                new ShardState(0, 1, 1, BOTH, BOTH),
                                new ShardState(1, 2, 1, BOTH, BOTH)));
        var protection =
                id == 1
                        ? new Protection(
                                List.of(0, 1), ledByFirst, ledByFirst, restorableUntil, 5_000, null)
                        : new Protection(List.of(0, 1), led, restorable, null, 5_000, bucketError);
        return new BrokerReport(
                new ClusterInfo("c", 1, id, "mem:", "1", "k", "h"),
                state,
                null,
                List.of(
                        new ShardStatus(
                                1,
                                id == 2,
                                0,
                                0,
                                0,
                                lagMs,
                                0,
                                damaged,
                                List.of(new Job("journaler", null, journalError)))),
                List.of(),
                Map.of(),
                new Details(
                        NOW,
                        NOW,
                        protection,
                        0,
                        1,
                        0,
                        1,
                        0,
                        0,
                        List.of(),
                        certificates,
                        paused,
                        List.of(),
                        rehearsalFailedAt,
                        List.of(),
                        id == 2 ? diverged : List.of(),
                        null));
    }
}
