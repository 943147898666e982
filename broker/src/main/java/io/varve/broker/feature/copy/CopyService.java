// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.copy;

import io.micrometer.core.instrument.Gauge;
import io.varve.archiver.StepRecord;
import io.varve.archiver.StepResult;
import io.varve.broker.cluster.PlanMeter;
import io.varve.broker.config.CopyConfig;
import io.varve.broker.config.InvalidConfigException;
import io.varve.broker.metadata.Controller;
import io.varve.broker.service.BrokerContext;
import io.varve.broker.service.Jobs;
import io.varve.broker.service.Service;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.copy.CopyState;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.RequestMeter;
import io.varve.objectstore.StoreAccess;
import io.varve.objectstore.governed.GovernedBucket;
import io.varve.objectstore.governed.GovernorLimits;
import io.varve.objectstore.governed.Priority;
import io.varve.objectstore.governed.StoreGovernor;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.copy.ClusterCopy;
import io.varve.recovery.copy.CopyOptions;
import io.varve.recovery.copy.Leftovers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the copy in `archive.copy.bucket` while this broker is the controller. All its state is in
/// that bucket, so the next controller simply goes on. Owner: the job's thread; the lag may be read
/// by any.
public final class CopyService implements Service {
    private static final Logger LOG = LoggerFactory.getLogger(CopyService.class);
    private static final long LOOK_MS = 1_000;
    private static final Duration LAG_MAX = Duration.ofMinutes(15);
    private static final Duration HEALTH_INTERVAL = Duration.ofSeconds(10);

    /// After a failure that took a pass over all objects.
    private static final Duration RETRY = Duration.ofMinutes(1);

    private static final Duration LEFTOVERS_RETRY = Duration.ofHours(1);

    /// Parts of the heap: for a plan, and for the objects on their way. Never both at once.
    private static final int PLAN_PARTS = 5;

    private static final int OBJECT_PARTS = 10;

    private final BrokerContext broker;
    private final Controller controller;
    private final boolean copies;
    private final CountDownLatch closing = new CountDownLatch(1);
    private volatile @Nullable Running running;
    private volatile long copiedUntilMs;
    private volatile List<String> problems = List.of();
    private Instant retryAt = Instant.MIN;

    private record Running(ClusterCopy copy, ObjectStore target) {}

    public CopyService(BrokerContext broker) {
        this.broker = broker;
        controller = broker.controller();
        copies = CopyConfig.isSet(broker.config().values()) && !broker.isCopy();
        copiedUntilMs = broker.clock().millis();
        Gauge.builder("varve_bucket_copy_lag_seconds", this::lagSeconds)
                .description("how far the second bucket is behind the first")
                .register(broker.metrics());
    }

    @Override
    public void start(Jobs jobs) {
        if (copies) {
            jobs.step("bucket-copy", this::step);
            StepRecord health = jobs.record("bucket-copy-state");
            jobs.every("bucket-copy-watch", HEALTH_INTERVAL, () -> health.took(health()));
        }
        if (broker.bucketChangedMs() > 0 && !broker.isCopy()) {
            jobs.onController("copy-leftovers", broker, this::retireLeftovers);
        }
    }

    /// Before the first whole pass, it counts from the beginning of the copy.
    private long untilMs() {
        return Optional.ofNullable(running)
                .flatMap(now -> now.copy().state())
                .map(state ->
                        state.phase() == CopyState.Phase.FILLING
                                ? state.origin().sinceMs()
                                : state.reached().untilMs())
                .orElse(copiedUntilMs);
    }

    private double lagSeconds() {
        return copies && controller.active()
                ? Math.max(0, broker.clock().millis() - untilMs()) / 1e3
                : Double.NaN;
    }

    private StepResult health() {
        double lag = lagSeconds();
        if (lag > LAG_MAX.toSeconds()) {
            return new StepResult.Failed(
                    "the second bucket is behind", new RecoveryException("seconds=" + (long) lag));
        }
        return problems.stream()
                .findFirst()
                .<StepResult>map(first ->
                        new StepResult.Failed(
                                "the two buckets differ", new RecoveryException(first)))
                .orElseGet(StepResult.Finished::new);
    }

