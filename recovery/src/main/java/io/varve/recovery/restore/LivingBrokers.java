// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.generation.BrokerAlive;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.snapshot.BucketSurvey;
import io.varve.recovery.snapshot.Lineage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Keeps what must not be done beside running brokers from being done, by their signs of life.
/// Stateless.
public final class LivingBrokers {
    /// Signs of life younger than so many intervals count.
    private static final int INTERVALS_ALIVE = 3;

    private LivingBrokers() {}

    /// @param interval how often brokers give a sign of life
    /// @param fact begins the message
    /// @throws RecoveryException a broker of this generation was alive a short time ago
    public static void refuse(ObjectStore store, int generation, Duration interval, String fact)
            throws ObjectStoreException, RecoveryException {
        List<ObjectInfo> signs = ClusterFiles.aliveOf(store, generation);
        if (signs.isEmpty()) {
            return;
        }
        Instant now = store.serverTime();
        Duration limit = interval.multipliedBy(INTERVALS_ALIVE);
        for (ObjectInfo sign : signs) {
            Duration age = Duration.between(sign.lastModified(), now);
            if (age.compareTo(limit) < 0) {
                throw new RecoveryException(
                        new Failure(
                                fact,
                                "generation="
                                        + generation
                                        + ", broker="
                                        + describe(store, sign.key())
                                        + ", lastSignOfLife="
                                        + age.toSeconds()
                                        + " s ago",
                                "stop it and wait until "
                                        + limit.toSeconds()
                                        + " s have passed, or run with --force if you know that no broker runs"));
            }
        }
    }

    /// The brokers of any generation that were alive a short time ago, as their signs of life are
    /// named.
    ///
    /// @param interval how often brokers give a sign of life
    public static List<String> peers(ObjectStore store, Duration interval)
            throws ObjectStoreException {
        Instant start = store.serverTime().minus(interval.multipliedBy(INTERVALS_ALIVE));
        return since(WholeObjects.list(store, BucketKeys.CLAIMS_PREFIX), start).stream()
                .map(ObjectInfo::key)
                .filter(key -> BucketKeys.parse(key) instanceof ObjectName.Alive)
                .map(key -> key.substring(key.lastIndexOf('/') + 1))
                .toList();
    }

    /// What a cluster wrote last.
    ///
    /// @param what a sign of life or a journal, for people
    public record Activity(String clusterId, int generation, String what, Duration age) {}

    /// The newest write of the generation that a restore would shut out, if it is so recent that
    /// the brokers may still run. Does not wait.
    ///
    /// @param interval how often brokers give a sign of life
    public static Optional<Activity> recent(
            ObjectStore store, BucketSurvey survey, Duration interval) throws ObjectStoreException {
        Lineage lineage = survey.lineage();
        if (lineage.isPrepared()) {
            return Optional.empty();
        }
        String clusterId = lineage.identity().clusterId();
        int generation = lineage.source();
        Instant now = store.serverTime();
        Instant start = now.minus(interval.multipliedBy(INTERVALS_ALIVE));
        List<ObjectInfo> recent =
                new ArrayList<>(since(ClusterFiles.aliveOf(store, generation), start));
        // After a claim, the newest journals are the END objects of the interrupted restore.
        if (lineage.unfinished().isEmpty()) {
            recent.addAll(since(survey.newestJournal().stream().toList(), start));
        }
        return recent.stream()
                .max(Comparator.comparing(ObjectInfo::lastModified))
                .map(newest ->
                        new Activity(
                                clusterId,
                                generation,
                                isJournal(newest) ? "a journal" : "a heartbeat",
                                Duration.between(newest.lastModified(), now)));
    }

    private static List<ObjectInfo> since(List<ObjectInfo> objects, Instant start) {
        return objects.stream().filter(object -> object.lastModified().isAfter(start)).toList();
    }

    private static boolean isJournal(ObjectInfo object) {
        return BucketKeys.parse(object.key()) instanceof ObjectName.Journal;
    }

    private static String describe(ObjectStore store, String key) throws ObjectStoreException {
        String peer = key.substring(key.lastIndexOf('/') + 1);
        try {
            BrokerAlive alive = ClusterFiles.alive(store, key);
            return peer + " at " + alive.listeners();
        } catch (ObjectStoreException.NotFound
                | CorruptObjectException
                | VersionTooNewException e) {
            return peer;
        }
    }
}
