// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.broker.security.TestCertificates;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Kafka's own client at listeners of every kind: one broker with all of them.
class SecureListenersTest {
    private static final int VALUE_BYTES = 300_000;

    @TempDir static Path directory;
    private static TestCertificates certificates;
    private static RunningBroker running;

    @BeforeAll
    static void start() throws Exception {
        certificates = new TestCertificates(directory.resolve("tls"));
        certificates.pem("broker.pem", certificates.broker());
        certificates.pem("client.pem", certificates.client("CN=carol,O=Orders"));
        Map<String, String> settings = new HashMap<>();
        settings.put(
                "listeners",
                "PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0,SSL://127.0.0.1:0,STATIC://127.0.0.1:0");
        settings.put(
                "listener.security.protocol.map",
                "PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL,SSL:SSL,STATIC:SASL_PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512");
        settings.put("delegation.token.secret.key", "secret of all brokers");
        settings.put("ssl.keystore.type", "PEM");
        settings.put("ssl.keystore.location", certificates.file("broker.pem").toString());
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.location", certificates.file("ca.pem").toString());
        settings.put("listener.name.ssl.ssl.client.auth", "required");
        settings.put("listener.name.ssl.ssl.principal.mapping.rules", "RULE:^CN=([a-z]+),.*$/$1/");
        settings.put("listener.name.static.sasl.enabled.mechanisms", "PLAIN");
        settings.put(
                "listener.name.static.plain.sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required user_fixed=\"in-the-file\";");
        running = RunningBroker.start(directory, settings);
        running.createTopic("t", Map.of());
        try (Admin admin = Admin.create(new HashMap<>(running.client()))) {
            for (ScramMechanism mechanism :
                    List.of(ScramMechanism.SCRAM_SHA_256, ScramMechanism.SCRAM_SHA_512)) {
                admin.alterUserScramCredentials(
                                List.of(
                                        new UserScramCredentialUpsertion(
                                                "alice",
                                                new ScramCredentialInfo(mechanism, 4096),
                                                "secret")))
                        .all()
                        .get();
            }
        }
    }

    @AfterAll
    static void stop() {
        running.close();
    }

    private static Map<String, Object> client(String listener) {
        Map<String, Object> client = new HashMap<>();
        client.put("bootstrap.servers", running.broker.kafka(listener));
        client.put("security.protocol", listener.equals("STATIC") ? "SASL_PLAINTEXT" : listener);
        client.put("ssl.truststore.type", "PEM");
        client.put("ssl.truststore.location", certificates.file("ca.pem").toString());
        client.put("request.timeout.ms", "20000");
        client.put("default.api.timeout.ms", "20000");
        return client;
    }

