// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResourceCollection;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfigCollection;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/// Sends the same random requests to Varve and to stock Kafka, both empty at first, and compares the
/// answers field by field.
///
///     Differential DIFFERENCES VARVE KAFKA [COUNT] [SEED]
///
/// DIFFERENCES has a line for each known difference: see [Known]. Exits 1 when there are
/// others, and prints the requests that show them. Lines that excused nothing are printed as unused.
final class Differential {
    private static final int REBALANCE_MS = 1_000;
    private static final int CHANGE_ATTEMPTS = 10_000;
    private static final int SHOWN = 60;

    /// Requests with one seed, after which all begins anew: what the brokers hold stays small, and
    /// a difference can be had again by the seed of its round alone.
    private static final int ROUND = 2_000;

    /// Changes that a broker hears of only after the answer.
    private static final Set<ApiKeys> OF_METADATA =
            Set.of(
                    ApiKeys.CREATE_TOPICS,
                    ApiKeys.DELETE_TOPICS,
                    ApiKeys.CREATE_PARTITIONS,
                    ApiKeys.ALTER_CONFIGS,
                    ApiKeys.INCREMENTAL_ALTER_CONFIGS);

    /// Requests that may begin a rebalance, whose end the brokers find by their clocks.
    private static final Set<ApiKeys> OF_MEMBERS =
            Set.of(
                    ApiKeys.JOIN_GROUP,
                    ApiKeys.SYNC_GROUP,
                    ApiKeys.LEAVE_GROUP,
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT);

    /// A group that nobody is in, and the config of it that changes when all others shall count.
    private static final String MARK = "mark";

    private static final String MARKED = "consumer.session.timeout.ms";

    private final Twins twins = new Twins();
    private final Requests.Seen seen = new Requests.Seen();
    private final Facts facts = new Facts(seen);
    private final Wire varve;
    private final Wire kafka;
    private final Both both;

    private final List<Known> known;

    /// As both brokers described them last.
    private List<Map<String, Object>> topics = List.of();

    /// Groups whose rebalance does not end.
    private final Set<String> stuck = new HashSet<>();

    private int marks;

    private Differential(List<Known> known, Wire varve, Wire kafka) {
        this.known = known;
        this.varve = varve;
        this.kafka = kafka;
        both =
                new Both(
                        kafka,
                        varve,
                        new Answers(twins, seen.startMs, kafka.port(), varve.port(), seen.over),
                        facts,
                        known);
    }

    public static void main(String[] args) throws Exception {
        List<Known> known = Known.read(Path.of(args[0]));
        int count = args.length > 3 ? Integer.parseInt(args[3]) : 3_000;
        long seed = args.length > 4 ? Long.parseLong(args[4]) : System.nanoTime() % 1_000_000;
        System.out.printf("%d requests, seed %d%n", count, seed);
        try (Wire varve = new Wire(args[1]);
                Wire kafka = new Wire(args[2])) {
            Runtime.getRuntime().exit(new Differential(known, varve, kafka).run(count, seed));
        }
    }

