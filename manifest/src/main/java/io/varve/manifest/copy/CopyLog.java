// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.copy;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.copy.CopyState.Phase;
import io.varve.manifest.retired.KeyHashes;
import io.varve.manifest.whole.PutOnce;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.DeleteResult;
import io.varve.objectstore.ObjectKeys;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A copy's log up to one entry. Each entry is a put-if-absent, so copiers and a restore agree on
/// their order. Thread-safe.
public final class CopyLog {
    /// Old entries stay, so that a listing always meets one while others come and go.
    private static final int SPARE_ENTRIES = 8;

    /// Of a step that a copier may overtake.
    static final int TRIES_MAX = 20;

    private static final Pattern ENTRY = Pattern.compile(CopyState.LOG + "\\d{20}\\.json");

    private final ObjectStore bucket;
    private final CopyState state;

    /// Shared with later logs of the same base.
    private final KeyHashes hidden;

    private CopyLog(ObjectStore bucket, CopyState state, KeyHashes hidden) {
        this.bucket = bucket;
        this.state = state;
        this.hidden = hidden;
        hidden.addAll(state.keys());
    }

    /// @param bucket as it is stored
    /// @return empty when it never was a copy
    public static Optional<CopyLog> of(ObjectStore bucket) throws ObjectStoreException {
        return read(bucket, null);
    }

    /// One request while nothing is new.
    public CopyLog newest() throws ObjectStoreException {
        return read(bucket, this).orElse(this);
    }

    private static Optional<CopyLog> read(ObjectStore bucket, @Nullable CopyLog known)
            throws ObjectStoreException {
        for (int tries = 1; ; tries++) {
            List<String> later =
                    entries(bucket, known == null ? "" : CopyState.key(known.state.number()));
            if (later.isEmpty()) {
                return Optional.empty();
            }
            try {
                CopyState last = entry(bucket, later.getLast());
                CopyLog same = known != null && known.state.base() == last.base() ? known : null;
                KeyHashes hidden = same == null ? new KeyHashes() : same.hidden;
                for (long number = same == null ? last.base() : same.state.number() + 1;
                        number < last.number();
                        number++) {
                    hidden.addAll(entry(bucket, CopyState.key(number)).keys());
                }
                return Optional.of(new CopyLog(bucket, last, hidden));
            } catch (ObjectStoreException.NotFound e) {
                if (tries == TRIES_MAX) {
                    throw damaged(e);
                }
            }
        }
    }

    private static List<String> entries(ObjectStore bucket, String after)
            throws ObjectStoreException {
        List<String> keys = new ArrayList<>();
        WholeObjects.walk(bucket, CopyState.LOG, after, object -> keys.add(object.key()));
        keys.removeIf(ENTRY.asMatchPredicate().negate());
        return keys;
    }

    private static CopyState entry(ObjectStore bucket, String key) throws ObjectStoreException {
        try {
            return CopyState.decode(WholeObjects.read(bucket, key), key);
        } catch (CorruptObjectException e) {
            throw damaged(e);
        } catch (VersionTooNewException e) {
            throw new ObjectStoreException.Denied(String.valueOf(e.getMessage()), e);
        }
    }

    private static ObjectStoreException damaged(Exception cause) {
        return new ObjectStoreException.Denied(
                "the log of this copy is damaged: "
                        + cause.getMessage()
                        + "; delete the folder copy/ to use the objects as they are, and run `varve audit`",
                cause);
    }

    /// Puts the first entry, unless another process was faster.
    public static CopyLog begin(ObjectStore bucket, CopyState.Origin origin, long writer)
            throws ObjectStoreException {
        CopyState first =
                new CopyState(
                        1, 1, Phase.FILLING, writer, origin, CopyState.Reached.NOTHING, List.of());
        var _ = WholeObjects.putOnce(bucket, CopyState.key(1), first.encode());
        return of(bucket)
                .orElseThrow(() ->
                        new ObjectStoreException.Denied(
                                "the store does not list what was put: key=" + CopyState.key(1),
                                null));
    }

    public CopyState state() {
        return state;
    }

    /// @param key as it is stored
    public boolean hides(String key) {
        return key.startsWith(CopyState.FOLDER) || hidden.contains(key);
    }

    /// A cheap look for the next entry.
    public boolean isOvertaken() throws ObjectStoreException {
        return bucket.head(CopyState.key(state.number() + 1)).isPresent();
    }

    /// Hides objects that are about to be put. Nobody reads a copy that is filling, so its earlier
    /// entries do not count.
    ///
    /// @return empty when another process was faster
    public Optional<CopyLog> announce(long writer, List<String> keys) throws ObjectStoreException {
        return append(
                state.phase() == Phase.FILLING,
                state.phase(),
                writer,
                state.reached().with(state.reached().untilMs(), Map.of()),
                keys);
    }

    /// Shows all that was announced, and hides objects that are about to be deleted.
    ///
    /// @return empty when another process was faster
    public Optional<CopyLog> commit(long writer, CopyState.Reached reached, List<String> leaving)
            throws ObjectStoreException {
        return append(true, Phase.FOLLOWING, writer, reached, leaving);
    }

    /// Shuts all copiers out, and deletes the hidden objects. May be interrupted and repeated.
    ///
    /// @return false when another process was faster: try again with [#newest]
    public boolean end() throws ObjectStoreException {
        CopyLog ended =
                state.phase() == Phase.ENDED
                        ? this
                        : append(!state.hidesObjects(), Phase.ENDED, 0, state.reached(), List.of())
                                .orElse(null);
        if (ended == null || !ended.state.hidesObjects()) {
            return ended != null;
        }
        for (long number = state.base(); number <= state.number(); number++) {
            if (ended.isOvertaken()) {
                return true; // by another restore, which may be using these keys already
            }
            delete(bucket, entry(bucket, CopyState.key(number)).keys());
        }
        var _ = ended.append(true, Phase.ENDED, 0, state.reached(), List.of());
        return true;
    }

    private Optional<CopyLog> append(
            boolean isBase, Phase phase, long writer, CopyState.Reached reached, List<String> keys)
            throws ObjectStoreException {
        long number = state.number() + 1;
        CopyState next =
                new CopyState(
                        number,
                        isBase ? number : state.base(),
                        phase,
                        writer,
                        state.origin(),
                        reached,
                        keys);
        if (WholeObjects.putOnce(bucket, CopyState.key(number), next.encode())
                instanceof PutOnce.Theirs<?>) {
            return Optional.empty();
        }
        // The key may have been free because its entry was old, and deleted.
        List<String> all = entries(bucket, "");
        if (all.isEmpty() || !all.getLast().equals(CopyState.key(number))) {
            return Optional.empty();
        }
        if (isBase && all.size() > 2 * SPARE_ENTRIES) {
            delete(bucket, all.subList(0, all.size() - SPARE_ENTRIES));
        }
        return Optional.of(new CopyLog(bucket, next, isBase ? new KeyHashes() : hidden));
    }

    /// Deletes any number of objects, or fails.
    public static void delete(ObjectStore bucket, List<String> keys) throws ObjectStoreException {
        for (int at = 0; at < keys.size(); at += ObjectKeys.LIST_KEYS_MAX) {
            for (DeleteResult result :
                    bucket.delete(
                                    keys.subList(
                                            at,
                                            Math.min(keys.size(), at + ObjectKeys.LIST_KEYS_MAX)))
                            .values()) {
                if (result instanceof DeleteResult.Failed(ObjectStoreException error)) {
                    throw error;
                }
            }
        }
    }
}
