// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.DeleteResult;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectSlice;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.StoreOperation;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import io.varve.objectstore.faulty.Fault;
import io.varve.objectstore.faulty.FaultyObjectStore;
import io.varve.objectstore.faulty.ScriptedFaults;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.encryption.OlderObjects;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryReport;
import io.varve.recovery.restore.RecoveryRun;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster's bucket that is switched to encryption, and then restored and audited.
class EncryptedRecoveryTest {
    @TempDir Path folder;
    private LivedCluster lived;
    private KeyRing keys;
    private Path keyFile;
    private final TreeMap<String, byte[]> before = new TreeMap<>();

    @BeforeEach
    void switchABucket() throws IOException {
        lived = new LivedCluster(5);
        for (ObjectInfo object : WholeObjects.list(lived.store, "")) {
            before.put(object.key(), WholeObjects.read(lived.store, object.key()));
        }
        keyFile = folder.resolve("key");
        keys =
                KeyRing.create(
                        lived.store, MasterKey.create(keyFile, new SecureRandom()), lived.clock);
    }

    private ObjectStore open() throws ObjectStoreException {
        return BucketEncryption.open(
                lived.store, Optional.of(keyFile), new SecureRandom(), lived.clock);
    }

    private OlderObjects older(ObjectStore bucket) {
        return new OlderObjects(bucket, keys, folder, new SecureRandom());
    }

    private void assertSameObjects() throws ObjectStoreException {
        ObjectStore opened = open();
        List<String> found = new ArrayList<>();
        for (ObjectInfo object : WholeObjects.list(opened, "")) {
            found.add(object.key());
            assertThat(WholeObjects.read(opened, object.key()))
                    .as(object.key())
                    .isEqualTo(before.get(object.key()))
                    .hasSize((int) object.bytes());
        }
        assertThat(found).containsExactlyElementsOf(before.keySet());
    }

    @Test
    void aBucketWithBothKindsIsRestored() throws Exception {
        assertSameObjects();

        RecoveryReport report =
                new RecoveryRun(open(), RecoveryOptions.careful("t"), lived.clock, step -> {})
                        .run();

        assertThat(report.isWhole()).isTrue();
        Restored.matches(open(), RecoveryPlanner.plan(open()), lived.cluster);
        assertThat(WholeObjects.list(lived.store, "generations/"))
                .as("what is new is encrypted")
                .noneMatch(object -> object.key().contains("00000002"));
    }

    @Test
    void aBucketWhoseOlderObjectsWereEncryptedIsAuditedAndRestored() throws Exception {
        older(lived.store).encrypt();

        assertSameObjects();
        assertThat(WholeObjects.list(lived.store, ""))
                .extracting(ObjectInfo::key)
                .allMatch(key -> key.startsWith("encrypted/") || key.equals("varve.json"));
        for (ObjectInfo object : WholeObjects.list(lived.store, EncryptedObjectStore.OBJECTS)) {
            assertThat(new String(WholeObjects.read(lived.store, object.key()), ISO_8859_1))
                    .doesNotContain("VRVPACK1", "format", "orders");
        }
        assertThat(Audit.run(open(), AuditOptions.of(AuditLevel.BYTES)).findings())
                .as("this cluster never wrote any topic.json")
                .allMatch(finding -> finding.key().endsWith("/topic.json"));
        assertThat(
                        new RecoveryRun(
                                        open(),
                                        RecoveryOptions.careful("t").withForce(),
                                        lived.clock,
                                        step -> {})
                                .run()
                                .isWhole())
                .isTrue();
        Restored.matches(open(), RecoveryPlanner.plan(open()), lived.cluster);
    }

    @Test
    void encryptingGoesOnWhereItWasInterrupted() throws Exception {
        String topics = EncryptedObjectStore.OBJECTS + "topics/";
        for (StoreOperation operation :
                List.of(StoreOperation.PUT, StoreOperation.GET, StoreOperation.DELETE)) {
            ScriptedFaults faults = new ScriptedFaults();
            faults.next(
                    1,
                    operation,
                    operation == StoreOperation.DELETE ? "topics/" : topics,
                    new Fault.Deny());
            OlderObjects interrupted = older(new FaultyObjectStore(lived.store, faults, _ -> {}));

            assertThatThrownBy(interrupted::encrypt)
                    .as("%s", operation)
                    .isInstanceOf(ObjectStoreException.Denied.class);
            assertSameObjects();
        }

        older(lived.store).encrypt();

        assertSameObjects();
    }

    @Test
    void whatABrokerDeletesMeanwhileStaysDeleted() throws Exception {
        String deleted =
                before.keySet().stream().filter(key -> key.contains("/journal/")).findFirst().get();

        older(new Deleting(lived.store, deleted)).encrypt();

        before.remove(deleted);
        assertSameObjects();
    }

    /// A broker deletes an object when it has just been encrypted.
    private static final class Deleting extends ForwardingObjectStore {
        private final ObjectStore store;
        private final String deleted;

        Deleting(ObjectStore store, String deleted) {
            super(store);
            this.store = store;
            this.deleted = deleted;
        }

        @Override
        public ObjectInfo put(String key, ObjectBody body, PutMode mode)
                throws ObjectStoreException {
            if (key.endsWith(deleted)) {
                var _ = store.delete(List.of(deleted, key));
            }
            return store.put(key, body, mode);
        }

        @Override
        public ObjectSlice get(String key, ByteRange range) throws ObjectStoreException {
            return store.get(key, range);
        }

        @Override
        public Optional<ObjectInfo> head(String key) throws ObjectStoreException {
            return store.head(key);
        }

        @Override
        public List<ObjectInfo> list(String prefix, String startAfter, int maxKeys)
                throws ObjectStoreException {
            return store.list(prefix, startAfter, maxKeys);
        }

        @Override
        public Map<String, DeleteResult> delete(Collection<String> keys)
                throws ObjectStoreException {
            return store.delete(keys);
        }

        @Override
        public Instant serverTime() throws ObjectStoreException {
            return store.serverTime();
        }
    }
}
