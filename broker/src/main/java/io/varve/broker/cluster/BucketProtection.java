// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.cluster;

import io.varve.archiver.StepResult;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.key.ObjectName;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.governed.StoreGovernor;
import io.varve.objectstore.versions.LockPass;
import io.varve.objectstore.versions.Protection;
import io.varve.objectstore.versions.VersionLocks;
import io.varve.objectstore.versions.VersionRules;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The job that logs for how long the bucket is safe from this broker's credentials. On the
/// controller it goes on to extend the locks of current objects ([LockPass]). Owner: one thread;
/// [#lastPass] may be read by any.
public final class BucketProtection {
    private static final Logger LOG = LoggerFactory.getLogger(BucketProtection.class);
    private static final long LOOK_MS = 10_000;

    /// Between two pages of a pass, which keeps it below 250 objects a second.
    private static final long PAGE_PAUSE_MS = 2_000;

    /// A lock may be set, changed or removed while brokers run.
    private static final Duration RULES_INTERVAL = Duration.ofHours(1);

    private final ObjectStore bucket;
    private final Optional<VersionLocks> locks;
    private final StoreGovernor governor;
    private final String probeKey;
    private final InstantSource clock;
    private boolean examined;
    private Optional<VersionRules.Lock> rule = Optional.empty();
    private Instant rulesDue = Instant.MIN;
    private Instant passDue = Instant.MIN;
    private @Nullable LockPass pass;
    private volatile Optional<LockPass.Result> lastPass = Optional.empty();

    /// @param bucket as it is stored
    /// @param probeKey nobody else's
    public BucketProtection(
            ObjectStore bucket,
            Optional<VersionLocks> locks,
            StoreGovernor governor,
            String probeKey,
            InstantSource clock) {
        this.bucket = bucket;
        this.locks = locks;
        this.governor = governor;
        this.probeKey = probeKey;
        this.clock = clock;
    }

    /// Empty on other brokers than the controller, and without a default lock.
    public Optional<LockPass.Result> lastPass() {
        return lastPass;
    }

    public StepResult step(boolean controller) {
        if (locks.isEmpty()) {
            say(Protection.NONE);
            return new StepResult.Stopped("the store has no versions");
        }
        try {
            learnRules(locks.get(), controller);
        } catch (ObjectStoreException e) {
            // Other jobs report a bucket that is away.
            LOG.debug("cannot ask for the bucket's protection: error={}", e.getMessage());
            return new StepResult.Idle(6 * LOOK_MS);
        }
        if (!controller || rule.isEmpty()) {
            pass = null;
            passDue = Instant.MIN;
            lastPass = Optional.empty();
            return new StepResult.Idle(LOOK_MS);
        }
        try {
            return extend(locks.get(), rule.get());
        } catch (ObjectStoreException e) {
            return new StepResult.Failed("cannot extend the locks of the bucket's objects", e);
        }
    }

    private void learnRules(VersionLocks store, boolean controller) throws ObjectStoreException {
        Instant now = clock.instant();
        if (!examined) {
            Protection protection = Protection.of(store, probeKey);
            say(protection);
            examined = true;
            // Azure shows its lock on the probe only, and none is extended there.
            rule = protection.rules().lock().isEmpty() ? Optional.empty() : store.rules().lock();
            rulesDue = now.plus(RULES_INTERVAL);
        } else if (controller && !now.isBefore(rulesDue)) {
            Optional<VersionRules.Lock> present = store.rules().lock();
            if (!present.equals(rule)) {
                LOG.warn(
                        "the bucket's default lock has changed: bucket={}, before={}, now={}",
                        bucket.url(),
                        text(rule),
                        text(present));
                passDue = Instant.MIN;
            }
            rule = present;
            rulesDue = now.plus(RULES_INTERVAL);
        }
    }

    private static String text(Optional<VersionRules.Lock> lock) {
        return lock.map(each -> each.mode() + " for " + Protection.text(each.period()))
                .orElse("none");
    }

    private void say(Protection protection) {
        boolean falseSafety =
                protection.rules().lock().isPresent()
                        && protection.level() != Protection.Level.LOCKED;
        LOG.atLevel(falseSafety ? Level.WARN : Level.INFO)
                .log(
                        "bucket={}, protection: {}",
                        bucket.url(),
                        Stream.concat(Stream.of(protection.summary()), protection.gaps().stream())
                                .collect(Collectors.joining("; ")));
    }

    private StepResult extend(VersionLocks store, VersionRules.Lock lock)
            throws ObjectStoreException {
        if (pass == null) {
            if (clock.instant().isBefore(passDue)) {
                return new StepResult.Idle(LOOK_MS);
            }
            passDue = clock.instant().plus(LockPass.interval(lock));
            pass = new LockPass(bucket, store, lock, BucketProtection::isOurs, governor);
        }
        if (pass.step()) {
            return new StepResult.Idle(PAGE_PAUSE_MS);
        }
        LockPass.Result result = pass.result();
        pass = null;
        lastPass = Optional.of(result);
        if (result.refusal().isPresent()) {
            LOG.warn(
                    "locks are not extended, and end while objects are needed: objects={}, without a lock={}, first end={}, error={}",
                    result.objects(),
                    result.unlocked(),
                    result.firstEnd().orElseThrow(),
                    result.refusal().get());
        } else {
            LOG.info("locks checked: objects={}, extended={}", result.objects(), result.extended());
        }
        return new StepResult.Finished();
    }

    private static boolean isOurs(String key) {
        return key.equals(BucketEncryption.KEYS)
                || !(BucketEncryption.nameOfStored(key) instanceof ObjectName.Unknown);
    }
}
