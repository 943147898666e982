// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.peers;

import io.varve.broker.config.HostPort;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerHandler;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.requests.ApiError;

/// Carries calls between this broker and the others. A call is defined here once, before the shards
/// start; from then on this broker answers it and can make it. Thread-safe.
public final class PeerRouter {
    private static final Duration PROBE_LIMIT = Duration.ofSeconds(2);

    private final ShardLeaders leaders;
    private final PeerClient client;
    private final BooleanSupplier isController;
    private final Executor background;
    private final Map<String, PeerHandler> handlers = new ConcurrentHashMap<>();

    /// @param background runs the answers that block
    public PeerRouter(
            ShardLeaders leaders,
            PeerClient client,
            BooleanSupplier isController,
            Executor background) {
        this.leaders = leaders;
        this.client = client;
        this.isController = isController;
        this.background = background;
    }

    /// Defines a call whose answer does not block.
    ///
    /// @param limit for the answer of another broker
    public <Q, A> PeerCall<Q, A> call(
            String name,
            Codec<Q> question,
            Codec<A> answer,
            Duration limit,
            Function<Q, CompletableFuture<A>> here) {
        PeerCall<Q, A> call = new PeerCall<>(this, name, question, answer, limit, here);
        serve(
                Map.of(
                        name,
                        bytes ->
                                call.here(question.reader().apply(bytes))
                                        .thenApply(answer.writer())));
        return call;
    }

    /// Defines a call that changes the metadata. An error fails the call, so that the asker tries
    /// the next broker.
    public <Q> PeerCall<Q, Boolean> change(
            String name,
            Codec<Q> question,
            Duration limit,
            Function<Q, CompletableFuture<ApiError>> change) {
        return call(
                name,
                question,
                Codec.EMPTY,
                limit,
                asked ->
                        change.apply(asked)
                                .thenApply(error -> {
                                    if (error.isFailure()) {
                                        throw error.exception();
                                    }
                                    return true;
                                }));
    }

    /// An answer that runs on a thread of its own, and so may block.
    public <Q, A> Function<Q, CompletableFuture<A>> blocking(Function<Q, A> answer) {
        return question -> CompletableFuture.supplyAsync(() -> answer.apply(question), background);
    }

    /// An answer that fails unless this broker is the controller, so that the asker tries the next.
    public <Q, A> Function<Q, CompletableFuture<A>> onController(
            Function<Q, CompletableFuture<A>> answer) {
        return question ->
                isController()
                        ? answer.apply(question)
                        : CompletableFuture.failedFuture(
                                new NotControllerException("this broker is not the controller"));
    }

    /// Defines a call by which versions from before [io.varve.broker.metadata.Capability] tell that
    /// they have a feature.
    ///
    /// @return finds the first live broker that does not answer it
    public Supplier<CompletableFuture<Optional<Integer>>> probe(String name) {
        PeerCall<Boolean, Boolean> probe =
                call(
                        name,
                        Codec.EMPTY,
                        Codec.EMPTY,
                        PROBE_LIMIT,
                        CompletableFuture::completedFuture);
        return () -> {
            CompletableFuture<Optional<Integer>> first =
                    CompletableFuture.completedFuture(Optional.empty());
            for (var asked : probe.toOtherBrokers(true).entrySet()) {
                first =
                        first.thenCombine(
                                asked.getValue().exceptionally(_ -> false),
                                (found, knows) ->
                                        found.isPresent() || knows
                                                ? found
                                                : Optional.of(asked.getKey()));
            }
            return first;
        };
    }

    /// Answers calls that do their own encoding.
    public void serve(Map<String, PeerHandler> more) {
        more.forEach((name, handler) -> {
            if (handlers.putIfAbsent(name, handler) != null) {
                throw new IllegalArgumentException("a call is defined twice: name=" + name);
            }
        });
    }

    /// All that other brokers may ask, by name.
    public Map<String, PeerHandler> handlers() {
        return Map.copyOf(handlers);
    }

    public PeerView view() {
        return leaders.peers();
    }

    public ShardLeaders leaders() {
        return leaders;
    }

    public PeerClient client() {
        return client;
    }

    public boolean isController() {
        return isController.getAsBoolean();
    }

    /// Asks the controller on another broker. While none is known, it asks each seed in turn.
    ///
    /// @return fails when no broker answered as the controller
    public CompletableFuture<byte[]> askOtherController(
            String name, byte[] question, Duration limit) {
        return ask(name, question, limit, view().controllers().iterator());
    }

    private CompletableFuture<byte[]> ask(
            String name, byte[] question, Duration limit, Iterator<HostPort> left) {
        if (!left.hasNext()) {
            return CompletableFuture.failedFuture(
                    new NotControllerException("no controller is known, or it does not answer"));
        }
        return client.ask(left.next().toString(), name, question, limit)
                .exceptionallyCompose(error ->
                        left.hasNext()
                                ? ask(name, question, limit, left)
                                : CompletableFuture.failedFuture(error));
    }
}
