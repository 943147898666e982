// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.metadata.HiddenOffsets;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.metadata.Tick;
import io.varve.objectstore.BackgroundRead;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.transactions.ShardEnd;
import io.varve.recovery.transactions.TornTransactions;
import io.varve.recovery.transactions.TornTransactions.Torn;
import io.varve.recovery.transactions.TransactionDecisions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// A cluster as its bucket has it at one moment: the one way to read a bucket's state. Writes
/// nothing; the cluster may be running.
///
/// ```
/// BucketSnapshot snapshot = BucketSnapshot.at(store, Moment.NEWEST_TICK);
/// for (TopicPlan topic : snapshot.topics()) {
///     for (PartitionPlan partition : topic.partitions()) {
///         new PartitionContent(store, partition).read(partition.logStart(), sink);
///     }
/// }
/// ```
///
/// Making it reads checkpoints, manifests and the indexes of journals, but no records apart from
/// the metadata. Owner: the caller's thread.
public final class BucketSnapshot {

    /// What the coordinators' topics say.
    ///
    /// @param findings what cannot be read of them, and transactions that may be torn
    public record Coordinated(
            TransactionDecisions decisions,
            List<GroupPlan> groups,
            List<Torn> torn,
            List<Finding> findings) {}

    /// A topic that was deleted, and what is wrong with its objects.
    public record Deleted(TopicPlan topic, List<Finding> findings) {}

    private final ObjectStore store;
    private final ClusterHistory history;
    private final TopicAssembly assembly;
    private final Map<PartitionId, HiddenOffsets> hidden;
    private final List<TopicPlan> topics;
    private final List<Finding> findings;

    private BucketSnapshot(
            ObjectStore store,
            ClusterHistory history,
            EarlyListing listing,
            List<Finding> findings,
            Detail detail)
            throws ObjectStoreException {
        this.store = store;
        this.history = history;
        this.findings = findings;
        this.assembly = history.assemble(store, listing, findings, detail);
        this.hidden =
                HiddenStretch.byPartition(HiddenStretch.all(history.metadata().image().configs()));
        this.topics = assembly.topics().stream().map(topic -> topic.hiding(hidden)).toList();
    }

    /// The whole cluster.
    ///
    /// @throws CorruptObjectException damage that leaves nothing to read
    /// @throws VersionTooNewException a later varve wrote something that is needed
    /// @throws RecoveryException the bucket holds no cluster, or not that moment
    public static BucketSnapshot at(ObjectStore store, Moment moment)
            throws ObjectStoreException, RecoveryException {
        return switch (moment) {
            case Moment.Newest newest ->
                    newest(store, BucketSurvey.read(store), newest.ignoreTicks());
            case Moment.Past past -> past(store, past, Detail.SLIM);
        };
    }

    private static BucketSnapshot past(ObjectStore store, Moment.Past moment, Detail detail)
            throws ObjectStoreException, RecoveryException {
        if (moment instanceof Moment.End end) {
            return newest(
                    store,
                    BucketSurvey.read(store, Lineage.read(store).backTo(store, end)),
                    end.ignoreTicks(),
                    detail);
        }
        return past(store, new TickFinder(store).find(moment), null, detail);
    }

    /// As [#forTopics] of a later tick of the same generation, as if no record had been deleted or
    /// compacted since this one. It holds the indexes of all journals in between. Only the
    /// partitions' records are right in it: **no cluster can be restored from it.**
    public BucketSnapshot extendedTo(Moment.Exact later)
            throws ObjectStoreException, RecoveryException {
        return past(store, later, history.tick(), Detail.WHOLE);
    }

    private static BucketSnapshot past(
            ObjectStore store, Moment.Exact tick, @Nullable StoredTick since, Detail detail)
            throws ObjectStoreException, RecoveryException {
        List<Finding> findings = new ArrayList<>();
        PastHistory history =
                new PastHistory(store, Lineage.read(store).backTo(store, tick), tick, detail)
                        .keepingSince(since);
        try (EarlyListing listing = new EarlyListing(store, detail)) {
            return new BucketSnapshot(
                    store, history.read(listing, findings), listing, findings, detail);
        }
    }

