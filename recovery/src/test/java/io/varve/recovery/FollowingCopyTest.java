// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.copy.CopyLog;
import io.varve.manifest.copy.CopyView;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.generation.ClusterIdentity;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.retired.RetiredList;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.CountingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.StoreOperation;
import io.varve.objectstore.UnwritableObjectStore;
import io.varve.objectstore.faulty.Fault;
import io.varve.objectstore.faulty.FaultyObjectStore;
import io.varve.objectstore.faulty.ScriptedFaults;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.copy.ClusterCopy;
import io.varve.recovery.copy.CopyOptions;
import io.varve.recovery.copy.Leftovers;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlan;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A copy that follows its source through accidents. `EveryMomentIsACrashTest` restores the moments
/// of a copy of real brokers.
class FollowingCopyTest {
    @TempDir Path folder;
    private LivedCluster lived;
    private MemoryObjectStore target;
    private ClusterCopy follower;

    @BeforeEach
    void live() throws IOException {
        lived = AuditedBuckets.lived(5);
        target = new MemoryObjectStore("target", lived.clock);
        follower = copier(target);
    }

    private CopyOptions options(boolean acceptLoss) {
        return CopyOptions.of(
                folder,
                Optional.empty(),
                acceptLoss,
                lived.clock,
                time -> {
                    if (!time.isZero()) {
                        lived.clock.pass(time);
                    }
                    return true;
                });
    }

    /// Its own clock stands still, so no full pass becomes due.
    private ClusterCopy timeless(ObjectStore from) {
        return new ClusterCopy(
                from,
                target,
                CopyOptions.of(
                        folder,
                        Optional.empty(),
                        false,
                        InstantSource.fixed(Instant.EPOCH),
                        options(false).pause()));
    }

    private ClusterCopy copier(ObjectStore to) {
        return new ClusterCopy(
                new UnwritableObjectStore(lived.store, lived.clock), to, options(false));
    }

    private void write() throws IOException {
        for (int i = 0; i < 2; i++) {
            lived.cluster.append("orders", 0, 1);
            lived.cluster.journalAll();
        }
    }

    private void requireAllInTheCopy() throws Exception {
        ObjectStore shown = CopyView.of(target);
        RecoveryPlan plan = RecoveryPlanner.plan(shown);
        assertThat(plan.lost()).isEmpty();
        Restored.matches(shown, plan, lived.cluster);
    }

    private static List<String> keys(ObjectStore store, String prefix) throws IOException {
        return WholeObjects.list(store, prefix).stream().map(ObjectInfo::key).toList();
    }

    private String deleteAnOldCheckpoint() throws IOException {
        String old = keys(lived.store, "shards/1/1-0/checkpoint/").getFirst();
        var _ = lived.store.delete(List.of(old));
        return old;
    }

    private void damage(String key) throws IOException {
        byte[] bytes = WholeObjects.read(lived.store, key);
        bytes[30] ^= 1;
        lived.store.put(key, ObjectBody.of(bytes), PutMode.OVERWRITE);
    }

    private void restore(ObjectStore store) throws Exception {
        assertThat(
                        new RecoveryRun(store, RecoveryOptions.careful("t"), lived.clock, _ -> {})
                                .run()
                                .isWhole())
                .isTrue();
    }

    @Test
    void newJournalsCostTheSameInALargeBucket() throws Exception {
        List<Long> requests = new ArrayList<>();
        write();
        for (int more : List.of(0, 3_000)) {
            for (int i = 0; i < more; i++) {
                lived.store.put("audits/old/" + i, ObjectBody.of(new byte[1]), PutMode.IF_ABSENT);
            }
            write();
            CountingObjectStore source = new CountingObjectStore(lived.store);
            ClusterCopy copy = timeless(source);
            copy.once();
            write();
            long before = source.counts().requests();

            assertThat(copy.step()).isInstanceOf(ClusterCopy.Journals.class);

            requests.add(source.counts().requests() - before);
            requireAllInTheCopy();
        }
        assertThat(requests).containsOnly(requests.getFirst());
    }

    @Test
    void aRestoredTopicTakesAFullPass() throws Exception {
        follower = timeless(lived.store);
        follower.once();
        lived.cluster.metadata(
                List.of(
                        new RestoredRow(1, 0, 0, ManifestRef.NONE, List.of())
                                .record(lived.cluster.id("users", 0))
                                .message()));
        lived.cluster.journalAll();

        assertThat(follower.step()).isInstanceOf(ClusterCopy.Whole.class);
    }

