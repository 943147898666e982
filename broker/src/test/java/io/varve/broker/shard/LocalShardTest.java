// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.shard;

import static io.varve.broker.shard.ShardBroker.P0;
import static io.varve.broker.shard.ShardBroker.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.varve.broker.log.ForgetfulDisk;
import io.varve.broker.log.ShardLogCounters;
import io.varve.broker.raft.ReplicatedLog;
import io.varve.broker.state.CommandOutcome;
import io.varve.broker.write.AppendOutcome;
import io.varve.broker.write.AppendTicket;
import io.varve.broker.write.TestBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// One broker, one shard, real Ratis: from an append to its answer, and over a restart.
class LocalShardTest {
    @TempDir Path directory;

    @Test
    void answersAnAppendWithItsOffsetsWhenItIsApplied() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, new ForgetfulDisk(new Random(7)))) {
            assertThat(broker.open(P0)).isInstanceOf(CommandOutcome.Applied.class);

            AppendTicket first = broker.append(P0, TestBatches.plain(3));
            AppendTicket second = broker.append(P0, TestBatches.plain(2));

            assertThat(get(first.done()))
                    .isEqualTo(new AppendOutcome.Appended(0, 3, OptionalLong.empty(), 0));
            assertThat(get(second.done()))
                    .isEqualTo(new AppendOutcome.Appended(3, 5, OptionalLong.empty(), 0));
            assertThat(get(second.assigned())).isEqualTo(new AppendTicket.Assigned.At(3, 5));
            assertThat(broker.shard.partition(P0).orElseThrow().highWatermark()).isEqualTo(5);
            assertThat(broker.fatal.facts).isEmpty();
        }
    }

    /// As the leader's log appender does.
    @Test
    void aFrameThatIsBeingWrittenIsReadWhenItIsWritten() throws Exception {
        ForgetfulDisk disk = new ForgetfulDisk(new Random(7));
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            ReplicatedLog link = broker.shard.replicatedLog();
            ByteBuffer body = ByteBuffer.wrap(new byte[] {1, 2, 3});
            CountDownLatch mayWrite = new CountDownLatch(1);
            disk.holdWrites(mayWrite);
            CompletableFuture<Void> written =
                    link.write(1_000, 1_000, ByteBuffer.allocate(0), body.duplicate());

            CompletableFuture<ReplicatedLog.StoredFrame> read = link.read(1_000, 1_000);
            assertThatThrownBy(() -> read.get(300, TimeUnit.MILLISECONDS))
                    .isInstanceOf(TimeoutException.class);
            mayWrite.countDown();

            assertThat(get(read).body()).isEqualTo(body);
            assertThat(written).isCompleted();
        }
    }

    @Test
    void aFlushWaitsForTheWritesBeforeIt() throws Exception {
        ForgetfulDisk disk = new ForgetfulDisk(new Random(7));
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            ReplicatedLog link = broker.shard.replicatedLog();
            CountDownLatch mayWrite = new CountDownLatch(1);
            disk.holdWrites(mayWrite);
            CompletableFuture<Void> written =
                    link.write(1_000, 1_000, ByteBuffer.allocate(0), ByteBuffer.allocate(3));

            CompletableFuture<Void> flushed = link.flush();
            assertThat(written).isNotDone();
            assertThat(flushed).isNotDone();
            mayWrite.countDown();

            get(flushed);
            assertThat(written).isCompleted();
            assertThat(link.holds(1_000, 1_000)).isTrue();
        }
    }

    @Test
    void nothingCountsAfterAWriteThatFailed() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, new ForgetfulDisk(new Random(7)))) {
            ReplicatedLog link = broker.shard.replicatedLog();

            link.afterFlush(() -> {
                throw new IOException("no space left");
            });
            var _ = link.write(1_000, 1_000, ByteBuffer.allocate(0), ByteBuffer.allocate(3));

            assertThatThrownBy(() -> get(link.flush())).hasRootCauseMessage("no space left");
            assertThat(link.holds(1_000, 1_000)).isFalse();
        }
    }

    @Test
    void noMoreFramesAreUnflushedThanAStartHasInDoubt() throws Exception {
        ForgetfulDisk disk = new ForgetfulDisk(new Random(7));
        try (ShardBroker broker = ShardBroker.single(directory, disk)) {
            ReplicatedLog link = broker.shard.replicatedLog();
            long before = broker.log.counters().flushes();
            CountDownLatch mayWrite = new CountDownLatch(1);
            disk.holdWrites(mayWrite);
            CompletableFuture<Void> last = CompletableFuture.allOf();
            for (int i = 0; i < 3 * ReplicatedLog.UNFLUSHED_FRAMES_MAX; i++) {
                last = link.write(1_000, 1_000 + i, ByteBuffer.allocate(0), ByteBuffer.allocate(3));
            }

            mayWrite.countDown();
            get(last);

            assertThat(broker.log.counters().flushes() - before).isEqualTo(3);
        }
    }

    @Test
    void aRecordCostsOneFlushOfTheShardLog() throws Exception {
        try (ShardBroker broker = ShardBroker.single(directory, new ForgetfulDisk(new Random(7)))) {
            broker.open(P0);
            ShardLogCounters before = broker.log.counters();
            for (int i = 0; i < 20; i++) {
                get(broker.append(P0, TestBatches.plain(1)).done());
            }
            ShardLogCounters after = broker.log.counters();

            assertThat(after.frames() - before.frames()).isEqualTo(20);
            assertThat(after.fileSyncs() - before.fileSyncs()).isEqualTo(20);
        }
    }
}