    private int run(int count, long seed) throws Exception {
        Map<String, Integer> unknown = new LinkedHashMap<>();
        Map<String, Integer> asked = new TreeMap<>();
        Random choice = new Random(seed);
        long startNs = System.nanoTime();
        prepare();
        for (int number = 0; number < count; number++) {
            long round = seed + number / ROUND;
            if (number > 0 && number % ROUND == 0) {
                System.out.printf(
                        "%d requests, %d s, %d unknown differences%n",
                        number, (System.nanoTime() - startNs) / 1_000_000_000, unknown.size());
                choice = new Random(round);
                beginAnew();
            }
            ApiKeys key = Choice.key(choice);
            short version = Choice.version(key, choice);
            long requestSeed = choice.nextLong();
            int cut = choice.nextInt(200) == 0 ? 1 + choice.nextInt(3) : 0;
            Struct toKafka = request(key, version, requestSeed, false);
            Struct toVarve = request(key, version, requestSeed, true);
            Both.Outcome outcome = both.ask(key, version, toKafka, toVarve, cut);
            asked.merge(key.name(), 1, Integer::sum);
            List<String> told = new ArrayList<>();
            for (String line : outcome.differences()) {
                if (unknown.merge(
                                line.replaceAll(" v\\d+ ", " ").replaceAll("\\d{9,}", "N"),
                                1,
                                Integer::sum)
                        == 1) {
                    told.add(line);
                }
            }
            if (!told.isEmpty() && unknown.size() <= SHOWN) {
                System.out.printf(
                        "%n%d of seed %d: %s%s%n",
                        number % ROUND, round, shortened(toKafka), cut > 0 ? " cut" : "");
                told.forEach(line -> System.out.println("  " + line));
                System.out.println("  kafka " + shortened(outcome.kafka()));
                System.out.println("  varve " + shortened(outcome.varve()));
            }
            if (!outcome.differences().isEmpty()) {
                seen.isUnlike = true;
                beginAnew();
                continue;
            }
            if (outcome.kafka() instanceof Map<?, ?> answer) {
                learn(key, toKafka, answer);
            }
            if (OF_METADATA.contains(key)) {
                if (outcome.kafka().toString().contains("error_code=0")) {
                    settle();
                }
            } else if (key == ApiKeys.END_TXN || key == ApiKeys.INIT_PRODUCER_ID) {
                awaitMarkers(toKafka.getString("transactional_id"));
            } else if (OF_MEMBERS.contains(key)) {
                awaitRebalance(toKafka.getString("group_id"));
            }
        }
        System.out.println("\nasked: " + asked);
        known.stream().map(Known::report).sorted().forEach(System.out::println);
        unknown.forEach((line, times) -> System.out.printf("DIFFERS %5d  %s%n", times, line));
        System.out.printf(
                "%d requests, %d unknown differences, seed %d%n", count, unknown.size(), seed);
        return unknown.isEmpty() ? 0 : 1;
    }

    /// Behind a difference the two may have different records, members and transactions, and more
    /// differences would follow from it.
    private void beginAnew() throws IOException, InterruptedException {
        Struct all =
                Both.struct(
                        ApiKeys.DELETE_TOPICS,
                        new DeleteTopicsRequestData()
                                .setTimeoutMs(Both.OTHER_ANSWER_MS)
                                .setTopics(
                                        Requests.topicNames()
                                                .map(name -> new DeleteTopicState().setName(name))
                                                .toList()));
        both.ask(ApiKeys.DELETE_TOPICS, ApiKeys.DELETE_TOPICS.latestVersion(), all, all, 0);
        for (String broker : List.of("1", "")) {
            alter(ConfigResource.Type.BROKER, broker, "compression.type", null);
        }
        seen.beginAnew();
        prepare();
    }

    /// Some topics, and the topics of the coordinators.
    private void prepare() throws IOException, InterruptedException {
        Random random = new Random(1);
        for (int i = 0; i < 4; i++) {
            exchange(ApiKeys.CREATE_TOPICS, random.nextLong());
            exchange(ApiKeys.FIND_COORDINATOR, i);
        }
        settle();
        awaitCoordinators();
    }

    /// Coordinators first load what they have got.
    private void awaitCoordinators() throws IOException, InterruptedException {
        Struct groups =
                Both.struct(
                        ApiKeys.DESCRIBE_GROUPS,
                        new DescribeGroupsRequestData().setGroups(seen.groups));
        Struct transactions =
                Both.struct(
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        new DescribeTransactionsRequestData()
                                .setTransactionalIds(seen.transactions));
        for (int attempt = 0; attempt < CHANGE_ATTEMPTS; attempt++) {
            Both.Outcome first =
                    both.ask(
                            ApiKeys.DESCRIBE_GROUPS,
                            ApiKeys.DESCRIBE_GROUPS.latestVersion(),
                            groups,
                            groups,
                            0);
            Both.Outcome second =
                    both.ask(
                            ApiKeys.DESCRIBE_TRANSACTIONS,
                            ApiKeys.DESCRIBE_TRANSACTIONS.latestVersion(),
                            transactions,
                            transactions,
                            0);
            if (!Both.comeAgain(
                    List.of(first.kafka(), first.varve(), second.kafka(), second.varve()))) {
                return;
            }
            Thread.sleep(1);
        }
        throw new IOException("the coordinators do not get ready");
    }

    private void exchange(ApiKeys key, long seed) throws IOException, InterruptedException {
        short version = key.latestVersion(false);
        Requests kafkas = new Requests(new Random(seed), seen, twins, false, 0);
        Requests varves = new Requests(new Random(seed), seen, twins, true, 0);
        both.ask(key, version, kafkas.request(key, version), varves.request(key, version), 0);
    }

