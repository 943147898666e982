// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/// Asks the HTTP API of a broker. Stateless.
final class AdminApi {
    private static final ObjectMapper JSON = new ObjectMapper();

    private AdminApi() {}

    /// @return the answer, also when it is an error
    static JsonNode ask(String address, String method, String path)
            throws IOException, InterruptedException {
        return ask(address, method, path, HttpRequest.BodyPublishers.noBody());
    }

    /// @return the answer, also when it is an error
    static JsonNode post(String address, String path, Object body)
            throws IOException, InterruptedException {
        return ask(
                address,
                "POST",
                path,
                HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)));
    }

    private static JsonNode ask(
            String address, String method, String path, HttpRequest.BodyPublisher body)
            throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create("http://" + address + "/api/v1/" + path))
                        .method(method, body)
                        .build();
        try (HttpClient http = HttpClient.newHttpClient()) {
            return JSON.readTree(http.send(request, HttpResponse.BodyHandlers.ofString()).body());
        }
    }
}
