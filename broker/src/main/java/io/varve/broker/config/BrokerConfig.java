// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import io.varve.objectstore.BucketSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.config.ClientQuotaManagerConfig;

/// What a broker is told, checked and typed. Immutable.
///
/// @param security Kafka's keys of TLS and logins, those of single listeners included
/// @param values every key with its origin: for check-config and DescribeConfigs
/// @param warnings what was set and has no effect, a line each
public record BrokerConfig(
        Node node,
        Listeners listeners,
        HotTier hotTier,
        Archive archive,
        Topics topics,
        Network network,
        Authorization authorization,
        Quotas quotas,
        AbstractConfig coordinators,
        AbstractConfig security,
        ConfigValues values,
        List<String> warnings) {
    public BrokerConfig {
        warnings = List.copyOf(warnings);
    }

    /// Reads and checks everything.
    ///
    /// @throws InvalidConfigException with all problems at once
    public static BrokerConfig load(ConfigSources sources) throws InvalidConfigException {
        return BrokerConfigReader.read(sources);
    }

    /// Who this broker is.
    ///
    /// @param dataDir the one directory of `log.dirs`, absolute
    /// @param seeds Raft listeners of the first voters; empty for a single broker
    /// @param firstUsers file with the users of a cluster that has none
    public record Node(
            int nodeId,
            Optional<String> rack,
            Path dataDir,
            List<Seed> seeds,
            Optional<Path> firstUsers) {
        public Node {
            seeds = List.copyOf(seeds);
        }
    }

    /// A first voter.
    public record Seed(int nodeId, HostPort address) {}

    /// Where it listens, and what clients are told: of some of the listeners, or of all. A port or
    /// host may be open (port 0, empty host) until the socket is bound.
    ///
    /// @param httpAnonymous what anybody may read over HTTP
    /// @param raftTls where this broker's certificate for other brokers is; empty for plaintext
    public record Listeners(
            List<Endpoint> kafka,
            List<Endpoint> advertised,
            HostPort raft,
            Optional<Path> raftTls,
            PeerTlsMode raftTlsMode,
            HostPort http,
            List<String> httpAnonymous) {
        public Listeners {
            kafka = List.copyOf(kafka);
            advertised = List.copyOf(advertised);
            httpAnonymous = List.copyOf(httpAnonymous);
        }
    }

    /// Local disk.
    ///
    /// @param lowWatermark, highWatermark shares of the disk, low below high
    /// @param cacheBytes empty: 10 % of the disk
    /// @param replicaLagMaxMs a replica that is further behind the commit is out of sync
    public record HotTier(
            int shards,
            long fileBytes,
            double lowWatermark,
            double highWatermark,
            Path cacheDir,
            OptionalLong cacheBytes,
            long replicaLagMaxMs) {}

    /// The bucket and the jobs that fill and tidy it.
    ///
    /// @param bucketSettings what `object-store.*` keys give
    public record Archive(
            String bucketUrl,
            long intervalMs,
            long journalBytes,
            long directBytes,
            long segmentBytes,
            long segmentAgeMs,
            long deleteGraceMs,
            long topicUndeleteMs,
            long retentionCheckMs,
            long orphanScanMs,
            long scrubMs,
            BucketSettings bucketSettings) {
        @Override
        public String toString() {
            return "Archive[bucketUrl="
                    + bucketUrl
                    + ", intervalMs="
                    + intervalMs
                    + ", segmentBytes="
                    + segmentBytes
                    + "]";
        }
    }

    /// New topics and the internal ones.
    ///
    /// @param maxMessageBytesLimit no topic may allow larger batches
    /// @param offsetsReplication of `__consumer_offsets`; at most as many as there are brokers when
    ///   it is created
    /// @param measuredMax so many have metrics of their own
    public record Topics(
            int partitions,
            short replication,
            boolean autoCreate,
            boolean deletable,
            int maxMessageBytesLimit,
            int offsetsPartitions,
            short offsetsReplication,
            long producerIdExpirationMs,
            long balanceIntervalMs,
            int measuredMax) {}

    /// Bounds of the Kafka listeners.
    ///
    /// @param queuedBytesMax of the requests of all connections; empty for their part of the memory
    ///   budget
    /// @param readsNear whether consumers are sent to a replica in their rack
    public record Network(
            int maxRequestBytes,
            OptionalLong queuedBytesMax,
            long maxIdleMs,
            int maxConnections,
            int maxConnectionsPerIp,
            int maxFetchBytes,
            boolean readsNear) {}

    /// How quotas are measured.
    ///
    /// @param controller of topics and partitions that are made and removed
    /// @param partitions of a topic that is created without a number
    /// @param connectionsPerSecond of all clients together
    /// @param ofListeners of the clients of one listener, by its name in lower case
    public record Quotas(
            ClientQuotaManagerConfig clients,
            ClientQuotaManagerConfig controller,
            int partitions,
            int connectionsPerSecond,
            Map<String, Integer> ofListeners) {
        public int connectionsPerSecond(String listener) {
            return ofListeners.getOrDefault(listener.toLowerCase(Locale.ROOT), Integer.MAX_VALUE);
        }
    }

    /// Who may do what.
    ///
    /// @param enabled whether there is an authorizer at all
    /// @param settings of Kafka's `StandardAuthorizer`, by key
    public record Authorization(boolean enabled, Map<String, String> settings) {
        public static final String CLASS_KEY = "authorizer.class.name";

        public Authorization {
            settings = Map.copyOf(settings);
        }
    }

    /// Whether this broker may serve a restored cluster that had an authorizer.
    public boolean mayOpenProtected() {
        return authorization.enabled() || values.flag(BrokerKeys.RECOVER_OPEN);
    }

    /// This configuration with what was altered while the broker ran.
    public BrokerConfig with(AlteredTls altered) {
        return new BrokerConfig(
                node,
                listeners,
                hotTier,
                archive,
                topics,
                network,
                authorization,
                quotas,
                coordinators,
                altered.over(security),
                values,
                warnings);
    }
}
