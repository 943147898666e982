// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.link;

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
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a [LinkJob] for each link while this broker is the controller, each on a thread of its own,
/// so that a source that hangs delays no other. Thread-safe.
public final class LinkJobs implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LinkJobs.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    /// A large source is asked less often: the pause is so many times the look, up to [#PAUSE_MAX].
    private static final int PAUSE_PER_LOOK = 4;

    private static final Duration PAUSE_MAX = Duration.ofSeconds(5);

    private final LinkParts parts;
    private final Map<String, Running> running = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public LinkJobs(LinkParts parts) {
        this.parts = parts;
    }

    /// The thread of one job.
    private final class Running {
        final LinkJob job = new LinkJob(parts);
        final Semaphore wake = new Semaphore(0);
        final AtomicReference<CompletableFuture<Void>> nextLook =
                new AtomicReference<>(new CompletableFuture<>());
        volatile Optional<String> bug = Optional.empty();
        volatile boolean ended;

        void run(String name) {
            try (job) {
                for (Optional<LinkRow> link = row(name); link.isPresent(); link = row(name)) {
                    CompletableFuture<Void> look = nextLook.getAndSet(new CompletableFuture<>());
                    long beganNs = parts.nanos().getAsLong();
                    look(link.get());
                    look.complete(null);
                    long pauseNs =
                            Math.clamp(
                                    PAUSE_PER_LOOK * (parts.nanos().getAsLong() - beganNs),
                                    PAUSE.toNanos(),
                                    PAUSE_MAX.toNanos());
                    if (wake.tryAcquire(
                            job.findings().waitingFor().isEmpty() ? pauseNs : PAUSE.toNanos(),
                            TimeUnit.NANOSECONDS)) {
                        wake.drainPermits();
                    }
                }
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            } finally {
                running.remove(name, this);
            }
        }

        private Optional<LinkRow> row(String name) {
            return ended || closed || !parts.controller().active()
                    ? Optional.empty()
                    : LinkRow.of(parts.metadata().image().configs(), name);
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

        void end() {
            ended = true;
            wake.release();
            job.close();
        }
    }

    /// Starts the jobs that are missing, and ends the links' work that needs no source. Blocks.
    public void tend(List<LinkRow> links) throws ObjectStoreException {
        if (!parts.controller().active()) {
            return;
        }
        links.forEach(link -> start(link.name()));
        detach();
        for (LinkRow link : links) {
            if (link.source().secrets().isPresent()) {
                parts.keys()
                        .rewrapped(link.source().secrets().get())
                        .ifPresent(sealed -> parts.links().rewrap(link.name(), sealed).join());
            }
        }
    }

    private Running start(String name) {
        return running.computeIfAbsent(
                name,
                _ -> {
                    Running one = new Running();
                    Thread.ofVirtual().name("link-" + name).start(() -> one.run(name));
                    return one;
                });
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
        Running one = start(name);
        CompletableFuture<Void> look = Objects.requireNonNull(one.nextLook.get());
        one.wake.release();
        return look.copy();
    }

    /// Ends the job of a deleted link, so that a new link of its name inherits nothing.
    void forget(String name) {
        Optional.ofNullable(running.remove(name)).ifPresent(Running::end);
    }

    LinkFindings findings(String name) {
        Running one = running.get(name);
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

    @Override
    public void close() {
        closed = true;
        running.values().forEach(Running::end);
    }
}
