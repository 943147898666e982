// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.StepResult;
import io.varve.broker.cluster.SeedSearch.Neighbour;
import io.varve.broker.config.HostPort;
import io.varve.broker.peers.Hello;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Looks at the other seeds until each of them was seen in this broker's cluster. Says which do not
/// answer while this broker cannot serve, and ends a cluster that was founded beside theirs. Owner:
/// one thread.
public final class SeedWatch {
    private static final Logger LOG = LoggerFactory.getLogger(SeedWatch.class);
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);
    private static final Duration LOOK_INTERVAL = Duration.ofSeconds(5);

    /// The first line in the log comes after this time, each further one after twice the last
    /// pause.
    static final Duration SAY_FIRST = Duration.ofSeconds(10);

    private static final Duration SAY_INTERVAL_MAX = Duration.ofMinutes(10);

    /// Brokers that answer again need some seconds to connect and to elect.
    private static final Duration SETTLE = Duration.ofSeconds(20);

    private final SeedSearch seeds;
    private final String clusterId;
    private final long bucketSinceMs;
    private final BooleanSupplier ready;
    private final Supplier<String> waitsFor;
    private final BooleanSupplier alone;
    private final Consumer<String> end;
    private final LongSupplier nanos;
    private Duration sayPause = SAY_FIRST;
    private long saidNs;
    private boolean looked;

    /// When a seed last failed to answer, or this broker began.
    private long silentNs;

    /// @param waitsFor what it needs to be ready
    /// @param alone whether no other broker ever joined this one's cluster
    /// @param end stops the broker, with the reason
    /// @param nanos a ticker
    public SeedWatch(
            SeedSearch seeds,
            String clusterId,
            long bucketSinceMs,
            BooleanSupplier ready,
            Supplier<String> waitsFor,
            BooleanSupplier alone,
            Consumer<String> end,
            LongSupplier nanos) {
        this.seeds = seeds;
        this.clusterId = clusterId;
        this.bucketSinceMs = bucketSinceMs;
        this.ready = ready;
        this.waitsFor = waitsFor;
        this.alone = alone;
        this.end = end;
        this.nanos = nanos;
        this.saidNs = nanos.getAsLong();
        this.silentNs = saidNs;
    }

    public StepResult step() {
        List<Neighbour> answers = seeds.neighbours(ANSWER_LIMIT);
        // Of two that start at once, the later one sees the other at its first look.
        for (Neighbour other : answers) {
            if (other.hello().hasOtherBucket(clusterId, bucketSinceMs)
                    && (!looked || other.hello().bucketSinceMs() > bucketSinceMs)) {
                end.accept(BucketChange.twoBuckets(other));
                return new StepResult.Stopped("two buckets");
            }
        }
        looked = true;
        List<Neighbour> strangers =
                answers.stream()
                        .filter(answer -> !answer.hello().clusterId().equals(clusterId))
                        .toList();
        if (strangers.size() > answers.size() - strangers.size() && alone.getAsBoolean()) {
            end.accept(secondCluster(strangers.getFirst()));
            return new StepResult.Stopped("second cluster");
        }
        List<HostPort> silent = new ArrayList<>(seeds.seeds());
        answers.forEach(answer -> silent.remove(answer.address()));
        if (silent.isEmpty() && strangers.isEmpty() && ready.getAsBoolean()) {
            return new StepResult.Stopped("all seeds belong to this cluster");
        }
        if (!silent.isEmpty()) {
            silentNs = nanos.getAsLong();
        }
        if (nanos.getAsLong() - saidNs >= sayPause.toNanos()) {
            say(silent, strangers, othersHaveLeaders(answers));
        }
        return new StepResult.Idle(LOOK_INTERVAL.toMillis());
    }

    private boolean othersHaveLeaders(List<Neighbour> answers) {
        List<Hello> others =
                answers.stream()
                        .map(Neighbour::hello)
                        .filter(hello -> hello.nodeId() != seeds.nodeId())
                        .toList();
        return !others.isEmpty() && others.stream().noneMatch(Hello::leaderless);
    }

    private void say(List<HostPort> silent, List<Neighbour> strangers, boolean othersHaveLeaders) {
        if (!strangers.isEmpty()) {
            LOG.error(
                    "a broker in cluster.seeds belongs to another cluster: broker={}, its cluster id={}, its archive.bucket={}, this cluster id={}",
                    strangers.getFirst().address(),
                    strangers.getFirst().hello().clusterId(),
                    strangers.getFirst().hello().bucket(),
                    clusterId);
        } else if (ready.getAsBoolean()) {
            return; // a missing broker is the controller's affair from now on
        } else if (silent.isEmpty() && nanos.getAsLong() - silentNs < SETTLE.toNanos()) {
            LOG.info("not serving yet, all brokers in cluster.seeds answer: {}", waitsFor.get());
        } else if (othersHaveLeaders) {
            LOG.warn(
                    "not serving yet, though other brokers have leaders: {}; no answer from={}. They must reach this broker at its address in cluster.seeds or raft.listener: check what its name resolves to, and `varve cluster health`",
                    waitsFor.get(),
                    silent);
        } else if (silent.isEmpty()) {
            // An election takes seconds. What lasts longer is seldom anything else.
            LOG.warn(
                    "not serving yet, though all brokers in cluster.seeds answer: {}. If most disks of a data shard are lost, `varve cluster health` says how to rebuild it. If a majority of the brokers lost their disks, bring the cluster back from its bucket: varve recover plan --cluster",
                    waitsFor.get());
        } else {
            LOG.warn(
                    "not serving yet, a majority of the brokers must run: no answer from={}",
                    silent);
        }
        saidNs = nanos.getAsLong();
        Duration twice = sayPause.multipliedBy(2);
        sayPause = twice.compareTo(SAY_INTERVAL_MAX) < 0 ? twice : SAY_INTERVAL_MAX;
    }

    private String secondCluster(Neighbour stranger) {
        return "this broker has a cluster of its own, and the other brokers in cluster.seeds belong to another: cluster id="
                + clusterId
                + ", broker="
                + stranger.address()
                + ", its cluster id="
                + stranger.hello().clusterId()
                + ", its archive.bucket="
                + stranger.hello().bucket()
                + "; give all brokers the same archive.bucket, mounted, and start this one on an empty data directory";
    }
}
