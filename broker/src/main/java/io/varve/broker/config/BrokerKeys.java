// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import static io.varve.broker.config.KeyStatus.NOT_YET;
import static io.varve.broker.config.KeyStatus.WORKS;
import static org.apache.kafka.common.config.ConfigDef.Type.BOOLEAN;
import static org.apache.kafka.common.config.ConfigDef.Type.DOUBLE;
import static org.apache.kafka.common.config.ConfigDef.Type.INT;
import static org.apache.kafka.common.config.ConfigDef.Type.LIST;
import static org.apache.kafka.common.config.ConfigDef.Type.LONG;
import static org.apache.kafka.common.config.ConfigDef.Type.STRING;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.network.SocketServerConfigs;
import org.jspecify.annotations.Nullable;

/// Every key that a broker knows. Kafka's names, types and defaults where Kafka has the idea.
/// Immutable.
public final class BrokerKeys {
    static final String OFF = "off";

    static final String NODE_ID = "node.id";
    static final String LISTENERS = "listeners";
    static final String ADVERTISED_LISTENERS = "advertised.listeners";
    static final String PROTOCOL_MAP = "listener.security.protocol.map";
    static final String LOG_DIRS = "log.dirs";
    static final String RACK = "broker.rack";
    static final String NUM_PARTITIONS = "num.partitions";
    static final String REPLICATION = "default.replication.factor";
    static final String REPLICA_LAG = "replica.lag.time.max.ms";
    static final String DELETE_TOPICS = "delete.topic.enable";
    static final String AUTO_CREATE = "auto.create.topics.enable";
    static final String CONTROLLER_LISTENERS = "controller.listener.names";
    static final String INTER_BROKER_LISTENER = "inter.broker.listener.name";
    static final String SEEDS = "cluster.seeds";
    static final String RAFT_LISTENER = "raft.listener";
    static final String RAFT_TLS = "raft.tls.dir";
    static final String RAFT_TLS_MODE = "raft.tls.mode";
    static final String HTTP_LISTENER = "http.listener";
    static final String HTTP_ANONYMOUS = "http.anonymous";
    static final String METRICS_TOPICS = "metrics.topics.max";
    static final String FIRST_USERS = "first.users.file";
    static final String RECOVER_OPEN = "recover.without.authorizer";
    static final String SHARDS = "shards.per.broker";
    static final String LOG_FILE_BYTES = "log.file.bytes";
    static final String ARCHIVE_BUCKET = "archive.bucket";
    static final String COPY_BUCKET = "archive.copy.bucket";
    static final String COPY_SETTINGS = "archive.copy.settings.file";
    static final String ARCHIVE_INTERVAL = "archive.interval.ms";
    static final String ARCHIVE_JOURNAL_BYTES = "archive.journal.bytes";
    static final String ARCHIVE_DIRECT_BYTES = "archive.direct.bytes";
    static final String ARCHIVE_SEGMENT_BYTES = "archive.segment.bytes";
    static final String ARCHIVE_SEGMENT_AGE = "archive.segment.age.ms";
    static final String ARCHIVE_DELETE_GRACE = "archive.delete.grace.ms";
    static final String ARCHIVE_UNDELETE = "archive.topic.undelete.ms";
    static final String RETENTION_CHECK = "log.retention.check.interval.ms";
    static final String ORPHAN_SCAN = "archive.orphan.scan.interval.ms";
    static final String ARCHIVE_SCRUB = "archive.scrub.days";
    static final String RESTORE_POINT_INTERVAL = "restore.point.interval.ms";
    static final String FENCING_LEASE = "fencing.lease.ms";
    static final String REHEARSE_CRON = "rehearse.cron";
    static final String REHEARSE_HEAP = "rehearse.heap.bytes";
    static final String REHEARSE_TIMEOUT = "rehearse.timeout.ms";
    static final String BALANCE_INTERVAL = "cluster.balance.interval.ms";
    static final String CACHE_DIR = "cache.dir";
    static final String CACHE_BYTES = "cache.bytes";
    static final String DISK_LOW = "disk.low.watermark";
    static final String DISK_HIGH = "disk.high.watermark";
    static final String MAX_BYTES_LIMIT = "message.max.bytes.limit";
    static final String MAX_BYTES = "message.max.bytes";
    static final String LOCAL_RETENTION_MS = "log.local.retention.ms";
    static final String OFFSETS_PARTITIONS = "offsets.topic.num.partitions";
    static final String OFFSETS_REPLICATION = "offsets.topic.replication.factor";
    static final String PRODUCER_EXPIRATION = "producer.id.expiration.ms";
    static final String REQUEST_MAX_BYTES = "socket.request.max.bytes";
    static final String QUEUED_MAX_BYTES = "queued.max.request.bytes";
    static final String IDLE_MS = "connections.max.idle.ms";
    static final String MAX_CONNECTIONS = "max.connections";
    static final String MAX_CONNECTIONS_PER_IP = "max.connections.per.ip";
    static final String MAX_CONNECTION_RATE = "max.connection.creation.rate";
    static final String FETCH_MAX_BYTES = "fetch.max.bytes";
    static final String REPLICA_SELECTOR = "replica.selector.class";

