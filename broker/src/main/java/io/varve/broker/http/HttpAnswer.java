// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.varve.manifest.whole.Json;
import io.varve.recovery.Failure;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// An answer. Immutable; the body is not copied.
///
/// @param value is the body, as JSON. The console of this broker takes it as it is
/// @param stream writes the body while it is made, in place of `body`; null for a whole answer
public record HttpAnswer(
        int status,
        String contentType,
        byte[] body,
        Map<String, String> headers,
        @Nullable Streamed stream,
        @Nullable Object value) {

    /// Writes a long answer. When it throws, the connection is closed before the answer's end, so
    /// that the client does not take a part for the whole.
    @FunctionalInterface
    public interface Streamed {
        void writeTo(OutputStream out) throws IOException, InterruptedException;
    }

    public HttpAnswer(int status, String contentType, byte[] body) {
        this(status, contentType, body, Map.of(), null, null);
    }

    public static HttpAnswer streamed(String contentType, Streamed stream) {
        return new HttpAnswer(200, contentType, new byte[0], Map.of(), stream, null);
    }

    /// Sends a browser on, with a GET.
    public static HttpAnswer seeOther(String target) {
        return text(303, "text/plain", "").with("Location", target);
    }

    /// With one more header.
    public HttpAnswer with(String name, String content) {
        Map<String, String> more = new HashMap<>(headers);
        more.put(name, content);
        return new HttpAnswer(status, contentType, body, Map.copyOf(more), stream, value);
    }

    public static HttpAnswer text(int status, String contentType, String body) {
        return new HttpAnswer(status, contentType, body.getBytes(StandardCharsets.UTF_8));
    }

    /// Maps, lists, records and plain values as JSON. The value must not change afterwards.
    public static HttpAnswer json(int status, Object value) {
        return new HttpAnswer(status, "application/json", new byte[0], Map.of(), null, value);
    }

    @Override
    public byte[] body() {
        try {
            return value == null ? body : Json.STRICT.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("answer is no JSON: " + e.getMessage(), e);
        }
    }

    /// An error as every endpoint tells it: what is wrong, and what to do.
    public static HttpAnswer error(int status, String message, String remedy) {
        return json(status, Map.of("error", Map.of("message", message, "remedy", remedy)));
    }

    public static HttpAnswer error(int status, Failure failure) {
        return error(status, failure.message(), failure.remedy());
    }
}
