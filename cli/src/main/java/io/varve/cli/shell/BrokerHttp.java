// SPDX-License-Identifier: Apache-2.0
package io.varve.cli.shell;

import io.varve.admin.BrokerApi;
import io.varve.admin.CommandFailure;
import io.varve.manifest.whole.Json;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Proxy;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The broker's JSON over HTTP: in plaintext on this machine, over TLS and with a login elsewhere.
/// Owner: one command.
public final class BrokerHttp implements BrokerApi {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration ANSWER_TIMEOUT = Duration.ofMinutes(10);
    private static final int MISDIRECTED = 421;

    private final String address;
    private final @Nullable HttpLogin login;
    private @Nullable String base;

    /// Tried in plaintext first; null once it is known how the broker is reached.
    private @Nullable String loopback;

    /// A broker on this machine.
    public BrokerHttp(String address) {
        this(address, null);
    }

    /// @param address `HOST:PORT`, or a URL
    /// @param login for a broker on another machine
    BrokerHttp(String address, @Nullable HttpLogin login) {
        this(HttpAddress.of(address), login);
    }

    BrokerHttp(HttpAddress where, @Nullable HttpLogin login) {
        this.address = where.address();
        this.loopback = where.loopback();
        this.login = login;
    }

    /// How the broker is reached: a listener without a certificate answers in plaintext everywhere,
    /// if only why it does not answer.
    private String base() throws CommandFailure {
        if (base == null) {
            base = address.contains("://") ? address : schemeOf(address) + "://" + address;
        }
        return base;
    }

    private String schemeOf(String hostPort) throws CommandFailure {
        if (login == null) {
            return "http";
        }
        String url = "https://" + hostPort + "/health/live";
        try {
            var _ = open(url).getResponseCode();
            return "https";
        } catch (SSLException e) {
            if (String.valueOf(e.getMessage()).contains("Unsupported or unrecognized")) {
                return "http";
            }
            throw new CommandFailure(
                    "no TLS with the broker: "
                            + url
                            + ": "
                            + e.getMessage()
                            + "; --ca-file, or ssl.truststore.location in --command-config, names its authority",
                    e);
        } catch (IOException e) {
            throw silent(url, e);
        }
    }

    private HttpURLConnection open(String url) throws IOException, CommandFailure {
        HttpURLConnection connection =
                (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
        connection.setReadTimeout((int) ANSWER_TIMEOUT.toMillis());
        if (connection instanceof HttpsURLConnection encrypted && login != null) {
            login.applyTo(encrypted);
        }
        return connection;
    }

    /// Without a login a broker refuses to be asked by a name, and does nothing. Then it is asked
    /// by its address. The name comes first, because a proxy may need it.
    @Override
    public Answer send(String method, String path, byte @Nullable [] body) throws CommandFailure {
        String here = loopback;
        Answer answer =
                here == null
                        ? sendTo(base() + path, method, body)
                        : sendFirst(here, method, path, body);
        if (answer.status() != MISDIRECTED || !base().startsWith("http://")) {
            return answer;
        }
        base = byAddress(URI.create(base()));
        return sendTo(base + path, method, body);
    }

    /// On this machine a listener has TLS only if it listens on other addresses too. The request is
    /// sent again only if the first one cannot have been carried out.
    private Answer sendFirst(String here, String method, String path, byte @Nullable [] body)
            throws CommandFailure {
        loopback = null;
        base = "http://" + here;
        try {
            return sendTo(base + path, method, body);
        } catch (CommandFailure e) {
            boolean nobodyThere = e.getCause() instanceof ConnectException;
            if (e.getCause() instanceof SocketTimeoutException
                    || (nobodyThere && here.equals(address))) {
                throw e;
            }
            base = null;
            if (!base().startsWith("https://") && !nobodyThere) {
                throw e;
            }
            return sendTo(base() + path, method, body);
        }
    }

    private static String byAddress(URI named) throws CommandFailure {
        try {
            String address = InetAddress.getByName(named.toURL().getHost()).getHostAddress();
            return new URI(
                            "http",
                            null,
                            address,
                            named.toURL().getPort(),
                            named.getPath(),
                            null,
                            null)
                    .toString();
        } catch (IOException | URISyntaxException e) {
            throw new CommandFailure("no address for the broker's name: " + named, e);
        }
    }

    /// In plaintext the password goes only to the loopback, and only to a route that has asked for
    /// it: the others need no login there, and would limit the request to the user's rights if they
    /// got one.
    private Answer sendTo(String url, String method, byte @Nullable [] body) throws CommandFailure {
        Answer answer = sendTo(url, method, body, Optional.empty());
        if (answer.status() != HttpURLConnection.HTTP_UNAUTHORIZED
                || login == null
                || !url.startsWith("http://")
                || !HttpAddress.isLoopback(String.valueOf(URI.create(url).getRawAuthority()))) {
            return answer;
        }
        Optional<String> authorization = login.authorization();
        return authorization.isEmpty() ? answer : sendTo(url, method, body, authorization);
    }

    private Answer sendTo(
            String url, String method, byte @Nullable [] body, Optional<String> authorization)
            throws CommandFailure {
        try {
            // java.net.http takes half a second of CPU time to start, for one small request.
            HttpURLConnection connection = open(url);
            connection.setRequestMethod(method);
            authorization.ifPresent(value -> connection.setRequestProperty("Authorization", value));
            if (body != null) {
                connection.setRequestProperty("Content-Type", "application/json");
                connection.setDoOutput(true);
                // Otherwise it is sent again when no answer comes.
                connection.setFixedLengthStreamingMode(body.length);
                connection.getOutputStream().write(body);
            }
            return answer(url, connection);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure("not an address: " + url + "; give HOST:PORT", e);
        } catch (IOException e) {
            throw silent(url, e);
        }
    }

    private static CommandFailure silent(String url, IOException e) {
        return new CommandFailure(
                "broker's HTTP does not answer: "
                        + url
                        + ": "
                        + e.getMessage()
                        + "; is the broker running?",
                e);
    }

    private static Answer answer(String url, HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        if (status == HttpURLConnection.HTTP_UNAUTHORIZED) {
            // After a streamed request, Java drops the body of this answer.
            return new Answer(
                    url,
                    status,
                    Json.LENIENT.valueToTree(
                            Map.of(
                                    "error",
                                    Map.of(
                                            "message",
                                            "wrong user or password, or none",
                                            "remedy",
                                            "log in with --user, a profile or --command-config"))));
        }
        InputStream in =
                status < HttpURLConnection.HTTP_BAD_REQUEST
                        ? connection.getInputStream()
                        : connection.getErrorStream();
        try (in) {
            return new Answer(
                    url,
                    status,
                    in == null
                            ? Json.LENIENT.missingNode()
                            : Json.LENIENT.readTree(in.readAllBytes()));
        }
    }
}
