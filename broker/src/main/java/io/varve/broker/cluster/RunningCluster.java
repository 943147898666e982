// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.broker.cluster.SeedSearch.Neighbour;
import io.varve.broker.peers.Hello;
import io.varve.manifest.generation.BrokerAlive;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The brokers that run already when this one starts on an empty data directory. Its bucket must be
/// theirs: a bucket that is not mounted, a wrong prefix or a copy would make a second cluster.
/// Immutable.
///
/// @param neighbours who answered; empty at the first start of a cluster
/// @param answers the same, also for a data directory that is not empty
public record RunningCluster(List<Neighbour> neighbours, List<Neighbour> answers) {
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(1);

    /// A seed that is slow must not be taken for one that is not there.
    private static final Duration FOUNDING_ANSWER_LIMIT = Duration.ofSeconds(5);

    /// Asks the seeds, before this broker opens its bucket.
    ///
    /// @throws BrokerStartException another process has this broker's node id
    public static RunningCluster find(SeedSearch seeds, DataDirectory directory)
            throws BrokerStartException {
        boolean empty = directory.identity().isEmpty() || !directory.served();
        List<Neighbour> neighbours = seeds.neighbours(empty ? FOUNDING_ANSWER_LIMIT : ANSWER_LIMIT);
        Optional<String> twin = seeds.twin(neighbours, "");
        if (twin.isPresent()) {
            throw new BrokerStartException(twin.get());
        }
        return new RunningCluster(empty ? neighbours : List.of(), neighbours);
    }

    public boolean exists() {
        return !neighbours.isEmpty();
    }

    /// Reads only.
    ///
    /// @throws BrokerStartException the bucket is not the one that the running brokers use
    public void requireBucket(ObjectStore store) throws ObjectStoreException, BrokerStartException {
        if (neighbours.isEmpty()) {
            return;
        }
        Optional<ClusterIdentity> identity = ClusterFiles.identity(store);
        if (identity.isEmpty()) {
            throw new BrokerStartException(
                    "archive.bucket is empty, but the cluster runs already: archive.bucket="
                            + store.url()
                            + theirs()
                            + remedy(store.url()));
        }
        for (Neighbour neighbour : neighbours) {
            if (!neighbour.hello().clusterId().equals(identity.get().clusterId())) {
                throw otherCluster(neighbour, identity.get().clusterId());
            }
            if (!hasSignOfLife(store, neighbour.hello())) {
                throw new BrokerStartException(
                        "archive.bucket is not the one that the cluster uses, perhaps a copy: archive.bucket="
                                + store.url()
                                + theirs()
                                + remedy(store.url()));
            }
        }
    }

    /// Each broker writes a sign of life to its bucket, and tells the time in the newest one.
    private static boolean hasSignOfLife(ObjectStore store, Hello hello)
            throws ObjectStoreException {
        if (hello.aliveMs() == 0) {
            return true;
        }
        for (ObjectInfo sign : ClusterFiles.aliveOf(store, hello.metadataShard().generation())) {
            if (sign.key().endsWith("/" + hello.peer())) {
                BrokerAlive alive = ClusterFiles.alive(store, sign.key());
                return alive.writtenAtMs() >= hello.aliveMs();
            }
        }
        return false;
    }

    /// What to say when the bucket's place does not exist.
    public BrokerStartException withoutBucket(String url, ObjectStoreException.NotFound error) {
        return new BrokerStartException(
                "archive.bucket does not exist, but the cluster runs already: archive.bucket="
                        + url
                        + theirs()
                        + remedy(url),
                error);
    }

    private String theirs() {
        Neighbour first = neighbours.getFirst();
        return ", running broker="
                + first.address()
                + (first.hello().bucket().isEmpty()
                        ? ""
                        : ", its archive.bucket=" + first.hello().bucket());
    }

    static String remedy(String url) {
        return url.startsWith("file:")
                ? "; mount the bucket's disk, or correct archive.bucket"
                : "; correct archive.bucket";
    }

    static BrokerStartException otherCluster(Neighbour neighbour, String clusterId) {
        return new BrokerStartException(
                "a broker in cluster.seeds belongs to another cluster: broker="
                        + neighbour.address()
                        + ", its cluster id="
                        + neighbour.hello().clusterId()
                        + ", cluster id in archive.bucket="
                        + clusterId
                        + "; correct cluster.seeds or archive.bucket");
    }
}
