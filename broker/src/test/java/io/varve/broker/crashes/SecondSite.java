// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.copy.CopyLog;
import io.varve.manifest.copy.CopyState;
import io.varve.manifest.generation.UnfinishedCopy;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.UnwritableObjectStore;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.copy.ClusterCopy;
import io.varve.recovery.copy.CopyOptions;
import io.varve.recovery.restore.RecoveryPlanner;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;

/// Replays a bucket's history under a copier, and keeps the history of the copy. The source goes on
/// between any two requests of the copier, which is also stopped, and stays away for a while.
/// Owner: the test's thread.
final class SecondSite {
    /// The stores' time for a life, however many changes it has. A pass waits for a whole second.
    private static final Duration LIFE = Duration.ofSeconds(50);

    private static final int DRAINING_STEPS_MAX = 100;

    private final RandomGenerator random;
    private final Path folder;
    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    private final ObjectStore source = new MemoryObjectStore("source", now::get);
    private final RecordingBucket target = new RecordingBucket(new BucketHistory(List.of()));
    private final List<Instant> times = new ArrayList<>();
    private final SortedMap<String, Integer> counts = new TreeMap<>();
    private List<BucketHistory.Change> changes = List.of();
    private Duration perChange = LIFE;

    SecondSite(RandomGenerator random, Path folder) throws IOException {
        this.random = random;
        this.folder = folder;
    }

