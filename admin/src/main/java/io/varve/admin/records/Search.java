// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.varve.admin.CommandFailure;
import io.varve.recovery.Failure;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a record must have. Every test takes a time that is linear in the record's size. Immutable.
public final class Search {
    static final int CHARS_MAX = 1_000;

    /// Where the search looks.
    public enum In {
        /// A part of the key, the value or a header; A to Z in either case.
        TEXT,
        /// The whole key.
        KEY,
        /// `NAME`, or `NAME=VALUE`.
        HEADER,
        /// A field of a JSON value: see [JsonField].
        FIELD
    }

    @FunctionalInterface
    private interface Test {
        boolean matches(StoredRecord record) throws StreamConstraintsException;
    }

    private final String words;
    private final Test test;

    private Search(String words, Test test) {
        this.words = words;
        this.test = test;
    }

    /// @param text blanks around it may be meant, or pasted with it: both are found
    public static Search of(In in, String text) throws CommandFailure {
        if (text.isEmpty() || text.length() > CHARS_MAX) {
            throw new CommandFailure(
                    new Failure(
                            "the search has " + text.length() + " characters",
                            "give 1 to " + CHARS_MAX));
        }
        return new Search(
                in + " " + text,
                switch (in) {
                    case TEXT -> text(new Needle(text.isBlank() ? text : text.strip()));
                    case KEY -> key(spellings(text));
                    case HEADER -> header(text.split("=", 2));
                    case FIELD -> field(JsonField.parse(text.strip()));
                });
    }

    private static List<ByteBuffer> spellings(String text) {
        return List.of(UTF_8.encode(text), UTF_8.encode(text.strip()));
    }

    private static boolean isOneOf(@Nullable ByteBuffer bytes, List<ByteBuffer> wanted) {
        return bytes != null && wanted.contains(bytes);
    }

    private static Test text(Needle needle) {
        return record ->
                needle.isIn(record.value())
                        || needle.isIn(record.key())
                        || (record.headerCount() > 0
                                && record.headers()
                                        .anyMatch(header ->
                                                needle.isIn(header.key())
                                                        || needle.isIn(header.value())));
    }

    private static Test key(List<ByteBuffer> wanted) {
        return record -> isOneOf(record.key(), wanted);
    }

    private static Test header(String[] parts) {
        List<ByteBuffer> key = spellings(parts[0]);
        List<ByteBuffer> value = parts.length == 1 ? List.of() : spellings(parts[1]);
        return record ->
                record.headers()
                        .anyMatch(header ->
                                isOneOf(header.key(), key)
                                        && (value.isEmpty() || isOneOf(header.value(), value)));
    }

    private static Test field(JsonField field) {
        return record -> record.value() != null && field.isIn(record.value());
    }

    /// @throws StreamConstraintsException the value is JSON beyond the parser's limits
    boolean matches(StoredRecord record) throws StreamConstraintsException {
        return test.matches(record);
    }

    @Override
    public String toString() {
        return words;
    }
}
