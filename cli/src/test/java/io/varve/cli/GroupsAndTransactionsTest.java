// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.varve.cli.shell.JsonShape;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `varve group` and `varve transaction` against a broker, with real members and producers.
final class GroupsAndTransactionsTest {
    @TempDir static Path folder;
    private static OneBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker =
                new OneBroker(
                        folder,
                        Map.of(
                                "group.initial.rebalance.delay.ms",
                                "0",
                                "transaction.state.log.num.partitions",
                                "1",
                                "transaction.partition.verification.enable",
                                "false"));
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void aGroupShowsItsMembersAndItsLagInTime() throws Exception {
        done("topic create orders --partitions 2");
        try (var producer = producer(Map.of())) {
            for (int i = 0; i < 6; i++) {
                producer.send(
                                new ProducerRecord<>(
                                        "orders",
                                        i % 2,
                                        System.currentTimeMillis() - Duration.ofHours(2).toMillis(),
                                        null,
                                        "v"))
                        .get();
            }
        }
        json("group-seek", "group seek billing --topic orders --to latest --yes");
        assertThat(done("group seek billing --topic orders:1 --shift -7 --yes").err())
                .contains("set to the start, 0");

        Map<String, Object> client =
                Map.of(
                        "bootstrap.servers",
                        broker.kafka(),
                        "group.id",
                        "billing",
                        "client.id",
                        "till",
                        "enable.auto.commit",
                        "false");
        try (var member =
                new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            member.subscribe(List.of("orders"));
            await().pollInSameThread().until(() -> !member.poll(Duration.ofMillis(50)).isEmpty());

            assertThat(done("group describe billing").out())
                    .containsPattern("orders +0 +3 +3 +0 +0s +-\n")
                    .containsPattern("orders +1 +0 +3 +3 +2h\\d+m +6d21h\n")
                    .contains("Classic group, Stable")
                    .containsPattern("till +127.0.0.1 +orders:0-1");
            assertThat(run("group seek billing --to earliest").err())
                    .contains("its members are removed");
            json("group-describe", "group describe billing");
        }
        assertThat(done("group lag").out()).containsPattern("billing +2 +3 +2h");
        assertThat(run("group seek billing --topic orders:2 --to 0 --yes").err())
                .contains("has no partition 2");
        json("group-lag", "group lag billing");
        json("group-list", "group list");
        json("group-delete", "group delete billing --yes");
    }

    @Test
    void anOngoingTransactionIsAbortedOnlyByItsId() throws Exception {
        done("topic create paid --partitions 1");
        try (var producer =
                producer(Map.of("transactional.id", "till-1", "transaction.timeout.ms", 900_000))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("paid", "v")).get();

            assertThat(
                            json("transaction-list", "transaction list --open")
                                    .findValuesAsText("transactionalId"))
                    .containsExactly("till-1");
            assertThat(done("transaction list --older-than 1h").out()).doesNotContain("till-1");
            assertThat(
                            json("transaction-describe", "transaction describe till-1")
                                    .path("partitions")
                                    .toString())
                    .isEqualTo("[\"paid-0\"]");
            assertThat(
                            json("transaction-producers", "transaction producers paid")
                                    .findValuesAsText("startOffset"))
                    .containsExactly("0");
            assertThat(
                            json(
                                            "transaction-find-hanging",
                                            "transaction find-hanging --topic paid")
                                    .path("hanging"))
                    .isEmpty();
            assertThat(
                            run("transaction abort --topic paid --partition 0 --start-offset 0 --yes")
                                    .err())
                    .contains("does not hang", "till-1");
            assertThat(run("transaction abort till1 --yes").err()).contains("did you mean till-1?");
            assertThat(done("transaction abort till-1 --dry-run").out())
                    .isEqualTo("nothing aborted\n");

            json("transaction-abort", "transaction abort till-1 --yes");

            assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
        }
        await().until(() ->
                json("transaction-producers", "transaction producers paid")
                        .findValuesAsText("startOffset")
                        .equals(List.of("null")));
        assertThat(run("transaction abort till-1 --yes").err())
                .contains("no transaction is ongoing");
    }

    @Test
    void aTransactionThatNoCoordinatorKnowsIsFoundAndAborted() throws Exception {
        done("topic create stuck --partitions 1");
        writeWithoutTheCoordinator("stuck");

        Run found = run("transaction find-hanging");
        String abort = "transaction abort --topic stuck --partition 0 --start-offset 0";
        assertThat(found.exitCode()).as(found.err()).isOne();
        assertThat(found.err()).contains(abort);

        json("transaction-abort", abort + " --yes");

        assertThat(done("transaction find-hanging").out()).isEqualTo("no transaction hangs\n");
        assertThat(run(abort + " --yes").err()).contains("no open transaction begins at offset 0");
    }

    /// As a late batch of an old client does, where partitions are not verified.
    private static void writeWithoutTheCoordinator(String topic) throws Exception {
        var data =
                new ProduceRequestData()
                        .setAcks((short) -1)
                        .setTimeoutMs(60_000)
                        .setTransactionalId("gone");
        data.topicData()
                .add(
                        new ProduceRequestData.TopicProduceData()
                                .setName(topic)
                                .setPartitionData(
                                        List.of(
                                                new ProduceRequestData.PartitionProduceData()
                                                        .setRecords(
                                                                MemoryRecords
                                                                        .withTransactionalRecords(
                                                                                Compression.NONE,
                                                                                77,
                                                                                (short) 0,
                                                                                0,
                                                                                new SimpleRecord(
                                                                                        System
                                                                                                .currentTimeMillis(),
                                                                                        new byte
                                                                                                [1]))))));
        short version = 9;
        byte[] bytes =
                Utils.toArray(
                        new ProduceRequest(data, version)
                                .serializeWithHeader(
                                        new RequestHeader(ApiKeys.PRODUCE, version, "old", 1)));
        try (Socket socket =
                new Socket(Utils.getHost(broker.kafka()), Utils.getPort(broker.kafka()))) {
            socket.getOutputStream()
                    .write(
                            ByteBuffer.allocate(4 + bytes.length)
                                    .putInt(bytes.length)
                                    .put(bytes)
                                    .array());
            assertThat(socket.getInputStream().read()).as("an answer").isNotNegative();
        }
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> more) {
        Map<String, Object> client = new HashMap<>(more);
        client.put("bootstrap.servers", broker.kafka());
        return new KafkaProducer<>(client, new StringSerializer(), new StringSerializer());
    }

    private static Run run(String command) {
        return Run.of((command + " --bootstrap " + broker.kafka()).split(" ", -1));
    }

    private static Run done(String command) {
        Run run = run(command);
        assertThat(run.exitCode()).as("%s: %s", command, run.err()).isZero();
        return run;
    }

    private static JsonNode json(String shape, String command) throws Exception {
        String out = done(command + " -o json").out();
        JsonShape.assertJsonShape(shape, out);
        return new ObjectMapper().readTree(out);
    }
}
