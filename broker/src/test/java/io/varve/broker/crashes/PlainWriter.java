// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.producer.KafkaProducer;

/// An idempotent producer that writes to many topics, and does not wait for its answers.
record PlainWriter(Clients clients) implements Workload.Client {
    private static final List<String> TOPICS =
            List.of(
                    Topics.REQUESTS,
                    Topics.REQUESTS,
                    Topics.TABLE,
                    Topics.CREDITS,
                    Topics.EXPIRING,
                    Topics.OLD);

    @Override
    public void run(RandomGenerator random) throws InterruptedException {
        KafkaProducer<String, String> producer = clients.producer(Map.of());
        try {
            while (true) {
                for (int i = random.nextInt(4); i >= 0; i--) {
                    ToldTopic topic =
                            clients.told().topic(TOPICS.get(random.nextInt(TOPICS.size())));
                    int partition = random.nextInt(topic.firstPartitions);
                    var _ = clients.send(producer, clients.draft(topic, partition, false, random));
                }
                Workload.pause(random, 150);
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }
}