    private static Map<String, Object> login(
            String listener, String mechanism, String user, String password) {
        Map<String, Object> client = client(listener);
        client.put("sasl.mechanism", mechanism);
        client.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security."
                        + (mechanism.equals("PLAIN") ? "plain.Plain" : "scram.Scram")
                        + "LoginModule required username=\""
                        + user
                        + "\" password=\""
                        + password
                        + "\";");
        return client;
    }

    @ParameterizedTest
    @CsvSource({
        "SASL_PLAINTEXT, PLAIN",
        "SASL_PLAINTEXT, SCRAM-SHA-256",
        "SASL_PLAINTEXT, SCRAM-SHA-512",
        "SASL_SSL, PLAIN",
        "SASL_SSL, SCRAM-SHA-256",
        "SASL_SSL, SCRAM-SHA-512",
    })
    @Tag("long")
    @Tag("every-run")
    void aUserWritesAndReads(String listener, String mechanism) throws Exception {
        writeAndRead(login(listener, mechanism, "alice", "secret"));
    }

    @Test
    void usersOfAJaasSettingAreItsListenersOnlyOnes() throws Exception {
        writeAndRead(login("STATIC", "PLAIN", "fixed", "in-the-file"));
        refused(login("STATIC", "PLAIN", "alice", "secret"));
        refused(login("SASL_PLAINTEXT", "PLAIN", "fixed", "in-the-file"));
    }

    @Test
    void aCertificateIsALogin() throws Exception {
        Map<String, Object> client = client("SSL");
        client.put("ssl.keystore.type", "PEM");
        client.put("ssl.keystore.location", certificates.file("client.pem").toString());

        writeAndRead(client);
    }

    @ParameterizedTest
    @CsvSource({"SCRAM-SHA-256", "SCRAM-SHA-512"})
    @Tag("long")
    @Tag("every-run")
    void aTokenIsALoginOfItsOwnerUntilItEnds(String mechanism) throws Exception {
        try (Admin admin = Admin.create(login("SASL_SSL", "PLAIN", "alice", "secret"))) {
            DelegationToken token = admin.createDelegationToken().delegationToken().get();
            Map<String, Object> holder = withToken(mechanism, token, token.hmacAsBase64String());

            writeAndRead(holder);
            assertThat(admin.describeDelegationToken().delegationTokens().get()).contains(token);
            refused(withToken(mechanism, token, "wrong"));
            try (Admin theirs = Admin.create(holder)) {
                assertThatThrownBy(() -> theirs.createDelegationToken().delegationToken().get())
                        .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
            }

            admin.expireDelegationToken(token.hmac()).expiryTimestamp().get();
            String ended = refused(holder);
            String unknown = refused(login("SASL_SSL", mechanism, "nobody", "secret"));
            assertThat(ended).isEqualTo(unknown);
        }
    }

    private static Map<String, Object> withToken(
            String mechanism, DelegationToken token, String secret) {
        Map<String, Object> client =
                login("SASL_SSL", mechanism, token.tokenInfo().tokenId(), secret);
        client.compute(
                "sasl.jaas.config",
                (_, jaas) -> String.valueOf(jaas).replace(";", " tokenauth=true;"));
        return client;
    }

    @Test
    void withoutACertificateNobodyGetsInWhereOneIsRequired() {
        assertThatThrownBy(() -> describe(client("SSL")))
                .hasCauseInstanceOf(SslAuthenticationException.class);
    }

    @ParameterizedTest
    @CsvSource({"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"})
    void aWrongPasswordAndAnUnknownUserGetTheSameAnswer(String mechanism) {
        String wrong = refused(login("SASL_SSL", mechanism, "alice", "wrong"));
        String unknown = refused(login("SASL_SSL", mechanism, "nobody", "secret"));

        assertThat(wrong).isEqualTo(unknown).doesNotContain("alice", "nobody", "secret");
    }

    @Test
    void recordsOfFilesArriveWholeOverTls() throws Exception {
        Map<String, Object> client = login("SASL_SSL", "SCRAM-SHA-512", "alice", "secret");
        running.createTopic("large", Map.of());
        TopicPartition partition = new TopicPartition("large", 0);
        try (KafkaProducer<byte[], byte[]> producer =
                        new KafkaProducer<>(
                                client, new ByteArraySerializer(), new ByteArraySerializer());
                KafkaConsumer<byte[], byte[]> consumer =
                        new KafkaConsumer<>(
                                client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            for (int i = 0; i < 20; i++) {
                producer.send(new ProducerRecord<>("large", 0, null, value(i))).get();
            }
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            int seen = 0;
            while (seen < 20) {
                for (var record : consumer.poll(Duration.ofSeconds(20)).records(partition)) {
                    assertThat(record.value()).isEqualTo(value(seen++));
                }
            }
        }
    }

    private static byte[] value(int seed) {
        byte[] value = new byte[VALUE_BYTES];
        new java.util.Random(seed).nextBytes(value);
        return value;
    }

    private static String refused(Map<String, Object> client) {
        try {
            describe(client);
            throw new AssertionError("logged in");
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(SaslAuthenticationException.class);
            return String.valueOf(e.getCause().getMessage());
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void describe(Map<String, Object> client)
            throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(client)) {
            admin.describeCluster().nodes().get();
        }
    }

    private static void writeAndRead(Map<String, Object> client) throws Exception {
        TopicPartition partition = new TopicPartition("t", 0);
        try (KafkaProducer<byte[], byte[]> producer =
                        new KafkaProducer<>(
                                client, new ByteArraySerializer(), new ByteArraySerializer());
                KafkaConsumer<byte[], byte[]> consumer =
                        new KafkaConsumer<>(
                                client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            long offset =
                    producer.send(new ProducerRecord<>("t", 0, null, new byte[] {7}))
                            .get()
                            .offset();
            consumer.assign(List.of(partition));
            consumer.seek(partition, offset);
            assertThat(
                            Stream.generate(() -> consumer.poll(Duration.ofSeconds(1)))
                                    .limit(20)
                                    .flatMap(records -> records.records(partition).stream())
                                    .findFirst()
                                    .orElseThrow()
                                    .value())
                    .containsExactly(7);
        }
    }
}
