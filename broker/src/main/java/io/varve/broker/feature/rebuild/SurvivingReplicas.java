// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.rebuild;

import io.varve.broker.cluster.ShardArchiving;
import io.varve.broker.cluster.ShardRuntime;
import io.varve.broker.cluster.ShardRuntimes;
import io.varve.broker.config.HostPort;
import io.varve.broker.http.AdminView.UnavailableException;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.peers.PeerView;
import io.varve.broker.peers.ShardCalls;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.RaftGroupHandle;
import io.varve.broker.shard.LocalShard;
import io.varve.broker.shard.ShardArchiveSource;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.objectstore.Causes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.metadata.BrokerRegistration;
import org.jspecify.annotations.Nullable;

/// Asks all brokers what they still have of a shard that is to be rebuilt, and has them put it into
/// the bucket. Thread-safe; blocks.
final class SurvivingReplicas {

    /// A replica that is still applying its log then goes on, and answers the next run.
    private static final Duration LOOK_LIMIT = Duration.ofSeconds(15);

    /// For applying a log, and for putting it into the bucket.
    private static final Duration WORK_LIMIT = Duration.ofSeconds(60);

    private final ShardRuntimes runtimes;
    private final String peer;
    private final PeerView view;
    private final PeerClient peers;
    private final PeerCall<Question, Answer> look;
    private final PeerCall<Question, Answer> save;

    /// One replica as its broker tells it.
    ///
    /// @param peer its name in the Raft group
    /// @param voters the group as it knows it; empty when it was never taken in
    /// @param ends of what it knows to be committed, by [PartitionId#toString]
    record Survivor(
            int nodeId,
            String peer,
            boolean leads,
            long term,
            List<String> voters,
            long appliedEndIndex,
            Map<String, Long> ends) {
        long endOf(PartitionId id) {
            return ends.getOrDefault(id.toString(), 0L);
        }
    }

    /// @param metadataEnd the broker applies the metadata up to here first
    private record Question(int generation, int shard, int incarnation, long metadataEnd) {}

    private record Answer(@Nullable Survivor survivor) {}

    /// @param peer this broker's name in Raft groups
    SurvivingReplicas(ShardRuntimes runtimes, String peer, PeerRouter router) {
        this.runtimes = runtimes;
        this.peer = peer;
        this.view = router.view();
        this.peers = router.client();
        Codec<Question> question = Codec.json(Question.class);
        Codec<Answer> answer = Codec.json(Answer.class);
        look =
                router.call(
                        "rebuild-look",
                        question,
                        answer,
                        LOOK_LIMIT,
                        router.blocking(asked -> answer(asked, false)));
        save =
                router.call(
                        "rebuild-save",
                        question,
                        answer,
                        WORK_LIMIT.multipliedBy(2),
                        router.blocking(asked -> answer(asked, true)));
    }

    /// The replicas on all brokers that answer.
    ///
    /// @throws UnavailableException a live broker does not
    List<Survivor> look(ShardId shard) throws UnavailableException, InterruptedException {
        return ask(look, shard);
    }

    /// As [#look], after they have journaled what they know to be committed. The leaders of all
    /// other shards flush: the bucket must tell what became of transactions and groups.
    List<Survivor> save(ShardId shard) throws UnavailableException, InterruptedException {
        return ask(save, shard);
    }

    /// The brokers that lead the shard or could elect a leader; empty when there are none.
    static List<Integer> majority(List<Survivor> survivors) {
        List<String> voters =
                survivors.stream()
                        .filter(each -> !each.voters().isEmpty())
                        .max(Comparator.comparingLong(Survivor::appliedEndIndex))
                        .map(Survivor::voters)
                        .orElse(List.of());
        List<Integer> there =
                survivors.stream()
                        .filter(each -> voters.contains(each.peer()))
                        .map(Survivor::nodeId)
                        .toList();
        return 2 * there.size() > voters.size() ? there : List.of();
    }

