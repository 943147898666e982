// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.peers;

import io.varve.manifest.PartitionId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// Writes and reads the bytes of what brokers ask each other. Stateless.
public final class PeerMessage {
    private PeerMessage() {}

    /// Puts the parts of a message into it.
    public interface Writing {
        void to(DataOutputStream out) throws IOException;
    }

    /// Takes the parts of a message out of it, in the order in which they were written.
    public interface Reading<T> {
        T from(DataInputStream in) throws IOException;
    }

    /// The bytes of a message.
    public static byte[] write(Writing writing) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            writing.to(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // nothing here does I/O
        }
        return bytes.toByteArray();
    }

    /// What a message says.
    ///
    /// @throws UncheckedIOException the message is truncated
    public static <T> T read(byte[] bytes, Reading<T> reading) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            return reading.from(in);
        } catch (IOException e) {
            throw new UncheckedIOException("message from another broker is truncated", e);
        }
    }

    /// Writes a partition for [#readPartition].
    public static void writePartition(DataOutputStream out, PartitionId id) throws IOException {
        out.writeLong(id.topicId().getMostSignificantBits());
        out.writeLong(id.topicId().getLeastSignificantBits());
        out.writeInt(id.partition());
    }

    /// Reads what [#writePartition] wrote.
    public static PartitionId readPartition(DataInputStream in) throws IOException {
        return new PartitionId(new Uuid(in.readLong(), in.readLong()), in.readInt());
    }

    /// Reads items until the message ends.
    public static <T> List<T> readAll(DataInputStream in, Reading<T> item) throws IOException {
        List<T> items = new ArrayList<>();
        while (in.available() > 0) {
            items.add(item.from(in));
        }
        return items;
    }
}
