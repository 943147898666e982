// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.producer.KafkaProducer;

/// Creates a topic, writes to it, lets it grow, writes again, deletes it, and creates it again
/// under the same name. After a failure it takes another name, so that no late request meets a
/// newer topic.
record PassingTopics(Clients clients) implements Workload.Client {
    @Override
    public void run(RandomGenerator random) throws ExecutionException, InterruptedException {
        String name = "passing-" + clients.told().nextId();
        Admin admin = clients.admin();
        try {
            while (true) {
                String own = Integer.toString(random.nextInt(100_000, 200_000));
                ToldTopic topic = new ToldTopic(name, 2, Map.of("max.message.bytes", own));
                clients.told().topics.add(topic);
                clients.create(admin, topic);
                write(topic, 2, random);
                clients.call(
                        topic.growth,
                        () ->
                                admin.createPartitions(Map.of(name, NewPartitions.increaseTo(3)))
                                        .all()
                                        .get());
                write(topic, 3, random);
                clients.call(topic.deletion, () -> admin.deleteTopics(List.of(name)).all().get());
                Workload.pause(random, 500);
            }
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private void write(ToldTopic topic, int partitions, RandomGenerator random)
            throws ExecutionException, InterruptedException {
        KafkaProducer<String, String> producer = clients.producer(Map.of());
        try {
            for (int i = 0; i < 2 * partitions; i++) {
                clients.send(producer, clients.draft(topic, i % partitions, false, random)).get();
                Workload.pause(random, 500);
            }
        } finally {
            producer.close(Duration.ZERO);
        }
    }
}
