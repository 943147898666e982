// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: whenever a cluster is lost, its restore is a state that the cluster could have been in,
/// and has all that the plan promises. Method: real brokers and clients work on a bucket that
/// records its changes. Afterwards, prefixes of these changes are restored and compared with what
/// the clients were told. So are earlier moments, from a bucket that has gone on since.
///
/// `-Dsim.seed=N` repeats the choices of a run, though not the timing of its threads.
/// `-Dcrashes.seeds`, `.prefixes`, `.copies`, `.moments`, `.sites` and `.rehearsals` ask for more;
/// all but the first count for each seed.
@Order(1)
class EveryMomentIsACrashTest {
    private static final int SEEDS = Integer.getInteger("crashes.seeds", 1);
    private static final int PREFIXES = Integer.getInteger("crashes.prefixes", 300);
    private static final int COPIES = Integer.getInteger("crashes.copies", 60);
    private static final int REHEARSALS = Integer.getInteger("crashes.rehearsals", 2);

    private static final int MOMENTS = Integer.getInteger("crashes.moments", 40);
    private static final int SITES = Integer.getInteger("crashes.sites", 1);
    private static final int SITE_MOMENTS = 30;

    /// Short, so that objects leave it during a life.
    private static final Duration WINDOW = Duration.ofSeconds(4);

    /// Long enough to reach across a restore.
    private static final Duration LONG_WINDOW = Duration.ofSeconds(15);

    /// So many prefixes behind the first checkpoint of a move are always examined.
    private static final int BEHIND_A_MOVE = 8;

    private static final int CAUSE_LINES = 25;

    @TempDir Path temporary;

    @Test
    @Tag("long")
    @Tag("every-run")
    void aRestoreIsRightWheneverTheClusterIsLost() throws Exception {
        forEachSeed(this::run);
    }

    @Test
    @Tag("long")
    void aThousandEarlierMomentsAreRestoredAsTheClientsWereTold() throws Exception {
        forEachSeed(this::runWithRewind);
    }

    private interface Run {
        void with(long seed, Path folder) throws Exception;
    }

    private void forEachSeed(Run run) throws Exception {
        long first =
                Long.getLong(
                        "sim.seed", Long.getLong("sim.first", System.nanoTime() & 0xffff_ffffL));
        for (long seed = first; seed < first + SEEDS; seed++) {
            System.out.println("EveryMomentIsACrashTest: seed=" + seed);
            try {
                run.with(seed, Files.createDirectories(temporary.resolve(Long.toString(seed))));
            } catch (AssertionError | Exception e) {
                // A summary of the build has only this message, and a run cannot be repeated
                // exactly.
                throw new AssertionError(
                        "again with -Dsim.seed="
                                + seed
                                + ": "
                                + Utils.stackTrace(e)
                                        .lines()
                                        .limit(CAUSE_LINES)
                                        .collect(Collectors.joining(" | ")),
                        e);
            }
        }
    }

    private void run(long seed, Path folder) throws Exception {
        RandomGenerator random = new SplittableRandom(seed).split();
        Script script = new Script(seed, folder, false);
        Examination examination =
                new Examination(Path.of("target", "crashes", Long.toString(seed)));

        Life first = script.firstLife(WINDOW);
        Optional<Restored> last = examination.examine(first.crashAt(first.bucket().size()));
        examine(first, PREFIXES / 3, COPIES / 3, examination, random);
        examine(new PastMoments(first, 1, first, WINDOW), MOMENTS, examination, random);
        rehearse(first, (REHEARSALS + 1) / 2, true, examination, random);

        RecordingBucket bucket = new RecordingBucket(first.bucket());
        Rehearsal.restore(first.open(bucket));
        ClientHistory told = first.told().after(last.orElseThrow().served);
        Life second = script.secondLife(bucket, told, examination.missed(), Duration.ZERO);
        examine(second, PREFIXES - PREFIXES / 3, COPIES - COPIES / 3, examination, random);
        rehearse(second, REHEARSALS / 2, false, examination, random);
        for (int i = 0; i < SITES; i++) {
            SecondSite site = new SecondSite(random, folder);
            site.follow(first, first, SITE_MOMENTS / 2, examination);
            site.follow(first, second, SITE_MOMENTS / 2, examination);
        }

        System.out.printf(
                "EveryMomentIsACrashTest: seed=%s, changes=%s, %s%n",
                seed, second.bucket().size(), examination);
    }

