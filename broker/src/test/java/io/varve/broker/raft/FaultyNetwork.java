// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/// Decides from a seed what happens to each message of a [RealGroup]. Each direction between two
/// replicas is healthy, or has a fault for some time. Thread-safe.
final class FaultyNetwork implements Consumer<RaftMessage> {
    enum Fault {
        /// Messages wait, and go in bursts.
        HOLDS,
        /// Messages vanish.
        LOSES,
        /// Calls fail at once.
        BREAKS,
        /// Each message is delayed, repeated, held or lost by itself.
        SCRAMBLES
    }

    private record Way(int from, int to) {}

    private record Spell(Fault fault, long endNs) {}

    private final RealGroup group;
    private final Random random;
    private final long timeoutNs;

    // Guarded by this.
    private final Map<Way, Spell> spells = new HashMap<>();
    private final List<RaftMessage> held = new ArrayList<>();
    private long newestLeaderTerm;
    private boolean healed;

    private volatile long lastBurstNs = System.nanoTime();

    FaultyNetwork(RealGroup group, long seed) {
        this.group = group;
        this.random = new Random(seed);
        this.timeoutNs = group.timeout.toNanos();
    }

    /// Gives some ways around a replica a fault.
    synchronized void disturb(int node) {
        disturb(node, random.nextInt(3) > 0, random.nextInt(4));
    }

    /// Keeps all others from hearing a replica.
    synchronized void silence(int node) {
        disturb(node, true, 2 * random.nextInt(2));
    }

    /// @param directions 0: only out, 1: only in, otherwise both
    private void disturb(int node, boolean all, int directions) {
        Fault fault =
                random.nextInt(2) == 0
                        ? Fault.HOLDS
                        : Fault.values()[random.nextInt(Fault.values().length)];
        Spell spell =
                new Spell(fault, System.nanoTime() + random.nextLong(timeoutNs / 2, 6 * timeoutNs));
        List<Way> ways = new ArrayList<>();
        for (RealReplica other : group.replicas) {
            if (other.id != node && (all || random.nextBoolean())) {
                if (directions != 1) {
                    ways.add(new Way(node, other.id));
                }
                if (directions != 0) {
                    ways.add(new Way(other.id, node));
                }
            }
        }
        ways.forEach(way -> spells.put(way, spell));
        group.trace.add("network " + fault, ways);
    }

    /// Ends the faults whose time is over.
    synchronized void tick() {
        long now = System.nanoTime();
        if (spells.values().removeIf(spell -> now - spell.endNs() > 0)) {
            burst(take(message -> !spells.containsKey(wayOf(message))));
        }
    }

    /// Whether several messages have just been let go together.
    boolean isInBurst() {
        return System.nanoTime() - lastBurstNs < timeoutNs / 4;
    }

    synchronized void heal() {
        healed = true;
        spells.clear();
        burst(take(_ -> true));
    }

    private static Way wayOf(RaftMessage message) {
        return new Way(message.from(), message.to());
    }

    @Override
    public void accept(RaftMessage message) {
        if (passes(message)) {
            deliver(message);
        }
    }

    private void deliver(RaftMessage message) {
        group.trace.add("arrives", message);
        message.deliver();
    }

    private synchronized boolean passes(RaftMessage message) {
        if (healed) {
            return true;
        }
        if (message.isAppend() && message.append().getLeaderTerm() > newestLeaderTerm) {
            newestLeaderTerm = message.append().getLeaderTerm();
            if (random.nextInt(4) == 0) {
                disturb(message.from());
            }
        }
        if (message.isRequest()
                && message.request() instanceof RequestVoteRequestProto
                && random.nextInt(3) == 0) {
            burstWith(message);
            return false;
        }
        Spell spell = spells.get(wayOf(message));
        if (spell == null) {
            return true;
        }
        switch (spell.fault()) {
            case HOLDS -> hold(message);
            case LOSES -> lose(message);
            case BREAKS -> {
                group.trace.add("fails", message);
                later(0, message::fail);
            }
            case SCRAMBLES -> scramble(message);
        }
        return false;
    }

    /// During an election, what waits to or from a voter goes together with the candidate's
    /// request.
    private void burstWith(RaftMessage vote) {
        int voter = vote.to();
        List<RaftMessage> messages =
                take(message -> message.to() == voter && random.nextInt(4) > 0);
        messages.add(vote);
        if (random.nextBoolean()) {
            spells.keySet().removeIf(way -> way.from() == voter);
            messages.addAll(take(message -> message.from() == voter));
        }
        burst(messages);
    }

    private void hold(RaftMessage message) {
        group.trace.add("is held", message);
        held.add(message);
    }

    private void lose(RaftMessage message) {
        group.trace.add("is lost", message);
        later(3 * timeoutNs, message::lose);
    }

    private void scramble(RaftMessage message) {
        switch (random.nextInt(6)) {
            case 0 -> lose(message);
            case 1 -> hold(message);
            case 2, 3 -> {
                later(0, () -> deliver(message));
                later(random.nextLong(1L << random.nextInt(16, 29)), () -> deliver(message));
            }
            default -> later(random.nextLong(timeoutNs), () -> deliver(message));
        }
    }

    private List<RaftMessage> take(Predicate<RaftMessage> which) {
        List<RaftMessage> taken = new ArrayList<>();
        held.removeIf(message -> which.test(message) && taken.add(message));
        return taken;
    }

    /// Each message goes on a thread of its own, in its order or shuffled.
    private void burst(List<RaftMessage> messages) {
        if (random.nextInt(3) == 0) {
            Collections.shuffle(messages, random);
        }
        if (messages.size() > 1) {
            lastBurstNs = System.nanoTime();
        }
        long gapMaxNs = 1L << random.nextInt(10, 21);
        long delayNs = 0;
        for (RaftMessage message : messages) {
            later(delayNs, () -> deliver(message));
            delayNs += random.nextLong(gapMaxNs);
        }
    }

    private void later(long delayNs, Runnable work) {
        Executor threads =
                task -> {
                    try {
                        group.threads.execute(task);
                    } catch (RejectedExecutionException _) {
                        // The group is closed.
                    }
                };
        CompletableFuture.delayedExecutor(delayNs, TimeUnit.NANOSECONDS, threads).execute(work);
    }
}