    private static String shortened(Object answer) {
        String text = String.valueOf(answer);
        return text.length() > 900 ? text.substring(0, 900) + "..." : text;
    }

    private Struct request(ApiKeys key, short version, long seed, boolean isVarve) {
        return new Requests(new Random(seed), seen, twins, isVarve, 0.04).request(key, version);
    }

    /// Waits until both show the same topics, and lead all their partitions; learns their ids.
    private void settle() throws IOException, InterruptedException {
        awaitChanges();
        Struct all = Both.struct(ApiKeys.METADATA, new MetadataRequestData().setTopics(null));
        Both.Outcome outcome =
                both.ask(ApiKeys.METADATA, ApiKeys.METADATA.latestVersion(), all, all, 0);
        seen.topics.clear();
        topics = Answers.maps(((Map<?, ?>) outcome.kafka()).get("topics"));
        topics.forEach(
                topic -> seen.topics.put((String) topic.get("name"), (Uuid) topic.get("topic_id")));
        awaitEnds();
    }

    /// Waits until all parts of both have heard of the changes so far: they are told one after the
    /// other, and only then the next change is shown. Of the two changes made here, the first may
    /// come together with those before it.
    private void awaitChanges() throws IOException, InterruptedException {
        for (int i = 0; i < 2; i++) {
            String value = String.valueOf(50_000 + marks++ % 1_000_000);
            alter(ConfigResource.Type.GROUP, MARK, MARKED, value);
            awaitMark("value=" + value);
        }
    }

    /// @param value null for the default
    private void alter(ConfigResource.Type type, String name, String config, String value)
            throws IOException, InterruptedException {
        AlterableConfig changed =
                new AlterableConfig()
                        .setName(config)
                        .setValue(value)
                        .setConfigOperation((value == null ? OpType.DELETE : OpType.SET).id());
        AlterConfigsResource resource =
                new AlterConfigsResource()
                        .setResourceType(type.id())
                        .setResourceName(name)
                        .setConfigs(new AlterableConfigCollection(List.of(changed).iterator()));
        Struct change =
                Both.struct(
                        ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                        new IncrementalAlterConfigsRequestData()
                                .setResources(
                                        new AlterConfigsResourceCollection(
                                                List.of(resource).iterator())));
        short version = ApiKeys.INCREMENTAL_ALTER_CONFIGS.latestVersion();
        both.ask(ApiKeys.INCREMENTAL_ALTER_CONFIGS, version, change, change, 0);
    }

    private void awaitMark(String shown) throws IOException, InterruptedException {
        Struct mark =
                Both.struct(
                        ApiKeys.DESCRIBE_CONFIGS,
                        new DescribeConfigsRequestData()
                                .setResources(
                                        List.of(
                                                new DescribeConfigsResource()
                                                        .setResourceType(
                                                                ConfigResource.Type.GROUP.id())
                                                        .setResourceName(MARK)
                                                        .setConfigurationKeys(List.of(MARKED)))));
        short version = ApiKeys.DESCRIBE_CONFIGS.latestVersion();
        for (int attempt = 0; attempt < CHANGE_ATTEMPTS; attempt++) {
            Both.Outcome now = both.ask(ApiKeys.DESCRIBE_CONFIGS, version, mark, mark, 0);
            if (now.kafka().toString().contains(shown) && now.varve().toString().contains(shown)) {
                return;
            }
            Thread.sleep(1);
        }
        throw new IOException("a change is not shown: " + shown);
    }

    /// Waits until both show the same records.
    private void awaitEnds() throws IOException, InterruptedException {
        Struct ends =
                Both.struct(
                        ApiKeys.LIST_OFFSETS,
                        new ListOffsetsRequestData()
                                .setReplicaId(ListOffsetsRequest.CONSUMER_REPLICA_ID)
                                .setTopics(
                                        topics.stream()
                                                .filter(topic -> !isInternal(topic))
                                                .map(Differential::endsOf)
                                                .toList()));
        both.ask(ApiKeys.LIST_OFFSETS, ApiKeys.LIST_OFFSETS.latestVersion(), ends, ends, 0);
    }

    /// Those have other records in each broker.
    private static boolean isInternal(Map<String, Object> topic) {
        return (boolean) topic.get("is_internal");
    }

