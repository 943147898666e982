// SPDX-License-Identifier: Apache-2.0
package io.varve.archiver;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackVerification;
import io.varve.manifest.pack.PackWriter;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.PutMode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Puts one segment object under a name that is its own, and makes sure that the bucket has it:
/// only then may a manifest name it.
///
/// ```
/// PUTTING --stored--> VERIFYING --read back, right--> DONE
///    |  ^---absent---+                                 ^
///    +-------stored, the store verifies uploads--------+
/// ```
///
/// Owner: the stepper that drives it.
final class SegmentUpload {
    private final ArchiveContext context;
    private final String key;
    private final PackWriter.Written pack;
    private @Nullable PackVerification verification;

    /// Whether an attempt may have stored it.
    private boolean isDoubtful;

    SegmentUpload(ArchiveContext context, String key, PackWriter.Written pack) {
        this.context = context;
        this.key = key;
        this.pack = pack;
    }

    /// One request.
    ///
    /// @return true when the object is there, as it was sent
    /// @throws CorruptObjectException what is there differs from what was sent
    boolean step() throws ObjectStoreException {
        PackVerification running = verification;
        if (running != null) {
            PackIndex back = running.step();
            if (back != null) {
                checkSame(back.objectBytes(), back.indexCrc() == pack.index().indexCrc());
            }
            return back != null;
        }
        boolean stored = isDoubtful ? isThere() : put();
        if (!stored) {
            return false;
        }
        if (context.settings().verification() == StoreVerification.BY_STORE) {
            return true;
        }
        verification = new PackVerification(context.store(), key, pack.index().objectBytes());
        return false;
    }

    private boolean put() throws ObjectStoreException {
        try {
            context.store().put(key, pack.body(), PutMode.IF_ABSENT);
            return true;
        } catch (ObjectStoreException.AlreadyExists e) {
            isDoubtful = true; // by an earlier attempt: nobody else uses the name
            return false;
        } catch (ObjectStoreException.Transient e) {
            isDoubtful = true;
            throw e;
        }
    }

    private boolean isThere() throws ObjectStoreException {
        Optional<ObjectInfo> there = context.store().head(key);
        isDoubtful = false;
        there.ifPresent(object -> checkSame(object.bytes(), true));
        return there.isPresent();
    }

    private void checkSame(long bytes, boolean sameIndex) {
        if (bytes != pack.index().objectBytes() || !sameIndex) {
            throw new CorruptObjectException(
                    "segment in the bucket differs from the one written: key="
                            + key
                            + ", bytes="
                            + bytes
                            + ", expected="
                            + pack.index().objectBytes());
        }
    }
}
