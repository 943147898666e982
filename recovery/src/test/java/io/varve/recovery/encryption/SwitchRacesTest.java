// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.encryption;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.ShardId;
import io.varve.manifest.encryption.BrokerEncryption;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.EncryptionStage;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.manifest.encryption.SwitchFiles;
import io.varve.manifest.generation.BrokerAlive;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.whole.PutOnce;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.RecoveryException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: while a bucket is switched to encryption, each key has one object for all who look.
/// Method: three brokers race for the same journals and a collector deletes, while one or two runs
/// of the command switch the bucket. Their requests are mixed in a random order.
///
/// `-Dswitch.seeds=N` runs more; `-Dsim.seed=N` begins with that seed.
final class SwitchRacesTest {
    private static final int SEEDS = Integer.getInteger("switch.seeds", 40);
    private static final ShardId SHARD = new ShardId(1, 1, 0);
    private static final InstantSource CLOCK = InstantSource.fixed(Instant.EPOCH);
    private static final int OLDER = 4;

    /// Brokers go on for so many journals after the switch has begun.
    private static final int LATER = 6;

    @TempDir Path folder;

    @Test
    @Tag("long")
    @Tag("every-run")
    void noObjectIsReplacedLostOrLeftPlain() throws Exception {
        MasterKey master = MasterKey.create(folder.resolve("key"), new SecureRandom());
        long first = Long.getLong("sim.seed", System.nanoTime());
        for (long seed = first; seed < first + SEEDS; seed++) {
            try {
                new Race(master, seed).run();
            } catch (AssertionError | Exception e) {
                throw new AssertionError("again with -Dsim.seed=" + seed, e);
            }
        }
    }

    @Test
    void nothingIsEncryptedUntilEveryLivingBrokerAnswersWithTheKey() throws Exception {
        MasterKey master = MasterKey.create(folder.resolve("key"), new SecureRandom());
        ObjectStore bucket = new MemoryObjectStore(CLOCK);
        SwitchFiles.announce(bucket, master, 0);
        BrokerEncryption broker =
                new BrokerEncryption(Optional.of(master.file()), new SecureRandom(), CLOCK);
        ClusterFiles.sayAlive(broker.open(bucket), 1, new BrokerAlive("1-aa", 1, "", 0));
        var _ = broker.follow("1-aa"); // since then it was started again without the key
        List<String> said = new ArrayList<>();
        RollCall brokers = new RollCall(bucket, master, new SecureRandom(), _ -> {}, said::add);

        assertThatThrownBy(new LiveSwitch(bucket, master, Optional.of(brokers), CLOCK)::begin)
                .hasMessageContainingAll("nothing was encrypted", "[1-aa]", "encryption-key-file");

        assertThat(said).singleElement().asString().contains("1-aa");
        assertThat(BucketEncryption.isOn(bucket)).isFalse();
    }

    private static String journal(int index) {
        return BucketKeys.journal(SHARD, index);
    }

    private final class Race {
        private final MasterKey master;
        private final int runs;
        private final ObjectStore bucket = new MemoryObjectStore(CLOCK);
        private final TakingTurns turns;
        private final ObjectStore stored;
        private final Map<String, String> seen = new ConcurrentHashMap<>();
        private final AtomicInteger running = new AtomicInteger();
        private final AtomicInteger end = new AtomicInteger(Integer.MAX_VALUE);
        private final AtomicBoolean interrupted = new AtomicBoolean();

        Race(MasterKey master, long seed) {
            this.master = master;
            runs = seed % 3 == 0 ? 2 : 1;
            turns = new TakingTurns(bucket, new SplittableRandom(seed));
            stored = turns.store();
        }

