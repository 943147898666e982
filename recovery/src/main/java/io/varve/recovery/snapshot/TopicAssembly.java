// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.topic.TopicDocument;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.PartitionPlan.Origin;
import io.varve.recovery.content.TopicPlan;
import io.varve.recovery.snapshot.ManifestChoice.Reach;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;

/// Compares the partitions in the metadata with those that the shards know: each is named, adopted,
/// deleted, new or lost. Owner: the planner's thread.
final class TopicAssembly {
    private final ObjectStore store;
    private final int sourceGeneration;
    private final ClusterHistory history;
    private final MetadataImage image;
    private final List<Finding> findings;
    private final TreeMap<PartitionId, PartitionPlan> plans = new TreeMap<>();
    private final Map<PartitionId, Integer> shards = new HashMap<>();
    private final Set<PartitionId> gone = new HashSet<>();

    private Optional<PartitionPlan> metadata = Optional.empty();

    TopicAssembly(ObjectStore store, ClusterHistory history, List<Finding> findings) {
        this.store = store;
        this.history = history;
        this.sourceGeneration = history.survey().lineage().source();
        this.image = history.metadata().image();
        this.findings = findings;
        history.shards().forEach(shard -> shard.gone().forEach(left -> gone.add(left.id())));
    }

    private record Job(
            PartitionLedger ledger,
            Origin origin,
            List<JournalPart> sections,
            Reach reach,
            ThinnedJournals thinned) {}

    /// Reads the manifests of all partitions that shards know, and of those that only the metadata
    /// knows what there is.
    void assemble(EarlyListing listing, Detail detail) throws ObjectStoreException {
        List<Job> jobs = new ArrayList<>();

        Map<PartitionId, ShardHistory> carriers = history.carriers();
        for (ShardHistory shard : history.shards()) {
            Map<PartitionId, List<JournalPart>> sections = sections(shard);
            ThinnedJournals thinned = new ThinnedJournals(store, shard.shard(), shard.doomed());
            for (PartitionLedger ledger : shard.ledgers().values()) {
                if (!Objects.requireNonNull(carriers.get(ledger.id()))
                        .shard()
                        .equals(shard.shard())) {
                    continue;
                }
                shards.put(ledger.id(), shard.shard().shard());
                if (ledger.topicRecord().isEmpty() && !shard.shard().isMetadata()) {
                    ledger.topicChanged(topicRecord(ledger));
                }

                if (!detail.locates(ledger.topicName())) {
                    plans.put(
                            ledger.id(),
                            new PartitionPlan(
                                    ledger.snapshot(),
                                    origin(ledger.id()),
                                    Optional.empty(),
                                    List.of(),
                                    List.of()));
                    continue;
                }
                jobs.add(
                        new Job(
                                ledger,
                                origin(ledger.id()),
                                sections.getOrDefault(ledger.id(), List.of()),
                                reach(shard, ledger),
                                thinned));
            }
        }
        Lineage lineage = history.survey().lineage();
        SpareJournals spare =
                new SpareJournals(store, lineage.identity().clusterId(), history.survey().shards());
        PartitionReader listed = new PartitionReader(listing.await(), sourceGeneration, spare);
        PartitionReader afresh = new PartitionReader(store, sourceGeneration, spare);
        for (PartitionReader.Outcome outcome :
                ParallelReads.map(
                        ParallelReads.ALL_CONNECTIONS,
                        jobs,
                        job -> {
                            PartitionReader.Outcome outcome = read(listed, job);
                            return outcome.lacksSomething() ? read(afresh, job) : outcome;
                        })) {
            findings.addAll(outcome.findings());
            plans.put(outcome.plan().id(), outcome.plan());
        }
        metadata = Optional.ofNullable(plans.remove(new PartitionId(Uuid.METADATA_TOPIC_ID, 0)));
        markDeleted();
        addUnknown();
        completeAdopted();
        nameLeftOut();
    }

