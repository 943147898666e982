// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.copy.CopyLog;
import io.varve.manifest.copy.CopyState;
import io.varve.manifest.copy.CopyState.Phase;
import io.varve.manifest.generation.UnfinishedCopy;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.whole.PutOnce;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Failure;
import io.varve.recovery.RecoveryException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Copies a cluster's bucket into another, pass by pass (decision 0073). Objects go as they are
/// stored, so an encrypted copy opens with the same key. The source is only read.
///
/// Readers of the target see whole passes only, and are refused before the first. So a copy may be
/// interrupted anywhere, and any process can go on with it.
///
/// Owner: one thread; progress may be read by any.
public final class ClusterCopy {
    /// Between two passes of a follower. A pass waits up to a second more for its moment.
    public static final Duration PAUSE = Duration.ofSeconds(2);

    /// Listings and checks take at most this part of a follower's time, within the two limits.
    private static final int FULL_PASS_SHARE = 30;

    private static final Duration FULL_INTERVAL_MIN = Duration.ofSeconds(10);
    private static final Duration FULL_INTERVAL_MAX = Duration.ofMinutes(15);

    /// A follower that was overtaken goes on when the log has stood still for so long.
    private static final Duration STANDBY = Duration.ofSeconds(30);

    private static final int ROUNDS_MAX = 10;

    private final ObjectStore from;
    private final ObjectStore to;
    private final CopyOptions options;
    private final long writer = new SecureRandom().nextLong();
    private final AtomicLong put = new AtomicLong();
    private final AtomicLong bytesPut = new AtomicLong();
    private final AtomicLong vanished = new AtomicLong();
    private long deleted;
    private @Nullable JournalPass journals;
    private Instant fullDue = Instant.MIN;
    private @Nullable CopyTarget target;
    private long otherNumber;
    private Instant standbyEnd = Instant.MIN;
    private volatile @Nullable CopyState state;

    /// What this process has done.
    ///
    /// @param vanished objects that a living cluster deleted between the listing and the read
    public record Progress(long put, long bytesPut, long vanished) {}

    /// The outcome of a pass.
    public sealed interface Outcome {}

    /// All objects were compared.
    ///
    /// @param objects, bytes of the source that the target has
    /// @param deleted by this process so far
    /// @param checked false for an encrypted source without its key
    /// @param losses that were accepted
    /// @param problems the first objects that are damaged, changed or missing at the source
    public record Whole(
            long objects,
            long bytes,
            long deleted,
            boolean checked,
            Optional<Instant> restoredUntil,
            List<String> losses,
            List<String> problems)
            implements Outcome {}

    /// The newest journals were added.
    public record Journals() implements Outcome {}

    /// Another process copies into the target.
    public record Standby() implements Outcome {}

    /// The target must not be written to.
    public record Refused(String why) implements Outcome {}

    /// @param from, to as they are stored
    public ClusterCopy(ObjectStore from, ObjectStore to, CopyOptions options) {
        this.from = from;
        this.to = to;
        this.options = options;
    }

    public Progress progress() {
        return new Progress(put.get(), bytesPut.get(), vanished.get());
    }

    /// The target's state at the last look; empty before the first.
    public Optional<CopyState> state() {
        return Optional.ofNullable(state);
    }

    /// Copies all that the source has now. Takes the place of another copier.
    ///
    /// @throws RecoveryException the target is refused, or the source is not whole
    /// @throws ObjectStoreException run it again
    public Whole once() throws ObjectStoreException, RecoveryException {
        for (int round = 0; round < ROUNDS_MAX; round++) {
            target = null;
            journals = null;
            switch (step()) {
                case Whole whole -> {
                    return whole;
                }
                case Refused(String why) -> throw new RecoveryException(why);
                case Standby _, Journals _ -> options.await(PAUSE.multipliedBy(round));
            }
        }
        throw new RecoveryException(
                new Failure("another process copies into the target", "stop one of the two"));
    }

    /// One pass of a follower. After a failure the target is as it was, and a later pass may
    /// succeed.
    public Outcome step() throws ObjectStoreException, RecoveryException {
        JournalPass quick = journals;
        journals = null;
        CopyLog log = look();
        if (log != null && log.state().phase() == Phase.ENDED) {
            return new Refused(TargetCheck.TAKEN_OVER);
        }
        if (isStandby(log)) {
            return new Standby();
        }
        try {
            if (quick != null
                    && log != null
                    && log.state().writer() == writer
                    && options.clock().instant().isBefore(fullDue)
                    && quick.run()) {
                journals = quick;
                state = Objects.requireNonNull(target).state();
                return new Journals();
            }
            return full();
        } catch (ObjectStoreException e) {
            log = target == null ? null : look();
            if (log != null && log.state().phase() == Phase.ENDED) {
                return new Refused(TargetCheck.TAKEN_OVER);
            }
            if (isStandby(log)) {
                return new Standby();
            }
            throw e;
        } catch (CorruptObjectException e) {
            throw RecoveryException.damaged(e);
        }
    }

