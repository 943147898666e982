// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.raft;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// Ratis's settings. Each line that is not Ratis's default has its reason.
final class RatisProperties {

    private RatisProperties() {}

    static RaftProperties of(RaftSettings settings) {
        RaftProperties p = new RaftProperties();
        // The only transport with TLS, install notifications and ReadIndex.
        RaftConfigKeys.Rpc.setType(p, new RaftTransport());
        GrpcConfigKeys.Server.setHost(p, settings.host());
        GrpcConfigKeys.Server.setPort(p, settings.port());
        RaftServerConfigKeys.setStorageDir(p, List.of(settings.directory().toFile()));
        timeouts(p, settings);
        log(p);
        appender(p, settings);
        snapshots(p);
        return p;
    }

    private static void timeouts(RaftProperties p, RaftSettings settings) {
        RaftServerConfigKeys.Rpc.setTimeoutMin(p, ratis(settings.electionTimeoutMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(p, ratis(settings.electionTimeoutMax()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(
                p, ratis(settings.firstElectionTimeoutMin()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(
                p, ratis(settings.firstElectionTimeoutMax()));
        // Ratis's defaults, 3 s and 10 s, which here follow the time-outs of elections.
        RaftServerConfigKeys.Rpc.setRequestTimeout(
                p,
                ratis(
                        Duration.ofMillis(
                                requestTimeoutMs(settings.electionTimeoutMin().toMillis()))));
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(
                p, ratis(settings.electionTimeoutMax().multipliedBy(5)));
        // By default a pause of a minute (a suspended machine) closes the server for good.
        RaftServerConfigKeys.setCloseThreshold(p, TimeDuration.valueOf(1, TimeUnit.DAYS));
    }

    /// How long a peer waits for the answer to a request.
    static long requestTimeoutMs(long electionTimeoutMinMs) {
        return 3 * electionTimeoutMinMs;
    }

    static int entryBytesMax(RaftProperties p) {
        return RaftServerConfigKeys.Log.Appender.bufferByteLimit(p).getSizeInt();
    }

    /// The log itself is a [GroupLog].
    private static void log(RaftProperties p) {
        // Off: an extra entry per commit.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(p, false);
        // On: a follower appends a batch only after the last one is flushed.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(p, false);
    }

    private static void appender(RaftProperties p, RaftSettings settings) {
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(
                p, SizeInBytes.valueOf(settings.entryBytesMax()));
        // The default sleeps seconds: a follower that returns would stay stale that long.
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(p, "1ms,10, 100ms,100000");
        GrpcConfigKeys.setMessageSizeMax(
                p, SizeInBytes.valueOf(settings.entryBytesMax() + (2L << 20)));
        GrpcConfigKeys.setFlowControlWindow(p, SizeInBytes.valueOf("8MB"));
        GrpcConfigKeys.Server.setLeaderOutstandingAppendsMax(p, 32);
        // Heartbeats do not queue behind data.
        GrpcConfigKeys.Server.setHeartbeatChannel(p, true);
    }

    private static void snapshots(RaftProperties p) {
        // A replica that is too far behind is told, and takes its checkpoint from the bucket.
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(p, false);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(p, true);
        RaftServerConfigKeys.Log.setPurgeGap(p, 1);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(p, false);
        RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(p, false);
    }

    private static TimeDuration ratis(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
