// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// Runs [ExploredLife]s side by side, with one seed after the other, until a rule is broken or the
/// time is over. `bin/explore-raft` starts it; docs/faults.md describes it.
public final class ScheduleExplorer {
    /// Of a failure's events, the last ones are printed; a file has all.
    private static final int PRINTED_LINES = 150;

    private final Path directory;
    private final LongSupplier seeds;
    private final BooleanSupplier enough;

    // Guarded by this.
    private final Map<String, Long> counts = new TreeMap<>();
    private boolean failed;

    private final long beganNs = System.nanoTime();

    private ScheduleExplorer(Path directory, Map<String, Long> options) {
        this.directory = directory;
        AtomicLong next = new AtomicLong(options.get("--seed"));
        long stride = options.get("--same-seed") > 0 ? 0 : 1;
        this.seeds = () -> next.getAndAdd(stride);
        long seconds = options.get("--seconds");
        long elections = options.get("--elections");
        this.enough = () -> elections > 0 ? count("elections") >= elections : seconds() >= seconds;
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, Long> options =
                new HashMap<>(
                        Map.of(
                                "--seconds",
                                60L,
                                "--elections",
                                0L,
                                "--lives",
                                3L,
                                "--same-seed",
                                0L,
                                "--seed",
                                new Random().nextLong(1, 1L << 40)));
        for (int i = 0; i < arguments.length; i += 2) {
            if (!options.containsKey(arguments[i])
                    || i + 1 == arguments.length
                    || !arguments[i + 1].matches("[0-9]{1,18}")) {
                System.err.println(
                        "not an option with a number: "
                                + arguments[i]
                                + "; there are "
                                + new TreeSet<>(options.keySet()));
                System.exit(2);
            }
            options.put(arguments[i], Long.parseLong(arguments[i + 1]));
        }
        System.out.println("First seed: " + options.get("--seed"));
        // In memory where that is possible: the disk that matters here is a fake.
        Path memory = Path.of("/dev/shm");
        Path directory =
                Files.isWritable(memory)
                        ? Files.createTempDirectory(memory, "explore-raft")
                        : Files.createTempDirectory("explore-raft");
        boolean passed = new ScheduleExplorer(directory, options).explore(options.get("--lives"));
        delete(directory);
        System.exit(passed ? 0 : 1);
    }

    private boolean explore(long sideBySide) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (long i = 0; i < sideBySide; i++) {
            Path own = directory.resolve("life-" + i);
            threads.add(Thread.ofPlatform().name("explorer-" + i).start(() -> liveOn(own)));
        }
        for (Thread thread : threads) {
            thread.join();
        }
        if (!hasFailed() && (count("elections") == 0 || count("acknowledged records") == 0)) {
            fail("nothing was explored", List.of());
        }
        System.out.println(
                (hasFailed() ? "FAILED" : "No finding") + " after " + seconds() + " s: " + counts);
        return !hasFailed();
    }

    private void liveOn(Path own) {
        while (!hasFailed() && !enough.getAsBoolean()) {
            long seed = seeds.getAsLong();
            try {
                ExploredLife.Outcome outcome = ExploredLife.live(own, seed);
                add(outcome);
                outcome.finding().ifPresent(what -> fail(again(seed, what), outcome.report()));
                delete(own);
            } catch (IOException | RuntimeException | Error e) {
                e.printStackTrace(System.out);
                fail(again(seed, e.toString()), List.of());
            }
        }
    }

    private String again(long seed, String what) {
        return "FINDING after "
                + seconds()
                + " s: "
                + what
                + "\nThe same faults again: bin/explore-raft --seed "
                + seed
                + " --same-seed 1";
    }

    private synchronized void fail(String what, List<String> report) {
        if (failed) {
            return;
        }
        failed = true;
        report.subList(Math.max(0, report.size() - PRINTED_LINES), report.size())
                .forEach(System.out::println);
        System.out.println(what);
        try {
            System.out.println(
                    "All events: "
                            + Files.write(Files.createTempFile("explore-raft", ".txt"), report));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private synchronized void add(ExploredLife.Outcome outcome) {
        counts.merge("lives", 1L, Long::sum);
        counts.merge("elections", (long) outcome.elections(), Long::sum);
        counts.merge("leaders", (long) outcome.leaders(), Long::sum);
        counts.merge("acknowledged records", outcome.acknowledged(), Long::sum);
        outcome.events().forEach((event, count) -> counts.merge(event, (long) count, Long::sum));
    }

    private synchronized long count(String what) {
        return counts.getOrDefault(what, 0L);
    }

    private synchronized boolean hasFailed() {
        return failed;
    }

    private long seconds() {
        return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beganNs);
    }

    private static void delete(Path root) throws IOException {
        try (Stream<Path> tree = Files.walk(root)) {
            for (Path path : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }
}