    /// Most that [#MAX_BYTES_LIMIT] may be.
    static final int MAX_BYTES_MOST = 64 << 20;

    private static final long MIB = 1 << 20;
    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 24 * HOUR_MS;

    private static final SortedMap<String, BrokerKey> KEYS =
            Collections.unmodifiableSortedMap(define());
    private static final Map<String, String> CANONICAL = canonicalNames();

    private BrokerKeys() {}

    /// All keys by canonical name.
    public static SortedMap<String, BrokerKey> all() {
        return KEYS;
    }

    /// The key of a name or alias.
    public static Optional<BrokerKey> find(String nameOrAlias) {
        return Optional.ofNullable(KEYS.get(CANONICAL.getOrDefault(nameOrAlias, nameOrAlias)));
    }

    /// Every accepted name, aliases included.
    static List<String> names() {
        List<String> names = new ArrayList<>(KEYS.keySet());
        names.addAll(CANONICAL.keySet());
        return names;
    }

    private static SortedMap<String, BrokerKey> define() {
        SortedMap<String, BrokerKey> keys = new TreeMap<>();
        AdoptedKeys.define().forEach(key -> keys.put(key.name(), key));
        node(keys);
        hotTier(keys);
        archive(keys);
        rehearsals(keys);
        topics(keys);
        network(keys);
        return keys;
    }

    private static void node(SortedMap<String, BrokerKey> keys) {
        required(
                keys,
                NODE_ID,
                INT,
                Bounds.between(0, Integer.MAX_VALUE),
                "Number of this broker, unique in its cluster.");
        required(keys, LOG_DIRS, LIST, null, "The one directory that holds this broker's data.");
        own(
                keys,
                WORKS,
                RACK,
                STRING,
                null,
                null,
                "Rack of this broker; the replicas of a partition are in as many racks as possible.");
        own(
                keys,
                WORKS,
                SEEDS,
                LIST,
                List.of(),
                null,
                "id@host:port of the Raft listeners of the first voters; empty for one broker.");
        own(
                keys,
                WORKS,
                LISTENERS,
                LIST,
                List.of("PLAINTEXT://:9092"),
                null,
                "NAME://host:port, where Kafka clients connect; port 0 is any free one.");
        own(
                keys,
                WORKS,
                ADVERTISED_LISTENERS,
                LIST,
                null,
                null,
                "NAME://host:port, what clients are told; by default the listeners.");
        own(
                keys,
                WORKS,
                PROTOCOL_MAP,
                STRING,
                SocketServerConfigs.LISTENER_SECURITY_PROTOCOL_MAP_DEFAULT,
                null,
                "Protocol of each listener name, as NAME:SASL_SSL.");
        own(
                keys,
                WORKS,
                RAFT_LISTENER,
                STRING,
                "127.0.0.1:9192",
                null,
                "host:port where brokers talk to each other.");
        own(
                keys,
                WORKS,
                RAFT_TLS,
                STRING,
                null,
                null,
                "Turns on mutual TLS between brokers: directory with this broker's tls.key and tls.crt, and ca.crt, the authority that signs brokers; varve cert broker writes it.");
        own(
                keys,
                WORKS,
                RAFT_TLS_MODE,
                STRING,
                "require",
                ConfigDef.ValidString.in("allow", "prefer", "require"),
                "Switches raft.tls.dir on in three rolling restarts: allow (accepts TLS and plaintext), prefer (also connects with TLS), require (TLS only).");
        own(
                keys,
                WORKS,
                HTTP_LISTENER,
                STRING,
                "127.0.0.1:9644",
                null,
                "host:port of metrics, health and admin. Outside of 127.0.0.1 it needs TLS and a login.");
        own(
                keys,
                WORKS,
                HTTP_ANONYMOUS,
                LIST,
                List.of("health"),
                ConfigDef.ValidList.in("health", "metrics"),
                "What anybody may read there from other machines, without TLS and login: health, metrics.");
        own(
                keys,
                WORKS,
                METRICS_TOPICS,
                INT,
                1_000,
                Bounds.between(0, 100_000),
                "How many topics have metrics of their own: the first by name. The rest are added up as the topic (others).");
        own(
                keys,
                WORKS,
                FIRST_USERS,
                STRING,
                null,
                null,
                "File with the users that a cluster gets while it has none; varve user create --to-file writes it.");
        own(
                keys,
                WORKS,
                RECOVER_OPEN,
                BOOLEAN,
                false,
                null,
                "Lets a broker without an authorizer open a restored cluster that had one: every client may then do everything.");
    }

