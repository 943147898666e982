// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import io.varve.broker.metadata.MetadataListener;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// What clients write to this broker and read from it, by topic and in all. Bytes are those of
/// record batches as they are stored. A topic takes 1 KiB from its first batch until it is deleted.
/// Thread-safe.
public final class TopicTraffic implements MetadataListener {
    private final Supplier<MetadataImage> image;
    private final InstantSource clock;
    private final long beganMs;
    private final TrafficMeter all;
    private final TrafficMeter idle;
    private final Map<Uuid, TrafficMeter> topics = new ConcurrentHashMap<>();

    public TopicTraffic(Supplier<MetadataImage> image, InstantSource clock) {
        this.image = image;
        this.clock = clock;
        beganMs = clock.millis();
        all = new TrafficMeter(beganMs);
        idle = new TrafficMeter(beganMs);
    }

    /// A batch is in the log. One that is sent again does not count.
    public void written(Uuid topic, long records, long bytes) {
        count(topic, records, bytes, 0);
    }

    FetchResponse sent(FetchResponse response) {
        for (FetchableTopicResponse topic : response.data().responses()) {
            long bytes = 0;
            for (FetchResponseData.PartitionData partition : topic.partitions()) {
                bytes += FetchResponse.recordsSize(partition);
            }
            if (bytes > 0) {
                count(idOf(topic), 0, 0, bytes);
            }
        }
        return response;
    }

    ShareFetchResponse sent(ShareFetchResponse response) {
        for (ShareFetchableTopicResponse topic : response.data().responses()) {
            long bytes = 0;
            for (ShareFetchResponseData.PartitionData partition : topic.partitions()) {
                bytes += ShareFetchResponse.recordsSize(partition);
            }
            if (bytes > 0) {
                count(topic.topicId(), 0, 0, bytes);
            }
        }
        return response;
    }

    /// Older clients name topics.
    private Uuid idOf(FetchableTopicResponse topic) {
        TopicImage named =
                topic.topicId().equals(Uuid.ZERO_UUID)
                        ? image.get().topics().getTopic(topic.topic())
                        : null;
        return named == null ? topic.topicId() : named.id();
    }

    private void count(Uuid topic, long recordsIn, long bytesIn, long bytesOut) {
        long nowMs = clock.millis();
        all.count(nowMs, recordsIn, bytesIn, bytesOut);
        TrafficMeter meter = topics.get(topic);
        if (meter == null) {
            meter = topics.computeIfAbsent(topic, _ -> new TrafficMeter(beganMs));
            // An answer may end after the deletion of its topic.
            if (image.get().topics().getTopic(topic) == null) {
                topics.remove(topic);
            }
        }
        meter.count(nowMs, recordsIn, bytesIn, bytesOut);
    }

    /// Of the whole broker, topics that were deleted since included.
    public TrafficMeter all() {
        return all;
    }

    /// Of one topic; all zero when no client has used it here.
    public TrafficMeter of(Uuid topic) {
        return topics.getOrDefault(topic, idle);
    }

    /// Whether a client has written or read it here.
    public boolean knows(Uuid topic) {
        return topics.containsKey(topic);
    }

    @Override
    public void onMetadata(MetadataDelta delta, MetadataImage now, long endOffset) {
        if (delta.topicsDelta() != null) {
            delta.topicsDelta().deletedTopicIds().forEach(topics::remove);
        }
    }
}
