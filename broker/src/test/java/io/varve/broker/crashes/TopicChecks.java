// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.manifest.metadata.ClusterSettings;
import io.varve.recovery.restore.RestoredSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The topics are those that clients created and did not delete, with their settings. Stateless.
final class TopicChecks {
    private TopicChecks() {}

    static void check(Restored restored, Verdicts verdicts) {
        checkDefaults(restored, verdicts);
        for (Served.Topic served : restored.served.topics()) {
            Optional<ToldTopic> told = restored.told.find(served);
            if (told.isPresent() && restored.crash.mayKnow(told.get().creation)) {
                check(restored, told.get(), served, verdicts);
            } else {
                verdicts.wrong("a topic was not created", served.name() + "." + served.id());
            }
        }
        for (ToldTopic topic : restored.told.topics) {
            if (restored.topic(topic).isEmpty()
                    && restored.promises(topic.creation)
                    && !restored.crash.mayKnow(topic.deletion)) {
                verdicts.wrong("a topic from before restoredUntil is missing", topic);
            }
        }
    }

    /// Without its brokers' `log.retention.hours=-1`, a restored cluster would delete old records.
    private static void checkDefaults(Restored restored, Verdicts verdicts) {
        boolean hasOldRecords =
                restored.plan
                        .partition(Topics.OLD, 0)
                        .filter(old -> old.endOffset() > 0)
                        .isPresent();
        Map<String, String> defaults =
                ClusterSettings.inherited(RestoredSettings.of(restored.plan).image().configs());
        if (hasOldRecords && !"-1".equals(defaults.get("retention.ms"))) {
            verdicts.wrong("the brokers' topic defaults are not kept", defaults);
        }
    }

    private static void check(
            Restored restored, ToldTopic topic, Served.Topic served, Verdicts verdicts) {
        // A deletion is answered only when the bucket knows it.
        if (topic.deletion.acknowledged.position() <= restored.crash.oldest()
                || restored.promises(topic.deletion)) {
            verdicts.wrong("a deleted topic is back", topic + ", " + topic.deletion);
        }
        // In a copy, a topic may come back from its partitions while the metadata still has an
        // older
        // one of that name.
        if (!served.name().equals(topic.name) && !restored.crash.isCopy()) {
            verdicts.wrong("a topic has another name", topic + " is " + served.name());
        }
        if (!served.configs().entrySet().containsAll(topic.configs.entrySet())) {
            verdicts.wrong("a topic has other settings", topic + " has " + served.configs());
        }
        List<Integer> numbers = served.partitions().stream().map(Served.Partition::number).toList();
        int least = topic.firstPartitions + (restored.promises(topic.growth) ? 1 : 0);
        int most = topic.firstPartitions + (restored.crash.mayKnow(topic.growth) ? 1 : 0);
        if (numbers.size() < least
                || numbers.size() > most
                || numbers.getLast() >= numbers.size()) {
            verdicts.wrong("a topic has other partitions", topic + " has " + numbers);
        }
    }
}
