// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The broker's clock: the machine's, without its jumps (decision 0080). While the machine's clock
/// differs from what the monotonic clock expects, the expected time counts, until [#review] has the
/// store confirm the jump. Thread-safe.
public final class SteadyClock implements InstantSource {
    private static final Logger LOG = LoggerFactory.getLogger(SteadyClock.class);

    /// Smaller steps are taken at once.
    static final Duration JUMP = Duration.ofSeconds(2);

    /// How long a jump must last where no other machine can confirm it.
    static final Duration UNCONFIRMED = Duration.ofMinutes(1);

    /// Clocks of two machines that differ by less are not told apart.
    private static final Duration BEHIND = Duration.ofSeconds(30);

    /// How long health names a jump after its end.
    static final Duration TOLD = Duration.ofMinutes(15);

    private final InstantSource machine;
    private final LongSupplier nanos;
    private volatile Anchor anchor;
    private volatile @Nullable Jump jump;

    private record Anchor(long timeMs, long atNs) {
        long expectedMs(long nowNs) {
            return timeMs + (nowNs - atNs) / 1_000_000;
        }
    }

    /// @param beganMs by this clock
    /// @param seenNs when the machine's clock last differed
    private record Jump(long beganMs, long byMs, long beganNs, long seenNs, State state) {}

    private enum State {
        IGNORED,
        OVER,
        TAKEN
    }

    /// The store's clock.
    public interface Witness {
        /// Empty while the store does not answer.
        Optional<Instant> time();

        /// False for a directory, whose times come from this machine.
        boolean isIndependent();
    }

    public SteadyClock(InstantSource machine, LongSupplier nanos) {
        this.machine = machine;
        this.nanos = nanos;
        anchor = new Anchor(machine.millis(), nanos.getAsLong());
    }

    @Override
    public long millis() {
        long timeMs = machine.millis();
        long expectedMs = anchor.expectedMs(nanos.getAsLong());
        return Math.abs(timeMs - expectedMs) <= JUMP.toMillis() ? timeMs : expectedMs;
    }

    @Override
    public Instant instant() {
        Instant time = machine.instant();
        long expectedMs = anchor.expectedMs(nanos.getAsLong());
        return Math.abs(time.toEpochMilli() - expectedMs) <= JUMP.toMillis()
                ? time
                : Instant.ofEpochMilli(expectedMs);
    }

    /// Follows the machine's clock, or decides about its jump. One thread calls it, every second.
    public void review(Witness store) {
        long nowNs = nanos.getAsLong();
        long timeMs = machine.millis();
        if (nanos.getAsLong() - nowNs > JUMP.toNanos() / 10) {
            return; // the process was paused between the two readings
        }
        long expectedMs = anchor.expectedMs(nowNs);
        long byMs = timeMs - expectedMs;
        Jump before = jump;
        Jump open = before != null && before.state() == State.IGNORED ? before : null;
        if (Math.abs(byMs) <= JUMP.toMillis()) {
            anchor = new Anchor(timeMs, nowNs);
            if (open != null) {
                become(new Jump(open.beganMs(), open.byMs(), open.beganNs(), nowNs, State.OVER));
            }
            return;
        }
        boolean same = open != null && Math.abs(open.byMs() - byMs) <= JUMP.toMillis();
        long beganMs = open != null && same ? open.beganMs() : expectedMs;
        long beganNs = open != null && same ? open.beganNs() : nowNs;
        boolean taken =
                (store.isIndependent() || nowNs - beganNs >= UNCONFIRMED.toNanos())
                        && confirms(store, byMs);
        if (taken) {
            anchor = new Anchor(timeMs, nowNs);
        }
        become(new Jump(beganMs, byMs, beganNs, nowNs, taken ? State.TAKEN : State.IGNORED));
    }

    /// A broker that starts with its clock behind sees no jump. It takes the store's time if the
    /// cluster's log has already reached a later time than its own, and the store does not
    /// contradict that. One thread calls it, the same as for [#review].
    ///
    /// @return whether the store was asked and has answered
    public boolean reviewStart(Witness store, long reachedMs) {
        if (reachedMs <= millis() + BEHIND.toMillis()) {
            return false;
        }
        Optional<Instant> time = store.time();
        time.map(Instant::toEpochMilli)
                .filter(storeMs ->
                        storeMs > millis() + BEHIND.toMillis()
                                && storeMs > reachedMs - BEHIND.toMillis())
                .ifPresent(storeMs -> {
                    long nowNs = nanos.getAsLong();
                    Jump taken = new Jump(millis(), storeMs - millis(), nowNs, nowNs, State.TAKEN);
                    anchor = new Anchor(storeMs, nowNs);
                    become(taken);
                });
        return time.isPresent();
    }

    /// Whether the store's time is nearer to the machine's than to the expected one.
    private boolean confirms(Witness store, long byMs) {
        return store.time()
                .map(time -> time.toEpochMilli() - anchor.expectedMs(nanos.getAsLong()))
                .filter(aheadMs -> Math.abs(aheadMs - byMs) < Math.abs(aheadMs))
                .isPresent();
    }

    private void become(Jump next) {
        Jump before = jump;
        jump = next;
        if (before == null
                || before.state() != next.state()
                || before.beganNs() != next.beganNs()) {
            LOG.warn("the machine's clock jumped: {}", text(next));
        }
    }

    /// The last jump, while it lasts and for some time after.
    public Optional<String> recentJump() {
        return Optional.ofNullable(jump)
                .filter(last -> nanos.getAsLong() - last.seenNs() < TOLD.toNanos())
                .map(SteadyClock::text);
    }

    private static String text(Jump jump) {
        return "at="
                + Instant.ofEpochMilli(jump.beganMs())
                + ", "
                + (jump.byMs() > 0 ? "ahead" : "back")
                + " by "
                + Math.round(Math.abs(jump.byMs()) / 1e3)
                + " s, "
                + switch (jump.state()) {
                    case IGNORED ->
                            "the broker keeps its own time until the store confirms the new one";
                    case OVER -> "it has come back, and the broker never used the wrong time";
                    case TAKEN ->
                            "the store confirms the new time, so times from just before are wrong";
                };
    }
}
