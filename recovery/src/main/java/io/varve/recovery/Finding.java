// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import io.varve.manifest.PartitionId;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// Something in the bucket that is not as it should be. Immutable.
///
/// @param key the object, or the prefix in which something is missing
/// @param topic, partition what it is about, when it is about one partition
/// @param baseOffset, endOffset the offsets it is about; null when it is not about offsets
/// @param message the fact, with values
public record Finding(
        Kind kind,
        Severity severity,
        String key,
        @Nullable String topic,
        @Nullable Integer partition,
        @Nullable Long baseOffset,
        @Nullable Long endOffset,
        String message) {

    private static final String ACCEPT = "otherwise accept the loss with --accept-loss";

    /// How bad it is. `LOST` and `CORRUPT` stop a run unless the loss is accepted.
    public enum Severity {
        LOST,
        CORRUPT,
        WARNING,
        INFO;

        /// As in JSON.
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// What it is. The names are those of an audit.
    public enum Kind {
        MISSING_OBJECT(
                "run `varve bucket repair`, or restore the object from an old version or a backup; otherwise accept the loss with --accept-loss"),
        SIZE_MISMATCH(
                "run `varve bucket repair`, or restore the object from an old version or a backup; otherwise accept the loss with --accept-loss"),
        CRC_MISMATCH(
                "run `varve bucket repair`, or restore the object from an old version or a backup; otherwise accept the loss with --accept-loss"),
        TRUNCATED_PACK(
                "run `varve bucket repair`, or restore the object from an old version or a backup; otherwise accept the loss with --accept-loss"),
        WRONG_IDENTITY(
                "find out who put another object under this key; run `varve bucket repair`, or restore the right one; otherwise accept the loss with --accept-loss"),
        UNREADABLE_MANIFEST(
                "run `varve bucket repair`, or restore the manifest from an old version or a backup; otherwise its offsets cannot be read"),
        MANIFEST_VERSION_HOLE("restore the object from an old version or a backup"),
        MANIFEST_CHAIN_BROKEN(
                "find out who wrote the newer version; restore the older one from an old version or a backup"),
        GAP("nothing to do: the offsets are left out on purpose"),
        OVERLAP("two clusters wrote under the same name: keep one history, or accept the loss"),
        END_BEFORE_START(
                "run `varve bucket repair`, or restore the object from an old version or a backup; otherwise accept the loss with --accept-loss"),
        EPOCH_REGRESSION(
                "two clusters wrote under the same name: keep one history, or accept the loss"),
        RANK_REGRESSION(
                "two clusters wrote under the same name: keep one history, or accept the loss"),
        JOURNAL_HOLE(
                "start a broker that still has its disk: it writes again what its log holds. Or restore the journals from old versions or a backup; otherwise accept the loss with --accept-loss"),
        MISSING_CHECKPOINT(
                "restore the checkpoints from old versions or a backup; otherwise accept the loss with --accept-loss"),
        UNREADABLE_CHECKPOINT(
                "nothing is lost, an older one gives the same state; restore it when convenient"),
        BATCH_MISMATCH(
                "run `varve bucket repair`, or restore the object from an old version or a backup; otherwise accept the loss with --accept-loss"),
        TWO_GENERATIONS(
                "make sure that no broker of the old cluster can reach the bucket; what it wrote after the end is ignored"),
        AFTER_TICK(
                "nothing to do: producers and groups repeat this work. If the cut is too old, --ignore-ticks restores these records too, and may tear transactions"),
        INCOMPLETE_TICK(
                "if this is a copy, copy the bucket again, or restore the missing objects from old versions or a backup"),
        UNKNOWN_TOPIC(
                "if this is a copy, copy shards/ again; the leftovers of an interrupted topic restore do no harm"),
        UNFINISHED_GENERATION("run the restore again: it continues where it stopped"),
        ORPHAN("nothing to do: the leader of the partition's shard deletes it within days"),
        DOOMED_OVERDUE("nothing is lost; the brokers' logs say why they do not delete it"),
        NAMED_BUT_DOOMED(
                "stop the brokers before the object is deleted, and keep a copy of it: something still needs it"),
        RESTORE_POINT_BROKEN("drop the restore point or hold, or bring back the object"),
        RETENTION_OVERDUE(
                "nothing is lost; the brokers' logs say why retention does not delete the records"),
        TORN_TRANSACTION(
                "the shards are restored to different moments: after the restore, compare the last records of these partitions and the producer's group offsets before the application goes on"),
        MISSING_VERSION(
                "check that the restore is complete until a time that you can accept; a replica or a backup may still have these versions"),
        MOUNTED_TOPIC("nothing to do here: audit and rehearse its writer's bucket"),
        FOREIGN_OBJECT("nothing to do: Varve ignores it"),
        VERSION_TOO_NEW("use the version of Varve that wrote it, or a later one");

        private final String remedy;

        Kind(String remedy) {
            this.remedy = remedy;
        }

        /// What to do, for people.
        public String remedy() {
            return remedy;
        }

        /// As in JSON: `journal-hole`.
        public String label() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public static Finding of(Kind kind, Severity severity, String key, String message) {
        return new Finding(kind, severity, key, null, null, null, null, message);
    }

    public static Finding of(
            Kind kind,
            Severity severity,
            String key,
            String topic,
            PartitionId id,
            long baseOffset,
            long endOffset,
            String message) {
        return new Finding(
                kind, severity, key, topic, id.partition(), baseOffset, endOffset, message);
    }

    /// What to do, for people.
    public String remedy() {
        if (kind == Kind.GAP && isLoss()) {
            return "choose a later moment, or bring the objects back from old versions or a backup; "
                    + ACCEPT;
        }
        return isLoss() || !kind.remedy().endsWith(ACCEPT)
                ? kind.remedy()
                : "nothing is lost; run `varve bucket repair` when convenient";
    }

    /// Whether something is not restored as it was.
    public boolean isLoss() {
        return severity == Severity.LOST || severity == Severity.CORRUPT;
    }
}
