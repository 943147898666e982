// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.ShardId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.metadata.ShardTable;
import io.varve.manifest.metadata.Tick;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Finding;
import io.varve.recovery.Finding.Kind;
import io.varve.recovery.Finding.Severity;
import io.varve.recovery.snapshot.BucketSurvey.ShardSurvey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Reads the shards of a generation at the newest tick that is whole in the bucket. In a bucket
/// that brokers wrote, that is the newest tick. In a copy whose folders were taken at different
/// times it may be an older one, or none.
///
/// Owner: the planner's thread.
final class TickChoice {
    /// Each reads many journals at once.
    static final int SHARDS_AT_ONCE = 2;

    /// Twenty minutes, as a rule.
    private static final int FIRST_CHECKPOINTS_BACK = 4;

    private final ObjectStore store;
    private final BucketSurvey survey;
    private final Detail detail;

    /// @param lives the incarnations that were read, oldest first; each includes those before it
    private record Read(List<ShardHistory> lives, List<Finding> findings) {
        ShardHistory shard() {
            return lives.getLast();
        }
    }

    private interface Reading {
        ShardHistory by(ShardReader reader) throws ObjectStoreException;
    }

    TickChoice(ObjectStore store, BucketSurvey survey, Detail detail) {
        this.store = store;
        this.survey = survey;
        this.detail = detail;
    }

    /// @param ignoreTicks read every shard to the end of its journals
    /// @param listing begun when the metadata is known
    /// @param findings told what is wrong with the shards
    ClusterHistory read(boolean ignoreTicks, EarlyListing listing, List<Finding> findings)
            throws ObjectStoreException {
        ShardSurvey ofMetadata =
                survey.shards().stream()
                        .filter(each -> each.shard().isMetadata())
                        .findFirst()
                        .orElse(null);
        if (ofMetadata == null) {
            return history(List.of(), readData(null), null, findings);
        }
        Read metadata = read(ofMetadata, ShardReader::read);
        MetadataImage image = Objects.requireNonNull(metadata.shard().metadata()).image();
        listing.begin(image);
        if (ignoreTicks || metadata.shard().ticks().isEmpty()) {
            return history(List.of(metadata), readData(null), null, findings);
        }
        ShardTable rows = ShardTable.of(image.configs());
        StoredTick newest = metadata.shard().ticks().getLast();
        List<Read> data = readData(newest.tick());
        List<ShardId> lacking = lacking(newest.tick(), rows, data);
        if (lacking.isEmpty()) {
            return history(List.of(metadata), data, newest, findings);
        }
        StoredTick older = newestWhole(ofMetadata, newest, rows, data).orElse(null);
        if (older != null) {
            List<Read> atOlder = readData(older.tick());
            if (lacking(older.tick(), rows, atOlder).isEmpty()) {
                findings.add(
                        notWhole(
                                newest, lacking, "an older one is restored: time=" + older.time()));
                return history(List.of(metadata), atOlder, older, findings);
            }
        }
        findings.add(
                notWhole(
                        newest,
                        lacking,
                        "no older one is whole either, so each shard ends where its journals end"));
        return history(List.of(metadata), readData(null), null, findings);
    }

    private ClusterHistory history(
            List<Read> metadata,
            List<Read> data,
            @Nullable StoredTick tick,
            List<Finding> findings) {
        List<Read> all = Stream.concat(metadata.stream(), data.stream()).toList();
        all.forEach(read -> findings.addAll(read.findings()));
        return new ClusterHistory(
                survey,
                all.stream().map(Read::shard).toList(),
                metadata.stream()
                        .map(read -> read.shard().metadata())
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElseGet(MetadataFold::empty),
                tick,
                false);
    }

    private Read read(ShardSurvey shard, Reading reading) throws ObjectStoreException {
        List<Finding> own = new ArrayList<>();
        return new Read(List.of(reading.by(reader(shard, own))), own);
    }

    private ShardReader reader(ShardSurvey shard, List<Finding> findings) {
        return new ShardReader(
                store, survey.lineage().identity().clusterId(), shard, findings, detail);
    }

    /// A shard that was rebuilt after the tick is read from the incarnation that it had then.
    private Read readAt(ShardSurvey shard, Tick tick) throws ObjectStoreException {
        int atTick = tick.shardOf(shard.shard().shard()).map(ShardId::incarnation).orElse(0);
        List<Finding> own = new ArrayList<>();
        List<ShardHistory> lives = new ArrayList<>();
        for (ShardSurvey life : shard.lives().toList()) {
            boolean lived = life.shard().incarnation() >= atTick && !life.journals().isEmpty();
            if (lived
                    || life.shard().equals(shard.shard())
                    || tick.endOf(life.shard()).isPresent()) {
                lives.add(
                        lives.isEmpty()
                                ? reader(life, own)
                                        .readAt(tick.endOf(life.shard()).orElse(oldestIndex(life)))
                                : reader(life, own).readAfter(lives.getLast(), oldestIndex(life)));
            }
        }
        return new Read(lives, own);
    }

