// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.manifest.metadata.ClusterSettings;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.ShardSnapshot;
import io.varve.recovery.snapshot.TopicTransactions;
import io.varve.recovery.topic.TopicRequest.Choice;
import io.varve.recovery.topic.TopicRequest.Naming;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Finds topics in a bucket, whether they are alive or were deleted and are not gone yet. Reads,
/// writes nothing; the cluster may be running. Stateless.
///
/// A name means the topic that is alive, else the life that was deleted last. `NAME.ID` means
/// exactly one life. A pattern means all such names, at an earlier moment only of topics that were
/// alive.
public final class TopicPlanner {
    private TopicPlanner() {}

    /// One source for each wanted name, in that order.
    ///
    /// @throws RecoveryException the bucket holds no cluster, or a topic is not there: the message
    ///   lists what is
    public static List<TopicSource> plan(ObjectStore store, List<String> wanted)
            throws ObjectStoreException, RecoveryException {
        try {
            return plan(
                    BucketSnapshot.forTopics(store, Moment.NEWEST_TICK),
                    TopicRequest.of(
                            new Choice(wanted, false), Moment.NEWEST_TICK, Naming.OWN, false, 0));
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    /// The topics that a request means, each once. Of an undelete at an earlier moment also those
    /// that were not deleted since.
    public static List<TopicSource> plan(BucketSnapshot snapshot, TopicRequest request)
            throws ObjectStoreException, RecoveryException {
        return new Planning(snapshot, request).plan();
    }

    /// A note for each mounted topic that a pattern matches and a plan leaves out.
    public static List<String> mountsLeftOut(BucketSnapshot snapshot, List<String> patterns) {
        return snapshot.topics().stream()
                .filter(topic ->
                        topic.isMounted()
                                && patterns.stream()
                                        .anyMatch(pattern -> Choice.matches(pattern, topic.name())))
                .map(topic -> "left out, because " + topic.mountNote())
                .toList();
    }

    static RecoveryException notDeleted(String name) {
        return new RecoveryException(
                new Failure(
                        "topic is not deleted: " + name,
                        "`varve recover run --topic "
                                + name
                                + " --as NEW` makes a copy, and with --at TIME --in-place takes it back"));
    }

    /// A deleted topic: what its shards still know, and what they closed.
    private static final class Life {
        private final String name;
        private final Uuid id;
        private final TreeMap<Integer, PartitionPlan> open = new TreeMap<>();
        private final TreeMap<Integer, ClosedPartition> closed = new TreeMap<>();

        Life(String name, Uuid id) {
            this.name = name;
            this.id = id;
        }

        /// A deletion that is not carried out yet is the latest.
        long deletedAtMs() {
            return closed.values().stream()
                    .mapToLong(ClosedPartition::closedAtMs)
                    .min()
                    .orElse(Long.MAX_VALUE);
        }

        Optional<Instant> deletedAt() {
            return closed.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Instant.ofEpochMilli(deletedAtMs()));
        }

        String fullName() {
            return name + "." + id;
        }
    }

    private static final class Planning {
        private final BucketSnapshot snapshot;
        private final TreeMap<String, TopicPlan> alive = new TreeMap<>();
        private final TreeMap<Uuid, Life> lives = new TreeMap<>();
        private @Nullable List<Uuid> deletions;

        private final TopicRequest request;
        private final boolean past;
        private final boolean deletedOnly;

        Planning(BucketSnapshot snapshot, TopicRequest request) {
            this.snapshot = snapshot;
            this.request = request;
            this.past = request.moment() instanceof Moment.Past;
            this.deletedOnly = request.choice().deletedOnly() && !past;
        }

        List<TopicSource> plan() throws ObjectStoreException, RecoveryException {
            read();
            Map<Uuid, TopicSource> sources = new LinkedHashMap<>();
            for (String wanted : request.choice().names()) {
                for (String name : Choice.isPattern(wanted) ? matching(wanted) : Set.of(wanted)) {
                    TopicSource source = deletedOnly ? undeleted(name) : source(name);
                    if (!source.topic().isMounted()) {
                        sources.putIfAbsent(source.topic().id(), source);
                    } else if (!Choice.isPattern(wanted)) {
                        throw new RecoveryException(
                                new Failure(
                                        String.valueOf(source.topic().mountNote()),
                                        "use that bucket, or `varve mount`"));
                    }
                }
            }
            if (sources.isEmpty()) {
                throw new RecoveryException(
                        new Failure(
                                "only mounted topics match, and they have no records in this bucket",
                                "patterns=" + request.choice().names(),
                                "use their writer's bucket"));
            }
            return List.copyOf(sources.values());
        }

        private Set<String> matching(String pattern) throws RecoveryException {
            Set<String> names = new TreeSet<>();
            if (!past) {
                lives.values().forEach(life -> names.add(life.name));
            }
            if (!deletedOnly) {
                names.addAll(alive.keySet());
            } else if (request.naming().equals(Naming.OWN)) {
                names.removeAll(alive.keySet());
            }
            names.removeIf(name -> !Choice.matches(pattern, name));
            if (names.isEmpty()) {
                throw notThere(
                        deletedOnly
                                ? "no deleted topic matches: pattern="
                                : "no topic matches: pattern=",
                        pattern);
            }
            return names;
        }

        /// A producer or a consumer may have created the topic again as soon as it was deleted.
        private TopicSource undeleted(String wanted)
                throws ObjectStoreException, RecoveryException {
            List<Life> named = named(wanted);
            Optional<TopicPlan> living = living(wanted);
            if (living.isPresent() && named.isEmpty()) {
                throw notDeleted(wanted);
            }
            if (living.isPresent() && request.naming().equals(Naming.OWN)) {
                throw new RecoveryException(
                        new Failure(
                                "topic was created again after its deletion: "
                                        + wanted
                                        + "; deleted topics of this name: "
                                        + String.join(
                                                ", ",
                                                namesakes(living.get()).stream()
                                                        .map(TopicSource.Namesake::text)
                                                        .toList()),
                                "`varve topic undelete "
                                        + named.getFirst().fullName()
                                        + " --as NEW` brings it back under another name, --in-place instead of the new one"));
            }
            return deleted(find(wanted));
        }

        private RecoveryException notThere(String fact, String wanted) {
            String what =
                    fact + wanted + (past ? ", at=" + snapshot.restoredUntil().orElseThrow() : "");
            return new RecoveryException(
                    new Failure(
                            what
                                    + ", alive="
                                    + alive.keySet()
                                    + ", deleted="
                                    + new TreeSet<>(
                                            lives.values().stream().map(Life::fullName).toList()),
                            ""),
                    new Failure(what, ""));
        }

        private void read() {
            snapshot.topics().forEach(topic -> alive.put(topic.name(), topic));
            Set<Uuid> known = new HashSet<>();
            alive.values().forEach(topic -> known.add(topic.id()));
            for (PartitionPlan plan : snapshot.deleted()) {
                life(plan.topicName(), plan.id()).open.put(plan.id().partition(), plan);
            }
            for (ShardSnapshot shard : snapshot.shards()) {
                for (ClosedPartition left : shard.gone()) {
                    if (!left.moved() && !known.contains(left.id().topicId())) {
                        life(left.topicName(), left.id()).closed.put(left.id().partition(), left);
                    }
                }
            }
        }

        private Life life(String name, PartitionId id) {
            return lives.computeIfAbsent(id.topicId(), topicId -> new Life(name, topicId));
        }

        private Optional<TopicPlan> living(String wanted) {
            return Optional.ofNullable(alive.get(wanted))
                    .or(() ->
                            alive.values().stream()
                                    .filter(topic -> wanted.equals(topic.name() + "." + topic.id()))
                                    .findFirst());
        }

        private TopicSource source(String wanted) throws ObjectStoreException, RecoveryException {
            Optional<TopicPlan> living = living(wanted);
            if (living.isPresent()) {
                TopicPlan topic = living.get();
                return source(
                        topic,
                        false,
                        Optional.empty(),
                        snapshot.findings().stream()
                                .filter(finding -> isOf(finding, topic))
                                .toList());
            }
            return deleted(find(wanted));
        }

        private TopicSource source(
                TopicPlan topic, boolean deleted, Optional<Instant> deletedAt, List<Finding> own)
                throws ObjectStoreException {
            TopicTransactions transactions = snapshot.transactionsOf(topic);
            return new TopicSource(
                    topic,
                    deleted,
                    deletedAt,
                    Stream.concat(own.stream(), transactions.findings().stream()).toList(),
                    namesakes(topic),
                    ClusterSettings.of(snapshot.metadata()),
                    transactions.committed());
        }

        private List<TopicSource.Namesake> namesakes(TopicPlan topic) throws ObjectStoreException {
            return named(topic.name()).stream()
                    .filter(life -> !life.id.equals(topic.id()))
                    .map(life -> new TopicSource.Namesake(life.fullName(), life.deletedAt()))
                    .toList();
        }

        /// The one deleted last first.
        private List<Life> named(String wanted) throws ObjectStoreException {
            List<Life> named =
                    lives.values().stream()
                            .filter(life ->
                                    wanted.equals(life.name) || wanted.equals(life.fullName()))
                            .toList();
            return named.size() < 2
                    ? named
                    : named.stream().sorted(byDeletion().reversed()).toList();
        }

        /// The metadata tells the order. The times are those of journals, of which one may hold two
        /// deletions.
        private Comparator<Life> byDeletion() throws ObjectStoreException {
            if (deletions == null) {
                try {
                    deletions = snapshot.deletions();
                } catch (CorruptObjectException _) {
                    deletions = List.of();
                }
            }
            List<Uuid> order = deletions;
            return Comparator.comparingInt((Life life) -> order.indexOf(life.id))
                    .thenComparingLong(Life::deletedAtMs);
        }

        /// Of its shards as well: what a shard lost, each of its topics may have lost.
        private static boolean isOf(Finding finding, TopicPlan topic) {
            String about = finding.topic();
            return about == null ? finding.isLoss() : about.equals(topic.name());
        }

        private Life find(String wanted) throws ObjectStoreException, RecoveryException {
            List<Life> named = named(wanted);
            if (named.isEmpty()) {
                throw notThere("the bucket holds no such topic: topic=", wanted);
            }
            if (named.size() > 1 && byDeletion().compare(named.get(0), named.get(1)) == 0) {
                throw new RecoveryException(
                        "more than one topic of this name was deleted last, say which one: topic="
                                + wanted
                                + ", lives="
                                + Stream.of(named.get(0), named.get(1))
                                        .map(Life::fullName)
                                        .toList());
            }
            return named.getFirst();
        }

        private TopicSource deleted(Life life) throws ObjectStoreException, RecoveryException {
            BucketSnapshot.Deleted topic =
                    snapshot.deletedTopic(life.name, life.id, life.open, life.closed);
            List<Finding> all =
                    new ArrayList<>(
                            snapshot.findings().stream()
                                    .filter(finding -> isDeletedOf(finding, life))
                                    .toList());
            all.addAll(topic.findings());
            return source(topic.topic(), true, life.deletedAt(), all);
        }

        private static boolean isDeletedOf(Finding finding, Life life) {
            String about = finding.topic();
            return about == null
                    ? finding.isLoss()
                    : about.equals(life.name) && finding.key().contains(life.id.toString());
        }
    }
}
