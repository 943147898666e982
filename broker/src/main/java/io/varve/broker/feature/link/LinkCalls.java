// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerCall;
import io.varve.broker.peers.PeerRouter;
import io.varve.objectstore.Causes;
import io.varve.recovery.Failure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/// Takes commands and questions about links to the controller, wherever it is. Thread-safe; blocks.
final class LinkCalls {
    private static final Duration COMMAND_LIMIT = Duration.ofSeconds(90);
    private static final Duration FINDINGS_LIMIT = Duration.ofSeconds(2);
    private static final int DONE = 200;

    private final PeerRouter router;
    private final LinkCommands commands;
    private final PeerCall<LinkCommand, Outcome> command;
    private final PeerCall<String, LinkFindings> findings;

    private record Outcome(int status, String message) {}

    LinkCalls(PeerRouter router, LinkCommands commands, LinkJobs jobs) {
        this.router = router;
        this.commands = commands;
        command =
                router.call(
                        "link-command",
                        Codec.json(LinkCommand.class),
                        Codec.json(Outcome.class),
                        COMMAND_LIMIT,
                        router.onController(router.blocking(this::outcome)));
        findings =
                router.call(
                        "link-findings",
                        Codec.TEXT,
                        Codec.json(LinkFindings.class),
                        FINDINGS_LIMIT,
                        router.onController(
                                name -> CompletableFuture.completedFuture(jobs.findings(name))));
    }

    void run(LinkCommand asked) throws LinkRefusal, InterruptedException {
        if (router.isController()) {
            commands.run(asked);
            return;
        }
        try {
            Outcome outcome = command.toOtherController(asked).get();
            if (outcome.status() != DONE) {
                throw new LinkRefusal(outcome.status(), outcome.message());
            }
        } catch (ExecutionException e) {
            throw new LinkRefusal(
                    LinkRefusal.UNAVAILABLE,
                    new Failure(
                            "the controller does not answer, or is of an older version",
                            "error=" + Causes.of(e),
                            "see `varve cluster health` and `varve link status`, then try again"));
        }
    }

    LinkFindings findings(String name) {
        return findings.toController(name)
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

    private Outcome outcome(LinkCommand asked) {
        try {
            commands.run(asked);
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
}
