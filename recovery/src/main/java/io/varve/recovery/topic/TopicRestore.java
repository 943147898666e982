// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.topic;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.codec.Crc32c;
import io.varve.manifest.hold.TopicHold;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.content.PartitionPlan;
import io.varve.recovery.restore.RecoveryRun.Progress;
import io.varve.recovery.snapshot.Lineage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.Uuid;

/// Copies a topic's records under a new topic id into the bucket of a running cluster: every batch
/// as it is, at its offset, in new segment objects, and manifests of the running generation that
/// name them. Transactions that were open at the end end with markers after it, as the source says.
///
/// Nothing that was in the bucket is changed or named by what is new, so the source may be deleted
/// for good afterwards. Until the cluster opens the topic nothing names what was written. A run
/// under the id of an interrupted one ([#begin]) keeps that one's segments.
///
/// Owner: the caller's thread. Of each partition in work, one segment is on local disk, and a few
/// MiB of records in memory.
public final class TopicRestore {

    /// Partitions that are copied at once.
    public static final int AT_ONCE = 8;

    /// Segment objects are this large at most, as those of brokers by default.
    public static final long SEGMENT_BYTES = 128 << 20;

    private final ObjectStore source;
    private final ObjectStore target;
    private final Settings settings;
    private final InstantSource clock;
    private final RandomGenerator random;
    private final Progress progress;

    /// @param temporary an empty folder with room for [#AT_ONCE] segments
    /// @param segmentBytes the largest size of a segment object, with its index
    /// @param writer who writes, for people
    public record Settings(Path temporary, long segmentBytes, String writer) {}

    /// @param target the bucket of the running cluster; may be `source`
    /// @param random names the objects; thread-safe
    /// @param progress thread-safe
    public TopicRestore(
            ObjectStore source,
            ObjectStore target,
            Settings settings,
            InstantSource clock,
            RandomGenerator random,
            Progress progress) {
        this.source = source;
        this.target = target;
        this.settings = settings;
        this.clock = clock;
        this.random = random;
        this.progress = progress;
    }

    /// Notes in the bucket that a copy begins, or finds one of the same plan that was not finished.
    ///
    /// @return the wanted topic, with the id of that copy if there is one
    public TopicTarget begin(TopicSource topic, TopicTarget wanted)
            throws ObjectStoreException, RecoveryException {
        String run = fingerprint(topic, wanted, running(target).source());
        for (List<TopicHold.Listed> holds : TopicHold.list(target)) {
            Uuid id = holds.getFirst().topicId();
            if (holds.getFirst().read(target).filter(hold -> hold.run().equals(run)).isPresent()
                    && !TopicHolds.wasOpened(target, wanted.name(), id)) {
                progress.done(
                        "going on with an interrupted copy: topic=" + wanted.name() + ", id=" + id);
                return new TopicTarget(wanted.name(), id, wanted.epochMax(), wanted.offsetGap());
            }
        }
        var _ =
                new TopicHold(wanted.name(), wanted.id(), 0, run, clock.millis(), List.of())
                        .put(target);
        return wanted;
    }

    /// All on which the bytes of the copy depend.
    private static String fingerprint(TopicSource topic, TopicTarget wanted, int generation)
            throws RecoveryException {
        StringBuilder all =
                new StringBuilder(topic.fullName() + " " + wanted.name() + " " + generation);
        for (PartitionEnding ending : PartitionEnding.of(topic, wanted)) {
            PartitionPlan plan = ending.plan();
            all.append(
                    List.of(
                            plan.logStart(),
                            plan.endOffset(),
                            plan.state().epochs(),
                            ending.opening().opened().aborted().stream()
                                    .filter(txn -> txn.markerOffset() >= plan.endOffset())
                                    .toList()));
            ending.batches().forEach(batch -> all.append(' ').append(Crc32c.of(batch)));
        }
        return UUID.nameUUIDFromBytes(all.toString().getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
    }

    /// As the other one, with a name that no client knows and without a gap.
    public RestoredTopic run(TopicSource topic, String name, Uuid id)
            throws IOException, RecoveryException {
        return run(topic, new TopicTarget(name, id, 0, 0));
    }

    /// @throws RecoveryException something of the source is lost or damaged, or the target's
    ///   cluster is being restored itself
    public RestoredTopic run(TopicSource topic, TopicTarget to)
            throws IOException, RecoveryException {
        List<PartitionEnding> endings = PartitionEnding.of(topic, to);
        Lineage lineage = running(target);
        AtomicInteger done = new AtomicInteger();
        AtomicBoolean failed = new AtomicBoolean();
        try {
            List<Optional<RestoredTopic.Partition>> partitions =
                    ParallelReads.map(
                            AT_ONCE,
                            endings,
                            ending -> {
                                if (failed.get()) {
                                    return Optional.empty();
                                }
                                try {
                                    RestoredTopic.Partition copied = copy(ending, to, lineage);
                                    progress.done(
                                            "written: partition="
                                                    + to.name()
                                                    + "/"
                                                    + copied.id().partition()
                                                    + ", logStart="
                                                    + copied.logStart()
                                                    + ", endOffset="
                                                    + copied.endOffset()
                                                    + ", bytes="
                                                    + copied.bytes()
                                                    + " ("
                                                    + done.incrementAndGet()
                                                    + " of "
                                                    + endings.size()
                                                    + ")");
                                    return Optional.of(copied);
                                } catch (ObjectStoreException | RuntimeException e) {
                                    failed.set(true);
                                    throw e;
                                }
                            });
            return RestoredTopic.of(
                    topic,
                    to,
                    lineage.source(),
                    partitions.stream().map(Optional::orElseThrow).toList());
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } catch (ObjectStoreException.NotFound e) {
            throw gone(e);
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    private RestoredTopic.Partition copy(PartitionEnding ending, TopicTarget to, Lineage lineage)
            throws ObjectStoreException {
        var place =
                new PartitionRewrite.Target(
                        target,
                        lineage.identity().clusterId(),
                        lineage.source(),
                        to.name(),
                        to.partition(ending.plan()));
        try {
            return new PartitionRewrite(source, ending, place, settings, clock, random).run();
        } catch (ObjectStoreException e) {
            throw e;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// @throws RecoveryException the cluster of this bucket is being restored
    static Lineage running(ObjectStore store) throws ObjectStoreException, RecoveryException {
        Lineage lineage = Lineage.read(store);
        if (lineage.unfinished().isPresent()) {
            throw new RecoveryException(
                    "the cluster itself is being restored: generation="
                            + lineage.target()
                            + ", claimedBy="
                            + lineage.unfinished().get().claimedBy());
        }
        return lineage;
    }

    public static RecoveryException gone(ObjectStoreException.NotFound e) {
        return new RecoveryException(
                new Failure(
                        "an object of the topic is gone, its undelete time or restore window may be over: "
                                + e.getMessage(),
                        "run it again"));
    }
}
