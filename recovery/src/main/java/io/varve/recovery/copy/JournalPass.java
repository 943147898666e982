// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.ShardId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.copy.CopyState;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MetadataRecords;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.pack.ControlFact;
import io.varve.manifest.pack.DirectSegment;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackKind;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.SectionReader;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.copy.ObjectCopier.Job;
import io.varve.recovery.copy.ObjectCopier.There;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.record.internal.Record;

/// Adds the journals that came after a [FullPass], with their direct segments. The copy then looks
/// like the bucket of a cluster whose segmenter is late. Its cost does not depend on the size of
/// the bucket.
///
/// It gives up at anything that journals alone do not tell: a new shard, a restore, a restored
/// topic, a restore point, new keys. Owner: one thread.
final class JournalPass {
    private static final int PAGE_KEYS = 200;
    private static final int JOURNALS_MAX = 2_000;
    private static final int INDEXES_AT_ONCE = 16;

    private final CopySource source;
    private final CopyTarget target;
    private final CopyOptions options;
    private final Set<ObjectInfo> documents = new HashSet<>();
    private final Map<ShardId, End> ends = new HashMap<>();

    /// What the copy has of a shard.
    private static final class End {
        private long checkpointIndex;
        private String journal = "";
        private OptionalLong endIndex = OptionalLong.empty();
    }

    /// @param ordinary false for END, and where a topic is restored or records are put back
    private record Told(ObjectName.Journal name, long endIndex, boolean ordinary, List<Job> jobs) {}

    JournalPass(CopySource source, CopyTarget target, CopyOptions options) {
        this.source = source;
        this.target = target;
        this.options = options;
    }

    private List<String> documentPrefixes() {
        return List.of(
                source.storedKey(BucketKeys.CLAIMS_PREFIX),
                source.storedKey(BucketKeys.RESTORE_POINTS_PREFIX),
                BucketEncryption.KEYS);
    }

    /// Is shown the objects of the full pass, in key order.
    void note(ObjectInfo object, ObjectName name) {
        switch (name) {
            case ObjectName.Checkpoint checkpoint ->
                    endOf(checkpoint.shard()).checkpointIndex = checkpoint.index();
            case ObjectName.Journal journal -> endOf(journal.shard()).journal = journal.key();
            default -> {
                if (documentPrefixes().stream().anyMatch(object.key()::startsWith)) {
                    documents.add(object);
                }
            }
        }
    }

    private End endOf(ShardId shard) {
        return ends.computeIfAbsent(shard, _ -> new End());
    }

    /// @return false when it takes a full pass; this one is of no use then
    boolean run() throws ObjectStoreException {
        Map<String, Long> stopped = source.stopped();
        CopyState.Reached reached = target.state().reached();
        if (!source.isReadable()
                || source.isCopy()
                || source.isSwitching()
                || !stopped.equals(reached.stopped())) {
            return false;
        }
        Cutoff cutoff = Cutoff.next(source.stored(), options);
        ObjectStore plain = source.decrypting(source.stored());
        List<ObjectName.Journal> journals = new ArrayList<>();
        if (!list(plain, cutoff, journals)
                || !hasSameDocuments()
                || TargetCheck.hasOwnLife(target.stored, source, target.state())) {
            return false;
        }
        List<Job> jobs = new ArrayList<>();
        try {
            for (Told told :
                    ParallelReads.map(INDEXES_AT_ONCE, journals, name -> read(plain, name))) {
                End end = endOf(told.name().shard());
                if (!told.ordinary() || told.name().firstIndex() != nextIndex(end)) {
                    return false;
                }
                end.journal = told.name().key();
                end.endIndex = OptionalLong.of(told.endIndex());
                jobs.addAll(told.jobs());
            }
        } catch (ObjectStoreException.NotFound | CorruptObjectException _) {
            return false;
        }
        if (!target.copy(jobs).stream().allMatch(done -> done.put() && done.problem().isEmpty())) {
            return false;
        }
        target.commit(reached.with(cutoff.ms(), jobs.isEmpty() ? stopped : Map.of()), List.of());
        return true;
    }

