// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What the admin API shows and asks of the broker. All offsets are numbers, ends exclusive; sizes
/// in bytes. Thread-safe; [#flush] blocks.
public interface AdminView {
    ClusterInfo cluster();

    /// Brokers and shards as this broker's metadata knows them.
    ClusterState state();

    /// Hands a shard that this broker leads to another of its replicas; returns when that leads.
    ///
    /// @throws IllegalArgumentException it is not led here, or has no replica there
    /// @throws UnavailableException it did not come about in time
    void moveLeader(int shard, int toNode) throws UnavailableException, InterruptedException;

    /// Says that a broker is to carry no shards, or that it may again. They move one after the
    /// other; see [#carried].
    ///
    /// @throws IllegalArgumentException there is no such broker, or the others cannot take its
    ///   shards: why
    /// @throws UnavailableException the controller does not answer
    void drain(int broker, boolean drained) throws UnavailableException, InterruptedException;

    /// What a broker carries. Asks it, when it lives.
    ///
    /// @throws IllegalArgumentException there is no such broker
    CarriedShards carried(int broker);

    /// Where a topic's records are, by partition, of those that this broker leads; empty when there
    /// is no such topic.
    Optional<TopicStorage> storage(String topic);

    /// How far the archive is, by shard.
    ArchiveStatus archive();

    Jobs jobs();

    /// Ships everything acknowledged before the call, of the shards that this broker leads; returns
    /// when it is in the bucket.
    ///
    /// @param topic one topic, or null for all
    /// @param segments write segment objects too, not only journals
    /// @throws IllegalArgumentException no such topic
    /// @throws UnavailableException the bucket did not take it in time
    Flushed flush(@Nullable String topic, boolean segments)
            throws UnavailableException, InterruptedException;

    /// Makes a topic known whose records `recover run --topic` put into this cluster's bucket, by
    /// the controller. Blocks until it is open.
    ///
    /// @param json [io.varve.broker.metadata.TopicToRestore] as JSON
    /// @param checkOnly tell only whether it could be done; nothing needs to be in the bucket
    /// @throws IllegalArgumentException it cannot be done: why
    /// @throws RestoreRefusedException the controller refused, or did not end it in time
    void restore(String topic, byte[] json, boolean checkOnly)
            throws RestoreRefusedException, InterruptedException;

    record ClusterInfo(
            String clusterId,
            int generation,
            int nodeId,
            String bucket,
            String version,
            String kafka,
            String http) {}

    /// @param controllerId node id of the controller, or -1 when none is known
    record ClusterState(int controllerId, List<BrokerState> brokers, List<ShardState> shards) {}

    /// @param kafka, raft where it is reached
    /// @param alive whether clients are told of it
    /// @param drained whether it is to carry no shards
    record BrokerState(
            int nodeId,
            String kafka,
            String raft,
            @Nullable String rack,
            boolean alive,
            int shardsLed,
            int replicas,
            boolean drained) {}

    /// What a broker still carries.
    ///
    /// @param drained whether it is to carry nothing
    /// @param shards numbers of the shards of which it has a replica, or a vote in the metadata's
    /// @param canStop whether it is drained and has nothing left: it may be stopped for good
    record CarriedShards(int broker, boolean drained, List<Integer> shards, boolean canStop) {}

    /// @param leader node id, or -1 when nobody leads
    /// @param replicas the preferred leader first
    record ShardState(
            int shard, int leader, long term, List<Integer> replicas, List<Integer> inSync) {}

    /// The disk of one broker.
    ///
    /// @param refused whose producers are refused because of it
    record DiskState(Refused refused, long totalBytes, long usableBytes) {
        /// `some`: of shards that the bucket does not keep up with.
        public enum Refused {
            none,
            some,
            all
        }
    }

    record TopicStorage(String topic, List<PartitionStorage> partitions) {}

    /// @param hotStartOffset first offset on local disk
    /// @param archivedEndOffset end of what segment objects hold
    /// @param journaledEndOffset end of what the bucket holds in any form
    /// @param hotBytes on this broker's disk
    /// @param coldBytes in segment objects
    /// @param lagMs age of the oldest record of the shard that is not in the bucket, 0 when this
    ///   partition has none
    /// @param lagRecords offsets that are not in the bucket
    record PartitionStorage(
            int partition,
            int shard,
            long logStartOffset,
            long hotStartOffset,
            long archivedEndOffset,
            long journaledEndOffset,
            long highWatermark,
            long hotBytes,
            long coldBytes,
            long lagMs,
            long lagRecords) {}

    record ArchiveStatus(List<ShardStatus> shards) {}

    /// @param damagedSegments keys of objects that were found damaged or gone and could not be made
    ///   again
    record ShardStatus(
            int shard,
            boolean leader,
            long journaledEndIndex,
            long appliedEndIndex,
            long floorIndex,
            long lagMs,
            long lagBytes,
            List<String> damagedSegments,
            List<Job> jobs) {}

    record Job(String job, @Nullable String lastSuccessAt, @Nullable String lastError) {}

    /// @param failing the background jobs of this broker that have stopped or keep failing
    record Jobs(List<FailingJob> failing) {}

    /// @param shard null for a job of the whole broker
    /// @param stopped it does not try again before the shard has a new leader
    record FailingJob(
            String job, int broker, @Nullable Integer shard, boolean stopped, String error) {}

    /// @param noTick why no tick covers what was flushed, so that a restore would lack the newest
    ///   transactions and group offsets; null when one does
    record Flushed(
            List<FlushedPartition> partitions,
            @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String noTick) {
        public Flushed(List<FlushedPartition> partitions) {
            this(partitions, null);
        }
    }

    record FlushedPartition(String topic, int partition, long endOffset) {}

    /// A topic is not restored.
    final class RestoreRefusedException extends Exception {
        private static final long serialVersionUID = 1L;

        public RestoreRefusedException(String message) {
            super(message);
        }
    }

    /// What was asked did not come about in time.
    final class UnavailableException extends Exception {
        private static final long serialVersionUID = 1L;

        public UnavailableException(String message) {
            super(message);
        }
    }
}
