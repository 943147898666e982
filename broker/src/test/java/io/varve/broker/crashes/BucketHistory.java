// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static java.util.Objects.requireNonNull;

import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.memory.MemoryObjectStore;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The puts and deletes of a bucket, in order. Immutable.
record BucketHistory(List<Change> changes) {
    private static final Pattern FOLDER = Pattern.compile("shards/\\d+/\\d+-\\d+/|topics/");

    /// @param content null for a delete
    record Change(String key, @Nullable ByteBuffer content, Instant time) {
        /// The folder that a copy takes in one go: a shard's, `topics/`, or "" for all the rest.
        String folder() {
            Matcher matcher = FOLDER.matcher(key);
            return matcher.find() ? matcher.group() : "";
        }
    }

    BucketHistory {
        changes = List.copyOf(changes);
    }

    int size() {
        return changes.size();
    }

    BucketHistory prefix(int position) {
        return new BucketHistory(changes.subList(0, position));
    }

    /// A copy that took each folder at another position.
    BucketHistory copy(ToIntFunction<String> positionOfFolder) {
        return new BucketHistory(
                IntStream.range(0, size())
                        .filter(i -> i < positionOfFolder.applyAsInt(changes.get(i).folder()))
                        .mapToObj(changes::get)
                        .toList());
    }

    /// The positions directly behind the changes that match, from `first` on.
    List<Integer> positionsAfter(int first, Predicate<Change> matches) {
        return IntStream.range(first, size())
                .filter(i -> matches.test(changes.get(i)))
                .mapToObj(i -> i + 1)
                .toList();
    }

    /// A new bucket with the objects that these changes leave, each with its time.
    ObjectStore bucket() throws ObjectStoreException {
        Map<String, Change> newest = new HashMap<>();
        changes.forEach(change -> newest.put(change.key(), change));
        AtomicReference<Optional<Instant>> past = new AtomicReference<>(Optional.empty());
        ObjectStore bucket =
                new MemoryObjectStore(() -> requireNonNull(past.get()).orElseGet(Instant::now));
        for (Change change : newest.values()) {
            ByteBuffer content = change.content();
            if (content != null) {
                past.set(Optional.of(change.time()));
                bucket.put(change.key(), ObjectBody.of(List.of(content)), PutMode.IF_ABSENT);
            }
        }
        past.set(Optional.empty());
        return bucket;
    }
}
