// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.objectstore.ObjectStoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// All steppers of one leadership of one shard. The journaler's first opens the shard's shadow from
/// the bucket; until then the others wait. Each has a thread of its own, so that no job waits for
/// another one's request to the bucket.
///
/// Owner: whoever built it; each stepper belongs to one thread at a time.
final class ShardJobs {
    private static final Logger LOG = LoggerFactory.getLogger(ShardJobs.class);

    /// Segments that are written at once.
    private static final int SEGMENTERS = 4;

    /// Any other job would pull the original's objects into the copy, or delete them there.
    private static final Set<String> JOBS_OF_A_COPY =
            Set.of("checkpointer", "topics", "segmenter", "scrubber");

    private final ArchiveContext context;
    private final ShardSource source;
    private final ArchivePolicies policies;
    private final Path temporary;
    private final TopicCopies topics;
    private final StoreClock storeClock;
    private final List<Job> jobs = new ArrayList<>();
    private final Map<String, RecurringFailures> recurring = new HashMap<>();
    private final CompletableFuture<Open> opened = new CompletableFuture<>();
    private volatile @Nullable Open open;

    /// A stepper and what came of its steps.
    record Job(Stepper stepper, StepRecord record) {}

    /// What there is after the opening.
    record Open(
            ShardShadow shadow,
            ManifestBook book,
            Journaler journaler,
            TickCover cover,
            Checkpointer checkpointer,
            SegmentChoice segments,
            List<Segmenter> segmenters,
            Merger merger,
            Compactor compactor,
            RetentionStepper retention,
            Collector collector,
            Thinner thinner,
            OrphanFinder orphans,
            Scrubber scrubber,
            Keeper keeper,
            TrashCollector trash,
            Sweeper sweeper) {}

    ShardJobs(ArchiveContext context, ShardSource source, ArchivePolicies policies) {
        this.storeClock = new StoreClock(context.store(), context.clock());
        this.context = context.setting(storeClock);
        this.source = source;
        this.policies = policies;
        this.temporary = context.temporary().resolve(source.shard().toString().replace('/', '-'));
        this.topics = new TopicCopies(this.context);
        add(new Opening());
        add("checkpointer", Open::checkpointer);
        add("topics", now -> topics);
        for (int i = 0; i < SEGMENTERS; i++) {
            int number = i;
            add("segmenter", now -> now.segmenters().get(number));
        }
        add("merger", Open::merger);
        add("compactor", Open::compactor);
        add("retention", Open::retention);
        add("collector", Open::collector);
        add("orphans", Open::orphans);
        add("scrubber", Open::scrubber);
        add("keeper", Open::keeper);
        add("trash", Open::trash);
        if (source.shard().isMetadata()) {
            add("sweeper", Open::sweeper);
        } else {
            add("thinner", Open::thinner);
        }
    }

    private void add(String name, Function<Open, Stepper> stepper) {
        if (!policies.isOfCopy() || JOBS_OF_A_COPY.contains(name)) {
            add(new WhenOpen(name, stepper));
        }
    }

    private void add(Stepper stepper) {
        RecurringFailures shared =
                recurring.computeIfAbsent(stepper.name(), _ -> new RecurringFailures());
        jobs.add(new Job(stepper, new StepRecord(stepper.name(), context.clock(), shared)));
    }

    @Nullable Open open() {
        return open;
    }

    /// Done when the shadow is open; fails when it never will be. What depends on it runs on the
    /// journaler's thread.
    CompletableFuture<Open> opened() {
        return opened;
    }

    /// Fails whatever still waits. For the end of a leadership.
    void close() {
        opened.completeExceptionally(
                new IllegalStateException("archiver closed: shard=" + source.shard()));
        Open now = open;
        if (now != null) {
            now.journaler().close();
            now.checkpointer().close();
        }
    }

    /// One for each kind of job.
    Collection<JobStatus> status() {
        Map<String, JobStatus> status = new LinkedHashMap<>();
        for (Job job : jobs) {
            status.merge(job.stepper().name(), job.record().status(), JobStatus::and);
        }
        return status.values();
    }

    /// Jobs that have stopped or keep failing. None after the leadership, which stops them all.
    List<JobStatus> failing() {
        List<JobStatus> failing =
                status().stream()
                        .filter(job -> job.keepsFailing() || job.stopped() != null)
                        .toList();
        return source.isLeader() ? failing : List.of();
    }

    /// Each for a thread of its own.
    List<Job> jobs() {
        return List.copyOf(jobs);
    }

