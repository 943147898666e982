// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.generation.GenerationClaim;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Which state of a cluster is wanted from its bucket. Immutable.
public sealed interface Moment {
    /// The newest tick that is whole, and plain records after it. Without one, as the other.
    Moment NEWEST_TICK = new Newest(false);

    /// Each shard at the end of its journals, which may tear transactions.
    Moment END_OF_JOURNALS = new Newest(true);

    /// All that the bucket has.
    record Newest(boolean ignoreTicks) implements Moment {}

    /// Exactly one tick, without anything that came after it.
    sealed interface Past extends Moment {}

    /// The newest tick that was complete at this time, by the controller's clock.
    record At(Instant time) implements Past {}

    /// The tick of a restore point.
    record Point(String name) implements Past {}

    /// A tick by its place. [TickFinder] finds it for the others.
    ///
    /// @param metadataEnd end of the metadata shard's journal that has the tick's record
    record Exact(int generation, long metadataEnd) implements Past {
        private static final Pattern REASON =
                Pattern.compile(GenerationClaim.TO_EARLIER_TICK + ": metadataEnd=(\\d{1,18})");

        /// The reason in the claim of a restore to this tick.
        public String asReason() {
            return GenerationClaim.TO_EARLIER_TICK + ": metadataEnd=" + metadataEnd;
        }

        /// The tick to which a restore went back; empty when it took the newest state.
        public static Optional<Exact> of(GenerationClaim claim) {
            Matcher reason = REASON.matcher(claim.reason());
            return reason.matches()
                    ? Optional.of(
                            new Exact(claim.fromGeneration(), Long.parseLong(reason.group(1))))
                    : Optional.empty();
        }
    }
}
