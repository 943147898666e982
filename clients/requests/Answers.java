// SPDX-License-Identifier: Apache-2.0

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/// Compares two answers field by field. Ids that each broker makes up must stand for the same thing
/// each time; of times that a broker took from its clock, and of texts, only that they are there
/// counts; the order of lists does not. Owner: one thread.
final class Answers {
    private static final List<String> NAMES =
            List.of(
                    "name",
                    "topic",
                    "topic_name",
                    "topic_id",
                    "group_id",
                    "transactional_id",
                    "key",
                    "resource_type",
                    "resource_name",
                    "api_key",
                    "base_offset",
                    "offset",
                    "partition_index",
                    "index",
                    "partition",
                    "partition_id",
                    "producer_id",
                    "member_id",
                    "first_offset");

    /// Clocks of the brokers show the same, but for this.
    private static final long CLOCKS_MS = 60_000;

    private final Twins twins;
    private final long startMs;
    private final int kafkaPort;
    private final int varvePort;
    private final Set<String> over;

    /// @param over groups and transactions that do not count any more
    Answers(Twins twins, long startMs, int kafkaPort, int varvePort, Set<String> over) {
        this.over = over;
        this.twins = twins;
        this.startMs = startMs;
        this.kafkaPort = kafkaPort;
        this.varvePort = varvePort;
    }

    @SuppressWarnings("unchecked")
    static List<Map<String, Object>> maps(Object list) {
        return list instanceof List<?> items ? (List<Map<String, Object>>) items : List.of();
    }

    /// The entries of both answers in which something differs.
    ///
    /// @param topic the name of their topic, or Kafka's id of it; null outside of topics
    record Place(String path, Object topic, Map<?, ?> kafka, Map<?, ?> varve) {}

    /// @param line `path kafka=... varve=...`, or `path only kafka: ...`
    /// @param item the item of a list that only one of them has, else null
    record Difference(String line, Place place, Object item) {}

    List<Difference> compare(Object kafka, Object varve) {
        List<Difference> differences = new ArrayList<>();
        compare(new Place("", null, Map.of(), Map.of()), "", kafka, varve, differences);
        return differences;
    }

    private void compare(Place at, String name, Object kafka, Object varve, List<Difference> found) {
        if (kafka instanceof Map<?, ?> fields && varve instanceof Map<?, ?> others) {
            boolean isError = fields.get("error_code") instanceof Short code && code != 0;
            Object topic = at.topic() != null ? at.topic() : topicOf(fields);
            Set<Object> names = new LinkedHashSet<>(fields.keySet());
            names.addAll(others.keySet());
            for (Object each : names) {
                if (isError && each.toString().endsWith("message")) {
                    continue; // people read it
                }
                if (each.equals("offset") && isTombstone(fields)) {
                    continue;
                }
                Place inner = new Place(at.path() + "." + each, topic, fields, others);
                compare(inner, each.toString(), fields.get(each), others.get(each), found);
            }
        } else if (kafka instanceof List<?> items && varve instanceof List<?> others) {
            compareLists(at, name, items, others, found);
        } else if (!same(name, kafka, varve)) {
            String line = at.path() + " kafka=" + brief(kafka) + " varve=" + brief(varve);
            found.add(new Difference(line, at, null));
        }
    }

