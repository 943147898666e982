// SPDX-License-Identifier: Apache-2.0
package io.varve.recovery.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/// Collects the events that were asked for, in bounded memory. What happens again and again to one
/// topic or group is joined, so that it does not drown the rest. Thread-safe.
final class Events {
    /// Of one kind about one thing, the newest stay apart and all older ones count as one.
    static final int APART_MAX = 10;

    /// Beyond this the oldest are only counted.
    static final int EVENTS_MAX = 20_000;

    private static final int NOTES_MAX = 20;

    private final Timeline.Query query;
    private final ReentrantLock lock = new ReentrantLock();

    // all guarded by the lock
    private final Map<Subject, List<Event>> bySubject = new HashMap<>();
    private final Set<String> notes = new LinkedHashSet<>();
    private int size;
    private long dropped;

    private record Subject(
            Event.Kind kind, @Nullable String topic, @Nullable String group, String detail) {
        static Subject of(Event event) {
            Event.Setting setting = event.setting();
            return new Subject(
                    event.kind(),
                    event.topic(),
                    event.group(),
                    setting == null
                            ? Objects.toString(event.stretch(), "")
                            : setting.scope() + " " + setting.of() + " " + setting.name());
        }
    }

    Events(Timeline.Query query) {
        this.query = query;
    }

    Timeline.Query query() {
        return query;
    }

    void add(Event event) {
        if (event.lastTime().isBefore(query.since())
                || event.time().isAfter(query.until())
                || (event.topic() != null && !query.covers(event.topic()))) {
            return;
        }
        lock.lock();
        try {
            List<Event> same = bySubject.computeIfAbsent(Subject.of(event), _ -> new ArrayList<>());
            same.add(event);
            same.sort(Comparator.comparing(Event::time));
            if (same.size() > APART_MAX) {
                Event oldest = same.removeFirst();
                same.set(0, oldest.plus(same.getFirst()));
            } else if (++size > EVENTS_MAX) {
                dropOlderHalf();
            }
        } finally {
            lock.unlock();
        }
    }

    private void dropOlderHalf() {
        for (Event event : sorted().subList(0, size / 2)) {
            bySubject.computeIfPresent(
                    Subject.of(event),
                    (_, same) -> same.remove(event) && same.isEmpty() ? null : same);
            dropped++;
            size--;
        }
    }

    /// Says in which way the events are incomplete.
    void note(String text) {
        lock.lock();
        try {
            if (notes.size() < NOTES_MAX) {
                notes.add(text);
            }
        } finally {
            lock.unlock();
        }
    }

    /// Oldest first. This and the following are for when all are added.
    List<Event> sorted() {
        return bySubject.values().stream()
                .flatMap(List::stream)
                .sorted(
                        Comparator.comparing(Event::time)
                                .thenComparing(Event::kind)
                                .thenComparing(Event::what))
                .toList();
    }

    long dropped() {
        return dropped;
    }

    List<String> notes() {
        return List.copyOf(notes);
    }
}
