// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.cluster;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// A question to the cluster on a thread of its own, which is given up after a time limit. Owner:
/// the thread that began it.
public final class Attempt<T> {
    private final FutureTask<T> task;
    private final Duration limit;
    private final long endNs;

    /// Asks about one of many.
    @FunctionalInterface
    public interface Question<S, T> {
        T ask(S subject) throws CommandFailure;
    }

    private Attempt(Callable<T> question, Duration limit) {
        this.task = new FutureTask<>(question);
        this.limit = limit;
        this.endNs = System.nanoTime() + limit.toNanos();
    }

    public static <T> Attempt<T> begin(Duration limit, Callable<T> question) {
        Attempt<T> attempt = new Attempt<>(question, limit);
        Thread.ofVirtual().name("question").start(attempt.task);
        return attempt;
    }

    public static <S, T> List<Attempt<T>> each(
            List<S> subjects, Duration limit, Question<S, T> question) {
        return subjects.stream().map(subject -> begin(limit, () -> question.ask(subject))).toList();
    }

    /// The answers that came in time.
    public static <T> List<T> values(List<Attempt<T>> attempts) {
        return attempts.stream().flatMap(attempt -> attempt.find().stream()).toList();
    }

    /// Waits for the rest of the limit.
    public T get() throws CommandFailure {
        try {
            return task.get(endNs - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw cause instanceof CommandFailure failure
                    ? failure
                    : new CommandFailure("unusable answer: " + cause.getMessage(), cause);
        } catch (TimeoutException | CancellationException _) {
            task.cancel(true);
            throw new CommandFailure(
                    CommandFailure.Kind.UNAVAILABLE,
                    new Failure(
                            "no answer within " + limit.toSeconds() + " s",
                            "see whether the brokers are overloaded or stand still"));
        } catch (InterruptedException e) {
            task.cancel(true);
            Thread.currentThread().interrupt();
            throw new CommandFailure("interrupted", e);
        }
    }

    /// As [#get]; empty when it failed.
    public Optional<T> find() {
        try {
            return Optional.of(get());
        } catch (CommandFailure _) {
            return Optional.empty();
        }
    }
}
