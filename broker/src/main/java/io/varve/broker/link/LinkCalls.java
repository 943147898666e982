// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.link;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.broker.metadata.Controller;
import io.varve.broker.peers.ControllerLink;
import io.varve.broker.peers.PeerJson;
import io.varve.broker.raft.PeerHandler;
import io.varve.broker.security.Causes;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.apache.kafka.common.errors.NotControllerException;

/// Takes commands and questions about links to the controller, wherever it is. Thread-safe; blocks,
/// except for the handlers.
public record LinkCalls(
        Controller controller,
        ControllerLink link,
        LinkCommands commands,
        LinkJobs jobs,
        Executor background) {
    private static final String COMMAND = "link-command";
    private static final String FINDINGS = "link-findings";
    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(90);
    private static final Duration FINDINGS_LIMIT = Duration.ofSeconds(2);
    private static final int DONE = 200;

    private record Outcome(int status, String message) {}

    public void run(LinkCommand command) throws LinkRefusal, InterruptedException {
        if (controller.active()) {
            commands.run(command);
            return;
        }
        try {
            Outcome outcome =
                    read(
                            link.askOther(COMMAND, PeerJson.write(command), COMMAND_LIMIT).get(),
                            Outcome.class);
            if (outcome.status() != DONE) {
                throw new LinkRefusal(outcome.status(), outcome.message());
            }
        } catch (ExecutionException e) {
            throw new LinkRefusal(
                    LinkRefusal.UNAVAILABLE,
                    "the controller does not answer, or is of an older version: error="
                            + Causes.of(e)
                            + "; see `varve cluster health` and `varve link status`, then try again");
        }
    }

    LinkFindings findings(String name) {
        if (controller.active()) {
            return jobs.findings(name);
        }
        return link.askOther(FINDINGS, name.getBytes(UTF_8), FINDINGS_LIMIT)
                .thenApply(answer -> read(answer, LinkFindings.class))
                .exceptionally(_ ->
                        new LinkFindings(
                                List.of(
                                        new LinkStatus.Problem(
                                                "no-controller",
                                                null,
                                                "the controller does not answer, so new topics, settings and group offsets may not follow; see `varve cluster health`")),
                                List.of(),
                                List.of("a controller"),
                                null))
                .join();
    }

    /// What other brokers may ask, by name.
    public Map<String, PeerHandler> handlers() {
        return Map.of(
                COMMAND, onController(question -> outcome(read(question, LinkCommand.class))),
                FINDINGS, onController(name -> jobs.findings(new String(name, UTF_8))));
    }

    private PeerHandler onController(Function<byte[], Object> answer) {
        return question ->
                controller.active()
                        ? CompletableFuture.supplyAsync(
                                () -> PeerJson.write(answer.apply(question)), background)
                        : CompletableFuture.failedFuture(
                                new NotControllerException("this broker is not the controller"));
    }

    private Outcome outcome(LinkCommand command) {
        try {
            commands.run(command);
            return new Outcome(DONE, "");
        } catch (LinkRefusal e) {
            return new Outcome(e.status(), String.valueOf(e.getMessage()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return new Outcome(
                    LinkRefusal.UNAVAILABLE,
                    "the controller is stopping; see `varve link status`, then try again");
        }
    }

    /// The parser's message could quote a secret.
    private static <T> T read(byte[] json, Class<T> type) {
        try {
            return PeerJson.read(json, type);
        } catch (UncheckedIOException _) {
            throw new IllegalArgumentException(
                    "message about a link cannot be read: type=" + type.getSimpleName());
        }
    }
}
