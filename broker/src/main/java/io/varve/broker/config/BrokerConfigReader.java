// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.config;

import io.varve.objectstore.BucketSettings;
import io.varve.objectstore.BucketUrlException;
import io.varve.objectstore.ObjectStores;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.replica.RackAwareReplicaSelector;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;
import org.apache.kafka.coordinator.share.ShareCoordinatorConfig;
import org.apache.kafka.coordinator.transaction.TransactionLogConfig;
import org.apache.kafka.coordinator.transaction.TransactionStateManagerConfig;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.config.ClientQuotaManagerConfig;
import org.apache.kafka.server.config.QuotaConfig;
import org.jspecify.annotations.Nullable;

/// Makes a [BrokerConfig] of all sources and collects what is wrong on the way. Owner: one call of
/// [#read].
final class BrokerConfigReader {
    private static final Pattern SEED = Pattern.compile("([0-9]{1,9})@(.+)");

    private final ConfigValues values;
    private final List<String> problems;

    private BrokerConfigReader(ConfigValues values, List<String> problems) {
        this.values = values;
        this.problems = problems;
    }

    static BrokerConfig read(ConfigSources sources) throws InvalidConfigException {
        List<String> problems = new ArrayList<>();
        ConfigValues values = ConfigValues.resolve(sources, problems);
        BrokerConfigReader reader = new BrokerConfigReader(values, problems);
        BrokerConfig.Node node = reader.node();
        BrokerConfig.Listeners listeners = ListenersReader.read(values, problems);
        BrokerConfig.HotTier hotTier = reader.hotTier(node.dataDir(), sources.cores());
        BrokerConfig.Archive archive = reader.archive();
        BrokerConfig.Topics topics = reader.topics();
        BrokerConfig.Network network = reader.network();
        BrokerConfig.Authorization authorization = reader.authorization();
        @Nullable AbstractConfig coordinators = problems.isEmpty() ? reader.coordinators() : null;
        @Nullable AbstractConfig security =
                SecurityKeys.read(values, values.ofListeners().values(), problems);
        List<String> warnings = ConfigWarnings.of(values);
        if (coordinators == null || security == null || !problems.isEmpty()) {
            throw new InvalidConfigException(problems, warnings);
        }
        BrokerConfig config =
                new BrokerConfig(
                        node,
                        listeners,
                        hotTier,
                        archive,
                        topics,
                        network,
                        authorization,
                        reader.quotas(),
                        coordinators,
                        security,
                        values,
                        warnings);
        TopicConfigs.checkDefaults(config, problems);
        if (!problems.isEmpty()) {
            throw new InvalidConfigException(problems, warnings);
        }
        return config;
    }

    private BrokerConfig.Node node() {
        List<String> dirs = values.list(BrokerKeys.LOG_DIRS);
        if (dirs.size() > 1
                || (dirs.isEmpty() && !values.get(BrokerKeys.LOG_DIRS).shown().isEmpty())) {
            bad(BrokerKeys.LOG_DIRS, "one directory: all shards of a broker share a disk");
        }
        List<BrokerConfig.Seed> seeds = new ArrayList<>();
        for (String text : values.list(BrokerKeys.SEEDS)) {
            var matcher = SEED.matcher(text);
            HostPort address = matcher.matches() ? HostPort.parse(matcher.group(2)) : null;
            if (address == null) {
                bad(BrokerKeys.SEEDS, "id@host:port,...");
                break;
            }
            BrokerConfig.Seed seed =
                    new BrokerConfig.Seed(Integer.parseInt(matcher.group(1)), address);
            if (seeds.stream()
                    .anyMatch(other ->
                            other.nodeId() == seed.nodeId()
                                    || other.address().equals(seed.address()))) {
                bad(BrokerKeys.SEEDS, "each id and each address once");
                break;
            }
            seeds.add(seed);
        }
        return new BrokerConfig.Node(
                values.integer(BrokerKeys.NODE_ID),
                values.optionalText(BrokerKeys.RACK),
                Path.of(dirs.isEmpty() ? "" : dirs.getFirst()).toAbsolutePath().normalize(),
                seeds,
                values.optionalText(BrokerKeys.FIRST_USERS).map(Path::of));
    }

    private BrokerConfig.HotTier hotTier(Path dataDir, int cores) {
        double low = values.fraction(BrokerKeys.DISK_LOW);
        double high = values.fraction(BrokerKeys.DISK_HIGH);
        if (low >= high) {
            bad(BrokerKeys.DISK_LOW, "below " + BrokerKeys.DISK_HIGH + "=" + high);
        }
        int shards = values.integer(BrokerKeys.SHARDS);
        return new BrokerConfig.HotTier(
                shards > 0 ? shards : Math.max(1, Math.min(4, cores / 4)),
                values.number(BrokerKeys.LOG_FILE_BYTES),
                low,
                high,
                values.optionalText(BrokerKeys.CACHE_DIR)
                        .map(text -> Path.of(text).toAbsolutePath().normalize())
                        .orElse(dataDir.resolve("cache")),
                optionalNumber(BrokerKeys.CACHE_BYTES),
                values.number(BrokerKeys.REPLICA_LAG));
    }

