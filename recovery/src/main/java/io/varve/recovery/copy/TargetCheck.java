// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.copy.CopyLog;
import io.varve.manifest.copy.CopyState;
import io.varve.manifest.copy.CopyState.Phase;
import io.varve.manifest.encryption.BucketEncryption;
import io.varve.manifest.generation.NestedClusters;
import io.varve.manifest.generation.UnfinishedCopy;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decides whether a bucket may be copied into. Writes nothing. Stateless.
final class TargetCheck {
    private static final String REMEDY = "name an empty bucket or prefix";

    static final String TAKEN_OVER =
            "the target is in use: a restore or a cluster has taken the copy over, so nothing is written there any more; "
                    + REMEDY;

    private TargetCheck() {}

    /// @return why not; empty for an empty bucket, and for a copy of this source that nobody has
    ///   taken over
    static Optional<String> refusal(CopySource source, ObjectStore to, @Nullable CopyLog log)
            throws ObjectStoreException {
        String url = source.stored().url();
        Optional<String> begun = UnfinishedCopy.sourceOf(to);
        if (begun.isPresent()) {
            return begun.filter(other -> !other.equals(url))
                    .map(other ->
                            "the target is not empty: "
                                    + UnfinishedCopy.message(other)
                                    + ", or "
                                    + REMEDY);
        }
        if (log == null) {
            Optional<ObjectInfo> first = new Listing(to).next();
            return first.isPresent()
                    ? Optional.of(
                            "the target is not empty: key=" + first.get().key() + "; " + REMEDY)
                    : NestedClusters.find(to)
                            .map(neighbour ->
                                    "no broker would start on the target: " + neighbour.text());
        }
        CopyState state = log.state();
        ObjectStore shown = new DraftStore(to, log::hides, Map.of());
        // A newer entry may explain what the listing shows: the pass will meet it.
        if (state.phase() == Phase.ENDED
                || (hasOwnLife(shown, source, state) && !log.isOvertaken())) {
            return Optional.of(TAKEN_OVER);
        }
        if (!state.origin().source().equals(url)) {
            return Optional.of(
                    "the target is not empty: it is a copy of "
                            + state.origin().source()
                            + "; give that URL as the source, or "
                            + REMEDY);
        }
        if (!isSameCluster(source, shown)) {
            return Optional.of(
                    source.isReadable()
                            ? "the target is the copy of another cluster than the source holds now, or one of them has lost its varve.json or keys; "
                                    + REMEDY
                            : "cannot tell whether the target is a copy of the cluster that the source holds now; give --key-file");
        }
        return Optional.empty();
    }

    private static boolean isSameCluster(CopySource source, ObjectStore copy)
            throws ObjectStoreException {
        try {
            return source.identityIn(copy).equals(source.identityIn(source.stored()));
        } catch (CorruptObjectException | VersionTooNewException _) {
            return false; // it has other keys
        }
    }

    /// Earlier versions restore and start in a copy without ending it.
    static boolean hasOwnLife(ObjectStore copy, CopySource source, CopyState state)
            throws ObjectStoreException {
        return WholeObjects.list(copy, source.storedKey(BucketKeys.CLAIMS_PREFIX)).stream()
                .map(object -> BucketEncryption.nameOfStored(object.key()))
                .anyMatch(name ->
                        name instanceof ObjectName.Alive
                                || (name instanceof ObjectName.Claim claim
                                        && claim.generation() > state.reached().generation()));
    }
}
