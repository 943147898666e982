// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.http;

import io.varve.broker.api.ForwardedUser;
import io.varve.broker.network.InnerRequests;
import io.varve.broker.network.RequestErrors;
import io.varve.broker.network.RequestHandler;
import io.varve.broker.peers.Codec;
import io.varve.broker.peers.PeerRequests;
import io.varve.broker.peers.PeerView;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerHandler;
import io.varve.objectstore.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.NodeApiVersions;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;

/// Asks any broker of the cluster as a user of this broker's HTTP listener, with that user's ACLs,
/// quotas and lines in the audit log. Other brokers are reached over the Raft listener, and trust
/// the name that this one sends. Thread-safe; nothing blocks.
public final class InnerCalls {
    private static final String KAFKA = "user-request";
    private static final String ROUTE = "user-route";
    private static final String CLIENT_ID = "varve-console";

    private static final Codec<RouteCall> CALL = Codec.json(RouteCall.class);
    private static final Codec<RouteAnswer> ANSWER = Codec.json(RouteAnswer.class);
    private static final NodeApiVersions VERSIONS = NodeApiVersions.create();

    private final PeerView view;
    private final PeerClient peers;
    private final HttpRights rights;
    private final ListenerName listener;
    private final Executor workers;
    private volatile @Nullable RequestHandler kafka;
    private volatile @Nullable RequestErrors errors;
    private volatile @Nullable RouteTable routes;

    private record RouteCall(
            String userType,
            String user,
            byte[] address,
            boolean named,
            String method,
            String target,
            byte[] body) {}

    private record RouteAnswer(int status, String contentType, byte[] body) {}

    /// @param listener of Kafka's, whose addresses the answers name
    /// @param workers may block
    public InnerCalls(
            PeerView view, PeerClient peers, HttpRights rights, String listener, Executor workers) {
        this.view = view;
        this.peers = peers;
        this.rights = rights;
        this.listener = new ListenerName(listener);
        this.workers = workers;
    }

    public void serve(RequestHandler handler, RequestErrors counted) {
        errors = counted;
        kafka = handler;
    }

    public void serve(RouteTable table) {
        routes = table;
    }

    /// The routes of this broker.
    public List<Route> routes() {
        return started(routes).routes();
    }

    /// The newest version of a request that both its builder and Varve know.
    ///
    /// @throws UnsupportedVersionException there is none
    public static short newestVersion(AbstractRequest.Builder<?> builder) {
        return VERSIONS.latestUsableVersion(
                builder.apiKey(), builder.oldestAllowedVersion(), builder.latestAllowedVersion());
    }

    public int nodeId() {
        return view.nodeId();
    }

    /// This broker first, then the others that count as alive.
    public List<Integer> brokers() {
        return Stream.concat(
                        Stream.of(nodeId()),
                        view.metadata().image().cluster().brokers().keySet().stream()
                                .sorted()
                                .filter(broker ->
                                        broker != nodeId() && view.aliveAt(broker).isPresent()))
                .toList();
    }

    /// Sends a request of Kafka's protocol. The caller waits for the response's throttle time
    /// before the user's next request.
    ///
    /// @return fails when the broker does not answer; refusals are in the response
    public CompletableFuture<AbstractResponse> ask(
            HttpUser user, int broker, AbstractRequest request, Duration limit) {
        var header = new RequestHeader(request.apiKey(), request.version(), CLIENT_ID, 0);
        byte[] message =
                ForwardedUser.write(
                        PeerRequests.encode(request),
                        ForwardedUser.context(header, user.principal(), user.address(), listener));
        return send(broker, KAFKA, message, limit)
                .thenApply(answer -> PeerRequests.decode(request, answer));
    }

    /// Asks a route that answers at once and whole.
    ///
    /// @param target path and query
    /// @return fails when the broker does not answer; refusals are in the answer
    public CompletableFuture<HttpAnswer> call(
            HttpUser user, int broker, String method, String target, byte[] body, Duration limit) {
        var call =
                new RouteCall(
                        user.principal().getPrincipalType(),
                        user.principal().getName(),
                        user.address().getAddress(),
                        user.login() != HttpUser.Login.NONE,
                        method,
                        target,
                        body);
        if (broker == nodeId()) {
            return CompletableFuture.supplyAsync(() -> answer(call), workers)
                    .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
        }
        return send(broker, ROUTE, CALL.writer().apply(call), limit)
                .thenApply(bytes -> {
                    RouteAnswer answer = ANSWER.reader().apply(bytes);
                    return new HttpAnswer(answer.status(), answer.contentType(), answer.body());
                });
    }

    /// A route that answers with what another broker answers to the same user.
    ///
    /// @param path its one variable is that broker's id
    /// @param target a GET route of that broker
    public Route relay(String path, String target, Duration limit) {
        return Route.get(
                path,
                query -> {
                    int broker = Integer.parseInt(query.variables().getFirst());
                    try {
                        return call(query.user(), broker, "GET", target, new byte[0], limit).get();
                    } catch (ExecutionException e) {
                        return HttpAnswer.error(
                                503,
                                "broker does not answer: broker="
                                        + broker
                                        + ", error="
                                        + Causes.of(e),
                                "varve cluster brokers shows which ones run");
                    }
                });
    }

    private CompletableFuture<byte[]> send(
            int broker, String method, byte[] message, Duration limit) {
        if (broker == nodeId()) {
            return CompletableFuture.completedFuture(message)
                    .thenCompose(this::answerKafka)
                    .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
        }
        return view.address(broker)
                .map(address -> peers.ask(address.toString(), method, message, limit))
                .orElseGet(() ->
                        CompletableFuture.failedFuture(
                                new IOException("broker has no known address: broker=" + broker)));
    }

    /// What other brokers may ask, by name.
    public Map<String, PeerHandler> handlers() {
        return Map.of(
                KAFKA,
                this::answerKafka,
                ROUTE,
                message ->
                        CompletableFuture.supplyAsync(
                                () -> {
                                    HttpAnswer answer = answer(CALL.reader().apply(message));
                                    return ANSWER.writer()
                                            .apply(
                                                    new RouteAnswer(
                                                            answer.status(),
                                                            answer.contentType(),
                                                            answer.body()));
                                },
                                workers));
    }

    private CompletionStage<byte[]> answerKafka(byte[] message) {
        return PeerRequests.handler(
                        (request, rest) -> {
                            RequestContext sent = ForwardedUser.read(rest, request);
                            return InnerRequests.answer(
                                            started(kafka),
                                            ForwardedUser.context(
                                                    sent.header,
                                                    sent.principal(),
                                                    sent.clientAddress(),
                                                    listener),
                                            request,
                                            message.length,
                                            workers)
                                    .thenApply(response -> {
                                        started(errors).count(response);
                                        return response;
                                    });
                        })
                .answer(message);
    }

    private HttpAnswer answer(RouteCall call) {
        try {
            var user =
                    new HttpUser(
                            new KafkaPrincipal(call.userType(), call.user()),
                            InetAddress.getByAddress(call.address()),
                            call.named() ? HttpUser.Login.OTHER_BROKER : HttpUser.Login.NONE,
                            "",
                            rights);
            URI target = URI.create(call.target());
            RouteTable table = started(routes);
            return table.answer(
                    table.find(call.method(), target.getRawPath()),
                    user,
                    target,
                    Map.of(),
                    call.body());
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <T> T started(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException("broker is starting");
        }
        return part;
    }
}
