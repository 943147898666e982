// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import org.apache.kafka.common.Uuid;

/// One part of an event's description. A command prints the parts with commas between them, and a
/// page gives each its own form. Immutable.
public sealed interface Part {
    /// As a command prints it.
    String text();

    record Words(String text) implements Part {}

    record TopicId(Uuid id) implements Part {
        @Override
        public String text() {
            return "id=" + id;
        }
    }

    /// @param unit in the singular
    record Count(long count, String unit) implements Part {
        @Override
        public String text() {
            return unit + "s=" + count;
        }
    }

    record Change(String of, String from, String to) implements Part {
        @Override
        public String text() {
            return of + ": " + from + " -> " + to;
        }
    }
}
