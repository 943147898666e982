// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.http.RestoreReview;
import io.varve.broker.http.TopicRestoreView;
import io.varve.broker.metadata.TopicPolicies;
import io.varve.broker.metadata.TopicsToRestore;
import io.varve.broker.peers.ControllerLink;
import io.varve.broker.peers.PeerView;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerHandler;
import io.varve.manifest.metadata.BrokerSettings;
import io.varve.manifest.metadata.ClusterSettings;
import io.varve.manifest.metadata.RestoreOutcomes;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.objectstore.ObjectStore;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.topic.RestoredTopic;
import io.varve.recovery.topic.TopicHolds;
import io.varve.recovery.topic.TopicLoan;
import io.varve.recovery.topic.TopicRequest;
import io.varve.recovery.topic.TopicRestorePlan;
import io.varve.recovery.topic.TopicSource;
import io.varve.recovery.topic.TopicTarget;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Restores topics within this cluster's bucket, on the broker that was asked (decision 0052). One
/// at a time, because a plan holds the indexes of the cluster's journals. A restore goes on when
/// its command is killed. Thread-safe.
public final class TopicRestores implements TopicRestoreView {
    private static final Logger LOG = LoggerFactory.getLogger(TopicRestores.class);

    /// Answered by brokers that read borrowed rows.
    private static final String BORROWS = "borrows-segments";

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

    private final Parts parts;
    private final PeerView view;
    private final PeerClient peers;
    private final ControllerLink controller;
    private final ReentrantLock turn = new ReentrantLock();
    private volatile @Nullable Kept kept;

    /// @param random thread-safe
    public record Parts(
            ObjectStore store,
            int generation,
            TopicPolicies policies,
            InstantSource clock,
            RandomGenerator random) {}

    private record Kept(TopicRestoreJob job, Instant until) {}

    public TopicRestores(Parts parts, PeerView view, PeerClient peers, ControllerLink controller) {
        this.parts = parts;
        this.view = view;
        this.peers = peers;
        this.controller = controller;
    }

    public static Map<String, PeerHandler> handler() {
        return Map.of(BORROWS, _ -> CompletableFuture.completedFuture(new byte[0]));
    }

    @Override
    public State state(String run) throws IOException, InterruptedException {
        enter();
        try {
            return new State(olderBroker().orElse(null), unfinished(run).orElse(null));
        } finally {
            turn.unlock();
        }
    }

    private Optional<Outcome> unfinished(String run) throws IOException {
        Optional<String> json =
                RestoreOutcomes.of(view.metadata().image().configs(), run, parts.clock().millis());
        if (json.isEmpty()) {
            return Optional.empty();
        }
        // An operator who has deleted what it brought wants it anew.
        return Optional.of(JSON.readValue(json.get(), Outcome.class))
                .filter(outcome ->
                        outcome.topics().stream()
                                .allMatch(topic ->
                                        view.metadata()
                                                .topic(Uuid.fromString(topic.topicId()))
                                                .isPresent()));
    }

    /// A broker that is down tells its version by the keys among its settings.
    private Optional<Integer> olderBroker() {
        MetadataImage image = view.metadata().image();
        Map<Integer, BrokerSettings> settings = ClusterSettings.of(image).brokers();
        return image.cluster().brokers().keySet().stream()
                .filter(broker -> broker != view.nodeId() && view.aliveAt(broker).isEmpty())
                .filter(broker ->
                        !settings.containsKey(broker)
                                || !settings.get(broker)
                                        .topicDefaults()
                                        .containsKey(RestoreWindow.KEY))
                .findFirst()
                .or(() -> OlderBrokers.first(view, peers, BORROWS).join());
    }

    @Override
    public Planning plan(String run, TopicRequest request)
            throws RecoveryException, IOException, InterruptedException {
        enter();
        try {
            kept = null;
            TopicRestoreJob job = checked(run, request);
            kept =
                    new Kept(
                            job,
                            parts.clock()
                                    .instant()
                                    .plus(
                                            request.naming().inPlace()
                                                    ? IN_PLACE_PLAN_KEPT
                                                    : PLAN_KEPT));
            return new Planning(job.preview(parts.clock().millis()));
        } catch (PlanMeter.TooLarge e) {
            LOG.warn("a restore of topics is left to its command: {}", e.getMessage());
            return new Planning(null);
        } finally {
            turn.unlock();
        }
    }

