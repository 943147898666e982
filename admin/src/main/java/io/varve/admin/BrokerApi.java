// SPDX-License-Identifier: Apache-2.0
package io.varve.admin;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.manifest.whole.Json;
import io.varve.recovery.Failure;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The JSON routes of one broker. Owner: one command or one request.
public interface BrokerApi {

    /// Status and body.
    ///
    /// @param place for messages: the URL, or the broker
    /// @param body a JSON tree, its bytes, or, from the console's own broker, the record itself.
    ///   Thousands of rows are read only once that way
    record Answer(String place, int status, Object body) {
        /// @throws CommandFailure the broker has refused
        public <T> T as(Class<T> type) throws CommandFailure {
            if (status != HttpURLConnection.HTTP_OK) {
                JsonNode error = read(JsonNode.class).path("error");
                String message = error.path("message").asText("status " + status);
                String remedy = error.path("remedy").asText("");
                // Some routes give the whole line as their message, and that says where.
                Failure told =
                        remedy.isEmpty() ? Failure.received(message) : new Failure(message, remedy);
                throw new CommandFailure(
                        CommandFailure.Kind.ofStatus(status),
                        new Failure(
                                told.message(),
                                remedy.equals(told.remedy()) ? place : "",
                                told.remedy()));
            }
            return read(type);
        }

        /// Whatever the status.
        public <T> T read(Class<T> type) throws CommandFailure {
            if (type.isInstance(body)) {
                return type.cast(body);
            }
            try {
                return body instanceof byte[] json
                        ? Json.LENIENT.readValue(json, type)
                        : Json.LENIENT.convertValue(body, type);
            } catch (IOException e) {
                throw new CommandFailure(
                        "broker's answer cannot be read: " + place + ", " + e.getMessage(), e);
            }
        }
    }

    /// @param path with its query
    /// @throws CommandFailure the broker does not answer
    Answer send(String method, String path, byte @Nullable [] body) throws CommandFailure;

    default <T> T get(String path, Class<T> type) throws CommandFailure {
        return send("GET", path, null).as(type);
    }

    /// As [#get]; empty when the broker has no such thing.
    default <T> Optional<T> find(String path, Class<T> type) throws CommandFailure {
        Answer answer = send("GET", path, null);
        return answer.status() == HttpURLConnection.HTTP_NOT_FOUND
                ? Optional.empty()
                : Optional.of(answer.as(type));
    }

    default JsonNode post(String path) throws CommandFailure {
        return post(path, new byte[0]);
    }

    /// As [#post], with a JSON body.
    default JsonNode post(String path, byte[] json) throws CommandFailure {
        return send("POST", path, json).as(JsonNode.class);
    }

    /// As [#post], as a value.
    default <T> T post(String path, Class<T> type) throws CommandFailure {
        return Json.LENIENT.convertValue(post(path), type);
    }

    /// As [#post], with a record as the body and as the answer.
    default <T> T post(String path, Object body, Class<T> type) throws CommandFailure {
        return send(
                        "POST",
                        path,
                        Json.LENIENT.valueToTree(body).toString().getBytes(StandardCharsets.UTF_8))
                .as(type);
    }
}
