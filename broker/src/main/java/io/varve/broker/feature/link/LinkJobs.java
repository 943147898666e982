// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.archiver.StepResult;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.KeyedJobs;
import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.LinkedTopic.State;
import io.varve.objectstore.ObjectStoreException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [LinkJob] for each link while this broker is the controller, each on a thread of its own,
/// so that a source that hangs delays no other. Thread-safe.
final class LinkJobs {
    private static final Logger LOG = LoggerFactory.getLogger(LinkJobs.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /// A large source is asked less often: the pause is so many times the look, up to [#PAUSE_MAX].
    private static final int PAUSE_PER_LOOK = 4;

    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    private final LinkParts parts;
    private final KeyedJobs<String, Running> running;

    LinkJobs(LinkParts parts, Jobs jobs) {
        this.parts = parts;
        running = jobs.keyed("link", KeyedJobs.Threads.VIRTUAL);
    }

    /// Repeats the look of one job.
    private final class Running implements KeyedJobs.Job {
        final String name;
        final LinkJob job = new LinkJob(parts);

        final AtomicReference<CompletableFuture<Void>> nextLook =
                new AtomicReference<>(new CompletableFuture<>());
        volatile Optional<String> bug = Optional.empty();
        volatile boolean ended;

        Running(String name) {
            this.name = name;
        }

        @Override
        public StepResult step() throws InterruptedException {
            Optional<LinkRow> link =
                    parts.controller().active()
                            ? LinkRow.of(parts.metadata().image().configs(), name)
                            : Optional.empty();
            if (link.isEmpty()) {
                return new StepResult.Stopped("the link is gone, or the controller has changed");
            }
            CompletableFuture<Void> look = nextLook.getAndSet(new CompletableFuture<>());
            long beganNs = parts.nanos().getAsLong();
            look(link.get());
            look.complete(null);
            long pauseMs =
                    TimeUnit.NANOSECONDS.toMillis(
                            PAUSE_PER_LOOK * (parts.nanos().getAsLong() - beganNs));
            return new StepResult.Idle(
                    job.findings().waitingFor().isEmpty()
                            ? Math.clamp(pauseMs, PAUSE.toMillis(), PAUSE_MAX.toMillis())
                            : PAUSE.toMillis());
        }

        private void look(LinkRow link) throws InterruptedException {
            try {
                job.look(link);
                bug = Optional.empty();
            } catch (RuntimeException e) {
                if (bug.isEmpty() && !ended) {
                    LOG.error("look at the source of a link failed: link={}", link.name(), e);
                }
                bug =
                        Optional.of(
                                "the link's job fails: error=" + e + "; see the controller's log");
            }
        }

        @Override
        public void cancel() {
            ended = true;
            job.close();
        }

        @Override
        public void close() {
            job.close();
        }
    }

    /// Starts the jobs that are missing, and ends the links' work that needs no source. Blocks.
    public void tend(List<LinkRow> links) throws ObjectStoreException {
        if (!parts.controller().active()) {
            return;
        }
        links.forEach(link -> running.start(link.name(), Running::new));
        detach();
        for (LinkRow link : links) {
            if (link.source().secrets().isPresent()) {
                parts.keys()
                        .rewrapped(link.source().secrets().get())
                        .ifPresent(sealed -> parts.links().rewrap(link.name(), sealed).join());
            }
        }
    }

    /// Makes the topics of a forced promotion or a deleted link writable, once their leaders have
    /// aborted all open transactions.
    private void detach() {
        Map<Uuid, LinkedTopic> rows = LinkedTopic.all(parts.metadata().image().configs());
        rows.values().removeIf(row -> row.state() != State.DETACHING);
        Map<Uuid, List<PartitionProgress>> progress = parts.progressOf(rows.keySet(), false);
        Set<Uuid> done = new HashSet<>(progress.keySet());
        progress.forEach((id, partitions) -> {
            if (partitions.stream()
                    .anyMatch(each -> each.endOffset() == null || each.openTransactions() > 0)) {
                done.remove(id);
            }
        });
        if (!done.isEmpty()
                && parts.controller()
                        .linkedTopics()
                        .release(done, State.DETACHING)
                        .join()
                        .isSuccess()) {
            LOG.info("topics follow no more, and are writable: topics={}", done.size());
        }
    }

    /// Has a look begin now.
    ///
    /// @return completes when it has ended; never, if the job ends first
    CompletableFuture<Void> lookNow(String name) {
        CompletableFuture<Void> look =
                running.start(name, Running::new)
                        .map(one -> Objects.requireNonNull(one.nextLook.get()).copy())
                        .orElseGet(CompletableFuture::new);
        running.wake(name);
        return look;
    }

    /// Ends the job of a deleted link, so that a new link of its name inherits nothing.
    void forget(String name) {
        running.end(name);
    }

    LinkFindings findings(String name) {
        Running one = running.get(name).orElse(null);
        if (one == null) {
            return LinkFindings.NONE;
        }
        return one.bug
                .map(message ->
                        new LinkFindings(
                                List.of(new LinkStatus.Problem("job-failed", null, message)),
                                List.of(),
                                List.of(message),
                                null))
                .orElseGet(one.job::findings);
    }

    /// No job runs from now on.
    void close() {
        running.close();
    }
}
