// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import java.util.OptionalLong;

/// Keeps the collector from deleting what a restore to the newest tick needs.
///
/// Manifests and checkpoints doom objects by the shard's newest state, and a restore may go back to
/// an older one. So doomed objects stay until a tick in the bucket covers all that the shard had
/// accepted when the collector found them. Normally that is long before their grace period ends.
///
/// Thread-safe; a [Mark] belongs to one thread.
final class TickCover {
    private final ShardSource source;
    private final ShardShadow shadow;
    private final Journaler journaler;
    private final ArchivePolicies policies;
    private volatile OptionalLong tickEnd = OptionalLong.empty();

    TickCover(
            ShardSource source, ShardShadow shadow, Journaler journaler, ArchivePolicies policies) {
        this.source = source;
        this.shadow = shadow;
        this.journaler = journaler;
        this.policies = policies;
    }

    /// A tick in the bucket names this end of the shard's journals.
    void tickEndsAt(long endIndex) {
        tickEnd = OptionalLong.of(endIndex);
    }

    /// The last value of [#tickEndsAt]. Any thread.
    OptionalLong tickEnd() {
        return tickEnd;
    }

    /// Doomed objects were found just now.
    Mark mark() {
        return new Mark(source.appliedEndIndex());
    }

    final class Mark {
        private final long index;
        private OptionalLong neededEnd = OptionalLong.empty();

        private Mark(long index) {
            this.index = index;
        }

        /// Whether the objects that were found up to this mark may go.
        boolean isCovered() {
            if (source.shard().isMetadata() || !policies.restoresToTicks()) {
                return true;
            }
            if (neededEnd.isEmpty() && journaler.shippedEndIndex() >= index) {
                neededEnd = OptionalLong.of(shadow.position().endIndex());
            }
            OptionalLong end = tickEnd;
            return neededEnd.isPresent()
                    && end.isPresent()
                    && end.getAsLong() >= neededEnd.getAsLong();
        }
    }
}