    private PartitionReader.Outcome read(PartitionReader reader, Job job)
            throws ObjectStoreException {
        Lineage lineage = history.survey().lineage();
        List<Gap> leftOut = lineage.leftOut().getOrDefault(job.ledger().id(), List.of());
        StoredTick tick = history.tick();
        return job.reach() == Reach.EARLIER_TICK && tick != null
                ? reader.readEarlier(
                        job.ledger(),
                        job.origin(),
                        job.sections(),
                        leftOut,
                        new EarlierManifest.Setting(lineage.target(), tick.time(), job.thinned()))
                : reader.read(job.ledger(), job.origin(), job.sections(), leftOut, job.reach());
    }

    private Reach reach(ShardHistory shard, PartitionLedger ledger) {
        if (history.tick() == null) {
            return Reach.ALL;
        }
        if (history.exact()) {
            return Reach.EARLIER_TICK;
        }
        if (shard.shard().isMetadata()) {
            return Reach.NEWEST;
        }
        return shard.stopped().containsKey(ledger.id()) || !ledger.openTransactions().isEmpty()
                ? Reach.NO_FURTHER
                : Reach.PLAIN_RECORDS;
    }

    /// Records that journals hold after the tick, and that do not come back.
    private void nameLeftOut() {
        StoredTick tick = history.tick();
        if (tick == null) {
            return;
        }
        Map<PartitionId, Long> journaled = new HashMap<>();
        for (ShardHistory shard : history.shards()) {
            shard.ledgers()
                    .forEach((id, ledger) ->
                            journaled.merge(
                                    id,
                                    shard.stopped().getOrDefault(id, ledger.highWatermark()),
                                    Math::max));
        }
        for (PartitionPlan plan : plans.values()) {
            long end = journaled.getOrDefault(plan.id(), 0L);
            if (end > plan.endOffset() && plan.origin() != Origin.DELETED) {
                findings.add(
                        Finding.of(
                                Kind.AFTER_TICK,
                                Severity.WARNING,
                                BucketKeys.partitionPrefix(plan.topicName(), plan.id()),
                                plan.topicName(),
                                plan.id(),
                                plan.endOffset(),
                                end,
                                "records after the cut are left out, because other shards may lack what they depend on: tick="
                                        + tick.time()));
            }
        }
    }

    /// What the lost journal said that opened the partition.
    private String topicRecord(PartitionLedger ledger) throws ObjectStoreException {
        PartitionId id = ledger.id();
        TopicImage topic = image.topics().getTopic(id.topicId());
        if (topic != null) {
            return document(topic).toLine();
        }
        Optional<TopicDocument> copy = Optional.empty();
        try {
            copy = TopicDocument.read(store, ledger.topicName(), id.topicId());
        } catch (CorruptObjectException _) {
            // as if it was gone
        }
        return copy.orElseGet(() ->
                        new TopicDocument(
                                ledger.topicName(), id.topicId(), id.partition() + 1, Map.of()))
                .toLine();
    }

    private TopicDocument document(TopicImage topic) {
        return new TopicDocument(
                topic.name(), topic.id(), topic.partitions().size(), configs(topic.name()));
    }

    private static Map<PartitionId, List<JournalPart>> sections(ShardHistory history) {
        Map<PartitionId, List<JournalPart>> sections = new HashMap<>();
        for (Journal journal : history.journals()) {
            journal.index()
                    .sections()
                    .forEach(section ->
                            sections.computeIfAbsent(section.partition(), id -> new ArrayList<>())
                                    .add(journal.part(section)));
        }
        return sections;
    }

    private Origin origin(PartitionId id) {
        if (id.topicId().equals(Uuid.METADATA_TOPIC_ID)) {
            return Origin.METADATA;
        }
        TopicImage topic = image.topics().getTopic(id.topicId());
        return topic != null && topic.partitions().containsKey(id.partition())
                ? Origin.NAMED
                : Origin.ADOPTED;
    }

