// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.copy.CopyState;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.manifest.generation.BrokerAlive;
import io.varve.manifest.generation.ClusterFiles;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.StoreOperation;
import io.varve.objectstore.faulty.Fault;
import io.varve.objectstore.faulty.FaultyObjectStore;
import io.varve.objectstore.faulty.ScriptedFaults;
import io.varve.objectstore.memory.MemoryObjectStore;
import io.varve.objectstore.versions.AsOf;
import io.varve.objectstore.versions.AsOfObjectStore;
import io.varve.objectstore.versions.ObjectVersion;
import io.varve.objectstore.versions.VersionHistory;
import io.varve.objectstore.versions.VersionRules;
import io.varve.objectstore.versions.VersionRules.Versioning;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditFinding;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.copy.ClusterCopy;
import io.varve.recovery.copy.CopyOptions;
import io.varve.recovery.encryption.OlderObjects;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryRun;
import io.varve.recovery.topic.TopicPlanner;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A cluster's bucket that was emptied: planned as it was, and copied into a fresh one.
class PastBucketTest {
    @TempDir Path folder;
    private LivedCluster lived;
    private final History history = new History();
    private Instant whole;

    /// Versions of the cluster's bucket, taken when the test says so.
    private final class History implements VersionHistory {
        private final List<ObjectVersion> versions = new ArrayList<>();
        private final Map<String, byte[]> contents = new HashMap<>();
        private boolean marksDeletions = true;

        void record() throws ObjectStoreException {
            for (ObjectInfo object : WholeObjects.list(lived.store, "")) {
                if (contents.putIfAbsent(object.key(), WholeObjects.read(lived.store, object.key()))
                        == null) {
                    versions.add(
                            new ObjectVersion(
                                    object.key(),
                                    "1",
                                    object.bytes(),
                                    lived.clock.instant(),
                                    null,
                                    false));
                }
            }
            lived.clock.pass(Duration.ofSeconds(2));
        }

        /// How many objects belong into a copy.
        int copied() {
            return (int) contents.keySet().stream().filter(key -> !key.contains("/alive/")).count();
        }

        void removeForGood(Predicate<String> keys) {
            assertThat(versions.removeIf(version -> keys.test(version.key()))).isTrue();
        }

        @Override
        public void walk(String prefix, String startAfter, Instant time, Pages pages)
                throws ObjectStoreException {
            Stream<ObjectVersion> markers =
                    contents.keySet().stream()
                            .filter(_ -> marksDeletions)
                            .map(key ->
                                    ObjectVersion.deleteMarker(
                                            key, "2", lived.clock.instant(), true));
            var _ =
                    pages.take(
                            Stream.concat(versions.stream(), markers)
                                    .filter(version -> version.key().startsWith(prefix))
                                    .sorted(Comparator.comparing(ObjectVersion::key))
                                    .toList());
        }

        @Override
        public ObjectSlice get(ObjectVersion version, ByteRange.Span range) {
            return new ObjectSlice(
                    ByteBuffer.wrap(contents.get(version.key()))
                            .slice((int) range.position(), range.length()),
                    range.position(),
                    version.bytes());
        }
    }

    @BeforeEach
    void live() throws IOException {
        lived = AuditedBuckets.lived(5);
        ClusterFiles.sayAlive(
                lived.store, 1, new BrokerAlive("peer", 1, "host:1", lived.clock.millis()));
    }

    private void recordWhole() throws ObjectStoreException {
        history.record();
        whole = lived.clock.instant();
        lived.clock.pass(Duration.ofMinutes(1));
    }

    private ObjectStore then() throws ObjectStoreException {
        return then(VersionRules.NONE.with(Versioning.ON));
    }

    private ObjectStore then(VersionRules rules) throws ObjectStoreException {
        return new AsOfObjectStore(
                lived.store,
                history,
                rules,
                "",
                new AsOf(whole.toString(), lived.clock, ZoneOffset.UTC));
    }

    private static List<Finding> doubts(ObjectStore store) throws Exception {
        return RecoveryPlanner.plan(store).findings().stream()
                .filter(finding ->
                        finding.kind() == Finding.Kind.MISSING_VERSION
                                && finding.severity() != Finding.Severity.INFO)
                .toList();
    }

    private ClusterCopy.Progress copy(ObjectStore from, ObjectStore to) throws Exception {
        ClusterCopy copy =
                new ClusterCopy(
                        from,
                        to,
                        CopyOptions.of(folder, Optional.empty(), false, lived.clock, _ -> true));
        var _ = copy.once();
        return copy.progress();
    }

    private void writeOn() throws IOException {
        lived.cluster.append("orders", 0, 1);
        lived.cluster.journalAll();
        history.record();
    }

