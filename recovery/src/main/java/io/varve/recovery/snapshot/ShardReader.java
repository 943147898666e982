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
import java.util.HashSet;
import java.util.List;
import java.util.Map;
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
    /// Whole indexes in memory.
    private static final int JOURNALS_AT_ONCE = 128;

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
        List<JournalTail> found = tailsOf(named, ref -> kept(opener.open(ref, slim)));
        List<String> missing = new ArrayList<>();
        for (int i = 0; i < named.size(); i++) {
            JournalRef ref = named.get(i);
            if (found.get(i)
                    instanceof
                    JournalTail.Read(PackIndex index, var fetched, var _, boolean isThinned)) {
                if (isWhatItsRefSays(ref, index)) {
                    refs.add(ref);
                    journals.add(new Journal(ref, index, fetched, isThinned));
                } else {
                    findings.add(wrongIdentity(ref.key(), index.facts(), Severity.WARNING));
                }
            } else if (found.get(i) instanceof JournalTail.Missing) {
                missing.add(ref.key());
            } else {
                findings.add(JournalTail.unreadable(found.get(i), ref.key(), Severity.WARNING));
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

    private JournalTail kept(JournalTail tail) {
        return tail instanceof JournalTail.Read read
                ? new JournalTail.Read(
                        detail.kept(read.index()), read.fetched(), read.batches(), read.thinned())
                : tail;
    }

    private int atOnce(int otherwise) {
        return detail == Detail.OUTLINE && metadata == null ? OUTLINE_JOURNALS_AT_ONCE : otherwise;
    }

    /// The first alone: it shows how much of each tail to fetch, which spares the others a request.
    private <A> List<JournalTail> tailsOf(List<A> journals, ParallelReads.Read<A, JournalTail> read)
            throws ObjectStoreException {
        List<JournalTail> found = new ArrayList<>();
        if (!journals.isEmpty()) {
            found.add(read.of(journals.getFirst()));
            found.addAll(
                    ParallelReads.map(
                            atOnce(ParallelReads.ALL_CONNECTIONS),
                            journals.subList(1, journals.size()),
                            read));
        }
        return found;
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

    private static Finding wrongIdentity(String key, PackFacts facts, Severity severity) {
        return Finding.of(
                Kind.WRONG_IDENTITY,
                severity,
                key,
                "another object lies under this journal's key: key="
                        + key
                        + ", "
                        + facts.identity());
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
        int atOnce = atOnce(JOURNALS_AT_ONCE);
        for (int from = 0; from < following.size(); from += atOnce) {
            List<ObjectInfo> some =
                    following.subList(from, Math.min(following.size(), from + atOnce));
            List<JournalTail> found =
                    tailsOf(
                            some,
                            object ->
                                    opener.open(
                                            object.key(), object.bytes(), null, metadata != null));
            for (int i = 0; i < some.size(); i++) {
                next(some.get(i), found.get(i), strays);
            }
        }
    }

    private static long firstIndexOf(ObjectInfo object) {
        return BucketKeys.parse(object.key()) instanceof ObjectName.Journal name
                ? name.firstIndex()
                : -1;
    }

    private void next(ObjectInfo object, JournalTail tail, StrayJournals strays)
            throws ObjectStoreException {
        if (!(tail instanceof JournalTail.Read read)) {
            findings.add(JournalTail.unreadable(tail, object.key(), Severity.CORRUPT));
            passOver(object);
            return;
        }
        PackIndex index = read.index();
        PackFacts facts = index.facts();
        if (!isWhatItsKeySays(object, facts)) {
            findings.add(wrongIdentity(object.key(), facts, Severity.CORRUPT));
            passOver(object);
            return;
        }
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
                findings.add(hole(facts.firstIndex()));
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
            fold(object, read);
        }
    }

    /// A journal that cannot be used. Its end is not known.
    private void passOver(ObjectInfo object) {
        passedOver = passedOver < 0 ? firstIndexOf(object) : passedOver;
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

    private boolean isWhatItsKeySays(ObjectInfo object, PackFacts facts) {
        boolean kind =
                facts.kind() == PackKind.END
                        ? facts.endIndex() == facts.firstIndex()
                        : facts.kind() == PackKind.JOURNAL && facts.endIndex() > facts.firstIndex();
        return kind
                && facts.clusterId().equals(clusterId)
                && facts.shard().equals(survey.shard())
                && facts.firstIndex() == firstIndexOf(object);
    }

    private Finding hole(long nextIndex) {
        String key = BucketKeys.journal(survey.shard(), walk.endIndex());
        return Finding.of(
                Kind.JOURNAL_HOLE,
                Severity.LOST,
                key,
                (metadata == null
                                ? "journals are missing, and what only they held is lost: shard="
                                : "journals of the metadata are missing, and changes of topics, settings and users in them are lost: shard=")
                        + survey.shard()
                        + ", fromIndex="
                        + walk.endIndex()
                        + ", toIndex="
                        + nextIndex
                        + (checkpointIndex.isEmpty() ? ", no checkpoint exists" : ""));
    }

    private void seen(PackIndex index) {
        termMax = Math.max(termMax, index.facts().lastTerm());
        for (PackSection section : index.sections()) {
            section.epochs().forEach(start -> epochMax = Math.max(epochMax, start.epoch()));
        }
    }

    private void fold(ObjectInfo object, JournalTail.Read read) throws ObjectStoreException {
        PackIndex index = read.index();
        PackFacts facts = index.facts();
        JournalRef ref =
                new JournalRef(
                        object.key(), facts.firstIndex(), facts.endIndex(), index.objectBytes());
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
            replayMetadata(ref, index, read.batches());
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
