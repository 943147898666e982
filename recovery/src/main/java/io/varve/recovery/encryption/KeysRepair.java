// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.encryption;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.encryption.KeyRing;
import io.varve.manifest.encryption.MasterKey;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ParallelReads;
import io.varve.objectstore.encrypted.DataKey;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import io.varve.recovery.repair.Repair;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Makes `encrypted/keys.json` again from the master keys, of which each stands for one data key.
///
/// It first reads the header of every encrypted object. With a data key left out, intact objects
/// would look damaged, and a later repair could give them up. Owner: one thread.
public final class KeysRepair {
    private static final int PAGE_KEYS = 1_000;
    private static final int AT_ONCE = 16;

    /// Unknown data keys that a message names.
    private static final int NAMED_MAX = 5;

    private final ObjectStore bucket;
    private final MasterKey master;
    private final List<MasterKey> earlier;
    private final InstantSource clock;

    /// @param bucket an encrypted one, as it is stored
    /// @param master the key that is to open the bucket
    /// @param earlier keys that rotations have replaced
    public KeysRepair(
            ObjectStore bucket, MasterKey master, List<MasterKey> earlier, InstantSource clock) {
        this.bucket = bucket;
        this.master = master;
        this.earlier = List.copyOf(earlier);
        this.clock = clock;
    }

    /// Empty when nothing is wrong with the keys.
    ///
    /// @param write false: only say what could be done
    /// @param acceptLoss write the keys although they do not open all objects
    /// @throws ObjectStoreException.Denied the keys are intact, and another master key opens them
    public Optional<Repair> run(boolean write, boolean acceptLoss) throws ObjectStoreException {
        KeyRing keys;
        try {
            keys = KeyRing.open(bucket, master, clock);
        } catch (CorruptObjectException e) {
            return Optional.of(rebuild(String.valueOf(e.getMessage()), write, acceptLoss));
        }
        List<MasterKey> lacking = earlier.stream().filter(key -> !keys.has(key)).toList();
        if (lacking.isEmpty()) {
            return Optional.empty();
        }
        if (write) {
            keys.addEarlier(lacking);
        }
        return Optional.of(
                new Repair(
                        BucketEncryption.KEYS,
                        "it lacks earlier keys",
                        state(write),
                        files(lacking)));
    }

    private Repair rebuild(String wrong, boolean write, boolean acceptLoss)
            throws ObjectStoreException {
        List<MasterKey> given = new ArrayList<>(List.of(master));
        given.addAll(earlier);
        Census census = census();
        Map<Long, Long> unknown = new TreeMap<>(census.byDataKey());
        given.forEach(key -> unknown.remove(key.dataKeyId()));
        boolean opensNone = !unknown.isEmpty() && unknown.equals(census.byDataKey());
        if (opensNone || (!unknown.isEmpty() && !acceptLoss)) {
            return new Repair(
                    BucketEncryption.KEYS,
                    wrong,
                    Repair.State.IMPOSSIBLE,
                    (opensNone
                                    ? "the given keys open no object: "
                                    : "some objects need another key: ")
                            + named(unknown)
                            + "; give the newest key with --key-file and each earlier one with --old-key-file, or take the object from the store's old versions"
                            + (opensNone ? "" : "; --accept-loss gives those objects up"));
        }
        if (write) {
            KeyRing.rebuild(bucket, master, earlier, census.plain() > 0);
        }
        return new Repair(
                BucketEncryption.KEYS,
                wrong,
                state(write),
                files(given)
                        + (unknown.isEmpty()
                                ? ""
                                : "; objects of other keys count as damaged: " + named(unknown))
                        + (census.plain() == 0
                                ? ""
                                : "; objects that are not encrypted are trusted too, `varve bucket encrypt` encrypts them: objects="
                                        + census.plain()));
    }

    /// @param byDataKey how many encrypted objects name each data key
    /// @param plain how many of Varve's objects are not encrypted
    private record Census(Map<Long, Long> byDataKey, long plain) {}

    private Census census() throws ObjectStoreException {
        Map<Long, Long> byDataKey = new TreeMap<>();
        long plain = 0;
        List<ObjectInfo> page = bucket.list("", "", PAGE_KEYS);
        while (!page.isEmpty()) {
            List<ObjectInfo> encrypted =
                    page.stream()
                            .filter(object -> object.key().startsWith(EncryptedObjectStore.OBJECTS))
                            .toList();
            for (OptionalLong id :
                    ParallelReads.map(
                            AT_ONCE,
                            encrypted,
                            object -> EncryptedObjectStore.dataKeyId(bucket, object))) {
                id.ifPresent(found -> byDataKey.merge(found, 1L, Long::sum));
            }
            plain += page.stream().filter(OlderObjects::isOurs).count();
            page = bucket.list("", page.getLast().key(), PAGE_KEYS);
        }
        return new Census(byDataKey, plain);
    }

    private static Repair.State state(boolean written) {
        return written ? Repair.State.DONE : Repair.State.POSSIBLE;
    }

    private static String files(List<MasterKey> keys) {
        return keys.stream().map(key -> key.file().toString()).collect(Collectors.joining(", "));
    }

    private static String named(Map<Long, Long> objectsByDataKey) {
        return objectsByDataKey.entrySet().stream()
                .limit(NAMED_MAX)
                .map(row ->
                        "dataKey="
                                + DataKey.text(row.getKey())
                                + " ("
                                + row.getValue()
                                + " objects)")
                .collect(Collectors.joining(", "));
    }
}