    private static ListOffsetsTopic endsOf(Map<String, Object> topic) {
        return new ListOffsetsTopic()
                .setName((String) topic.get("name"))
                .setPartitions(
                        Answers.maps(topic.get("partitions")).stream()
                                .map(partition ->
                                        new ListOffsetsPartition()
                                                .setPartitionIndex(
                                                        (int) partition.get("partition_index"))
                                                .setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP))
                                .toList());
    }

    /// The end of a transaction is answered before it stands in all partitions.
    private void awaitMarkers(String transaction) throws IOException, InterruptedException {
        if (transaction == null) {
            return;
        }
        Struct request =
                Both.struct(
                        ApiKeys.DESCRIBE_TRANSACTIONS,
                        new DescribeTransactionsRequestData()
                                .setTransactionalIds(List.of(transaction)));
        for (int attempt = 0; attempt < CHANGE_ATTEMPTS; attempt++) {
            Both.Outcome now =
                    both.ask(ApiKeys.DESCRIBE_TRANSACTIONS, (short) 0, request, request, 0);
            if (!(now.kafka() + "" + now.varve()).contains("transaction_state=Prepare")) {
                return;
            }
            Thread.sleep(1);
        }
    }

    /// Until it is over, a member may be known to one broker only. Some wait for the end of a
    /// session: those are left alone from then on.
    private void awaitRebalance(String group) throws IOException, InterruptedException {
        Struct request =
                Both.struct(
                        ApiKeys.DESCRIBE_GROUPS,
                        new DescribeGroupsRequestData().setGroups(List.of(group)));
        short version = ApiKeys.DESCRIBE_GROUPS.latestVersion();
        long endNs = System.nanoTime() + REBALANCE_MS * 1_000_000L;
        while (!stuck.contains(group)) {
            kafka.send(ApiKeys.DESCRIBE_GROUPS, version, request, 0);
            varve.send(ApiKeys.DESCRIBE_GROUPS, version, request, 0);
            String states =
                    kafka.receive(ApiKeys.DESCRIBE_GROUPS, version, Both.OTHER_ANSWER_MS)
                            + ""
                            + varve.receive(ApiKeys.DESCRIBE_GROUPS, version, Both.OTHER_ANSWER_MS);
            if (!states.contains("ingRebalance")) {
                return;
            } else if (System.nanoTime() > endNs) {
                stuck.add(group);
            }
            Thread.sleep(5);
        }
    }

    private void learn(ApiKeys key, Struct request, Map<?, ?> answer)
            throws IOException, InterruptedException {
        boolean isDone = Short.valueOf((short) 0).equals(answer.get("error_code"));
        switch (key) {
            case INIT_PRODUCER_ID, END_TXN -> {
                Object id = answer.get("producer_id");
                if (isDone && id != null && (long) id >= 0) {
                    String transaction = request.getString("transactional_id");
                    seen.producers.removeIf(
                            each -> transaction != null && transaction.equals(each.transaction()));
                    seen.producers.add(
                            new Requests.Producer(
                                    transaction, (long) id, (short) answer.get("producer_epoch")));
                }
            }
            case JOIN_GROUP, CONSUMER_GROUP_HEARTBEAT -> {
                Object id = answer.get("member_id");
                Object generation =
                        answer.get(
                                answer.containsKey("generation_id")
                                        ? "generation_id"
                                        : "member_epoch");
                if (id != null && !id.equals("null") && !id.equals("")) {
                    String group = request.getString("group_id");
                    seen.members.removeIf(each -> each.id().equals(id));
                    Requests.Member member =
                            new Requests.Member(group, (String) id, (int) generation);
                    seen.members.add(member);
                }
            }
            case FETCH -> {
                int session = answer.get("session_id") instanceof Integer id ? id : 0;
                boolean isSame = session != 0 && session == seen.fetchSession;
                seen.fetchEpoch = isDone && isSame ? seen.fetchEpoch + 1 : 1;
                // Behind a batch that was cut, the session goes on with other partitions: see
                // `differences`.
                seen.fetchSession = kafka.isCut() ? 0 : session;
            }
            case PRODUCE -> {
                Produced.learn(request, answer, seen);
                if (request.getShort("acks") == 1) {
                    awaitEnds(); // Varve answers before it shows the records to readers
                }
            }
            case DELETE_RECORDS -> {
                facts.deleted(answer);
                for (Object each : request.getArray("topics")) {
                    seen.shortened.add(((Struct) each).getString("name"));
                }
            }
            default -> {}
        }
    }
}
