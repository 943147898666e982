// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.restore;

import io.varve.broker.cluster.PlanMeter;
import io.varve.broker.feature.restore.TopicRestoreView.Outcome;
import io.varve.broker.feature.restore.TopicRestoreView.State;
import io.varve.broker.metadata.Capabilities;
import io.varve.broker.metadata.TopicToRestore;
import io.varve.broker.metadata.TopicsToRestore;
import io.varve.broker.peers.ControllerLink;
import io.varve.broker.peers.PeerView;
import io.varve.broker.service.BrokerContext;
import io.varve.manifest.metadata.RestoreOutcomes;
import io.varve.manifest.whole.Json;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.governed.Priority;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.topic.RestoredTopic;
import io.varve.recovery.topic.TopicHolds;
import io.varve.recovery.topic.TopicLoan;
import io.varve.recovery.topic.TopicRequest;
import io.varve.recovery.topic.TopicRestorePlan;
import io.varve.recovery.topic.TopicSource;
import io.varve.recovery.topic.TopicTarget;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores topics within this cluster's bucket, on the broker that was asked (decision 0052). One
/// at a time, because a plan holds the indexes of the cluster's journals. A restore goes on when
/// its command is killed.
///
/// A `run` names one command, and each repetition of it. A [RecoveryException] is a refusal that
/// has changed nothing; after an [IOException] the outcome is unknown. Thread-safe; all methods
/// block.
final class TopicRestores {
    private static final Logger LOG = LoggerFactory.getLogger(TopicRestores.class);

    /// A plan may take one of so many parts of the heap: about what the memory budget leaves.
    private static final int HEAP_PARTS = 3;

    private static final Duration TURN_LIMIT = Duration.ofMinutes(5);

    /// Time for an operator to answer the command's question.
    private static final Duration PLAN_KEPT = Duration.ofMinutes(5);

    /// Groups read on meanwhile, and a restore in place carries their offsets over.
    private static final Duration IN_PLACE_PLAN_KEPT = Duration.ofSeconds(10);

    /// With these, the controller may have made the change all the same.
    private static final Set<Errors> UNCLEAR =
            Set.of(Errors.NOT_CONTROLLER, Errors.REQUEST_TIMED_OUT, Errors.UNKNOWN_SERVER_ERROR);

    private final BrokerContext broker;
    private final ObjectStore store;
    private final PeerView view;
    private final Supplier<CompletableFuture<Optional<Integer>>> olderLiveBroker;
    private final ControllerLink controller;
    private final ReentrantLock turn = new ReentrantLock();
    private volatile @Nullable Kept kept;

    private record Kept(TopicRestoreJob job, Instant until) {}

    TopicRestores(BrokerContext broker) {
        this.broker = broker;
        store = broker.bucket(Priority.READ);
        view = broker.peers().view();
        olderLiveBroker = broker.peers().probe("borrows-segments");
        controller = broker.controllerLink();
    }

    /// Waits for a restore that this broker is carrying out.
    State state(String run) throws IOException, InterruptedException {
        enter();
        try {
            return new State(olderBroker().orElse(null), unfinished(run).orElse(null));
        } finally {
            turn.unlock();
        }
    }

    private Optional<Outcome> unfinished(String run) throws IOException {
        Optional<String> json =
                RestoreOutcomes.of(view.metadata().image().configs(), run, broker.clock().millis());
        if (json.isEmpty()) {
            return Optional.empty();
        }
        // An operator who has deleted what it brought wants it anew.
        return Optional.of(Json.LENIENT.readValue(json.get(), Outcome.class))
                .filter(outcome ->
                        outcome.topics().stream()
                                .allMatch(topic ->
                                        view.metadata()
                                                .topic(Uuid.fromString(topic.topicId()))
                                                .isPresent()));
    }

    /// A broker that is down tells its version by its registration.
    private Optional<Integer> olderBroker() {
        return Capabilities.PACKS_2.lackedBy(view.metadata().image()).stream()
                .filter(id -> id != view.nodeId() && view.aliveAt(id).isEmpty())
                .findFirst()
                .or(() -> olderLiveBroker.get().join());
    }

    /// Sees a plan before the controller does, and throws to refuse it.
    interface Check {
        void of(TopicRestorePlan plan) throws RecoveryException;
    }

    /// Plans a restore, and asks whether the controller would accept it. A plan in which something
    /// is lost is given too; it cannot be run.
    ///
    /// @param keep whether the [#run] that follows may use this plan
    /// @throws PlanMeter.TooLarge it does not fit into this broker's heap
    TopicRestoreJob plan(String run, TopicRequest request, Check check, boolean keep)
            throws RecoveryException, IOException, InterruptedException {
        enter();
        try {
            kept = null;
            TopicRestoreJob job = planned(run, request, check);
            if (keep) {
                kept =
                        new Kept(
                                job,
                                broker.clock()
                                        .instant()
                                        .plus(
                                                request.naming().inPlace()
                                                        ? IN_PLACE_PLAN_KEPT
                                                        : PLAN_KEPT));
            }
            return job;
        } finally {
            turn.unlock();
        }
    }

