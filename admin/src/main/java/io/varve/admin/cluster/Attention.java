// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.admin.ByteSize;
import io.varve.admin.cluster.Concern.Severity;
import io.varve.admin.cluster.Concern.Subject;
import io.varve.broker.feature.status.BrokerReport;
import io.varve.broker.http.AdminView.BrokerState;
import io.varve.broker.http.AdminView.DiskState;
import io.varve.broker.http.AdminView.FailingJob;
import io.varve.broker.http.AdminView.ShardState;
import io.varve.broker.security.CertificateEnd;
import io.varve.manifest.ShardId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// Finds what needs attention in a [Survey]: one concern for each kind of problem, with its next
/// step. Owner: one call.
public final class Attention {
    /// From this level on, producers may be slowed down.
    private static final int DISK_PRESSURE_HIGH = 2;

    private final Survey survey;
    private final Health health;
    private final List<Concern> concerns = new ArrayList<>();

    private Attention(Survey survey) {
        this.survey = survey;
        this.health = survey.health();
    }

    /// The critical ones first.
    public static List<Concern> of(Survey survey) {
        Attention attention = new Attention(survey);
        attention.bucket();
        attention.brokers();
        attention.shards();
        attention.disks();
        attention.jobs();
        attention.certificates();
        attention.topics();
        attention.links();
        attention.divergedReplicas();
        attention.clockJumps();
        return attention.concerns.stream().sorted(Comparator.comparing(Concern::severity)).toList();
    }

    private void critical(Subject subject, String problem, List<String> details, String nextStep) {
        concerns.add(Concern.of(Severity.critical, subject, problem, details, nextStep));
    }

    private void warning(Subject subject, String problem, List<String> details, String nextStep) {
        concerns.add(Concern.of(Severity.warning, subject, problem, details, nextStep));
    }

    private void bucket() {
        List<String> damaged =
                survey.archives().stream()
                        .flatMap(shard -> shard.damagedSegments().stream())
                        .toList();
        if (!damaged.isEmpty()) {
            critical(
                    Subject.bucket,
                    "segments in the bucket are damaged or gone",
                    damaged,
                    "run `varve audit --level bytes` to find all damage, then `varve bucket repair`");
        }
        List<String> errors = new ArrayList<>();
        survey.archives()
                .forEach(shard ->
                        Safety.journalError(shard)
                                .ifPresent(error ->
                                        errors.add("shard " + shard.shard() + ": " + error)));
        boolean refuses = !errors.isEmpty();
        survey.details()
                .forEach((broker, details) -> {
                    if (details.protection().bucketError() != null) {
                        errors.add("broker " + broker + ": " + details.protection().bucketError());
                    }
                });
        if (!errors.isEmpty()) {
            critical(
                    Subject.bucket,
                    refuses ? "new records do not reach the bucket" : "the bucket does not answer",
                    errors,
                    "find the cause with `varve bucket verify-access`; the archive then catches up by itself");
        } else if (damaged.isEmpty() && Safety.of(survey).state() == Safety.State.unsafe) {
            critical(
                    Subject.bucket,
                    "consistent cuts do not reach the bucket",
                    List.of(),
                    "run `varve archive flush`, which names the cause; `varve archive status` shows a slow bucket");
        }
        survey.details().values().stream()
                .flatMap(details -> Stream.ofNullable(details.rehearsalFailedAt()))
                .findFirst()
                .ifPresent(at ->
                        critical(
                                Subject.recovery,
                                "the last rehearsal of a restore failed",
                                List.of("ended at " + at),
                                "the recovery page says why; mend that, and rehearse again there"));
    }