    private void markDeleted() throws ObjectStoreException {
        if (plans.values().stream().noneMatch(plan -> plan.origin() == Origin.ADOPTED)) {
            return;
        }
        Set<Uuid> deleted;
        try {
            deleted = DeletedTopics.read(store, metadata);
        } catch (CorruptObjectException e) {
            findings.add(
                    Finding.of(
                            Kind.CRC_MISMATCH,
                            Severity.CORRUPT,
                            BucketKeys.shardsPrefix(sourceGeneration),
                            "history of the metadata cannot be read, deleted topics may come back: "
                                    + e.getMessage()));
            return;
        }
        plans.replaceAll((id, plan) ->
                plan.origin() == Origin.ADOPTED && deleted.contains(id.topicId())
                        ? new PartitionPlan(
                                plan.state(),
                                Origin.DELETED,
                                plan.manifest(),
                                plan.journalParts(),
                                plan.leftOut())
                        : plan);
    }

    private void addUnknown() throws ObjectStoreException {
        for (TopicImage topic : image.topics().topicsById().values()) {
            for (Map.Entry<Integer, PartitionRegistration> entry : topic.partitions().entrySet()) {
                PartitionId id = new PartitionId(topic.id(), entry.getKey());
                if (!plans.containsKey(id)) {
                    shards.put(id, shardOf(entry.getValue()));
                    unknown(document(topic), id).ifPresent(plan -> plans.put(id, plan));
                }
            }
        }
    }

    /// The shards of an adopted topic's other partitions may not have journaled them yet. Clients
    /// cannot use a topic that lacks partitions, so these open beside the adopted one.
    private void completeAdopted() throws ObjectStoreException {
        for (PartitionPlan adopted : List.copyOf(plans.values())) {
            if (adopted.origin() != Origin.ADOPTED) {
                continue;
            }
            TopicDocument topic = AdoptedTopics.document(adopted);
            int count = Math.max(topic.partitions(), adopted.id().partition());
            for (int number = 0; number < count; number++) {
                PartitionId id = new PartitionId(adopted.id().topicId(), number);
                if (shards.putIfAbsent(id, shardOf(adopted.id())) == null) {
                    unknown(topic, id).ifPresent(plan -> plans.put(id, plan));
                }
            }
        }
    }

    private static int shardOf(PartitionRegistration registration) {
        return registration.directories.length == 0
                ? 1
                : ShardDirectories.shardOf(registration.directories[0]).orElse(1);
    }

    private Optional<PartitionPlan> unknown(TopicDocument topic, PartitionId id)
            throws ObjectStoreException {
        String prefix = BucketKeys.partitionPrefix(topic.topicName(), id);
        // At an earlier tick, objects say nothing: the partition may have been opened just after
        // it.
        boolean fresh =
                history.exact()
                        ? RestoredRow.of(image.configs(), id)
                                .filter(row -> row.manifest().exists())
                                .isEmpty()
                        : store.list(prefix, "", 1).isEmpty();
        if (!gone.contains(id) && fresh) {
            return Optional.of(
                    new PartitionPlan(
                            state(topic, id, 0, 0, ManifestRef.NONE),
                            Origin.FRESH,
                            Optional.empty(),
                            List.of(),
                            List.of()));
        }
        Optional<PartitionManifest> imported = justImported(topic, id);
        if (imported.isPresent()) {
            return Optional.of(rebuilt(topic, id, imported.get()));
        }
        findings.add(
                Finding.of(
                        Kind.MISSING_CHECKPOINT,
                        Severity.LOST,
                        prefix,
                        topic.topicName(),
                        id,
                        0,
                        0,
                        "partition has objects in the bucket, but no shard knows it: topic="
                                + topic.topicName()
                                + ", partition="
                                + id.partition()
                                + ", shard="
                                + shards.get(id)));
        if (history.exact()) {
            return Optional.empty(); // the newest manifest has later records
        }
        try {
            return ManifestStore.newest(store, topic.topicName(), id, sourceGeneration)
                    .map(manifest -> rebuilt(topic, id, manifest));
        } catch (CorruptObjectException e) {
            findings.add(
                    Finding.of(
                            Kind.UNREADABLE_MANIFEST,
                            Severity.CORRUPT,
                            prefix,
                            "manifest cannot be read: " + e.getMessage()));
            return Optional.empty();
        }
    }

