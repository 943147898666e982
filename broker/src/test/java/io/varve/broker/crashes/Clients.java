// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/// Makes Kafka's clients for a cluster, and notes what they are told. Thread-safe.
record Clients(String bootstrap, RecordingBucket bucket, ClientHistory told) {
    private static final int KEYS = 12;

    /// A request that returns when it has succeeded.
    interface Request {
        void send() throws ExecutionException, InterruptedException;
    }

    Admin admin() {
        return Admin.create(settings(Map.of()));
    }

    KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> settings = settings(more);
        settings.put("linger.ms", 0);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        Map<String, Object> settings = settings(more);
        settings.put("isolation.level", "read_committed");
        settings.put("enable.auto.commit", false);
        settings.put("auto.offset.reset", "earliest");
        settings.put("fetch.max.wait.ms", 100);
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private Map<String, Object> settings(Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", bootstrap);
        settings.put("enable.metrics.push", false);
        settings.put("metric.reporters", "");
        settings.put("retry.backoff.ms", 30);
        settings.put("retry.backoff.max.ms", 300);
        return settings;
    }

    /// May be repeated after a failure.
    void call(Call call, Request request) throws ExecutionException, InterruptedException {
        if (call.asked.equals(Moment.NEVER)) {
            call.asked = bucket.now();
        }
        request.send();
        call.acknowledged = bucket.now();
    }

    void create(Admin admin, ToldTopic topic) throws ExecutionException, InterruptedException {
        NewTopic wanted =
                new NewTopic(topic.name, Optional.of(topic.firstPartitions), Optional.empty())
                        .configs(topic.configs);
        call(
                topic.creation,
                () -> topic.id = admin.createTopics(List.of(wanted)).topicId(topic.name).get());
    }

    /// Makes up a record. It is part of the history from now on.
    Sent draft(ToldTopic topic, int partition, boolean transactional, RandomGenerator random) {
        String id = told.nextId();
        boolean tombstone = topic.isCompacted() && random.nextInt(8) == 0;
        Duration age = topic.name.equals(Topics.OLD) ? Duration.ofDays(30) : Duration.ZERO;
        Sent.Content content =
                new Sent.Content(
                        id,
                        "key-" + random.nextInt(KEYS),
                        tombstone
                                ? null
                                : Long.toHexString(random.nextLong()).repeat(random.nextInt(6)),
                        Instant.now().minus(age).toEpochMilli());
        Sent sent = new Sent(topic, partition, content, transactional);
        told.records.put(id, sent);
        return sent;
    }

    /// @return done after the outcome is noted
    Future<RecordMetadata> send(KafkaProducer<String, String> producer, Sent sent) {
        Sent.Content content = sent.content;
        ProducerRecord<String, String> record =
                new ProducerRecord<>(
                        sent.topic.name,
                        sent.partition,
                        content.timestampMs(),
                        content.key(),
                        content.value());
        record.headers().add(Sent.ID_HEADER, content.id().getBytes(UTF_8));
        sent.call.asked = bucket.now();
        return producer.send(
                record,
                (answer, error) -> {
                    if (error == null && answer.hasOffset()) {
                        sent.offset = answer.offset();
                        sent.call.acknowledged = bucket.now();
                    }
                });
    }
}
