// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.copy;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.copy.CopyState;
import io.varve.manifest.metadata.RestoreWindow;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.recovery.Finding;
import io.varve.recovery.RecoveryException;
import io.varve.recovery.snapshot.BucketSnapshot;
import io.varve.recovery.snapshot.Moment;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.zip.CRC32C;

/// What a restore would make of a bucket, in brief. Immutable.
///
/// @param losses also a newest tick that is not whole
/// @param missing objects that are named and not there, also where others stand in for them
/// @param reach the tick, and where each partition ends
/// @param windowMs the longest restore window
record RestoreCheck(
        List<String> losses,
        long missing,
        List<String> reach,
        Optional<Instant> restoredUntil,
        long windowMs) {
    private static final long DEFAULT_WINDOW_MS = Duration.ofDays(1).toMillis();

    /// Names the losses in the state of a copy.
    List<Integer> lossSums() {
        return losses.stream()
                .map(loss -> {
                    CRC32C sum = new CRC32C();
                    sum.update(loss.getBytes(StandardCharsets.UTF_8));
                    return (int) sum.getValue();
                })
                .toList();
    }

    /// Whether each loss was accepted before. Two holes in one partition have the same text.
    boolean isAcceptedIn(CopyState state) {
        List<Integer> accepted = state.reached().losses();
        return losses.size() <= accepted.size() && Set.copyOf(accepted).containsAll(lossSums());
    }

    /// For a bucket that cannot be read.
    static RestoreCheck unplanned(List<String> losses) {
        return new RestoreCheck(losses, 0, List.of(), Optional.empty(), DEFAULT_WINDOW_MS);
    }

    static RestoreCheck of(ObjectStore plain, long nowMs) throws ObjectStoreException {
        BucketSnapshot snapshot;
        try {
            snapshot = BucketSnapshot.at(plain, Moment.NEWEST_TICK);
        } catch (RecoveryException | CorruptObjectException e) {
            return unplanned(List.of(String.valueOf(e.getMessage())));
        }
        List<String> reach =
                new ArrayList<>(List.of(snapshot.lineage().source() + " " + snapshot.tick()));
        snapshot.topics()
                .forEach(topic ->
                        topic.partitions()
                                .forEach(plan -> reach.add(plan.id() + " " + plan.endOffset())));
        RestoreWindow window = RestoreWindow.of(snapshot.metadata());
        return new RestoreCheck(
                snapshot.findings().stream()
                        .filter(finding ->
                                finding.isLoss() || finding.kind() == Finding.Kind.INCOMPLETE_TICK)
                        .map(finding ->
                                finding.kind().label()
                                        + ": "
                                        + finding.message()
                                        + " ("
                                        + finding.key()
                                        + ")")
                        .toList(),
                snapshot.findings().stream()
                        .filter(finding -> finding.kind() == Finding.Kind.MISSING_OBJECT)
                        .count(),
                reach,
                snapshot.restoredUntil(),
                window.cluster().isEmpty() ? DEFAULT_WINDOW_MS : window.longestMs(nowMs));
    }
}
