// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.pack;

import io.varve.manifest.CorruptObjectException;
import io.varve.manifest.PartitionId;
import io.varve.manifest.ShardId;
import io.varve.manifest.VersionTooNewException;
import io.varve.manifest.codec.ByteReader;
import io.varve.manifest.codec.ByteWriter;
import io.varve.manifest.codec.Crc32c;
import io.varve.manifest.codec.StateCodec;
import io.varve.manifest.pack.PackSection.SparsePoint;
import io.varve.manifest.state.PartitionState.ManifestRef;
import io.varve.manifest.state.ProducerState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Index and trailer of a pack as bytes, version 1 (docs/formats/pack-v1.md), version 2 for a
/// journal or roll-up that names direct segments (pack-v2.md), version 3 for a pack with a control
/// batch that is no marker (pack-v3.md), and version 4 for a journal that puts records back
/// (put-back-v1.md).
///
/// ```
/// "VRVPACK1" | sections | index | trailer: index position 8 | index length 4 | index CRC 4 | version 2 | flags 2 | trailer CRC 4 | "VRVPACK1"
/// ```
///
/// The trailer has this form in every version, so that a reader can always tell "too new" from
/// "damaged".
final class PackCodec {
    static final int VERSION = 1;
    static final int VERSION_WITH_DIRECT = 2;
    static final int VERSION_WITH_OTHER_CONTROL = 3;
    static final int VERSION_WITH_PUT_BACK = 4;
    static final int TRAILER_BYTES = 32;
    private static final byte[] MAGIC = "VRVPACK1".getBytes(StandardCharsets.US_ASCII);
    static final int MAGIC_BYTES = 8;
    private static final int TRAILER_CRC_AT = 20;

    private static final int SECTION_BYTES_MIN = 114;
    private static final int FACT_BYTES_MIN = 5;
    private static final int SPARSE_POINT_BYTES = 24;

    private static final int DIRECT_FLAG = 1;
    private static final int OTHER_CONTROL_FLAG = 2;

    private static final int OPENED = 1;
    private static final int TOPIC_CHANGED = 2;
    private static final int LOG_START_MOVED = 3;
    private static final int CLOSED = 4;
    private static final int ADOPTED = 5;
    private static final int PUT_BACK = 6;

    private PackCodec() {}

    /// The trailer's contents.
    record Trailer(long indexPosition, int indexLength, int indexCrc, int version) {}

    private static int versionOf(List<PackSection> sections) {
        if (sections.stream().anyMatch(PackCodec::putsBack)) {
            return VERSION_WITH_PUT_BACK;
        }
        if (sections.stream().anyMatch(PackSection::hasOtherControl)) {
            return VERSION_WITH_OTHER_CONTROL;
        }
        return sections.stream().anyMatch(PackSection::isDirect) ? VERSION_WITH_DIRECT : VERSION;
    }

    private static boolean putsBack(PackSection section) {
        return section.facts().stream().anyMatch(ControlFact.PutBack.class::isInstance);
    }

    static ByteBuffer magic() {
        return ByteBuffer.wrap(MAGIC.clone());
    }

    static void checkMagic(ByteBuffer head, String object) {
        if (!head.slice(head.position(), MAGIC_BYTES).equals(magic())) {
            throw new CorruptObjectException(
                    "pack does not begin with its magic: object=" + object);
        }
    }

    static ByteWriter writeIndex(PackFacts facts, List<PackSection> sections) {
        ByteWriter out = new ByteWriter();
        out.u8(kindCode(facts.kind())).text(facts.clusterId());
        StateCodec.writeShard(out, facts.shard());
        out.i64(facts.firstIndex())
                .i64(facts.endIndex())
                .i64(facts.firstTerm())
                .i64(facts.lastTerm())
                .i64(facts.barrierTick())
                .text(facts.writer())
                .i64(facts.createdAtMs());
        out.list(sections, section -> writeSection(out, section));
        return out;
    }

    private static void writeSection(ByteWriter out, PackSection section) {
        DirectSegment direct = section.direct();
        out.i16(
                (direct == null ? 0 : DIRECT_FLAG)
                        | (section.hasOtherControl() ? OTHER_CONTROL_FLAG : 0));
        StateCodec.writePartition(out, section.partition());
        out.text(section.topicName())
                .i64(section.baseOffset())
                .i64(section.endOffset())
                .i64(section.firstTimestampMs())
                .i64(section.maxTimestampMs())
                .i64(section.position())
                .i64(section.length())
                .i32(section.batchCount())
                .i64(section.recordCount());
        StateCodec.writeEpochs(out, section.epochs());
        StateCodec.writeAborted(out, section.aborted());
        StateCodec.writeProducers(out, section.producers());
        out.list(section.facts(), fact -> writeFact(out, fact));
        out.list(
                section.sparseIndex(),
                point -> out.i64(point.offset()).i64(point.maxTimestampMs()).i64(point.position()));
        out.i32(section.chunkBytes());
        out.list(section.chunkCrcs(), out::i32);
        if (direct != null) {
            out.i32(direct.generation())
                    .i64(direct.random())
                    .i64(direct.bytes())
                    .i32(direct.indexCrc());
        }
    }

