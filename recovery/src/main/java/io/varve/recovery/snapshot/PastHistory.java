// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.history.JournalCursor;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.metadata.PartitionMove;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardTable;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Failure;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.snapshot.BucketSurvey.ShardSurvey;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Reads the shards of a generation up to one tick, and nothing after it: as if the cluster had
/// been lost when the tick's record reached the bucket. Owner: the planner's thread.
final class PastHistory {
    private static final int OLDER_CHECKPOINTS_MAX = 4;

    private final ObjectStore store;
    private final Lineage lineage;
    private final Moment.Exact place;
    private final Detail detail;
    private PointedObjects pointed = PointedObjects.NONE;
    private @Nullable StoredTick since;

    private record Read(ShardSurvey survey, ShardHistory history, List<Finding> findings) {
        boolean leadsTo(long endIndex) {
            return history.endIndex() == endIndex && findings.stream().noneMatch(Finding::isLoss);
        }
    }

    /// @param lineage with the tick's generation as its source
    PastHistory(ObjectStore store, Lineage lineage, Moment.Exact place, Detail detail) {
        this.store = store;
        this.lineage = lineage;
        this.place = place;
        this.detail = detail;
    }

    /// Data shards keep what was deleted or compacted after an earlier tick of the generation.
    PastHistory keepingSince(@Nullable StoredTick earlier) {
        since = earlier;
        return this;
    }

    /// @param listing begun when the metadata is known
    /// @param findings told what is wrong with the shards
    /// @throws RecoveryException the tick's own record is gone
    ClusterHistory read(EarlyListing listing, List<Finding> findings)
            throws ObjectStoreException, RecoveryException {
        ShardId ofMetadata = TickLog.metadataShard(store, place.generation());
        pointed = PointedObjects.of(store, place);
        Read metadata = read(metadataSurvey(ofMetadata), place.metadataEnd());
        if (metadata.history().endIndex() != place.metadataEnd()
                || metadata.history().ticks().isEmpty()) {
            throw new RecoveryException(
                    new Failure(
                            "the metadata of that cut is missing or damaged",
                            "prefix="
                                    + BucketKeys.shardPrefix(ofMetadata)
                                    + ", index="
                                    + place.metadataEnd(),
                            "`varve recover list` shows what can be restored"));
        }
        MetadataFold fold = Objects.requireNonNull(metadata.history().metadata());
        listing.begin(fold.image());
        StoredTick tick = metadata.history().ticks().getLast();
        List<Read> all = new ArrayList<>(List.of(metadata));
        ParallelReads.map(
                        TickChoice.SHARDS_AT_ONCE,
                        List.copyOf(ShardTable.of(fold.image().configs()).rows().values()),
                        row -> readData(row, tick.tick()))
                .forEach(read -> read.ifPresent(all::add));
        Set<ShardId> arrivals = new TreeSet<>(pointed.checkpoints().keySet());
        arrivals.addAll(arrivals(fold.image(), all));
        for (ShardId arrival : arrivals) {
            if (all.stream().noneMatch(read -> read.survey().shard().shard() == arrival.shard())) {
                all.add(
                        read(
                                new ShardSurvey(
                                        arrival, checkpoints(arrival, 0), List.of(), List.of()),
                                0));
            }
        }
        all.forEach(read -> findings.addAll(read.findings()));
        // The time of storing decides which manifest version each partition begins with.
        return new ClusterHistory(
                new BucketSurvey(lineage, all.stream().map(Read::survey).toList(), List.of()),
                all.stream().map(Read::history).toList(),
                fold,
                since == null ? tick : new StoredTick(tick.tick(), since.time()),
                true);
    }

    /// Where a shard was at the earlier tick; its beginning if it came later.
    private long startsKeptFrom(ShardSurvey shard) {
        if (since == null || shard.shard().isMetadata()) {
            return Long.MAX_VALUE;
        }
        return since.tick()
                .endOf(shard.shard())
                .orElse(
                        shard.shard().isRebuilt()
                                ? shard.checkpoints().stream()
                                        .mapToLong(PastHistory::indexOf)
                                        .min()
                                        .orElse(0)
                                : 0);
    }

