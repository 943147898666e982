// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.manifest.PartitionId;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.pack.SectionBuilder;

/// Which sections of a shard's journals go into segments of their own, so that their bytes are sent
/// once (decision 0067). Thread-safe.
final class DirectRule {
    /// A manifest holds about 680,000 rows, and direct segments are smaller than others.
    static final long ROWS_MAX = 200_000;

    private final ArchiveSettings settings;
    private final ShardSource source;
    private final ArchivePolicies policies;
    private final ManifestBook book;
    private final WaitingSegments waiting;

    DirectRule(
            ArchiveSettings settings,
            ShardSource source,
            ArchivePolicies policies,
            ManifestBook book,
            WaitingSegments waiting) {
        this.settings = settings;
        this.source = source;
        this.policies = policies;
        this.book = book;
        this.waiting = waiting;
    }

    /// From this size on a section is large.
    long bytesMin() {
        return settings.journals().directBytes();
    }

    /// The size of a partition's largest direct section; 0 when it gets none now.
    ///
    /// A partition without a manifest gets none: the jobs that delete go by manifests.
    long bytesMax(PartitionId partition) {
        return source.partition(partition)
                .filter(hot -> hot.manifest().exists())
                .map(this::bytesMax)
                .orElse(0L);
    }

    private long bytesMax(HotPartition hot) {
        if (bytesMin() == 0
                || source.shard().isMetadata()
                || PackSection.isInternal(hot.topicName())) {
            return 0;
        }
        Policy policy = policies.of(hot.id());
        long objectBytesMax = settings.segments().bytesMax();
        long bytesMax = Math.min(policy.segmentBytes(), objectBytesMax - objectBytesMax / 8);
        boolean allowed =
                bytesMax >= bytesMin()
                        && !policy.paused()
                        && !policies.isOfCopy()
                        && policies.allReadDirectSegments()
                        && book.standing(hot).map(ManifestBook.Standing::segments).orElse(0L)
                                < ROWS_MAX;
        return allowed ? bytesMax : 0;
    }

    /// Whether a partition should get its first segment early, for the sake of the manifest.
    boolean lacksOnlyManifest(HotPartition hot, long waitingBytes) {
        return !hot.manifest().exists() && waitingBytes >= bytesMin() && bytesMax(hot) > 0;
    }

    /// Whether a section could be direct if its journal ended now, however small it is.
    boolean allows(SectionBuilder section, long bytesMax) {
        return section.bytes() <= bytesMax && section.canBeSegment(settings.segments().bytesMax());
    }

    /// Whether a finished section is direct. A small one after a large one is: left in the journal,
    /// it would cost the same put later, and its bytes twice.
    ///
    /// @param isCountedOn its journal has grown on the promise that this section would not stay in
    ///   it
    boolean takes(SectionBuilder section, boolean isCountedOn) {
        PartitionId id = section.partition();
        boolean pays =
                isCountedOn
                        || section.bytes() >= bytesMin()
                        || waiting.endingAt(id, section.baseOffset())
                                .filter(before -> before.bytes() >= bytesMin())
                                .isPresent();
        return pays
                && allows(section, bytesMax(id))
                && source.partition(id)
                        .filter(hot -> hot.logStart() < section.endOffset())
                        .isPresent();
    }
}
