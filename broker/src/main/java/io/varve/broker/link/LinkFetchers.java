// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.link;

import io.varve.broker.memory.MemoryBudget;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkRow;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/// Runs a [LinkFetcher] for each link, and tells how far the partitions of this broker are.
/// Thread-safe.
public final class LinkFetchers implements ProgressCalls.Here, AutoCloseable {

    private final FetchParts parts;
    private final Executor background;
    private final long memoryBytes;
    private final AtomicLong heldBytes = new AtomicLong();
    private final Map<String, LinkFetcher> running = new ConcurrentHashMap<>();
    private boolean closed;

    public LinkFetchers(FetchParts parts, MemoryBudget memory, Executor background) {
        this.parts = parts;
        this.background = background;
        memoryBytes = memory.limit(MemoryBudget.Part.LINKS);
        memory.watch(MemoryBudget.Part.LINKS, heldBytes::get);
    }

    /// Starts the fetchers of these links, and ends all others.
    public synchronized void tend(List<LinkRow> links) {
        if (closed) {
            return;
        }
        running.forEach((name, fetcher) -> {
            if (links.stream().noneMatch(link -> link.name().equals(name))) {
                fetcher.end();
                running.remove(name);
            }
        });
        for (LinkRow link : links) {
            running.computeIfAbsent(
                    link.name(),
                    name -> {
                        var fetcher =
                                new LinkFetcher(
                                        parts,
                                        link,
                                        () -> memoryBytes / Math.max(1, running.size()),
                                        heldBytes);
                        Thread.ofPlatform().daemon().name("link-fetcher-" + name).start(fetcher);
                        return fetcher;
                    });
        }
    }

    @Override
    public CompletableFuture<List<PartitionProgress>> of(
            List<PartitionId> partitions, boolean fresh) {
        long sinceNs = parts.nowNs();
        long untilNs = sinceNs + (fresh ? ProgressCalls.FRESH_LIMIT.toNanos() : 0);
        return CompletableFuture.supplyAsync(
                () ->
                        partitions.stream()
                                .map(id ->
                                        parts.led(id)
                                                .map(led -> progress(led, sinceNs, untilNs))
                                                .orElseGet(() -> PartitionProgress.unknown(id)))
                                .toList(),
                background);
    }

    private PartitionProgress progress(FetchParts.Led led, long sinceNs, long untilNs) {
        SourceLag lag =
                running.values().stream()
                        .flatMap(fetcher -> fetcher.lag(led).stream())
                        .findFirst()
                        .orElseGet(SourceLag::new);
        lag.awaitAnswer(sinceNs, () -> untilNs - parts.nowNs());
        return lag.progress(led.view(), sinceNs, parts.nowNs(), parts.clock().millis());
    }

    @Override
    public synchronized void close() {
        tend(List.of());
        closed = true;
    }
}
