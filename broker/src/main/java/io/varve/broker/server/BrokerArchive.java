// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import io.varve.archiver.ArchiveContext;
import io.varve.archiver.ArchiveSettings;
import io.varve.archiver.SharedMemory;
import io.varve.archiver.StoreVerification;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.disk.DiskPressure;
import io.varve.broker.memory.MemoryBudget;
import io.varve.broker.memory.MemoryBudget.Part;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.LimitedObjectStore;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.governed.GovernedBucket;
import io.varve.objectstore.governed.Priority;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;

/// What this broker's configuration tells its archivers. Stateless.
final class BrokerArchive {
    private static final int LARGE_READ_BYTES = 512 << 10;

    private BrokerArchive() {}

    /// Memory for keys while one partition is compacted, if the budget has as much for two.
    private static final int COMPACTION_KEY_BYTES = 64 << 20;

    /// @param shards that this broker may come to carry
    /// @param verification who checks uploads to this bucket
    /// @param writer as it names itself in objects
    /// @param temporary where segment files are put together
    static ArchiveContext context(
            BrokerConfig config,
            int shards,
            GovernedBucket bucket,
            StoreVerification verification,
            String clusterId,
            String writer,
            Path temporary,
            InstantSource clock,
            MemoryBudget budget) {
        var reads =
                new LimitedObjectStore(
                        bucket.as(Priority.BACKGROUND),
                        Math.toIntExact(budget.limit(Part.ARCHIVER)),
                        BrokerArchive::largeReadBytes);
        var journals = new SharedMemory(budget.limit(Part.JOURNALS));
        var keys = new SharedMemory(budget.limit(Part.COMPACTION));
        budget.watch(Part.ARCHIVER, reads::inFlight);
        budget.watch(Part.JOURNALS, journals::bytes);
        budget.watch(Part.COMPACTION, keys::bytes);
        return new ArchiveContext(
                reads,
                bucket.as(Priority.JOURNAL),
                clusterId,
                writer,
                temporary,
                settings(config, shards, budget).withVerification(verification),
                ParallelReads.AT_ONCE_MAX,
                clock,
                new SecureRandom(),
                journals,
                keys);
    }

    static ArchiveSettings settings(BrokerConfig config, int shards, MemoryBudget budget) {
        ArchiveSettings defaults = ArchiveSettings.defaults();
        BrokerConfig.Archive archive = config.archive();
        ArchiveSettings.Cleaning cleaning = defaults.cleaning();
        return defaults.withJournals(
                        new ArchiveSettings.Journals(
                                archive.intervalMs(),
                                Math.toIntExact(archive.journalBytes()),
                                Math.min(archive.intervalMs(), defaults.journals().pollMs()),
                                archive.directBytes()))
                .withSegments(
                        new ArchiveSettings.Segments(
                                defaults.segments().bytesMax(),
                                defaults.segments().checkMs(),
                                defaults.segments().retryMs(),
                                DiskPressure.temporaryReserveBytes(config, shards),
                                (int)
                                        Math.min(
                                                COMPACTION_KEY_BYTES,
                                                budget.limit(Part.COMPACTION) / 2)))
                .withCleaning(
                        new ArchiveSettings.Cleaning(
                                archive.retentionCheckMs(),
                                cleaning.clockSkewMaxMs(),
                                2 * archive.retentionCheckMs(),
                                archive.orphanScanMs(),
                                archive.deleteGraceMs(),
                                archive.topicUndeleteMs(),
                                archive.scrubMs()));
    }

    /// Objects other than packs are asked for with their largest possible size, and are small.
    private static int largeReadBytes(ForwardingObjectStore.StoreRequest<?> request) {
        if (!(request.range() instanceof ByteRange.Span span) || span.length() < LARGE_READ_BYTES) {
            return 0;
        }
        ObjectName name = BucketKeys.parse(request.key());
        return name instanceof ObjectName.Segment || name instanceof ObjectName.Journal
                ? span.length()
                : 0;
    }
}
