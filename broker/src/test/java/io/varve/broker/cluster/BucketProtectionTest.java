// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.archiver.StepResult;
import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.governed.GovernorLimits;
import io.varve.objectstore.governed.StoreGovernor;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.objectstore.versions.Protection;
import io.varve.objectstore.versions.Protection.May;
import io.varve.objectstore.versions.Protection.Rights;
import io.varve.objectstore.versions.VersionLocks;
import io.varve.objectstore.versions.VersionLocks.Held;
import io.varve.objectstore.versions.VersionRules;
import io.varve.objectstore.versions.VersionRules.Lock;
import io.varve.objectstore.versions.VersionRules.Mode;
import io.varve.objectstore.versions.VersionRules.Versioning;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// When a broker walks over the locks, with a clock that the test turns.
class BucketProtectionTest {
    private static final Lock RULE = new Lock(Mode.COMPLIANCE, Duration.ofDays(12));

    private volatile Instant now = Instant.parse("2026-03-01T00:00:00Z");
    private final MemoryObjectStore bucket = new MemoryObjectStore(() -> now);
    private final Locks locks = new Locks();
    private final BucketProtection job =
            new BucketProtection(
                    bucket,
                    Optional.of(locks),
                    new StoreGovernor(
                            GovernorLimits.of("mem:", BucketSettings.NONE.rates()),
                            System::nanoTime),
                    "probe/x",
                    () -> now);

    private static final class Locks implements VersionLocks {
        private final Map<String, Held> held = new ConcurrentHashMap<>();
        private Optional<Lock> rule = Optional.of(RULE);
        private boolean away;

        @Override
        public VersionRules rules() throws ObjectStoreException {
            if (away) {
                throw new ObjectStoreException.Transient("away", null);
            }
            return new VersionRules(Versioning.ON, rule, Optional.empty(), List.of());
        }

        @Override
        public Protection examine(String probeKey) throws ObjectStoreException {
            return new Protection(rules(), new Rights(May.NO, May.NO, May.YES, May.NO));
        }

        @Override
        public Optional<Held> lockOf(String key) {
            return Optional.ofNullable(held.get(key));
        }

        @Override
        public void lock(String key, Held lock) {
            held.put(key, lock);
        }
    }

    @BeforeEach
    void fill() throws ObjectStoreException {
        for (String key :
                List.of(
                        "varve.json",
                        "encrypted/keys.json",
                        "encrypted/objects/generations/00000001.json",
                        "holiday.jpg")) {
            bucket.put(key, ObjectBody.of(new byte[1]), PutMode.IF_ABSENT);
        }
    }

    @Test
    void theControllerLocksVarvesObjectsAtOnceAndThenSixTimesAPeriod() {
        job.step(false);
        assertThat(locks.held).isEmpty();

        assertThat(job.step(true)).isInstanceOf(StepResult.Finished.class);
        assertThat(locks.held).hasSize(3).doesNotContainKey("holiday.jpg");
        assertThat(job.lastPass().orElseThrow().firstEnd()).contains(now.plus(RULE.period()));
        now = now.plus(Duration.ofHours(47));
        assertThat(job.step(true)).isInstanceOf(StepResult.Idle.class);
        now = now.plus(Duration.ofHours(1));
        assertThat(job.step(true)).isInstanceOf(StepResult.Finished.class);

        job.step(false);
        assertThat(job.lastPass()).isEmpty();
        assertThat(job.step(true)).as("controller again").isInstanceOf(StepResult.Finished.class);
    }

    @Test
    void aBucketThatWasAwayAndALockThatIsSetLaterAreFollowed() {
        locks.away = true;
        locks.rule = Optional.empty();
        assertThat(job.step(true)).isInstanceOf(StepResult.Idle.class);
        locks.away = false;
        job.step(true);
        assertThat(locks.held).isEmpty();

        locks.rule = Optional.of(RULE);
        now = now.plus(Duration.ofHours(1));
        job.step(true);

        assertThat(locks.held).hasSize(3);
    }
}
