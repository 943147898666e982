// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.api;

import static java.util.Map.entry;
import static java.util.stream.Collectors.joining;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;

/// `docs/kafka-api.md`, made from what the broker advertises. Stateless.
final class KafkaApiPage {
    /// What answers differ in from Kafka's, and why.
    static final Map<ApiKeys, String> DIFFERENCES =
            Map.ofEntries(
                    entry(
                            ApiKeys.PRODUCE,
                            "An idempotent producer that the partition does not know and that does not start at sequence 0 is asked to send again once. The records of a compressed batch are checked only for a compacted topic, for a topic with another codec, or when its largest timestamp is missing or out of range; such a batch may hold 128 MiB decompressed. Records whose offsets have gaps get INVALID_RECORD, unless the batch is converted"),
                    entry(
                            ApiKeys.CREATE_TOPICS,
                            "A topic that is created just after an election or a restart may start at a leader epoch above 0"),
                    entry(
                            ApiKeys.LIST_OFFSETS,
                            "The last stable offset is never below the log start; in Kafka it is when DeleteRecords cuts a batch of an open transaction"),
                    entry(
                            ApiKeys.FETCH,
                            "Replicas of a Kafka cluster are refused: Varve's brokers replicate by Raft"),
                    entry(
                            ApiKeys.METADATA,
                            "Waits up to 10 s for a topic that it creates, so that clients need not ask again"),
                    entry(
                            ApiKeys.DESCRIBE_CONFIGS,
                            "Also has Varve's own keys, and as synonyms the other names that a key has"),
                    entry(
                            ApiKeys.GET_TELEMETRY_SUBSCRIPTIONS,
                            "Always offered; Kafka offers it with a plugin only"),
                    entry(
                            ApiKeys.PUSH_TELEMETRY,
                            "What clients send is shown with the broker's own [metrics](metrics.md)"),
                    entry(
                            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                            "Log levels hold until the broker stops. [Key stores and trust stores](certificates.md) are kept in the broker's own data directory; AlterConfigs cannot set them"),
                    entry(
                            ApiKeys.DESCRIBE_LOG_DIRS,
                            "A broker has one directory, and partitions share its files: sizes are those of a partition's own records"),
                    entry(
                            ApiKeys.ALTER_REPLICA_LOG_DIRS,
                            "A broker has one directory; every other is LOG_DIR_NOT_FOUND"),
                    entry(
                            ApiKeys.ALTER_PARTITION_REASSIGNMENTS,
                            "Partitions of internal topics move only together with all others of their shard"),
                    entry(
                            ApiKeys.ELECT_LEADERS,
                            "The partitions of a shard change their leader together. An unclean election never takes place: it would lose acknowledged records"),
                    entry(
                            ApiKeys.DESCRIBE_QUORUM,
                            "Offsets are positions in Varve's Raft log of the metadata"),
                    entry(
                            ApiKeys.UPDATE_FEATURES,
                            "Only the levels that are in force are accepted: a version of Varve sets them itself"),
                    entry(
                            ApiKeys.UNREGISTER_BROKER,
                            "Refused while the broker runs or has replicas"),
                    entry(
                            ApiKeys.ALTER_CLIENT_QUOTAS,
                            "Takes addresses, not names of hosts: each broker could find another address"),
                    entry(
                            ApiKeys.INIT_PRODUCER_ID,
                            "Ids start at the cluster's generation times 2^40, so that none comes twice after a restore"));

    /// Requests whose rights depend on the kind of resource. Their rows in `rights.txt` grant one
    /// kind each, and show that the others are refused.
    static final Map<ApiKeys, String> BY_RESOURCE =
            Map.of(
                    ApiKeys.DESCRIBE_CONFIGS, byResource("DESCRIBE_CONFIGS", "brokers, log levels"),
                    ApiKeys.ALTER_CONFIGS, byResource("ALTER_CONFIGS", "brokers"),
                    ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                            byResource("ALTER_CONFIGS", "brokers, log levels"));

