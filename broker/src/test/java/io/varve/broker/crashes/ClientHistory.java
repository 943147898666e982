// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/// What the clients of one generation asked for, and what they were told. Thread-safe.
final class ClientHistory {
    final List<ToldTopic> topics = new CopyOnWriteArrayList<>();

    /// By id.
    final Map<String, Sent> records = new ConcurrentHashMap<>();

    /// The steps of each cursor, in order.
    final Map<Step.Cursor, List<Step>> steps = new ConcurrentHashMap<>();

    private final AtomicLong lastId;

    ClientHistory() {
        this(new AtomicLong());
    }

    private ClientHistory(AtomicLong lastId) {
        this.lastId = lastId;
    }

    String nextId() {
        return Long.toString(lastId.incrementAndGet());
    }

    void add(Step step) {
        steps.computeIfAbsent(step.cursor(), _ -> new CopyOnWriteArrayList<>()).add(step);
    }

    /// The newest topic of this name.
    ToldTopic topic(String name) {
        return topics.reversed().stream()
                .filter(topic -> topic.name.equals(name))
                .findFirst()
                .orElseThrow();
    }

    /// The topic that a restore brought back, also if no client has learned its id.
    Optional<ToldTopic> find(Served.Topic served) {
        return topics.stream()
                .filter(topic ->
                        topic.id == null
                                ? topic.name.equals(served.name())
                                : served.id().equals(topic.id))
                .findFirst();
    }

    /// The history with which the next generation begins. All that the restore served counts as
    /// acknowledged, and all the rest as never sent.
    ClientHistory after(Served restored) {
        ClientHistory next = new ClientHistory(lastId);
        restored.topics().forEach(next::inherit);
        restored.offsets()
                .forEach((cursor, offset) -> {
                    Step step = new Step(cursor, false, offset, List.of(), List.of(), new Call());
                    step.commit().inherit();
                    next.add(step);
                });
        return next;
    }

    private void inherit(Served.Topic served) {
        ToldTopic topic =
                new ToldTopic(served.name(), served.partitions().size(), served.configs());
        topic.id = served.id();
        topic.creation.inherit();
        topics.add(topic);
        for (Served.Partition partition : served.partitions()) {
            Call trim = new Call();
            trim.inherit();
            topic.trims.add(new ToldTopic.Trim(partition.number(), partition.startOffset(), trim));
            partition
                    .records()
                    .forEach((offset, content) -> {
                        Sent sent = new Sent(topic, partition.number(), content, false);
                        sent.offset = offset;
                        sent.call.inherit();
                        records.put(content.id(), sent);
                    });
        }
    }
}
