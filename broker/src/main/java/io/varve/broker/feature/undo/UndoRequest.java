// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.undo;

import io.varve.manifest.metadata.HiddenStretch;
import io.varve.recovery.snapshot.Moment;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Which undo is wanted of which topics. Immutable.
///
/// @param topics names, or patterns with `*` and `?`
/// @param until null only for `PUT_BACK`, where it bounds the tombstones that count
public record UndoRequest(Kind kind, List<String> topics, When from, @Nullable When until) {
    /// What is done.
    public enum Kind {
        /// Records that were deleted after `from` come back in front of the others.
        PUT_BACK,
        /// Readers no longer get what was written between the two times.
        LEAVE_OUT,
        /// Takes back the `LEAVE_OUT` whose cuts have exactly these times, in all its topics.
        TAKE_BACK
    }

    /// A time in epoch milliseconds, or the name of a restore point.
    public record When(@Nullable Long atMs, @Nullable String point) {
        public When {
            if ((atMs == null) == (point == null)) {
                throw new IllegalArgumentException("give atMs or point, and not both");
            }
        }

        public static When at(long timeMs) {
            return new When(timeMs, null);
        }

        Moment.Past moment() {
            return point != null
                    ? Moment.named(point)
                    : new Moment.At(Instant.ofEpochMilli(Objects.requireNonNull(atMs)));
        }
    }

    public UndoRequest {
        if (kind == null
                || topics == null
                || topics.isEmpty()
                || from == null
                || (until == null && kind != Kind.PUT_BACK)) {
            throw new IllegalArgumentException(
                    "give kind, topics and from; and until, unless the kind is PUT_BACK");
        }
        topics = List.copyOf(topics);
    }

    /// The stretch that a `TAKE_BACK` names.
    public HiddenStretch.Times stretch() {
        Long fromMs = from.atMs();
        Long untilMs = until == null ? null : until.atMs();
        if (fromMs == null || untilMs == null) {
            throw new IllegalArgumentException("a stretch is named by the times of its cuts");
        }
        return new HiddenStretch.Times(fromMs, untilMs);
    }

    /// The request that takes a stretch back.
    public static UndoRequest takingBack(String topic, HiddenStretch.Times times) {
        return new UndoRequest(
                Kind.TAKE_BACK, List.of(topic), When.at(times.fromMs()), When.at(times.untilMs()));
    }
}