    private static Object topicOf(Map<?, ?> fields) {
        return Stream.of("name", "topic", "topic_id")
                .map(fields::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private void compareLists(
            Place at, String name, List<?> kafka, List<?> varve, List<Difference> found) {
        Map<String, List<Object>> left = byName(kafka, false);
        Map<String, List<Object>> right = byName(varve, true);
        left.forEach((key, items) -> {
            List<Object> others = right.getOrDefault(key, List.of());
            if (items.size() != others.size()) {
                once(items); // one of them answers once for what is asked twice
                once(others);
            }
            for (int i = 0; i < items.size(); i++) {
                if (i < others.size()) {
                    compare(at, name, items.get(i), others.get(i), found);
                } else {
                    found.add(new Difference(at.path() + " only kafka: " + key, at, items.get(i)));
                }
            }
        });
        right.forEach((key, items) -> {
            for (int i = left.getOrDefault(key, List.of()).size(); i < items.size(); i++) {
                found.add(new Difference(at.path() + " only varve: " + key, at, items.get(i)));
            }
        });
    }

    private Map<String, List<Object>> byName(List<?> items, boolean isVarve) {
        Map<String, List<Object>> byName = new LinkedHashMap<>();
        for (Object item : items) {
            if (item instanceof Map<?, ?> fields
                    && (over.contains(fields.get("group_id"))
                            || over.contains(fields.get("transactional_id")))) {
                continue;
            }
            List<Object> same = byName.computeIfAbsent(key(item, isVarve), _ -> new ArrayList<>());
            if (!same.isEmpty()
                    && item instanceof Map<?, ?> fields
                    && (fields.containsKey("partitions")
                            || fields.containsKey("partition_responses")
                            || fields.containsKey("results_by_partition")
                            || fields.containsKey("partition_result"))) {
                same.add(together((Map<?, ?>) same.removeLast(), fields)); // a topic in two parts
            } else {
                same.add(item);
            }
        }
        return byName;
    }

    private static void once(List<Object> items) {
        Set<Object> different = new LinkedHashSet<>(items);
        if (different.size() < items.size()) {
            items.clear();
            items.addAll(different);
        }
    }

    private static Map<Object, Object> together(Map<?, ?> topic, Map<?, ?> more) {
        Map<Object, Object> all = new LinkedHashMap<>(topic);
        all.replaceAll((name, value) -> {
            if (!(value instanceof List<?> partitions)) {
                return value;
            }
            List<Object> both = new ArrayList<>(partitions);
            both.addAll((List<?>) more.get(name));
            return both;
        });
        return all;
    }

    /// A coordinator removes what it has of a topic in any order. Nobody else writes such records
    /// here.
    private static boolean isTombstone(Map<?, ?> fields) {
        return fields.containsKey("headers") && "null".equals(fields.get("value"));
    }

    private String key(Object item, boolean isVarve) {
        if (!(item instanceof Map<?, ?> fields)) {
            return String.valueOf(item);
        }
        boolean isWithoutOffset =
                fields.containsKey("partition_index")
                        || fields.containsKey("index")
                        || isTombstone(fields);
        StringBuilder key = new StringBuilder();
        for (String name : NAMES) {
            Object value = fields.get(name);
            if (value != null && !(isWithoutOffset && name.endsWith("offset"))) {
                // What nobody has seen is told apart by nothing.
                Object twin = isVarve ? twins.kafka(value) : value;
                boolean isNew =
                        isMadeUp(name, value)
                                && twins.varve(twin).equals(twin)
                                && twins.kafka(twin).equals(twin);
                key.append(isNew ? "new" : twin).append(' ');
            }
        }
        return key.toString().strip();
    }

    private static boolean isMadeUp(String name, Object value) {
        return switch (value) {
            // Ids that nobody has given out have two equal halves, see `Requests`.
            case Uuid id -> id.getMostSignificantBits() != id.getLeastSignificantBits();
            case Long id ->
                    (name.equals("producer_id") || name.equals("ongoing_txn_producer_id"))
                            && id >= 0;
            case Integer id -> name.equals("session_id") && id != 0;
            case String id ->
                    (name.equals("member_id") || name.equals("leader") || name.equals("cluster_id"))
                            && !id.isEmpty()
                            && !id.equals("null");
            default -> false;
        };
    }

    private boolean same(String name, Object kafka, Object varve) {
        if (kafka == null || varve == null) {
            return kafka == varve;
        } else if (kafka.equals(varve)) {
            return true;
        }
        if (isMadeUp(name, kafka) && isMadeUp(name, varve)) {
            return twins.match(kafka, varve);
        }
        if (name.equals("port") || name.equals("resource_name") && kafka.equals("" + kafkaPort)) {
            return kafka.equals(kafkaPort) && varve.equals(varvePort) || kafka.equals(varve);
        }
        if (name.endsWith("message") && kafka instanceof String && varve instanceof String) {
            return kafka.equals("null") == varve.equals("null");
        }
        if (kafka instanceof Long left
                && varve instanceof Long right
                && (name.contains("time") || name.contains("stamp"))) {
            return left.equals(right)
                    || left >= startMs && right >= startMs && Math.abs(left - right) < CLOCKS_MS;
        }
        return kafka.equals(varve);
    }

    private static String brief(Object value) {
        String text = String.valueOf(value);
        return text.length() > 60 ? text.substring(0, 60) + "..." : text;
    }
}
