// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.hold;

import io.varve.manifest.ShardId;
import io.varve.manifest.key.BucketKeys;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// A tick that is kept: a consistent cut over all shards to which a restore can go back. Immutable.
///
/// @param tick part of the key; [#ONLY] in all that the cluster writes
/// @param timeMs the leader's time of the tick, for people
/// @param generation the one it belongs to
/// @param expiresAtMs the store's time from which the cluster drops it; empty when it stays
public record RestorePoint(
        String name,
        long tick,
        long timeMs,
        int generation,
        List<ShardPoint> shards,
        List<NamedManifest> partitions,
        OptionalLong expiresAtMs) {
    /// One name has one key, so that a put-if-absent decides between two who want it.
    public static final long ONLY = 0;

    /// The longest name.
    public static final int NAME_LENGTH_MAX = 100;

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]*");

    /// One shard at the tick.
    ///
    /// @param endIndex its state is that after every entry below
    /// @param checkpointIndex the checkpoint to start from; 0 also for a shard that began empty and
    ///   has none
    /// @param journals keys of the journals that are needed behind it and above archived ends, and
    ///   of the direct segments that they name above those ends
    public record ShardPoint(
            ShardId shard, long endIndex, long checkpointIndex, List<String> journals) {
        public ShardPoint {
            journals = List.copyOf(journals);
        }
    }

    public RestorePoint {
        shards = List.copyOf(shards);
        partitions = List.copyOf(partitions);
    }

    /// One that stays until it is dropped.
    public RestorePoint(
            String name,
            long tick,
            long timeMs,
            int generation,
            List<ShardPoint> shards,
            List<NamedManifest> partitions) {
        this(name, tick, timeMs, generation, shards, partitions, OptionalLong.empty());
    }

    /// @throws IllegalArgumentException no new point may have this name; proposes another
    public static void checkName(String name) {
        if (NAME.matcher(name).matches() && name.length() <= NAME_LENGTH_MAX) {
            return;
        }
        String plain =
                Normalizer.normalize(name, Normalizer.Form.NFKD)
                        .replaceAll("\\p{M}", "")
                        .replaceAll("[^A-Za-z0-9._-]+", "-")
                        .replaceAll("^[._-]+|-+$", "");
        throw new IllegalArgumentException(
                "not a name for a restore point: '"
                        + name
                        + "'; use up to "
                        + NAME_LENGTH_MAX
                        + " ASCII letters, digits, '.', '_' and '-', beginning with a letter or digit, such as "
                        + (plain.isEmpty() || plain.length() > NAME_LENGTH_MAX
                                ? "before-upgrade"
                                : plain));
    }

    public RestorePoint withExpiry(OptionalLong atMs) {
        return new RestorePoint(name, tick, timeMs, generation, shards, partitions, atMs);
    }

    /// The key of the marker.
    public String key() {
        return BucketKeys.restorePoint(tick, name);
    }

    /// What it keeps.
    public Marker asMarker() {
        List<String> keys = new ArrayList<>();
        for (ShardPoint point : shards) {
            keys.add(BucketKeys.checkpoint(point.shard(), point.checkpointIndex()));
            keys.addAll(point.journals());
        }
        return new Marker(key(), keys, partitions);
    }
}
