// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;

/// The only member of a group. It reads, writes to each of its outputs, and commits its offset.
///
/// @param outputs the first one keeps all its records, so it shows whether a transaction is there
record Processor(Clients clients, String group, Commits commits, String input, List<String> outputs)
        implements Workload.Client {
    static final String BOOKER = "booker";
    static final String NOTIFIER = "notifier";
    static final String COPIER = "copier";
    static final List<String> GROUPS = List.of(BOOKER, NOTIFIER, COPIER);

    enum Commits {
        PLAIN,
        TRANSACTIONS,

        /// As before KIP-890: all transactions of a producer have the same epoch.
        OLDER_TRANSACTIONS
    }

    static Processor booker(Clients clients) {
        List<String> outputs = List.of(Topics.DEBITS, Topics.CREDITS, Topics.BALANCES);
        return new Processor(clients, BOOKER, Commits.TRANSACTIONS, Topics.REQUESTS, outputs);
    }

    static Processor notifier(Clients clients) {
        List<String> outputs = List.of(Topics.RECEIPTS, Topics.BALANCES);
        return new Processor(clients, NOTIFIER, Commits.OLDER_TRANSACTIONS, Topics.DEBITS, outputs);
    }

    static Processor copier(Clients clients) {
        return new Processor(
                clients, COPIER, Commits.PLAIN, Topics.REQUESTS, List.of(Topics.COPIES));
    }

    private boolean transactional() {
        return commits != Commits.PLAIN;
    }

    @Override
    public void run(RandomGenerator random) throws ExecutionException, InterruptedException {
        KafkaProducer<String, String> producer =
                clients.producer(transactional() ? Map.of("transactional.id", group) : Map.of());
        // A static member takes its own place at once, also in a restored group.
        KafkaConsumer<String, String> consumer =
                clients.consumer(
                        Map.of(
                                "group.id",
                                group,
                                "group.instance.id",
                                group,
                                "max.poll.records",
                                10));
        try {
            if (commits == Commits.OLDER_TRANSACTIONS) {
                keepOlderProtocol(producer);
            }
            if (transactional()) {
                producer.initTransactions();
            }
            consumer.subscribe(List.of(input));
            while (true) {
                ConsumerRecords<String, String> records = consumer.poll(Duration.ofSeconds(1));
                for (TopicPartition partition : records.partitions()) {
                    process(producer, consumer, partition, records.records(partition), random);
                }
            }
        } finally {
            var _ = Thread.interrupted();
            producer.close(Duration.ZERO);
            consumer.close(CloseOptions.timeout(Duration.ZERO));
        }
    }

    /// Kafka's producer has no setting for it. It changes to the newer protocol when it sees
    /// features of the cluster that are newer than those it knows.
    private static void keepOlderProtocol(KafkaProducer<String, String> producer) {
        try {
            Field managerField = KafkaProducer.class.getDeclaredField("transactionManager");
            managerField.setAccessible(true);
            Object manager = managerField.get(producer);
            Field known = manager.getClass().getDeclaredField("latestFinalizedFeaturesEpoch");
            known.setAccessible(true);
            known.setLong(manager, Long.MAX_VALUE);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Kafka's producer has other fields now", e);
        }
    }

    private void process(
            KafkaProducer<String, String> producer,
            KafkaConsumer<String, String> consumer,
            TopicPartition partition,
            List<ConsumerRecord<String, String>> records,
            RandomGenerator random)
            throws ExecutionException, InterruptedException {
        Step step = draft(partition, records, random);
        Map<TopicPartition, OffsetAndMetadata> offsets =
                Map.of(partition, new OffsetAndMetadata(step.offset()));
        if (transactional()) {
            producer.beginTransaction();
        }
        List<Future<RecordMetadata>> answers =
                step.written().stream().map(sent -> clients.send(producer, sent)).toList();
        for (Future<RecordMetadata> answer : answers) {
            answer.get();
        }
        if (!transactional()) {
            clients.call(step.commit(), () -> consumer.commitSync(offsets));
            return;
        }
        producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        Workload.pause(random, 100);
        if (random.nextInt(3) == 0) {
            producer.abortTransaction();
            consumer.seek(partition, records.getFirst().offset());
        } else {
            clients.call(step.commit(), producer::commitTransaction);
        }
    }

    private Step draft(
            TopicPartition partition,
            List<ConsumerRecord<String, String>> records,
            RandomGenerator random) {
        ClientHistory told = clients.told();
        List<Sent> read = new ArrayList<>();
        for (ConsumerRecord<String, String> record : records) {
            Sent.Content content = Sent.Content.of(record);
            read.add(
                    requireNonNull(told.records.get(content.id()), () -> "never sent: " + content));
        }
        List<Sent> written = new ArrayList<>();
        for (String output : outputs) {
            ToldTopic topic = told.topic(output);
            written.add(
                    clients.draft(
                            topic, random.nextInt(topic.firstPartitions), transactional(), random));
        }
        Step step =
                new Step(
                        new Step.Cursor(group, partition),
                        transactional(),
                        records.getLast().offset() + 1,
                        read,
                        written,
                        new Call());
        told.add(step);
        return step;
    }
}
