// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.http;

import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsExchange;
import io.varve.broker.audit.AuditLog;
import io.varve.broker.network.RefusalLog;
import io.varve.broker.security.ListenerSecurity;
import io.varve.broker.security.Users;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthorizerNotReadyException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.Authorizer;

/// Who may ask what over HTTP. Over loopback everybody may ask everything, as whoever has a shell
/// there. From anywhere else it takes TLS and a login: reading is Kafka's right to describe the
/// cluster, changing its right to alter it.
///
/// A request without a login must name the listener by an address or as `localhost`. The owner of
/// any other name can point it to this listener, and a browser then lets that site's pages use it
/// (DNS rebinding). Thread-safe; a login takes milliseconds.
///
/// @param tls empty when the listener has no certificate
/// @param authorizer empty when every user may do everything
/// @param thisMachine whether an address is this machine's own loopback
/// @param open what anybody may read: `health`, `metrics`
public record HttpGate(
        Users users,
        Optional<ListenerSecurity> tls,
        Optional<Authorizer> authorizer,
        Predicate<InetAddress> thisMachine,
        Set<String> open,
        RefusalLog refusals,
        AuditLog audit) {
    private static final String BASIC = "basic ";
    private static final Pattern ADDRESS_OR_LOCALHOST =
            Pattern.compile(
                    "(localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+(%[\\w.-]+)?])(:\\d*)?",
                    Pattern.CASE_INSENSITIVE);
    private static final Action READ = action(AclOperation.DESCRIBE);
    private static final Action CHANGE = action(AclOperation.ALTER);

    public HttpGate {
        open = Set.copyOf(open);
    }

    private static Action action(AclOperation operation) {
        return new Action(
                operation,
                new ResourcePattern(
                        ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL),
                1,
                true,
                true);
    }

    /// Who asks, as an authorizer wants to know it.
    private record Caller(KafkaPrincipal principal, InetAddress clientAddress)
            implements AuthorizableRequestContext {
        @Override
        public String listenerName() {
            return ListenerSecurity.HTTP;
        }

        @Override
        public SecurityProtocol securityProtocol() {
            return SecurityProtocol.SASL_SSL;
        }

        /// Kafka's log of decisions knows Kafka's requests only: the one that is most like it.
        @Override
        public int requestType() {
            return ApiKeys.DESCRIBE_CLUSTER.id;
        }

        @Override
        public int requestVersion() {
            return 0;
        }

        @Override
        public String clientId() {
            return "";
        }

        @Override
        public int correlationId() {
            return 0;
        }
    }

    /// TLS for a listener at this address: none on loopback.
    Optional<SSLContext> context(InetSocketAddress address) {
        return thisMachine.test(address.getAddress())
                ? Optional.empty()
                : tls.flatMap(ListenerSecurity::context);
    }

    /// What the gate says of a request.
    ///
    /// @param refusal the answer to a request that may not be asked; empty when it may
    /// @param user who was let in; empty when it took no login
    record Verdict(Optional<HttpAnswer> refusal, Optional<KafkaPrincipal> user) {
        private static final Verdict OPEN = new Verdict(Optional.empty(), Optional.empty());

        static Verdict refused(HttpAnswer answer) {
            return new Verdict(Optional.of(answer), Optional.empty());
        }
    }

    /// Whether a request may be asked. Checks the login, once for each request.
    Verdict judge(HttpExchange exchange) throws InterruptedException {
        boolean changes = !exchange.getRequestMethod().equals("GET");
        if (changes && isOfAnotherSite(exchange.getRequestHeaders())) {
            return Verdict.refused(
                    HttpAnswer.error(403, "a page of another site may not change anything", ""));
        }
        InetSocketAddress client = exchange.getRemoteAddress();
        String topic = exchange.getRequestURI().getPath().split("/", 3)[1];
        boolean needsNoRight = (!changes && open.contains(topic)) || isLocal(exchange);
        boolean byAddress = isByAddress(exchange.getRequestHeaders());
        if (needsNoRight && byAddress) {
            return Verdict.OPEN;
        }
        if (!(exchange instanceof HttpsExchange encrypted)) {
            return Verdict.refused(
                    byAddress
                            ? HttpAnswer.error(
                                    403,
                                    "this needs TLS and a login when it comes from another machine",
                                    "give the broker a certificate (listener.name.http.ssl.keystore.location), or ask at 127.0.0.1")
                            : misdirected());
        }
        Optional<KafkaPrincipal> user = user(encrypted);
        if (user.isEmpty()
                && !byAddress
                && !exchange.getRequestHeaders().containsKey("Authorization")) {
            return Verdict.refused(misdirected());
        }
        if (user.isEmpty()) {
            refusals.say("HTTP login refused: client={}", client);
            return Verdict.refused(
                    HttpAnswer.error(
                            401,
                            "wrong user or password, or none",
                            "log in as a user of varve user list; commands take --command-config"));
        }
        boolean allowed;
        try {
            allowed =
                    needsNoRight
                            || allowed(
                                    new Caller(user.get(), client.getAddress()),
                                    changes ? CHANGE : READ);
        } catch (AuthorizerNotReadyException _) {
            return Verdict.refused(
                    HttpAnswer.error(
                            503, "broker is starting, and knows no rights yet", "try again"));
        }
        return allowed
                ? new Verdict(Optional.empty(), user)
                : Verdict.refused(
                        HttpAnswer.error(
                                403,
                                user.get() + " has no right to this",
                                "it takes "
                                        + (changes ? "Alter" : "Describe")
                                        + " on the cluster: kafka-acls.sh --add --cluster"));
    }

    /// Browsers always send `Host`; some health checks in HTTP/1.0 do not.
    private static boolean isByAddress(Headers headers) {
        String host = headers.getFirst("Host");
        return host == null || ADDRESS_OR_LOCALHOST.matcher(host).matches();
    }

    private static HttpAnswer misdirected() {
        return HttpAnswer.error(
                421,
                "a request without a login must name the broker by its IP address or as localhost",
                "use the address, send the header 'Host: localhost', or log in over TLS (commands take --command-config)");
    }

    /// Whether nobody but this machine can have asked. A listener on all addresses takes both ends
    /// on one of the loopback: what a proxy brings from elsewhere has others.
    private boolean isLocal(HttpExchange exchange) {
        InetAddress client = exchange.getRemoteAddress().getAddress();
        InetAddress listener = exchange.getHttpContext().getServer().getAddress().getAddress();
        return thisMachine.test(listener)
                || (thisMachine.test(client)
                        && client.equals(exchange.getLocalAddress().getAddress()));
    }

    /// Browsers say from which site a request comes; programs do not.
    private static boolean isOfAnotherSite(Headers headers) {
        String origin = headers.getFirst("Origin");
        String site = headers.getFirst("Sec-Fetch-Site");
        return (site != null && !site.equals("same-origin") && !site.equals("none"))
                || (origin != null
                        && !origin.replaceFirst("^https?://", "")
                                .equals(String.valueOf(headers.getFirst("Host"))));
    }

    /// Writes a request that was let in, and may have changed something, into the audit log.
    void audit(HttpExchange exchange, Optional<KafkaPrincipal> user, HttpAnswer answer) {
        audit.change(
                user.map(KafkaPrincipal::toString).orElse(""),
                exchange.getRemoteAddress().getAddress().getHostAddress(),
                exchange.getRequestMethod(),
                new TextNode(exchange.getRequestURI().toString()),
                new IntNode(answer.status()));
    }

    private Optional<KafkaPrincipal> user(HttpsExchange exchange) throws InterruptedException {
        Optional<KafkaPrincipal> certified =
                certified(exchange.getSSLSession(), exchange.getRemoteAddress().getAddress());
        if (certified.isPresent()) {
            return certified;
        }
        String header = exchange.getRequestHeaders().getFirst("Authorization");
        if (header == null || !header.toLowerCase(Locale.ROOT).startsWith(BASIC)) {
            return Optional.empty();
        }
        try {
            String[] login =
                    new String(
                                    Base64.getDecoder()
                                            .decode(header.substring(BASIC.length()).strip()),
                                    StandardCharsets.UTF_8)
                            .split(":", 2);
            return login.length == 2 && users.verify(login[0], login[1])
                    ? Optional.of(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, login[0]))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    private Optional<KafkaPrincipal> certified(SSLSession session, InetAddress client) {
        try {
            return session.getPeerCertificates().length == 0
                    ? Optional.empty()
                    : tls.map(security -> security.principal(session, client));
        } catch (SSLPeerUnverifiedException _) {
            return Optional.empty();
        }
    }

    private boolean allowed(Caller caller, Action action) {
        return authorizer.isEmpty()
                || authorizer.get().authorize(caller, List.of(action)).getFirst()
                        == AuthorizationResult.ALLOWED;
    }
}
