// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.archiver.ArchivePolicies.Compaction;
import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.archiver.ShardSource.HotPartition;
import io.varve.archiver.compact.NewestOffsets;
import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compacts the partitions of topics with `cleanup.policy=compact`, one after the other, in what is
/// archived: segments are read from the bucket, so it does not matter what is on local disk. Owner:
/// the thread that steps; [#totals] is thread-safe.
final class Compactor implements Stepper {
    private static final Logger LOG = LoggerFactory.getLogger(Compactor.class);

    /// While other shards hold the memory for keys.
    private static final long MEMORY_WAIT_MS = 500;

    private final ArchiveContext context;
    private final ShardSource source;
    private final ArchivePolicies policies;
    private final ManifestBook book;
    private final SegmentReplacer replacer;
    private final TemporaryRoom temporary;
    private final CompactionChoice choice;
    private final CompactionQueue queue;
    private @Nullable CompactionRound round;
    private long begunAtMs;
    private volatile CompactionTotals totals = new CompactionTotals(0, 0, 0, 0);

    /// @param temporary its files are beside those of others
    Compactor(
            ArchiveContext context,
            ShardSource source,
            ArchivePolicies policies,
            ManifestBook book,
            SegmentReplacer replacer,
            TemporaryRoom temporary,
            CompactionChoice choice) {
        this.context = context;
        this.source = source;
        this.policies = policies;
        this.book = book;
        this.replacer = replacer;
        this.temporary = temporary;
        this.choice = choice;
        this.queue = new CompactionQueue(context, source, policies, choice);
    }

    @Override
    public String name() {
        return "compactor";
    }

    CompactionTotals totals() {
        return totals;
    }

    @Override
    public StepResult step() {
        if (!source.isLeader()) {
            end();
            return StepResult.Stopped.leadershipLost(source);
        }
        CompactionRound running = round;
        PartitionId id = running == null ? queue.next().orElse(null) : running.due().hot().id();
        try {
            if (running != null) {
                return go(running);
            }
            return id == null ? new StepResult.Idle(queue.idleMs()) : begin(id);
        } catch (ObjectStoreException.NotFound e) {
            // retention or a merge was here: the next version tells
            return giveUp(id, true, "segments changed while they were compacted", e);
        } catch (ObjectStoreException e) {
            return new StepResult.Failed("compaction cannot reach the bucket: partition=" + id, e);
        } catch (IOException e) {
            return giveUp(id, false, "compaction cannot write a temporary file", e);
        } catch (CorruptObjectException | IllegalStateException e) {
            LOG.error("segments stay as they are, one of them is damaged: partition={}", id, e);
            return giveUp(id, true, "compaction met damage", e);
        }
    }

    private StepResult go(CompactionRound running) throws IOException {
        StepResult result = running.step();
        if (!running.isDone()) {
            return result;
        }
        end();
        CompactionRound.Summary done = running.summary();
        totals = totals.plus(done);
        PartitionId id = running.due().hot().id();
        LOG.info(
                "compacted: partition={}, bytesRead={}, bytesBefore={}, bytesAfter={}",
                id,
                done.bytesRead(),
                done.bytesBefore(),
                done.bytesAfter());
        if (done.bytesBefore() > 0) {
            queue.addFirst(id); // there may be more keys than fitted into memory
        }
        return new StepResult.Finished();
    }

    private StepResult begin(PartitionId id) throws ObjectStoreException {
        Optional<HotPartition> hot = source.partition(id);
        Policy policy = policies.of(id);
        Compaction rules = policy.compaction();
        if (hot.isPresent() && rules != null && replacer.tellNewest(hot.get())) {
            Optional<CompactionChoice.Due> due = choice.due(hot.get(), policy, rules);
            if (due.isPresent()) {
                long keyBytes =
                        NewestOffsets.bytesFor(
                                due.get().dirtyRecords(),
                                context.settings().segments().keyBytesMax());
                if (!context.keyMemory().tryHold(this, source, keyBytes)) {
                    return new StepResult.Waiting(MEMORY_WAIT_MS);
                }
                round =
                        new CompactionRound(
                                context,
                                source.shard(),
                                book,
                                replacer,
                                temporary,
                                due.get(),
                                policies.hidden(id));
            }
        }
        begunAtMs = context.clock().millis();
        queue.visited(id);
        return new StepResult.Progressed();
    }

    /// @param untilNextVersion else the next look tries again
    private StepResult giveUp(
            @Nullable PartitionId id, boolean untilNextVersion, String why, Exception e) {
        end();
        if (id != null) {
            queue.visited(id);
            Compaction rules = policies.of(id).compaction();
            if (untilNextVersion && rules != null) {
                source.partition(id).ifPresent(hot -> choice.leaveAlone(hot, rules));
            }
        }
        return new StepResult.Failed(why + ": partition=" + id, e);
    }

    private void end() {
        CompactionRound last = round;
        round = null;
        context.keyMemory().hold(this, source, 0);
        if (last != null) {
            choice.roundTook(last.due().hot().id(), context.clock().millis() - begunAtMs);
            try {
                last.close();
            } catch (IOException e) {
                LOG.warn(
                        "temporary file stays until the next start: folder={}",
                        temporary.folder(),
                        e);
            }
        }
    }
}
