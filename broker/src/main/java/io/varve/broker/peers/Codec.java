// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.peers;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.varve.manifest.whole.Json;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Function;

/// Turns a question or an answer of a [PeerCall] into bytes, and back. The bytes of a released call
/// never change. Immutable.
public record Codec<T>(Function<T, byte[]> writer, Function<byte[], T> reader) {
    /// No bytes. The value is always true.
    public static final Codec<Boolean> EMPTY = new Codec<>(_ -> new byte[0], _ -> true);

    public static final Codec<byte[]> BYTES = new Codec<>(bytes -> bytes, bytes -> bytes);
    public static final Codec<String> TEXT =
            new Codec<>(text -> text.getBytes(UTF_8), bytes -> new String(bytes, UTF_8));
    public static final Codec<Integer> INT =
            binary(DataOutputStream::writeInt, DataInputStream::readInt);
    public static final Codec<Long> LONG =
            binary(DataOutputStream::writeLong, DataInputStream::readLong);

    /// Writes the fields of a value.
    public interface Writing<T> {
        void to(DataOutputStream out, T value) throws IOException;
    }

    /// The choice for a new call: a later version can add fields.
    public static <T> Codec<T> json(Class<T> type) {
        return new Codec<>(
                value -> {
                    try {
                        return Json.LENIENT.writeValueAsBytes(value);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e); // nothing here does I/O
                    }
                },
                bytes -> {
                    try {
                        return Json.LENIENT.readValue(bytes, type);
                    } catch (IOException _) {
                        // The parser's message could quote a secret.
                        throw new IllegalArgumentException(
                                "message from another broker cannot be read: type="
                                        + type.getSimpleName());
                    }
                });
    }

    public static <T> Codec<T> binary(Writing<T> writing, PeerMessage.Reading<T> reading) {
        return new Codec<>(
                value -> PeerMessage.write(out -> writing.to(out, value)),
                bytes -> PeerMessage.read(bytes, reading));
    }

    /// The codec of another type that has the same bytes.
    public <U> Codec<U> map(Function<U, T> to, Function<T, U> from) {
        return new Codec<>(to.andThen(writer), reader.andThen(from));
    }
}
