// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import io.varve.objectstore.Causes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;

/// One life of a shard under faults that a seed chooses: from its first election, through some
/// seconds of faults while clients write, until it has shown that it is healthy again.
///
/// The seed fixes the kinds of faults and their order, but not the timing of the real threads.
/// Owner: one thread.
final class ExploredLife {
    /// The shortest time-out of an election. All other times of Raft follow it.
    private static final Duration TIMEOUT = Duration.ofMillis(40);

    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(4);

    /// For each thing that must happen once the faults have ended. It takes less than a second on a
    /// quiet machine.
    private static final Duration RECOVERY_LIMIT = Duration.ofSeconds(30);

    private final Random random;
    private final RealGroup group;
    private final FaultyNetwork network;
    private final Map<String, Integer> events = new TreeMap<>();

    /// What a replica is busy with: a restart, or a fault of its disk.
    private final Map<RealReplica, CompletableFuture<?>> busy = new HashMap<>();

    private volatile boolean faulty = true;

    /// The leader that was cut off last, and when.
    private RealReplica silenced;

    private long silencedNs;

    /// @param report empty when every rule held
    record Outcome(
            int elections,
            int leaders,
            long acknowledged,
            Map<String, Integer> events,
            Optional<String> finding,
            List<String> report) {}

    private ExploredLife(Path directory, long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        group =
                new RealGroup(
                        directory,
                        random.nextInt(4) == 0 ? 5 : 3,
                        random.nextInt(2),
                        TIMEOUT,
                        seed);
        network = new FaultyNetwork(group, random.nextLong());
        group.network = network;
    }

    static Outcome live(Path directory, long seed) throws IOException {
        return new ExploredLife(directory, seed).live();
    }

    private Outcome live() throws IOException {
        try (RealGroup _ = group;
                ThreadPauses _ = ThreadPauses.of(group, pauses())) {
            group.start();
            suffer();
            faulty = false;
            network.heal();
            group.trace.add("the faults end");
            expect(
                    "every replica runs",
                    () -> busy.values().stream().allMatch(Future::isDone),
                    false);
            expect("a record is acknowledged", acknowledgesAgain(), true);
            expect("every member is in sync", group::isInSync, false);
            expectAllToStand();
            busy.values().forEach(CompletableFuture::join);
            return outcome();
        }
    }

    private Outcome outcome() {
        RaftRules rules = group.rules;
        List<String> report = new ArrayList<>();
        rules.finding()
                .ifPresent(finding -> {
                    report.addAll(group.trace.until(finding.atNs()));
                    report.add(group.describe());
                });
        return new Outcome(
                rules.elections(),
                rules.leaders(),
                rules.acknowledged(),
                events,
                rules.finding().map(RaftRules.Finding::what),
                report);
    }

    /// In each life other loggers are the places where threads are slow. In a burst, where requests
    /// overtake each other, threads are slow everywhere.
    private ThreadPauses.Point pauses() {
        int salt = random.nextInt() | 1;
        Random chance = new Random(random.nextLong());
        return (logger, text) -> {
            boolean isSlowPlace = (Objects.hash(logger, text) * salt) >>> 29 == 0;
            if (faulty && chance.nextInt(isSlowPlace ? 6 : 600) == 0) {
                long pauseNs = chance.nextLong(TIMEOUT.toNanos() >> chance.nextInt(5));
                LockSupport.parkNanos(pauseNs);
            } else if (faulty && network.isInBurst() && chance.nextInt(4) == 0) {
                LockSupport.parkNanos(chance.nextLong(TIMEOUT.toNanos() / 8));
            }
        };
    }

