// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.restore;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.generation.GenerationClaim;
import io.varve.manifest.generation.NestedClusters;
import io.varve.manifest.generation.NestedClusters.Neighbour;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.PutOnce;
import io.varve.objectstore.BackgroundRead;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Failure;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.snapshot.BucketSurvey;
import io.varve.recovery.snapshot.Moment;
import io.varve.recovery.snapshot.PresentEnds.JournalEnd;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Restores a cluster into the next generation: check, claim, close the journals, write the first
/// checkpoints, put the cut.
///
/// Every step is a put-if-absent that recognises itself or goes on from what another run has put,
/// so that a run that was interrupted anywhere is simply run again; until the cut is there nothing
/// can be opened. A first checkpoint that an earlier run left and that differs (old brokers wrote
/// manifests meanwhile) stays where it is: the shard gets a fresh incarnation, which only the cut
/// makes real. Nothing that was in the bucket before is changed or deleted.
///
/// Owner: the caller's thread.
public final class RecoveryRun {
    /// Abandoned attempts of one restore; more means that something else is wrong.
    static final int INCARNATIONS_MAX = 100;

    /// Reasons in the claim of a restore of the newest state.
    private static final String PLAIN = "restore of the cluster";

    static final String IGNORING_TICKS = PLAIN + Moment.End.IGNORING_TICKS;

    private final ObjectStore store;
    private final RecoveryOptions options;
    private final InstantSource clock;
    private final Progress progress;
    private @Nullable RecoveryPlan newest;
    private boolean begunAgain;

    /// Told of every step that is done, for people.
    @FunctionalInterface
    public interface Progress {
        void done(String step);
    }

    /// @param clock for times that are written for people
    public RecoveryRun(
            ObjectStore store, RecoveryOptions options, InstantSource clock, Progress progress) {
        this.store = store;
        this.options = options;
        this.clock = clock;
        this.progress = progress;
    }