    private static String byResource(String operation, String ofCluster) {
        return "for a topic: %1$s topic; for a group: %1$s group; for %2$s and client metrics: %1$s cluster"
                .formatted(operation, ofCluster);
    }

    private static final String OTHER_RAFT = "Varve's brokers keep their metadata by Apache Ratis";

    /// Why a request of Kafka's brokers is not answered.
    static final Map<ApiKeys, String> NOT_SERVED =
            Map.ofEntries(
                    entry(ApiKeys.ADD_RAFT_VOTER, OTHER_RAFT),
                    entry(ApiKeys.REMOVE_RAFT_VOTER, OTHER_RAFT));

    private static final List<String> RIGHTS = rights();

    private KafkaApiPage() {}

    private static List<String> rights() {
        try {
            return Files.readAllLines(Path.of("src/test/resources/rights.txt"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String text() {
        return """
        # Kafka API

        The requests that Varve answers, at every version that Kafka 4.3 takes. Where nothing stands in the last column, the answer is meant to be Kafka's, error codes included. `clients/kafka-tools/compare` runs Kafka's command-line tools against Varve and stock Kafka and compares what they print; `clients/kafka-tools/commands` says why an output differs. `clients/requests/compare` does so with random requests and their answers; `clients/requests/differences` has the reasons.
        This page is made from the code: after a change, run `KafkaApiPageTest` with `-Dkafka-api.write=true`.

        **Clients of Kafka 4.4** work, with these versions, also through a restore. So the check of a broker's identity in ApiVersions 5 (KIP-1242) does not take place, and offsets in transactions name topics instead of their ids. Varve stays on Kafka's 4.3 jars because `clients/kafka-tests` runs Kafka's own tests in one process with them, and the test jar of `kafka-clients-integration-tests` could not be had for 4.4.0.

        *needs*: the rights that it takes where an authorizer is configured ([security](security.md)), those of Kafka. `clients/kafka-tools/compare-rights` compares the answers with and without them.

        | key | request | versions | needs | what differs, and why |
        |---|---|---|---|---|
        %s
        ## Not answered

        These are not advertised, and get UNSUPPORTED_VERSION.

        | key | request | why |
        |---|---|---|
        %s\
        """
                .formatted(served(), notServed());
    }

    private static String served() {
        return ServedApis.advertised().stream()
                .sorted(Comparator.comparingInt(ApiVersion::apiKey))
                .map(range -> {
                    ApiKeys key = ApiKeys.forId(range.apiKey());
                    return "| "
                            + key.id
                            + " | "
                            + key.name
                            + " | "
                            + (key.oldestVersion() == range.maxVersion()
                                    ? ""
                                    : key.oldestVersion() + " to ")
                            + range.maxVersion()
                            + " | "
                            + BY_RESOURCE.getOrDefault(key, needs(key))
                            + " | "
                            + Optional.ofNullable(DIFFERENCES.get(key))
                                    .map(difference -> difference + " |\n")
                                    .orElse("|\n");
                })
                .collect(joining());
    }

    /// The rights of a request, without the names of the test's topics and groups.
    private static String needs(ApiKeys key) {
        return RIGHTS.stream()
                .map(line -> line.split(" \\| ", 3))
                .filter(row -> row[0].split(" ", 2)[0].equals(key.name))
                .map(row ->
                        row[1].replaceAll("(topic|group|transactional id) \\w+", "$1")
                                .replace("nothing", ""))
                .distinct()
                .collect(joining("; or "));
    }

    private static String notServed() {
        return ApiKeys.apisForListener(ListenerType.BROKER).stream()
                .filter(key -> !ServedApis.KEYS.contains(key))
                .sorted(Comparator.comparingInt(key -> key.id))
                .map(key -> "| " + key.id + " | " + key.name + " | " + NOT_SERVED.get(key) + " |\n")
                .collect(joining());
    }
}