    private synchronized void play(long count) {
        for (int i = 0; i < count; i++) {
            now.set(now.get().plus(perChange));
            if (times.size() < changes.size()) {
                BucketHistory.Change change = changes.get(times.size());
                times.add(now.get());
                try {
                    if (change.content() == null) {
                        var _ = source.delete(List.of(change.key()));
                    } else {
                        source.put(
                                change.key(),
                                ObjectBody.of(List.of(change.content())),
                                PutMode.OVERWRITE);
                    }
                } catch (ObjectStoreException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    private synchronized boolean isOver() {
        return times.size() == changes.size();
    }

    private synchronized boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private ClusterCopy copier(Life life) {
        ObjectStore living =
                new ForwardingObjectStore(source) {
                    @Override
                    public ObjectSlice get(String key, ByteRange range)
                            throws ObjectStoreException {
                        play(oneIn(8) ? 1 : 0);
                        return super.get(key, range);
                    }

                    // No page is a snapshot.
                    @Override
                    public List<ObjectInfo> list(String prefix, String after, int maxKeys)
                            throws ObjectStoreException {
                        List<ObjectInfo> page = new ArrayList<>();
                        while (page.size() < maxKeys
                                && page.addAll(
                                        super.list(
                                                prefix,
                                                page.isEmpty() ? after : page.getLast().key(),
                                                Math.min(20, maxKeys - page.size())))) {
                            play(oneIn(4) ? 1 : 0);
                        }
                        return page;
                    }
                };
        ObjectStore timed =
                new ForwardingObjectStore(target) {
                    @Override
                    public Instant serverTime() {
                        return now.get();
                    }
                };
        return new ClusterCopy(
                new UnwritableObjectStore(living, now::get),
                timed,
                CopyOptions.of(
                        folder,
                        life.keyFile(),
                        false,
                        now::get,
                        time -> {
                            play(Math.ceilDiv(time.toNanos(), perChange.toNanos()));
                            return isOver() || !oneIn(changes.size() / 4);
                        }));
    }

    /// Follows a life to its end, and examines moments of the copy.
    ///
    /// @param earlier the life whose end the copy shows until it has the restore
    void follow(Life earlier, Life life, int moments, Examination examination) throws IOException {
        int begin = target.now().position();
        changes = life.bucket().changes();
        perChange = LIFE.dividedBy(changes.size() - times.size());
        long beganNs = System.nanoTime();
        play(begin == 0 ? life.first() + random.nextInt(100) : 0);
        ClusterCopy copy = copier(life);
        int draining = 0;
        while (CopyLog.of(target).map(log -> positionAt(log.state().reached().listedMs())).orElse(0)
                < changes.size()) {
            assertThat(isOver() ? draining++ : 0)
                    .as("the copy catches up: %s", counts)
                    .isLessThan(DRAINING_STEPS_MAX);
            String outcome;
            try {
                ClusterCopy.Outcome done = copy.step();
                assertThat(done).isNotInstanceOf(ClusterCopy.Refused.class);
                outcome =
                        done.getClass().getSimpleName()
                                + (done instanceof ClusterCopy.Whole whole ? whole.problems() : "");
            } catch (ObjectStoreException.Transient | RecoveryException e) {
                outcome = e.getMessage();
                play(oneIn(3) ? random.nextInt(changes.size() / 5) : 0);
                copy = copier(life);
            }
            counts.merge(outcome, 1, Integer::sum);
        }
        BucketHistory copied = target.history();
        for (int i = 0; i < moments; i++) {
            examine(
                    copied.prefix(
                            i == 0 ? copied.size() : random.nextInt(begin, copied.size()) + 1),
                    earlier,
                    life,
                    examination);
        }
        System.out.printf(
                "SecondSite: ms=%s, changes=%s, deletions=%s, %s%n",
                (System.nanoTime() - beganNs) / 1_000_000,
                copied.size(),
                copied.positionsAfter(
                                0,
                                change ->
                                        change.content() == null
                                                && !change.key().startsWith(CopyState.FOLDER))
                        .size(),
                counts);
        assertThat(examination.faults()).as("wrong restores of the second site").isEmpty();
    }

    private int positionAt(long ms) {
        return (int) times.stream().filter(time -> time.toEpochMilli() < ms).count();
    }

    /// The copy must pass every check of a crash at the source's moment that it claims.
    private void examine(BucketHistory left, Life earlier, Life life, Examination examination)
            throws IOException {
        ObjectStore bucket = left.bucket();
        CopyState state = CopyLog.of(bucket).map(CopyLog::state).orElse(null);
        if (state == null
                || state.phase() == CopyState.Phase.FILLING
                || (UnfinishedCopy.sourceOf(bucket).isPresent()
                        && bucket.head("encrypted/objects/varve.json").isEmpty())) {
            assertThatThrownBy(() -> RecoveryPlanner.plan(life.open(bucket)))
                    .hasMessageContaining("unfinished copy");
            counts.merge("refused", 1, Integer::sum);
            return;
        }
        int position = positionAt(state.reached().untilMs());
        Life then = position < life.first() ? earlier : life;
        Life opened = new Life(then.bucket(), then.first(), then.told(), life.keyFile());
        Crash crash =
                new Crash(
                        opened,
                        "second site at " + left.size() + ", source at " + position,
                        left,
                        position,
                        position);
        var _ = examination.examine(crash);
        if (oneIn(12)) {
            audit(crash, examination);
        }
        counts.merge(state.hidesObjects() ? "restored within a pass" : "restored", 1, Integer::sum);
    }

    /// Before and after a restore.
    private void audit(Crash crash, Examination examination) throws IOException {
        Verdicts verdicts = new Verdicts();
        ObjectStore bucket = crash.left().bucket();
        try {
            for (boolean restored : List.of(false, true)) {
                if (restored) {
                    Rehearsal.restore(crash.life().open(bucket));
                }
                Audit.run(crash.life().open(bucket), AuditOptions.of(AuditLevel.INDEXES))
                        .findings()
                        .stream()
                        .filter(AuditFinding::isBad)
                        .forEach(finding -> {
                            if (finding.severity() == Finding.Severity.WARNING) {
                                counts.merge("warning " + finding.kind(), 1, Integer::sum);
                            } else {
                                verdicts.wrong(
                                        "the audit finds "
                                                + finding.kind()
                                                + ", restored="
                                                + restored,
                                        finding);
                            }
                        });
            }
        } catch (RecoveryException e) {
            verdicts.wrong("the restore is refused", e);
        }
        examination.note(crash, "audits of a second site", verdicts);
    }
}
