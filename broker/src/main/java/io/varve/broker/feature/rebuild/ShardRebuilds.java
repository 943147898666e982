// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rebuild;

import io.varve.broker.cluster.Ticks;
import io.varve.broker.feature.rebuild.RebuildView.Finished;
import io.varve.broker.feature.rebuild.RebuildView.Rebuild;
import io.varve.broker.feature.rebuild.RebuildView.RefusedException;
import io.varve.broker.http.AdminView.UnavailableException;
import io.varve.broker.metadata.Controller;
import io.varve.broker.metadata.RebuildChanges;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.peers.PeerView;
import io.varve.broker.service.BrokerContext;
import io.varve.manifest.ShardId;
import io.varve.manifest.metadata.ShardRebuild;
import io.varve.manifest.metadata.ShardRow;
import io.varve.objectstore.Causes;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.governed.Priority;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Rebuilds shards for the admin API: on this broker if it is the controller, else by asking that
/// one. A controller works on one request at a time. Thread-safe; blocks.
final class ShardRebuilds {

    /// Below the time that a command waits for an answer.
    private static final Duration ASK_LIMIT = Duration.ofMinutes(9);

    private static final Duration LEADER_LIMIT = Duration.ofSeconds(60);
    private static final Duration TICK_LIMIT = Duration.ofSeconds(5);
    private static final String WHOLE_CLUSTER =
            "the metadata shard cannot be rebuilt while the cluster runs. If most of its brokers have lost their disks, stop all brokers and restore the whole cluster with `varve recover run --cluster`: see docs/lost-disks.md#the-metadata-shard";

    /// What shards are rebuilt with.
    public record Parts(
            int generation,
            Controller controller,
            PeerView view,
            ObjectStore store,
            InstantSource clock) {}

    private enum Step {
        PLAN,
        RUN,
        FINISH
    }

    private record Question(Step step, int shard) {}

    /// Exactly one field is set.
    private record Answer(
            @Nullable Rebuild rebuild,
            @Nullable Finished finished,
            @Nullable String refused,
            @Nullable String unavailable) {}

    private final Parts parts;
    private final SurvivingReplicas survivors;
    private final PeerCall<Question, Answer> rebuild;
    private final Ticks ticks;

    private final ReentrantLock working = new ReentrantLock();

    ShardRebuilds(BrokerContext broker) {
        PeerRouter router = broker.peers();
        parts =
                new Parts(
                        broker.identity().generation(),
                        broker.controller(),
                        router.view(),
                        broker.bucket(Priority.READ),
                        broker.clock());
        survivors = new SurvivingReplicas(broker.shards(), broker.identity().peerId(), router);
        ticks = broker.ticks();
        // The work goes on when the asker has gone.
        rebuild =
                router.call(
                        "rebuild-shard",
                        Codec.json(Question.class),
                        Codec.json(Answer.class),
                        ASK_LIMIT,
                        router.onController(router.blocking(this::answer)));
    }

    /// Tells what a rebuild would do. Changes nothing.
    Rebuild plan(int shard) throws RefusedException, UnavailableException, InterruptedException {
        return Objects.requireNonNull(ask(new Question(Step.PLAN, shard)).rebuild());
    }

    /// Gives the shard new replicas that begin from the bucket. Goes on with an interrupted run.
    Rebuild run(int shard) throws RefusedException, UnavailableException, InterruptedException {
        return Objects.requireNonNull(ask(new Question(Step.RUN, shard)).rebuild());
    }

    /// Waits until the rebuilt shard has a leader, and has a tick taken.
    Finished finish(int shard) throws RefusedException, UnavailableException, InterruptedException {
        return Objects.requireNonNull(ask(new Question(Step.FINISH, shard)).finished());
    }

    private Answer ask(Question question)
            throws RefusedException, UnavailableException, InterruptedException {
        if (question.shard() == ShardId.METADATA_SHARD) {
            throw new RefusedException(WHOLE_CLUSTER);
        }
        Answer answer;
        try {
            answer = rebuild.toController(question).get();
        } catch (ExecutionException e) {
            throw new UnavailableException(
                    "the controller does not answer, or runs an older version: error="
                            + Causes.of(e)
                            + (parts.view().controller().get().isEmpty()
                                    ? "; no controller is known, and " + WHOLE_CLUSTER
                                    : ""));
        }
        if (answer.refused() != null) {
            throw new RefusedException(answer.refused());
        }
        if (answer.unavailable() != null) {
            throw new UnavailableException(answer.unavailable());
        }
        return answer;
    }

    private Answer answer(Question question) {
        try {
            if (!working.tryLock(ASK_LIMIT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new UnavailableException("another rebuild is still under way");
            }
            try {
                return step(question);
            } finally {
                working.unlock();
            }
        } catch (RefusedException e) {
            return new Answer(null, null, e.getMessage(), null);
        } catch (UnavailableException e) {
            return new Answer(null, null, null, e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Answer(null, null, null, "the controller stops");
        }
    }

    private Answer step(Question question)
            throws RefusedException, UnavailableException, InterruptedException {
        ShardRow row = row(question.shard());
        return switch (question.step()) {
            case PLAN ->
                    new Answer(new RebuildAttempt(parts, survivors, row).plan(), null, null, null);
            case RUN ->
                    new Answer(new RebuildAttempt(parts, survivors, row).run(), null, null, null);
            case FINISH -> new Answer(null, finishHere(question.shard()), null, null);
        };
    }

    private ShardRow row(int shard) throws RefusedException {
        return parts.view()
                .metadata()
                .shards()
                .row(shard)
                .orElseThrow(() ->
                        new RefusedException(
                                "no such shard: shard="
                                        + shard
                                        + "; `varve cluster shards` shows what there is"));
    }

    private Finished finishHere(int shard)
            throws RefusedException, UnavailableException, InterruptedException {
        if (ShardRebuild.isClosed(parts.view().metadata().image().configs(), shard)) {
            throw new UnavailableException(
                    "the rebuild has not placed new replicas yet: shard=" + shard);
        }
        long beganNs = System.nanoTime();
        while (row(shard).knownLeader().isEmpty()) {
            if (System.nanoTime() - beganNs > LEADER_LIMIT.toNanos()) {
                throw new UnavailableException(
                        "the new replicas have elected no leader yet, their logs say why: shard="
                                + shard
                                + ", brokers="
                                + row(shard).nodes());
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        Optional<String> noTick = ticks.takeNow(TICK_LIMIT);
        RebuildAttempt.await(new RebuildChanges(parts.controller()).finish(shard));
        return new Finished(row(shard).leader(), noTick.orElse(null));
    }
}