    private BrokerConfig.Archive archive() {
        String bucket = values.text(BrokerKeys.ARCHIVE_BUCKET);
        checkBucketUrl(bucket);
        BucketSettings bucketSettings = BucketSettings.NONE;
        try {
            bucketSettings = BucketSettings.of(values.bucketSettings());
        } catch (BucketUrlException e) {
            problems.add(String.valueOf(e.getMessage()));
        }
        try {
            var _ = CopyConfig.of(values);
        } catch (InvalidConfigException e) {
            problems.addAll(e.problems());
        }
        return new BrokerConfig.Archive(
                bucket,
                values.number(BrokerKeys.ARCHIVE_INTERVAL),
                values.number(BrokerKeys.ARCHIVE_JOURNAL_BYTES),
                values.number(BrokerKeys.ARCHIVE_DIRECT_BYTES),
                Math.min(
                        TopicConfigs.SEGMENT_BYTES_MAX,
                        values.number(BrokerKeys.ARCHIVE_SEGMENT_BYTES)),
                values.number(BrokerKeys.ARCHIVE_SEGMENT_AGE),
                values.number(BrokerKeys.ARCHIVE_DELETE_GRACE),
                values.number(BrokerKeys.ARCHIVE_UNDELETE),
                values.number(BrokerKeys.RETENTION_CHECK),
                values.number(BrokerKeys.ORPHAN_SCAN),
                TimeUnit.DAYS.toMillis(values.number(BrokerKeys.ARCHIVE_SCRUB)),
                bucketSettings);
    }

    /// Says what is wrong with it, never a credential; the value itself may be one.
    private void checkBucketUrl(String bucket) {
        if (bucket.isEmpty()) {
            return;
        }
        try {
            ObjectStores.checkUrl(bucket);
        } catch (BucketUrlException e) {
            problems.add(
                    "bad value: key="
                            + BrokerKeys.ARCHIVE_BUCKET
                            + ", where="
                            + values.get(BrokerKeys.ARCHIVE_BUCKET).origin().describe()
                            + ": "
                            + e.getMessage());
        }
    }

    private BrokerConfig.Topics topics() {
        int limit = values.integer(BrokerKeys.MAX_BYTES_LIMIT);
        int wanted = values.integer(BrokerKeys.MAX_BYTES);
        if (wanted > limit && values.get(BrokerKeys.MAX_BYTES_LIMIT).given()) {
            bad(BrokerKeys.MAX_BYTES, "at most " + BrokerKeys.MAX_BYTES_LIMIT + "=" + limit);
        } else if (wanted > BrokerKeys.MAX_BYTES_MOST) {
            bad(BrokerKeys.MAX_BYTES, "at most " + BrokerKeys.MAX_BYTES_MOST);
        }
        return new BrokerConfig.Topics(
                values.integer(BrokerKeys.NUM_PARTITIONS),
                (short) values.integer(BrokerKeys.REPLICATION),
                values.flag(BrokerKeys.AUTO_CREATE),
                values.flag(BrokerKeys.DELETE_TOPICS),
                Math.max(wanted, limit),
                values.integer(BrokerKeys.OFFSETS_PARTITIONS),
                (short) values.integer(BrokerKeys.OFFSETS_REPLICATION),
                values.number(BrokerKeys.PRODUCER_EXPIRATION),
                values.number(BrokerKeys.BALANCE_INTERVAL),
                values.integer(BrokerKeys.METRICS_TOPICS));
    }

    private BrokerConfig.Network network() {
        long queued = values.number(BrokerKeys.QUEUED_MAX_BYTES);
        return new BrokerConfig.Network(
                values.integer(BrokerKeys.REQUEST_MAX_BYTES),
                queued > 0 ? OptionalLong.of(queued) : OptionalLong.empty(),
                values.number(BrokerKeys.IDLE_MS),
                values.integer(BrokerKeys.MAX_CONNECTIONS),
                values.integer(BrokerKeys.MAX_CONNECTIONS_PER_IP),
                values.integer(BrokerKeys.FETCH_MAX_BYTES),
                values.text(BrokerKeys.REPLICA_SELECTOR)
                        .equals(RackAwareReplicaSelector.class.getName()));
    }