    private void suffer() {
        // Each life has its own mix, so that some have few kinds of faults and many of these.
        List<Runnable> faults = new ArrayList<>();
        for (Runnable fault :
                List.<Runnable>of(
                        this::cutPower,
                        this::stallDisk,
                        this::fillDisk,
                        this::changeMembers,
                        this::handOver,
                        this::purge)) {
            faults.addAll(Collections.nCopies(random.nextInt(3), fault));
        }
        faults.addAll(Collections.nCopies(random.nextInt(4, 12), this::disturbNetwork));
        int steps = random.nextInt(4) == 0 ? random.nextInt(50, 200) : random.nextInt(200, 2_000);
        int stepsPerFault = random.nextInt(10, 120);
        int stepsPerRecord = random.nextInt(1, 12);
        int stepsPerLeader = random.nextInt(2, 12);
        for (int step = 0; step < steps && group.rules.finding().isEmpty(); step++) {
            if (random.nextInt(stepsPerFault) == 0) {
                faults.get(random.nextInt(faults.size())).run();
            }
            step(random.nextInt(stepsPerRecord) == 0);
            if (random.nextInt(stepsPerLeader) == 0) {
                endLeadership();
            }
        }
    }

    /// Most faults of Raft need an election, so no leader leads for long.
    private void endLeadership() {
        RealReplica leader = group.leader().orElse(null);
        if (leader == null
                || (leader == silenced && System.nanoTime() - silencedNs < 3 * TIMEOUT.toNanos())) {
            return;
        }
        if (random.nextInt(3) == 0) {
            handOver();
        } else {
            silenced = leader;
            silencedNs = System.nanoTime();
            network.silence(leader.id);
        }
    }

    private void step(boolean produces) {
        network.tick();
        int bytes = random.nextInt(50) == 0 ? 30_000 : 10;
        for (RealReplica replica : group.replicas) {
            replica.running()
                    .ifPresent(run -> {
                        group.rules.look(replica.id, run);
                        tend(replica, run);
                        if (produces && run.isReadyLeader()) {
                            var _ = group.produce(run, bytes);
                        }
                    });
        }
        LockSupport.parkNanos(STEP_NS);
    }

    /// Does what a broker does for each of its replicas.
    private void tend(RealReplica replica, RealReplica.Run run) {
        if (run.raft().ended()) {
            occupy(replica, "group opened again", () -> run.shard().startAgain(run.node()));
        } else if (isFree(replica) && run.raft().alive()) {
            run.raft().standOnlyAsVoter();
        }
    }

    /// The leader half of the time.
    private RealReplica victim() {
        RealReplica any = group.replicas.get(random.nextInt(group.replicas.size()));
        return random.nextBoolean() ? group.leader().orElse(any) : any;
    }

    private void note(String event, int replica) {
        events.merge(event, 1, Integer::sum);
        group.trace.add(event + ": replica " + replica);
    }

    private void disturbNetwork() {
        events.merge("network faults", 1, Integer::sum);
        network.disturb(victim().id);
    }

    private interface Work {
        void run() throws IOException;
    }

    private boolean isFree(RealReplica replica) {
        return !busy.containsKey(replica) || busy.get(replica).isDone();
    }

    private void occupy(RealReplica replica, String event, Work work) {
        if (isFree(replica)) {
            note(event, replica.id);
            Runnable checked =
                    () -> {
                        try {
                            work.run();
                        } catch (IOException | RuntimeException e) {
                            group.rules.broken(
                                    "replica "
                                            + replica.id
                                            + " fails after '"
                                            + event
                                            + "': "
                                            + Causes.of(e));
                        }
                    };
            busy.put(replica, CompletableFuture.runAsync(checked, group.threads));
        }
    }

    private void cutPower() {
        List<RealReplica> victims = random.nextInt(8) == 0 ? group.replicas : List.of(victim());
        for (RealReplica replica : victims) {
            occupy(
                    replica,
                    "power cuts",
                    () -> {
                        replica.cutPower();
                        group.restart(replica);
                    });
        }
    }

    private long someNs() {
        return random.nextLong(8 * TIMEOUT.toNanos());
    }

    private void stallDisk() {
        RealReplica replica = victim();
        long stallNs = someNs();
        occupy(
                replica,
                "disk stalls",
                () -> {
                    CountDownLatch over = new CountDownLatch(1);
                    replica.disk.holdWrites(over);
                    LockSupport.parkNanos(stallNs);
                    over.countDown();
                });
    }

