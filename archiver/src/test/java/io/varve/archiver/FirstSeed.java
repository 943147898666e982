// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

/// The seed of a simulation's first life: `-Dsim.seed` replays one life, `-Dsim.first` a whole run.
public final class FirstSeed {
    private FirstSeed() {}

    public static long get() {
        return Long.getLong(
                "sim.seed", Long.getLong("sim.first", System.nanoTime() & 0xffff_ffffL));
    }
}
