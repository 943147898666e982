// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.history;

import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.pack.PackFacts;
import io.varve.manifest.pack.PackKind;
import io.varve.objectstore.ObjectInfo;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Finds journals that a replaced leader put late, so that readers can pass over them.
///
/// Once the real journal under its next key is deleted, such a leader puts its own. That one ends
/// elsewhere, so its next journal begins inside a real one. Committed entries never change, so it
/// only repeats them. Immutable.
public final class StrayJournals {
    private final Set<String> keys;

    /// @param journals of one shard
    public StrayJournals(List<ObjectInfo> journals) {
        keys = journals.stream().map(ObjectInfo::key).collect(Collectors.toUnmodifiableSet());
    }

    /// A journal that reaches further is no stray unless another one goes on in its place.
    ///
    /// @param readEnd end (exclusive) of the entries that earlier journals had
    public boolean isStray(PackFacts journal, long readEnd) {
        return journal.kind() == PackKind.JOURNAL
                && journal.firstIndex() < readEnd
                && (journal.endIndex() <= readEnd
                        || keys.contains(BucketKeys.journal(journal.shard(), readEnd)));
    }
}
