// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import io.varve.manifest.PartitionId;
import io.varve.manifest.key.BucketKeys;
import io.varve.manifest.key.ObjectName;
import io.varve.manifest.pack.PackReader;
import io.varve.manifest.pack.PackSection;
import io.varve.manifest.whole.WholeObjects;
import io.varve.objectstore.ObjectInfo;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/// A partition without transactions comes back to the end of its journals, whatever other shards
/// have. It reads the journals by itself, and only once. Owner: the test's thread.
final class JournalChecks {

    private final Map<ObjectInfo, Map<PartitionId, Long>> endsOfJournals = new HashMap<>();

    void check(ObjectStore store, Restored restored, Verdicts verdicts)
            throws ObjectStoreException {
        Map<PartitionId, Long> ends = new HashMap<>();
        for (ObjectInfo object :
                WholeObjects.list(store, BucketKeys.shardsPrefix(restored.plan.source()))) {
            if (BucketKeys.parse(object.key()) instanceof ObjectName.Journal) {
                endsIn(store, object).forEach((id, end) -> ends.merge(id, end, Math::max));
            }
        }
        for (ToldTopic topic : restored.told.topics) {
            Uuid id = topic.id;
            if (id == null
                    || Topics.WITH_TRANSACTIONS.contains(topic.name)
                    || (restored.topic(topic).isEmpty()
                            && restored.crash.mayKnow(topic.deletion))) {
                continue;
            }
            for (int number = 0; number <= topic.firstPartitions; number++) {
                long journaled = ends.getOrDefault(new PartitionId(id, number), 0L);
                long end =
                        restored.partition(topic, number)
                                .map(Served.Partition::endOffset)
                                .orElse(0L);
                if (end < journaled) {
                    verdicts.wrong(
                            "plain records in the journals are given up",
                            "%s-%s: endOffset=%s, journaled=%s"
                                    .formatted(topic, number, end, journaled));
                }
            }
        }
    }

    private Map<PartitionId, Long> endsIn(ObjectStore store, ObjectInfo journal)
            throws ObjectStoreException {

        Map<PartitionId, Long> ends = endsOfJournals.get(journal);
        if (ends == null) {
            ends = new HashMap<>();
            for (PackSection section : PackReader.open(store, journal.key()).sections()) {
                ends.put(section.partition(), section.endOffset());
            }
            endsOfJournals.put(journal, ends);
        }
        return ends;
    }
}
