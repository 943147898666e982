// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.key.BucketKeys;
import io.varve.objectstore.CountingObjectStore;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// Makes the plan of a restore from the bucket alone. Writes nothing. For a running cluster, it
/// says what a restore would bring now. Stateless.
public final class RecoveryPlanner {
    /// Leader epochs of a generation begin at a multiple of this.
    public static final int EPOCHS_PER_GENERATION = 65_536;

    /// Producer ids of a generation begin at the generation shifted by this.
    static final int PRODUCER_ID_BITS = 40;

    private RecoveryPlanner() {}

    /// No lower producer id is given out in a generation.
    public static long firstProducerId(int generation) {
        return (long) generation << PRODUCER_ID_BITS;
    }

    /// @throws RecoveryException the bucket holds no cluster
    /// @throws VersionTooNewException a later varve wrote something that is needed
    public static RecoveryPlan plan(ObjectStore store)
            throws ObjectStoreException, RecoveryException {
        return plan(store, 0);
    }

    /// @param offsetGap so many offsets behind each restored end stay unused
    public static RecoveryPlan plan(ObjectStore store, long offsetGap)
            throws ObjectStoreException, RecoveryException {
        return plan(store, offsetGap, false);
    }

    /// @param ignoreTicks each shard ends where its journals end, which may tear transactions
    public static RecoveryPlan plan(ObjectStore store, long offsetGap, boolean ignoreTicks)
            throws ObjectStoreException, RecoveryException {
        CountingObjectStore counting = new CountingObjectStore(store); // closed by its owner
        return naming(() ->
                new Planning(counting, BucketSurvey.read(counting), offsetGap).plan(ignoreTicks));
    }

    /// @param survey the names that are in the bucket
    static RecoveryPlan plan(ObjectStore store, BucketSurvey survey, RecoveryOptions options)
            throws ObjectStoreException, RecoveryException {
        CountingObjectStore counting = new CountingObjectStore(store);
        return naming(() ->
                new Planning(counting, survey, options.offsetGap()).plan(options.ignoreTicks()));
    }

    private interface Work<T> {
        T done() throws ObjectStoreException, RecoveryException;
    }

