// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.generation.GenerationClaim;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Which state of a cluster is wanted from its bucket. Immutable.
public sealed interface Moment {
    /// The newest tick that is whole, and plain records after it. Without one, as the other.
    Moment NEWEST_TICK = new Newest(false);

    /// Each shard at the end of its journals, which may tear transactions.
    Moment END_OF_JOURNALS = new Newest(true);

    /// All that the bucket has.
    record Newest(boolean ignoreTicks) implements Moment {}

    /// One tick, without anything that came after it, or the end of a generation.
    sealed interface Past extends Moment {}

    /// The newest tick that was complete at this time, by the controller's clock. For a restore, a
    /// time after all records of a generation is its [End].
    record At(Instant time) implements Past {}

    /// The tick of a restore point.
    record Point(String name) implements Past {}

    /// The newest tick before a record of the metadata. No clock has a part in finding it, so the
    /// time line names the way back from an event by it.
    record Before(int generation, long metadataOffset) implements Past {
        private static final Pattern NAME = Pattern.compile("@([1-9]\\d{0,8})\\.(\\d{1,18})");

        /// No restore point can have such a name, so it goes wherever the name of one goes.
        public String name() {
            return "@" + generation + "." + metadataOffset;
        }

        public static Optional<Before> named(String text) {
            Matcher parts = NAME.matcher(text.strip());
            return parts.matches()
                    ? Optional.of(
                            new Before(
                                    Integer.parseInt(parts.group(1)),
                                    Long.parseLong(parts.group(2))))
                    : Optional.empty();
        }
    }

    /// A restore point, or a [Before].
    static Past named(String name) {
        return Before.named(name).map(Past.class::cast).orElseGet(() -> new Point(name.strip()));
    }

    /// The name that [#named] takes; empty for a moment that has none.
    static Optional<String> nameOf(Moment moment) {
        return switch (moment) {
            case Point point -> Optional.of(point.name());
            case Before before -> Optional.of(before.name());
            case Newest _, At _, Place _ -> Optional.empty();
        };
    }

    /// A moment that needs no search. The claim of a restore names it.
    sealed interface Place extends Past {
        int generation();

        /// The reason in the claim of a restore to this place.
        String asReason();

        /// The place to which a restore went back; empty when it took the newest state.
        static Optional<Place> of(GenerationClaim claim) {
            return Stream.concat(
                            Exact.of(claim).stream(),
                            Stream.of(
                                    new End(claim.fromGeneration(), false),
                                    new End(claim.fromGeneration(), true)))
                    .map(Place.class::cast)
                    .filter(place -> place.asReason().equals(claim.reason()))
                    .findFirst();
        }
    }

    /// What [Newest] gave while this generation was the newest.
    record End(int generation, boolean ignoreTicks) implements Place {
        /// How the reason ends in the claim of a restore without ticks.
        public static final String IGNORING_TICKS = ", ignoring ticks";

        /// It begins like that of a tick, so that brokers retire what later generations wrote.
        @Override
        public String asReason() {
            return GenerationClaim.TO_EARLIER_TICK
                    + ": the end of the generation"
                    + (ignoreTicks ? IGNORING_TICKS : "");
        }
    }

    /// A tick by its place. [TickFinder] finds it for the others.
    ///
    /// @param metadataEnd end of the metadata shard's journal that has the tick's record
    record Exact(int generation, long metadataEnd) implements Place {
        private static final Pattern REASON =
                Pattern.compile(GenerationClaim.TO_EARLIER_TICK + ": metadataEnd=(\\d{1,18})");

        @Override
        public String asReason() {
            return GenerationClaim.TO_EARLIER_TICK + ": metadataEnd=" + metadataEnd;
        }

        /// The tick to which a restore went back; empty when it took the end of a generation.
        public static Optional<Exact> of(GenerationClaim claim) {
            Matcher reason = REASON.matcher(claim.reason());
            return reason.matches()
                    ? Optional.of(
                            new Exact(claim.fromGeneration(), Long.parseLong(reason.group(1))))
                    : Optional.empty();
        }
    }
}
