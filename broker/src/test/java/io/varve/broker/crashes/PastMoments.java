// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.ShardId;
import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.metadata.MetadataFold;
import io.varve.manifest.metadata.Tick;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.apache.kafka.image.MetadataImage;

/// Draws earlier times of a life, each with a later state of the bucket in which the time is still
/// within the restore window. It finds their ticks by itself, in the metadata's journals.
///
/// Owner: the test's thread.
final class PastMoments {
    private final Life life;
    private final int generation;
    private final Life later;
    private final Duration window;
    private final NavigableMap<Instant, Recorded> ticks = new TreeMap<>();
    private final List<Duration> ages = new ArrayList<>();

    /// @param position just after the put of its journal
    private record Recorded(Tick tick, int position) {}

    /// @param later the same life, or the next one
    PastMoments(Life life, int generation, Life later, Duration window)
            throws ObjectStoreException {
        this.life = life;
        this.generation = generation;
        this.later = later;
        this.window = window;
        ShardId shard = new ShardId(generation, ShardId.METADATA_SHARD, 0);
        String journals = BucketKeys.journalPrefix(shard);
        Map<String, Integer> positions = new TreeMap<>();
        for (int position :
                life.bucket().positionsAfter(0, change -> change.key().contains(journals))) {
            String key = life.bucket().changes().get(position - 1).key();
            positions.putIfAbsent(key.substring(key.indexOf(journals)), position);
        }
        ObjectStore store = life.open(life.bucket().prefix(life.first()).bucket());
        MetadataFold fold =
                generation == 1
                        ? MetadataFold.empty()
                        : MetadataFold.from(CheckpointStore.read(store, shard, 0).metadata());
        for (Map.Entry<String, Integer> journal : positions.entrySet()) {
            if (store.head(journal.getKey()).isEmpty()) {
                // Late enough to hold many of the next ones, and early enough to hold this one.
                Instant put = life.bucket().changes().get(journal.getValue() - 1).time();
                store =
                        life.open(
                                life.bucket()
                                        .prefix(positionAt(life.bucket(), put.plus(window)))
                                        .bucket());
            }
            for (PackSection section : PackReader.open(store, journal.getKey()).sections()) {
                if (section.hasRecords()) {
                    note(
                            fold.replay(PackReader.readSection(store, journal.getKey(), section))
                                    .image(),
                            journal.getValue());
                }
            }
        }
    }

    private void note(MetadataImage image, int position) {
        Tick.of(image.configs())
                .filter(tick ->
                        ticks.isEmpty() || !ticks.lastEntry().getValue().tick().equals(tick))
                .ifPresent(tick ->
                        ticks.put(
                                Instant.ofEpochMilli(
                                        Math.max(
                                                tick.timeMs() + tick.tookMs(),
                                                image.provenance().lastContainedLogTimeMs())),
                                new Recorded(tick, position)));
    }

    private static int positionAt(BucketHistory history, Instant time) {
        return (int)
                history.changes().stream()
                        .takeWhile(change -> !change.time().isAfter(time))
                        .count();
    }

    /// A time after the clients' first record, and a later bucket: every second one as late as the
    /// window allows.
    Crash draw(RandomGenerator random) {
        Instant begun =
                life.told().records.values().stream()
                        .map(sent -> sent.call.acknowledged)
                        .filter(moment -> !moment.equals(Moment.BEGINNING))
                        .map(Moment::time)
                        .min(Comparator.naturalOrder())
                        .map(ticks::higherKey)
                        .orElseThrow();
        Instant time =
                begun.plusMillis(
                        random.nextLong(Duration.between(begun, ticks.lastKey()).toMillis() + 1));
        // The bucket must have the next tick. After a long stall, that ends the time's window.
        Instant next = ticks.higherKey(time);
        if (next != null && next.isAfter(time.plus(window))) {
            time = next;
        }
        return at(
                time,
                time.plusMillis(
                        random.nextBoolean()
                                ? window.toMillis()
                                : random.nextLong(window.toMillis())));
    }

    /// Back by so much from the end of the life.
    Crash beforeTheEnd(Duration back) {
        return at(ticks.lastKey().minus(back), Instant.MAX);
    }

    private Crash at(Instant wanted, Instant lostAt) {
        // A whole millisecond may be the name of a tick that was not complete yet.
        Instant time = wanted.plusNanos(1);
        int position = ticks.floorEntry(time).getValue().position();
        // A time after all that the bucket has would mean its newest state, so the next tick is in
        // it.
        var next = ticks.higherEntry(time);
        int left =
                Math.max(
                        next == null ? position : next.getValue().position(),
                        positionAt(later.bucket(), lostAt));
        // The next life has another key.
        Life opened =
                left <= life.bucket().size()
                        ? life
                        : new Life(life.bucket(), life.first(), life.told(), later.keyFile());
        return new Crash(
                opened,
                "moment " + time + " in prefix " + left,
                later.bucket().prefix(left),
                position,
                position,
                Optional.of(time));
    }

    /// The plan has taken the newest tick that was complete at the time asked for.
    void check(Restored restored) {
        Instant asked = restored.crash.asked().orElseThrow();
        Tick tick = ticks.floorEntry(asked).getValue().tick();
        assertThat(restored.plan.tick()).as(restored.crash.name()).contains(tick);
        assertThat(restored.plan.source()).isEqualTo(generation);
        ages.add(Duration.between(Instant.ofEpochMilli(tick.timeMs()), asked));
    }

    /// How far the cuts lie before the times asked for. There are no ticks while a shard stalls or
    /// has no leader.
    @Override
    public String toString() {
        List<Long> ms = ages.stream().map(Duration::toMillis).sorted().toList();
        return ms.isEmpty()
                ? "no moments"
                : "moments=%s, ticks=%s, age of the cut in ms: median=%s, p90=%s, max=%s"
                        .formatted(
                                ms.size(),
                                ticks.size(),
                                ms.get(ms.size() / 2),
                                ms.get(ms.size() * 9 / 10),
                                ms.getLast());
    }
}
