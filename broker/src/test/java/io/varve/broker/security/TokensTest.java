// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.varve.broker.config.BrokerConfig;
import io.varve.broker.config.ConfigSources;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// OAUTHBEARER with keys from a file or a server.
class TokensTest {
    private static final String VALIDATOR =
            "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler";

    @TempDir Path directory;
    private KeyPair keys;

    @BeforeEach
    void makeKeys() throws Exception {
        keys = newKeys();
        RSAPublicKey key = (RSAPublicKey) keys.getPublic();
        Files.writeString(
                directory.resolve("jwks.json"),
                "{\"keys\":[{\"kty\":\"RSA\",\"alg\":\"RS256\",\"use\":\"sig\",\"kid\":\"k1\",\"n\":\""
                        + number(key.getModulus())
                        + "\",\"e\":\""
                        + number(key.getPublicExponent())
                        + "\"}]}");
    }

    private static KeyPair newKeys() throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        return generator.generateKeyPair();
    }

    private static String number(BigInteger value) {
        byte[] bytes = value.toByteArray();
        int from = bytes[0] == 0 ? 1 : 0;
        return base64(java.util.Arrays.copyOfRange(bytes, from, bytes.length));
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String token(KeyPair signer, String claims) throws Exception {
        long now = InstantSource.system().instant().getEpochSecond();
        String content =
                base64("{\"alg\":\"RS256\",\"kid\":\"k1\"}".getBytes(UTF_8))
                        + "."
                        + base64(
                                ("{\"iat\":"
                                                + (now - 5)
                                                + ",\"exp\":"
                                                + (now + 600)
                                                + ","
                                                + claims
                                                + "}")
                                        .getBytes(UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(signer.getPrivate());
        signature.update(content.getBytes(UTF_8));
        return content + "." + base64(signature.sign());
    }

    private ListenerSecurity security(Map<String, String> settings) throws Exception {
        Map<String, String> all = new HashMap<>();
        all.put("node.id", "1");
        all.put("log.dirs", "/d");
        all.put("archive.bucket", "mem:");
        all.put("listeners", "SASL_PLAINTEXT://:0");
        all.put("sasl.enabled.mechanisms", "OAUTHBEARER");
        all.putAll(settings);
        BrokerConfig config =
                BrokerConfig.load(new ConfigSources("test", all, null, Map.of(), List.of(), 2));
        return ListenerSecurity.ofAll(config, new Users(), Runnable::run, InstantSource.system())
                .get("SASL_PLAINTEXT");
    }

    private Login logIn(ListenerSecurity security, String token) {
        Login login = security.login(InetAddress.getLoopbackAddress()).orElseThrow();
        login.answer(
                new SaslHandshakeRequest(
                        new SaslHandshakeRequestData().setMechanism("OAUTHBEARER"), (short) 1));
        Login.Answer<?> answer =
                login.answer(
                        new SaslAuthenticateRequest(
                                new SaslAuthenticateRequestData()
                                        .setAuthBytes(
                                                ("n,,\u0001auth=Bearer " + token + "\u0001\u0001")
                                                        .getBytes(UTF_8)),
                                (short) 2));
        if (login.session().isPresent()) {
            assertThat(((SaslAuthenticateResponse) answer.response()).data().sessionLifetimeMs())
                    .as("as long as the token")
                    .isBetween(1L, 600_000L);
        }
        return login;
    }

    @Test
    @Tag("long")
    @Tag("every-run")
    void aTokenOfTheRightKeyIssuerAndAudienceIsALogin() throws Exception {
        try (ListenerSecurity security =
                security(
                        Map.of(
                                "sasl.oauthbearer.jwks.endpoint.url",
                                directory.resolve("jwks.json").toUri().toString(),
                                "sasl.oauthbearer.jwks.endpoint.refresh.ms",
                                "1000",
                                "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms",
                                "10",
                                "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms",
                                "100",
                                "sasl.oauthbearer.expected.issuer",
                                "https://login.example",
                                "sasl.oauthbearer.expected.audience",
                                "kafka",
                                "sasl.oauthbearer.clock.skew.seconds",
                                "1",
                                "sasl.oauthbearer.sub.claim.name",
                                "email",
                                "sasl.oauthbearer.scope.claim.name",
                                "scp",
                                "listener.name.sasl_plaintext.oauthbearer.sasl.server.callback.handler.class",
                                VALIDATOR))) {
            String rest = "\"scp\":\"all\",\"email\":\"carol\",\"sub\":\"x\",";
            String issuer = "\"iss\":\"https://login.example\",";
            String right = rest + issuer + "\"aud\":\"kafka\"";

            assertThat(logIn(security, token(keys, right)).session().orElseThrow().principal())
                    .hasToString("User:carol");
            assertThat(logIn(security, token(newKeys(), right)).session()).isEmpty();
            assertThat(logIn(security, token(keys, rest + issuer + "\"aud\":\"other\"")).session())
                    .isEmpty();
            assertThat(
                            logIn(
                                            security,
                                            token(
                                                    keys,
                                                    rest + "\"iss\":\"other\",\"aud\":\"kafka\""))
                                    .session())
                    .isEmpty();
            assertThat(
                            logIn(
                                            security,
                                            base64("{\"alg\":\"none\"}".getBytes(UTF_8))
                                                    + "."
                                                    + base64(("{" + right + "}").getBytes(UTF_8))
                                                    + ".")
                                    .session())
                    .as("unsigned")
                    .isEmpty();
        }
    }

    @Test
    void theKeysComeFromAServerWhoseAuthorityTheJaasOptionsName() throws Exception {
        TestCertificates certificates = new TestCertificates(directory);
        HttpsServer server = keyServer(certificates);
        String prefix = "listener.name.sasl_plaintext.oauthbearer.";
        Map<String, String> settings = new HashMap<>();
        settings.put(
                prefix + "sasl.oauthbearer.jwks.endpoint.url",
                "https://127.0.0.1:" + server.getAddress().getPort() + "/keys");
        try {
            assertThatThrownBy(() -> security(settings))
                    .hasMessageContaining("PKIX")
                    .hasMessageContaining("by the option ssl.truststore.location");

            settings.put(
                    prefix + "sasl.jaas.config",
                    "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required"
                            + " ssl.truststore.type=\"PEM\" ssl.truststore.location=\""
                            + certificates.file("ca.pem")
                            + "\";");
            try (ListenerSecurity security = security(settings)) {
                String claims = "\"sub\":\"carol\"";
                assertThat(logIn(security, token(keys, claims)).session()).isPresent();
                assertThat(logIn(security, token(newKeys(), claims)).session()).isEmpty();
            }
        } finally {
            server.stop(0);
        }
    }

    private HttpsServer keyServer(TestCertificates certificates) throws Exception {
        char[] password = TestCertificates.PASSWORD.toCharArray();
        Path store = certificates.store("server", "JKS", certificates.broker());
        KeyManagerFactory own = KeyManagerFactory.getInstance("SunX509");
        own.init(KeyStore.getInstance(store.toFile(), password), password);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.getKeyManagers(), null, null);
        HttpsServer server =
                HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 8);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        byte[] jwks = Files.readAllBytes(directory.resolve("jwks.json"));
        server.createContext(
                "/keys",
                exchange -> {
                    try (exchange) {
                        exchange.sendResponseHeaders(200, jwks.length);
                        exchange.getResponseBody().write(jwks);
                    }
                });
        server.start();
        return server;
    }

    @Test
    void withoutKeysNoTokenCouldBeChecked() {
        assertThatThrownBy(() -> security(Map.of()))
                .hasMessageContaining("set sasl.oauthbearer.jwks.endpoint.url");
    }
}
