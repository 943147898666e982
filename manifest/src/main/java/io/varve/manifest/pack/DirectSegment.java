// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

/// The segment object that holds the bytes of a journal's section, and nothing else. The journal
/// only names it (docs/formats/pack-v2.md). The rest of its key is in the section. Immutable.
///
/// @param generation, random parts of the key
/// @param bytes size of the whole object
/// @param indexCrc CRC32C of its index
public record DirectSegment(int generation, long random, long bytes, int indexCrc) {
    /// In the key, where other segments have the manifest version that they were made for.
    public static final long MADE_FOR_VERSION = 0;

    public DirectSegment {
        if (generation < 1 || bytes <= 0) {
            throw new IllegalArgumentException(
                    "bad direct segment: generation=" + generation + ", bytes=" + bytes);
        }
    }
}