    private void fillDisk() {
        RealReplica replica = victim();
        long fullNs = someNs();
        occupy(
                replica,
                "full disks",
                () -> {
                    replica.diskFull.set(true);
                    LockSupport.parkNanos(fullNs);
                    replica.diskFull.set(false);
                });
    }

    private void withLeader(String event, BiConsumer<RealReplica, RealReplica.Run> action) {
        group.leader()
                .ifPresent(leader ->
                        leader.running()
                                .ifPresent(run -> {
                                    note(event, leader.id);
                                    action.accept(leader, run);
                                }));
    }

    /// One member at a time, as the controller does it.
    private void changeMembers() {
        RealReplica other = group.replicas.get(random.nextInt(group.replicas.size()));
        boolean observes = random.nextInt(3) == 0;
        withLeader(
                "changes of members",
                (leader, run) -> {
                    RaftMembers now = run.raft().members();
                    RaftMembers next;
                    if (!now.votes(other.id)) {
                        next = now.withVoter(other.member());
                    } else if (other.id != leader.id && now.voters().size() > 2) {
                        next = observes ? now.withObserver(other.member()) : now.without(other.id);
                    } else {
                        return;
                    }
                    group.threads.execute(() -> {
                        var _ = run.raft().changeMembers(now, next);
                    });
                });
    }

    private void handOver() {
        RealReplica next = group.replicas.get(random.nextInt(group.replicas.size()));
        withLeader(
                "hand-overs",
                (_, run) -> {
                    var _ = run.shard().handOver(next.name(), TIMEOUT.multipliedBy(2));
                });
    }

    private void purge() {
        withLeader("purges", (_, run) -> group.raiseFloor(run));
        for (RealReplica replica : group.replicas) {
            int kept = random.nextInt(3);
            replica.running()
                    .filter(run -> isFree(replica) && run.shard().floorEnd() > kept)
                    .ifPresent(run -> run.raft().purge(run.shard().floorEnd() - 1 - kept));
        }
    }

    private void expect(String what, BooleanSupplier condition, boolean produces) {
        long endNs = System.nanoTime() + RECOVERY_LIMIT.toNanos();
        while (group.rules.finding().isEmpty() && !condition.getAsBoolean()) {
            if (System.nanoTime() - endNs > 0) {
                group.rules.broken(
                        "not within "
                                + RECOVERY_LIMIT.toSeconds()
                                + " s after the faults: "
                                + what);
            }
            step(produces);
        }
    }

    private BooleanSupplier acknowledgesAgain() {
        long before = group.rules.acknowledged();
        return () -> group.rules.acknowledged() > before;
    }

    /// A voter that hears nobody must ask for pre-votes, or the shard would have no leader when
    /// only this one has the newest entry. The leader says who votes: a former member may have an
    /// old list.
    private void expectAllToStand() {
        Set<Integer> standing = ConcurrentHashMap.newKeySet();
        AtomicReference<RaftMembers> members = new AtomicReference<>();
        expect(
                "there is a leader",
                () -> {
                    group.leader()
                            .flatMap(RealReplica::running)
                            .ifPresent(run -> members.set(run.raft().members()));
                    return members.get() != null;
                },
                false);
        group.trace.add("all messages fail");
        group.network =
                message -> {
                    if (message.asksForVote(true) || message.asksForVote(false)) {
                        standing.add(message.from());
                    }
                    message.fail();
                };
        expect(
                "every voter stands for election",
                () ->
                        group.replicas.stream()
                                .allMatch(replica ->
                                        standing.contains(replica.id)
                                                || !isVoter(replica, members.get())),
                false);
    }

    private static boolean isVoter(RealReplica replica, RaftMembers members) {
        return members.votes(replica.id)
                && replica.running().isPresent()
                && replica.run().division().getInfo().getCurrentRole() != RaftPeerRole.LISTENER;
    }
}
