// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static io.varve.archiver.TickedCluster.HOUR_MS;
import static io.varve.archiver.TickedCluster.MINUTE_MS;
import static io.varve.archiver.TickedCluster.keeping;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.ArchivePolicies.Compaction;
import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.archiver.TickedCluster.Taken;
import io.varve.archiver.TickedCluster.Then;
import io.varve.manifest.PartitionId;
import io.varve.manifest.batch.BatchHeader;
import io.varve.manifest.state.PartitionLedger;
import io.varve.objectstore.faulty.FaultyObjectStore;
import io.varve.objectstore.faulty.RandomFaults;
import io.varve.recovery.Finding;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.content.PartitionPlan;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Goal: every tick of the window gives what was written until then, although its journals were
/// thinned; also over a restore to one of them, which leaves segments cut in the middle. Method:
/// random lives in virtual time over a store that fails. Each tick is read in the last minutes of
/// its window, some also earlier. `-Dsim.seed=N` replays a life, `-Dsim.seeds=N` tries so many.
class ThinnedLivesTest {
    private static final long WINDOW_MS = 3 * HOUR_MS;
    private static final int EVENTS = 250;

    @TempDir Path temporary;

    private SplittableRandom random;
    private TickedCluster cluster;
    private final Deque<Taken> ticks = new ArrayDeque<>();
    private final Map<PartitionId, Long> openTransactions = new HashMap<>();
    private int named;
    private long producerId;
    private long thinnedParts;
    private boolean leaderWasReplaced;
    private long directBytes;
    private final DirectCensus census = new DirectCensus();

    @Test
    @Tag("long")
    @Tag("every-run")
    void everyTickReadsAsItWasWrittenInLivesThatOnceFailed() throws Exception {
        lives(6, 1);
        lives(40, 1);
        lives(71_852_999, 1);
        lives(71_853_011, 1);
        lives(405_869_076, 1);
        lives(2_321_426_619L, 1);

        assertThat(thinnedParts).as("sections that came from segments or copies").isPositive();
    }

