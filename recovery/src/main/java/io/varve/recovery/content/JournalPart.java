// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.content;

import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Records of one partition that a journal holds. Immutable.
///
/// @param key the journal's whole key
/// @param fetched the section's bytes, unchecked, if they came with the index
/// @param thinned null when the object that held the records is there; otherwise only [#batches]
///   and [#holders] lead to them
public record JournalPart(
        String key,
        PackSection section,
        @Nullable ByteBuffer fetched,
        @Nullable Whereabouts thinned) {
    public JournalPart(String key, PackSection section) {
        this(key, section, null, null);
    }

    /// A section of a journal of which only the index is left.
    public static JournalPart ofThinned(String key, PackSection section) {
        return new JournalPart(key, section, null, section.isDirect() ? null : Whereabouts.UNKNOWN);
    }

    /// Whether the records are read from the direct segment that the journal names.
    public boolean isDirect() {
        return section.isDirect() && thinned == null;
    }

    /// The key of the journal, or of the direct segment that it names.
    public String objectKey() {
        return section.objectKey(key);
    }

    /// Its batches, checked. Of a thinned journal, those before the plan's archived end may be left
    /// out.
    public ByteBuffer batches(ObjectStore store) throws ObjectStoreException {
        return thinned == null
                ? PackReader.readSection(store, key, section)
                : thinned.read(store, key, section);
    }

    /// Sections that hold its records, in objects that exist. One of a segment may begin earlier
    /// and end later.
    public List<JournalPart> holders(ObjectStore store) throws ObjectStoreException {
        if (thinned == null) {
            return List.of(this);
        }
        List<JournalPart> holders = new ArrayList<>();
        for (Whereabouts.Span span : thinned.spans()) {
            holders.add(
                    new JournalPart(
                            span.key(),
                            BucketKeys.parse(span.key()) instanceof ObjectName.Segment
                                    ? PackReader.open(store, span.key())
                                            .sectionIn(span.key(), section.partition())
                                    : section.at(span.position())));
        }
        return holders;
    }
}
