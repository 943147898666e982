// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which entries Raft's log has after a crash, by its saved outline and the frames on disk.
class LogStartTest {
    private static final int DOUBT = ReplicatedLog.UNFLUSHED_FRAMES_MAX;

    private final KeptFrames frames = new KeptFrames();

    /// Term 1 has entries 0 to 4; term 2 began with entry 5.
    private final LogOutline saved =
            LogOutline.EMPTY.with(members(1, 0)).endingAt(5).with(members(2, 5));

    @AfterEach
    void stop() {
        frames.thread.shutdown();
    }

    static LogEntryProto members(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                .build();
    }

    static LogEntryProto frame(long term, long index) {
        return FrameEntries.of(term, index, ByteBuffer.allocate(8), ByteBuffer.allocate(0));
    }

    @Test
    void framesOfTheLastTermContinueTheOutlineAndOthersDoNot() {
        frames.with(1, 1, 40).with(2, 6, 9).with(3, 9, 12);

        LogOutline log = LogStart.of(saved, frames, 0);

        assertThat(LongStream.range(0, log.end()).map(log::termAt))
                .containsExactly(1L, 1L, 1L, 1L, 1L, 2L, 2L, 2L, 2L);
    }

    @Test
    void theLogEndsBeforeAFrameThatMayNotHaveBeenFlushed() {
        frames.with(2, 6, 50).with(2, 51, 50 + DOUBT);

        assertThat(LogStart.of(saved, frames, 0).end()).isEqualTo(50);
    }

    @Test
    void aFrameThatMustHaveBeenFlushedKeepsItsEntry() {
        frames.with(2, 6, 50).with(2, 51, 51 + DOUBT);

        assertThat(LogStart.of(saved, frames, 0).end()).isEqualTo(51 + DOUBT);
    }

    @Test
    void aFrameThatWasAppliedKeepsItsEntry() {
        frames.with(2, 6, 50);

        assertThat(LogStart.of(saved, frames, 53).end()).isEqualTo(53);
    }

    /// Entry 50 changed the members, and was cut off with everything from 20 on.
    @Test
    void framesThatWereCutOffProveNoFlush() {
        frames.with(2, 6, 50).with(2, 51, 100);
        LogOutline cut = saved.endingAt(50).with(members(2, 50)).endingAt(100).cutAt(20);

        assertThat(LogStart.of(cut, frames, 0).end()).isEqualTo(50);
    }

    @Test
    void aLostOutlineIsNoEmptyLog() {
        assertThatThrownBy(() -> LogStart.of(LogOutline.EMPTY, frames.with(1, 1, 5), 5))
                .hasMessageContaining("entries that were applied are missing");
    }

    @Test
    void aTermWhoseFirstFrameWasNeverWrittenIsForgotten() {
        frames.floor = Optional.of(new LogPosition(4, 99));
        LogOutline marked = LogOutline.EMPTY.emptyAt(100).with(frame(4, 100)).endingAt(100);

        LogOutline log = LogStart.of(marked, frames, 0);

        assertThat(log.end()).isEqualTo(100);
        assertThat(log.marks()).isEmpty();
    }

    /// A power cut took the mark of what was applied back.
    @Test
    void framesThatWereFreedBelowTheFloorDoNotEndTheLog() {
        frames.with(2, 80, 103).floor = Optional.of(new LogPosition(2, 99));

        LogOutline log = LogStart.of(saved, frames, 10);

        assertThat(List.of(log.start(), log.end())).containsExactly(100L, 103L);
        assertThat(log.termAt(102)).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {3, 30, 99})
    void entriesThatACheckpointOfAnotherTermReplacedAreDropped(long floorIndex) {
        frames.with(2, 6, 50).floor = Optional.of(new LogPosition(7, floorIndex));

        LogOutline log = LogStart.of(saved, frames, 0);

        assertThat(List.of(log.start(), log.end())).containsOnly(floorIndex + 1);
        assertThat(log.marks()).isEmpty();
    }

    @Test
    void anOutlineHasTheDocumentedBytes(@TempDir Path folder) throws IOException {
        LogOutline outline = LogOutline.EMPTY.emptyAt(9).with(frame(2, 9)).with(members(3, 10));
        OutlineFile.save(folder, outline);

        try (InputStream golden = getClass().getResourceAsStream("/golden/v1/raft.outline")) {
            assertThat(folder.resolve("log_outline")).hasBinaryContent(golden.readAllBytes());
        }
        assertThat(OutlineFile.load(folder)).contains(outline);
    }

    @Test
    void everyWrongByteOfAnOutlineIsNoticed(@TempDir Path folder) throws IOException {
        for (int at = 0; at < OutlineFile.encode(saved).length; at++) {
            byte[] bytes = OutlineFile.encode(saved);
            bytes[at] ^= 4;
            Files.write(folder.resolve("log_outline"), bytes);

            assertThatThrownBy(() -> OutlineFile.load(folder)).hasMessageContaining("damaged");
        }
    }

    @Test
    void theFilesOfRatisBecomeAnOutlineWithoutEntriesThatHaveNoFrames(@TempDir Path folder)
            throws IOException {
        segment(folder.resolve("log_0-2"), members(1, 0), frame(1, 1), frame(1, 2));
        segment(
                folder.resolve("log_inprogress_3"),
                members(2, 3),
                frame(2, 4),
                frame(2, 5),
                frame(2, 6));
        frames.with(1, 1, 9).with(2, 4, 5).with(2, 6, 7);
        byte[] first = Files.readAllBytes(folder.resolve("log_0-2"));

        RatisSegments.replace(folder, frames, 4, 1 << 20);
        Files.write(folder.resolve("log_0-2"), first); // a crash before it was deleted
        RatisSegments.replace(folder, frames, 4, 1 << 20);

        LogOutline log = LogStart.of(OutlineFile.load(folder).orElseThrow(), frames, 4);
        assertThat(LongStream.range(0, log.end()).map(log::termAt))
                .containsExactly(1L, 1L, 1L, 2L, 2L);
        assertThat(log.otherAt(3)).isEqualTo(members(2, 3));
        assertThat(folder.toFile().list()).containsExactly("log_outline");
    }

    private static void segment(Path file, LogEntryProto... entries) throws IOException {
        try (var out =
                new SegmentedRaftLogOutputStream(
                        file.toFile(), false, 1 << 20, 4_096, ByteBuffer.allocateDirect(4_096))) {
            for (LogEntryProto entry : entries) {
                out.write(LogProtoUtils.removeStateMachineData(entry));
            }
        }
    }
}