    private StepResult step() {
        if (!controller.active()) {
            release();
            copiedUntilMs = broker.clock().millis();
            problems = List.of();
            return new StepResult.Idle(LOOK_MS);
        }
        if (broker.clock().instant().isBefore(retryAt)) {
            return new StepResult.Waiting(LOOK_MS);
        }
        try {
            switch (opened().copy().step()) {
                case ClusterCopy.Refused(String why) -> throw new RecoveryException(why);
                case ClusterCopy.Whole whole -> problems = whole.problems();
                case ClusterCopy.Journals _, ClusterCopy.Standby _ -> {}
            }
            return new StepResult.Idle(ClusterCopy.PAUSE.toMillis());
        } catch (IOException | InvalidConfigException e) {
            release();
            return failed(e);
        } catch (RecoveryException | VersionTooNewException e) {
            retryAt = broker.clock().instant().plus(RETRY);
            return failed(e);
        } catch (PlanMeter.TooLarge e) {
            retryAt = broker.clock().instant().plus(RETRY);
            return failed(
                    new RecoveryException(
                            new Failure(
                                    String.valueOf(e.getMessage()),
                                    "give it more, or run `varve bucket copy --follow` instead")));
        }
    }

    private StepResult failed(Exception error) {
        return isWanted()
                ? new StepResult.Failed("cannot copy the bucket to archive.copy.bucket", error)
                : new StepResult.Waiting(LOOK_MS);
    }

    private boolean isWanted() {
        return closing.getCount() > 0 && controller.active();
    }

    private Running opened() throws IOException, InvalidConfigException {
        Running now = running;
        if (now == null) {
            CopyConfig config = CopyConfig.of(broker.config().values()).orElseThrow();
            CopyOptions options = options();
            try (Stream<Path> left = Files.list(Files.createDirectories(options.temporary()))) {
                for (Path file : left.toList()) {
                    Files.delete(file);
                }
            }
            var governor =
                    new StoreGovernor(
                            GovernorLimits.of(config.url(), config.settings().rates()),
                            System::nanoTime);
            ObjectStore target =
                    new GovernedBucket(
                                    ObjectStores.openExisting(
                                            config.url(),
                                            StoreAccess.of(config.settings(), governor)),
                                    governor,
                                    new RequestMeter())
                            .allAs(Priority.READ);
            now =
                    new Running(
                            new ClusterCopy(
                                    broker.storedBucket(Priority.BACKGROUND), target, options),
                            target);
            running = now;
            LOG.info("copying the bucket: archive.copy.bucket={}", target.url());
        }
        return now;
    }

    private CopyOptions options() {
        long heapBytes = Runtime.getRuntime().maxMemory();
        CopyOptions.Pause real = CopyOptions.Pause.until(closing);
        return new CopyOptions(
                broker.directory().root().resolve("copying"),
                broker.config().archive().bucketSettings().encryptionKeyFile(),
                false,
                heapBytes / OBJECT_PARTS,
                store -> new PlanMeter(store, heapBytes / PLAN_PARTS),
                broker.clock(),
                time -> real.goOnAfter(time) && isWanted());
    }

    private StepResult retireLeftovers() {

        try {
            return Leftovers.retire(
                            broker.storedBucket(Priority.BACKGROUND),
                            broker.bucket(Priority.BACKGROUND),
                            broker.identity().generation(),
                            options())
                    ? new StepResult.Stopped("done")
                    : new StepResult.Idle(LEFTOVERS_RETRY.toMillis());
        } catch (ObjectStoreException e) {
            return isWanted()
                    ? new StepResult.Failed("cannot retire what the former copy had kept", e)
                    : new StepResult.Waiting(LOOK_MS);
        } catch (PlanMeter.TooLarge e) {
            LOG.warn("objects that the former copy had kept stay for now: {}", e.getMessage());
            return new StepResult.Idle(LEFTOVERS_RETRY.toMillis());
        }
    }

    private void release() {
        Running now = running;
        copiedUntilMs = untilMs();
        running = null;
        if (now != null) {
            now.target().close();
        }
    }

    @Override
    public void close() {
        closing.countDown();
        release();
    }
}