    /// The second life begins at an earlier moment of the first. What it leaves out is examined
    /// too, in the bucket as the second life goes on with it. In both, records are put back and
    /// left out, and clocks jump.
    private void runWithRewind(long seed, Path folder) throws Exception {
        RandomGenerator random = new SplittableRandom(seed).split();
        Script script = new Script(seed, folder, true);
        Examination examination =
                new Examination(Path.of("target", "crashes", Long.toString(seed)));
        int moments = Integer.getInteger("crashes.moments", 1_000);

        Life first = script.firstLife(LONG_WINDOW);
        examine(first, PREFIXES / 2, 0, examination, random);
        Crash back =
                new PastMoments(first, 1, first, LONG_WINDOW).beforeTheEnd(Duration.ofSeconds(4));
        Optional<Restored> begun = examination.examine(back);
        assertThat(examination.faults()).isEmpty();
        RecordingBucket bucket = new RecordingBucket(first.bucket());
        Rehearsal.restore(first.open(bucket), back.options());
        Life second =
                script.secondLife(
                        bucket,
                        first.told().after(begun.orElseThrow().served),
                        examination.missed(),
                        LONG_WINDOW);

        for (PastMoments past :
                List.of(
                        new PastMoments(first, 1, second, LONG_WINDOW),
                        new PastMoments(second, 2, second, LONG_WINDOW))) {
            examine(past, moments / 2, examination, random);
            for (int i = 0; i < REHEARSALS / 2; i++) {
                new Rehearsal(
                                examination.examine(past.draw(random)).orElseThrow(),
                                examination,
                                random)
                        .run(Files.createTempDirectory(temporary, "rehearsal"));
            }
        }
        examine(second, PREFIXES / 2, 0, examination, random);
    }

    private static void examine(
            PastMoments past, int moments, Examination examination, RandomGenerator random)
            throws IOException {
        for (int i = 0; i < moments; i++) {
            examination.examine(past.draw(random)).ifPresent(past::check);
        }
        System.out.println("EveryMomentIsACrashTest: " + past);
        assertThat(examination.faults()).as("wrong restores among %s", examination).isEmpty();
    }

    private static void examine(
            Life life, int prefixes, int copies, Examination examination, RandomGenerator random)
            throws IOException {
        long began = System.nanoTime();
        int end = life.bucket().size();
        assertThat(life.justMoved()).as("moves into a new shard").isNotEmpty();
        List<Integer> all =
                new ArrayList<>(IntStream.rangeClosed(life.first(), end).boxed().toList());
        Collections.shuffle(all, random);
        NavigableSet<Integer> positions =
                new TreeSet<>(all.subList(0, Math.min(prefixes, all.size())));
        for (int moved : life.justMoved()) {
            IntStream.rangeClosed(moved, Math.min(end, moved + BEHIND_A_MOVE))
                    .forEach(positions::add);
        }
        for (int position : positions) {
            var _ = examination.examine(life.crashAt(position));
        }
        List<Integer> switching = life.switching();
        for (int i = 0; i < copies; i++) {
            // Short and long copies alike: up to 8, 16, ... 512 changes.
            int oldest = random.nextInt(life.first(), end);
            int newest = Math.min(end, oldest + 1 + random.nextInt(8 << random.nextInt(7)));
            // Objects change their place in a switch, so a copy of that time may miss some.
            if (switching.stream().noneMatch(at -> oldest < at && at <= newest)) {
                var _ = examination.examine(life.copyBetween(oldest, newest, random));
            }
        }
        System.out.printf(
                "EveryMomentIsACrashTest: prefixes=%s of %s, in a switch=%s, copies=%s, ms=%s%n",
                positions.size(),
                all.size(),
                switching.stream().filter(positions::contains).count(),
                copies,
                Duration.ofNanos(System.nanoTime() - began).toMillis());
        assertThat(examination.faults()).as("wrong restores among %s", examination).isEmpty();
    }

    /// @param moved whether the first one is at a move; then every second one is. A switch to
    ///   encryption takes the place of the moves
    private void rehearse(
            Life life, int count, boolean moved, Examination examination, RandomGenerator random)
            throws Exception {
        List<Integer> moves = life.switching().isEmpty() ? life.justMoved() : life.switching();
        for (int i = 0; i < count; i++) {
            int position =
                    moved == (i % 2 == 0)
                            ? moves.get(random.nextInt(moves.size()))
                            : random.nextInt(moves.getFirst(), life.bucket().size() + 1);
            Optional<Restored> planned = examination.examine(life.crashAt(position));
            if (planned.isPresent()) {
                new Rehearsal(planned.get(), examination, random)
                        .run(Files.createTempDirectory(temporary, "rehearsal"));
            }
            assertThat(examination.faults()).as("wrong restores among %s", examination).isEmpty();
        }
    }
}
