// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.encryption;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.whole.JsonDocument;
import io.varve.manifest.whole.JsonFields;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.DeleteResult;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.encrypted.DataKey;
import io.varve.objectstore.encrypted.EncryptedObjectStore;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// The documents by which a command and running brokers agree on a switch to encryption
/// (docs/formats/encryption-switch-v1.md): its notice, and each broker's answer. They are in the
/// bucket as it is stored. Thread-safe.
public final class SwitchFiles {
    public static final String NOTICE = EncryptedObjectStore.FOLDER + "switch.json";
    static final String ANSWERS = EncryptedObjectStore.FOLDER + "switch/";

    private static final String NOTICE_FORMAT = "varve-switch";
    private static final String ANSWER_FORMAT = "varve-switch-answer";
    private static final int VERSION = 1;

    private SwitchFiles() {}

    /// Says that the bucket will be encrypted with this master key.
    ///
    /// @param round random; brokers answer each new one, which shows that they run now
    /// @param seal proves that the writer had the key
    public record Notice(long masterKey, long round, String seal) {
        boolean isFor(MasterKey master) {
            return seal.equals(sealOf(master));
        }

        /// @throws ObjectStoreException.Denied the notice is for another key
        public void require(MasterKey master) throws ObjectStoreException {
            if (!isFor(master)) {
                throw new ObjectStoreException.Denied(
                        "the bucket is prepared for another key: file="
                                + master.file()
                                + ", its key="
                                + DataKey.text(master.id())
                                + ", the bucket's="
                                + DataKey.text(masterKey)
                                + "; use that key, or run `varve bucket encrypt --prepare` with this one",
                        null);
            }
        }
    }

    private static String sealOf(MasterKey master) {
        return HexFormat.of()
                .formatHex(
                        DataKey.derive(
                                master.dataKey().secret(), "varve switch".getBytes(US_ASCII)));
    }

    /// Writes the notice, or replaces it by one of a new round.
    public static void announce(ObjectStore bucket, MasterKey master, long round)
            throws ObjectStoreException {
        byte[] bytes =
                JsonDocument.write(
                        NOTICE_FORMAT,
                        VERSION,
                        JsonDocument.node()
                                .put("masterKey", DataKey.text(master.id()))
                                .put("round", HexFormat.of().toHexDigits(round))
                                .put("seal", sealOf(master)));
        bucket.put(NOTICE, ObjectBody.of(bytes), PutMode.OVERWRITE);
    }

    /// Whether there is a notice, also a damaged one.
    public static boolean isAnnounced(ObjectStore bucket) throws ObjectStoreException {
        return bucket.head(NOTICE).isPresent();
    }

    /// @throws ObjectStoreException.Denied it is damaged or too new
    public static Optional<Notice> notice(ObjectStore bucket) throws ObjectStoreException {
        try {
            return WholeObjects.find(bucket, NOTICE).map(SwitchFiles::notice);
        } catch (CorruptObjectException | VersionTooNewException e) {
            throw new ObjectStoreException.Denied(
                    e.getMessage() + "; `varve bucket encrypt --prepare` writes it again", e);
        }
    }

    private static Notice notice(byte[] bytes) {
        JsonFields in = JsonDocument.read(bytes, NOTICE, NOTICE_FORMAT, VERSION);
        return in.finish(
                () -> new Notice(in.hex64("masterKey"), in.hex64("round"), in.text("seal")));
    }

    /// What a broker says in one round.
    public record Answer(long round, EncryptionStage stage) {}

    static void answer(ObjectStore bucket, String peer, Answer answer) throws ObjectStoreException {
        byte[] bytes =
                JsonDocument.write(
                        ANSWER_FORMAT,
                        VERSION,
                        JsonDocument.node()
                                .put("round", HexFormat.of().toHexDigits(answer.round()))
                                .put("stage", answer.stage().text()));
        bucket.put(ANSWERS + peer, ObjectBody.of(bytes), PutMode.OVERWRITE);
    }

    /// A broker's newest answer. A damaged one is none: the next round replaces it.
    public static Optional<Answer> answerOf(ObjectStore bucket, String peer)
            throws ObjectStoreException {
        String key = ANSWERS + peer;
        try {
            return WholeObjects.find(bucket, key).map(bytes -> answer(bytes, key));
        } catch (CorruptObjectException e) {
            return Optional.empty();
        }
    }

    private static Answer answer(byte[] bytes, String key) {
        JsonFields in = JsonDocument.read(bytes, key, ANSWER_FORMAT, VERSION);
        long round = in.hex64("round");
        String text = in.text("stage");
        EncryptionStage stage =
                Arrays.stream(EncryptionStage.values())
                        .filter(each -> each.text().equals(text))
                        .findFirst()
                        .orElseThrow(() -> in.corrupt("unknown stage"));
        return in.finish(() -> new Answer(round, stage));
    }

    /// Deletes the answers, and then the notice.
    public static void remove(ObjectStore bucket) throws ObjectStoreException {
        for (ObjectInfo answer : WholeObjects.list(bucket, ANSWERS)) {
            delete(bucket, answer.key());
        }
        delete(bucket, NOTICE);
    }

    private static void delete(ObjectStore bucket, String key) throws ObjectStoreException {
        if (bucket.delete(List.of(key)).get(key) instanceof DeleteResult.Failed(var error)) {
            throw error;
        }
    }
}