    private List<Survivor> ask(PeerCall<Question, Answer> call, ShardId shard)
            throws UnavailableException, InterruptedException {
        var question =
                new Question(
                        shard.generation(),
                        shard.shard(),
                        shard.incarnation(),
                        view.metadata().appliedEnd());
        Map<Integer, CompletableFuture<Answer>> asked = new TreeMap<>();
        for (BrokerRegistration broker : view.metadata().image().cluster().brokers().values()) {
            asked.put(
                    broker.id(),
                    isUp(broker, shard)
                            .thenCompose(up ->
                                    up
                                            ? call.toBroker(broker.id(), question)
                                            : CompletableFuture.completedFuture(new Answer(null))));
        }
        List<Survivor> survivors = new ArrayList<>();
        for (var broker : asked.entrySet()) {
            try {
                Optional.ofNullable(broker.getValue().get().survivor()).ifPresent(survivors::add);
            } catch (ExecutionException e) {
                throw new UnavailableException(
                        PeerClient.isUnknownMethod(e)
                                ? "a broker runs an older version, upgrade it first: broker="
                                        + broker.getKey()
                                : "a broker has just stopped, or cannot reach the bucket: broker="
                                        + broker.getKey()
                                        + ", error="
                                        + Causes.of(e));
            }
        }
        return survivors;
    }

    /// A broker that starts has its replicas before the controller takes it for alive.
    private CompletableFuture<Boolean> isUp(BrokerRegistration broker, ShardId shard) {
        Optional<HostPort> address = view.address(broker.id());
        return broker.fenced() && broker.id() != view.nodeId() && address.isPresent()
                ? ShardCalls.runs(peers, address.get().toString(), shard.shard())
                : CompletableFuture.completedFuture(true);
    }

    private Answer answer(Question question, boolean saves) {
        ShardId shard =
                new ShardId(question.generation(), question.shard(), question.incarnation());
        try {
            Survivor survivor = null;
            if (saves) {
                var _ =
                        view.metadata()
                                .whenApplied(question.metadataEnd())
                                .get(WORK_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            }
            for (ShardRuntime runtime : runtimes.all()) {
                Optional<RaftGroupHandle> raft = runtime.shard().raft();
                if (runtime.id().equals(shard) && raft.isPresent()) {
                    survivor = describe(runtime, raft.get());
                    if (saves) {
                        runtime.archiving()
                                .ship(
                                        ShardArchiveSource.ofReplica(
                                                runtime.shard(), runtime.log()),
                                        WORK_LIMIT);
                    }
                } else if (saves && runtime.shard().leadsForSure()) {
                    flush(runtime);
                }
            }
            return new Answer(survivor);
        } catch (ExecutionException | TimeoutException e) {
            throw new CompletionException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(e);
        }
    }

    private static void flush(ShardRuntime runtime)
            throws ExecutionException, TimeoutException, InterruptedException {
        Optional<ShardArchiving.Running> running = runtime.archiving().running();
        if (running.isPresent()) {
            var _ =
                    running.get()
                            .archiver()
                            .flush(running.get().source().appliedEndIndex())
                            .get(WORK_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private Survivor describe(ShardRuntime runtime, RaftGroupHandle raft)
            throws InterruptedException, TimeoutException {
        LocalShard shard = runtime.shard();
        long committed = raft.recallCommitted();
        long beganNs = System.nanoTime();
        while (shard.appliedEndIndex() < committed) {
            if (System.nanoTime() - beganNs > WORK_LIMIT.toNanos()) {
                throw new TimeoutException(
                        "the replica has not applied its log: shard=" + shard.id());
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
        long applied = shard.appliedEndIndex();
        Map<String, Long> ends = new HashMap<>();
        shard.partitions()
                .forEach(partition ->
                        ends.put(partition.id().toString(), partition.highWatermark()));
        return new Survivor(
                view.nodeId(),
                peer,
                shard.leadsForSure(),
                raft.role().term(),
                raft.members().voters().stream().map(member -> member.name().toString()).toList(),
                applied,
                ends);
    }
}
