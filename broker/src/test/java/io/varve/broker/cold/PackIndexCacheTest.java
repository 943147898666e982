// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cold;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.pack.PackIndex;
import io.varve.objectstore.CountingObjectStore;
import io.varve.objectstore.memory.MemoryObjectStore;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class PackIndexCacheTest {
    private final CountingObjectStore store =
            new CountingObjectStore(new MemoryObjectStore(() -> Instant.EPOCH));
    private final TieredLog log = new TieredLog(store, new Random(1));

    @Test
    void readersThatPassThroughTheSameJournalsShareEachIndex() throws IOException {
        List<PackRef> journals = journals(30);
        int indexBytes = PackIndexCache.estimatedBytes(cache(0).load(journals.getFirst()));
        PackIndexCache cache = cache(4L * indexBytes);

        for (PackRef journal : journals) {
            PackIndex first = cache.load(journal);
            for (int reader = 0; reader < 20; reader++) {
                assertThat(cache.load(journal)).isSameAs(first);
            }
        }

        assertThat(journals)
                .filteredOn(journal -> cache.cached(journal).isPresent())
                .isEqualTo(journals.subList(26, 30));
    }

    @Test
    void anIndexThatIsLargerThanTheCacheStaysUntilTheNextOne() throws IOException {
        List<PackRef> journals = journals(2);
        PackIndexCache cache = cache(1);

        PackIndex first = cache.load(journals.getFirst());
        assertThat(cache.cached(journals.getFirst())).containsSame(first);
        cache.load(journals.getLast());

        assertThat(cache.cached(journals.getFirst())).isEmpty();
    }

    private List<PackRef> journals(int count) throws IOException {
        JournalIndex told = new JournalIndex(TieredLog.SHARD, null, cache(0), Runnable::run);
        List<PackRef> journals = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            TieredLog.Batch batch = log.appendBatch(1, 10);
            journals.add(
                    PackRef.of(log.journal(batch.baseOffset(), batch.endOffset(), told), null));
        }
        return journals;
    }

    private PackIndexCache cache(long bytesMax) {
        ColdCounters counters = new ColdCounters(store);
        ChunkMemory memory = new ChunkMemory(64 << 20, 0, counters, () -> 0);
        DiskBlocks disk = new DiskBlocks.None();
        ChunkFetches fetches = new ChunkFetches(store, Runnable::run, memory, disk, () -> 0);
        return new PackIndexCache(store, new ChunkCache(memory, disk, fetches, counters), bytesMax);
    }
}
