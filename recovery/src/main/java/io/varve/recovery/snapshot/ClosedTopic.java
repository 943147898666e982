// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.manifest.generation.Ancestry;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.ControlFact;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.Gap;
import io.varve.manifest.partition.ManifestStore;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.state.EpochStart;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.topic.TopicDocument;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.JournalPart;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.content.PartitionPlan.Origin;
import io.varve.recovery.content.TopicPlan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.kafka.common.Uuid;

/// A deleted topic whose partitions were closed: no checkpoint tells their state any more. The
/// newest manifest tells what segment objects hold, and the journals behind it, which are kept
/// until undelete is past, tell the rest. Owner: the planner's thread, which reads the partitions
/// side by side.
final class ClosedTopic {
    private final ObjectStore store;
    private final Lineage lineage;
    private final String name;
    private final Uuid id;
    private final Map<Integer, PartitionPlan> open;
    private final Map<PartitionId, List<JournalPart>> sections = new TreeMap<>();
    private final Queue<Finding> findings = new ConcurrentLinkedQueue<>();

    /// @param open partitions that a shard still knows
    ClosedTopic(
            ObjectStore store,
            Lineage lineage,
            String name,
            Uuid id,
            Map<Integer, PartitionPlan> open,
            List<ShardHistory> histories) {
        this.store = store;
        this.lineage = lineage;
        this.name = name;
        this.id = id;
        this.open = open;
        for (ShardHistory history : histories) {
            for (Journal journal : history.journals()) {
                for (PackSection section : journal.index().sections()) {
                    // Journals are thinned when segments have their records, or undelete is past.
                    if (section.partition().topicId().equals(id) && !journal.thinned()) {
                        sections.computeIfAbsent(section.partition(), any -> new ArrayList<>())
                                .add(journal.part(section));
                    }
                }
            }
        }
    }

    List<Finding> findings() {
        return findings.stream()
                .sorted(
                        Comparator.comparing(
                                finding -> Objects.requireNonNullElse(finding.partition(), -1)))
                .toList();
    }

    /// @throws RecoveryException its objects are gone
    TopicPlan plan(Map<Integer, ClosedPartition> closed)
            throws ObjectStoreException, RecoveryException {
        TopicDocument document =
                document()
                        .orElseThrow(() ->
                                new RecoveryException(
                                        "the topic was deleted and is gone for good: topic="
                                                + name
                                                + ", id="
                                                + id
                                                + ", missing="
                                                + BucketKeys.topicJson(name, id)));
        Ancestry ancestry = Ancestry.of(store, lineage.source());
        Map<PartitionId, String> all = new TreeMap<>();
        for (int number = 0; number < document.partitions(); number++) {
            all.put(new PartitionId(id, number), name);
        }
        ObjectStore listed = ListedTogether.of(store, all);
        Reading reading =
                new Reading(
                        listed,
                        ancestry,
                        new PartitionReader(
                                listed,
                                lineage.source(),
                                new SpareJournals(
                                        store, lineage.identity().clusterId(), List.of())));
        String topicRecord = document.toLine();
        List<PartitionPlan> partitions =
                ParallelReads.map(
                        ParallelReads.ALL_CONNECTIONS,
                        all.keySet(),
                        partition -> {
                            PartitionPlan known = open.get(partition.partition());
                            return known != null
                                    ? known
                                    : partition(
                                            partition,
                                            topicRecord,
                                            closed.containsKey(partition.partition()),
                                            reading);
                        });
        return new TopicPlan(name, id, document.configs(), false, partitions);
    }

    /// What the partitions share.
    private record Reading(ObjectStore listed, Ancestry ancestry, PartitionReader reader) {}