    /// Damage that leaves nothing to plan with, in words for the person who restores.
    private static <T> T naming(Work<T> work) throws ObjectStoreException, RecoveryException {
        try {
            return work.done();
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    /// What the restore brought that `cut` decided.
    static RecoveryPlan planOf(ObjectStore store, Cut cut)
            throws ObjectStoreException, RecoveryException {
        CountingObjectStore counting = new CountingObjectStore(store);
        return naming(() -> {
            BucketSurvey survey = BucketSurvey.read(counting, Lineage.before(counting, cut));
            RecoveryPlan atTick = new Planning(counting, survey, 0).plan(false);
            // The cut does not say whether the run ignored ticks, but its ends show it.
            return atTick.tick().isEmpty() || endsAsIn(atTick, cut)
                    ? atTick
                    : new Planning(counting, survey, 0).plan(true);
        });
    }

    private static boolean endsAsIn(RecoveryPlan plan, Cut cut) {
        Map<PartitionId, Long> ends = new HashMap<>();
        plan.shards()
                .forEach(shard ->
                        shard.openings()
                                .forEach(opening ->
                                        ends.put(opening.restored().id(), opening.markersEnd())));
        return cut.partitions().stream()
                .allMatch(row -> ends.getOrDefault(row.id(), row.endOffset()) == row.endOffset());
    }

    /// One plan in the making.
    private static final class Planning {
        private final CountingObjectStore store;
        private final BucketSurvey survey;
        private final Lineage lineage;
        private final List<Finding> findings;
        private final long offsetGap;
        private TransactionDecisions decisions =
                TransactionDecisions.NONE; // until topics are known

        Planning(CountingObjectStore store, BucketSurvey survey, long offsetGap) {
            this.offsetGap = offsetGap;
            this.store = store;
            this.survey = survey;
            this.lineage = survey.lineage();
            this.findings = new ArrayList<>(survey.findings());
        }

        RecoveryPlan plan(boolean ignoreTicks) throws ObjectStoreException, RecoveryException {
            ClusterHistory history =
                    new TickChoice(store, survey, false).read(ignoreTicks, findings);
            checkMetadata(history.shards());
            TopicAssembly assembly = history.assemble(store, findings);
            if (findings.stream().noneMatch(finding -> finding.kind() == Kind.MISSING_CHECKPOINT)) {
                findings.addAll(UnknownTopics.find(store, assembly.knownFolders()));
            }
            return plan(history, assembly);
        }

        private void checkMetadata(List<ShardHistory> histories) throws ObjectStoreException {
            if (histories.isEmpty() && !store.list(BucketKeys.TOPICS_PREFIX, "", 1).isEmpty()) {
                String prefix = BucketKeys.shardsPrefix(lineage.source());
                findings.add(
                        Finding.of(
                                Kind.MISSING_CHECKPOINT,
                                Severity.LOST,
                                prefix,
                                "topics have objects and there is no shard at all: prefix="
                                        + prefix));
            }
            boolean any =
                    histories.stream()
                            .anyMatch(history ->
                                    history.shard().isMetadata() && !history.ledgers().isEmpty());
            // a shard that only END was put into never journaled anything
            boolean lived =
                    histories.stream()
                            .anyMatch(history ->
                                    history.closeIndex() > 0
                                            || history.checkpointIndex().isPresent());
            if (!any && lived) {
                String prefix =
                        BucketKeys.shardPrefix(
                                new ShardId(lineage.source(), ShardId.METADATA_SHARD, 0));
                findings.add(
                        Finding.of(
                                Kind.MISSING_CHECKPOINT,
                                Severity.LOST,
                                prefix,
                                "no metadata: topics are known from their partitions only: prefix="
                                        + prefix));
            }
        }

        private RecoveryPlan plan(ClusterHistory history, TopicAssembly assembly)
                throws ObjectStoreException, RecoveryException {
            List<ShardHistory> histories = history.shards();
            int firstEpoch = firstEpoch(histories, assembly);
            List<TopicPlan> topics =
                    assembly.topics().stream().map(topic -> withEpoch(topic, firstEpoch)).toList();
            Optional<PartitionPlan> metadataPlan =
                    assembly.metadata().map(plan -> plan.withBaseEpoch(firstEpoch));
            List<PartitionPlan> deleted =
                    assembly.deleted().stream()
                            .map(plan -> plan.withBaseEpoch(firstEpoch))
                            .toList();
            decisions = decisions(history, topics);
            if (history.tick() == null) {
                findings.addAll(
                        TornTransactions.find(
                                store, lineage.source(), histories, topics, decisions));
            }
            List<GroupPlan> groups = groups(history, topics);
            List<PartitionPlan> data = new ArrayList<>(deleted);
            topics.forEach(topic -> data.addAll(topic.partitions()));
            List<byte[]> settings =
                    RestoredSettings.records(store, history.metadata().image(), topics);
            List<ShardPlan> shards =
                    new FirstShards(history, assembly, decisions, offsetGap)
                            .plan(topics, metadataPlan, data, settings, firstEpoch);
            return new RecoveryPlan(
                    lineage.identity().clusterId(),
                    lineage.source(),
                    lineage.target(),
                    lineage.isPrepared(),
                    firstEpoch,
                    firstProducerId(lineage.target()),
                    topics,
                    shards,
                    metadataPlan,
                    deleted,
                    groups,
                    findings,
                    Optional.ofNullable(history.tick()).map(StoredTick::tick),
                    history.restoredUntil(),
                    store.serverTime().plusSeconds(1), // some stores count whole seconds
                    lastSignOfLife(),
                    cost(shards));
        }

        private RecoveryPlan.Cost cost(List<ShardPlan> shards) {
            long copies =
                    shards.stream().mapToLong(shard -> shard.journals().copied().size()).sum();
            var counts = store.counts();
            return new RecoveryPlan.Cost(
                    counts.requests(), counts.bytesIn(), 2L * shards.size() + copies + 2);
        }

        private Optional<Instant> lastSignOfLife() throws ObjectStoreException {
            return ClusterFiles.aliveOf(store, lineage.source()).stream()
                    .map(ObjectInfo::lastModified)
                    .max(Comparator.naturalOrder());
        }

        private int firstEpoch(List<ShardHistory> histories, TopicAssembly assembly)
                throws RecoveryException {
            long highest = 0;
            for (Cut.PartitionCut cut :
                    lineage.sourceCut().map(Cut::partitions).orElse(List.of())) {
                highest = Math.max(highest, cut.firstEpoch());
            }
            for (ShardHistory history : histories) {
                highest = Math.max(highest, history.epochMax());
            }
            for (PartitionPlan partition : assembly.all()) {
                highest = Math.max(highest, partition.epochMax());
            }
            long next = (highest / EPOCHS_PER_GENERATION + 1) * EPOCHS_PER_GENERATION;
            if (next > Integer.MAX_VALUE - EPOCHS_PER_GENERATION) {
                throw new RecoveryException(
                        "leader epochs are used up: highest=" + highest + ", next=" + next);
            }
            return (int) next;
        }

        private static TopicPlan withEpoch(TopicPlan topic, int firstEpoch) {
            return new TopicPlan(
                    topic.name(),
                    topic.id(),
                    topic.configs(),
                    topic.adopted(),
                    topic.partitions().stream()
                            .map(plan -> plan.withBaseEpoch(firstEpoch))
                            .toList());
        }

        private TransactionDecisions decisions(ClusterHistory history, List<TopicPlan> topics)
                throws ObjectStoreException {
            TransactionDecisions made =
                    TransactionDecisions.about(
                            topics.stream().flatMap(topic -> topic.partitions().stream()).toList(),
                            history.tick() != null);
            if (!made.isEmpty()) {
                readTopic(
                        history,
                        topics,
                        TransactionDecisions.TOPIC,
                        "decisions about transactions",
                        partition -> made.sink(partition, history.shards()));
            }
            return made;
        }

        private List<GroupPlan> groups(ClusterHistory history, List<TopicPlan> topics)
                throws ObjectStoreException {
            GroupOffsets offsets = new GroupOffsets();
            readTopic(
                    history,
                    topics,
                    GroupOffsets.TOPIC,
                    "group offsets",
                    partition -> offsets.of(partition, decisions));
            return offsets.plans((name, partition) ->
                    topics.stream()
                            .filter(topic -> topic.name().equals(name))
                            .flatMap(topic -> topic.partitions().stream())
                            .filter(plan -> plan.id().partition() == partition)
                            .findFirst());
        }

        /// Reads a topic's partitions side by side. What is wrong with one is a finding.
        private void readTopic(
                ClusterHistory history,
                List<TopicPlan> topics,
                String name,
                String what,
                Function<PartitionPlan, PartitionContent.BatchSink> sinkOf)
                throws ObjectStoreException {
            history.readTopic(store, topics, name, sinkOf)
                    .forEach((partition, failure) ->
                            findings.add(unreadable(what, partition, failure)));
        }

        private static Finding unreadable(String what, PartitionPlan partition, Exception failure) {
            return Finding.of(
                    failure instanceof CorruptObjectException
                            ? Kind.CRC_MISMATCH
                            : Kind.MISSING_OBJECT,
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
    }
}
