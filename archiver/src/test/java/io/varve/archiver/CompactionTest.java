// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.ArchivePolicies.Compaction;
import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.batch.Batches;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.partition.PartitionManifest;
import io.varve.manifest.partition.SegmentEntry;
import io.varve.manifest.state.BatchFacts;
import io.varve.recovery.content.PartitionContent;
import io.varve.recovery.content.PartitionPlan;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Goal: the bucket keeps the newest record of each key at its offset, and nothing is lost or comes
/// back, whatever fails on the way. Which records exactly may go is tested against Kafka's own
/// cleaner (BatchCompactorTest).
class CompactionTest {
    private static final long HOUR_MS = 3_600_000;

    @TempDir Path temporary;

    private static Policy policy(Compaction rules) {
        return new Policy(
                OptionalLong.empty(), OptionalLong.empty(), 1 << 20, HOUR_MS, false, false, rules);
    }

    private static Compaction always() {
        return new Compaction(HOUR_MS, 0, Long.MAX_VALUE, 0);
    }

    private ShardWorld world(String name) {
        ShardWorld world = new ShardWorld(temporary.resolve(name));
        world.policy = policy(always());
        return world;
    }

    private static void put(ShardWorld world, PartitionId id, String... pairs) {
        world.tier.append(id, records(world, pairs));
    }

    private static SimpleRecord[] records(ShardWorld world, String... pairs) {
        SimpleRecord[] records = new SimpleRecord[pairs.length];
        for (int i = 0; i < pairs.length; i++) {
            String[] pair = pairs[i].split("=", 2);
            records[i] =
                    new SimpleRecord(
                            world.clock.millis(),
                            pair[0].getBytes(UTF_8),
                            pair.length == 1 ? null : pair[1].getBytes(UTF_8));
        }
        return records;
    }

    /// Records in segments: offset to `key=value`.
    private static TreeMap<Long, String> archived(ShardWorld world, PartitionId id)
            throws Exception {
        TreeMap<Long, String> found = new TreeMap<>();
        PartitionManifest manifest = world.manifest(id).orElseThrow();
        for (SegmentEntry entry : world.all(manifest)) {
            String key = entry.key(world.topic(id), id);
            PackIndex index = PackReader.open(world.memory, key, entry.bytes(), entry.indexCrc());
            PackSection section = index.section(id).orElseThrow();
            for (BatchHeader batch :
                    Batches.in(PackReader.readSection(world.memory, key, section))) {
                batch.verify();
                found.putAll(records(batch));
            }
        }
        return found;
    }

    private static Map<Long, String> records(BatchHeader batch) {
        Map<Long, String> found = new TreeMap<>();
        for (RecordBatch records : Batches.records(batch.bytes()).batches()) {
            if (!records.isControlBatch()) {
                for (Record record : records) {
                    found.put(record.offset(), text(record));
                }
            }
        }
        return found;
    }

    private static String text(Record record) {
        return UTF_8.decode(record.key())
                + (record.hasValue() ? "=" + UTF_8.decode(record.value()) : "");
    }

    private static void lookAgain(ShardWorld world) {
        world.passMs(world.context.settings().cleaning().retentionCheckMs());
    }

    @Test
    void theNewestRecordOfEachKeyStaysAtItsOffset() throws Exception {
        ShardWorld world = world("newest");
        PartitionId id = world.tier.open("users", 0);
        put(world, id, "a=1", "b=1");
        put(world, id, "a=2", "c=1");
        world.segment(id);
        put(world, id, "b=2", "a=3");
        world.segment(id);

        lookAgain(world);

        assertThat(archived(world, id))
                .isEqualTo(new TreeMap<>(Map.of(3L, "c=1", 4L, "b=2", 5L, "a=3")));
        PartitionManifest manifest = world.manifest(id).orElseThrow();
        assertThat(manifest.entries()).as("one object of two").hasSize(1);
        assertThat(manifest.entries().getFirst().compacted()).isTrue();
        assertThat(manifest.doomed()).as("the old ones go after the grace").hasSizeGreaterThan(1);
        assertThat(world.tier.ledgers.get(id).manifest())
                .as("readers are told")
                .isEqualTo(manifest.ref());
    }