    /// New shards of moves that took no part in the tick. Their old shard has let a partition go,
    /// so only their first checkpoint has it.
    private List<ShardId> arrivals(MetadataImage image, List<Read> shards) {
        Set<PartitionId> open = new HashSet<>();
        shards.forEach(read -> open.addAll(read.history().ledgers().keySet()));
        return PartitionMove.of(image.configs()).values().stream()
                .filter(move ->
                        move.begun()
                                && !open.contains(move.id())
                                && image.topics().getTopic(move.id().topicId()) != null)
                .map(move -> new ShardId(place.generation(), move.to(), move.incarnation()))
                .toList();
    }

    /// The window holds thousands of its journals, so only those behind two checkpoints are listed.
    private ShardSurvey metadataSurvey(ShardId shard) throws ObjectStoreException {
        List<ObjectInfo> checkpoints = checkpoints(shard, place.metadataEnd());
        long from = checkpoints.size() < 2 ? 0 : indexOf(checkpoints.get(checkpoints.size() - 2));
        return new ShardSurvey(
                shard,
                checkpoints,
                JournalCursor.list(store, shard, from, place.metadataEnd()),
                List.of());
    }

    /// A shard that the tick does not name carried no partition. It may know of deleted ones.
    private Optional<Read> readData(ShardRow row, Tick tick) throws ObjectStoreException {
        ShardId shard =
                tick.shardOf(row.number())
                        .orElse(new ShardId(place.generation(), row.number(), row.incarnation()));
        long end = tick.endOf(shard).orElse(0);
        boolean restored =
                lineage.sourceCut().map(Cut::shards).orElse(List.of()).stream()
                        .anyMatch(cut -> cut.to().equals(shard));
        if (tick.endOf(shard).isEmpty() && !restored) {
            return Optional.empty();
        }
        return Optional.of(
                read(
                        new ShardSurvey(
                                shard,
                                checkpoints(shard, end),
                                JournalCursor.list(store, shard, 0, end),
                                List.of()),
                        end));
    }

    private List<ObjectInfo> checkpoints(ShardId shard, long endIndex) throws ObjectStoreException {
        return WholeObjects.list(store, BucketKeys.checkpointPrefix(shard)).stream()
                .filter(object -> indexOf(object) <= pointed.checkpointMax(shard, endIndex))
                .toList();
    }

    static long indexOf(ObjectInfo checkpoint) {
        return BucketKeys.parse(checkpoint.key()) instanceof ObjectName.Checkpoint name
                ? name.index()
                : Long.MAX_VALUE;
    }

    /// A replaced leader may have put a checkpoint late, at an index inside a real journal. The
    /// real journals then lead to the tick only from an older checkpoint.
    private Read readToTick(ShardSurvey shard, long endIndex) throws ObjectStoreException {
        Read first =
                readFrom(
                        shard,
                        endIndex,
                        Math.min(
                                startsKeptFrom(shard),
                                pointed.checkpointMax(shard.shard(), endIndex)));
        Read read = first;
        for (int tries = 0; tries < OLDER_CHECKPOINTS_MAX && !read.leadsTo(endIndex); tries++) {
            long checkpoint = read.history().checkpointIndex().orElse(0);
            if (checkpoint == 0) {
                break;
            }
            read = readFrom(shard, endIndex, checkpoint - 1);
        }
        return read.leadsTo(endIndex) ? read : first;
    }

    private Read readFrom(ShardSurvey shard, long endIndex, long checkpointMax)
            throws ObjectStoreException {
        List<Finding> findings = new ArrayList<>();
        ShardHistory history =
                new ShardReader(store, lineage.identity().clusterId(), shard, findings, detail)
                        .keepingStartsFrom(startsKeptFrom(shard))
                        .readAtEarlier(endIndex, checkpointMax);
        return new Read(shard, history, findings);
    }

    private Read read(ShardSurvey shard, long endIndex) throws ObjectStoreException {
        Read read = readToTick(shard, endIndex);
        ShardHistory history = read.history();
        List<Finding> findings = read.findings();
        pointed.tell(history);
        if (history.endIndex() != endIndex) {
            findings.add(
                    Finding.of(
                            Kind.JOURNAL_HOLE,
                            Severity.LOST,
                            BucketKeys.journal(shard.shard(), history.endIndex()),
                            "journals do not end at the cut, so this shard does not fit the others: shard="
                                    + shard.shard()
                                    + ", endIndex="
                                    + history.endIndex()
                                    + ", tickIndex="
                                    + endIndex));
        }
        return read;
    }
}
