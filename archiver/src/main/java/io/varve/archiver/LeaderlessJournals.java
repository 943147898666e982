// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.objectstore.ObjectStoreException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/// Journals what one replica has of a shard that nobody leads. If the others' disks are gone for
/// good, a restore then lacks only what this replica never knew to be committed.
///
/// Committed entries never change: a [Journaler] writes the same as any leader did or will.
///
/// Owner: one thread.
public final class LeaderlessJournals implements Stepper {
    private final ArchiveContext context;
    private final ShardSource source;
    private @Nullable Journaler journaler;
    private CompletableFuture<?> shipped = new CompletableFuture<>();

    LeaderlessJournals(ArchiveContext context, ShardSource source) {
        this.context = context.forJournals();
        this.source = source;
    }

    /// Begins; ends by itself when all is in the bucket or there is a leader.
    ///
    /// @param source "leads" while nobody does
    public static StepLoop begin(
            ArchiveContext context, ShardSource source, ThreadFactory threads) {
        LeaderlessJournals journals = new LeaderlessJournals(context, source);
        StepLoop loop =
                new StepLoop(
                        journals,
                        context.settings().backOff(),
                        context.random(),
                        StepLoop.waiting(),
                        new StepRecord(journals.name(), context.clock()));
        threads.newThread(loop).start();
        return loop;
    }

    @Override
    public String name() {
        return "leaderless-journaler";
    }

    @Override
    public StepResult step() {
        if (!source.isLeader()) {
            return new StepResult.Stopped("there is a leader: shard=" + source.shard());
        }
        if (shipped.isDone()) {
            return new StepResult.Stopped(
                    "what this replica has is in the bucket: shard=" + source.shard());
        }
        if (journaler == null) {
            return open();
        }
        StepResult result = journaler.step();
        // With nothing to ship, the journaler would sleep for a whole interval first.
        return shipped.isDone() && result instanceof StepResult.Idle
                ? new StepResult.Finished()
                : result;
    }

    private StepResult open() {
        try {
            return switch (ShadowOpening.open(context, source, _ -> {})) {
                case ShadowOpening.Opened.Ready ready -> {
                    Journaler opened =
                            new Journaler(context, source, ready.shadow(), null, _ -> {});
                    shipped = opened.flush(source.appliedEndIndex());
                    journaler = opened;
                    yield new StepResult.Finished();
                }
                case ShadowOpening.Opened.Refused refused ->
                        new StepResult.Stopped(refused.reason());
            };
        } catch (ObjectStoreException e) {
            return new StepResult.Failed(
                    "cannot read the shard's state from the bucket: shard=" + source.shard(), e);
        }
    }
}