    @Test
    void aTombstoneTakesOlderRecordsAndGoesSomeTimeLater() throws Exception {
        ShardWorld world = world("tombstone");
        PartitionId id = world.tier.open("users", 0);
        put(world, id, "a=1", "b=1");
        put(world, id, "a");
        world.segment(id);

        lookAgain(world);
        assertThat(archived(world, id)).isEqualTo(new TreeMap<>(Map.of(1L, "b=1", 2L, "a")));

        world.passMs(2 * HOUR_MS);
        put(world, id, "c=1");
        world.segment(id);
        lookAgain(world);
        assertThat(archived(world, id)).isEqualTo(new TreeMap<>(Map.of(1L, "b=1", 3L, "c=1")));
    }

    @Test
    void aTombstoneCountsItsTimeFromTheEndOfASlowRound() throws Exception {
        ShardWorld world = world("slow");
        PartitionId id = world.tier.open("users", 0);
        put(world, id, "a=1", "a");
        world.segment(id);
        world.store.goAwayAtPutOf("/users/", false);
        world.clock.advanceMs(HOUR_MS);
        assertThat(world.settle()).isFalse();
        world.clock.advanceMs(2 * HOUR_MS);
        world.store.away = false;
        world.settleStubbornly();

        put(world, id, "b=1");
        world.segment(id);
        lookAgain(world);

        assertThat(archived(world, id)).isEqualTo(new TreeMap<>(Map.of(1L, "a", 2L, "b=1")));
    }

    @Test
    void whatHasNothingToLoseIsMarkedAndNotWrittenAgain() throws Exception {
        ShardWorld world = world("unchanged");
        PartitionId id = world.tier.open("users", 0);
        put(world, id, "a=1", "b=1");
        world.segment(id);
        SegmentEntry before = world.manifest(id).orElseThrow().entries().getFirst();

        lookAgain(world);

        assertThat(world.manifest(id).orElseThrow().entries())
                .containsExactly(before.asCompacted());
        int requests = world.store.requests();
        lookAgain(world);
        assertThat(world.store.operations.subList(requests, world.store.requests()))
                .as("a partition that does not change costs nothing")
                .noneMatch(operation -> operation.contains("/users/"));
    }

    @Test
    void tooLittleAndTooYoungRecordsWait() throws Exception {
        ShardWorld world = world("waits");
        world.policy = policy(new Compaction(HOUR_MS, 2 * HOUR_MS, Long.MAX_VALUE, 0.5));
        PartitionId id = world.tier.open("users", 0);
        put(world, id, "a=1", "a=2");
        world.segment(id);

        lookAgain(world);
        assertThat(archived(world, id)).as("too young").hasSize(2);

        world.passMs(2 * HOUR_MS);
        lookAgain(world);
        assertThat(archived(world, id)).hasSize(1);

        put(world, id, "a=3");
        world.segment(id);
        world.policy = policy(new Compaction(HOUR_MS, 0, Long.MAX_VALUE, 0.99));
        lookAgain(world);
        assertThat(archived(world, id)).as("too little").hasSize(2);

        world.policy = policy(new Compaction(HOUR_MS, 0, HOUR_MS, 0.99));
        world.passMs(HOUR_MS);
        lookAgain(world);
        assertThat(archived(world, id)).as("overdue").hasSize(1);
    }

    @Test
    void keysThatDoNotFitAreCompactedInSeveralRounds() throws Exception {
        ArchiveSettings defaults = ArchiveSettings.defaults();
        ArchiveSettings.Segments segments = defaults.segments();
        ShardWorld world =
                new ShardWorld(
                        temporary.resolve("rounds"),
                        defaults.withSegments(
                                new ArchiveSettings.Segments(
                                        segments.bytesMax(),
                                        segments.checkMs(),
                                        segments.retryMs(),
                                        segments.reserveBytes(),
                                        40 * 24)));
        world.policy = policy(always());
        PartitionId id = world.tier.open("users", 0);
        for (int i = 0; i < 400; i++) {
            put(world, id, "k" + i % 100 + "=" + i, "only" + i + "=" + i);
        }
        world.segment(id);

        lookAgain(world);

        assertThat(archived(world, id)).hasSize(500);
        assertThat(world.manifest(id).orElseThrow().entries()).allMatch(SegmentEntry::compacted);
        assertThat(world.jobs.open().compactor().totals().rounds()).isGreaterThan(3);
    }