    private static void writeFact(ByteWriter out, ControlFact fact) {
        switch (fact) {
            case ControlFact.Opened opened ->
                    out.u8(OPENED)
                            .i64(opened.startOffset())
                            .i32(opened.baseEpoch())
                            .text(opened.topicRecord());
            case ControlFact.TopicChanged changed ->
                    out.u8(TOPIC_CHANGED).text(changed.topicRecord());
            case ControlFact.LogStartMoved moved -> out.u8(LOG_START_MOVED).i64(moved.logStart());
            case ControlFact.Adopted adopted -> {
                out.u8(ADOPTED)
                        .i64(adopted.logStart())
                        .i32(adopted.manifest().generation())
                        .i64(adopted.manifest().version());
                StateCodec.writeEpochs(out, adopted.epochs());
            }
            case ControlFact.PutBack back -> {
                out.u8(PUT_BACK)
                        .i64(back.logStart())
                        .i32(back.manifest().generation())
                        .i64(back.manifest().version());
                StateCodec.writeEpochs(out, back.epochs());
            }
            case ControlFact.Closed closed ->
                    out.u8(CLOSED).i64(closed.endOffset()).text(closed.reason());
        }
    }

    /// @param indexPosition bytes in front of the index
    static ByteBuffer writeTrailer(
            long indexPosition, int indexLength, int indexCrc, List<PackSection> sections) {
        ByteWriter out = new ByteWriter();
        out.i64(indexPosition).i32(indexLength).i32(indexCrc).i16(versionOf(sections)).i16(0);
        out.i32(out.crc32c()).raw(MAGIC);
        return out.written();
    }

    /// Reads a trailer from the last bytes of an object.
    ///
    /// @throws CorruptObjectException the object ends otherwise, or the trailer contradicts the
    ///   object's size
    /// @throws VersionTooNewException the trailer is intact and names a later version
    static Trailer readTrailer(ByteBuffer tail, long objectBytes, String object) {
        if (tail.remaining() < TRAILER_BYTES || objectBytes < MAGIC_BYTES + TRAILER_BYTES) {
            throw new CorruptObjectException(
                    "pack cut short: object=" + object + ", bytes=" + objectBytes);
        }
        ByteBuffer trailer = tail.slice(tail.limit() - TRAILER_BYTES, TRAILER_BYTES);
        if (!trailer.slice(TRAILER_BYTES - MAGIC_BYTES, MAGIC_BYTES).equals(magic())) {
            throw new CorruptObjectException(
                    "pack does not end with its magic: object="
                            + object
                            + ", bytes="
                            + objectBytes);
        }
        ByteReader in = new ByteReader(trailer, object);
        Trailer read = new Trailer(in.i64(), in.i32(), in.i32(), in.i16());
        int version = read.version();
        int flags = in.i16();
        if (in.i32() != Crc32c.of(trailer.slice(0, TRAILER_CRC_AT))) {
            throw in.corrupt("pack trailer crc mismatch: bytes=" + objectBytes);
        }
        if (version > VERSION_WITH_PUT_BACK) {
            throw new VersionTooNewException(object, version, VERSION_WITH_PUT_BACK);
        }
        if (version < VERSION || flags != 0) {
            throw in.corrupt("bad pack version: version=" + version + ", flags=" + flags);
        }
        long end = read.indexPosition() + read.indexLength() + TRAILER_BYTES;
        if (read.indexPosition() < MAGIC_BYTES || read.indexLength() < 0 || end != objectBytes) {
            throw in.corrupt(
                    "pack trailer contradicts the size: bytes="
                            + objectBytes
                            + ", trailer="
                            + read);
        }
        return read;
    }

    /// @param slim null for whole sections
    /// @throws CorruptObjectException CRC, a field or an invariant is wrong
    static PackIndex readIndex(
            ByteBuffer bytes,
            Trailer trailer,
            long objectBytes,
            String object,
            @Nullable SlimSections slim) {
        ByteReader in = new ByteReader(bytes, object);
        if (Crc32c.of(bytes) != trailer.indexCrc()) {
            throw in.corrupt("pack index crc mismatch: bytes=" + bytes.remaining());
        }
        try {
            PackFacts facts = readFacts(in);
            List<PackSection> sections = in.list(SECTION_BYTES_MIN, () -> readSection(in, slim));
            in.end();
            // Slim sections have no facts by which version 4 would show.
            boolean fits =
                    trailer.version() == versionOf(sections)
                            || (slim != null && trailer.version() == VERSION_WITH_PUT_BACK);
            if (!fits
                    || (facts.kind() == PackKind.SEGMENT
                            && sections.stream().anyMatch(PackSection::isDirect))) {
                throw in.corrupt(
                        "pack version does not fit its sections: version="
                                + trailer.version()
                                + ", kind="
                                + facts.kind());
            }
            checkCover(sections, trailer.indexPosition(), in);
            return new PackIndex(facts, sections, trailer.indexCrc(), objectBytes);
        } catch (IllegalArgumentException e) {
            throw new CorruptObjectException(
                    "bad pack index: object=" + object + ", " + e.getMessage(), e);
        }
    }

