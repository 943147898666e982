// SPDX-License-Identifier: Apache-2.0
package io.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.ByteRange;
import io.varve.objectstore.ObjectBody;
import io.varve.objectstore.ObjectStore;
import io.varve.objectstore.ObjectStoreException;
import io.varve.objectstore.ObjectStores;
import io.varve.objectstore.PutMode;
import io.varve.objectstore.RequestListener;
import io.varve.objectstore.StoreAccess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;

/// Makes the training load the 1,800 classes that a start with an S3 bucket needs, by requests to a
/// server in this process that keeps nothing.
final class TrainingBucket {
    private static final String KEY = "training";

    private TrainingBucket() {}

    static void use() throws IOException {
        HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", TrainingBucket::answer);
        server.start();
        String url =
                "s3://training?region=us-east-1&endpoint=http://127.0.0.1:"
                        + server.getAddress().getPort();
        BucketSettings login =
                BucketSettings.of(Map.of("s3.access-key", "none", "s3.secret-key", "none"));
        try (ObjectStore store =
                ObjectStores.open(url, StoreAccess.of(login, RequestListener.NONE))) {
            var _ = store.list("", "", 1);
            var _ = store.put(KEY, ObjectBody.of(new byte[1]), PutMode.IF_ABSENT);
            var _ = store.head(KEY);
            var _ = store.get(KEY, ByteRange.tail(1));
        } catch (ObjectStoreException.NotFound _) {
            // the answer to the last request
        } finally {
            server.stop(0);
        }
    }

    private static void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            var _ = exchange.getRequestBody().readAllBytes();
            switch (exchange.getRequestMethod()) {
                case "PUT" -> exchange.sendResponseHeaders(200, -1);
                case "HEAD" -> exchange.sendResponseHeaders(404, -1);
                default -> {
                    boolean isListing = exchange.getRequestURI().getQuery() != null;
                    byte[] body =
                            (isListing
                                            ? "<ListBucketResult><IsTruncated>false</IsTruncated></ListBucketResult>"
                                            : "<Error><Code>NoSuchKey</Code></Error>")
                                    .getBytes(UTF_8);
                    exchange.sendResponseHeaders(isListing ? 200 : 404, body.length);
                    exchange.getResponseBody().write(body);
                }
            }
        }
    }
}