    @Test
    void whoReadsToTheEndGetsThere() throws Exception {
        ShardWorld world = world("end");
        PartitionId id = world.tier.open("users", 0);
        put(world, id, "a=1");
        world.tier.appendTransactional(id, 7, 0, 3);
        world.tier.endTransaction(id, 7, false);
        world.segment(id);
        lookAgain(world);
        put(world, id, "a=2");
        world.tier.appendTransactional(id, 7, 3, 3);
        world.tier.endTransaction(id, 7, false);
        world.segment(id);
        world.passMs(2 * HOUR_MS);
        lookAgain(world);
        put(world, id, "b=1");
        put(world, id, "b");
        world.segment(id);
        for (int i = 0; i < 3; i++) {
            world.passMs(2 * HOUR_MS);
            put(world, id, "z=" + i);
            world.segment(id);
        }

        PartitionManifest manifest = world.manifest(id).orElseThrow();
        SegmentEntry last = manifest.entries().getLast();
        assertThat(last.endOffset()).isEqualTo(world.tier.ledgers.get(id).highWatermark());
        assertThat(archived(world, id).values()).contains("a=2").doesNotContain("a=1", "b=1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrashAtEveryRequestLeavesTheOldOrTheNew(boolean afterTheWork) throws Exception {
        ShardWorld undisturbed = world("undisturbed");
        TreeMap<Long, String> expected = live(undisturbed);
        for (int n = 0; ; n++) {
            ShardWorld world = world("crash-" + n);
            world.store.failAt(n, afterTheWork);
            try {
                assertThat(live(world)).isEqualTo(expected);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "request " + n + " fails, afterTheWork=" + afterTheWork, e);
            }
            if (!world.store.failed()) {
                assertThat(n).isGreaterThan(60);
                return;
            }
        }
    }

    /// What is in the bucket after a few hours in which the leader dies whenever a request fails.
    private static TreeMap<Long, String> live(ShardWorld world) throws Exception {
        PartitionId id = world.tier.open("users", 0);
        for (int round = 0; round < 3; round++) {
            put(world, id, "a=" + round, "b=" + round);
            put(world, id, "only" + round + "=1", round == 1 ? "b" : "c=" + round);
            pass(world, ShardWorld.INTERVAL_MS);
            pass(world, HOUR_MS);
            nothingNamedIsMissing(world, id);
            pass(world, HOUR_MS);
        }
        for (int day = 0; day < 3; day++) {
            pass(world, 26 * HOUR_MS); // orphans are found, then deleted
        }
        nothingNamedIsMissing(world, id);
        assertThat(world.keys(BucketKeys.segmentPrefix(world.topic(id), id)))
                .as("no orphan stays")
                .hasSameSizeAs(world.manifest(id).orElseThrow().entries());
        return archived(world, id);
    }

    private static void pass(ShardWorld world, long ms) {
        world.clock.advanceMs(ms);
        while (!world.settle()) {
            world.failOver();
        }
    }

