// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: over any life of a cluster (appends, transactions, leader changes with zombies, crashes,
/// failing stores, retention, deletions, freed disks), what was acknowledged is in the hot tier or
/// in the bucket, nothing that is named is missing, and a restore from the bucket alone brings back
/// exactly what was journaled; and again, over a restored cluster. Two of three lives have a
/// restore window, and what was needed stays that long. Method: random events in virtual time, one
/// thread, from a seed. `-Dsim.seed=N` replays one, `-Dsim.seeds=N` tries so many, and both
/// together begin with a chosen one.
class ClusterSimulationTest {
    private static final int SEEDS = 10;
    private static final int EVENTS = 60;

    private static final ArchiveSettings.Journals PLAIN =
            new ArchiveSettings.Journals(5_000, 16 << 20, 250);

    @TempDir Path temporary;

    private final DirectCensus census = new DirectCensus();

    @Test
    void whateverHappensNothingAcknowledgedIsLostAndTheBucketRestoresIt() throws Exception {
        Long replayed = Long.getLong("sim.seed");
        long seeds = Long.getLong("sim.seeds", replayed != null ? 1 : SEEDS);
        long first = FirstSeed.get();
        System.out.println("lives of the seeds " + first + " to " + (first + seeds - 1));
        for (long seed = first; seed < first + seeds; seed++) {
            live(seed);
        }
        System.out.println(census);
    }

    @Test
    void directSegmentsAreAdoptedOrCollected() throws Exception {
        for (long seed : new long[] {6, 7, 8, 9}) {
            live(seed);
        }
        census.assertBothEndsOccurred();
    }

    /// Four of five lives have direct segments; in half of those, journals outgrow their memory.
    private void live(long seed) throws Exception {
        ArchiveSettings.Journals journals =
                seed % 5 == 0
                        ? PLAIN
                        : new ArchiveSettings.Journals(
                                5_000, seed % 5 < 3 ? 2_000 : 16 << 20, 250, 600);
        live(seed, seed % 3 == 0 ? 0 : (seed % 3) * 10 * 3_600_000, journals);
    }

    @Test
    void livesThatOnceFailed() throws Exception {
        for (long seed :
                new long[] {
                    2635338723L,
                    772672384L,
                    2844160503L,
                    941522116L,
                    3553879310L,
                    2372125263L,
                    201909778L,
                    375989189L,
                    1722L
                }) {
            live(seed, 0, PLAIN);
        }
    }

    private void live(long seed, long windowMs, ArchiveSettings.Journals journals)
            throws Exception {
        census.begin();
        String at = "start";
        int event = 0;
        try {
            ClusterSimulation cluster =
                    new ClusterSimulation(
                            seed,
                            windowMs,
                            journals,
                            Files.createDirectories(temporary.resolve(Long.toString(seed))));
            for (int life = 0; life < 3; life++) {
                for (int i = 0; i < EVENTS; i++) {
                    event++;
                    at = cluster.event();
                    if (event % 4 == 0) {
                        census.look(cluster.truth);
                        cluster.checkNames();
                    }
                }
                if (life == 1) {
                    at = "calm";
                    cluster.calm();
                    if (windowMs > 0) {
                        cluster.checkNames();
                        cluster.checkSwept();
                    }
                }
                cluster.checkNames();
                at = "restore";
                cluster.destroyAndRestore();
            }
        } catch (AssertionError | Exception e) {
            throw new AssertionError(
                    "replay with -Dsim.seed=" + seed + ": event " + event + ", " + at, e);
        }
    }
}
