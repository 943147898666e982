// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.bucket.CheckProgress;
import io.varve.admin.bucket.Repairs;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.repair.Repair;
import io.varve.recovery.restore.LivingBrokers;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.snapshot.BucketSurvey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;

/// Restores a whole cluster into its next generation. The caller has had it confirmed. Owner: one
/// thread.
public final class ClusterRestore {
    private final ObjectStore store;
    private final RecoveryOptions options;
    private final String writer;
    private final InstantSource clock;
    private final RecoveryRun.Progress progress;
    private final RecoveryRun run;

    /// @param writer who repairs, for people
    public ClusterRestore(
            ObjectStore store,
            RecoveryOptions options,
            String writer,
            InstantSource clock,
            RecoveryRun.Progress progress) {
        this.clock = clock;
        this.store = store;
        this.options = options;
        this.writer = writer;
        this.progress = progress;
        this.run = new RecoveryRun(store, options, clock, progress);
    }

    /// @throws RecoveryException a broker gave a sign of life a short time ago
    public static void requireStopped(ObjectStore store, LivingBrokers.Activity activity)
            throws ObjectStoreException, RecoveryException {
        LivingBrokers.refuse(
                store,
                activity.generation(),
                RecoveryOptions.ALIVE_INTERVAL,
                "the old cluster is still running, and a restore would stop it for good");
    }

    /// Interrupted anywhere, it is simply run again.
    public RecoveryReport run() throws ObjectStoreException, RecoveryException {
        if (options.acceptLoss()) {
            bringBack();
        }
        return run.run();
    }

    /// As [#run()], for a caller that has just surveyed the bucket. A repair outdates the survey.
    public RecoveryReport run(BucketSurvey survey) throws ObjectStoreException, RecoveryException {
        return options.acceptLoss() ? run() : run.run(survey);
    }

    /// The plan that was carried out.
    RecoveryPlan plan() {
        return run.plan().orElseThrow();
    }

    /// False also when the repair has written records off.
    public boolean isWhole(RecoveryReport report) {
        return report.isWhole()
                && !(options.acceptLoss()
                        && report.notes().stream()
                                .anyMatch(note -> note.kind() == Finding.Kind.GAP));
    }

    /// What is lost is written off: so first comes back what other objects still tell.
    private void bringBack() throws ObjectStoreException, RecoveryException {
        RecoveryPlan plan = RecoveryPlanner.plan(store, options);
        List<ObjectName> lost =
                plan.lost().stream().map(finding -> BucketKeys.parse(finding.key())).toList();
        boolean manifests =
                lost.stream()
                        .anyMatch(name ->
                                name instanceof ObjectName.Manifest
                                        || name instanceof ObjectName.Page);
        if (!manifests && lost.stream().noneMatch(ObjectName.Segment.class::isInstance)) {
            return;
        }
        try {
            Repairs.run(
                            store,
                            new Repairs.Request(
                                    lost.stream().anyMatch(name -> onlyJournalsName(plan, name))
                                            ? AuditLevel.INDEXES
                                            : AuditLevel.NAMES,
                                    true,
                                    manifests,
                                    writer),
                            new CheckProgress(),
                            clock)
                    .repairs()
                    .stream()
                    .filter(repair -> repair.state() == Repair.State.DONE)
                    .forEach(repair ->
                            progress.done("repaired from " + repair.how() + ": " + repair.key()));
        } catch (ObjectStoreException e) {
            throw e;
        } catch (IOException e) {
            throw new RecoveryException("cannot write a temporary file: " + e.getMessage());
        }
    }

    /// An audit learns of such a segment from the journals' indexes.
    private static boolean onlyJournalsName(RecoveryPlan plan, ObjectName name) {
        return name instanceof ObjectName.Segment segment
                && segment.isDirect()
                && plan.partition(segment.partition())
                        .filter(partition -> partition.archivedEnd() < segment.endOffset())
                        .isPresent();
    }

    /// Names this process in the claim and the cut.
    public static String runner() {
        String host;
        try {
            host = InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            host = "unnamed";
        }
        return host
                + "-"
                + ProcessHandle.current().pid()
                + "-"
                + Long.toHexString(new SecureRandom().nextLong());
    }
}
