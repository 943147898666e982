// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.peers;

import io.varve.broker.config.HostPort;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerHandler;
import io.varve.manifest.ShardId;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;

/// What a broker says of itself and its cluster to a broker that starts. Immutable.
///
/// @param nodeId -1 from Varve 0.1, which says nothing but cluster and shard
/// @param peer Raft peer id: names the data directory
/// @param bucket URL as this broker knows it; another machine may reach the same bucket by another
/// @param aliveMs time in the newest sign of life that this broker wrote to the bucket; 0 before
///   the first
/// @param sameNode where a live broker with the asker's node id is registered
/// @param leaderless whether a shard that this broker carries has no leader; false from versions
///   that do not say it
/// @param bucketSinceMs when its bucket began as a copy, or 0; negative from versions that do not
///   say it
public record Hello(
        String clusterId,
        ShardId metadataShard,
        int nodeId,
        String peer,
        String bucket,
        long aliveMs,
        Optional<HostPort> sameNode,
        boolean leaderless,
        long bucketSinceMs) {
    private static final String METHOD = "hello";
    private static final int UNKNOWN_NODE = -1;

    /// @param answers by the node id of the broker that asks, -1 when it does not say it
    public static Map<String, PeerHandler> handler(IntFunction<Hello> answers) {
        return Map.of(
                METHOD,
                request ->
                        CompletableFuture.completedFuture(
                                answers.apply(number(read(request), "node.id", UNKNOWN_NODE))
                                        .encode()));
    }

    /// @param nodeId of the broker that asks
    /// @return fails when nobody answers there as a broker
    public static CompletableFuture<Hello> ask(
            PeerClient client, String address, int nodeId, Duration limit) {
        Properties question = new Properties();
        question.setProperty("node.id", Integer.toString(nodeId));
        return client.ask(address, METHOD, write(question), limit).thenApply(Hello::decode);
    }

    /// Whether this is another process with that node id.
    ///
    /// @param self Raft peer id of the process that asks; empty while it does not listen
    public boolean isTwinOf(int node, String self) {
        return nodeId == node && !peer.equals(self);
    }

    /// Whether it belongs to that cluster, and uses a copy or the source of that bucket.
    public boolean hasOtherBucket(String cluster, long sinceMs) {
        return clusterId.equals(cluster) && bucketSinceMs >= 0 && bucketSinceMs != sinceMs;
    }

    private byte[] encode() {
        Properties properties = new Properties();
        properties.setProperty("cluster.id", clusterId);
        properties.setProperty("generation", Integer.toString(metadataShard.generation()));
        properties.setProperty("incarnation", Integer.toString(metadataShard.incarnation()));
        properties.setProperty("node.id", Integer.toString(nodeId));
        properties.setProperty("peer", peer);
        properties.setProperty("bucket", bucket);
        properties.setProperty("bucket.since.ms", Long.toString(bucketSinceMs));
        properties.setProperty("alive.ms", Long.toString(aliveMs));
        properties.setProperty("leaderless", Boolean.toString(leaderless));
        sameNode.ifPresent(address -> properties.setProperty("same.node", address.toString()));
        return write(properties);
    }

    private static Hello decode(byte[] answer) {
        Properties properties = read(answer);
        return new Hello(
                properties.getProperty("cluster.id", ""),
                new ShardId(
                        number(properties, "generation", 0),
                        ShardId.METADATA_SHARD,
                        number(properties, "incarnation", 0)),
                number(properties, "node.id", UNKNOWN_NODE),
                properties.getProperty("peer", ""),
                properties.getProperty("bucket", ""),
                Long.parseLong(properties.getProperty("alive.ms", "0")),
                Optional.ofNullable(properties.getProperty("same.node")).map(HostPort::parse),
                Boolean.parseBoolean(properties.getProperty("leaderless")),
                Long.parseLong(properties.getProperty("bucket.since.ms", "-1")));
    }

    private static int number(Properties properties, String key, int missing) {
        return Integer.parseInt(properties.getProperty(key, Integer.toString(missing)));
    }

    private static byte[] write(Properties properties) {
        StringWriter text = new StringWriter();
        try {
            properties.store(text, null);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // nothing here does I/O
        }
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static Properties read(byte[] bytes) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(new String(bytes, StandardCharsets.UTF_8)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties;
    }
}
