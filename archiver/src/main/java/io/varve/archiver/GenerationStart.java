// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.checkpoint.ShardCheckpoint;
import io.varve.manifest.checkpoint.ShardCheckpoint.ClosedPartition;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.Cut;
import io.varve.manifest.hold.NamedManifest;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.retired.KeyHashes;
import io.varve.manifest.state.PartitionState;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a restored generation began with, by its cut and its first checkpoints. Of all older
/// objects it can need only these. Owner: the sweeper.
final class GenerationStart {
    /// Manifests that one step reads: their keys are in memory together.
    private static final int MANIFESTS_MAX = 32;

    private static final Logger LOG = LoggerFactory.getLogger(GenerationStart.class);

    private final ArchiveContext context;
    private final KeyHashes named = new KeyHashes();

    /// Offsets that the first checkpoints leave to journals.
    private final Map<PartitionId, Range> inJournals = new HashMap<>();

    private final Set<PartitionId> closed = new HashSet<>();
    private final Set<PartitionId> unknown = ConcurrentHashMap.newKeySet();
    private final Set<Uuid> liveTopics = new HashSet<>();
    private final Set<Uuid> closedTopics = new HashSet<>();
    private final Set<NamedManifest> unread = new LinkedHashSet<>();

    private record Range(long baseOffset, long endOffset) {
        Range with(Range other) {
            return new Range(
                    Math.min(baseOffset, other.baseOffset), Math.max(endOffset, other.endOffset));
        }
    }

    private GenerationStart(ArchiveContext context) {
        this.context = context;
    }

    /// @return empty when the cut or a first checkpoint is gone or damaged
    static Optional<GenerationStart> read(ArchiveContext context, int generation)
            throws ObjectStoreException {
        GenerationStart start = new GenerationStart(context);
        try {
            Cut cut = ClusterFiles.cut(context.store(), generation).orElse(null);
            if (cut == null) {
                return Optional.empty();
            }
            for (Cut.ShardCut shard : cut.shards()) {
                start.take(CheckpointStore.read(context.store(), shard.to(), 0));
            }
            cut.partitions()
                    .forEach(row ->
                            start.take(
                                    row.topicName(),
                                    row.id(),
                                    new ManifestRef(
                                            row.manifestGeneration(), row.manifestVersion())));
            return Optional.of(start);
        } catch (ObjectStoreException.NotFound
                | CorruptObjectException
                | VersionTooNewException e) {
            LOG.warn(
                    "the start of the generation cannot be read, older objects are left to the search for orphans: generation={}, {}",
                    generation,
                    e.getMessage());
            return Optional.empty();
        }
    }

    private void take(ShardCheckpoint first) {
        named.addAll(first.journals().stream().map(JournalRef::key).toList());
        for (PartitionState state : first.partitions()) {
            take(state.topicName(), state.id(), state.manifest());
            inJournals.merge(
                    state.id(), new Range(state.archivedEnd(), state.highWatermark()), Range::with);
        }
        for (ClosedPartition gone : first.closed()) {
            if (!gone.moved()) {
                closed.add(gone.id());
                closedTopics.add(gone.id().topicId());
            }
        }
        liveTopics.addAll(
                MetadataFold.from(first.metadata()).image().topics().topicsById().keySet());
    }

    private void take(String topicName, PartitionId id, ManifestRef manifest) {

        liveTopics.add(id.topicId());
        if (manifest.exists()) {
            unread.add(new NamedManifest(topicName, id, manifest));
        }
    }

    /// Reads some manifests. The other methods may be asked when this has returned false.
    boolean readMore() throws ObjectStoreException {
        List<NamedManifest> next = unread.stream().limit(MANIFESTS_MAX).toList();
        named.addAll(
                ParallelReads.map(context.readsAtOnce(), next, this::namesOf).stream()
                        .flatMap(Set::stream)
                        .toList());
        next.forEach(unread::remove);
        return !next.isEmpty();
    }

    private Set<String> namesOf(NamedManifest manifest) throws ObjectStoreException {
        try {
            Set<String> names = new HashSet<>(KeptObjects.namesOf(context.store(), manifest));
            names.add(manifest.key());
            return names;
        } catch (ObjectStoreException.NotFound
                | CorruptObjectException
                | VersionTooNewException e) {
            unknown.add(manifest.id());
            return Set.of();
        }
    }

    /// Whether the generation may need an older object. In doubt it does. Deleted topics count:
    /// they can be undeleted until their shards remove them.
    boolean mayNeed(String key) {
        return switch (BucketKeys.parse(key)) {
            case ObjectName.Segment name -> mayNeed(name.partition(), key) || mayBeInJournal(name);
            case ObjectName.Page name -> mayNeed(name.partition(), key);
            case ObjectName.Manifest name -> mayNeed(name.partition(), key);
            case ObjectName.TopicJson name ->
                    isLive(name.topicId()) || closedTopics.contains(name.topicId());
            case ObjectName.Trash name ->
                    isLive(name.topicId()) || closedTopics.contains(name.topicId());
            case ObjectName.Unknown _ -> true;
            default -> !key.startsWith(BucketKeys.SHARDS_PREFIX) || named.contains(key);
        };
    }

    private boolean mayNeed(PartitionId id, String key) {
        return closed.contains(id) || unknown.contains(id) || named.contains(key);
    }

    /// By offsets, because the journals that would tell may be gone or damaged.
    private boolean mayBeInJournal(ObjectName.Segment name) {
        Range range = inJournals.get(name.partition());
        return name.isDirect()
                && range != null
                && name.endOffset() > range.baseOffset()
                && name.baseOffset() < range.endOffset();
    }

    boolean isLive(Uuid topicId) {
        return liveTopics.contains(topicId);
    }
}