    private static void hotTier(SortedMap<String, BrokerKey> keys) {
        own(
                keys,
                WORKS,
                SHARDS,
                INT,
                null,
                Bounds.between(1, 64),
                "Shards that each broker leads, per replication factor in use; by default max(1, min(4, cores / 4)).");
        own(
                keys,
                WORKS,
                LOG_FILE_BYTES,
                LONG,
                64 * MIB,
                Bounds.between(MIB, 1024 * MIB),
                "Size of the files that the partitions of a shard share on local disk.");
        own(
                keys,
                WORKS,
                LOCAL_RETENTION_MS,
                LONG,
                DAY_MS,
                Bounds.between(-2, Long.MAX_VALUE),
                "How long archived records stay on local disk too; -2: as long as retention.ms says, -1: for ever.");
        own(
                keys,
                WORKS,
                DISK_LOW,
                DOUBLE,
                0.75,
                Bounds.fraction(),
                "Share of the disk from which all archived data may leave it.");
        own(
                keys,
                WORKS,
                DISK_HIGH,
                DOUBLE,
                0.90,
                Bounds.fraction(),
                "Share of the disk from which producers of topics that cannot be archived are pushed back.");
        own(
                keys,
                WORKS,
                CACHE_DIR,
                STRING,
                null,
                null,
                "Where chunks from the bucket are cached; by default under log.dirs.");
        own(
                keys,
                WORKS,
                CACHE_BYTES,
                LONG,
                null,
                Bounds.between(MIB, Long.MAX_VALUE),
                "Size of that cache; by default 10 % of the disk.");
    }