    private static void checkCover(List<PackSection> sections, long indexPosition, ByteReader in) {
        long position = MAGIC_BYTES;
        for (PackSection section : sections) {
            DirectSegment direct = section.direct();
            if (direct != null) {
                checkDirect(section, direct, in);
                continue;
            }
            if (section.position() != position) {
                throw in.corrupt(
                        "pack sections are not adjacent: partition="
                                + section.partition()
                                + ", position="
                                + section.position()
                                + ", expected="
                                + position);
            }
            position += section.length();
        }
        if (position != indexPosition) {
            throw in.corrupt(
                    "pack sections do not reach the index: end="
                            + position
                            + ", index="
                            + indexPosition);
        }
    }

    private static void checkDirect(PackSection section, DirectSegment direct, ByteReader in) {
        if (!section.hasRecords()
                || section.position() != MAGIC_BYTES
                || section.length() > direct.bytes() - MAGIC_BYTES - TRAILER_BYTES) {
            throw in.corrupt(
                    "section does not fit its direct segment: partition="
                            + section.partition()
                            + ", position="
                            + section.position()
                            + ", length="
                            + section.length()
                            + ", bytes="
                            + direct.bytes());
        }
    }

    private static PackFacts readFacts(ByteReader in) {
        PackKind kind = kindOf(in.u8(), in);
        String clusterId = in.text();
        ShardId shard = StateCodec.readShard(in);
        return new PackFacts(
                kind, clusterId, shard, in.i64(), in.i64(), in.i64(), in.i64(), in.i64(), in.text(),
                in.i64());
    }

    private static PackSection readSection(ByteReader in, @Nullable SlimSections slim) {
        int flags = in.i16();
        if ((flags & ~(DIRECT_FLAG | OTHER_CONTROL_FLAG)) != 0) {
            throw in.corrupt("unknown section flags: flags=" + flags);
        }
        PartitionId partition = StateCodec.readPartition(in);
        SlimSections.Names names =
                slim == null
                        ? new SlimSections.Names(partition, in.text())
                        : slim.shared(partition, in.text());
        return new PackSection(
                names.partition(),
                names.topicName(),
                in.i64(),
                in.i64(),
                in.i64(),
                in.i64(),
                in.i64(),
                in.i64(),
                in.i32(),
                in.i64(),
                StateCodec.readEpochs(in),
                StateCodec.readAborted(in),
                slim == null ? StateCodec.readProducers(in) : withoutProducers(in),
                slim == null ? readControlFacts(in) : withoutControlFacts(in),
                in.list(SPARSE_POINT_BYTES, () -> new SparsePoint(in.i64(), in.i64(), in.i64())),
                in.i32(),
                in.list(Integer.BYTES, in::i32),
                (flags & DIRECT_FLAG) != 0
                        ? new DirectSegment(in.i32(), in.i64(), in.i64(), in.i32())
                        : null,
                (flags & OTHER_CONTROL_FLAG) != 0);
    }

    private static List<ProducerState> withoutProducers(ByteReader in) {
        StateCodec.skipProducers(in);
        return List.of();
    }

    private static List<ControlFact> withoutControlFacts(ByteReader in) {
        var _ = readControlFacts(in);
        return List.of();
    }

    private static List<ControlFact> readControlFacts(ByteReader in) {
        return in.list(FACT_BYTES_MIN, () -> readFact(in));
    }

    private static ControlFact readFact(ByteReader in) {
        int code = in.u8();
        return switch (code) {
            case OPENED -> new ControlFact.Opened(in.i64(), in.i32(), in.text());
            case TOPIC_CHANGED -> new ControlFact.TopicChanged(in.text());
            case LOG_START_MOVED -> new ControlFact.LogStartMoved(in.i64());
            case ADOPTED ->
                    new ControlFact.Adopted(
                            in.i64(),
                            new ManifestRef(in.i32(), in.i64()),
                            StateCodec.readEpochs(in));
            case PUT_BACK ->
                    new ControlFact.PutBack(
                            in.i64(),
                            new ManifestRef(in.i32(), in.i64()),
                            StateCodec.readEpochs(in));
            case CLOSED -> new ControlFact.Closed(in.i64(), in.text());
            default -> throw in.corrupt("unknown control fact: code=" + code);
        };
    }

    private static int kindCode(PackKind kind) {
        return switch (kind) {
            case JOURNAL -> 1;
            case END -> 2;
            case ROLL_UP -> 3;
            case SEGMENT -> 4;
        };
    }

    private static PackKind kindOf(int code, ByteReader in) {
        return switch (code) {
            case 1 -> PackKind.JOURNAL;
            case 2 -> PackKind.END;
            case 3 -> PackKind.ROLL_UP;
            case 4 -> PackKind.SEGMENT;
            default -> throw in.corrupt("unknown pack kind: code=" + code);
        };
    }
}
