// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.generation.BrokerAlive;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.manifest.generation.GenerationClaim;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.CountingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.StoreOperation;
import io.varve.objectstore.memory.MemoryObjectStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GenerationGuardTest {
    private final List<String> fenced = new ArrayList<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");
    private final CountingObjectStore store =
            new CountingObjectStore(new MemoryObjectStore(() -> now));
    @TempDir private Path folder;
    private GenerationGuard guard;

    @BeforeEach
    void begin() throws ObjectStoreException {
        guard = guard();
        claim(1);
    }

    private GenerationGuard guard() {
        return new GenerationGuard(
                store,
                "cluster-1",
                1,
                () -> new BrokerAlive("1-a", 1, "127.0.0.1:9092", now.toEpochMilli()),
                folder.resolve("documents"),
                fenced::add,
                () -> now);
    }

    private void pass(Duration time) {
        now = now.plus(time);
        assertThat(guard.check()).isTrue();
    }

    @Test
    void documentsThatAreGoneOrDamagedArePutBackAlsoAfterARestart() throws Exception {
        ClusterFiles.found(store, 1, new BrokerAlive("1-a", 1, "127.0.0.1:9092", 0));
        pass(Duration.ofMinutes(5));
        pass(Duration.ofMinutes(5));
        byte[] claim = WholeObjects.read(store, BucketKeys.claim(1));
        byte[] founder = WholeObjects.read(store, BucketKeys.founder(1));
        store.delete(List.of(BucketKeys.claim(1)));
        store.put(BucketKeys.founder(1), ObjectBody.of(new byte[7]), PutMode.OVERWRITE);

        guard = guard();
        pass(Duration.ofMinutes(5));

        assertThat(WholeObjects.read(store, BucketKeys.claim(1))).isEqualTo(claim);
        assertThat(WholeObjects.read(store, BucketKeys.founder(1))).isEqualTo(founder);
    }

    @Test
    void documentsArePutAgainBeforeTheyAreOld() throws Exception {
        for (int day = 0; day < 30; day++) {
            pass(Duration.ofDays(1));
        }

        Instant written = store.head(BucketKeys.claim(1)).orElseThrow().lastModified();
        assertThat(Duration.between(written, now)).isLessThanOrEqualTo(Duration.ofDays(9));
    }

    /// A directory whose disk is no longer mounted, or another cluster's.
    @Test
    void aBucketWithoutThisBrokersSignOfLifeGetsNoDocuments() throws Exception {
        pass(Duration.ofMinutes(5));
        pass(Duration.ofMinutes(5));
        store.delete(List.of(BucketKeys.claim(1), BucketKeys.alive(1, "1-a")));

        pass(Duration.ofMinutes(5));

        assertThat(store.head(BucketKeys.claim(1))).isEmpty();
    }

    private void claim(int generation) throws ObjectStoreException {
        ClusterFiles.claim(
                store, new GenerationClaim(generation, generation - 1, "restore-7", "test", 0));
    }

    /// As docs/reference/cost.md plans it.
    @Test
    void anHourCostsASignOfLifeEach30SecondsAndALookEachTen() throws ObjectStoreException {
        var _ =
                ClusterFiles.createIdentity(
                        store, new ClusterIdentity(ClusterIdentity.FORMAT_VERSION, "cluster-1", 0));
        assertThat(guard.check()).isTrue();
        long puts = requests(StoreOperation.PUT);
        long heads = requests(StoreOperation.HEAD);
        long lists = requests(StoreOperation.LIST);

        for (int i = 0; i < 360; i++) {
            now = now.plus(GenerationGuard.CHECK_INTERVAL);
            assertThat(guard.check()).isTrue();
        }

        assertThat(requests(StoreOperation.PUT) - puts).isEqualTo(120);
        assertThat(requests(StoreOperation.HEAD) - heads).isLessThanOrEqualTo(360);
        assertThat(requests(StoreOperation.LIST) - lists).isEqualTo(12);
    }

    private long requests(StoreOperation operation) {
        return store.counts().of(operation).requests();
    }

    @Test
    void varveJsonIsPutBackWhereItAloneIsGone() throws ObjectStoreException {
        ClusterFiles.found(store, 1, new BrokerAlive("1-a", 1, "127.0.0.1:9092", 0));
        assertThat(guard.check()).isTrue();
        assertThat(ClusterFiles.identity(store)).as("before its sign of life").isEmpty();

        now = now.plus(Duration.ofMinutes(5));

        assertThat(guard.check()).isTrue();
        assertThat(ClusterFiles.identity(store).orElseThrow().clusterId()).isEqualTo("cluster-1");
    }

    /// As a directory whose disk is no longer mounted: only signs of life come there anew.
    @Test
    void anEmptyBucketGetsNoVarveJson() throws ObjectStoreException {
        for (int i = 0; i < 3; i++) {
            assertThat(guard.check()).isTrue();
            now = now.plus(Duration.ofMinutes(5));
        }

        assertThat(ClusterFiles.identity(store)).isEmpty();
    }

    @Test
    void theNextGenerationIsNoticedAtTheNextLook() throws ObjectStoreException {
        assertThat(guard.check()).isTrue();
        claim(2);

        now = now.plus(GenerationGuard.CHECK_INTERVAL);

        assertThat(guard.check()).isFalse();
        assertThat(fenced)
                .singleElement()
                .asString()
                .startsWith("generation 2 was claimed by restore-7 and is being restored");
    }

    @Test
    void aGenerationWhoseNumberDoesNotFollowIsNoticedWithinFiveMinutes()
            throws ObjectStoreException {
        assertThat(guard.check()).isTrue();
        claim(4);

        now = now.plus(Duration.ofMinutes(5));

        assertThat(guard.check()).isFalse();
    }
}
