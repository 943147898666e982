// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.history.Break;
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.history.JournalCursor.Contents;
import io.varve.manifest.history.ShardWalk;
import io.varve.manifest.history.StrayJournals;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackKind;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.SlimSections;
import io.varve.manifest.state.PartitionLedger;
import io.varve.manifest.state.ProducerState;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.snapshot.BucketSurvey.ShardSurvey;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Rebuilds the state of one shard from its newest usable checkpoint and the indexes of all
/// journals after it. What is missing or damaged is reported, and left out. At a journal that
/// contradicts the others it stops: later ones are read only for their epochs, and to know where
/// END must go.
///
/// With a tick, it starts from a checkpoint at or before the tick, and [AfterTick] decides what
/// later journals add.
///
/// One instance per shard. Owner: the caller's thread.
final class ShardReader {

    /// An outline keeps little, so the indexes that it reads at once decide its memory.
    private static final int OUTLINE_JOURNALS_AT_ONCE = 16;

    private final ObjectStore store;
    private final String clusterId;
    private final ShardSurvey survey;
    private final List<Finding> findings;

    private final Detail detail;
    private final @Nullable SlimSections slim;

    private final List<JournalRef> refs = new ArrayList<>();
    private final List<Journal> journals = new ArrayList<>();

    private final List<StoredTick> ticks = new ArrayList<>();
    private OptionalLong tickEnd = OptionalLong.empty();
    private boolean earlier;
    private long startsKeptFrom = Long.MAX_VALUE;
    private @Nullable AfterTick afterTick;
    private @Nullable ShardHistory replaced;
    private JournalOpener opener;
    private boolean spansTick;
    private boolean endOnly;
    private Optional<Instant> completeUntil = Optional.empty();
    private List<DoomedObject> doomed = List.of();
    private @Nullable MetadataFold metadata;
    private ShardWalk walk = new ShardWalk();
    private OptionalLong checkpointIndex = OptionalLong.empty();
    private long lastFrameTimeMs;
    private long closeIndex;
    private boolean closed;
    private boolean closable = true;
    private boolean broken;
    private boolean leapt;
    private long passedOver = -1; // the first index of a journal that cannot be used; or -1
    private long termMax;
    private long epochMax;

    ShardReader(
            ObjectStore store,
            String clusterId,
            ShardSurvey survey,
            List<Finding> findings,
            Detail detail) {
        this.store = store;
        this.detail = detail;
        this.clusterId = clusterId;
        this.survey = survey;
        this.findings = findings;
        this.opener = new JournalOpener(store, survey.journals(), null);
        this.slim = detail == Detail.WHOLE ? null : new SlimSections(new ConcurrentHashMap<>());
        this.metadata = survey.shard().isMetadata() ? MetadataFold.empty() : null;
    }

    /// The shard at the end of its journals.
    ///
    /// @throws VersionTooNewException a later varve wrote something that is needed
    ShardHistory read() throws ObjectStoreException {
        return readFrom(Long.MAX_VALUE);
    }

    /// As [#read], without the journals in front of the newest checkpoint: only ends are known.
    ShardHistory readEnd() throws ObjectStoreException {
        endOnly = true;
        return read();
    }

    /// The shard as a restore to a tick leaves it.
    ///
    /// @param endIndex where the shard's journals end in the tick
    ShardHistory readAt(long endIndex) throws ObjectStoreException {
        tickEnd = OptionalLong.of(endIndex);
        return readFrom(endIndex);
    }

    /// As [#readAt], for a tick so old that journals before it may have been thinned.
    ///
    /// @param checkpointMax no later checkpoint is used
    ShardHistory readAtEarlier(long endIndex, long checkpointMax) throws ObjectStoreException {
        if (!survey.shard().isMetadata()) {
            opener =
                    new JournalOpener(
                            store,
                            survey.journals(),
                            new ThinnedJournals(store, survey.shard(), List.of()));
        }
        earlier = true;
        tickEnd = OptionalLong.of(endIndex);
        return readFrom(checkpointMax);
    }

    /// Journals from this index on move no log start.
    ShardReader keepingStartsFrom(long index) {
        startsKeptFrom = index;
        return this;
    }

    /// A rebuilt shard as a restore to a tick from before the rebuild leaves it: all its journals
    /// come after the tick.
    ///
    /// @param before the incarnation that it replaces, read at the tick
    /// @param firstIndex of its oldest checkpoint
    ShardHistory readAfter(ShardHistory before, long firstIndex) throws ObjectStoreException {
        replaced = before;
        afterTick = before.afterTick();
        refs.addAll(before.refs());
        journals.addAll(before.journals());
        epochMax = before.epochMax();
        return readFrom(firstIndex);
    }

