// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.audit;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.history.Break;
import io.varve.manifest.history.ShardWalk;
import io.varve.manifest.history.StrayJournals;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.DirectSegment;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackKind;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.objectstore.ObjectInfo;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// Brings a shard's state forward by the indexes of the journals behind its checkpoint, densely,
/// and says where they do not follow on each other. Goes on behind journals that are lost, as a
/// restore does; what comes behind any other such place is still looked at, and changes nothing.
/// Owner: the audit's thread; [#suspects] is thread-safe.
final class JournalFold {
    private final AuditPass pass;
    private final ShardId shard;
    private final Map<PartitionId, Ranges> journaled = new HashMap<>();
    private final Map<PartitionId, List<SegmentEntry>> direct = new HashMap<>();
    private final Set<PartitionId> ofCheckpoint = new HashSet<>();
    private final AtomicReference<@Nullable String> suspect = new AtomicReference<>();
    private ShardWalk walk = new ShardWalk();
    private long nextIndex;
    private boolean lost;
    private boolean broken;
    private boolean ended;

    JournalFold(AuditPass pass, ShardId shard) {
        this.pass = pass;
        this.shard = shard;
    }

    void start(ShardCheckpoint checkpoint) {
        walk = ShardWalk.from(checkpoint);
        if (checkpoint.endIndex() > 0) {
            ofCheckpoint.addAll(walk.partitions().keySet());
        }
        nextIndex = walk.endIndex();
    }

    /// There are checkpoints, or there must be, and none can be read: nothing is known of what the
    /// journals follow on.
    void startUnknown() {
        broken = true;
        nextIndex = -1;
    }

    /// A journal that the checkpoint needs.
    void needed(PackIndex index) {
        index.sections().forEach(this::journaled);
    }

    private void journaled(PackSection section) {
        journaled
                .computeIfAbsent(section.partition(), id -> new Ranges())
                .add(section.baseOffset(), section.endOffset());
        DirectSegment named = section.direct();
        if (named != null) {
            direct.computeIfAbsent(section.partition(), _ -> new ArrayList<>())
                    .add(SegmentEntry.of(section, named));
        }
    }

    /// Something is missing or damaged: what is known here may not be all.
    void suspects(String key) {
        suspect.compareAndSet(null, key);
    }

    /// The next journal that is there begins here: too late, if not where the last one ended.
    void follows(long firstIndex) {
        if (nextIndex < 0 || firstIndex == nextIndex) {
            return;
        }
        String key = BucketKeys.journal(shard, nextIndex);
        pass.add(
                AuditFinding.of(
                        Kind.JOURNAL_HOLE,
                        Severity.LOST,
                        key,
                        (shard.isMetadata()
                                        ? "journals of the metadata are missing, and changes of topics, settings and users in them are lost: key="
                                        : "journals are missing, and what only they held is lost: key=")
                                + key
                                + ", fromIndex="
                                + nextIndex
                                + ", toIndex="
                                + firstIndex));
        lose(key);
    }

    private void lose(String key) {
        suspects(key);
        lost = true;
    }

    /// The next one in the order of their names.
    void next(
            ObjectInfo object, long firstIndex, Reading<PackIndex> reading, StrayJournals strays) {
        String key = object.key();
        switch (reading) {
            case Reading.Bad<PackIndex> bad -> {
                pass.add(bad.finding(key, true).bytes(object.bytes()));
                lose(key);
                nextIndex = -1; // its end is not known
            }
            case Reading.Whole<PackIndex>(PackIndex index) -> {
                if (strays.isStray(index.facts(), nextIndex)) {
                    add(
                            object,
                            Kind.ORPHAN,
                            Severity.WARNING,
                            "journal of a replaced leader repeats entries of another, and is ignored");
                } else {
                    follows(firstIndex);
                    next(object, index);
                }
            }
        }
    }

    private void next(ObjectInfo object, PackIndex index) {
        PackFacts facts = index.facts();
        if (ended) {
            add(
                    object,
                    Kind.TWO_GENERATIONS,
                    Severity.WARNING,
                    "journal after the end of its generation is ignored");
            return;
        }
        if (facts.kind() == PackKind.END) {
            ended = true;
            nextIndex = -1;
            return;
        }
        if (facts.kind() != PackKind.JOURNAL || facts.endIndex() <= facts.firstIndex()) {
            add(object, Kind.WRONG_IDENTITY, Severity.CORRUPT, "no journal: facts=" + facts);
            lose(object.key());
            nextIndex = -1;
            return;
        }
        nextIndex = facts.endIndex();
        if (broken) {
            return;
        }
        if (lost && facts.firstIndex() > walk.endIndex()) {
            walk.leap(facts.firstIndex());
        }
        lost = false;
        Break wrong = walk.breakBefore(index).orElse(null);
        if (wrong instanceof Break.Misfit misfit) {
            add(object, misfit.section(), kindOf(misfit.reason()), misfit.text());
        } else if (wrong != null) {
            add(object, Kind.RANK_REGRESSION, Severity.CORRUPT, wrong.text());
        }
        if (wrong != null || !take(object, index)) {
            breakAt(object);
            return;
        }
        index.sections().forEach(this::journaled);
    }

    private static Kind kindOf(Break.Reason reason) {
        return switch (reason) {
            case GAP -> Kind.GAP;
            case OVERLAP -> Kind.OVERLAP;
            case OLDER_EPOCH -> Kind.EPOCH_REGRESSION;
            case START_BEHIND_END -> Kind.END_BEFORE_START;
            case NEVER_OPENED -> Kind.BATCH_MISMATCH;
        };
    }

    private boolean take(ObjectInfo object, PackIndex index) {
        try {
            walk.take(index, object.lastModified().toEpochMilli());
            return true;
        } catch (CorruptObjectException e) {
            add(object, Kind.BATCH_MISMATCH, Severity.CORRUPT, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void breakAt(ObjectInfo object) {
        broken = true;
        suspects(object.key());
    }

    private void add(ObjectInfo object, Kind kind, Severity severity, String fact) {
        pass.add(AuditFinding.of(kind, severity, object.key(), fact).bytes(object.bytes()));
    }

    private void add(ObjectInfo object, PackSection section, Kind kind, String fact) {
        pass.add(
                AuditFinding.of(kind, Severity.CORRUPT, object.key(), fact)
                        .about(section.topicName(), section.partition())
                        .offsets(section.baseOffset(), section.endOffset())
                        .bytes(object.bytes())
                        .remedy(
                                "restore the object from an old version or a backup; otherwise accept the loss of what follows it"));
    }

    long endIndex() {
        return walk.endIndex();
    }

    @Nullable String suspect() {
        return suspect.get();
    }

    Map<PartitionId, List<SegmentEntry>> direct() {
        return direct;
    }

    Set<PartitionId> closed() {
        return walk.closed().keySet();
    }

    Map<PartitionId, ShardState.Known> partitions() {
        Map<PartitionId, ShardState.Known> known = new TreeMap<>();
        walk.partitions()
                .forEach((id, ledger) ->
                        known.put(
                                id,
                                new ShardState.Known(
                                        id,
                                        ledger.topicName(),
                                        ledger.topicRecord(),
                                        ledger.logStart(),
                                        ledger.highWatermark(),
                                        ledger.manifest(),
                                        ofCheckpoint.contains(id),
                                        journaled.getOrDefault(id, new Ranges()))));
        return known;
    }
}
