// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.snapshot;

import io.varve.manifest.PartitionId;
import io.varve.manifest.checkpoint.JournalRef;
import io.varve.manifest.pack.PackIndex;
import io.varve.manifest.pack.PackSection;
import io.varve.recovery.content.JournalPart;
import java.nio.ByteBuffer;
import java.util.Map;

/// A journal that is part of a shard's history, and what its index says. Immutable.
///
/// @param fetched unchecked bytes of the sections that came with the index
/// @param thinned only its index is left
record Journal(
        JournalRef ref, PackIndex index, Map<PartitionId, ByteBuffer> fetched, boolean thinned) {
    JournalPart part(PackSection section) {
        return thinned
                ? JournalPart.ofThinned(ref.key(), section)
                : new JournalPart(ref.key(), section, fetched.get(section.partition()), null);
    }
}
