// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.manifest.encryption.SwitchFiles;
import io.varve.manifest.key.BucketKeys;
import io.varve.objectstore.DeleteResult;
import io.varve.objectstore.ForwardingObjectStore;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.recovery.audit.Audit;
import io.varve.recovery.audit.AuditLevel;
import io.varve.recovery.audit.AuditOptions;
import io.varve.recovery.encryption.LiveSwitch;
import io.varve.recovery.encryption.OlderObjects;
import io.varve.recovery.repair.RepairRun;
import io.varve.recovery.restore.RecoveryOptions;
import io.varve.recovery.restore.RecoveryPlanner;
import io.varve.recovery.restore.RecoveryRun;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Goal: a switch to encryption may end at any request. Method: the bucket is copied after each
/// change, and each copy is audited, repaired, restored, and switched to its end.
final class SwitchPrefixesTest {
    @TempDir Path folder;
    private LivedCluster lived;
    private MasterKey master;
    private final List<Map<String, String>> prefixes = new ArrayList<>();

    @Test
    @Tag("long")
    @Tag("every-run")
    void eachPrefixIsAuditedRepairedAndRestoredAsThePlainBucket() throws Exception {
        lived = new LivedCluster(5);
        master = MasterKey.create(folder.resolve("key"), new SecureRandom());
        Map<String, String> objects = lived.objects();
        List<String> findings = findings(LivedCluster.store(objects, lived.clock));
        List<String> repairs = repairs(LivedCluster.store(objects, lived.clock));
        ObjectStore recording = new Recording(lived.store);
        SwitchFiles.announce(recording, master, 1);
        // Of a broker that died in the middle of a put.
        recording.put(BucketKeys.claim(2), ObjectBody.of(new byte[0]), PutMode.IF_ABSENT);
        prefixes.removeLast(); // no broker reserves before the switch
        encrypt(recording);
        assertThat(prefixes).hasSizeGreaterThan(2 * objects.size());

        for (int i = 0; i < prefixes.size(); i++) {
            ObjectStore left = LivedCluster.store(prefixes.get(i), lived.clock);
            assertThat(findings(open(left))).as("prefix %s", i).isEqualTo(findings);
            assertThat(repairs(open(left))).as("prefix %s", i).isEqualTo(repairs);

            RecoveryOptions options = RecoveryOptions.careful("t").withForce();
            assertThat(new RecoveryRun(open(left), options, lived.clock, _ -> {}).run().isWhole())
                    .as("prefix %s", i)
                    .isTrue();
            encrypt(left);

            Restored.matches(open(left), RecoveryPlanner.plan(open(left)), lived.cluster);
            assertThat(Restored.objects(left).keySet())
                    .as("prefix %s", i)
                    .filteredOn(key -> !key.startsWith("encrypted/objects/"))
                    .isSubsetOf("varve.json", BucketEncryption.KEYS, "encrypted/run");
        }
    }

    private ObjectStore open(ObjectStore stored) throws ObjectStoreException {
        return BucketEncryption.open(
                stored, Optional.of(master.file()), new SecureRandom(), lived.clock);
    }

    private void encrypt(ObjectStore stored) throws Exception {
        LiveSwitch live = new LiveSwitch(stored, master, Optional.empty(), lived.clock);
        KeyRing keys =
                BucketEncryption.isOn(stored)
                        ? BucketEncryption.keys(stored, master, lived.clock)
                        : live.begin();
        live.finish(keys, new OlderObjects(stored, keys, folder, new SecureRandom()));
    }

    private static List<String> findings(ObjectStore store) throws Exception {
        return Audit.run(store, AuditOptions.of(AuditLevel.BYTES)).findings().stream()
                .map(finding -> finding.kind() + " " + finding.key())
                .sorted()
                .toList();
    }

    private List<String> repairs(ObjectStore store) throws Exception {
        RepairRun.Settings settings =
                new RepairRun.Settings(
                        AuditLevel.BYTES,
                        false,
                        false,
                        folder,
                        "t",
                        Duration.ofHours(1),
                        lived.clock,
                        new SecureRandom());
        return RepairRun.run(store, settings).repairs().stream()
                .map(repair -> repair.state() + " " + repair.key())
                .sorted()
                .toList();
    }

    private final class Recording extends ForwardingObjectStore {
        Recording(ObjectStore store) {
            super(store);
        }

        @Override
        public synchronized ObjectInfo put(String key, ObjectBody body, PutMode mode)
                throws ObjectStoreException {
            ObjectInfo stored = super.put(key, body, mode);
            prefixes.add(lived.objects());
            return stored;
        }

        @Override
        public synchronized Map<String, DeleteResult> delete(Collection<String> keys)
                throws ObjectStoreException {
            Map<String, DeleteResult> results = super.delete(keys);
            prefixes.add(lived.objects());
            return results;
        }
    }
}
