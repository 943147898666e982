// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.export;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.records.PartitionRange;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.TickFinder;
import io.varve.recovery.topic.TopicGroups;
import io.varve.recovery.topic.TopicPlanner;
import io.varve.recovery.topic.TopicRequest;
import io.varve.recovery.topic.TopicSource;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;

/// Plans the export of topics from the snapshot that a restore would use. Writes nothing. Owner:
/// the caller's thread.
public final class ExportPlanner {
    private static final int FINDINGS_MAX = 20;

    private final ObjectStore store;
    private final boolean withGroups;
    private final boolean acceptLoss;
    private final Map<Moment.Exact, BucketSnapshot> earlier = new HashMap<>();

    public ExportPlanner(ObjectStore store, boolean withGroups, boolean acceptLoss) {
        this.store = store;
        this.withGroups = withGroups;
        this.acceptLoss = acceptLoss;
    }

    /// @param names each a name, `NAME.ID` or a pattern
    /// @param asked the moment as it was typed
    /// @throws RecoveryException a topic or the moment is not there, or a loss is not accepted
    public List<ExportTopic> plan(List<String> names, Moment moment, String asked)
            throws ObjectStoreException, RecoveryException {
        return plan(BucketSnapshot.whole(store, moment), moment, names, asked);
    }

    private List<ExportTopic> plan(
            BucketSnapshot snapshot, Moment moment, List<String> names, String asked)
            throws ObjectStoreException, RecoveryException {
        List<TopicSource> sources =
                TopicPlanner.plan(
                        snapshot,
                        TopicRequest.of(
                                new TopicRequest.Choice(names, false),
                                moment,
                                TopicRequest.Naming.OWN,
                                true,
                                0));
        requireExportable(sources);
        List<String> notes = new ArrayList<>(TopicPlanner.mountsLeftOut(snapshot, names));
        List<String> lostOfAll =
                new ArrayList<>(
                        lines(
                                snapshot.findings().stream()
                                        .filter(finding ->
                                                isOfMissedTopic(finding, names, sources))));
        Map<Uuid, Map<String, Map<Integer, Long>>> groups = Map.of();
        try {
            groups = withGroups ? TopicGroups.of(store, snapshot, sources, notes) : groups;
        } catch (RecoveryException e) {
            lostOfAll.add("no group is exported: " + e.getMessage());
        }
        long nowMs =
                store.serverTime().plusSeconds(1).toEpochMilli(); // some stores count whole seconds
        List<ExportTopic> topics = new ArrayList<>();
        for (TopicSource source : sources) {
            List<String> lost = new ArrayList<>(lines(source.lost().stream()));
            lost.addAll(lostOfAll);
            if (!lost.isEmpty() && !acceptLoss) {
                throw new RecoveryException(
                        new Failure(
                                "not everything of the topic is in the bucket",
                                "topic=" + source.topic().name() + ", first=" + lost.getFirst(),
                                "`varve bucket repair` may help, and --accept-loss exports the rest"));
            }
            ExportCut cut =
                    new ExportCut(
                            snapshot.lineage().identity().clusterId(),
                            source.topic().name(),
                            source.topic().id().toString(),
                            asked,
                            snapshot.lineage().source(),
                            snapshot.tick().map(Tick::timeMs).orElse(null),
                            nowMs,
                            cutsOf(source),
                            lost);
            List<String> warnings = new ArrayList<>(notes);
            warnings.addAll(LinkWarnings.of(snapshot.metadata().configs(), source.topic()));
            topics.add(
                    topic(
                            source,
                            cut,
                            groups.getOrDefault(source.topic().id(), Map.of()),
                            warnings));
        }
        return topics;
    }

    private static void requireExportable(List<TopicSource> sources) throws RecoveryException {
        Set<String> names = new HashSet<>();
        for (TopicSource source : sources) {
            String name = source.topic().name();
            if (PackSection.isInternal(name)) {
                throw new RecoveryException(
                        new Failure(
                                "an internal topic cannot be exported",
                                "topic=" + name,
                                "group offsets go with their topics"));
            }
            if (!names.add(name)) {
                throw new RecoveryException(
                        "two topics have one name, export one of them: topic=" + name);
            }
        }
    }

