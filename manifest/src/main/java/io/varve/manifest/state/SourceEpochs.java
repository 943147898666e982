// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.state;

/// Tells the leader epochs that a link copies from those of this cluster. A linked partition opens
/// with a base epoch at least 2^24 above its source's epoch; the source may use half of that room.
///
/// A restore or a rebuild raises the base epoch of any partition. So the answer is exact only for a
/// batch that is being appended. Stateless.
public final class SourceEpochs {
    private static final int DISTANCE_MIN = 1 << 23;

    private SourceEpochs() {}

    /// Whether `epoch` is too far below `ownEpoch` to be of the same cluster.
    public static boolean isOfSource(int epoch, int ownEpoch) {
        return (long) ownEpoch - epoch >= DISTANCE_MIN;
    }
}