    /// @throws RecoveryException refused: the old cluster lives, something is lost and that was not
    ///   accepted, or the generation was withdrawn
    /// @throws ObjectStoreException the store failed: run again
    public RecoveryReport run() throws ObjectStoreException, RecoveryException {
        try {
            refuseNested(NestedClusters.find(store));
            BucketSurvey survey = BucketSurvey.read(store);
            return checkedRun(survey, RecoveryPlanner.plan(store, survey, options));
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    /// The plan that [#run] carried out, or refused; empty if it made none.
    public Optional<RecoveryPlan> plan() {
        return Optional.ofNullable(newest);
    }

    /// As [#run()], for a caller that has just surveyed the bucket.
    public RecoveryReport run(BucketSurvey survey) throws ObjectStoreException, RecoveryException {
        try (var neighbour = BackgroundRead.start(() -> NestedClusters.find(store))) {
            RecoveryPlan plan = RecoveryPlanner.plan(store, survey, options);
            refuseNested(neighbour.await());
            return checkedRun(survey, plan);
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    private RecoveryReport checkedRun(BucketSurvey survey, RecoveryPlan plan)
            throws ObjectStoreException, RecoveryException {
        if (plan.prepared()) {
            return alreadyThere(plan);
        }
        newest = plan;
        refuseLoss(plan);
        refuseWhileAlive(plan.ended());
        progress.done("checked: generation=" + plan.source() + ", topics=" + plan.topics().size());
        if (store.head(BucketKeys.varveJson()).isEmpty()) {
            var _ = ClusterFiles.createIdentity(store, survey.lineage().identity());
        }
        withdrawOther(survey.lineage().unfinished(), plan);
        claim(plan);
        progress.done("claimed: generation=" + plan.target());
        Set<String> ends = close(plan);
        progress.done("journals closed: shards=" + plan.shards().size());
        BucketSurvey now = survey.again(store);
        // A time means the same tick in both plans, also if a later one has arrived.
        Moment same =
                plan.rewind()
                        .<Moment>map(Rewind::place)
                        .orElse(
                                options.moment() instanceof Moment.Past
                                        ? Moment.NEWEST_TICK
                                        : options.moment());
        RecoveryPlan closed =
                now.addsOnly(survey, plan.target(), ends) && hasItsJournals(plan)
                        ? plan
                        : withNewShardsClosed(
                                RecoveryPlanner.plan(store, now, options.withMoment(same)),
                                plan.target(),
                                same);
        if (closed.prepared()) {
            return alreadyThere(closed);
        }
        if (closed.target() != plan.target()) {
            throw new RecoveryException(
                    "another restore was faster, run this one again: claimed="
                            + plan.target()
                            + ", next="
                            + closed.target());
        }
        newest = closed;
        refuseLoss(closed);
        if (!FirstManifests.put(store, closed)) {
            return inNextGeneration(closed, same);
        }
        Map<PartitionId, ManifestRef> manifests =
                new LostSegments(store, closed, new SplittableRandom(clock.millis())).writeOff();
        List<Cut.ShardCut> shards = writeCheckpoints(closed, manifests);
        progress.done("first checkpoints written: shards=" + shards.size());
        return decide(closed, shards);
    }

    /// A living cluster may have begun to use another shard since the first plan. Left open, it
    /// would go on acknowledging records as archived. No further one can follow: the metadata is
    /// closed.
    private RecoveryPlan withNewShardsClosed(RecoveryPlan plan, int claimed, Moment moment)
            throws ObjectStoreException, RecoveryException {
        return plan.prepared()
                        || plan.target() != claimed
                        || plan.rewind().isPresent()
                        || close(plan).isEmpty()
                ? plan
                : RecoveryPlanner.plan(store, BucketSurvey.read(store), options.withMoment(moment));
    }

    private boolean hasItsJournals(RecoveryPlan plan) throws ObjectStoreException {
        return plan.rewind().isEmpty()
                || !ParallelReads.map(
                                plan.shards(),
                                shard -> shard.journals().areLeft(store, shard.from()))
                        .contains(false);
    }

    /// Once only: two runs at once must not take turns for ever.
    private RecoveryReport inNextGeneration(RecoveryPlan plan, Moment same)
            throws ObjectStoreException, RecoveryException {
        if (begunAgain) {
            throw new RecoveryException(
                    "another restore is running, run this one again: generation=" + plan.target());
        }
        if (withdraw(plan.target(), plan.source(), "an earlier attempt left other manifests")) {
            progress.done("earlier attempt withdrawn: generation=" + plan.target());
        }
        begunAgain = true;
        BucketSurvey survey = BucketSurvey.read(store);
        return checkedRun(survey, RecoveryPlanner.plan(store, survey, options.withMoment(same)));
    }

    /// No broker would start on it.
    private static void refuseNested(Optional<Neighbour> neighbour) throws RecoveryException {
        if (neighbour.isPresent()) {
            throw new RecoveryException("cannot restore here: " + neighbour.get().text());
        }
    }

    private RecoveryReport alreadyThere(RecoveryPlan plan)
            throws ObjectStoreException, RecoveryException {
        Cut cut =
                ClusterFiles.cut(store, plan.ended())
                        .orElseThrow(() ->
                                new RecoveryException("cut is gone: generation=" + plan.ended()));
        progress.done("restore was already finished: generation=" + cut.generation());
        newest = RecoveryPlanner.planOf(store, cut);
        return RecoveryReport.of(
                newest, cut.generation(), cut.fromGeneration(), cut.loweredOffsets());
    }

    private void refuseLoss(RecoveryPlan plan) throws RecoveryException {
        List<Finding> lost = plan.lost();
        if (!lost.isEmpty() && !options.acceptLoss()) {
            throw new RecoveryException(
                    new Failure(
                            "not everything can be restored",
                            "findings="
                                    + lost.size()
                                    + ", first="
                                    + lost.getFirst().kind().label()
                                    + ": "
                                    + lost.getFirst().message(),
                            "`varve recover plan` lists them all, --accept-loss restores the rest"));
        }
    }

    private void refuseWhileAlive(int generation) throws ObjectStoreException, RecoveryException {
        if (options.force()) {
            return;
        }
        LivingBrokers.refuse(
                store, generation, options.aliveInterval(), "the old cluster is still running");
    }

    /// An interrupted restore to another moment never begins.
    private void withdrawOther(Optional<GenerationClaim> unfinished, RecoveryPlan plan)
            throws ObjectStoreException, RecoveryException {
        GenerationClaim other =
                unfinished.filter(claim -> claim.generation() != plan.target()).orElse(null);
        if (other == null) {
            return;
        }
        if (!withdraw(
                other.generation(),
                other.fromGeneration(),
                "a restore to another moment took its place")) {
            throw new RecoveryException(
                    "another restore was faster, run this one again: generation="
                            + other.generation());
        }
        progress.done(
                "unfinished restore to another moment withdrawn: generation=" + other.generation());
    }

    /// @return false when the generation has its cut already
    private boolean withdraw(int generation, int fromGeneration, String reason)
            throws ObjectStoreException {
        Cut withdrawal =
                new Cut(
                        generation,
                        fromGeneration,
                        options.runner(),
                        clock.millis(),
                        List.of(),
                        List.of(),
                        Cut.firstProducerIdOf(generation),
                        List.of(),
                        reason);
        return ClusterFiles.decide(store, withdrawal).value().withdrawn() != null;
    }

    private void claim(RecoveryPlan plan) throws ObjectStoreException, RecoveryException {
        GenerationClaim claim =
                new GenerationClaim(
                        plan.target(),
                        plan.source(),
                        options.runner(),
                        plan.rewind()
                                .map(back -> back.place().asReason())
                                .orElse(
                                        options.moment().equals(Moment.END_OF_JOURNALS)
                                                ? IGNORING_TICKS
                                                : PLAIN),
                        clock.millis());
        if (ClusterFiles.claim(store, claim) instanceof PutOnce.Theirs<GenerationClaim>(var theirs)
                && (theirs.fromGeneration() != plan.source()
                        || !Moment.Place.of(theirs).equals(Moment.Place.of(claim)))) {
            throw new RecoveryException(
                    "generation is claimed for something else: generation="
                            + plan.target()
                            + ", claimedBy="
                            + theirs.claimedBy()
                            + ", fromGeneration="
                            + theirs.fromGeneration()
                            + ", expected="
                            + plan.source()
                            + ", reason="
                            + theirs.reason());
        }
    }

    /// @return keys of the END objects that were put or found in place of them
    private Set<String> close(RecoveryPlan plan) throws ObjectStoreException, RecoveryException {
        Set<String> ends = new HashSet<>();
        List<JournalEnd> open =
                plan.rewind()
                        .map(back -> back.present().journals())
                        .orElseGet(() ->
                                plan.shards().stream()
                                        .filter(shard -> !shard.closed() && shard.closable())
                                        .map(shard ->
                                                new JournalEnd(shard.from(), shard.closeIndex()))
                                        .toList());
        for (JournalEnd journals : open) {
            long end =
                    JournalCloser.close(
                            store,
                            plan.clusterId(),
                            journals.shard(),
                            journals.index(),
                            options.runner(),
                            clock.millis());
            ends.add(BucketKeys.journal(journals.shard(), end));
        }
        return ends;
    }

    private List<Cut.ShardCut> writeCheckpoints(
            RecoveryPlan plan, Map<PartitionId, ManifestRef> manifests)
            throws ObjectStoreException, RecoveryException {
        List<Cut.ShardCut> cuts = new ArrayList<>();
        for (ShardPlan shard : plan.shards()) {
            ShardId to = writeCheckpoint(shard, manifests);
            cuts.add(new Cut.ShardCut(shard.from(), shard.endIndex(), to));
        }
        return cuts;
    }

    private ShardId writeCheckpoint(ShardPlan plan, Map<PartitionId, ManifestRef> manifests)
            throws ObjectStoreException, RecoveryException {
        ShardCheckpoint first = plan.first();
        for (int incarnation = 0; incarnation < INCARNATIONS_MAX; incarnation++) {
            ShardId shard =
                    new ShardId(first.shard().generation(), first.shard().shard(), incarnation);
            try {
                EndMarkers.Written markers =
                        EndMarkers.put(
                                store,
                                first.clusterId(),
                                shard,
                                plan.openings(),
                                first.lastFrameTimeMs());
                Optional<List<JournalRef>> journals =
                        Placeholders.put(
                                store,
                                first.clusterId(),
                                shard,
                                plan.openings(),
                                first.journals(),
                                first.lastFrameTimeMs());
                if (journals.isPresent()) {
                    journals = copy(plan, shard, journals.get());
                }
                if (!markers.theirs()
                        && journals.isPresent()
                        && CheckpointStore.put(
                                        store,
                                        of(first, shard, journals.get(), markers.ref(), manifests))
                                instanceof PutOnce.Ours<?>) {
                    return shard;
                }
            } catch (CorruptObjectException e) {
                progress.done(
                        "first checkpoint of an earlier attempt is damaged and ignored: shard="
                                + shard);
            }
        }
        throw new RecoveryException(
                "too many abandoned attempts: shard="
                        + first.shard()
                        + ", limit="
                        + INCARNATIONS_MAX);
    }

    private Optional<List<JournalRef>> copy(ShardPlan plan, ShardId shard, List<JournalRef> named)
            throws ObjectStoreException, RecoveryException {
        try {
            return JournalCopies.put(
                    plan.journals().copied(),
                    store,
                    plan.first().clusterId(),
                    shard,
                    named,
                    plan.first().lastFrameTimeMs());
        } catch (CorruptObjectException e) {
            throw new RecoveryException(
                    new Failure(
                            "a journal that must be copied is damaged: " + e.getMessage(),
                            "restore it from an old version or a backup, or run with --ignore-ticks"));
        }
    }

    private static ShardCheckpoint of(
            ShardCheckpoint first,
            ShardId shard,
            List<JournalRef> named,
            Optional<JournalRef> markers,
            Map<PartitionId, ManifestRef> manifests) {
        List<JournalRef> journals = new ArrayList<>(named);
        markers.ifPresent(journals::add);
        return new ShardCheckpoint(
                first.clusterId(),
                shard,
                first.endIndex(),
                first.lastTerm(),
                first.lastFrameTimeMs(),
                first.partitions().stream()
                        .map(state ->
                                state.withManifest(
                                        manifests.getOrDefault(state.id(), state.manifest())))
                        .toList(),
                first.closed(),
                journals,
                first.doomed(),
                first.metadata());
    }

    private RecoveryReport decide(RecoveryPlan plan, List<Cut.ShardCut> shards)
            throws ObjectStoreException, RecoveryException {
        Cut cut =
                new Cut(
                        plan.target(),
                        plan.source(),
                        options.runner(),
                        clock.millis(),
                        shards,
                        plan.shards().stream()
                                .flatMap(shard -> shard.openings().stream())
                                .map(RecoveryRun::cutOf)
                                .toList(),
                        plan.firstProducerId(),
                        plan.lowered(),
                        null);
        Cut decided = ClusterFiles.decide(store, cut).value();
        Optional<String> withdrawn = Optional.ofNullable(decided.withdrawn());
        if (withdrawn.isPresent()) {
            throw new RecoveryException(
                    new Failure(
                            "generation was withdrawn",
                            "generation="
                                    + plan.target()
                                    + ", by="
                                    + decided.createdBy()
                                    + ", reason="
                                    + withdrawn.get(),
                            "run again to claim the next one"));
        }
        progress.done("start written: generation=" + plan.target());
        return RecoveryReport.of(
                plan, decided.generation(), decided.fromGeneration(), decided.loweredOffsets());
    }

    private static Cut.PartitionCut cutOf(RestoredOpening opening) {
        PartitionState state = opening.restored();
        return new Cut.PartitionCut(
                state.id(),
                state.topicName(),
                state.manifest().generation(),
                state.manifest().version(),
                state.logStart(),
                opening.markersEnd(),
                state.baseEpoch(),
                opening.offsetGap());
    }
}
