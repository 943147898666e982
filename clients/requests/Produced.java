// SPDX-License-Identifier: Apache-2.0

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// What a Produce request and its answer say of each partition.
final class Produced {
    private Produced() {}

    /// The request with those partitions only whose answer has one of these errors.
    static Struct rest(Struct request, Map<?, ?> answer, Set<Short> errors) {
        return with(
                request,
                "topic_data",
                topic ->
                        with(
                                topic,
                                "partition_data",
                                partition ->
                                        errors.contains(
                                                        of(
                                                                        answer,
                                                                        name(topic),
                                                                        partition.getInt("index"))
                                                                .get("error_code"))
                                                ? partition
                                                : null));
    }

    /// A copy whose list has what `change` makes of its items; null leaves one out.
    private static Struct with(Struct struct, String list, UnaryOperator<Struct> change) {
        Struct copy = new Struct(struct.schema());
        for (BoundField field : struct.schema().fields()) {
            copy.set(field, struct.get(field));
        }
        List<Struct> items = new ArrayList<>();
        for (Object each : struct.getArray(list)) {
            Struct changed = change.apply((Struct) each);
            if (changed != null) {
                items.add(changed);
            }
        }
        copy.set(list, items.toArray());
        return copy;
    }

    private static Object name(Struct topic) {
        return topic.get(topic.hasField("name") ? "name" : "topic_id");
    }

    private static Object name(Map<?, ?> topic) {
        return topic.get(topic.containsKey("name") ? "name" : "topic_id");
    }

    private static Map<?, ?> of(Map<?, ?> answer, Object topic, int index) {
        return Answers.maps(answer.get("responses")).stream()
                .filter(each -> name(each).equals(topic))
                .flatMap(each -> Answers.maps(each.get("partition_responses")).stream())
                .filter(each -> each.get("index").equals(index))
                .<Map<?, ?>>map(each -> each)
                .findFirst()
                .orElse(Map.of());
    }

    /// An answer in which the partitions that were asked again have their new answers.
    static Map<?, ?> together(Map<?, ?> answer, Map<?, ?> rest) {
        Map<Object, Object> all = new LinkedHashMap<>(answer);
        all.put(
                "responses",
                Answers.maps(answer.get("responses")).stream()
                        .map(topic -> {
                            Map<Object, Object> copy = new LinkedHashMap<>(topic);
                            copy.put(
                                    "partition_responses",
                                    Answers.maps(topic.get("partition_responses")).stream()
                                            .<Map<?, ?>>map(partition -> {
                                                Map<?, ?> newer =
                                                        of(
                                                                rest,
                                                                name(topic),
                                                                (int) partition.get("index"));
                                                return newer.isEmpty() ? partition : newer;
                                            })
                                            .toList());
                            return copy;
                        })
                        .toList());
        return all;
    }

    /// Where the next batches of these producers begin.
    static void learn(Struct request, Map<?, ?> answer, Requests.Seen seen) {
        boolean isDone =
                Answers.maps(answer.get("responses")).stream()
                        .flatMap(topic -> Answers.maps(topic.get("partition_responses")).stream())
                        .allMatch(partition -> partition.get("error_code").equals((short) 0));
        if (!isDone) {
            return;
        }
        // Not behind a batch that leaves out its transaction: see `differences`.
        boolean hasId = request.get("transactional_id") != null;
        Map<String, String> names = new HashMap<>();
        seen.topics.forEach((name, id) -> names.put(id.toString(), name));
        for (Object each : request.getArray("topic_data")) {
            Struct topic = (Struct) each;
            String name =
                    topic.hasField("name")
                            ? topic.getString("name")
                            : names.get(topic.get("topic_id").toString());
            for (Object part : topic.getArray("partition_data")) {
                Struct partition = (Struct) part;
                if (partition.get("records") instanceof MemoryRecords records) {
                    records.batches()
                            .forEach(batch -> {
                                if (batch.hasProducerId() && (batch.isTransactional() || !hasId)) {
                                    seen.sequences.put(
                                            Requests.sequence(
                                                    batch.producerId(),
                                                    batch.producerEpoch(),
                                                    name,
                                                    partition.getInt("index")),
                                            batch.lastSequence() + 1);
                                }
                            });
                }
            }
        }
    }
}
