// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.recovery.restore.RecoveryPlan;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// A restore beside the history of the clients. Immutable.
final class Restored {
    final Crash crash;
    final RecoveryPlan plan;
    final Served served;
    final ClientHistory told;
    private final Map<ToldTopic, Served.Topic> topics = new HashMap<>();
    private final Map<String, Long> offsetsById = new HashMap<>();
    private final Map<Key, Long> newestOfKey = new HashMap<>();

    private record Key(ToldTopic topic, int partition, String key) {}

    Restored(Crash crash, RecoveryPlan plan, Served served) {
        this.crash = crash;
        this.plan = plan;
        this.served = served;
        told = crash.life().told();
        served.topics().forEach(topic -> told.find(topic).ifPresent(own -> index(own, topic)));
    }

    private void index(ToldTopic own, Served.Topic topic) {
        topics.put(own, topic);
        for (Served.Partition partition : topic.partitions()) {
            partition
                    .records()
                    .forEach((offset, content) -> {
                        offsetsById.put(content.id(), offset);
                        newestOfKey.put(new Key(own, partition.number(), content.key()), offset);
                    });
        }
    }

    /// Whether the plan says that the call's effect is there, or an earlier restore did.
    boolean promises(Call call) {
        Moment acknowledged = call.acknowledged;
        return acknowledged.equals(Moment.BEGINNING)
                || plan.restoredUntil().filter(acknowledged.time()::isBefore).isPresent();
    }

    Optional<Served.Topic> topic(ToldTopic topic) {
        return Optional.ofNullable(topics.get(topic));
    }

    Optional<Served.Partition> partition(ToldTopic topic, int number) {
        return topic(topic).stream()
                .flatMap(found -> found.partitions().stream())
                .filter(partition -> partition.number() == number)
                .findFirst();
    }

    boolean serves(Sent sent) {
        return offsetsById.containsKey(sent.content.id());
    }

    /// Whether the record is served, or gone for a good reason: its topic was deleted, it is left
    /// out, it lies in front of the log start, or compaction kept a newer record of its key.
    boolean accountsFor(Sent sent) {
        if (serves(sent)
                || sent.topic.stretches.stream()
                        .anyMatch(stretch ->
                                stretch.records().contains(sent)
                                        && crash.mayKnow(stretch.leftOut())
                                        && !promises(stretch.takenBack()))) {
            return true;
        }
        if (topic(sent.topic).isEmpty()) {
            return crash.mayKnow(sent.topic.deletion);
        }
        Optional<Served.Partition> partition = partition(sent.topic, sent.partition);
        if (partition.isEmpty() || !sent.call.isAcknowledged()) {
            return false;
        }
        Long newest = newestOfKey.get(new Key(sent.topic, sent.partition, sent.content.key()));
        return sent.offset < partition.get().startOffset()
                || (sent.topic.isCompacted() && newest != null && newest > sent.offset);
    }
}