    /// The newest state of the objects that a survey names. Fails as [#at] does.
    ///
    /// @param ignoreTicks see [Moment#END_OF_JOURNALS]
    public static BucketSnapshot newest(ObjectStore store, BucketSurvey survey, boolean ignoreTicks)
            throws ObjectStoreException {
        return newest(store, survey, ignoreTicks, Detail.SLIM);
    }

    /// As [#forTopics], with all findings that a restore of the cluster would have.
    public static BucketSnapshot whole(ObjectStore store, Moment moment)
            throws ObjectStoreException, RecoveryException {
        BucketSnapshot snapshot =
                switch (moment) {
                    case Moment.Newest newest ->
                            newest(
                                    store,
                                    BucketSurvey.read(store),
                                    newest.ignoreTicks(),
                                    Detail.WHOLE);
                    case Moment.Past past -> past(store, past, Detail.WHOLE);
                };
        if (store.past().isPresent()) {
            snapshot.findings.addAll(MissingVersions.ofBucket(store));
        }
        if (moment instanceof Moment.Newest) {
            snapshot.findings.addAll(MissingVersions.ofJournals(store, snapshot.history.shards()));
        }
        return snapshot;
    }

    private static BucketSnapshot newest(
            ObjectStore store, BucketSurvey survey, boolean ignoreTicks, Detail detail)
            throws ObjectStoreException {
        List<Finding> findings = new ArrayList<>(survey.findings());
        try (EarlyListing listing = new EarlyListing(store, detail)) {
            ClusterHistory history =
                    new TickChoice(store, survey, detail).read(ignoreTicks, listing, findings);
            findings.addAll(history.missingShards(store));
            NavigableSet<String> known = history.knownFolders();
            try (var unknown = BackgroundRead.start(() -> UnknownTopics.find(store, known))) {
                BucketSnapshot snapshot =
                        new BucketSnapshot(store, history, listing, findings, detail);
                if (findings.stream()
                        .noneMatch(finding -> finding.kind() == Kind.MISSING_CHECKPOINT)) {
                    findings.addAll(unknown.await());
                }
                return snapshot;
            }
        }
    }

    /// For single topics: it keeps what [#deletedTopic] needs, which takes more memory, and has no
    /// findings about the rest of the bucket. Fails as [#at] does.
    public static BucketSnapshot forTopics(ObjectStore store, Moment moment)
            throws ObjectStoreException, RecoveryException {
        return ofKnownTopics(store, moment, Detail.WHOLE);
    }

    /// For the metadata and the groups: **nothing can be restored from it.** Of topics that are not
    /// internal it has only the starts and ends that their shards tell, without manifests, journals
    /// or findings. So it makes no request for a partition, and its memory does not grow with the
    /// journals. Fails as [#at] does.
    public static BucketSnapshot outline(ObjectStore store, Moment moment)
            throws ObjectStoreException, RecoveryException {
        return ofKnownTopics(store, moment, Detail.OUTLINE);
    }

    private static BucketSnapshot ofKnownTopics(ObjectStore store, Moment moment, Detail detail)
            throws ObjectStoreException, RecoveryException {
        List<Finding> findings = new ArrayList<>();
        return switch (moment) {
            case Moment.Newest newest -> {
                TickChoice choice = new TickChoice(store, BucketSurvey.read(store), detail);
                try (EarlyListing listing = new EarlyListing(store, detail)) {
                    ClusterHistory history = choice.read(newest.ignoreTicks(), listing, findings);
                    findings.addAll(MissingVersions.ofJournals(store, history.shards()));
                    yield new BucketSnapshot(store, history, listing, findings, detail);
                }
            }
            case Moment.Past past -> past(store, past, detail);
        };
    }

    public Lineage lineage() {
        return history.survey().lineage();
    }

    /// Empty when each shard ends where its journals end.
    public Optional<Tick> tick() {
        return Optional.ofNullable(history.tick()).map(StoredTick::tick);
    }

    /// The snapshot has everything that was acknowledged before this time, apart from what the
    /// findings name; empty when nothing says.
    public Optional<Instant> restoredUntil() {
        return history.restoredUntil();
    }

