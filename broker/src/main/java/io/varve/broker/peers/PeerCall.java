// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.peers;

import io.varve.broker.config.HostPort;
import io.varve.manifest.PartitionId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A question that brokers ask each other, with its answer. [PeerRouter#call] defines it. A broker
/// that is itself the addressee answers without the network and without a time limit.
///
/// After a failure the outcome is unknown. A broker whose version lacks the call fails it.
/// Thread-safe; only [#toLeadersOf] blocks.
public final class PeerCall<Q, A> {
    private static final Logger LOG = LoggerFactory.getLogger(PeerCall.class);

    private final PeerRouter router;
    private final String name;
    private final Codec<Q> question;
    private final Codec<A> answer;
    private final Duration limit;
    private final Function<Q, CompletableFuture<A>> here;

    PeerCall(
            PeerRouter router,
            String name,
            Codec<Q> question,
            Codec<A> answer,
            Duration limit,
            Function<Q, CompletableFuture<A>> here) {
        this.router = router;
        this.name = name;
        this.question = question;
        this.answer = answer;
        this.limit = limit;
        this.here = here;
    }

    /// The same call with another time limit.
    public PeerCall<Q, A> within(Duration other) {
        return new PeerCall<>(router, name, question, answer, other, here);
    }

    /// Asks this broker.
    public CompletableFuture<A> here(Q asked) {
        return CompletableFuture.completedFuture(asked).thenCompose(here);
    }

    public CompletableFuture<A> toBroker(int broker, Q asked) {
        return broker == router.view().nodeId()
                ? here(asked)
                : send(broker, router.view().address(broker), asked);
    }

    /// As [#toBroker], but it fails at once for a broker that is fenced.
    private CompletableFuture<A> toLiveBroker(int broker, Q asked) {
        return broker == router.view().nodeId()
                ? here(asked)
                : send(broker, router.view().aliveAt(broker), asked);
    }

    private CompletableFuture<A> send(int broker, Optional<HostPort> address, Q asked) {
        return address.map(at ->
                        router.client()
                                .ask(at.toString(), name, question.writer().apply(asked), limit)
                                .thenApply(answer.reader()))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(
                                new IOException(
                                        "broker is down, or has no known address: broker="
                                                + broker)));
    }

    /// As [#toOtherBrokers], and asks this one too.
    public SortedMap<Integer, CompletableFuture<A>> toLiveBrokers(Q asked) {
        SortedMap<Integer, CompletableFuture<A>> answers = toOtherBrokers(asked);
        answers.put(router.view().nodeId(), here(asked));
        return answers;
    }

    /// Asks all other brokers that are not fenced. The answers are by node id.
    public SortedMap<Integer, CompletableFuture<A>> toOtherBrokers(Q asked) {
        PeerView view = router.view();
        SortedMap<Integer, CompletableFuture<A>> answers = new TreeMap<>();
        for (int broker : view.metadata().image().cluster().brokers().keySet()) {
            if (broker != view.nodeId() && view.aliveAt(broker).isPresent()) {
                answers.put(broker, toBroker(broker, asked));
            }
        }

        return answers;
    }

    public CompletableFuture<A> toController(Q asked) {
        return router.isController() ? here(asked) : toOtherController(asked);
    }

    /// For a caller that has found out by other means that this broker cannot answer.
    public CompletableFuture<A> toOtherController(Q asked) {
        return router.askOtherController(name, question.writer().apply(asked), limit)
                .thenApply(answer.reader());
    }

    /// Asks the leader of a data shard.
    public CompletableFuture<A> toLeader(int shard, Q asked) {
        OptionalInt leader = router.leaders().of(shard);
        return leader.isPresent()
                ? toBroker(leader.getAsInt(), asked)
                : CompletableFuture.failedFuture(
                        new IllegalStateException("shard has no known leader: shard=" + shard));
    }

    /// Says how a question about many partitions is shared out among their leaders.
    ///
    /// @param question makes the question about the items of one leader
    /// @param answers gives one result for each of these items, in their order
    public record ByPartition<I, Q, A, R>(
            Function<I, PartitionId> partition,
            int itemsPerCall,
            Function<List<I>, Q> question,
            Function<A, List<R>> answers) {}

    /// Asks each leader about its items, all at once. Blocks.
    ///
    /// @param silent these brokers are not asked; a broker that does not answer is added
    /// @return the results that came, by item
    public <I, R> Map<I, R> toLeadersOf(
            List<I> items, ByPartition<I, Q, A, R> how, Set<Integer> silent) {
        Map<Integer, OptionalInt> leaderOfShard = new HashMap<>();
        Map<Integer, List<I>> byLeader = new HashMap<>();
        for (I item : items) {
            router.view()
                    .metadata()
                    .placement(how.partition().apply(item))
                    .map(place ->
                            leaderOfShard.computeIfAbsent(place.shard(), router.leaders()::of))
                    .orElse(OptionalInt.empty())
                    .ifPresent(leader ->
                            byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(item));
        }
        byLeader.keySet().removeAll(silent);
        List<Asked<I, A>> calls = new ArrayList<>();
        byLeader.forEach((leader, led) -> {
            for (int from = 0; from < led.size(); from += how.itemsPerCall()) {
                List<I> some = led.subList(from, Math.min(led.size(), from + how.itemsPerCall()));
                calls.add(
                        new Asked<>(
                                leader, some, toLiveBroker(leader, how.question().apply(some))));
            }
        });
        Map<I, R> found = new HashMap<>();
        for (Asked<I, A> call : calls) {
            try {
                List<R> results = how.answers().apply(call.answer().join());
                for (int i = 0; i < Math.min(call.items().size(), results.size()); i++) {
                    found.put(call.items().get(i), results.get(i));
                }
            } catch (CompletionException e) {
                silent.add(call.leader());
                LOG.debug("a leader does not answer: call={}, broker={}", name, call.leader(), e);
            }
        }
        return found;
    }

    private record Asked<I, A>(int leader, List<I> items, CompletableFuture<A> answer) {}
}