    private @Nullable CopyLog look() throws ObjectStoreException {
        CopyLog log = CopyLog.of(to).orElse(null);
        state = log == null ? null : log.state();
        return log;
    }

    private boolean isStandby(@Nullable CopyLog log) {
        if (log == null
                || target == null
                || log.state().writer() == writer
                || log.state().number() <= target.state().number()) {
            return false;
        }
        if (log.state().number() != otherNumber) {
            otherNumber = log.state().number();
            standbyEnd = options.clock().instant().plus(STANDBY);
        }
        return options.clock().instant().isBefore(standbyEnd);
    }

    /// A round fails if the source deleted what its moment needs, as during a long first pass. The
    /// next one is shorter. A loss that two rounds have is the source's own.
    private Outcome full() throws ObjectStoreException, RecoveryException {
        List<String> losses = List.of("the source is being switched to encryption");
        List<String> problems = List.of();
        boolean switching = false;
        for (int round = 1; round <= ROUNDS_MAX; round++) {
            CopySource source = CopySource.open(from, options);
            CopyLog log = look();
            Optional<String> refusal = TargetCheck.refusal(source, to, log);
            if (refusal.isPresent()) {
                return new Refused(refusal.get());
            }
            CopyTarget into = take(source, log == null ? begin() : log, round == 1);
            FullPass pass = new FullPass(source, into, options);
            Instant began = options.clock().instant();
            pass.copy();
            // An old object that was renewed or encrypted meanwhile looks new, and was left out.
            boolean early =
                    (into.isFilling() && pass.sawLater && round == 1)
                            || (source.isSwitching() && !switching);
            switching = source.isSwitching();
            if (early || pass.isOutdated()) {
                continue;
            }
            FullPass.Draft draft = pass.draft();
            List<String> now = draft.check().losses();
            boolean lasting = !now.isEmpty() && Set.copyOf(losses).containsAll(now);
            if (draft.check().isAcceptedIn(into.state()) || (lasting && options.acceptLoss())) {
                pass.commit(draft);
                committed(pass, into, began);
                return new Whole(
                        pass.objects,
                        pass.bytes,
                        deleted,
                        source.isReadable(),
                        draft.check().restoredUntil(),
                        now,
                        List.copyOf(pass.problems));
            }
            losses = now;
            problems = pass.problems;
            if (lasting) {
                break;
            }
        }
        throw new RecoveryException(
                new Failure(
                        "the source is not whole, so the copy stays as it was",
                        "findings="
                                + losses.size()
                                + ", first="
                                + losses.getFirst()
                                + (problems.isEmpty() ? "" : ", " + problems.getFirst()),
                        "run `varve bucket repair` on the source, or copy with --accept-loss"));
    }

    private CopyTarget take(CopySource source, CopyLog log, boolean mayBeInterrupted)
            throws ObjectStoreException {
        CopyTarget into = new CopyTarget(to, log, writer, source, options, this::count);
        target = into;
        if (log.state().writer() != writer || (mayBeInterrupted && log.state().hidesObjects())) {
            into.resume();
        }
        return into;
    }

    private void committed(FullPass pass, CopyTarget into, Instant began) {
        Instant now = options.clock().instant();
        long tookMs = Duration.between(began, now).minus(pass.copying).toMillis();
        fullDue =
                now.plusMillis(
                        Math.clamp(
                                tookMs * FULL_PASS_SHARE,
                                FULL_INTERVAL_MIN.toMillis(),
                                FULL_INTERVAL_MAX.toMillis()));
        deleted += pass.deleted;
        journals = pass.journals;
        state = into.state();
    }

    private CopyLog begin() throws ObjectStoreException, RecoveryException {
        if (WholeObjects.putOnce(to, BucketKeys.varveJson(), UnfinishedCopy.encode(from.url()))
                instanceof PutOnce.Theirs<?>) {
            throw new RecoveryException(
                    new Failure(
                            "somebody else has begun to use the target",
                            "name an empty bucket or prefix"));
        }
        long earlierMs = CopyLog.of(from).map(log -> log.state().origin().sinceMs()).orElse(0L);
        return CopyLog.begin(
                to,
                new CopyState.Origin(from.url(), Math.max(earlierMs + 1, options.clock().millis())),
                writer);
    }

    private void count(ObjectCopier.Done done) {
        put.addAndGet(done.put() ? 1 : 0);
        bytesPut.addAndGet(done.put() ? done.job().bytes() : 0);
        vanished.addAndGet(done.vanished() ? 1 : 0);
    }
}
