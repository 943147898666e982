// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.TopicPartition;

/// Deletes the requests that both of their groups have committed, as Kafka Streams does with its
/// repartition topics.
record InputTrimmer(Clients clients) implements Workload.Client {
    @Override
    public void run(RandomGenerator random) throws ExecutionException, InterruptedException {
        ToldTopic topic = clients.told().topic(Topics.REQUESTS);
        Admin admin = clients.admin();
        try {
            while (true) {
                Workload.pause(random, 2_000);
                // The last partition keeps its records.
                int number = random.nextInt(topic.firstPartitions - 1);
                TopicPartition partition = new TopicPartition(topic.name, number);
                long done =
                        Math.min(
                                committed(Processor.BOOKER, partition),
                                committed(Processor.COPIER, partition));
                ToldTopic.Trim trim = new ToldTopic.Trim(number, done, new Call());
                topic.trims.add(trim);
                clients.call(
                        trim.call(),
                        () ->
                                admin.deleteRecords(
                                                Map.of(
                                                        partition,
                                                        RecordsToDelete.beforeOffset(done)))
                                        .all()
                                        .get());
            }
        } finally {
            admin.close(Duration.ZERO);
        }
    }

    private long committed(String group, TopicPartition partition) {
        return clients
                .told()
                .steps
                .getOrDefault(new Step.Cursor(group, partition), List.of())
                .stream()
                .filter(step -> step.commit().isAcknowledged())
                .mapToLong(Step::offset)
                .max()
                .orElse(0);
    }
}
