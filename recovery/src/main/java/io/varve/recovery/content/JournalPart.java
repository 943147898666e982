// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.content;

import io.varve.manifest.pack.PackSection;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Records of one partition that a journal holds. Immutable.
///
/// @param key the journal's whole key
/// @param fetched the section's bytes, unchecked, if they came with the index
public record JournalPart(String key, PackSection section, @Nullable ByteBuffer fetched) {
    public JournalPart(String key, PackSection section) {
        this(key, section, null);
    }
}