    /// The manifest of an undeleted or imported partition whose shard has not journaled it yet. The
    /// merger may have written versions meanwhile, but no segment has new records.
    private Optional<PartitionManifest> justImported(TopicDocument topic, PartitionId id)
            throws ObjectStoreException {
        Optional<RestoredRow> row = RestoredRow.of(image.configs(), id);
        Optional<ManifestRef> named =
                row.map(RestoredRow::manifest)
                        .filter(ref -> ref.generation() == sourceGeneration && !gone.contains(id));
        try {
            if (named.isPresent() && history.exact()) {
                return Optional.of(ManifestStore.read(store, topic.topicName(), id, named.get()));
            }
            return named.isEmpty()
                    ? Optional.empty()
                    : ManifestStore.newest(store, topic.topicName(), id, sourceGeneration)
                            .filter(newest ->
                                    newest.generation() == sourceGeneration
                                            && newest.archivedEnd()
                                                    == row.orElseThrow().endOffset());
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return Optional.empty();
        }
    }

    private PartitionPlan rebuilt(TopicDocument topic, PartitionId id, PartitionManifest manifest) {
        PartitionState bare =
                state(topic, id, manifest.logStart(), manifest.archivedEnd(), manifest.ref());
        PartitionState state =
                new PartitionState(
                        bare.id(),
                        bare.topicName(),
                        bare.topicRecord(),
                        bare.baseEpoch(),
                        bare.logStart(),
                        bare.archivedEnd(),
                        bare.highWatermark(),
                        bare.manifest(),
                        manifest.epochStarts(),
                        List.of(),
                        List.of());
        return new PartitionPlan(
                state, Origin.REBUILT, Optional.of(manifest), List.of(), List.of());
    }

    private PartitionState state(
            TopicDocument topic, PartitionId id, long logStart, long end, ManifestRef manifest) {
        return new PartitionState(
                id,
                topic.topicName(),
                topic.toLine(),
                0,
                logStart,
                end,
                end,
                manifest,
                List.of(),
                List.of(),
                List.of());
    }

    private Map<String, String> configs(String topicName) {
        return image.configs()
                .configMapForResource(new ConfigResource(ConfigResource.Type.TOPIC, topicName));
    }

    Optional<PartitionPlan> metadata() {
        return metadata;
    }

    /// The number of the shard that a partition is on.
    int shardOf(PartitionId id) {
        return shards.getOrDefault(id, 1);
    }

    /// All that have a state, besides the metadata partition.
    List<PartitionPlan> all() {
        return List.copyOf(plans.values());
    }

    List<PartitionPlan> deleted() {
        return plans.values().stream().filter(plan -> plan.origin() == Origin.DELETED).toList();
    }

    /// Topics by name.
    List<TopicPlan> topics() {
        TreeMap<String, TopicPlan> topics = new TreeMap<>();
        Map<Uuid, List<PartitionPlan>> byTopic = new TreeMap<>();
        plans.values().stream()
                .filter(plan -> plan.origin() != Origin.DELETED)
                .forEach(plan ->
                        byTopic.computeIfAbsent(plan.id().topicId(), id -> new ArrayList<>())
                                .add(plan));
        byTopic.forEach((id, partitions) -> {
            TopicPlan topic = topic(id, partitions);
            if (topics.putIfAbsent(topic.name(), topic) != null) {
                String name = topic.name() + "." + id;
                topics.put(
                        name,
                        new TopicPlan(name, id, topic.configs(), topic.adopted(), partitions));
            }
        });
        return List.copyOf(topics.values());
    }

    private TopicPlan topic(Uuid id, List<PartitionPlan> partitions) {
        TopicImage named = image.topics().getTopic(id);
        if (named != null) {
            boolean grown = partitions.stream().anyMatch(plan -> plan.origin() == Origin.ADOPTED);
            return new TopicPlan(named.name(), id, configs(named.name()), grown, partitions);
        }
        TopicDocument document = AdoptedTopics.document(partitions.getLast());
        return new TopicPlan(
                AdoptedTopics.freeName(image.topics(), partitions.getFirst().topicName(), id),
                id,
                document.configs(),
                true,
                partitions);
    }
}