    @Test
    void theCopyOfThePastRestoresWithoutWaitingForItsBrokers() throws Exception {
        recordWhole();
        MemoryObjectStore fresh = new MemoryObjectStore(lived.clock);

        assertThat(doubts(then())).isEmpty();
        assertThat(Audit.run(then(), AuditOptions.of(AuditLevel.BYTES)).findings())
                .noneMatch(AuditFinding::isBad);
        assertThat(copy(then(), fresh).put()).isEqualTo(history.copied());
        assertThat(copy(then(), fresh).put()).as("repeated").isZero();

        assertThat(
                        new RecoveryRun(fresh, RecoveryOptions.careful("t"), lived.clock, _ -> {})
                                .run()
                                .isWhole())
                .isTrue();
        Restored.matches(fresh, RecoveryPlanner.plan(fresh), lived.cluster);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNewestJournalThatWasRemovedForGoodIsALoss(boolean marksDeletions) throws Exception {
        history.marksDeletions = marksDeletions;
        history.record();
        Set<String> older = Set.copyOf(history.contents.keySet());
        writeOn();
        Set<String> newest = new HashSet<>(history.contents.keySet());
        newest.removeAll(older);
        recordWhole();
        writeOn();
        assertThat(doubts(then())).isEmpty();

        history.removeForGood(newest::contains);

        assertThat(doubts(then()))
                .isNotEmpty()
                .allMatch(finding -> finding.isLoss() && newest.contains(finding.key()));
        assertThat(TopicPlanner.plan(then(), List.of("orders")).getFirst().lost())
                .extracting(Finding::kind)
                .contains(Finding.Kind.MISSING_VERSION);
    }

    @Test
    void aTimeThatALifecycleRuleHasPassedIsDoubted() throws Exception {
        recordWhole();
        lived.clock.pass(Duration.ofDays(3));
        history.removeForGood(key -> key.contains("/alive/"));

        ObjectStore store =
                then(
                        new VersionRules(
                                Versioning.ON,
                                Optional.empty(),
                                Optional.of(Duration.ofDays(2)),
                                List.of()));

        assertThat(doubts(store))
                .extracting(Finding::message)
                .satisfiesExactly(
                        message -> assertThat(message).contains("no broker wrote a heartbeat"),
                        message -> assertThat(message).contains("older than the 2 days"));
        assertThat(Audit.run(store, AuditOptions.of(AuditLevel.NAMES)).counts())
                .containsEntry("missing-version", 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInterruptedCopyCannotBeOpenedAndIsFinishedByTheNextRun(boolean encrypted)
            throws Exception {
        SecureRandom random = new SecureRandom();
        Optional<Path> key = Optional.of(folder.resolve("key")).filter(_ -> encrypted);
        if (encrypted) {
            new OlderObjects(
                            lived.store,
                            KeyRing.create(
                                    lived.store,
                                    MasterKey.create(key.orElseThrow(), random),
                                    lived.clock),
                            folder,
                            random)
                    .encrypt();
        }
        recordWhole();
        ObjectStore source = then();
        int objects = history.copied();

        // After so many puts, the first of which is the mark; the last two are the keys and
        // varve.json.
        for (int puts : List.of(1, 2, objects / 2, objects - 2, objects - 1)) {
            MemoryObjectStore fresh = new MemoryObjectStore(lived.clock);
            ScriptedFaults faults =
                    new ScriptedFaults()
                            .add(
                                    puts,
                                    1_000,
                                    request ->
                                            request.operation() == StoreOperation.PUT
                                                    && !request.key().startsWith(CopyState.FOLDER),
                                    new Fault.FailBefore());
            assertThatThrownBy(() -> copy(source, new FaultyObjectStore(fresh, faults, _ -> {})))
                    .isInstanceOf(ObjectStoreException.class);
            assertThatThrownBy(() ->
                            RecoveryPlanner.plan(
                                    BucketEncryption.open(fresh, key, random, lived.clock)))
                    .as("puts=" + puts)
                    .hasMessageContainingAll("unfinished copy", source.url());
            assertThatThrownBy(() -> copy(lived.store, fresh))
                    .as("another source")
                    .hasMessageContaining("not empty");

            assertThat(copy(source, fresh).put()).isEqualTo(objects - puts + 1);

            ObjectStore opened = BucketEncryption.open(fresh, key, random, lived.clock);
            Restored.matches(opened, RecoveryPlanner.plan(opened), lived.cluster);
        }
    }

    @Test
    void aTargetThatHoldsSomethingElseIsLeftAlone() throws Exception {
        for (MemoryObjectStore target :
                List.of(new MemoryObjectStore(lived.clock), AuditedBuckets.lived(6).store)) {
            target.put("notes.txt", ObjectBody.of(new byte[1]), PutMode.IF_ABSENT);
            List<ObjectInfo> before = WholeObjects.list(target, "");

            assertThatThrownBy(() -> copy(lived.store, target))
                    .isInstanceOf(RecoveryException.class)
                    .hasMessageContaining("not empty");
            assertThat(WholeObjects.list(target, "")).isEqualTo(before);
        }
    }

    @Test
    void aLargeObjectGoesThroughAFileAndATornPutIsNoticedAndMended() throws Exception {
        byte[] large = new byte[9 << 20];
        new Random(1).nextBytes(large);
        lived.store.put("large", ObjectBody.of(large), PutMode.IF_ABSENT);
        MemoryObjectStore fresh = new MemoryObjectStore(lived.clock);
        ScriptedFaults faults =
                new ScriptedFaults().next(1, StoreOperation.PUT, "large", new Fault.TearPut(100));

        assertThatThrownBy(() -> copy(lived.store, new FaultyObjectStore(fresh, faults, _ -> {})))
                .hasMessageContaining("key=large");
        copy(lived.store, fresh);

        assertThat(Arrays.equals(WholeObjects.read(fresh, "large"), large)).isTrue();
        assertThat(folder).isEmptyDirectory();
    }
}