    private List<Read> readData(@Nullable Tick tick) throws ObjectStoreException {
        return ParallelReads.map(
                SHARDS_AT_ONCE,
                survey.shards().stream().filter(shard -> !shard.shard().isMetadata()).toList(),
                shard -> tick == null ? read(shard, ShardReader::read) : readAt(shard, tick));
    }

    /// The first index from which the objects that are left tell the shard's state.
    private static long oldestIndex(ShardSurvey shard) {
        boolean fromStart =
                shard.journals().stream()
                        .anyMatch(object ->
                                object.key().equals(BucketKeys.journal(shard.shard(), 0)));
        return !fromStart
                        && !shard.checkpoints().isEmpty()
                        && BucketKeys.parse(shard.checkpoints().getFirst().key())
                                instanceof ObjectName.Checkpoint oldest
                ? oldest.index()
                : 0;
    }

    /// The newest other tick that may be whole, also before the metadata's newest checkpoint. The
    /// search goes back four times as far each time, because the window holds thousands of
    /// journals.
    private Optional<StoredTick> newestWhole(
            ShardSurvey metadata, StoredTick newest, ShardTable rows, List<Read> data)
            throws ObjectStoreException {
        List<ObjectInfo> checkpoints = metadata.checkpoints().reversed();
        for (int back = FIRST_CHECKPOINTS_BACK; ; back *= 4) {
            boolean all = back >= checkpoints.size();
            long from = all ? oldestIndex(metadata) : PastHistory.indexOf(checkpoints.get(back));
            Optional<StoredTick> found =
                    read(metadata, reader -> reader.readFrom(from))
                            .shard()
                            .ticks()
                            .reversed()
                            .stream()
                            .filter(older ->
                                    !older.tick().equals(newest.tick())
                                            && mayBeWhole(older.tick(), rows, data))
                            .findFirst();
            if (all || found.isPresent()) {
                return found;
            }
        }
    }

    /// Shards whose state at the tick the bucket does not tell.
    ///
    /// @param data as read at this tick
    private List<ShardId> lacking(Tick tick, ShardTable rows, List<Read> data) {
        return needed(tick, rows)
                .filter(shard ->
                        !holds(shard, tick, data)
                                || of(shard, data)
                                        .filter(history -> history.afterTick() == null)
                                        .isPresent())
                .toList();
    }

    private boolean mayBeWhole(Tick tick, ShardTable rows, List<Read> data) {
        return needed(tick, rows).allMatch(shard -> holds(shard, tick, data) || isReplaced(shard));
    }

    /// Such an incarnation is not read for a later tick.
    private boolean isReplaced(ShardId shard) {
        return survey.shards().stream()
                .flatMap(each -> each.replaced().stream())
                .anyMatch(life -> life.shard().equals(shard));
    }

    /// A shard that carried nothing may have been deleted since.
    private static Stream<ShardId> needed(Tick tick, ShardTable rows) {
        return tick.ends().keySet().stream().filter(shard -> rows.row(shard.shard()).isPresent());
    }

    /// Whether the shard's objects begin before the tick and end after it.
    private boolean holds(ShardId shard, Tick tick, List<Read> data) {
        long end = tick.endOf(shard).orElse(0);
        return end <= of(shard, data).map(ShardHistory::endIndex).orElse(0L)
                && survey.shards().stream()
                        .flatMap(ShardSurvey::lives)
                        .noneMatch(each -> each.shard().equals(shard) && oldestIndex(each) > end);
    }

    private static Optional<ShardHistory> of(ShardId shard, List<Read> data) {
        return data.stream()
                .flatMap(read -> read.lives().stream())
                .filter(each -> each.shard().equals(shard))
                .findFirst();
    }

    private static Finding notWhole(StoredTick newest, List<ShardId> lacking, String instead) {
        return Finding.of(
                Kind.INCOMPLETE_TICK,
                Severity.WARNING,
                BucketKeys.journalPrefix(lacking.getFirst()),
                "journals of the newest cut are missing: time="
                        + newest.time()
                        + ", shards="
                        + lacking
                        + "; "
                        + instead);
    }
}
