// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;

/// The newest events of a group, for the report of a failure. Thread-safe.
final class Trace {
    private static final int EVENTS_MAX = 20_000;

    private record Event(long atNs, String what, Object subject) {}

    private final long beganNs = System.nanoTime();
    private final Deque<Event> events = new ArrayDeque<>();

    void add(String what) {
        add(what, "");
    }

    /// @param subject becomes text only in a report
    synchronized void add(String what, Object subject) {
        events.add(new Event(System.nanoTime(), what, subject));
        if (events.size() > EVENTS_MAX) {
            events.removeFirst();
        }
    }

    /// One line for each event up to this moment of [System#nanoTime], with its time in ms.
    synchronized List<String> until(long endNs) {
        return events.stream()
                .filter(event -> event.atNs() - endNs <= 0)
                .map(event ->
                        String.format(
                                Locale.ROOT,
                                "%9.1f %s %s",
                                (event.atNs() - beganNs) / 1e6,
                                event.what(),
                                event.subject()))
                .toList();
    }
}