    private void brokers() {
        if (!survey.silent().isEmpty()) {
            critical(
                    Subject.brokers,
                    Names.of("broker", survey.silent(), "does", "do") + " not answer",
                    List.of(),
                    "check the process and its network; other brokers take over after about 10 seconds");
        }
        List<Integer> dead = new ArrayList<>();
        for (BrokerState broker : survey.state().brokers()) {
            int id = broker.nodeId();
            if (broker.drained() && broker.replicas() == 0) {
                warning(
                        Subject.brokers,
                        "broker " + id + " is drained and carries nothing",
                        List.of(),
                        (broker.alive() ? "stop it, then run" : "run")
                                + " `varve cluster forget "
                                + id
                                + "`");
            } else if (!broker.alive()) {
                dead.add(id);
            } else if (broker.drained()) {
                warning(
                        Subject.brokers,
                        "broker " + id + " is being drained",
                        List.of(),
                        "do not stop it until it carries nothing");
            }
        }
        if (!dead.isEmpty()) {
            critical(
                    Subject.brokers,
                    Names.of("broker", dead, "is", "are") + " down",
                    List.of(),
                    "start "
                            + (dead.size() == 1 ? "it" : "them")
                            + " again; for a broker that is gone for good, add a new one and run `varve cluster replace "
                            + dead.getFirst()
                            + "`");
        }
        List<String> versions =
                survey.reports().values().stream()
                        .map(report -> report.info().version())
                        .distinct()
                        .toList();
        if (versions.size() > 1) {
            warning(
                    Subject.brokers,
                    "brokers run different versions",
                    versions,
                    "finish the upgrade, one broker at a time");
        }
    }

    private void shards() {
        List<Integer> leaderless = new ArrayList<>();
        List<Integer> lost = new ArrayList<>();
        List<Integer> lacking = new ArrayList<>();
        for (ShardState shard : survey.state().shards()) {
            if (!Majorities.hasMajority(survey.state(), shard)) {
                lost.add(shard.shard());
            } else if (health.leaderless().contains(shard.shard())) {
                leaderless.add(shard.shard());
            } else if (health.underReplicated().contains(shard.shard())) {
                lacking.add(shard.shard());
            }
        }
        if (!lost.isEmpty()) {
            ShardState first =
                    survey.state().shards().stream()
                            .filter(shard -> shard.shard() == lost.getFirst())
                            .findFirst()
                            .orElseThrow();
            critical(
                    Subject.brokers,
                    Names.of("shard", lost, "has", "have") + " no majority of running brokers",
                    List.of(),
                    "start the brokers again; if their disks are lost for good, "
                            + Majorities.remedy(first));
        }
        if (!leaderless.isEmpty()) {
            critical(
                    Subject.brokers,
                    leaderless.contains(ShardId.METADATA_SHARD)
                            ? "the cluster has no controller"
                            : Names.of("shard", leaderless, "has", "have") + " no leader",
                    List.of(),
                    "an election takes seconds; if this stays, see that most brokers run and reach each other's `raft.listener`");
        }
        if (!lacking.isEmpty()) {
            warning(
                    Subject.brokers,
                    Names.of("shard", lacking, "lacks", "lack") + " a replica that is in sync",
                    List.of(),
                    "stop no other broker now; a replica catches up by itself when its broker runs and has disk space");
        }
    }

    private void disks() {
        survey.reports()
                .forEach((broker, report) -> {
                    DiskState disk = report.disk();
                    String nextStep =
                            "enlarge the disk, shorten `local.retention.ms`, or bring the bucket back; delete no files";
                    if (disk != null && health.diskFull().contains(broker)) {
                        critical(
                                Subject.brokers,
                                "broker " + broker + " refuses producers for lack of disk space",
                                List.of(Health.full(broker, disk)),
                                nextStep);
                    } else if (disk != null
                            && report.details() != null
                            && report.details().diskPressure() >= DISK_PRESSURE_HIGH) {
                        warning(
                                Subject.brokers,
                                "the disk of broker " + broker + " is nearly full",
                                List.of(
                                        ByteSize.text(disk.usableBytes())
                                                + " left of "
                                                + ByteSize.text(disk.totalBytes())),
                                nextStep);
                    }
                });
    }