    /// @param checkpointMax no later checkpoint is used
    ShardHistory readFrom(long checkpointMax) throws ObjectStoreException {
        readCheckpoint(checkpointMax);
        walk.keepStartsFrom(startsKeptFrom);
        readJournals();
        noteTickEnd(walk.endIndex());
        AfterTick after = spansTick ? null : afterTick;
        SortedMap<PartitionId, PartitionLedger> ledgers = walk.partitions();
        long base = ledgers.values().stream().mapToLong(PartitionLedger::baseEpoch).max().orElse(0);
        ledgers.values()
                .forEach(ledger -> epochMax = Math.max(epochMax, ledger.latestEpoch().orElse(0)));
        return new ShardHistory(
                survey.shard(),
                checkpointIndex,
                after == null ? ledgers : after.ledgers(),
                List.copyOf(walk.closed().values()),
                refs,
                journals,
                doomed,
                metadata,
                walk.endIndex(),
                walk.lastTerm(),
                lastFrameTimeMs,
                Math.max(closeIndex, walk.endIndex()),
                closed,
                closable,
                Math.max(epochMax, base + termMax),
                completeUntil,
                ticks,
                after);
    }

    /// @param nextIndex where the next journal begins
    private void noteTickEnd(long nextIndex) {
        if (afterTick == null && tickEnd.isPresent() && nextIndex >= tickEnd.getAsLong()) {
            afterTick = new AfterTick(walk.partitions());
            spansTick = walk.endIndex() > tickEnd.getAsLong() && !leapt;
        }
    }

    private void noteTick(Instant storedAt) {
        if (metadata != null) {
            Tick.of(metadata.image().configs())
                    .filter(tick -> ticks.isEmpty() || !ticks.getLast().tick().equals(tick))
                    .ifPresent(tick -> ticks.add(new StoredTick(tick, storedAt)));
        }
    }

    private void readCheckpoint(long checkpointMax) throws ObjectStoreException {
        ShardId shard = survey.shard();
        CheckpointStore.Usable usable = CheckpointStore.newestUsable(store, shard, checkpointMax);
        for (CheckpointStore.Damaged damaged : usable.skipped()) {
            findings.add(
                    Finding.of(
                            Kind.UNREADABLE_CHECKPOINT,
                            usable.checkpoint().isPresent()
                                            || !ClusterFiles.isRestored(store, shard)
                                    ? Severity.WARNING
                                    : Severity.CORRUPT,
                            damaged.key(),
                            "checkpoint cannot be read, an older one and the journals behind it are"
                                    + " used: key="
                                    + damaged.key()
                                    + ", "
                                    + damaged.error().getMessage()));
        }
        ShardCheckpoint checkpoint = usable.checkpoint().orElse(null);
        if (checkpoint == null) {
            if (ClusterFiles.isRestored(store, shard)) {
                leap(0);
                String prefix = BucketKeys.checkpointPrefix(shard);
                findings.add(
                        Finding.of(
                                Kind.MISSING_CHECKPOINT,
                                Severity.LOST,
                                prefix,
                                "shard of a restored generation has no readable checkpoint: shard="
                                        + shard
                                        + ", found="
                                        + survey.checkpoints().size()));
            }
            return;
        }
        if (!checkpoint.clusterId().equals(clusterId)) {
            broken = true;
            String key = BucketKeys.checkpoint(shard, checkpoint.endIndex());
            findings.add(
                    Finding.of(
                            Kind.WRONG_IDENTITY,
                            Severity.CORRUPT,
                            key,
                            "checkpoint of another cluster: key="
                                    + key
                                    + ", clusterId="
                                    + checkpoint.clusterId()));
            return;
        }
        take(checkpoint);
        Set<JournalRef> known = Set.copyOf(refs);
        List<JournalRef> named =
                checkpoint.journals().stream()
                        .filter(ref -> !endOnly && !known.contains(ref))
                        .toList();
        readNamedJournals(named);
        if (replaced != null && afterTick != null) {
            afterTick.resume(checkpoint, named.stream().map(JournalRef::key).toList());
            doomed = replaced.doomed(); // the checkpoint may doom what the tick needs
        }
    }

    private void take(ShardCheckpoint checkpoint) {
        checkpointIndex = OptionalLong.of(checkpoint.endIndex());
        walk = ShardWalk.from(checkpoint);
        doomed = checkpoint.doomed();
        if (survey.shard().isMetadata()) {
            metadata = MetadataFold.from(checkpoint.metadata());
        }
        termMax = checkpoint.lastTerm();
        lastFrameTimeMs = checkpoint.lastFrameTimeMs();
        String key = BucketKeys.checkpoint(survey.shard(), checkpoint.endIndex());
        survey.checkpoints().stream()
                .filter(object -> object.key().equals(key))
                .map(ObjectInfo::lastModified)
                .findFirst()
                .ifPresent(storedAt -> {
                    noteTick(storedAt);
                    completeUntil = earlier(lastFrameTimeMs, storedAt);
                });
    }

