// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.admin.CommandFailure;
import io.varve.admin.KafkaRequests;
import io.varve.recovery.Failure;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.clients.producer.internals.BuiltInPartitioner;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.jspecify.annotations.Nullable;

/// A record to write. It needs one of `value`, `valueBase64` and `tombstone`.
///
/// @param partition null for the one that Kafka's producer picks for the key
/// @param key, keyBase64 at most one; null for none
/// @param headers null for none
public record NewRecord(
        @Nullable Integer partition,
        @Nullable String key,
        @Nullable String keyBase64,
        @Nullable String value,
        @Nullable String valueBase64,
        @Nullable Boolean tombstone,
        @Nullable List<NewHeader> headers) {
    private static final int TIMEOUT_MS = 20_000;

    /// @param value null for none
    public record NewHeader(String key, @Nullable String value) {}

    /// Where the record is.
    public record Written(String topic, int partition, long offset) {}

    /// Sends it once, with `acks=all`. It is not sent again after a failure, which could write it
    /// twice.
    public Written writeTo(KafkaRequests requests, String topic, InstantSource clock)
            throws CommandFailure, InterruptedException {
        byte[] keyBytes = bytes("key", key, keyBase64);
        byte[] valueBytes = bytes("value", value, valueBase64);
        if ((valueBytes == null) != Boolean.TRUE.equals(tombstone)) {
            throw new CommandFailure(
                    valueBytes == null
                            ? new Failure("the record has no value", "give one, or tombstone=true")
                            : new Failure(
                                    "a tombstone has no value",
                                    "remove the value, or the tombstone"));
        }
        MemoryRecords batch =
                MemoryRecords.withRecords(
                        Compression.NONE,
                        new SimpleRecord(clock.millis(), keyBytes, valueBytes, kafkaHeaders()));
        var leaders = new TopicLeaders(requests, clock, topic);
        int target =
                partition != null
                        ? partition
                        : keyBytes != null
                                ? BuiltInPartitioner.partitionForKey(keyBytes, leaders.partitions())
                                : Math.floorMod(clock.millis(), leaders.partitions());
        leaders.requirePartition(target);
        if (leaders.offsets(
                        List.of(target),
                        ListOffsetsRequest.LATEST_TIMESTAMP,
                        false,
                        Merge.PATIENCE_MS)
                .isEmpty()) {
            throw leaders.unavailable(target);
        }
        var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic)
                                .setTopicId(leaders.id())
                                .setPartitionData(
                                        List.of(
                                                new ProduceRequestData.PartitionProduceData()
                                                        .setIndex(target)
                                                        .setRecords(batch))));
        ProduceResponse response;
        try {
            response =
                    (ProduceResponse)
                            requests.send(
                                    leaders.leaderOf(target), ProduceRequest.builder(request));
        } catch (CommandFailure e) {
            throw unknownOutcome(target, String.valueOf(e.getMessage()));
        }
        var answer = response.data().responses().iterator().next().partitionResponses().getFirst();
        Errors error = Errors.forCode(answer.errorCode());
        if (error == Errors.NONE) {
            return new Written(topic, target, answer.baseOffset());
        }
        String why =
                answer.recordErrors().isEmpty()
                        ? Objects.requireNonNullElse(answer.errorMessage(), error.message())
                        : answer.recordErrors().getFirst().batchIndexErrorMessage();
        if (error.exception() instanceof RetriableException) {
            throw unknownOutcome(target, why);
        }
        throw new CommandFailure(
                "the record was not written: "
                        + why
                        + (error == Errors.MESSAGE_TOO_LARGE
                                ? "; shorten it, or raise the topic's max.message.bytes"
                                : ""),
                error.exception());
    }

    private static CommandFailure unknownOutcome(int partition, String why) {
        return new CommandFailure(
                CommandFailure.Kind.UNAVAILABLE,
                new Failure(
                        "the record may or may not be written: " + why,
                        "look at partition " + partition + " before you send it again"));
    }

    private Header[] kafkaHeaders() throws CommandFailure {
        List<Header> all = new ArrayList<>();
        for (NewHeader header : Objects.requireNonNullElse(headers, List.<NewHeader>of())) {
            if (header == null || header.key() == null || header.key().isEmpty()) {
                throw new CommandFailure(
                        new Failure("a header has no key", "give each one a name"));
            }
            var _ = bytes("a header", header.key(), null);
            all.add(new RecordHeader(header.key(), bytes("a header", header.value(), null)));
        }
        return all.toArray(Header[]::new);
    }

    private static byte @Nullable [] bytes(
            String field, @Nullable String text, @Nullable String base64) throws CommandFailure {
        if (text != null && base64 != null) {
            throw new CommandFailure(
                    new Failure(
                            "both " + field + " and " + field + "Base64 are given", "give one"));
        } else if (text != null && !UTF_8.newEncoder().canEncode(text)) {
            throw new CommandFailure(
                    field + " has half of a surrogate pair, which UTF-8 cannot hold");
        }
        try {
            return text != null
                    ? text.getBytes(UTF_8)
                    : base64 == null ? null : Base64.getDecoder().decode(base64);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("not Base64: " + field + "Base64: " + e.getMessage(), e);
        }
    }
}
