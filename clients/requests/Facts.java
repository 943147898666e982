// SPDX-License-Identifier: Apache-2.0

import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Finds what is true around a difference. Owner: one thread.
final class Facts {
    private static final Byte SET_FOR_THE_TOPIC = 1;

    /// A request as Kafka got it.
    record Asked(ApiKeys key, Struct request, long sentMs) {}

    private final Requests.Seen seen;

    /// By `TOPIC/PARTITION`, where records were deleted: Fetch v4 does not tell.
    private final Map<String, Long> logStarts = new HashMap<>();

    Facts(Requests.Seen seen) {
        this.seen = seen;
    }

    /// @param answer Kafka's to DeleteRecords
    void deleted(Map<?, ?> answer) {
        for (Map<String, Object> topic : Answers.maps(answer.get("topics"))) {
            for (Map<String, Object> partition : Answers.maps(topic.get("partitions"))) {
                if (!isError(partition)) {
                    logStarts.put(
                            topic.get("name") + "/" + partition.get("partition_index"),
                            (Long) partition.get("low_watermark"));
                }
            }
        }
    }

    /// @param isCut whether Kafka's answer ends with a part of a batch
    Set<Fact> of(Asked asked, Answers.Difference difference, boolean isCut) {
        Set<Fact> facts = EnumSet.allOf(Fact.class);
        facts.removeIf(fact -> !holds(fact, asked, difference, isCut));
        return facts;
    }

    private boolean holds(Fact fact, Asked asked, Answers.Difference difference, boolean isCut) {
        Answers.Place place = difference.place();
        Map<?, ?> kafka = place.kafka();
        return switch (fact) {
            case CUT -> isCut;
            case INTERNAL_TOPIC -> topic(place).startsWith("__");
            case FAILED -> isError(kafka) && isError(place.varve());
            case DEFAULT -> !SET_FOR_THE_TOPIC.equals(kafka.get("config_source"));
            case UPLOAD_ASKED -> asked.key() == ApiKeys.LIST_OFFSETS && asksForUpload(asked, place);
            case APPENDED_EARLIER ->
                    kafka.get("log_append_time_ms") instanceof Long ms && ms <= asked.sentMs();
            case STABLE_AT_START ->
                    kafka.get("last_stable_offset") instanceof Long stable
                            && logStart(place) instanceof Long start
                            && stable < start
                            && start.equals(place.varve().get("last_stable_offset"));
            case BEHIND_RECORDS ->
                    difference.item() instanceof Map<?, ?> aborted
                            && aborted.get("first_offset") instanceof Long first
                            && Answers.maps(kafka.get("records")).stream()
                                    .allMatch(batch -> (long) batch.get("last_offset") < first);
        };
    }

    private static boolean isError(Map<?, ?> fields) {
        return fields.get("error_code") instanceof Short code && code != 0;
    }

    private String topic(Answers.Place place) {
        return seen.topics.entrySet().stream()
                .filter(topic -> topic.getValue().equals(place.topic()))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(String.valueOf(place.topic()));
    }

    private Object logStart(Answers.Place place) {
        Map<?, ?> partition = place.kafka();
        return partition.containsKey("log_start_offset")
                ? partition.get("log_start_offset")
                : logStarts.get(topic(place) + "/" + partition.get("partition_index"));
    }

    private static boolean asksForUpload(Asked asked, Answers.Place place) {
        return Arrays.stream(asked.request().getArray("topics"))
                .map(Struct.class::cast)
                .filter(topic -> topic.get("name").equals(place.topic()))
                .flatMap(topic -> Arrays.stream(topic.getArray("partitions")))
                .map(Struct.class::cast)
                .filter(each -> each.get("partition_index").equals(place.kafka().get("partition_index")))
                .map(each -> each.getLong("timestamp"))
                .anyMatch(time ->
                        time == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP
                                || time == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP);
    }
}
