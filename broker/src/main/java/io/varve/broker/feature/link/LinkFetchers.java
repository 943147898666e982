// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.link;

import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.KeyedJobs;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/// Runs a [LinkFetcher] for each link, and tells how far the partitions of this broker are.
/// Thread-safe.
final class LinkFetchers {
    /// Holds answers from the sources that are not applied yet. It is less than a shard's queue.
    private static final MemoryBudget.Part MEMORY =
            new MemoryBudget.Part("links", 2, 2 << 20, 48 << 20);

    private final FetchParts parts;
    private final long memoryBytes;
    private final AtomicLong heldBytes = new AtomicLong();
    private final KeyedJobs<String, LinkFetcher> running;

    LinkFetchers(FetchParts parts, MemoryBudget memory, Jobs jobs) {
        this.parts = parts;
        memoryBytes = memory.limit(MEMORY);
        memory.watch(MEMORY, heldBytes::get);
        // A fetcher waits in a selector, which would hold the carrier of a virtual thread.
        running = jobs.keyed("link-fetcher", KeyedJobs.Threads.PLATFORM);
    }

    /// Starts the fetchers of these links, and ends all others.
    void tend(List<LinkRow> links) {
        Map<String, LinkRow> byName =
                links.stream().collect(Collectors.toMap(LinkRow::name, link -> link));
        running.keep(
                byName.keySet(),
                name ->
                        new LinkFetcher(
                                parts,
                                Objects.requireNonNull(byName.get(name)),
                                () -> memoryBytes / Math.max(1, running.all().size()),
                                heldBytes));
    }

    /// Gives one answer for each partition. Blocks if `fresh`.
    List<PartitionProgress> progressOf(List<PartitionId> partitions, boolean fresh) {
        long sinceNs = parts.nowNs();
        long untilNs = sinceNs + (fresh ? ProgressCalls.FRESH_LIMIT.toNanos() : 0);
        return partitions.stream()
                .map(id ->
                        parts.led(id)
                                .map(led -> progress(led, sinceNs, untilNs))
                                .orElseGet(() -> PartitionProgress.unknown(id)))
                .toList();
    }

    private PartitionProgress progress(FetchParts.Led led, long sinceNs, long untilNs) {
        SourceLag lag =
                running.all().stream()
                        .flatMap(fetcher -> fetcher.lag(led).stream())
                        .findFirst()
                        .orElseGet(SourceLag::new);
        lag.awaitAnswer(sinceNs, () -> untilNs - parts.nowNs());
        return lag.progress(led.view(), sinceNs, parts.nowNs(), parts.clock().millis());
    }
}
