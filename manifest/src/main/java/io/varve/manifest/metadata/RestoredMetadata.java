// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import io.varve.manifest.checkpoint.CheckpointStore;
import io.varve.manifest.generation.Cut;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import org.apache.kafka.image.MetadataImage;

/// Reads the metadata of a restored generation without its journals. Stateless.
public final class RestoredMetadata {

    private RestoredMetadata() {}

    /// As of the generation's newest checkpoint that can be read; empty when there is none.
    public static MetadataImage read(ObjectStore store, Cut cut) throws ObjectStoreException {
        for (Cut.ShardCut shard : cut.shards()) {
            if (shard.to().isMetadata()) {
                return CheckpointStore.newestUsable(store, shard.to(), Long.MAX_VALUE)
                        .checkpoint()
                        .map(checkpoint -> MetadataFold.from(checkpoint.metadata()).image())
                        .orElse(MetadataImage.EMPTY);
            }
        }
        return MetadataImage.EMPTY;
    }
}