    private static void archive(SortedMap<String, BrokerKey> keys) {
        required(
                keys,
                ARCHIVE_BUCKET,
                STRING,
                null,
                "URL of the bucket: file:///dir, s3://bucket/prefix, azure://container/prefix, gs://bucket/prefix.");
        own(
                keys,
                WORKS,
                COPY_BUCKET,
                STRING,
                null,
                null,
                "URL of a second bucket, which the controller keeps a copy in. Set it on every broker.");
        own(
                keys,
                WORKS,
                COPY_SETTINGS,
                STRING,
                null,
                null,
                "File with the object-store keys of that bucket, such as its credentials; by default the broker's own count.");
        own(
                keys,
                WORKS,
                ARCHIVE_INTERVAL,
                LONG,
                5_000L,
                Bounds.between(50, HOUR_MS),
                "What was acknowledged is in the bucket after this time: bounds the loss after a disaster.");
        own(
                keys,
                WORKS,
                ARCHIVE_JOURNAL_BYTES,
                LONG,
                16 * MIB,
                Bounds.between(64 * 1024, 512 * MIB),
                "A journal is written earlier when this much waits, apart from what goes into segments at once. More than 128 MiB counts as 128 MiB.");
        own(
                keys,
                WORKS,
                ARCHIVE_DIRECT_BYTES,
                LONG,
                4 * MIB,
                Bounds.between(0, 128 * MIB),
                "When a partition has this much in one journal, its records go into a segment at once, and so to the bucket only once. 0 turns that off.");
        own(
                keys,
                WORKS,
                ARCHIVE_SEGMENT_BYTES,
                LONG,
                128 * MIB,
                Bounds.between(4 * 1024, Integer.MAX_VALUE),
                "Size of segment objects, at most 512 MiB; a topic's segment.bytes wins.");
        own(
                keys,
                WORKS,
                ARCHIVE_SEGMENT_AGE,
                LONG,
                HOUR_MS,
                Bounds.between(100, 30 * DAY_MS),
                "A segment object is written when its oldest record is this old.");
        own(
                keys,
                WORKS,
                ARCHIVE_DELETE_GRACE,
                LONG,
                HOUR_MS,
                Bounds.between(0, 365 * DAY_MS),
                "An object that nothing names any more stays this long.");
        own(
                keys,
                WORKS,
                ARCHIVE_UNDELETE,
                LONG,
                7 * DAY_MS,
                Bounds.between(0, 3650 * DAY_MS),
                "A deleted topic can be brought back for this long.");
        own(
                keys,
                WORKS,
                RETENTION_CHECK,
                LONG,
                300_000L,
                Bounds.between(100, DAY_MS),
                "Retention is looked at this often; objects past their grace are deleted at every second look.");
        own(
                keys,
                WORKS,
                ORPHAN_SCAN,
                LONG,
                DAY_MS,
                Bounds.between(1_000, 30 * DAY_MS),
                "The bucket is listed this often for objects that nothing names: older than the grace, they are deleted.");
        own(
                keys,
                WORKS,
                ARCHIVE_SCRUB,
                INT,
                30,
                Bounds.between(1, 3650),
                "Every segment in the bucket is read back and checked once in so many days.");
        own(
                keys,
                NOT_YET,
                RESTORE_POINT_INTERVAL,
                LONG,
                300_000L,
                Bounds.between(1_000, 30 * DAY_MS),
                "Not needed: every moment within restore.window.ms can be restored, and `varve restore-point create` keeps one for longer.");
        own(
                keys,
                NOT_YET,
                FENCING_LEASE,
                STRING,
                OFF,
                Bounds.offOrAtLeast(1_000),
                "A broker that could not read the bucket for this long stops acknowledging (ms).");
    }

    private static void rehearsals(SortedMap<String, BrokerKey> keys) {
        own(
                keys,
                WORKS,
                REHEARSE_CRON,
                STRING,
                OFF,
                Bounds.offOrCron(),
                "When the controller rehearses a restore, in UTC, as 0 3 * * *. Set it on every broker.");
        own(
                keys,
                WORKS,
                REHEARSE_HEAP,
                LONG,
                256 * MIB,
                Bounds.between(128 * MIB, 1L << 40),
                "Heap of that rehearsal's process. It needs half as much again, and 256 MiB, beside the broker's memory.");
        own(
                keys,
                WORKS,
                REHEARSE_TIMEOUT,
                LONG,
                HOUR_MS / 2,
                Bounds.between(1_000, DAY_MS),
                "That rehearsal is ended after this time, and counts as failed.");
    }

