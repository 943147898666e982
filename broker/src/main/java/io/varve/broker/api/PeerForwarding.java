// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.peers.PeerRequests;
import io.varve.broker.peers.PeerRouter;
import io.varve.broker.raft.PeerHandler;
import io.varve.objectstore.Causes;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;

/// Forwards requests to the controller, see [PeerRequests], with who asks. Thread-safe.
public final class PeerForwarding implements RequestForwarding {
    private static final String METHOD = "client-request";

    /// Deletions wait for the bucket as long as the client does, which is a minute by default.
    private static final Duration LIMIT = Duration.ofSeconds(65);

    private final BooleanSupplier controller;
    private volatile @Nullable PeerRouter link;
    private volatile @Nullable Responder answers;

    /// @param controller whether this broker is it
    public PeerForwarding(BooleanSupplier controller) {
        this.controller = controller;
    }

    /// How the controller is reached; before the first request.
    public void through(PeerRouter to) {
        link = to;
    }

    @Override
    public boolean isController() {
        return controller.getAsBoolean();
    }

    @Override
    public void serve(Responder by) {
        answers = by;
    }

    @Override
    public CompletableFuture<AbstractResponse> forward(
            RequestContext user, AbstractRequest request) {
        PeerRouter to = link;
        if (to == null) {
            return CompletableFuture.completedFuture(noController(request, "starting"));
        }
        return to.askOtherController(
                        METHOD, ForwardedUser.write(PeerRequests.encode(request), user), LIMIT)
                .thenApply(answer -> PeerRequests.decode(request, answer))
                .exceptionally(
                        error -> noController(request, Causes.unwrapped(error).getMessage()));
    }

    private static AbstractResponse noController(AbstractRequest request, @Nullable String why) {
        return request.getErrorResponse(
                Errors.NOT_CONTROLLER.exception("controller does not answer: error=" + why));
    }

    /// What other brokers may ask, by name.
    public Map<String, PeerHandler> handler() {
        return Map.of(METHOD, PeerRequests.handler(this::answer));
    }

    private CompletionStage<AbstractResponse> answer(AbstractRequest request, ByteBuffer behind) {
        Responder by = answers;
        if (by == null || !isController()) {
            throw Errors.NOT_CONTROLLER.exception("this broker is not the controller");
        }
        return by.answer(ForwardedUser.read(behind, request), request)
                .thenApply(Objects::requireNonNull); // only Produce may have no answer
    }
}
