// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.bucket;

import io.varve.admin.bucket.BucketUsage.Use;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.ShardId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.DoomedObject;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.retired.RetiredKeys;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.StorePrices;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/// The size of a bucket's objects and what storing them costs, from one listing. Immutable.
///
/// @param monthlyUsd of storage alone
/// @param prices whose list prices these are
/// @param doomed what waits for its deletion, as the newest checkpoints name it; it counts in its
///   kind too. Null when a checkpoint could not be read
/// @param window what only the restore window keeps, or a restore point or hold after it; it counts
///   in its kind too
/// @param topics the largest first
/// @param otherTopics those that are not listed
/// @param notes what could not be counted
public record BucketCost(
        long objects,
        long bytes,
        double monthlyUsd,
        String prices,
        List<KindRow> kinds,
        @Nullable Use doomed,
        WindowUse window,
        List<TopicRow> topics,
        Others otherTopics,
        List<String> notes) {
    /// Most topics in memory and in the answer.
    public static final int TOPICS_MAX = 10_000;

    public record WindowUse(long objects, long bytes, double monthlyUsd) {}

    public record KindRow(String kind, long objects, long bytes, double monthlyUsd) {
        /// For people.
        public String words() {
            return BucketUsage.Kind.valueOf(kind).words();
        }
    }

    /// Everything below the topic's name, also of a deleted topic. Journals hold all topics of a
    /// shard, and count for none.
    ///
    /// @param windowBytes of its bytes, those that only the restore window keeps
    public record TopicRow(
            String topic, long objects, long bytes, long windowBytes, double monthlyUsd) {}

    public record Others(long topics, long objects, long bytes) {}

    /// Lists the whole bucket: a request for each 1,000 objects.
    ///
    /// @param seen is told the number of objects so far
    public static BucketCost measure(
            ObjectStore store, StorePrices prices, int topicsMax, LongConsumer seen)
            throws ObjectStoreException {
        List<String> notes = new ArrayList<>();
        RetiredKeys retired =
                new RetiredKeys(store, BucketKeys.RETIRED_PREFIX, ParallelReads.ALL_CONNECTIONS);
        retired.refresh()
                .values()
                .forEach(e ->
                        notes.add(
                                "some objects of the restore window are not counted as such: "
                                        + e.getMessage()));
        BucketUsage usage = new BucketUsage(topicsMax, retired::contains);
        WholeObjects.walk(
                store,
                "",
                "",
                object -> {
                    usage.add(object);
                    seen.accept(usage.all().objects());
                    return true;
                });
        Use doomed = doomed(store, usage.newestCheckpoints(), notes);
        List<KindRow> kinds = new ArrayList<>();
        usage.kinds()
                .forEach((kind, use) ->
                        kinds.add(
                                new KindRow(
                                        kind.name(),
                                        use.objects(),
                                        use.bytes(),
                                        cost(prices, use.bytes()))));
        List<TopicRow> topics =
                usage.topics().stream()
                        .map(each ->
                                new TopicRow(
                                        each.topic(),
                                        each.objects(),
                                        each.bytes(),
                                        each.windowBytes(),
                                        cost(prices, each.bytes())))
                        .toList();
        Use window = usage.window();
        Use others = usage.otherTopics();
        return new BucketCost(
                usage.all().objects(),
                usage.all().bytes(),
                cost(prices, usage.all().bytes()),
                prices.table(),
                kinds,
                doomed,
                new WindowUse(window.objects(), window.bytes(), cost(prices, window.bytes())),
                topics,
                new Others(usage.otherTopicCount(), others.objects(), others.bytes()),
                notes);
    }

    /// A checkpoint that is gone has been replaced by a newer one meanwhile.
    private static @Nullable Use doomed(
            ObjectStore store, Map<ShardId, Long> checkpoints, List<String> notes)
            throws ObjectStoreException {
        Use doomed = Use.NONE;
        for (Map.Entry<ShardId, Long> newest : checkpoints.entrySet()) {
            try {
                for (DoomedObject object :
                        CheckpointStore.read(store, newest.getKey(), newest.getValue()).doomed()) {
                    doomed = doomed.plus(object.bytes());
                }
            } catch (CorruptObjectException
                    | VersionTooNewException
                    | ObjectStoreException.NotFound e) {
                notes.add("objects due for deletion are not counted: " + e.getMessage());
                return null;
            }
        }
        return doomed;
    }

    /// To a hundredth of a cent: less is no money.
    private static double cost(StorePrices prices, long bytes) {
        return Math.round(prices.monthlyUsd(bytes) * 10_000) / 10_000.0;
    }
}