    /// A time of a broker's clock counts only as far as the store's clock agrees.
    private static Optional<Instant> earlier(long brokerMs, Instant storedAt) {
        return brokerMs <= 0
                ? Optional.empty()
                : Optional.of(Instant.ofEpochMilli(Math.min(brokerMs, storedAt.toEpochMilli())));
    }

    /// Journals that the checkpoint names: only their indexes, to know which partition's records
    /// they hold. One that is gone matters only when its records are missing somewhere: coverage is
    /// checked per partition.
    private void readNamedJournals(List<JournalRef> named) throws ObjectStoreException {
        Map<String, JournalRef> byKey = new HashMap<>();
        named.forEach(ref -> byKey.put(ref.key(), ref));
        JournalCursor cursor =
                cursor(
                        named.stream()
                                .map(ref -> new ObjectInfo(ref.key(), ref.bytes(), Instant.EPOCH))
                                .toList(),
                        object -> {
                            Contents whole =
                                    opener.open(
                                            Objects.requireNonNull(byKey.get(object.key())), slim);
                            return new Contents(
                                    detail.kept(whole.index()),
                                    whole.fetched(),
                                    Map.of(),
                                    whole.thinned());
                        });
        List<String> missing = new ArrayList<>();
        for (JournalRef ref : named) {
            switch (Objects.requireNonNull(cursor.next())) {
                case JournalCursor.Missing _ -> missing.add(ref.key());
                case JournalCursor.Damaged journal ->
                        findings.add(JournalFindings.damaged(journal, Severity.WARNING));
                case JournalCursor.Opened read
                        when isWhatItsRefSays(ref, read.contents().index()) -> {
                    refs.add(ref);
                    journals.add(
                            new Journal(
                                    ref,
                                    read.contents().index(),
                                    read.contents().fetched(),
                                    read.contents().thinned()));
                }
                case JournalCursor.Opened other ->
                        findings.add(
                                JournalFindings.wrongIdentity(
                                        ref.key(), other.facts(), Severity.WARNING));
            }
        }
        if (!missing.isEmpty()) {
            findings.add(
                    Finding.of(
                            Kind.MISSING_OBJECT,
                            Severity.WARNING,
                            missing.getFirst(),
                            "journals that a checkpoint names are missing; records that only they held are listed as lost: journals="
                                    + missing.size()));
        }
    }

    private JournalCursor cursor(List<ObjectInfo> objects, JournalCursor.Opener by) {
        int atOnce =
                detail == Detail.OUTLINE && metadata == null
                        ? OUTLINE_JOURNALS_AT_ONCE
                        : ParallelReads.ALL_CONNECTIONS;
        return new JournalCursor(survey.shard(), clusterId, objects, atOnce, by);
    }

    /// Of this cluster, the shard of its key (perhaps of an older generation), and as long as when
    /// it was named.
    private boolean isWhatItsRefSays(JournalRef ref, PackIndex index) {
        PackFacts facts = index.facts();
        boolean shard =
                switch (BucketKeys.parse(ref.key())) {
                    case ObjectName.Journal name -> name.shard().equals(facts.shard());
                    case ObjectName.RollUp name -> name.shard().equals(facts.shard());
                    default -> false;
                };
        return shard
                && facts.clusterId().equals(clusterId)
                && facts.firstIndex() == ref.firstIndex()
                && facts.endIndex() == ref.endIndex()
                && index.objectBytes() == ref.bytes();
    }

    private void readJournals() throws ObjectStoreException {
        Set<String> known = new HashSet<>();
        refs.forEach(ref -> known.add(ref.key()));
        List<ObjectInfo> following =
                survey.journalsFrom(store, walk.endIndex()).stream()
                        .filter(object -> !known.contains(object.key()))
                        .toList();
        following = opener.withThinned(following, walk.endIndex(), tickEnd.orElse(Long.MAX_VALUE));
        closeIndex = walk.endIndex();
        StrayJournals strays = new StrayJournals(following);
        JournalCursor cursor =
                cursor(
                        following,
                        object ->
                                opener.open(object.key(), object.bytes(), null, metadata != null));
        for (var step = cursor.next(); step != null; step = cursor.next()) {
            ObjectInfo object = step.object();
            switch (step) {
                case JournalCursor.Whole whole -> next(whole, strays);
                case JournalCursor.Foreign other ->
                        passOver(
                                object,
                                JournalFindings.wrongIdentity(
                                        object.key(), other.facts(), Severity.CORRUPT));
                case JournalCursor.Damaged journal ->
                        passOver(object, JournalFindings.damaged(journal, Severity.CORRUPT));
                case JournalCursor.Missing _ ->
                        passOver(
                                object,
                                Finding.of(
                                        Kind.MISSING_OBJECT,
                                        Severity.CORRUPT,
                                        object.key(),
                                        "journal that a checkpoint names is missing, records that only it held are listed: key="
                                                + object.key()));
            }
        }
    }