    /// The first stepper of that name.
    Stepper stepper(String name) {
        return jobs.stream()
                .map(Job::stepper)
                .filter(stepper -> stepper.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /// Opens the shadow, then steps the journaler.
    private final class Opening implements Stepper {
        @Override
        public String name() {
            return "journaler";
        }

        @Override
        public StepResult step() {
            Open now = open;
            return now == null ? openShadow() : now.journaler().step();
        }
    }

    private final class WhenOpen implements Stepper {
        private final String name;
        private final Function<Open, Stepper> stepper;

        WhenOpen(String name, Function<Open, Stepper> stepper) {
            this.name = name;
            this.stepper = stepper;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public StepResult step() {
            Open now = open;
            if (now != null) {
                return stepper.apply(now).step();
            }
            return source.isLeader()
                    ? new StepResult.Waiting(context.settings().segments().checkMs())
                    : StepResult.Stopped.leadershipLost(source);
        }
    }

    private StepResult openShadow() {
        if (!source.isLeader()) {
            return StepResult.Stopped.leadershipLost(source);
        }
        try {
            clearTemporary();
            return switch (ShadowOpening.open(context.forJournals(), source, topics::onJournal)) {
                case ShadowOpening.Opened.Ready ready -> {
                    Open built = build(ready);
                    open = built;
                    opened.complete(built);
                    yield new StepResult.Finished();
                }
                case ShadowOpening.Opened.Refused refused -> {
                    LOG.error("nothing is archived any more: {}", refused.reason());
                    opened.completeExceptionally(
                            new IllegalStateException("archiver stopped: " + refused.reason()));
                    yield new StepResult.Stopped(refused.reason());
                }
            };
        } catch (ObjectStoreException e) {
            return new StepResult.Failed(
                    "cannot read the shard's state from the bucket: shard=" + source.shard(), e);
        } catch (IOException e) {
            return new StepResult.Failed("cannot clear temporary files: folder=" + temporary, e);
        }
    }

    private Open build(ShadowOpening.Opened.Ready ready) {
        ShardShadow shadow = ready.shadow();
        if (ready.checkpointEnd().isPresent() && ready.checkpointEnd().getAsLong() == 0) {
            topics.onRestored(shadow);
        }
        Retirement retirement = new Retirement(context, source.shard(), policies);
        ManifestBook book = new ManifestBook(retirement.hidden(), source, shadow, storeClock);
        DirectRule direct =
                new DirectRule(context.settings(), source, policies, book, shadow.waiting());
        Checkpointer checkpointer =
                new Checkpointer(
                        retirement.hidden(),
                        source,
                        shadow,
                        storeClock,
                        ready.checkpointEnd(),
                        topics::allWritten);
        CompactionChoice compactions = new CompactionChoice(context, book);
        SegmentChoice segments =
                new SegmentChoice(context, source, policies, shadow, book, compactions, direct);
        TemporaryRoom room =
                new TemporaryRoom(temporary, context.settings().segments().reserveBytes());
        List<Segmenter> segmenters = new ArrayList<>();
        for (int i = 0; i < SEGMENTERS; i++) {
            segmenters.add(new Segmenter(context, source, shadow, book, segments, room));
        }
        SegmentReplacer replacer = new SegmentReplacer(source, book);
        ShardKnowledge known = new ShardKnowledge(shadow, book, storeClock, checkpointer::newest);
        Thinner thinner =
                new Thinner(
                        context,
                        source,
                        policies,
                        known,
                        () -> Objects.requireNonNull(open).cover(),
                        retirement);
        Journaler journaler =
                new Journaler(
                        context.forJournals(),
                        source,
                        shadow,
                        context.settings().journals().directBytes() > 0 ? direct : null,
                        journal -> {
                            topics.onJournal(journal);
                            thinner.onJournal(journal);
                        });
        TickCover cover = new TickCover(source, shadow, journaler, policies);
        return new Open(
                shadow,
                book,
                journaler,
                cover,
                checkpointer,
                segments,
                List.copyOf(segmenters),
                new Merger(context, source, policies, book, replacer),
                new Compactor(context, source, policies, book, replacer, room, compactions),
                new RetentionStepper(context, source, policies, book, storeClock),
                new Collector(context, source, known, cover, retirement, thinner),
                thinner,
                new OrphanFinder(context, source, book, storeClock, retirement),
                new Scrubber(
                        context,
                        source,
                        book,
                        new SegmentMender(context, source, shadow, book, replacer, room)),
                new Keeper(context, source, shadow, book, topics, checkpointer, segments),
                new TrashCollector(context, source, shadow, storeClock, retirement),
                new Sweeper(context, source, policies, storeClock, retirement));
    }

    /// What an earlier leadership or process left.
    private void clearTemporary() throws IOException {
        Files.createDirectories(temporary);
        try (Stream<Path> left = Files.list(temporary)) {
            left.forEach(file -> {
                try {
                    Files.delete(file);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
