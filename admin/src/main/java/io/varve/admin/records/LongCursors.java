// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.UUID;

/// Keeps the cursors that are too long for an address, and names them by their hash. The oldest are
/// dropped. Thread-safe.
final class LongCursors {
    /// Enough for about 300 partitions. The listener takes 16 KiB of headers, and a browser sends
    /// the address twice.
    static final int ADDRESS_CHARS_MAX = 4_000;

    static final int KEPT_CHARS_MAX = 8 << 20;

    /// Base64 does not have it.
    private static final String KEPT = "~";

    private final SequencedMap<String, String> kept = new LinkedHashMap<>();
    private long chars;

    synchronized String shorten(String cursor) {
        if (cursor.length() <= ADDRESS_CHARS_MAX) {
            return cursor;
        }
        String name = KEPT + UUID.nameUUIDFromBytes(cursor.getBytes(UTF_8));
        if (kept.putLast(name, cursor) == null) {
            chars += cursor.length();
        }
        while (chars > KEPT_CHARS_MAX) {
            chars -= kept.pollFirstEntry().getValue().length();
        }
        return name;
    }

    synchronized String expand(String next) throws CommandFailure {
        String cursor = next.startsWith(KEPT) ? kept.get(next) : next;
        if (cursor == null) {
            throw new CommandFailure(
                    CommandFailure.Kind.CONFLICT,
                    new Failure(
                            "this broker no longer knows where the read stood",
                            "start again, or read one partition at a time"));
        }
        return cursor;
    }
}