    private static void nothingNamedIsMissing(ShardWorld world, PartitionId id) throws Exception {
        Set<String> there = new HashSet<>(world.keys("topics/"));
        Optional<PartitionManifest> manifest = world.manifest(id);
        for (SegmentEntry entry :
                manifest.isEmpty() ? List.<SegmentEntry>of() : world.all(manifest.get())) {
            assertThat(there).contains(entry.key(world.topic(id), id));
        }
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void aRandomLifeKeepsWhatEachKeyIsNow() throws Exception {
        long firstSeed = FirstSeed.get();
        long runs = Long.getLong("sim.seed") != null ? 1 : Long.getLong("sim.seeds", 40);
        for (int run = 0; run < runs; run++) {
            long seed = firstSeed + run;
            try {
                live(seed);
            } catch (AssertionError | Exception e) {
                throw new AssertionError("replay with -Dsim.seed=" + seed, e);
            }
        }
    }

    private void live(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        ArchiveSettings defaults = ArchiveSettings.defaults();
        ArchiveSettings.Segments segments = defaults.segments();
        ShardWorld world =
                new ShardWorld(
                        temporary.resolve("seed-" + seed),
                        defaults.withSegments(
                                        new ArchiveSettings.Segments(
                                                segments.bytesMax(),
                                                segments.checkMs(),
                                                segments.retryMs(),
                                                segments.reserveBytes(),
                                                24 * (10 + random.nextInt(2_000))))
                                .withVerification(StoreVerification.ofProbe(random.nextBoolean())));
        long segmentBytes = 500L + random.nextInt(20_000);
        world.policy =
                new Policy(
                        OptionalLong.empty(),
                        OptionalLong.empty(),
                        segmentBytes,
                        HOUR_MS,
                        false,
                        false,
                        new Compaction(HOUR_MS, 0, Long.MAX_VALUE, random.nextDouble() * 0.8));
        PartitionId id = world.tier.open("users", 0);
        int[] sequences = new int[3];
        boolean[] open = new boolean[3];
        for (int i = 0; i < 200; i++) {
            int producer = random.nextInt(3);
            switch (random.nextInt(13)) {
                case 10, 11 -> {
                    SimpleRecord[] records = records(world, pairs(random, i));
                    world.tier.appendTransactional(id, producer, sequences[producer], records);
                    sequences[producer] += records.length;
                    open[producer] = true;
                }
                case 12 -> {
                    if (open[producer]) {
                        world.tier.endTransaction(id, producer, random.nextBoolean());
                        open[producer] = false;
                    }
                }
                case 0, 1, 2, 3, 4 -> put(world, id, pairs(random, i));
                case 5 -> world.clock.advanceMs(random.nextLong(HOUR_MS));
                case 6 -> world.store.failAt(random.nextInt(12), random.nextBoolean());
                case 7 -> world.failOver();
                case 8 -> {
                    if (world.jobs.open() != null) {
                        world.jobs.open().segments().ask(List.of(id));
                    }
                }
                default -> {
                    long end = world.tier.ledgers.get(id).archivedEnd();
                    world.tier.freeBelow(id, end);
                }
            }
            if (random.nextInt(3) == 0 && !world.settle() && random.nextBoolean()) {
                world.failOver();
            }
        }
        for (int producer = 0; producer < 3; producer++) {
            if (open[producer]) {
                world.tier.endTransaction(id, producer, random.nextBoolean());
            }
        }
        put(world, id, "last=1");
        world.segment(id);
        world.policy = policy(always());
        lookAgain(world);
        lookAgain(world);
        nothingNamedIsMissing(world, id);

        TreeMap<Long, String> found = archived(world, id);
        assertThat(found).isEqualTo(newest(world, id, found));
        assertThat(restored(world, id)).as("what a restore reads").isEqualTo(found);
    }

    private static String[] pairs(SplittableRandom random, int i) {
        String[] pairs = new String[1 + random.nextInt(20)];
        for (int j = 0; j < pairs.length; j++) {
            String key = "k" + (int) Math.pow(random.nextInt(1, 60), random.nextDouble(1, 2));
            pairs[j] = random.nextInt(5) == 0 ? key : key + "=" + i + "." + j;
        }
        return pairs;
    }

    /// Each key's newest committed record; a tombstone only if it is still there.
    private static TreeMap<Long, String> newest(
            ShardWorld world, PartitionId id, Map<Long, String> found) {
        Map<String, Long> offsets = new HashMap<>();
        TreeMap<Long, String> all = new TreeMap<>();
        Map<Long, TreeMap<Long, String>> undecided = new HashMap<>();
        for (BatchHeader batch : Batches.in(world.tier.everything(id, 0))) {
            BatchFacts facts = batch.facts();
            if (batch.isControl()) {
                TreeMap<Long, String> decided = undecided.remove(facts.producerId());
                if (facts.kind() == BatchFacts.Kind.COMMIT_MARKER && decided != null) {
                    all.putAll(decided);
                }
            } else if (facts.transactional()) {
                undecided
                        .computeIfAbsent(facts.producerId(), producer -> new TreeMap<>())
                        .putAll(records(batch));
            } else {
                all.putAll(records(batch));
            }
        }
        all.forEach((offset, text) -> offsets.put(text.split("=", 2)[0], offset));
        all.keySet().retainAll(new HashSet<>(offsets.values()));
        all.entrySet()
                .removeIf(record ->
                        !record.getValue().contains("=") && !found.containsKey(record.getKey()));
        return all;
    }

    private static TreeMap<Long, String> restored(ShardWorld world, PartitionId id)
            throws Exception {
        PartitionPlan plan =
                new PartitionPlan(
                        world.tier.ledgers.get(id).snapshot(),
                        PartitionPlan.Origin.NAMED,
                        world.manifest(id),
                        List.of(),
                        List.of());
        TreeMap<Long, String> read = new TreeMap<>();
        new PartitionContent(world.memory, plan)
                .read(
                        0,
                        batch -> {
                            read.putAll(records(batch));
                            return true;
                        });
        return read;
    }
}