        void run() throws Exception {
            for (int index = 0; index < OLDER; index++) {
                write(bucket, index, "older");
            }
            SwitchFiles.announce(bucket, master, 0);
            running.set(runs);
            List<BrokerEncryption> brokers = new ArrayList<>();
            for (String peer : List.of("1-aa", "2-bb", "3-cc")) {
                brokers.add(startBroker(peer));
            }
            ObjectStore collector =
                    BucketEncryption.open(stored, master, new SecureRandom(), CLOCK);
            turns.start(() -> collect(collector));
            for (int run = 0; run < runs; run++) {
                turns.start(this::command);
            }

            turns.run();

            if (interrupted.get()) {
                encrypt(Optional.empty());
            }
            for (BrokerEncryption broker : brokers) {
                var _ = broker.follow("late");
                assertThat(broker.stage()).contains(EncryptionStage.ENCRYPTED);
            }
            check();
        }

        private BrokerEncryption startBroker(String peer) throws IOException {
            BrokerEncryption broker =
                    new BrokerEncryption(Optional.of(master.file()), new SecureRandom(), CLOCK);
            ObjectStore view = broker.open(stored);
            ClusterFiles.sayAlive(view, 1, new BrokerAlive(peer, 1, "", 0));
            turns.start(() -> {
                while (running.get() > 0) {
                    var _ = broker.follow(peer);
                }
            });
            turns.start(() -> {
                // Each goes on behind the newest journal, so that all meet at the same key.
                for (int index = OLDER;
                        index < end.get();
                        index = Math.max(index + 1, seen.size())) {
                    write(view, index, peer);
                    if (bucket.head(BucketEncryption.KEYS).isPresent()) {
                        end.compareAndSet(Integer.MAX_VALUE, index + LATER);
                    }
                }
            });
            return broker;
        }

        private void write(ObjectStore view, int index, String writer) throws IOException {
            String key = journal(index);
            byte[] there =
                    switch (WholeObjects.putOnce(view, key, (writer + index).getBytes(US_ASCII))) {
                        case PutOnce.Ours<byte[]> ours -> ours.value();
                        case PutOnce.Theirs<byte[]> theirs -> theirs.value();
                    };
            String content = new String(there, US_ASCII);
            assertThat(content)
                    .as(key)
                    .endsWith(String.valueOf(index))
                    .isEqualTo(seen.computeIfAbsent(key, _ -> content));
        }

        /// Deletes the first journal at about the time at which the command gets to it.
        private void collect(ObjectStore view) throws IOException {
            while (stored.head("encrypted/run").isEmpty() && running.get() > 0) {
                assertThat(view.list(journal(0), "", 1)).hasSize(1);
            }
            var _ = view.delete(List.of(journal(0)));
        }

        private void command() throws IOException {
            try {
                encrypt(
                        Optional.of(
                                new RollCall(
                                        stored, master, new SecureRandom(), _ -> {}, _ -> {})));
            } catch (RecoveryException e) {
                assertThat(e).hasMessageContaining("not every broker"); // they got too few turns
                command();
                return;
            } catch (ObjectStoreException.Denied e) {
                assertThat(runs).as("%s", e).isEqualTo(2);
                assertThat(e).hasMessageContaining("has taken over");
                interrupted.set(true);
            }
            running.decrementAndGet();
        }

        private void encrypt(Optional<RollCall> brokers) throws IOException, RecoveryException {
            LiveSwitch live = new LiveSwitch(stored, master, brokers, CLOCK);
            KeyRing keys =
                    BucketEncryption.isOn(stored)
                            ? BucketEncryption.keys(stored, master, CLOCK)
                            : live.begin();
            live.finish(keys, new OlderObjects(stored, keys, folder, new SecureRandom()));
        }

        private void check() throws IOException {
            ObjectStore opened = BucketEncryption.open(bucket, master, new SecureRandom(), CLOCK);
            seen.remove(journal(0));
            for (Map.Entry<String, String> each : seen.entrySet()) {
                assertThat(new String(WholeObjects.read(opened, each.getKey()), US_ASCII))
                        .isEqualTo(each.getValue());
            }
            if (!interrupted.get()) {
                assertThat(opened.head(journal(0))).as("what the collector deleted").isEmpty();
            }
            assertThat(WholeObjects.list(bucket, ""))
                    .extracting(ObjectInfo::key)
                    .allMatch(key -> key.startsWith("encrypted/") || key.equals("varve.json"));
        }
    }
}
