// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufUtil;
import org.apache.ratis.thirdparty.io.netty.buffer.Unpooled;

/// What goes over a **line**: a connection on which a leader sends one group's entries to one
/// follower, in place of gRPC. Big-endian. The leader opens it at the follower's Raft listener,
/// where a connection of gRPC begins with `PRI * HTTP/2.0`.
///
/// ```
/// leader:    "VLINE1" | length of the rest 2 | group 16 | term 8 | leader's name | blank | follower's name
/// follower:  "VLINE1"
/// leader:    index 8 | term 8 | term of the entry before 8 | commit index 8 | is a frame 1
///              | length of the table 4 | length of the body 4 | crc32c of both 4 | table | body
/// follower:  index that is flushed 8 | its commit index 8
/// ```
///
/// An entry that is no frame has Ratis's encoding in place of a table. A follower that cannot take
/// an entry closes the connection, and gRPC finds out why. An older broker answers the first word
/// as gRPC does, and gets everything over gRPC.
final class LineProtocol {
    private static final byte[] HELLO = "VLINE1".getBytes(StandardCharsets.US_ASCII);
    static final int HELLO_BYTES = HELLO.length;
    static final int ANSWER_BYTES = 16;

    private LineProtocol() {}

    static byte[] hello() {
        return HELLO.clone();
    }

    /// Takes the first word off the bytes if it is ours.
    static boolean skipHello(ByteBuf in) {
        boolean ours =
                ByteBufUtil.equals(
                        in, in.readerIndex(), Unpooled.wrappedBuffer(HELLO), 0, HELLO_BYTES);
        in.skipBytes(ours ? HELLO_BYTES : 0);
        return ours;
    }

    /// What holds for all entries of a line.
    record Greeting(UUID group, long term, String leader, String follower) {
        private static final int FIXED_BYTES = 24;

        ByteBuf encode() {
            byte[] names = (leader + " " + follower).getBytes(StandardCharsets.UTF_8);
            return Unpooled.buffer()
                    .writeBytes(HELLO)
                    .writeShort(FIXED_BYTES + names.length)
                    .writeLong(group.getMostSignificantBits())
                    .writeLong(group.getLeastSignificantBits())
                    .writeLong(term)
                    .writeBytes(names);
        }

        /// @param in behind the first word
        /// @return empty until all of it has come
        /// @throws IndexOutOfBoundsException it is no greeting
        static Optional<Greeting> decode(ByteBuf in) {
            if (in.readableBytes() < Short.BYTES
                    || in.readableBytes() < Short.BYTES + in.getUnsignedShort(in.readerIndex())) {
                return Optional.empty();
            }
            ByteBuf all = in.readSlice(in.readUnsignedShort());
            UUID group = new UUID(all.readLong(), all.readLong());
            long term = all.readLong();
            String[] names = all.toString(StandardCharsets.UTF_8).split(" ", -1);
            return Optional.of(new Greeting(group, term, names[0], names[1]));
        }
    }

    /// What stands in front of an entry's bytes.
    record Header(
            long index,
            long term,
            long previousTerm,
            long commitIndex,
            boolean isFrame,
            int tableBytes,
            int bodyBytes,
            int crc) {
        static final int BYTES = 4 * 8 + 1 + 3 * 4;

        ByteBuf encode(ByteBuf out) {
            out.writeLong(index).writeLong(term).writeLong(previousTerm).writeLong(commitIndex);
            return out.writeBoolean(isFrame).writeInt(tableBytes).writeInt(bodyBytes).writeInt(crc);
        }

        static Header decode(ByteBuffer in) {
            return new Header(
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.getLong(),
                    in.get() != 0,
                    in.getInt(),
                    in.getInt(),
                    in.getInt());
        }
    }
}