    private void jobs() {
        for (boolean stopped : List.of(true, false)) {
            List<FailingJob> jobs =
                    health.failingJobs().stream().filter(job -> job.stopped() == stopped).toList();
            if (!jobs.isEmpty()) {
                String names =
                        Names.of(
                                "job",
                                jobs.stream().map(FailingJob::job).distinct().toList(),
                                stopped ? "has stopped" : "keeps failing",
                                stopped ? "have stopped" : "keep failing");
                critical(
                        Subject.brokers,
                        names,
                        jobs.stream().map(Health::failing).toList(),
                        stopped
                                ? "run `varve debug bundle` for a bug report, then restart the broker"
                                : "remove the cause that the error names; the job tries again by itself");
            }
        }
    }

    private void certificates() {
        List<String> ending = new ArrayList<>();
        List<String> ended = new ArrayList<>();
        survey.details()
                .forEach((broker, details) -> {
                    Instant now = Instant.parse(details.now());
                    for (BrokerReport.Certificate each : details.certificates()) {
                        Instant end = Instant.parse(each.endsAt());
                        if (!now.plus(CertificateEnd.NOTICE).isBefore(end)) {
                            (now.isAfter(end) && !each.authority() ? ended : ending)
                                    .add(
                                            "broker "
                                                    + broker
                                                    + ", listener "
                                                    + each.listener()
                                                    + ": "
                                                    + each.subject()
                                                    + " is valid until "
                                                    + end);
                        }
                    }
                });
        String nextStep =
                "replace the files (`varve cert broker` makes new ones); brokers read them without a restart";
        if (!ended.isEmpty()) {
            critical(Subject.brokers, "a certificate has expired", ended, nextStep);
        }
        if (!ending.isEmpty()) {
            warning(
                    Subject.brokers,
                    "a certificate is valid for less than "
                            + CertificateEnd.NOTICE.toDays()
                            + " more days",
                    ending,
                    nextStep);
        }
    }

    private void divergedReplicas() {
        if (!survey.divergedReplicas().isEmpty()) {
            critical(
                    Subject.brokers,
                    Health.DIVERGED,
                    survey.divergedReplicas(),
                    Health.DIVERGED_REMEDY);
        }
    }

    private void clockJumps() {
        if (!survey.clockJumps().isEmpty()) {
            warning(Subject.brokers, Health.CLOCK_JUMPED, survey.clockJumps(), Health.CLOCK_REMEDY);
        }
    }

    private void links() {
        if (!survey.linkProblems().isEmpty()) {
            warning(
                    Subject.links,
                    "a link does not follow everything",
                    survey.linkProblems(),
                    "`varve link status` says what has happened, and what to do");
        }
    }

    private void topics() {
        if (!survey.mountProblems().isEmpty()) {
            warning(
                    Subject.topics,
                    "a mount does not follow its writer",
                    survey.mountProblems(),
                    "`varve mounts` says what has happened, and what to do");
        }
        List<String> paused =
                survey.details().values().stream()
                        .flatMap(details -> details.pausedTopics().stream())
                        .distinct()
                        .toList();
        if (!paused.isEmpty()) {
            warning(
                    Subject.bucket,
                    "the archive of " + Names.of("topic", paused) + " is paused",
                    List.of(
                            "Journals still protect new records, but no segments are written and local disks fill up."),
                    "run `varve archive resume"
                            + (paused.size() == 1 ? " " + paused.getFirst() : "")
                            + "`");
        }
        List<String> held = health.retentionHeld();
        if (!held.isEmpty()) {
            warning(
                    Subject.recovery,
                    "retention is on hold since a restore",
                    held.stream().map(topic -> "topic " + topic).toList(),
                    "check the topic's retention settings, then run `varve recover resume-retention TOPIC`");
        }
    }
}