    /// Carries a restore out, by the plan that was kept for it or else by a new one. If an earlier
    /// try has opened the topics, it only tells what that did.
    ///
    /// @throws PlanMeter.TooLarge as [#plan]
    Outcome run(String run, TopicRequest request, Check check)
            throws RecoveryException, IOException, InterruptedException {
        enter();
        try {
            Optional<Outcome> done = unfinished(run);
            if (done.isPresent()) {
                return done.get();
            }
            requireAllCanBorrow();
            forgetOldPlan();
            Kept planned = kept;
            kept = null;
            boolean fits =
                    planned != null
                            && planned.job().run().equals(run)
                            && planned.job().plan().request().equals(request);
            TopicRestoreJob job =
                    planned != null && fits ? planned.job() : planned(run, request, check);
            if (fits) {
                check.of(job.plan());
            }
            job.requireWhole();
            return lend(job);
        } finally {
            turn.unlock();
        }
    }

    private TopicRestoreJob planned(String run, TopicRequest request, Check check)
            throws RecoveryException, IOException {
        var job =
                new TopicRestoreJob(
                        run,
                        TopicRestorePlan.of(
                                new PlanMeter(store, Runtime.getRuntime().maxMemory() / HEAP_PARTS),
                                request),
                        store,
                        broker.identity().generation(),
                        broker.policies().defaults());
        check.of(job.plan());
        if (job.plan().sources().stream().allMatch(source -> source.lost().isEmpty())) {
            open(job.trial(), true);
        }
        return job;
    }

    void requireAllCanBorrow() throws RecoveryException {
        Optional<Integer> older = olderBroker();
        if (older.isPresent()) {
            throw new RecoveryException(
                    "a broker does not answer, or its version cannot read borrowed segments: broker="
                            + older.get());
        }
    }

    /// The restores whose topics are open and that are not finished, by run. Does not wait.
    Map<String, Outcome> unfinished() throws IOException {
        Map<String, Outcome> all = new TreeMap<>();
        for (String run :
                RestoreOutcomes.runs(view.metadata().image().configs(), broker.clock().millis())) {
            unfinished(run).ifPresent(outcome -> all.put(run, outcome));
        }
        return all;
    }

    private Outcome lend(TopicRestoreJob job) throws RecoveryException, IOException {

        Map<TopicTarget, TopicSource> targets = job.targets();
        try {
            List<RestoredTopic> written =
                    new TopicLoan(
                                    store,
                                    "varve broker " + view.nodeId(),
                                    broker.clock(),
                                    new SecureRandom())
                            .run(targets);
            Outcome outcome = job.outcome(written, false);
            TopicsToRestore opening = job.opening(written, outcome);

            open(opening, false);
            written.forEach(topic ->
                    LOG.info(
                            "topic restored: topic={}, id={}, from={}.{}, cut={}",
                            topic.name(),
                            topic.id(),
                            topic.fromName(),
                            topic.fromId(),
                            job.plan().cut().map(Instant::toString).orElse("newest")));
            return outcome;
        } catch (RecoveryException e) {
            for (TopicTarget target : targets.keySet()) {
                if (view.metadata().topic(target.id()).isEmpty()) {
                    TopicHolds.abandon(store, target.name(), target.id());
                }
            }
            throw e;
        }
    }

    /// Makes topics known whose manifests are in the bucket.
    void open(TopicsToRestore topics, boolean checkOnly) throws RecoveryException, IOException {
        ApiError error = controller.restoreTopics(topics, checkOnly).join();
        if (UNCLEAR.contains(error.error())) {
            throw new IOException(
                    "the controller did not confirm the restore: " + error.messageWithFallback());
        }
        if (error.is(Errors.TOPIC_ALREADY_EXISTS)) {
            String what = "a topic of this name already exists";
            String where =
                    topics.topics().stream()
                            .map(TopicToRestore::name)
                            .filter(name -> view.metadata().topic(name).isPresent())
                            .findFirst()
                            .map(name -> "topic=" + name)
                            .orElse(error.messageWithFallback());
            throw new RecoveryException(
                    new Failure(
                            what,
                            where,
                            "give --as NEW to restore beside it, or --in-place to replace it"),
                    new Failure(what, where, "choose another name"));
        }
        if (error.isFailure()) {
            throw new RecoveryException(error.messageWithFallback() + ": error=" + error.error());
        }
    }

    /// Forgets the outcome.
    void finish(String run) throws IOException {
        ApiError error = controller.finishRestore(run).join();
        if (error.isFailure()) {
            throw new IOException(
                    "the topics are open, but the controller did not note the end of the restore: "
                            + error.messageWithFallback());
        }
    }

    /// Frees the memory of a plan that nobody has confirmed. To be called from time to time.
    public void forgetOldPlan() {
        Kept planned = kept;
        if (planned != null && broker.clock().instant().isAfter(planned.until())) {
            kept = null;
        }
    }

    private void enter() throws IOException, InterruptedException {
        if (!turn.tryLock(TURN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("this broker is busy with another restore of topics");
        }
    }
}
