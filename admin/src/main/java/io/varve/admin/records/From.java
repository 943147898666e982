// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Locale;

/// Where a read begins, and in which direction it goes.
public sealed interface From {
    /// Backward from the end.
    record Newest() implements From {}

    /// Forward from the first record.
    record Oldest() implements From {}

    /// The newest of the records that came since the last answer.
    record Live() implements From {}

    /// Forward from this offset, in every partition.
    record Offset(long offset) implements From {}

    /// Forward from the first record of this time or later.
    record Time(long timeMs) implements From {}

    default boolean isBackward() {
        return this instanceof Newest || this instanceof Live;
    }

    /// Takes offsets and times also as pages print them. A time without a zone is in UTC.
    static From parse(String text) throws CommandFailure {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "newest", "latest" -> new Newest();
            case "oldest", "earliest" -> new Oldest();
            case "live" -> new Live();
            case String number when number.matches("\\d{1,18}|\\d{1,3}(,\\d{3}){1,5}") ->
                    new Offset(Long.parseLong(number.replace(",", "")));
            default -> new Time(timeMs(text));
        };
    }

    private static long timeMs(String text) throws CommandFailure {
        String iso =
                text.toUpperCase(Locale.ROOT)
                        .replaceFirst(" ?UTC$", "Z")
                        .replaceFirst("^(\\d{4}-\\d\\d-\\d\\d)$", "$1T00:00")
                        .replaceFirst(" ", "T")
                        .replace(" ", "");
        try {
            return Math.max(
                    0,
                    OffsetDateTime.parse(iso.matches(".*(Z|[+-]\\d\\d:\\d\\d)") ? iso : iso + "Z")
                            .toInstant()
                            .toEpochMilli());
        } catch (DateTimeParseException | ArithmeticException _) {
            throw new CommandFailure(
                    new Failure(
                            "not a position",
                            "from=" + text,
                            "give an offset, a time such as 2026-01-31 12:00 (UTC), newest, oldest or live"));
        }
    }
}
