// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.tables;

/// A column of a table.
///
/// @param optional whether a value may be null
public record Column(String name, Type type, boolean optional) {
    /// What its values are in Java.
    public enum Type {
        /// `String`
        TEXT,
        /// `Integer`
        INT,
        /// `Long`
        LONG,
        /// `Instant`, to the microsecond
        TIME,
        /// `byte[]`
        BYTES,
        /// Kafka's `Header[]`
        HEADERS
    }

    public static Column of(String name, Type type) {
        return new Column(name, type, false);
    }

    public static Column optional(String name, Type type) {
        return new Column(name, type, true);
    }
}