    private TopicRestoreJob checked(String run, TopicRequest request)
            throws RecoveryException, IOException {
        TopicRestoreJob job = planned(run, request);
        open(job.trial(), true);
        return job;
    }

    private TopicRestoreJob planned(String run, TopicRequest request)
            throws RecoveryException, IOException {
        return new TopicRestoreJob(
                run,
                TopicRestorePlan.of(
                        new PlanMeter(parts.store(), Runtime.getRuntime().maxMemory() / HEAP_PARTS),
                        request),
                parts.store(),
                parts.generation(),
                parts.policies().defaults());
    }

    @Override
    public RestoreReview review(TopicRequest request, Consumer<TopicRestorePlan> check)
            throws RecoveryException, IOException, InterruptedException {
        enter();
        try {
            TopicRestoreJob job = plannedAnew("review", request, check);
            if (job.plan().sources().stream().allMatch(source -> source.lost().isEmpty())) {
                open(job.trial(), true);
            }
            return RestoreReview.of(job.plan(), job.preview(parts.clock().millis()));
        } finally {
            turn.unlock();
        }
    }

    @Override
    public Outcome runChecked(String run, TopicRequest request, Consumer<TopicRestorePlan> check)
            throws RecoveryException, IOException, InterruptedException {
        enter();
        try {
            TopicRestoreJob job = plannedAnew(run, request, check);
            open(job.trial(), true);
            return lend(job);
        } finally {
            turn.unlock();
        }
    }

    private TopicRestoreJob plannedAnew(
            String run, TopicRequest request, Consumer<TopicRestorePlan> check)
            throws RecoveryException, IOException {
        requireAllCanBorrow();
        kept = null;
        try {
            TopicRestoreJob job = planned(run, request);
            check.accept(job.plan());
            return job;
        } catch (PlanMeter.TooLarge e) {
            throw new RecoveryException(
                    e.getMessage() + "; `varve recover run --topic` makes it on its own machine");
        }
    }

    private void requireAllCanBorrow() throws RecoveryException {
        Optional<Integer> older = olderBroker();
        if (older.isPresent()) {
            throw new RecoveryException(
                    "a broker does not answer, or its version cannot read borrowed segments: broker="
                            + older.get());
        }
    }

    @Override
    public Map<String, Outcome> unfinished() throws IOException {
        Map<String, Outcome> all = new TreeMap<>();
        for (String run :
                RestoreOutcomes.runs(view.metadata().image().configs(), parts.clock().millis())) {
            unfinished(run).ifPresent(outcome -> all.put(run, outcome));
        }
        return all;
    }

    @Override
    public Outcome run(String run, TopicRequest request)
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
            return lend(
                    planned != null
                                    && planned.job().run().equals(run)
                                    && planned.job().plan().request().equals(request)
                            ? planned.job()
                            : checked(run, request));
        } catch (PlanMeter.TooLarge e) {
            throw new IOException(e.getMessage(), e);
        } finally {
            turn.unlock();
        }
    }

    private Outcome lend(TopicRestoreJob job) throws RecoveryException, IOException {

        Map<TopicTarget, TopicSource> targets = job.targets();
        try {
            List<RestoredTopic> written =
                    new TopicLoan(
                                    parts.store(),
                                    "varve broker " + view.nodeId(),
                                    parts.clock(),
                                    parts.random())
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
                    TopicHolds.abandon(parts.store(), target.name(), target.id());
                }
            }
            throw e;
        }
    }

    @Override
    public void open(TopicsToRestore topics, boolean checkOnly)
            throws RecoveryException, IOException {
        ApiError error = controller.restoreTopics(topics, checkOnly).join();
        if (UNCLEAR.contains(error.error())) {
            throw new IOException(
                    "the controller did not confirm the restore: " + error.messageWithFallback());
        }
        if (error.is(Errors.TOPIC_ALREADY_EXISTS)) {
            throw new RecoveryException(
                    error.messageWithFallback()
                            + " Give --as NEW to restore beside it, or --in-place to replace it");
        }
        if (error.isFailure()) {
            throw new RecoveryException(error.messageWithFallback() + ": error=" + error.error());
        }
    }

    @Override
    public void finish(String run) throws IOException {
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
        if (planned != null && parts.clock().instant().isAfter(planned.until())) {
            kept = null;
        }
    }

    private void enter() throws IOException, InterruptedException {
        if (!turn.tryLock(TURN_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("this broker is busy with another restore of topics");
        }
    }
}