    public List<Finding> findings() {
        return List.copyOf(findings);
    }

    /// As at the record of an earlier tick; otherwise the newest image, whatever the tick.
    public MetadataImage metadata() {
        return history.metadata().image();
    }

    /// The records of [#metadata], and those that make adopted topics known.
    public List<byte[]> metadataRecords() {
        List<byte[]> records = new ArrayList<>(history.metadata().records());
        records.addAll(
                AdoptedTopics.records(
                        metadata().topics(),
                        topics.stream().filter(TopicPlan::adopted).toList(),
                        partition -> shardOf(partition.id())));
        return records;
    }

    /// The partition of `__cluster_metadata`.
    public Optional<PartitionPlan> metadataPartition() {
        return assembly.metadata();
    }

    /// By name, internal ones included.
    public List<TopicPlan> topics() {
        return topics;
    }

    /// Partitions of deleted topics that their shards have not closed yet.
    public List<PartitionPlan> deleted() {
        return assembly.deleted();
    }

    /// Whether a link copies the partition's topic.
    public boolean isLinked(PartitionPlan partition) {
        return LinkedTopic.isLinked(metadata().configs(), partition.id().topicId());
    }

    /// Whether the partition's records are in another cluster's bucket.
    public boolean isMounted(PartitionPlan partition) {
        return MountRow.isMounted(metadata().configs(), partition.id().topicId());
    }

    /// The number of the shard that has a partition.
    public int shardOf(PartitionId id) {
        return assembly.shardOf(id);
    }

    /// The shards of which the bucket has objects, by number.
    public List<ShardSnapshot> shards() {
        Map<Integer, List<PartitionPlan>> carried =
                Stream.concat(metadataPartition().stream(), assembly.all().stream())
                        .collect(Collectors.groupingBy(partition -> shardOf(partition.id())));
        return history.shards().stream()
                .map(shard ->
                        ShardSnapshot.of(
                                history,
                                shard,
                                carried.getOrDefault(shard.shard().shard(), List.of())))
                .toList();
    }

    /// The highest leader epoch that anything in the bucket shows, also after the tick.
    public long epochMax() {
        return Stream.of(
                        lineage().sourceCut().map(Cut::partitions).orElse(List.of()).stream()
                                .mapToLong(Cut.PartitionCut::firstEpoch),
                        history.shards().stream().mapToLong(ShardHistory::epochMax),
                        // A linked partition needs its high base epoch, also if no shard has it
                        // yet.
                        metadata().topics().topicsById().values().stream()
                                .filter(topic ->
                                        LinkedTopic.isLinked(metadata().configs(), topic.id()))
                                .flatMap(topic -> topic.partitions().values().stream())
                                .mapToLong(partition -> partition.leaderEpoch),
                        assembly.all().stream().mapToLong(PartitionPlan::epochMax))
                .flatMapToLong(epochs -> epochs)
                .reduce(0, Math::max);
    }

    /// Reads `__consumer_offsets`, and `__transaction_state` if a transaction needs it.
    public Coordinated readCoordinators() throws ObjectStoreException {
        return readCoordinators(new GroupOffsets(), this::partition);
    }

    /// A topic's deletion, with which the coordinators remove its group offsets.
    ///
    /// @param from, until when they may have done that
    public record Deletion(TopicPlan topic, Instant from, Instant until) {}

    /// As [#readCoordinators], with only the offsets that groups had in these topics before their
    /// deletion.
    public Coordinated readCoordinatorsBefore(List<Deletion> deletions)
            throws ObjectStoreException {
        Map<String, Deletion> byName = new HashMap<>();
        deletions.forEach(deletion -> byName.put(deletion.topic().name(), deletion));
        return readCoordinators(
                new GroupOffsets(byName),
                (name, number) ->
                        Optional.ofNullable(byName.get(name))
                                .map(deletion -> deletion.topic().partitions())
                                .filter(all -> number < all.size())
                                .map(all -> all.get(number)));
    }