    private long nextIndex(End end) throws ObjectStoreException {
        if (end.endIndex.isPresent() || end.journal.isEmpty()) {
            return end.endIndex.orElse(end.checkpointIndex);
        }
        return Math.max(
                end.checkpointIndex,
                PackReader.open(source.decrypting(target.stored), end.journal).facts().endIndex());
    }

    private boolean hasSameDocuments() throws ObjectStoreException {
        Set<ObjectInfo> now = new HashSet<>();
        for (String prefix : documentPrefixes()) {
            WholeObjects.list(source.stored(), prefix).stream()
                    .filter(Listing::belongs)
                    .forEach(now::add);
        }
        return now.equals(documents);
    }

    /// Skips the older objects of each shard.
    ///
    /// @return false at a shard that the copy lacks, or at too many journals
    private boolean list(ObjectStore plain, Cutoff cutoff, List<ObjectName.Journal> found)
            throws ObjectStoreException {
        String after = "";
        while (found.size() < JOURNALS_MAX) {
            List<ObjectInfo> page = plain.list(BucketKeys.SHARDS_PREFIX, after, PAGE_KEYS);
            for (ObjectInfo object : page) {
                after = object.key();
                ObjectName name = BucketKeys.parse(after);
                ShardId shard =
                        name instanceof ObjectName.Journal journal
                                ? journal.shard()
                                : name instanceof ObjectName.Checkpoint checkpoint
                                        ? checkpoint.shard()
                                        : null;
                End end = shard == null ? null : ends.get(shard);
                if (shard != null && end == null) {
                    return false;
                }
                if (name instanceof ObjectName.Thinned thinned) {
                    after = BucketKeys.thinnedPrefix(thinned.shard()) + "~";
                } else if (end != null && after.compareTo(end.journal) <= 0) {
                    after = end.journal;
                } else if (name instanceof ObjectName.Journal journal && cutoff.includes(object)) {
                    found.add(journal);
                }
            }
            if (page.size() < PAGE_KEYS) {
                return true;
            }
        }
        return false;
    }

    private Told read(ObjectStore plain, ObjectName.Journal name) throws ObjectStoreException {
        PackIndex index = PackReader.open(plain, name.key());
        boolean ordinary =
                index.facts().kind() == PackKind.JOURNAL
                        && index.facts().shard().equals(name.shard())
                        && index.facts().firstIndex() == name.firstIndex();
        List<Job> jobs = new ArrayList<>();
        for (PackSection section : index.sections()) {
            DirectSegment direct = section.direct();
            if (direct != null) {
                jobs.add(
                        new Job(
                                source.storedKey(section.objectKey(name.key())),
                                direct.bytes(),
                                There.NOTHING));
            }
            ordinary &=
                    section.facts().stream()
                            .noneMatch(fact ->
                                    fact instanceof ControlFact.Adopted
                                            || fact instanceof ControlFact.PutBack);
            if (name.shard().isMetadata() && section.hasRecords()) {
                ordinary &=
                        SectionReader.of(
                                        plain,
                                        name.key(),
                                        section,
                                        new SectionReader.Range(
                                                section.baseOffset(), section.endOffset(), false))
                                .forEach(JournalPass::restoresNoTopic);
            }
        }
        // The full pass may have copied a direct segment before its journal.
        List<Job> lacking = new ArrayList<>();
        for (Job job : jobs) {
            if (target.stored.head(job.key()).isEmpty()) {
                lacking.add(job);
            }
        }
        lacking.add(new Job(source.storedKey(name.key()), index.objectBytes(), There.NOTHING));
        return new Told(name, index.facts().endIndex(), ordinary, lacking);
    }

    private static boolean restoresNoTopic(BatchHeader batch) {
        if (!batch.isControl()) {
            for (Record record : Batches.checkedRecords(batch)) {
                if (record.hasValue()
                        && RestoredRow.isSetBy(MetadataRecords.deserialize(record.value()))) {
                    return false;
                }
            }
        }
        return true;
    }
}
