// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.ArchivePolicies.Policy;
import io.varve.manifest.PartitionId;
import io.varve.objectstore.StorePrices;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The requests of an active shard are those that docs/reference/cost.md plans, by job and kind,
/// and cost what is planned.
class RequestPlanTest {
    private static final long MINUTE_MS = 60_000;
    private static final long HOUR_MS = 60 * MINUTE_MS;
    private static final long DAY_MS = 24 * HOUR_MS;

    /// More often than once a minute, so that the store's clock is never asked for.
    private static final long WRITTEN_EACH_MS = 50_000;

    private static final int PARTITIONS = 4;

    /// Asks the bucket nothing, and takes most of the time of a simulation.
    private static final long POLL_MS = 1_000;

    /// Of one job for one kind of object, in an hour.
    private record Planned(double perShard, double perPartition) {
        double of(int shards, int partitions) {
            return shards * perShard + partitions * perPartition;
        }
    }

    private static final Map<String, Planned> PLAN =
            Map.ofEntries(
                    Map.entry("journaler PUT Journal", new Planned(720, 0)),
                    Map.entry("checkpointer PUT Checkpoint", new Planned(12, 0)),
                    Map.entry("checkpointer GET Checkpoint", new Planned(12, 0)),
                    Map.entry("segmenter PUT Segment", new Planned(0, 1)),
                    Map.entry("segmenter PUT Manifest", new Planned(0, 1)),
                    // each small segment is read once more, and sixteen become one
                    Map.entry("merger GET Segment", new Planned(0, 1)),
                    Map.entry("merger PUT Segment", new Planned(0, 1.0 / 16)),
                    Map.entry("merger PUT Manifest", new Planned(0, 1.0 / 16)),
                    // who else needs what is to be deleted; deleting costs nothing
                    Map.entry("collector LIST generations", new Planned(6, 0)),
                    Map.entry("collector LIST holds", new Planned(6, 0)),
                    Map.entry("collector LIST restore-points", new Planned(6, 0)),
                    Map.entry("collector DELETE objects", new Planned(6, 0)),
                    // each once in 30 days, a hundred of a partition at most
                    Map.entry("scrubber GET Segment", new Planned(0, 100.0 / (30 * 24))),
                    // whether they are there, each day; put again when they are a week old
                    Map.entry("keeper LIST shards", new Planned(1.0 / 24, 0)),
                    Map.entry("keeper HEAD Manifest", new Planned(0, 1.0 / 24)),
                    Map.entry("keeper HEAD TopicJson", new Planned(0, 1.0 / 24)),
                    Map.entry("orphans LIST segments", new Planned(0, 1.0 / 24)),
                    Map.entry("orphans LIST pages", new Planned(0, 1.0 / 24)));

    /// Of each broker in an hour: its sign of life, and looks for a later generation, which
    /// `GenerationGuardTest` counts.
    private static final int BROKER_PUTS_AND_LISTS = 120 + 12;

    private static final int BROKER_HEADS = 360;

    @TempDir Path temporary;

    private FarShard shard;
    private List<PartitionId> partitions;

    /// Half of the topics keep three hours, so that retention has work; the others a week, so that
    /// their segments are merged.
    private void open() {
        Policy short3h = policy(3 * HOUR_MS);
        Policy week = policy(7 * DAY_MS);
        shard =
                new FarShard(
                        temporary,
                        ArchiveSettings.defaults()
                                .withJournals(
                                        new ArchiveSettings.Journals(5_000, 16 << 20, POLL_MS))
                                .withVerification(StoreVerification.BY_STORE),
                        id -> partitions.indexOf(id) % 2 == 0 ? short3h : week,
                        30);
        partitions = new ArrayList<>();
        for (int i = 0; i < PARTITIONS; i++) {
            partitions.add(shard.tier.open("topic-" + i, 0));
        }
    }

    private static Policy policy(long retentionMs) {
        return new Policy(
                OptionalLong.of(retentionMs),
                OptionalLong.empty(),
                128 << 20,
                HOUR_MS,
                false,
                true);
    }

    private void live(long ms, long everyMs) {
        for (long passed = 0; passed < ms; passed += everyMs) {
            shard.append(partitions, 10);
            shard.pass(everyMs);
        }
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void everyRequestIsPlanned() {
        open();
        live(18 * HOUR_MS, WRITTEN_EACH_MS);
        Map<String, Long> before = new TreeMap<>(shard.requests);
        int hours = 34; // two merges of each partition that has any

        live(hours * HOUR_MS, WRITTEN_EACH_MS);

        Map<String, Long> unplanned = new TreeMap<>();
        shard.requests.forEach((which, count) -> {
            long more = count - before.getOrDefault(which, 0L);
            Planned planned = PLAN.getOrDefault(which, new Planned(0, 0));
            // each partition has its own rhythm, so one more may come within these hours
            double most = hours * planned.of(1, PARTITIONS) + PARTITIONS;
            if (more > (PLAN.containsKey(which) ? most : 0)) {
                unplanned.put(which, more);
            }
        });
        assertThat(unplanned).as("requests beyond the plan").isEmpty();
        assertThat(shard.requests("merger PUT Segment")).isPositive();
    }

    @Test
    void aBusyShardPutsOneJournalPerIntervalHoweverManyPartitionsAreWritten() {
        open();
        live(MINUTE_MS, 250);
        long before = shard.requests("journaler PUT Journal");

        live(10 * MINUTE_MS, 250);

        assertThat(shard.requests("journaler PUT Journal") - before).isBetween(100L, 120L);
    }

    @Test
    void threeBrokersWithAThousandActivePartitionsCostLessThan25DollarsAMonth() {
        int shards = 3;
        double puts = 3 * BROKER_PUTS_AND_LISTS;
        double gets = 3 * BROKER_HEADS;
        for (Map.Entry<String, Planned> planned : PLAN.entrySet()) {
            double perHour = planned.getValue().of(shards, 1_000);
            if (planned.getKey().matches(".+ (PUT|LIST) .+")) {
                puts += perHour;
            } else if (planned.getKey().contains(" GET ")) {
                gets += perHour;
            }
        }

        double usd = StorePrices.of("s3", Map.of()).monthlyUsd(0, 730 * puts, 730 * gets, 0);

        assertThat(usd).as("as docs/reference/cost.md says").isBetween(18.0, 19.0);
    }

    @Test
    void anIdleShardOnlyLooksWhetherItsDocumentsAreThere() {
        open();
        live(HOUR_MS, WRITTEN_EACH_MS);
        shard.pass(30 * HOUR_MS);
        shard.requests.clear();

        shard.pass(30 * HOUR_MS);

        assertThat(shard.requests)
                .containsExactlyInAnyOrderEntriesOf(
                        Map.of(
                                "keeper LIST shards",
                                1L,
                                "keeper HEAD Manifest",
                                (long) PARTITIONS,
                                "keeper HEAD TopicJson",
                                (long) PARTITIONS));
    }
}
