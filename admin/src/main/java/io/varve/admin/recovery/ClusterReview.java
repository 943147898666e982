// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.manifest.metadata.ClusterSettings;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.restore.LivingBrokers;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.restore.RestoredSettings;
import io.varve.recovery.snapshot.BucketSurvey;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.RestoreMoments;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The plan of a restore of the whole cluster, for a person who runs it in a later request.
/// Immutable.
///
/// @param living null unless the cluster wrote to the bucket a short time ago
/// @param files for the brokers that will open it
public record ClusterReview(
        PlanView plan, RetentionView retention, @Nullable Living living, List<BrokerFile> files) {
    /// @param what it wrote last
    /// @param needsForce a broker gave a sign of life so recently that a run refuses
    public record Living(String what, long ageSeconds, boolean needsForce) {}

    /// A finished restore.
    ///
    /// @param whole false when something was lost
    public record Restored(
            RunView result, RetentionView retention, boolean whole, List<BrokerFile> files) {}

    /// A plan that somebody has agreed to, with its losses and with the end of brokers that may
    /// still run.
    ///
    /// @param facts what must still be true when it is run
    public record Approved(
            Moment moment, long offsetGap, boolean force, boolean acceptLoss, List<Object> facts) {
        /// @throws RecoveryException also when the bucket now gives another plan; nothing is
        ///   written then
        public Restored run(ObjectStore store, InstantSource clock, RecoveryRun.Progress progress)
                throws ObjectStoreException, RecoveryException {
            RecoveryOptions options = options(store, moment, offsetGap);
            if (!factsOf(PlanView.of(store.url(), RecoveryPlanner.plan(store, options)), force)
                    .equals(facts)) {
                throw new RecoveryException(
                        new Failure(
                                "nothing was restored, because the bucket has changed since the plan was made",
                                "plan again"));
            }
            options = force ? options.withForce() : options;
            var restore =
                    new ClusterRestore(
                            store,
                            acceptLoss ? options.withAcceptLoss() : options,
                            "varve console",
                            clock,
                            progress);
            RecoveryReport report = restore.run();
            return new Restored(
                    RunView.of(report, null),
                    RetentionView.ofRun(store, report, clock),
                    restore.isWhole(report),
                    filesOf(store, restore.plan()));
        }
    }

    /// Writes nothing.
    public static ClusterReview read(
            ObjectStore store, Moment moment, long offsetGap, InstantSource clock)
            throws ObjectStoreException, RecoveryException {
        RecoveryPlan plan = RecoveryPlanner.plan(store, options(store, moment, offsetGap));
        return new ClusterReview(
                PlanView.of(store.url(), plan),
                RetentionView.ofCluster(
                        store, RestoredSettings.of(plan), plan.topics(), Map.of(), clock),
                living(store),
                filesOf(store, plan));
    }

    private static RecoveryOptions options(ObjectStore store, Moment moment, long offsetGap)
            throws ObjectStoreException, RecoveryException {
        return RecoveryOptions.careful(ClusterRestore.runner())
                .withOffsetGap(offsetGap)
                .withMoment(
                        moment instanceof Moment.Past past
                                ? RestoreMoments.find(store, past)
                                : moment);
    }

    private static @Nullable Living living(ObjectStore store)
            throws ObjectStoreException, RecoveryException {
        LivingBrokers.Activity activity =
                LivingBrokers.recent(
                                store, BucketSurvey.read(store), RecoveryOptions.ALIVE_INTERVAL)
                        .orElse(null);
        if (activity == null) {
            return null;
        }
        long ageSeconds = Math.max(0, activity.age().toSeconds());
        try {
            ClusterRestore.requireStopped(store, activity);
            return new Living(activity.what(), ageSeconds, false);
        } catch (RecoveryException _) {
            return new Living(activity.what(), ageSeconds, true);
        }
    }

    private static List<BrokerFile> filesOf(ObjectStore store, RecoveryPlan plan)
            throws ObjectStoreException, RecoveryException {
        ClusterSettings settings = RestoredSettings.of(plan);
        Set<Integer> brokers =
                settings.brokers().isEmpty() ? Set.of(1) : settings.brokers().keySet();
        return brokers.stream()
                .sorted()
                .map(id -> BrokerFile.of(settings, id, store.url(), null))
                .toList();
    }

    public boolean needsForce() {
        return living != null && living.needsForce();
    }

    /// @param moment, offsetGap as given to [#read]
    public Approved approved(Moment moment, long offsetGap) {
        return new Approved(
                moment,
                offsetGap,
                needsForce(),
                !plan.lost().isEmpty(),
                factsOf(plan, needsForce()));
    }

    /// The newest state of a cluster that is given up while it runs may be later than planned.
    private static List<Object> factsOf(PlanView plan, boolean force) {
        return List.of(
                plan.clusterId(),
                plan.restoredFrom(),
                plan.generation(),
                plan.consistent(),
                Set.copyOf(plan.lost()),
                force && plan.cut() == null ? "" : String.valueOf(plan.restoredUntil()));
    }
}