    private static void topics(SortedMap<String, BrokerKey> keys) {
        own(
                keys,
                WORKS,
                NUM_PARTITIONS,
                INT,
                1,
                Bounds.between(1, 100_000),
                "Partitions of a topic that is created without a number.");
        own(
                keys,
                WORKS,
                REPLICATION,
                INT,
                1,
                Bounds.between(1, 5),
                "Replicas of a topic that is created without a number.");
        own(
                keys,
                WORKS,
                REPLICA_LAG,
                LONG,
                30_000L,
                Bounds.between(1_000, DAY_MS),
                "A replica that is further behind the commit than this (ms) is out of sync.");
        own(
                keys,
                WORKS,
                BALANCE_INTERVAL,
                LONG,
                300_000L,
                Bounds.between(0, DAY_MS),
                "A broker that leads less than half as many partitions as the average gets some, when the cluster was at rest for this long; 0: only varve cluster balance moves any.");
        own(
                keys,
                WORKS,
                AUTO_CREATE,
                BOOLEAN,
                true,
                null,
                "Whether a client that names an unknown topic creates it.");
        own(
                keys,
                WORKS,
                DELETE_TOPICS,
                BOOLEAN,
                true,
                null,
                "Whether topics can be deleted. The controller's value counts, so set it on every broker.");
        own(
                keys,
                WORKS,
                MAX_BYTES_LIMIT,
                INT,
                (int) (16 * MIB),
                Bounds.between(MIB, MAX_BYTES_MOST),
                "Largest value of max.message.bytes, at least message.max.bytes, the same on all brokers.");
        own(
                keys,
                WORKS,
                PRODUCER_EXPIRATION,
                INT,
                (int) DAY_MS,
                Bounds.between(1, Integer.MAX_VALUE),
                "A producer id that wrote nothing for this long is forgotten.");
    }

    private static void network(SortedMap<String, BrokerKey> keys) {
        own(
                keys,
                WORKS,
                REQUEST_MAX_BYTES,
                INT,
                104_857_600,
                Bounds.between(MIB, Integer.MAX_VALUE),
                "Largest request that is read.");
        own(
                keys,
                WORKS,
                QUEUED_MAX_BYTES,
                LONG,
                -1L,
                Bounds.between(-1, Long.MAX_VALUE),
                "Bytes of requests that all connections may hold, beyond which none is read; -1: their part of the memory budget, about an eighth of the heap.");
        own(
                keys,
                WORKS,
                IDLE_MS,
                LONG,
                600_000L,
                Bounds.between(1_000, Long.MAX_VALUE),
                "A connection that is silent for this long is closed.");
        own(
                keys,
                WORKS,
                MAX_CONNECTIONS,
                INT,
                Integer.MAX_VALUE,
                Bounds.between(1, Integer.MAX_VALUE),
                "Connections to this broker.");
        own(
                keys,
                WORKS,
                MAX_CONNECTIONS_PER_IP,
                INT,
                Integer.MAX_VALUE,
                Bounds.between(1, Integer.MAX_VALUE),
                "Connections from one address.");
        own(
                keys,
                WORKS,
                MAX_CONNECTION_RATE,
                INT,
                Integer.MAX_VALUE,
                Bounds.between(1, Integer.MAX_VALUE),
                "Connections a second that clients may open, measured over ten seconds; others wait (behind `listener.name.NAME.`: those of one listener).");
        own(
                keys,
                WORKS,
                FETCH_MAX_BYTES,
                INT,
                57_671_680,
                Bounds.between(1_024, Integer.MAX_VALUE),
                "Most bytes that one fetch answers.");
        own(
                keys,
                WORKS,
                REPLICA_SELECTOR,
                STRING,
                "",
                ConfigDef.ValidString.in("", RackAwareReplicaSelector.class.getName()),
                "Where consumers read. Empty: from the leader. org.apache.kafka.common.replica.RackAwareReplicaSelector: from a replica whose broker.rack is their client.rack.");
    }

    private static void own(
            SortedMap<String, BrokerKey> keys,
            KeyStatus status,
            String name,
            ConfigDef.Type type,
            @Nullable Object defaultValue,
            ConfigDef.@Nullable Validator validator,
            String documentation) {
        keys.put(
                name,
                BrokerKey.ofBroker(
                        name, status, type, defaultValue, validator, false, documentation));
    }

    private static void required(
            SortedMap<String, BrokerKey> keys,
            String name,
            ConfigDef.Type type,
            ConfigDef.@Nullable Validator validator,
            String documentation) {
        keys.put(name, BrokerKey.ofBroker(name, WORKS, type, null, validator, true, documentation));
    }

    private static Map<String, String> canonicalNames() {
        Map<String, String> names = new HashMap<>();
        KEYS.values().forEach(key -> key.aliases().forEach(alias -> names.put(alias, key.name())));
        return Map.copyOf(names);
    }
}
