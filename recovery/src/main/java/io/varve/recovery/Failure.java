// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/// Tells why something cannot be done. A command prints it as one line; a page and a route show the
/// remedy apart. Immutable.
///
/// @param what is wrong
/// @param where as `key=value` pairs; may be empty
/// @param remedy what to do; may be empty
public record Failure(String what, String where, String remedy) implements Serializable {
    private static final String BEFORE_REMEDY = "; ";

    public Failure(String what, String remedy) {
        this(what, "", remedy);
    }

    /// Decodes a failure that has come as one text, because Kafka's protocol, a released call
    /// between brokers or a library has no field for a remedy. It is the inverse of [#line].
    public static Failure received(@Nullable String line) {
        String text = String.valueOf(line);
        int at = text.lastIndexOf(BEFORE_REMEDY);
        return at < 0
                ? new Failure(text, "")
                : new Failure(text.substring(0, at), text.substring(at + BEFORE_REMEDY.length()));
    }

    /// The failure that an exception tells of.
    public static Failure of(Throwable error) {
        return error instanceof Told told ? told.failure() : received(error.getMessage());
    }

    /// An exception that has the fields.
    public interface Told {
        Failure failure();
    }

    /// What is wrong, and where.
    public String message() {
        return where.isEmpty() ? what : what + ": " + where;
    }

    public String line() {
        return remedy.isEmpty() ? message() : message() + BEFORE_REMEDY + remedy;
    }
}
