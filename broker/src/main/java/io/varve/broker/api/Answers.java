// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/// Small steps between what handlers compute and the stages that the network waits for. Stateless.
final class Answers {
    private Answers() {}

    /// An answer that is there already.
    static CompletionStage<@Nullable AbstractResponse> now(@Nullable AbstractResponse response) {
        return CompletableFuture.completedFuture(response);
    }

    /// An answer that a thread that may block works out.
    static CompletionStage<@Nullable AbstractResponse> on(
            Executor workers, Supplier<? extends AbstractResponse> work) {
        CompletableFuture<@Nullable AbstractResponse> answer = new CompletableFuture<>();
        workers.execute(() -> {
            try {
                answer.complete(work.get());
            } catch (RuntimeException | Error failure) {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    /// All of them, in order, when the last is there; fails when one fails.
    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        return CompletableFuture.allOf(parts.toArray(new CompletableFuture<?>[0]))
                .thenApply(_ -> {
                    List<T> all = new ArrayList<>(parts.size());
                    for (CompletableFuture<T> part : parts) {
                        all.add(part.join());
                    }
                    return all;
                });
    }
}