    private Coordinated readCoordinators(GroupOffsets offsets, GroupOffsets.Partitions restored)
            throws ObjectStoreException {
        List<Finding> found = new ArrayList<>();
        List<ShardEnd> ends = history.ends();
        TransactionDecisions decisions =
                TransactionDecisions.about(
                        topics.stream().flatMap(topic -> topic.partitions().stream()).toList(),
                        history.tick() != null);
        if (!decisions.isEmpty()) {
            history.readTopic(
                            store,
                            topics,
                            TransactionDecisions.TOPIC,
                            partition -> decisions.sink(partition, ends))
                    .forEach((partition, failure) ->
                            found.add(
                                    unreadable(
                                            "decisions about transactions", partition, failure)));
        }
        List<Torn> torn = TornTransactions.list(store, lineage().source(), ends, topics, decisions);
        torn.forEach(each -> found.add(each.finding()));

        history.readTopic(
                        store,
                        topics,
                        GroupOffsets.TOPIC,
                        partition -> offsets.of(partition, decisions))
                .forEach((partition, failure) ->
                        found.add(unreadable("group offsets", partition, failure)));
        return new Coordinated(decisions, offsets.plans(restored, this::isMounted), torn, found);
    }

    /// Reads `__share_group_state`.
    ///
    /// @param topicIds of a deleted one, the state before its deletion counts
    /// @throws RecoveryException it cannot be read
    public ShareStarts readShareStarts(Set<Uuid> topicIds)
            throws ObjectStoreException, RecoveryException {
        Set<Uuid> gone = new HashSet<>(topicIds);
        topics.forEach(topic -> gone.remove(topic.id()));
        ShareStarts starts = new ShareStarts(topicIds, gone);
        Optional<Finding> damage =
                history
                        .readTopic(
                                store,
                                topics,
                                Topic.SHARE_GROUP_STATE_TOPIC_NAME,
                                _ -> starts.sink())
                        .entrySet()
                        .stream()
                        .map(failed ->
                                unreadable(
                                        "states of share groups",
                                        failed.getKey(),
                                        failed.getValue()))
                        .findFirst();
        if (damage.isPresent()) {
            throw new RecoveryException(
                    new Failure(damage.get().message(), "`varve bucket repair` may help"));
        }
        return starts;
    }

    private Optional<PartitionPlan> partition(String topicName, int number) {
        return topics.stream()
                .filter(topic -> topic.name().equals(topicName))
                .flatMap(topic -> topic.partitions().stream())
                .filter(plan -> plan.id().partition() == number)
                .findFirst();
    }

    private static Finding unreadable(String what, PartitionPlan partition, Exception failure) {
        return Finding.of(
                failure instanceof CorruptObjectException ? Kind.CRC_MISMATCH : Kind.MISSING_OBJECT,
                Severity.CORRUPT,
                BucketKeys.partitionPrefix(partition.topicName(), partition.id()),
                partition.topicName(),
                partition.id(),
                partition.logStart(),
                partition.endOffset(),
                what
                        + " cannot be read: partition="
                        + partition.id().partition()
                        + ", "
                        + failure.getMessage());
    }

    /// How the open transactions of one topic end.
    public TopicTransactions transactionsOf(TopicPlan topic) throws ObjectStoreException {
        return TopicTransactions.of(store, history, topics, topic);
    }

    /// Ids of all topics that were ever deleted, the last one last. Reads the metadata's whole log.
    ///
    /// @throws CorruptObjectException that log is damaged
    public List<Uuid> deletions() throws ObjectStoreException {
        return DeletedTopics.inOrder(store, metadataPartition());
    }

    /// Reads a deleted topic from its objects. Only for a snapshot of [#forTopics].
    ///
    /// @param open its partitions among [#deleted]
    /// @param closed its partitions that shards have closed
    /// @throws RecoveryException its objects are gone
    public Deleted deletedTopic(
            String name,
            Uuid id,
            Map<Integer, PartitionPlan> open,
            Map<Integer, ClosedPartition> closed)
            throws ObjectStoreException, RecoveryException {
        ClosedTopic topic = new ClosedTopic(store, lineage(), name, id, open, history.shards());
        return new Deleted(topic.plan(closed).hiding(hidden), topic.findings());
    }
}
