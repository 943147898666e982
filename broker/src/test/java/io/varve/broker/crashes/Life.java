// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.key.BucketKeys;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// One generation of a cluster, as its bucket and its clients saw it. Immutable once the clients
/// have stopped.
///
/// @param first the first position at which the generation exists
/// @param keyFile opens the bucket at each position; empty when it is not encrypted
record Life(BucketHistory bucket, int first, ClientHistory told, Optional<Path> keyFile) {
    private static final Pattern FIRST_CHECKPOINT =
            Pattern.compile("shards/\\d+/\\d+-[1-9]\\d*/checkpoint/0+$");

    /// Everything is lost but the first `position` changes of the bucket.
    Crash crashAt(int position) {
        return new Crash(this, "prefix " + position, bucket.prefix(position), position, position);
    }

    /// Everything is lost but a copy, which took each folder at some position in the given range.
    /// Three in four take `topics/` last, as the docs advise; the others may lack direct segments.
    Crash copyBetween(int oldest, int newest, RandomGenerator random) {
        Map<String, Integer> positions = new TreeMap<>();
        for (BucketHistory.Change change : bucket.prefix(newest).changes()) {
            positions.computeIfAbsent(change.folder(), _ -> random.nextInt(oldest, newest + 1));
        }
        if (random.nextInt(4) > 0) {
            positions.put(BucketKeys.TOPICS_PREFIX, Collections.max(positions.values()));
        }
        BucketHistory copy = bucket.copy(folder -> positions.getOrDefault(folder, 0));
        return new Crash(this, "copy " + positions, copy, oldest, newest);
    }

    /// The positions at which a move has just written the first checkpoint of a new shard.
    List<Integer> justMoved() {
        return bucket.positionsAfter(
                first,
                change ->
                        change.content() != null && FIRST_CHECKPOINT.matcher(change.key()).find());
    }

    /// The positions at which the bucket is being switched to encryption.
    List<Integer> switching() {
        List<Integer> begun =
                bucket.positionsAfter(first, change -> change.key().equals(BucketEncryption.KEYS));
        List<Integer> ended =
                bucket.positionsAfter(
                        first,
                        change ->
                                change.key().equals("encrypted/switch.json")
                                        && change.content() == null);
        return ended.isEmpty()
                ? List.of()
                : IntStream.rangeClosed(begun.getFirst(), ended.getFirst()).boxed().toList();
    }

    /// A view of the bucket without its encryption.
    ObjectStore open(ObjectStore stored) throws ObjectStoreException {
        return BucketEncryption.open(stored, keyFile, new SecureRandom(), InstantSource.system());
    }
}
