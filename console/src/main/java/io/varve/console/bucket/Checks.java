// SPDX-License-Identifier: Apache-2.0
package io.varve.console.bucket;

import io.varve.admin.CommandFailure;
import io.varve.admin.bucket.BucketCheck;
import io.varve.admin.bucket.BucketCost;
import io.varve.admin.bucket.BucketSight;
import io.varve.admin.bucket.CheckProgress;
import io.varve.admin.bucket.LastAudits;
import io.varve.admin.bucket.Repairs;
import io.varve.admin.bucket.SparingStore;
import io.varve.admin.inside.InnerCluster;
import io.varve.broker.http.HttpUser;
import io.varve.console.site.Fetched;
import io.varve.console.site.Job;
import io.varve.console.site.Jobs;
import io.varve.console.site.Show;
import io.varve.console.site.Site;
import io.varve.recovery.Failure;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditSummary;
import io.varve.recovery.audit.AuditView;
import io.varve.recovery.audit.KeptAudits;
import io.varve.recovery.repair.Repair;
import io.varve.recovery.repair.RepairReport;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.jspecify.annotations.Nullable;

/// Runs audits and repairs, one at a time, and knows the last audit. A broker puts each report into
/// the bucket; a console without a broker only remembers it. Thread-safe.
public final class Checks {
    static final Jobs.Kind KIND = new Jobs.Kind("audit or repair", 1);

    private static final int ROWS_MAX = 1_000;

    private final Site site;
    private final Usage usage;
    private final Fetched<Optional<AuditView>> stored;

    /// The newest audit that this console ran. It may not be in the bucket.
    private volatile @Nullable AuditView own;

    /// @param notStored why other brokers do not see the report; null when they do, or there are
    ///   none
    public record Audited(AuditSummary summary, @Nullable String notStored) {}

    /// @param written false for a preview
    /// @param possible objects that a repair can bring back
    /// @param objects the first 1,000 that the user may see, those that cannot come back first
    public record Repaired(
            String level,
            boolean written,
            boolean acceptLoss,
            long possible,
            long done,
            long impossible,
            List<Repairs.Row> objects) {}

    @FunctionalInterface
    private interface Work {
        Object run(BucketCheck check) throws CommandFailure, InterruptedException;
    }

    Checks(Site site, Usage usage) {
        this.site = site;
        this.usage = usage;
        this.stored =
                new Fetched<>(
                        site.clock(), _ -> Duration.ZERO, () -> KeptAudits.newest(site.bucket()));
    }

    Fetched<Optional<AuditView>> stored() {
        return stored;
    }

    Optional<AuditView> last(Fetched.State<Optional<AuditView>> state) {
        Optional<AuditView> kept = Objects.requireNonNullElse(state.value(), Optional.empty());
        return Stream.concat(Stream.ofNullable(own), kept.stream())
                .max(Comparator.comparing(audit -> Instant.parse(audit.finishedAt())));
    }

    Job audit(HttpUser user, AuditLevel level) throws CommandFailure {
        return start(
                user, "Audit of " + level.label(), level, check -> keep(user, check.audit(level)));
    }

    Job repair(HttpUser user, AuditLevel level, boolean write, boolean acceptLoss)
            throws CommandFailure {
        if (write && site.bucket().past().isPresent()) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "a bucket as it once was cannot be written",
                            "leave as-of out of its URL"));
        }
        var request = new Repairs.Request(level, write, acceptLoss, "varve console");
        return start(
                user,
                write ? "Repair" : "Preview of a repair",
                level,
                check -> {
                    RepairReport report = check.repair(request, site.clock());
                    Optional<AuditView> left = check.lastAudit();
                    if (write && left.isPresent()) {
                        var _ = keep(user, left.get());
                        usage.fetched().outdate();
                    }
                    return repaired(request, report.repairs(), new BucketSight(user));
                });
    }

    private static Repaired repaired(Repairs.Request request, List<Repair> all, BucketSight sight) {
        Map<Repair.State, Long> counts =
                all.stream().collect(Collectors.groupingBy(Repair::state, Collectors.counting()));
        return new Repaired(
                request.level().label(),
                request.write(),
                request.acceptLoss(),
                counts.getOrDefault(Repair.State.POSSIBLE, 0L),
                counts.getOrDefault(Repair.State.DONE, 0L),
                counts.getOrDefault(Repair.State.IMPOSSIBLE, 0L),
                all.stream()
                        .filter(repair -> sight.seesKey(repair.key()))
                        .sorted(Comparator.comparing(Repair::state).reversed())
                        .limit(ROWS_MAX)
                        .map(repair -> sight.of(Repairs.Row.of(repair)))
                        .toList());
    }

    private Job start(HttpUser user, String title, AuditLevel level, Work work)
            throws CommandFailure {
        user.requireOnCluster(AclOperation.ALTER);
        return site.jobs()
                .start(
                        user,
                        KIND,
                        title,
                        job -> {
                            SparingStore store = BucketSection.spared(site);
                            var check =
                                    new BucketCheck(
                                            store,
                                            site.broker()
                                                    .map(broker -> broker.config().archive())
                                                    .orElse(null));
                            job.stopBy(store::stop);
                            job.follow(() -> step(check.progress(), level));
                            try {
                                return work.run(check);
                            } catch (CommandFailure e) {
                                throw new BucketSight(user).of(e);
                            }
                        });
    }

    /// The last listing tells about how much there is to do.
    private Job.Step step(CheckProgress progress, AuditLevel level) {
        BucketCost size = usage.fetched().now().value();
        boolean bytes = level == AuditLevel.BYTES;
        long total = size == null ? 0 : bytes ? size.bytes() : size.objects();
        return new Job.Step(
                Show.sentence(progress.text()),
                Math.min(total, bytes ? progress.bytesRead() : progress.objects()),
                total);
    }

    private Audited keep(HttpUser user, AuditView whole) throws InterruptedException {
        AuditView audit = whole.limitedTo(KeptAudits.FINDINGS_MAX);
        own = audit;
        String notStored = null;
        if (site.broker().isPresent()) {
            try (InnerCluster cluster = site.open(user)) {
                KeptAudits.keep(site.bucket(), audit);
                LastAudits.announce(cluster);
            } catch (IOException | CommandFailure e) {
                notStored = new BucketSight(user).text(String.valueOf(e.getMessage()));
            }
        }
        return new Audited(AuditSummary.of(audit), notStored);
    }
}
