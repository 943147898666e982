// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.write;

import io.varve.broker.state.PartitionReplica;
import io.varve.manifest.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// One leadership of a shard, with all that it assumes. A new leadership starts from applied state
/// with a new one; nothing is carried over. Owner: the shard's writer thread.
final class Leading {
    private final long term;
    private final Function<PartitionId, Optional<PartitionReplica>> applied;
    private final Map<PartitionId, SpeculativePartition> assumed = new HashMap<>();
    private final UnknownProducers unknownProducers = new UnknownProducers();
    private Set<PartitionId> held = Set.of();
    private boolean goesAway;
    private long pausedTick; // 0: a frame was made since the last pause
    private long pausedUntilNs;

    Leading(long term, Function<PartitionId, Optional<PartitionReplica>> applied) {
        this.term = term;
        this.applied = applied;
    }

    long term() {
        return term;
    }

    /// Leadership is being handed over: Raft would refuse a frame, and giving up because of that
    /// would leave nobody who leads until the others elect.
    boolean goesAway() {
        return goesAway;
    }

    void goingAway(boolean goesAway) {
        this.goesAway = goesAway;
    }

    /// From now on nothing is appended to these partitions, and to all others again.
    void hold(Set<PartitionId> partitions) {
        held = Set.copyOf(partitions);
    }

    /// No frame is made until the tick goes on, or the time is over.
    void pause(long tick, long untilNs) {
        pausedTick = tick;
        pausedUntilNs = untilNs;
    }

    boolean isPaused(LongSupplier nanos) {
        return pausedTick != 0 && nanos.getAsLong() - pausedUntilNs < 0;
    }

    /// Ends the pause of a tick.
    ///
    /// @return false when a frame was made since it began
    boolean resume(long tick) {
        boolean unbroken = pausedTick == tick;
        if (unbroken) {
            pausedTick = 0;
        }
        return unbroken;
    }

    boolean holds(PartitionId id) {
        return held.contains(id);
    }

    /// A partition as it will be when everything in flight is applied, or null when it is not open.
    @Nullable SpeculativePartition partition(PartitionId id) {
        SpeculativePartition known = assumed.get(id);
        if (known != null) {
            return known;
        }
        PartitionReplica replica = applied.apply(id).orElse(null);
        if (replica == null) {
            return null;
        }
        SpeculativePartition fresh = new SpeculativePartition(replica);
        assumed.put(id, fresh);
        return fresh;
    }

    UnknownProducers unknownProducers() {
        return unknownProducers;
    }

    void submitted(Frame frame) {
        pausedTick = 0;
        for (PartitionId id : frame.partitions()) {
            SpeculativePartition partition = assumed.get(id);
            if (partition != null) {
                partition.frameSubmitted();
            }
        }
    }

    /// What is applied need not be assumed any more.
    void done(Frame frame) {
        for (PartitionId id : frame.partitions()) {
            SpeculativePartition partition = assumed.get(id);
            if (partition != null && partition.frameDone()) {
                partition.forget();
                assumed.remove(id);
            }
        }
    }

    /// Partitions that were looked at for a frame and got nothing in it.
    void forgetIdle() {
        assumed.values().removeIf(SpeculativePartition::idle);
    }

    void end() {
        assumed.values().forEach(SpeculativePartition::forget);
        assumed.clear();
    }
}
