// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.manifest.partition.PageRef;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.partition.SegmentRun;
import io.varve.objectstore.ObjectStoreException;
import java.util.Optional;

/// Where a partition starts when its policy has been carried out: whole segments go, oldest first.
/// Pages that go by size are not read. Those that may go by time are: the largest timestamp of a
/// page says nothing about its segments without one.
///
/// @param timeStands no record is old now: clocks differ
record RetentionRule(Policy policy, long nowMs, boolean timeStands) {
    /// Gives the rows of a page.
    @FunctionalInterface
    interface Rows {
        SegmentRun of(PageRef page) throws ObjectStoreException;
    }

    /// Gives the time from which a segment's age counts.
    @FunctionalInterface
    interface Ages {
        long fromMs(SegmentEntry entry) throws ObjectStoreException;
    }

    /// What is left when the policy has been carried out.
    ///
    /// @param logStart where the partition starts then
    /// @param oldest the first segment that stays; empty when all go or there are none
    record Outcome(long logStart, Optional<Oldest> oldest) {}

    /// A segment that stayed for now. Until the log start moves, it alone tells whether something
    /// goes: no manifest needs to be read for that.
    record Oldest(long agedFromMs, long bytes) {}

    /// @param allBytes of the partition, archived or not
    boolean goes(Oldest oldest, long allBytes) {
        return isOld(oldest.agedFromMs()) || isTooMuch(oldest.bytes(), allBytes);
    }

    Outcome of(PartitionManifest manifest, long unarchivedBytes, Rows rows, Ages ages)
            throws ObjectStoreException {
        long logStart = manifest.logStart();
        long bytes = manifest.bytes() + unarchivedBytes;
        for (SegmentEntry entry : manifest.entries()) {
            bytes -= entry.bytes() - entry.retainedBytes();
        }
        for (PageRef page : manifest.pages()) {
            if (page.segments() == 0) {
                continue; // gaps go with what is behind them
            }
            if (!isTooMuch(page.segmentBytes(), bytes)) {
                Outcome inPage = inRun(rows.of(page), ages, logStart, bytes);
                if (inPage.oldest().isPresent()) {
                    return inPage;
                }
            }
            bytes -= page.segmentBytes();
            logStart = page.endOffset();
        }
        return inRun(manifest.inline(), ages, logStart, bytes);
    }

    /// Kafka's rules for its segments: all records are too old, or all that is left without it
    /// would still be enough.
    private Outcome inRun(SegmentRun run, Ages ages, long from, long bytesLeft)
            throws ObjectStoreException {
        long logStart = from;
        long bytes = bytesLeft;
        for (SegmentEntry entry : run.entries()) {
            if (!isTooMuch(entry.retainedBytes(), bytes)) {
                long agedFromMs = ages.fromMs(entry);
                if (!isOld(agedFromMs)) {
                    return new Outcome(
                            logStart, Optional.of(new Oldest(agedFromMs, entry.retainedBytes())));
                }
            }
            bytes -= entry.retainedBytes();
            logStart = entry.endOffset();
        }
        return new Outcome(logStart, Optional.empty());
    }

    private boolean isOld(long agedFromMs) {
        return !timeStands
                && policy.retentionMs().isPresent()
                && nowMs - agedFromMs > policy.retentionMs().getAsLong();
    }

    private boolean isTooMuch(long ownBytes, long allBytes) {
        return policy.retentionBytes().isPresent()
                && allBytes - ownBytes >= policy.retentionBytes().getAsLong();
    }
}
