// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.broker.feature.undo.UndoRequest;
import io.varve.manifest.metadata.HiddenStretch;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The only client of its topic. It writes, cuts records off and puts them back, leaves records out
/// and takes some of that back. A crash may lie anywhere in between.
record Undoer(Clients clients, Cluster cluster) implements Workload.Client {
    private static final Logger LOG = LoggerFactory.getLogger(Undoer.class);

    @Override
    public void run(RandomGenerator random) throws ExecutionException, InterruptedException {
        ToldTopic topic = clients.told().topic(Topics.UNDONE);
        Admin admin = clients.admin();
        KafkaProducer<String, String> producer = clients.producer(Map.of());
        try {
            while (true) {
                Sent last = write(producer, topic, random).getLast();
                Instant from = cut(random);
                List<Sent> between = write(producer, topic, random);
                if (topic.trims.stream().filter(trim -> trim.undo().isAcknowledged()).count()
                        <= topic.stretches.stream()
                                .filter(each -> each.leftOut().isAcknowledged())
                                .count()) {
                    Sent end = random.nextBoolean() ? last : between.getLast();
                    var trim = new ToldTopic.Trim(end.partition, end.offset + 1, new Call());
                    topic.trims.add(trim);
                    clients.call(
                            trim.call(),
                            () ->
                                    admin.deleteRecords(
                                                    Map.of(
                                                            new TopicPartition(
                                                                    topic.name, end.partition),
                                                            RecordsToDelete.beforeOffset(
                                                                    trim.startOffset())))
                                            .all()
                                            .get());
                    var _ = write(producer, topic, random);
                    var _ =
                            ask(
                                    trim.undo(),
                                    new UndoRequest(
                                            UndoRequest.Kind.PUT_BACK,
                                            List.of(topic.name),
                                            when(from),
                                            null),
                                    random);
                } else {
                    leaveOut(topic, from, between, random);
                }
            }
        } catch (IOException e) {
            throw new ExecutionException(e);
        } finally {
            producer.close(Duration.ZERO);
            admin.close(Duration.ZERO);
        }
    }

    private void leaveOut(ToldTopic topic, Instant from, List<Sent> records, RandomGenerator random)
            throws IOException, InterruptedException {
        Instant until = cut(random);
        var stretch = new ToldTopic.Stretch(Set.copyOf(records), new Call(), new Call());
        topic.stretches.add(stretch);
        JsonNode report =
                ask(
                        stretch.leftOut(),
                        new UndoRequest(
                                UndoRequest.Kind.LEAVE_OUT,
                                List.of(topic.name),
                                when(from),
                                when(until)),
                        random);
        if (topic.stretches.size() % 2 == 1) {
            var times =
                    new HiddenStretch.Times(
                            report.at("/from/timeMs").asLong(),
                            report.at("/until/timeMs").asLong());
            var _ = ask(stretch.takenBack(), UndoRequest.takingBack(topic.name, times), random);
        }
    }

    private static UndoRequest.When when(Instant time) {
        return UndoRequest.When.at(time.toEpochMilli());
    }

    private List<Sent> write(
            KafkaProducer<String, String> producer, ToldTopic topic, RandomGenerator random)
            throws ExecutionException, InterruptedException {
        List<Sent> written = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            Sent sent = clients.draft(topic, random.nextInt(topic.firstPartitions), false, random);
            clients.send(producer, sent).get();
            written.add(sent);
        }
        return written;
    }

    /// A time whose tick has all that this client wrote so far, and nothing that it writes next.
    private Instant cut(RandomGenerator random) throws IOException, InterruptedException {
        tick(random);
        Instant time = Instant.now();
        tick(random);
        return time;
    }

    private void tick(RandomGenerator random) throws IOException, InterruptedException {
        JsonNode answer = AdminApi.ask(anyBroker(random), "GET", "broker/tick");
        if (answer.has("error") || answer.hasNonNull("noTick")) {
            throw new IOException("no tick: " + answer);
        }
    }

    private JsonNode ask(Call call, UndoRequest request, RandomGenerator random)
            throws IOException, InterruptedException {
        call.asked = clients.bucket().now();
        JsonNode report = AdminApi.post(anyBroker(random), "broker/record-undos/run", request);
        LOG.info("undo: request={}, report={}", request, report);
        if (!report.has("problems") || !report.get("problems").isEmpty()) {
            throw new IOException("not undone: " + report);
        }
        call.acknowledged = clients.bucket().now();
        return report;
    }

    private String anyBroker(RandomGenerator random) {
        List<String> addresses = cluster.http();
        return addresses.get(random.nextInt(addresses.size()));
    }
}