    @Test
    void soItDoesWithDirectSegments() throws Exception {
        directBytes = 1_000;
        lives(1, 1);
        census.assertBothEndsOccurred();
        lives(71_853_048, 1);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 1_000})
    @Tag("long")
    void soItDoesInRandomLives(long directFromBytes) throws Exception {
        directBytes = directFromBytes;
        lives(
                FirstSeed.get(),
                Long.getLong("sim.seeds", Long.getLong("sim.seed") == null ? 10 : 1));
    }

    private void lives(long first, long count) throws Exception {
        System.out.println("lives of the seeds " + first + " to " + (first + count - 1));
        for (long seed = first; seed < first + count; seed++) {
            try {
                live(seed);
            } catch (AssertionError | Exception e) {
                throw new AssertionError("replay with -Dsim.seed=" + seed, e);
            }
        }
    }

    private void live(long seed) throws Exception {
        random = new SplittableRandom(seed);
        RandomFaults faults =
                new RandomFaults(
                        random.split(),
                        Map.of(
                                RandomFaults.Kind.FAIL_BEFORE,
                                0.01,
                                RandomFaults.Kind.FAIL_AFTER,
                                0.02,
                                RandomFaults.Kind.KEEP_ONE,
                                0.1),
                        Long.MAX_VALUE);
        cluster =
                new TickedCluster(
                        Files.createDirectories(temporary.resolve(Long.toString(seed))),
                        TickedCluster.settings()
                                .withJournals(
                                        TickedCluster.settings()
                                                .journals()
                                                .withDirectBytes(directBytes))
                                .withVerification(StoreVerification.ofProbe(seed % 2 == 0)),
                        WINDOW_MS,
                        seed,
                        store -> new FaultyObjectStore(store, faults, _ -> {}));
        ticks.clear();
        census.begin();
        named = 0;
        leaderWasReplaced = false;
        IntStream.range(0, 4).forEach(_ -> createTopic());
        events();
        restore();
        events();
        for (Taken tick : ticks) {
            check(tick);
        }
        audit();
    }

    /// A leader that is replaced leaves what it was writing, and so does a journal that is given
    /// up.
    private void audit() throws Exception {
        assertThat(Audit.run(cluster.truth, AuditOptions.of(AuditLevel.BYTES)).findings())
                .filteredOn(AuditFinding::isBad)
                .allMatch(finding ->
                        finding.kind() == Finding.Kind.ORPHAN
                                && (leaderWasReplaced || directBytes > 0));
    }

    private void events() throws Exception {
        openTransactions.clear();
        for (int i = 0; i < EVENTS; i++) {
            List<PartitionId> open = List.copyOf(cluster.data.tier.ledgers.keySet());
            PartitionId id = open.get(random.nextInt(open.size()));
            switch (random.nextInt(24)) {
                case 0, 1 -> transaction(id);
                case 2 -> deleteRecords(id);
                case 3, 4, 5, 6 -> ticks.add(cluster.tick());
                case 7, 8, 9, 10, 11 -> pass(random.nextLong(20 * MINUTE_MS));
                case 12 -> cluster.data.stepSome(random);
                case 13 -> rarely(id, open.size());
                default -> append(id);
            }
        }
        ticks.add(cluster.tick());
    }

    private void rarely(PartitionId id, int partitions) throws Exception {
        int event = random.nextInt(6);
        leaderWasReplaced |= event < 2;
        switch (event) {
            case 0 -> cluster.data.crash();
            case 1 -> cluster.data.changeLeader();
            case 2 -> cluster.data.zombiesNotice();
            case 3 -> createTopic();
            case 4 -> check(ticks.isEmpty() ? cluster.tick() : anyTick());
            default -> {
                if (partitions > 3) {
                    cluster.deleteTopic(id);
                }
            }
        }
    }

    /// Kept for ever in segments that are merged; retention below the segment age; compacted; by
    /// size.
    private void createTopic() {
        Policy policy =
                switch (named % 4) {
                    case 0 -> keeping(OptionalLong.empty(), 1 << 20, MINUTE_MS);
                    case 1 -> keeping(OptionalLong.of(30 * MINUTE_MS), 1 << 20, HOUR_MS);
                    case 2 ->
                            new Policy(
                                    OptionalLong.empty(),
                                    OptionalLong.empty(),
                                    5_000,
                                    40 * MINUTE_MS,
                                    false,
                                    false,
                                    new Compaction(HOUR_MS, 0, Long.MAX_VALUE, 0.1));
                    default ->
                            new Policy(
                                    OptionalLong.empty(),
                                    OptionalLong.of(10_000),
                                    5_000,
                                    HOUR_MS,
                                    false,
                                    true);
                };
        cluster.createTopic("topic-" + named++, policy);
    }

    private boolean isCompacted(PartitionId id) {
        return cluster.policies.get(id).compaction() != null;
    }

    private void append(PartitionId id) {
        SimpleRecord[] records = new SimpleRecord[1 + random.nextInt(4)];
        Arrays.setAll(
                records,
                _ ->
                        new SimpleRecord(
                                cluster.clock.millis(),
                                new byte[] {(byte) random.nextInt(8)},
                                new byte[random.nextInt(900)]));
        cluster.data.tier.append(id, records);
    }

    private void transaction(PartitionId id) {
        Long open = openTransactions.remove(id);
        if (open != null) {
            cluster.data.tier.endTransaction(id, open, random.nextBoolean());
        } else if (!isCompacted(id)) {
            cluster.data.tier.appendTransactional(id, ++producerId, 0, 2);
            openTransactions.put(id, producerId);
        }
    }

    private void deleteRecords(PartitionId id) throws Exception {
        PartitionLedger ledger = cluster.data.tier.ledgers.get(id);
        long count = ledger.highWatermark() - ledger.logStart();
        if (count > 0 && !isCompacted(id)) {
            cluster.data.leader.moveLogStart(id, ledger.logStart() + 1 + random.nextLong(count));
        }
    }

    private void pass(long ms) throws Exception {
        while (!ticks.isEmpty()
                && cluster.clock.millis() + ms - ticks.element().atMs() > WINDOW_MS) {
            check(ticks.remove());
        }
        cluster.pass(ms);
        if (directBytes > 0) {
            census.look(cluster.truth);
        }
    }

    private Taken anyTick() {
        return List.copyOf(ticks).get(random.nextInt(ticks.size()));
    }

    private void check(Taken tick) throws Exception {
        thinnedParts +=
                cluster.assertRestorable(tick).topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .flatMap(plan -> plan.journalParts().stream())
                        .filter(part -> part.thinned() != null)
                        .count();
    }

    private void restore() throws Exception {
        Taken tick = random.nextBoolean() ? ticks.element() : anyTick();
        List<PartitionPlan> restored =
                cluster.open(cluster.run(cluster.truth, tick, UnaryOperator.identity()));

        assertThat(restored).hasSameSizeAs(tick.partitions().keySet());
        for (PartitionPlan plan : restored) {
            Then then = tick.partitions().get(plan.id());
            // after them come the markers of the transactions that were open
            List<ByteBuffer> markers =
                    cluster.content(plan).stream()
                            .filter(batch ->
                                    BatchHeader.at(batch, batch.position()).baseOffset()
                                            >= then.endOffset())
                            .toList();
            assertThat(markers)
                    .allMatch(batch -> BatchHeader.at(batch, batch.position()).isControl());
            cluster.assertSame(
                    plan,
                    new Then(
                            then.logStart(),
                            then.stableEnd(),
                            then.endOffset() + markers.size(),
                            Stream.concat(then.batches().stream(), markers.stream()).toList()));
        }
        audit();
    }
}