    private void next(JournalCursor.Whole read, StrayJournals strays) throws ObjectStoreException {
        ObjectInfo object = read.object();
        PackIndex index = read.contents().index();
        PackFacts facts = read.facts();
        if (closed) {
            findings.add(
                    Finding.of(
                            Kind.TWO_GENERATIONS,
                            Severity.WARNING,
                            object.key(),
                            "journal after the end of its generation is ignored: key="
                                    + object.key()
                                    + ", end="
                                    + closeIndex));
            seen(index);
            return;
        }
        // Journals after an earlier tick are not listed, so a stray across it shows no successor.
        boolean atTick = earlier && walk.endIndex() == tickEnd.orElseThrow();
        if (!broken
                && (strays.isStray(facts, walk.endIndex())
                        || (atTick && facts.firstIndex() < walk.endIndex()))) {
            seen(index);
            return;
        }
        if (!broken && facts.firstIndex() != walk.endIndex()) {
            if (passedOver != walk.endIndex()) {
                findings.add(
                        JournalFindings.hole(
                                survey.shard(),
                                walk.endIndex(),
                                facts.firstIndex(),
                                checkpointIndex.isPresent()));
            }
            leap(facts.firstIndex());
        }
        passedOver = -1;
        closeIndex = facts.endIndex();
        closable = true;
        if (facts.kind() == PackKind.END) {
            closed = true;
            return;
        }
        seen(index);
        if (!broken) {
            fold(object, read.ref(), read.contents());
        }
    }

    /// A journal that cannot be used. Its end is not known.
    private void passOver(ObjectInfo object, Finding why) {
        findings.add(why);
        passedOver = passedOver < 0 ? JournalCursor.firstIndexOf(object) : passedOver;
        closable = false;
    }

    /// Goes on behind lost journals.
    private void leap(long toIndex) {
        if (toIndex >= walk.endIndex()) {
            walk.leap(toIndex);
            leapt = true;
        } else {
            broken = true;
        }
    }

    private void seen(PackIndex index) {
        termMax = Math.max(termMax, index.facts().lastTerm());
        for (PackSection section : index.sections()) {
            section.epochs().forEach(start -> epochMax = Math.max(epochMax, start.epoch()));
        }
    }

    private void fold(ObjectInfo object, JournalRef ref, Contents read)
            throws ObjectStoreException {
        PackIndex index = read.index();
        PackFacts facts = index.facts();

        Break wrong = walk.breakBefore(index).orElse(null);
        if (wrong != null) {
            breakAt(
                    object,
                    wrong instanceof Break.OlderTerm ? Kind.RANK_REGRESSION : Kind.OVERLAP,
                    wrong.text());
            return;
        }
        noteTickEnd(facts.firstIndex());
        try {
            replayMetadata(ref, index, read.metadata());
            walk.take(index, object.lastModified().toEpochMilli());
        } catch (CorruptObjectException e) {
            breakAt(object, Kind.CRC_MISMATCH, String.valueOf(e.getMessage()));
            return;
        }
        if (afterTick != null) {
            afterTick.take(ref.key(), index);
        }
        noteTick(object.lastModified());
        // Under a backlog a journal is written long after its last frame, which only producers
        // date.
        OptionalLong frameTimeMs =
                index.sections().stream()
                        .flatMap(section -> section.producers().stream())
                        .mapToLong(ProducerState::lastTimestampMs)
                        .max();
        lastFrameTimeMs = Math.max(lastFrameTimeMs, frameTimeMs.orElse(0));
        completeUntil = earlier(frameTimeMs.orElse(facts.createdAtMs()), object.lastModified());
        refs.add(ref);
        journals.add(
                new Journal(
                        ref,
                        slim == null ? index : slim.of(detail.kept(index)),
                        read.fetched(),
                        read.thinned()));
    }

    private void breakAt(ObjectInfo object, Kind kind, String why) {
        broken = true;
        findings.add(
                Finding.of(
                        kind,
                        Severity.CORRUPT,
                        object.key(),
                        "journal does not continue the one before it: key="
                                + object.key()
                                + ", "
                                + why));
    }

    private void replayMetadata(
            JournalRef ref, PackIndex index, Map<PackSection, ByteBuffer> batches)
            throws ObjectStoreException {
        if (metadata == null) {
            return;
        }
        for (PackSection section : index.sections()) {
            if (section.hasRecords()) {
                ByteBuffer read = batches.get(section);
                ByteBuffer records =
                        read != null ? read : PackReader.readSection(store, ref.key(), section);
                var _ = leapt ? metadata.replayWhatFits(records) : metadata.replay(records);
            }
        }
    }
}
