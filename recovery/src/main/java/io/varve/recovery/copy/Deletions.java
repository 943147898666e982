// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.copy.GoneObjects;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.retired.KeyHashes;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.LongStream;

/// Collects the objects that one pass finds in the copy only, and tells which have waited for their
/// window. Owner: one thread.
final class Deletions {
    /// At 8 bytes each. Further ones begin to wait when these have gone.
    private static final int WAITING_MAX = 1_000_000;

    /// Of one pass; they are named in one entry of the log.
    private static final int DUE_MAX = 50_000;

    /// Deadlines are rounded up to this part of the window, so that there are few.
    private static final int STEPS = 24;

    private final GoneObjects before;
    private final long nowMs;
    private final Map<Long, LongStream.Builder> waiting = new HashMap<>();
    private final LongStream.Builder fresh = LongStream.builder();
    private final Set<String> due = new LinkedHashSet<>();
    private final Set<String> ofShards = new LinkedHashSet<>();
    private int count;

    /// @param nowMs the target's time
    Deletions(GoneObjects before, long nowMs) {
        this.before = before;
        this.nowMs = nowMs;
    }

    void add(String key) {
        OptionalLong deadlineMs = before.deadlineMs(key);
        if (deadlineMs.isPresent()) {
            waiting.computeIfAbsent(deadlineMs.getAsLong(), _ -> LongStream.builder())
                    .add(KeyHashes.hash(key));
            if (deadlineMs.getAsLong() <= nowMs && due.size() < DUE_MAX) {
                due.add(key);
            }
        } else if (before.size() + count++ < WAITING_MAX) {
            fresh.add(KeyHashes.hash(key));
        }
        if (ofShards.size() < DUE_MAX
                && BucketEncryption.nameOfStored(key).key().startsWith(BucketKeys.SHARDS_PREFIX)) {
            ofShards.add(key);
        }
    }

    Set<String> due() {
        return due;
    }

    /// Journals and checkpoints, due or not.
    Set<String> ofShards() {
        return ofShards;
    }

    /// Call it once.
    ///
    /// @param fromMs the target's time after the listing
    GoneObjects noted(long fromMs, long windowMs) {
        long stepMs = Math.max(1, windowMs / STEPS);
        long deadlineMs =
                Math.max(before.keepUntilMs(), Math.ceilDiv(fromMs + windowMs, stepMs) * stepMs);
        fresh.build()
                .forEach(hash ->
                        waiting.computeIfAbsent(deadlineMs, _ -> LongStream.builder()).add(hash));
        return new GoneObjects(deadlineMs, waiting);
    }
}
