// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A record that a producer sent. Thread-safe.
final class Sent {
    /// The header that holds [Content#id].
    static final String ID_HEADER = "id";

    final ToldTopic topic;
    final int partition;
    final Content content;
    final boolean transactional;
    final Call call = new Call();

    /// Known once the call is acknowledged.
    volatile long offset;

    /// All that a consumer gets of a record.
    ///
    /// @param id unique among all records of a test
    /// @param value null for a tombstone
    record Content(String id, String key, @Nullable String value, long timestampMs) {
        static Content of(ConsumerRecord<String, String> record) {
            return new Content(
                    idOf(record.headers().toArray()),
                    record.key(),
                    record.value(),
                    record.timestamp());
        }

        static Content of(Record record) {
            return new Content(
                    idOf(record.headers()),
                    Utils.utf8(record.key()),
                    record.hasValue() ? Utils.utf8(record.value()) : null,
                    record.timestamp());
        }

        private static String idOf(Header[] headers) {
            return headers.length == 1 && headers[0].key().equals(ID_HEADER)
                    ? new String(headers[0].value(), UTF_8)
                    : Arrays.toString(headers);
        }
    }

    Sent(ToldTopic topic, int partition, Content content, boolean transactional) {
        this.topic = topic;
        this.partition = partition;
        this.content = content;
        this.transactional = transactional;
    }

    @Override
    public String toString() {
        return "record %s of %s-%s at offset %s (%s)"
                .formatted(
                        content.id(),
                        topic.name,
                        partition,
                        call.isAcknowledged() ? offset : "unknown",
                        call);
    }
}
