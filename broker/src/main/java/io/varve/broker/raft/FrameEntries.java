// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteOutput;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/// A frame in Ratis's form of an entry; no bytes are copied.
///
/// A frame without record batches has one zero byte as its data, because brokers of older versions
/// write only entries with data to their shard log. No record batch is one byte long. Stateless.
final class FrameEntries {
    private static final ByteString NO_BODY = UnsafeByteOperations.unsafeWrap(new byte[1]);

    /// Ratis wants every entry to have a client. Nothing is ever sent twice, so any will do.
    private static final ByteString CLIENT = ClientId.randomId().toByteString();

    private FrameEntries() {}

    static LogEntryProto of(long term, long index, ByteBuffer table, ByteBuffer body) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder()
                                .setClientId(CLIENT)
                                .setCallId(index)
                                .setLogData(UnsafeByteOperations.unsafeWrap(table))
                                .setStateMachineEntry(
                                        StateMachineEntryProto.newBuilder()
                                                .setStateMachineData(
                                                        body.hasRemaining()
                                                                ? UnsafeByteOperations.unsafeWrap(
                                                                        body)
                                                                : NO_BODY)))
                .build();
    }

    static LogEntryProto withoutBody(LogEntryProto entry) {
        return entry.toBuilder()
                .setStateMachineLogEntry(
                        entry.getStateMachineLogEntry().toBuilder().clearStateMachineEntry())
                .build();
    }

    /// False after [#withoutBody].
    static boolean hasBody(LogEntryProto entry) {
        return entry.getStateMachineLogEntry().hasStateMachineEntry();
    }

    static ByteBuffer table(LogEntryProto entry) {
        return bytes(entry.getStateMachineLogEntry().getLogData());
    }

    /// Empty for a frame without batches, and for an entry that is no frame.
    static ByteBuffer body(LogEntryProto entry) {
        return bodyBytes(entry) == 0 ? ByteBuffer.allocate(0) : bytes(data(entry));
    }

    static int bodyBytes(LogEntryProto entry) {
        int bytes = data(entry).size();
        return bytes == NO_BODY.size() ? 0 : bytes;
    }

    private static ByteString data(LogEntryProto entry) {
        return entry.getStateMachineLogEntry().getStateMachineEntry().getStateMachineData();
    }

    /// The bytes themselves, not to be changed. Unlike Ratis's own view they show their array,
    /// without which sums take three times as long.
    private static ByteBuffer bytes(ByteString body) {
        Captured captured = new Captured();
        try {
            UnsafeByteOperations.unsafeWriteTo(body, captured);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // nothing here does I/O
        }
        return captured.parts == 1 ? captured.last.slice() : body.asReadOnlyByteBuffer();
    }

    private static final class Captured extends ByteOutput {
        private int parts;
        private ByteBuffer last = ByteBuffer.allocate(0);

        @Override
        public void write(byte value) {
            write(new byte[] {value}, 0, 1);
        }

        @Override
        public void write(byte[] value, int offset, int length) {
            write(ByteBuffer.wrap(value, offset, length).slice());
        }

        @Override
        public void writeLazy(byte[] value, int offset, int length) {
            write(value, offset, length);
        }

        @Override
        public void write(ByteBuffer value) {
            parts++;
            last = value;
        }

        @Override
        public void writeLazy(ByteBuffer value) {
            write(value);
        }
    }
}