    @Test
    void aDeletionIsFollowedAfterTheWindowByAnyProcess() throws Exception {
        follower.once();
        String old = deleteAnOldCheckpoint();
        follower.once();

        lived.clock.pass(Duration.ofHours(23));
        assertThat(copier(target).once().deleted()).isZero();
        assertThat(CopyView.of(target).goneAtSource()).accepts(old).rejects("varve.json");
        lived.clock.pass(Duration.ofHours(3));
        assertThat(copier(target).once().deleted()).isOne();

        assertThat(target.head(old)).isEmpty();
        requireAllInTheCopy();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "topics/", "shards/", "shards/1/2-0/", "[gst]"})
    void anEmptiedSourceNeverEmptiesTheCopy(String start) throws Exception {
        follower.once();
        List<String> before = keys(CopyView.of(target), "");
        var _ =
                lived.store.delete(
                        keys(lived.store, "").stream()
                                .filter(key -> key.matches(start + ".*"))
                                .toList());

        for (int day = 0; day < 3; day++) {
            if (start.isEmpty()) {
                assertThatThrownBy(follower::step).hasMessageContaining("holds no cluster");
            } else {
                assertThat(follower.once().problems())
                        .hasSize(Math.min(day, 1))
                        .allMatch(problem -> problem.contains("deletes nothing"));
            }
            lived.clock.pass(Duration.ofDays(2));
        }

        assertThat(keys(CopyView.of(target), "")).isEqualTo(before);
        requireAllInTheCopy();
    }

    @Test
    void objectsThatAreOverwrittenAtTheSourceStayWholeInTheCopy() throws Exception {
        follower.once();
        lived.clock.pass(Duration.ofMinutes(1));
        List<String> journals = keys(lived.store, "shards/1/1-0/journal/");
        lived.store.put(
                journals.getLast(),
                ObjectBody.of(WholeObjects.read(lived.store, journals.getFirst())),
                PutMode.OVERWRITE);
        String segment = AuditedBuckets.firstSegment(lived.cluster, "orders");
        damage(segment);

        assertThat(follower.once().problems())
                .satisfiesExactly(
                        problem ->
                                assertThat(problem)
                                        .contains("changed at the source", journals.getLast()),
                        problem -> assertThat(problem).contains("damaged at the source", segment));
        requireAllInTheCopy();
    }

    @Test
    void aDamagedSourceIsCopiedOnlyOnRequestAndItsRepairIsFollowed() throws Exception {
        String segment = AuditedBuckets.firstSegment(lived.cluster, "orders");
        damage(segment);

        assertThatThrownBy(follower::once).hasMessageContainingAll(segment, "--accept-loss");
        assertThatThrownBy(() -> CopyView.of(target)).hasMessageContaining("unfinished copy");
        assertThat(new ClusterCopy(lived.store, target, options(true)).once().problems())
                .hasSize(1);

        lived.clock.pass(Duration.ofMinutes(1));
        damage(segment);
        assertThat(follower.once().problems()).isEmpty();
        requireAllInTheCopy();
    }

    @Test
    void aNewLossDoesNotTakeThePlaceOfAnAcceptedOne() throws Exception {
        String first = AuditedBuckets.firstSegment(lived.cluster, "orders");
        byte[] bytes = WholeObjects.read(lived.store, first);
        var _ = lived.store.delete(List.of(first));
        assertThat(new ClusterCopy(lived.store, target, options(true)).once().losses()).hasSize(1);
        assertThat(follower.once().losses()).hasSize(1);

        lived.store.put(first, ObjectBody.of(bytes), PutMode.IF_ABSENT);
        lived.cluster.createTopic("late", 1, Map.of());
        for (int i = 0; i < 2; i++) {
            lived.cluster.append("late", 0, 1);
            lived.cluster.journalAll();
            lived.cluster.segment(lived.cluster.id("late", 0));
        }
        String second = AuditedBuckets.firstSegment(lived.cluster, "late");
        var _ = lived.store.delete(List.of(second));

        assertThatThrownBy(follower::once).hasMessageContainingAll(second, "--accept-loss");
    }

    @Test
    void aRestoreInTheMiddleOfAPassTakesTheLastWholeOneAndEndsTheCopy() throws Exception {
        follower.once();
        ObjectStore reader = CopyView.of(target);
        List<String> whole = keys(reader, "");
        write();
        List<String> pending =
                keys(lived.store, "shards/").stream().filter(key -> !whole.contains(key)).toList();
        // The pass announces both journals, and its commit fails.
        ScriptedFaults faults =
                new ScriptedFaults()
                        .after(2, 100, StoreOperation.PUT, "copy/log/", new Fault.FailBefore());
        assertThatThrownBy(copier(new FaultyObjectStore(target, faults, _ -> {}))::once)
                .isInstanceOf(ObjectStoreException.class);
        assertThat(keys(target, "")).containsAll(pending);
        assertThat(keys(reader, "")).isEqualTo(whole);
        long end = RecoveryPlanner.plan(reader).partition("orders", 0).orElseThrow().endOffset();

        restore(reader);
        List<ObjectInfo> restored = WholeObjects.list(target, "");

        assertThat(RecoveryPlanner.plan(target).partition("orders", 0).orElseThrow().endOffset())
                .isEqualTo(end);
        assertThat(target.head(pending.get(1))).isEmpty();
        assertThat(Audit.run(CopyView.of(target), AuditOptions.of(AuditLevel.BYTES)).findings())
                .noneMatch(AuditFinding::isBad);
        assertThat(follower.step()).isInstanceOf(ClusterCopy.Refused.class);
        assertThatThrownBy(copier(target)::once).hasMessageContaining("in use");
        assertThat(WholeObjects.list(target, "")).isEqualTo(restored);
    }

    @Test
    void aRestoreByAnEarlierVersionEndsItToo() throws Exception {
        follower = timeless(lived.store);
        follower.once();
        restore(target);
        write();
        List<ObjectInfo> restored = WholeObjects.list(target, "");

        assertThat(follower.step()).isInstanceOf(ClusterCopy.Refused.class);
        assertThat(WholeObjects.list(target, "")).isEqualTo(restored);
    }

    @Test
    void anotherClusterAtTheSameUrlIsNotMixedIn() throws Exception {
        follower.once();
        var _ = lived.store.delete(keys(lived.store, ""));
        ClusterFiles.createIdentity(
                lived.store, new ClusterIdentity(1, "q5nKQQJgTsmYWsLDJmvKxA", 1));

        assertThatThrownBy(follower::once).hasMessageContaining("another cluster");
        requireAllInTheCopy();
    }

    @Test
    void ofTwoCopiersTheOlderWaitsUntilTheNewerStops() throws Exception {
        follower.once();
        ClusterCopy newer = copier(target);
        for (int i = 0; i < 30; i++) {
            write();
            assertThat(newer.step()).isNotInstanceOf(ClusterCopy.Standby.class);
            assertThat(follower.step()).isInstanceOf(ClusterCopy.Standby.class);
        }
        write();
        lived.clock.pass(Duration.ofMinutes(1));

        assertThat(follower.step()).isInstanceOf(ClusterCopy.Whole.class);
        requireAllInTheCopy();
        assertThat(keys(target, "copy/log/")).hasSizeLessThan(20);
    }

    @Test
    void aCopierThatSleptThroughManyEntriesCannotCommit() throws Exception {
        follower.once();
        CopyLog old = CopyLog.of(target).orElseThrow();
        for (int i = 0; i < 30; i++) {
            follower.step();
        }

        assertThat(old.commit(1, old.state().reached(), List.of())).isEmpty();
    }

    @Test
    void theClusterInAFormerCopyRetiresWhatWasWaitingUnlessItNeedsIt() throws Exception {
        follower.once();
        String old = deleteAnOldCheckpoint();
        String needed = AuditedBuckets.firstSegment(lived.cluster, "orders");
        var _ = lived.store.delete(List.of(needed));
        follower.once();
        assertThat(Leftovers.retire(target, target, 1, options(false))).isFalse();

        lived.store.put(
                needed, ObjectBody.of(WholeObjects.read(target, needed)), PutMode.IF_ABSENT);
        follower.once();

        assertThat(Leftovers.retire(target, target, 1, options(false))).isTrue();
        assertThat(
                        RetiredList.read(target, RetiredList.names(target, "retired/").getFirst())
                                .orElseThrow()
                                .objects())
                .containsOnlyKeys(old);
    }
}