    /// A loss in a topic that a pattern would match if the plan had it, or in the groups' topic.
    private boolean isOfMissedTopic(
            Finding finding, List<String> names, List<TopicSource> sources) {
        String topic = finding.topic();
        if (topic == null
                || !finding.isLoss()
                || sources.stream().anyMatch(source -> source.topic().name().equals(topic))) {
            return false;
        }
        return topic.equals(Topic.CLUSTER_METADATA_TOPIC_NAME)
                || topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME)
                || (withGroups && topic.equals(Topic.GROUP_METADATA_TOPIC_NAME))
                || names.stream().anyMatch(name -> TopicRequest.Choice.matches(name, topic));
    }

    private static List<String> lines(Stream<Finding> findings) {
        List<String> all =
                findings.map(finding -> finding.kind().label() + ": " + finding.message()).toList();
        return all.size() <= FINDINGS_MAX
                ? all
                : Stream.concat(
                                all.stream().limit(FINDINGS_MAX),
                                Stream.of(
                                        (all.size() - FINDINGS_MAX)
                                                + " more findings; `varve recover plan` lists them"))
                        .toList();
    }

    private static List<ExportCut.Partition> cutsOf(TopicSource source) {
        List<ExportCut.Partition> cuts = new ArrayList<>();
        for (PartitionPlan plan : source.topic().partitions()) {
            Set<Long> committed = source.committed().getOrDefault(plan.id(), Set.of());
            cuts.add(
                    new ExportCut.Partition(
                            plan.logStart(),
                            plan.endOffset(),
                            versionOf(plan),
                            PartitionRange.openIn(plan, committed)));
        }
        return cuts;
    }

    /// A repeated run must skip the same records as the first one.
    private static String versionOf(PartitionPlan plan) {
        return plan.state().manifest().generation()
                + "-"
                + plan.state().manifest().version()
                + (plan.hidden().isEmpty()
                        ? ""
                        : "-" + Integer.toHexString(plan.hidden().toLine().hashCode()));
    }

    private static ExportTopic topic(
            TopicSource source,
            ExportCut cut,
            Map<String, Map<Integer, Long>> groups,
            List<String> notes) {
        List<ExportTopic.Partition> partitions = new ArrayList<>();
        for (PartitionPlan plan : source.topic().partitions()) {
            partitions.add(
                    new ExportTopic.Partition(
                            partitions.size(),
                            cut.partitions().get(partitions.size()),
                            List.of(
                                    new PartitionRange.Stretch(
                                            plan, plan.logStart(), plan.endOffset()))));
        }
        List<String> warnings = new ArrayList<>(notes);
        warnings.addAll(
                lines(
                        source.findings().stream()
                                .filter(finding ->
                                        finding.severity() == Finding.Severity.WARNING
                                                || finding.kind() == Finding.Kind.GAP)));
        if (source.deleted()) {
            warnings.add(
                    "the topic was deleted, and is exported as it was then: topic="
                            + source.fullName());
        }
        Map<String, String> own = source.topic().configs();
        return new ExportTopic(
                cut,
                own,
                source.settings().topicConfigs(own, Map.of()),
                partitions,
                groups,
                warnings);
    }

    /// The records of an earlier run's cut. They come from `now` if the topic has not changed, else
    /// from the cut's tick. Records after that tick come from a later plan.
    ///
    /// @param now the topic as this run planned it
    /// @throws RecoveryException the cut is of something else, or the bucket does not have it any
    ///   more
    public ExportTopic again(ExportCut cut, ExportTopic now)
            throws ObjectStoreException, RecoveryException {
        cut.requireMeantBy(now.cut());
        List<ExportTopic> plans = new ArrayList<>();
        Long tickMs = cut.tickMs();
        if (tickMs != null
                && !(cut.endsAs(now.cut()) && cut.partitions().equals(now.cut().partitions()))) {
            at(cut, tickMs).ifPresent(plans::add);
        }
        if (now.cut().generation() == cut.generation()
                && Objects.requireNonNullElse(now.cut().tickMs(), 0L)
                        >= Objects.requireNonNullElse(tickMs, 0L)) {
            plans.add(now);
        }
        Optional<ExportTopic> joined = joined(cut, plans);
        // The records after the tick are in the next one, or at the latest in the one after
        // planning.
        for (long laterMs :
                tickMs == null ? List.<Long>of() : List.of(tickMs + 1, cut.plannedAtMs())) {
            if (joined.isEmpty()) {
                at(cut, laterMs).ifPresent(plans::add);
                joined = joined(cut, plans);
            }
        }
        return joined.orElseThrow(() ->
                new RecoveryException(
                        new Failure(
                                "the bucket no longer has the state that the interrupted export began with",
                                "topic="
                                        + cut.topic()
                                        + ", begun="
                                        + Instant.ofEpochMilli(cut.plannedAtMs()),
                                "delete the export of this topic and begin again")));
    }

    /// The topic at the first tick from a time on; empty when the bucket does not have it whole.
    private Optional<ExportTopic> at(ExportCut cut, long timeMs) throws ObjectStoreException {
        try {
            Moment.Exact tick =
                    new TickFinder(store).takenFrom(cut.generation(), timeMs).orElse(null);
            if (tick == null) {
                return Optional.empty();
            }
            BucketSnapshot snapshot = earlier.get(tick);
            if (snapshot == null) {
                snapshot = BucketSnapshot.whole(store, tick);
                earlier.put(tick, snapshot);
            }
            return Optional.of(
                    plan(snapshot, tick, List.of(cut.topic() + "." + cut.topicId()), cut.asked())
                            .getFirst());
        } catch (RecoveryException | CorruptObjectException | ObjectStoreException.NotFound _) {
            return Optional.empty();
        }
    }

    /// Takes each offset from the first plan that has it unchanged.
    private Optional<ExportTopic> joined(ExportCut cut, List<ExportTopic> plans)
            throws ObjectStoreException {
        List<ExportTopic.Partition> partitions = new ArrayList<>();
        for (ExportCut.Partition wanted : cut.partitions()) {
            int number = partitions.size();
            List<PartitionRange.Stretch> stretches = new ArrayList<>();
            long position = wanted.startOffset();
            for (ExportTopic topic : plans) {
                if (number >= topic.partitions().size()) {
                    continue;
                }
                PartitionPlan plan = topic.partitions().get(number).stretches().getFirst().plan();
                long end = decidedUntil(topic.cut().partitions().get(number), wanted);
                boolean same =
                        versionOf(plan).equals(wanted.manifest())
                                || (cut.tickMs() != null
                                        && cut.tickMs().equals(topic.cut().tickMs()));
                if (plan.logStart() <= position
                        && position < end
                        && (same || !isCompacted(plan, position, end))) {
                    stretches.add(new PartitionRange.Stretch(plan, position, end));
                    position = end;
                }
            }
            if (position < wanted.endOffset()) {
                return Optional.empty();
            }
            partitions.add(new ExportTopic.Partition(number, wanted, stretches));
        }
        List<String> lost =
                Stream.concat(
                                cut.lost().stream(),
                                plans.stream().flatMap(topic -> topic.cut().lost().stream()))
                        .distinct()
                        .toList();
        ExportCut withLoss =
                new ExportCut(
                        cut.clusterId(),
                        cut.topic(),
                        cut.topicId(),
                        cut.asked(),
                        cut.generation(),
                        cut.tickMs(),
                        cut.plannedAtMs(),
                        cut.partitions(),
                        lost);
        return plans.stream()
                .findFirst()
                .map(first ->
                        new ExportTopic(
                                withLoss,
                                first.configs(),
                                first.effective(),
                                partitions,
                                first.groups(),
                                first.warnings()));
    }

    /// A plan that ends earlier than the cut does not know the markers in between.
    private static long decidedUntil(ExportCut.Partition plan, ExportCut.Partition wanted) {
        return plan.open().stream()
                .filter(open ->
                        plan.endOffset() < wanted.endOffset() && !wanted.open().contains(open))
                .mapToLong(PartitionRange.Open::firstOffset)
                .reduce(Math.min(plan.endOffset(), wanted.endOffset()), Math::min);
    }

    /// Later compaction may have removed a record for one that comes after the cut.
    private boolean isCompacted(PartitionPlan plan, long baseOffset, long endOffset)
            throws ObjectStoreException {
        return plan.manifest().isPresent()
                && ManifestStore.entriesIn(store, plan.manifest().get(), baseOffset, endOffset)
                        .stream()
                        .anyMatch(SegmentEntry::compacted);
    }
}
