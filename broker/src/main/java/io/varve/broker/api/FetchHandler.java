// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.network.Request;
import io.varve.broker.read.FetchWaiters;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestContext;

/// Fetch: reads all partitions of a request under one byte budget, and waits while there is less
/// than the client wants.
///
/// A fetch that needs the bucket is answered when all of it came, or with what came in time, as
/// Kafka does. A fetch of a few partitions at their tail stays on the thread of its connection;
/// others go to threads that may wait for the disk. Thread-safe.
final class FetchHandler {
    /// Kafka's `remote.fetch.max.wait.ms`: how long the bucket may keep the other partitions of a
    /// fetch waiting. What comes later is in the cache when the client asks again.
    private static final Duration BUCKET_WAIT = Duration.ofMillis(500);

    private final FetchSessions sessions = new FetchSessions();
    private final BiFunction<RequestContext, Set<TopicIdPartition>, Set<String>> unreadable;
    private final Supplier<Map<Uuid, String>> topicNames;
    private final FetchPass.Sources sources;
    private final FetchWaiters waiters;
    private final Executor workers;
    private final InstantSource clock;
    private final int responseBytesMax;

    /// @param unreadable those topics of some partitions that a user may not read
    /// @param topicNames of all topics, by id
    /// @param workers threads that may read the local disk
    /// @param responseBytesMax `fetch.max.bytes` of the broker
    FetchHandler(
            BiFunction<RequestContext, Set<TopicIdPartition>, Set<String>> unreadable,
            Supplier<Map<Uuid, String>> topicNames,
            FetchPass.Sources sources,
            FetchWaiters waiters,
            Executor workers,
            InstantSource clock,
            int responseBytesMax) {
        this.unreadable = unreadable;
        this.topicNames = topicNames;
        this.sources = sources;
        this.waiters = waiters;
        this.workers = workers;
        this.clock = clock;
        this.responseBytesMax = responseBytesMax;
    }

    CompletableFuture<FetchResponse> fetch(Request request, FetchRequest body) {
        if (body.isFromFollower()) {
            return refused(body, Errors.CLUSTER_AUTHORIZATION_FAILED);
        }
        CompletableFuture<FetchResponse> answer = new CompletableFuture<>();
        boolean isSmall = sessions.isSmall(body);
        run(isSmall, answer, () -> begin(request, body, isSmall, answer));
        return answer;
    }

    /// @param isQuick whether the step has little to do, and waits for no disk
    private void run(boolean isQuick, CompletableFuture<FetchResponse> answer, Runnable step) {
        if (isQuick) {
            attempt(answer, step);
        } else {
            workers.execute(() -> attempt(answer, step));
        }
    }

    /// What goes wrong on the way is the client's answer.
    private static void attempt(CompletableFuture<FetchResponse> answer, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException | Error failure) {
            answer.completeExceptionally(failure);
        }
    }

    private void begin(
            Request request,
            FetchRequest body,
            boolean isOnLoop,
            CompletableFuture<FetchResponse> answer) {
        long deadlineMs = clock.millis() + Math.max(0, body.maxWait());
        FetchWish wanted =
                FetchWish.of(
                        request.context().connectionId,
                        body,
                        sessions.of(body, topicNames.get()),
                        ids -> unreadable.apply(request.context(), ids));
        sessions.counted(body, wanted.partitions().size());
        FetchPass pass =
                new FetchPass(sources, wanted, Math.min(body.maxBytes(), responseBytesMax));
        run(
                !isOnLoop || pass.beginsInMemory(),
                answer,
                () -> {
                    pass.readAll();
                    start(new Fetch(request, body.minBytes(), pass, deadlineMs, answer));
                });
    }

    private static CompletableFuture<FetchResponse> refused(FetchRequest body, Errors error) {
        FetchResponse response = (FetchResponse) body.getErrorResponse(0, error.exception());
        response.data().setSessionId(FetchMetadata.INVALID_SESSION_ID);
        return CompletableFuture.completedFuture(response);
    }

    /// A fetch on its way.
    ///
    /// @param deadlineMs until when it may wait
    private record Fetch(
            Request request,
            int minBytes,
            FetchPass pass,
            long deadlineMs,
            CompletableFuture<FetchResponse> answer) {
        boolean wantsMore() {
            return !pass.isFilled(minBytes) && !pass.tellsMore() && request.isConnected();
        }

        void end() {
            answer.complete(pass.response(request.context().listenerName()));
        }
    }

    /// A fetch that got no memory for its records waits for it, as long as for the bucket.
    private void start(Fetch fetch) {
        FetchPass pass = fetch.pass();
        AnswerMemory.Claim claim = pass.starved().orElse(null);
        if (claim == null || pass.tellsMore()) {
            answerOrWait(fetch, true);
            return;
        }
        CompletableFuture<Boolean> waited = waiters.park(Set.of(), BUCKET_WAIT);
        CompletableFuture<Void> _ = claim.await().thenAccept(waited::complete);
        CompletableFuture<Void> _ =
                waited.thenAcceptAsync(
                        _ ->
                                attempt(
                                        fetch.answer(),
                                        () -> {
                                            try {
                                                pass.readLeftOut();
                                            } finally {
                                                claim.stopWaiting();
                                            }
                                            answerOrWait(fetch, true);
                                        }),
                        workers);
    }

    /// @param mayWait false when the time is over
    private void answerOrWait(Fetch fetch, boolean mayWait) {
        FetchPass pass = fetch.pass();
        while (mayWait && !pass.isLoading() && fetch.wantsMore()) {
            Duration left = Duration.ofMillis(fetch.deadlineMs() - clock.millis());
            if (!left.isPositive()) {
                break;
            }
            if (awaitRecords(fetch, left)) {
                return;
            }
            pass.readChanged();
        }
        pass.readGivenUp();
        if (pass.isLoading()) {
            awaitBucket(fetch);
        } else {
            fetch.end();
        }
    }

    private void awaitBucket(Fetch fetch) {
        CompletableFuture<Boolean> waited = waiters.park(Set.of(), BUCKET_WAIT);
        CompletableFuture<Void> _ =
                fetch.pass().loaded().whenComplete((_, _) -> waited.complete(true));
        CompletableFuture<Void> _ = waited.thenAccept(_ -> attempt(fetch.answer(), fetch::end));
    }

    /// Takes its place first and looks then, so that what arrived in between is not missed.
    ///
    /// @return false when there is more by now
    private boolean awaitRecords(Fetch fetch, Duration atMost) {
        FetchPass pass = fetch.pass();
        CompletableFuture<Boolean> woken =
                fetch.request()
                        .loop()
                        .map(loop -> waiters.park(pass.partitions(), atMost, loop))
                        .orElseGet(() -> waiters.park(pass.partitions(), atMost));
        boolean isOutdated = pass.isOutdated();
        pass.giveUpRecords();
        if (isOutdated) {
            woken.complete(true);
            return false;
        }
        CompletableFuture<Void> _ =
                woken.thenAccept(advanced -> attempt(fetch.answer(), () -> goOn(fetch, advanced)));
        return true;
    }

    /// The connection's thread reads the newest records itself, which are in memory.
    ///
    /// @param advanced false when the time is over
    private void goOn(Fetch fetch, boolean advanced) {
        run(
                fetch.pass().isInMemory(),
                fetch.answer(),
                () -> {
                    fetch.pass().readChanged();
                    answerOrWait(fetch, advanced);
                });
    }
}