    private Optional<TopicDocument> document() throws ObjectStoreException {
        if (!open.isEmpty()) {
            return Optional.of(AdoptedTopics.document(open.values().iterator().next()));
        }
        try {
            Optional<TopicDocument> copy = TopicDocument.read(store, name, id);
            if (copy.isPresent()) {
                return copy;
            }
        } catch (CorruptObjectException e) {
            findings.add(
                    Finding.of(
                            Kind.CRC_MISMATCH,
                            Severity.WARNING,
                            BucketKeys.topicJson(name, id),
                            "topic.json cannot be read, the settings come from the journals: "
                                    + e.getMessage()));
        }
        String line = "";
        for (List<JournalPart> parts : sections.values()) {
            for (JournalPart part : parts) {
                for (ControlFact fact : part.section().facts()) {
                    if (fact instanceof ControlFact.Opened opened) {
                        line = opened.topicRecord();
                    } else if (fact instanceof ControlFact.TopicChanged changed) {
                        line = changed.topicRecord();
                    }
                }
            }
        }
        return line.isEmpty() ? Optional.empty() : Optional.of(TopicDocument.fromLine(line));
    }

    private PartitionPlan partition(
            PartitionId partition, String topicRecord, boolean closed, Reading reading)
            throws ObjectStoreException {
        List<JournalPart> parts = sections.getOrDefault(partition, List.of());
        List<Gap> leftOut = lineage.leftOut().getOrDefault(partition, List.of());
        Optional<Ancestry.Start> start =
                reading.ancestry().startsOf(partition).stream().findFirst();
        Optional<PartitionManifest> manifest = manifest(reading.listed(), partition, start);
        String prefix = BucketKeys.partitionPrefix(name, partition);
        if (manifest.isEmpty()
                && hasObjects(
                        reading.listed(),
                        prefix,
                        start.map(Ancestry.Start::generation).orElse(0))) {
            findings.add(
                    lost(
                            partition,
                            "no manifest names the objects of a deleted partition any more"));
        }
        if (manifest.isEmpty() && parts.isEmpty() && closed) {
            findings.add(
                    Finding.of(
                            Kind.MISSING_OBJECT,
                            Severity.WARNING,
                            prefix,
                            name,
                            partition,
                            0,
                            0,
                            "the bucket has no records of this partition, it comes back empty: partition="
                                    + partition.partition()));
        }
        PartitionLedger ledger =
                fold(start(partition, topicRecord, manifest, parts), parts, leftOut);
        PartitionReader.Outcome outcome =
                manifest.isPresent()
                        ? reading.reader().readClosed(ledger, manifest.get(), parts, leftOut)
                        : reading.reader()
                                .read(
                                        ledger,
                                        Origin.DELETED,
                                        parts,
                                        leftOut,
                                        ManifestChoice.Reach.ALL);
        findings.addAll(outcome.findings());
        return outcome.plan();
    }

    private Finding lost(PartitionId partition, String fact) {
        return Finding.of(
                Kind.MISSING_OBJECT,
                Severity.LOST,
                BucketKeys.partitionPrefix(name, partition),
                name,
                partition,
                0,
                0,
                fact + ": topic=" + name + ", partition=" + partition.partition());
    }

    /// What older generations wrote does not count: the restore would have named their manifest.
    private static boolean hasObjects(ObjectStore store, String prefix, int fromGeneration)
            throws ObjectStoreException {
        return WholeObjects.list(store, prefix).stream()
                .anyMatch(object ->
                        switch (BucketKeys.parse(object.key())) {
                            case ObjectName.Manifest manifest ->
                                    manifest.generation() >= fromGeneration;
                            case ObjectName.Segment segment ->
                                    segment.generation() >= fromGeneration;
                            default -> fromGeneration == 0;
                        });
    }