    private BrokerConfig.Quotas quotas() {
        return new BrokerConfig.Quotas(
                new ClientQuotaManagerConfig(
                        values.integer(QuotaConfig.NUM_QUOTA_SAMPLES_CONFIG),
                        values.integer(QuotaConfig.QUOTA_WINDOW_SIZE_SECONDS_CONFIG)),
                new ClientQuotaManagerConfig(
                        values.integer(QuotaConfig.NUM_CONTROLLER_QUOTA_SAMPLES_CONFIG),
                        values.integer(QuotaConfig.CONTROLLER_QUOTA_WINDOW_SIZE_SECONDS_CONFIG)),
                values.integer(BrokerKeys.NUM_PARTITIONS),
                values.integer(BrokerKeys.MAX_CONNECTION_RATE),
                connectionsPerSecondOfListeners());
    }

    private Map<String, Integer> connectionsPerSecondOfListeners() {
        BrokerKey key = BrokerKeys.find(BrokerKeys.MAX_CONNECTION_RATE).orElseThrow();
        String end = "." + key.name();
        Map<String, Integer> limits = new HashMap<>();
        for (Setting setting : values.ofListeners().values()) {
            String name = setting.name();
            if (name.endsWith(end)) {
                String listener =
                        name.substring(
                                SecurityKeys.OF_LISTENER.length(), name.length() - end.length());
                try {
                    limits.put(listener, (Integer) key.parse(setting.text()));
                } catch (ConfigException e) {
                    problems.add(
                            "bad value: key="
                                    + name
                                    + ", value="
                                    + setting.text()
                                    + ", where="
                                    + setting.origin().describe()
                                    + ", allowed="
                                    + key.allowed());
                }
            }
        }
        return limits;
    }

    /// Kafka's own authorizer, or none.
    private BrokerConfig.Authorization authorization() {
        String name = values.text(BrokerConfig.Authorization.CLASS_KEY);
        if (!name.isEmpty() && !name.equals(StandardAuthorizer.class.getName())) {
            bad(BrokerConfig.Authorization.CLASS_KEY, StandardAuthorizer.class.getName());
        }
        String superUsers = values.text(StandardAuthorizer.SUPER_USERS_CONFIG);
        for (String user : superUsers.split(";", -1)) {
            if (!user.isBlank() && !user.strip().matches("[^:]+:.+")) {
                bad(StandardAuthorizer.SUPER_USERS_CONFIG, "User:NAME;User:NAME...");
            }
        }
        return new BrokerConfig.Authorization(
                !name.isEmpty(),
                Map.of(
                        BrokerKeys.NODE_ID,
                        values.text(BrokerKeys.NODE_ID),
                        StandardAuthorizer.SUPER_USERS_CONFIG,
                        superUsers,
                        StandardAuthorizer.ALLOW_EVERYONE_IF_NO_ACL_IS_FOUND_CONFIG,
                        Boolean.toString(
                                values.flag(
                                        StandardAuthorizer
                                                .ALLOW_EVERYONE_IF_NO_ACL_IS_FOUND_CONFIG))));
    }

    /// Kafka's `group.*`, `share.*`, `offsets.*` and `transaction*` keys in the form that its
    /// coordinators take; cross-checked by Kafka's own classes.
    private @Nullable AbstractConfig coordinators() {
        ConfigDef definition = new ConfigDef(GroupCoordinatorConfig.CONFIG_DEF);
        ShareGroupConfig.CONFIG_DEF.configKeys().values().forEach(definition::define);
        ShareCoordinatorConfig.CONFIG_DEF.configKeys().values().forEach(definition::define);
        TransactionLogConfig.CONFIG_DEF.configKeys().values().forEach(definition::define);
        TransactionStateManagerConfig.CONFIG_DEF.configKeys().values().forEach(definition::define);
        Map<String, String> given = new HashMap<>();
        for (String name : definition.names()) {
            ConfigValues.@Nullable Value value = values.all().get(name);
            if (value != null && value.given()) {
                given.put(
                        name,
                        String.valueOf(
                                ConfigDef.convertToString(value.value(), value.key().type())));
            }
        }
        try {
            AbstractConfig config = new AbstractConfig(definition, given, false);
            new ShareGroupConfig(config);
            new GroupCoordinatorConfig(config);
            return config;
        } catch (ConfigException | IllegalArgumentException e) {
            problems.add("bad coordinator keys: why=" + e.getMessage());
            return null;
        }
    }

    private OptionalLong optionalNumber(String key) {
        return values.get(key).value() instanceof Number number
                ? OptionalLong.of(number.longValue())
                : OptionalLong.empty();
    }

    private void bad(String key, String allowed) {
        problems.add(values.bad(key, allowed));
    }
}