    /// The newest version since the last restore of the partition; if there is none, the one that
    /// this restore named. Later versions of an older generation were left out.
    private Optional<PartitionManifest> manifest(
            ObjectStore listed, PartitionId partition, Optional<Ancestry.Start> start)
            throws ObjectStoreException {
        try {
            int since = start.map(Ancestry.Start::generation).orElse(0);
            Optional<PartitionManifest> newest =
                    ManifestStore.newest(listed, name, partition, lineage.source())
                            .filter(manifest -> manifest.generation() >= since);
            ManifestRef named =
                    start.map(Ancestry.Start::row)
                            .map(row ->
                                    new ManifestRef(
                                            row.manifestGeneration(), row.manifestVersion()))
                            .orElse(ManifestRef.NONE);
            return newest.isPresent() || !named.exists()
                    ? newest
                    : Optional.of(ManifestStore.read(store, name, partition, named));
        } catch (CorruptObjectException | ObjectStoreException.NotFound e) {
            findings.add(lost(partition, "manifest cannot be read: " + e.getMessage()));
            return Optional.empty();
        }
    }

    private PartitionLedger start(
            PartitionId partition,
            String topicRecord,
            Optional<PartitionManifest> manifest,
            List<JournalPart> parts) {
        if (manifest.isPresent()) {
            PartitionManifest known = manifest.get();
            return PartitionLedger.from(
                    new PartitionState(
                            partition,
                            name,
                            topicRecord,
                            0,
                            known.logStart(),
                            known.archivedEnd(),
                            known.archivedEnd(),
                            known.ref(),
                            known.epochStarts(),
                            List.of(),
                            List.of()));
        }
        boolean fromItsBeginning =
                !parts.isEmpty()
                        && !parts.getFirst().section().facts().isEmpty()
                        && parts.getFirst().section().facts().getFirst()
                                instanceof ControlFact.Opened;
        return PartitionLedger.open(
                partition,
                name,
                topicRecord,
                0,
                fromItsBeginning ? parts.getFirst().section().baseOffset() : 0);
    }

    /// As far as the journals go without a hole: the reader of the partition names what is missing.
    private PartitionLedger fold(
            PartitionLedger ledger, List<JournalPart> parts, List<Gap> leftOut) {
        PartitionLedger current = ledger;
        for (JournalPart part : parts) {
            PackSection section = part.section();
            long position = PartitionPlan.skip(leftOut, current.highWatermark());
            if (section.hasRecords() && section.endOffset() > position) {
                if (section.baseOffset() > position) {
                    findings.add(
                            lost(
                                    section.partition(),
                                    "neither segment objects nor journals hold records: from="
                                            + position
                                            + ", to="
                                            + section.baseOffset()));
                    return current;
                }
                current = at(current, position);
                append(current, section, position);
            }
            for (ControlFact fact : section.facts()) {
                if (fact instanceof ControlFact.LogStartMoved moved) {
                    current.moveLogStart(Math.min(moved.logStart(), current.highWatermark()));
                } else if (fact instanceof ControlFact.PutBack back) {
                    current.putBack(back.logStart(), back.manifest(), back.epochs());
                }
            }
        }
        return current;
    }

    /// Behind offsets that a restore left unused.
    private static PartitionLedger at(PartitionLedger ledger, long position) {
        if (ledger.highWatermark() == position) {
            return ledger;
        }
        PartitionState state = ledger.snapshot();
        return PartitionLedger.from(
                new PartitionState(
                        state.id(),
                        state.topicName(),
                        state.topicRecord(),
                        state.baseEpoch(),
                        state.logStart(),
                        state.archivedEnd(),
                        position,
                        state.manifest(),
                        state.epochs(),
                        state.aborted(),
                        state.producers()));
    }

    /// A journal may begin in front of where the segment objects end.
    private static void append(PartitionLedger ledger, PackSection section, long position) {
        int latest = ledger.latestEpoch().orElse(-1);
        List<EpochStart> epochs =
                section.epochs().stream()
                        .filter(start -> start.epoch() > latest)
                        .map(start ->
                                new EpochStart(
                                        start.epoch(), Math.max(start.startOffset(), position)))
                        .toList();
        ledger.appendFolded(
                position, section.endOffset(), epochs, section.aborted(), section.producers());
    }
}
