// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.crashes;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.JsonNode;
import io.varve.manifest.key.BucketKeys;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.random.RandomGenerator;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Does to a cluster under load what operators and accidents do. Each method returns when the thing
/// has happened, and tries again until then. Owner: the test's thread.
final class Operator implements AutoCloseable {
    /// For a machine that is busy with other tests.
    static final Duration PATIENCE = Duration.ofMinutes(3);

    private static final Logger LOG = LoggerFactory.getLogger(Operator.class);

    private final Cluster cluster;
    private final Clients clients;
    private final RandomGenerator random;
    private final Admin admin;

    Operator(Cluster cluster, Clients clients, RandomGenerator random) {
        this.cluster = cluster;
        this.clients = clients;
        this.random = random;
        admin = clients.admin();
    }

    static void until(String what, Callable<Boolean> done) {
        LOG.info("waiting until {}", what);
        Awaitility.await(what)
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .atMost(PATIENCE)
                .ignoreExceptionsMatching(Operator::mayPass)
                .until(done);
    }

    private static boolean mayPass(Throwable failure) {
        LOG.info("trying again: error={}", failure.toString());
        return failure instanceof ExecutionException
                || failure instanceof KafkaException
                || failure instanceof IOException
                || failure instanceof ConditionTimeoutException;
    }

    void create(ToldTopic topic) {
        clients.told().topics.add(topic);
        until(
                topic.name + " is created",
                () -> {
                    if (!admin.listTopics().names().get().contains(topic.name)) {
                        clients.create(admin, topic);
                    } else {
                        topic.id = describe(topic.name).topicId();
                    }
                    return true;
                });
    }

    /// Waits until each group has committed so many more times.
    void awaitCommits(int count) {
        for (String group : Processor.GROUPS) {
            long wanted = commits(group) + count;
            until(group + " has committed", () -> commits(group) >= wanted);
        }
    }

    /// Waits until records were put back so many times, and left out as often.
    void awaitUndos(int count) {
        ToldTopic topic = clients.told().topic(Topics.UNDONE);
        until(
                "records were put back and left out",
                () ->
                        topic.trims.stream().filter(trim -> trim.undo().isAcknowledged()).count()
                                        >= count
                                && topic.stretches.stream()
                                                .filter(each -> each.leftOut().isAcknowledged())
                                                .count()
                                        >= count);
    }

    private long commits(String group) {
        return clients.told().steps.values().stream()
                .flatMap(List::stream)
                .filter(step ->
                        step.cursor().group().equals(group) && step.commit().isAcknowledged())
                .count();
    }

    /// Gives a partition one other replica.
    void move(TopicPartition partition) {
        AtomicReference<List<Integer>> target = new AtomicReference<>();
        until(
                "the place of " + partition + " is known",
                () -> {
                    List<Integer> now = replicas(partition);
                    int other =
                            Cluster.BROKERS.stream()
                                    .filter(id -> !now.contains(id))
                                    .findFirst()
                                    .orElseThrow();
                    target.set(List.of(other, now.getFirst()));
                    return true;
                });
        move(partition, requireNonNull(target.get()));
    }

    private void move(TopicPartition partition, List<Integer> target) {
        until(
                partition + " is asked to move",
                () -> {
                    admin.alterPartitionReassignments(
                                    Map.of(
                                            partition,
                                            Optional.of(new NewPartitionReassignment(target))))
                            .all()
                            .get();
                    return true;
                });
        until(
                partition + " is on " + target,
                () ->
                        admin.listPartitionReassignments().reassignments().get().isEmpty()
                                && Set.copyOf(replicas(partition)).equals(Set.copyOf(target)));
    }

    private List<Integer> replicas(TopicPartition partition)
            throws ExecutionException, InterruptedException {
        return describe(partition.topic())
                .partitions()
                .get(partition.partition())
                .replicas()
                .stream()
                .map(Node::id)
                .toList();
    }

    private TopicDescription describe(String topic)
            throws ExecutionException, InterruptedException {
        return requireNonNull(
                admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic));
    }

    /// @param controller whether of the metadata shard, or of some other one
    void changeLeader(boolean controller) {
        until(
                "a leader has changed",
                () -> {
                    JsonNode shards = ask("GET", "cluster/state").get("shards");
                    JsonNode shard = shards.get(controller ? 0 : random.nextInt(1, shards.size()));
                    JsonNode replicas = shard.get("replicas");
                    int to = replicas.get(random.nextInt(replicas.size())).asInt();
                    return to != shard.get("leader").asInt()
                            && ask("POST", "shards/" + shard.get("shard") + "/leader?to=" + to)
                                    .has("leader");
                });
    }

    /// The journals of one shard wait, while all else goes on.
    void stallShard(int generation) {
        int shard = random.nextInt(0, 4);
        clients.bucket()
                .stall(
                        BucketKeys.shardsPrefix(generation) + shard + "-",
                        Duration.ofMillis(random.nextInt(500, 2_500)));
    }

    /// Drains a broker, gives it the only replica of a partition, and stops it for a while. So one
    /// shard has no leader, and all others have.
    void drainAndStop(TopicPartition partition) throws ExecutionException, InterruptedException {
        int broker = Cluster.BROKERS.get(random.nextInt(Cluster.BROKERS.size()));
        String path = "brokers/" + broker;
        until(path + " is asked to drain", () -> ask("POST", path + "/drain").has("drained"));
        until(path + " is drained", () -> ask("GET", path + "/shards").path("canStop").asBoolean());
        until(path + " is in use again", () -> ask("POST", path + "/undrain").has("drained"));
        move(partition, List.of(broker));
        awaitCommits(2);

        cluster.stop(broker);
        // Longer than a round of the segmenter and the grace behind it, so that retention and
        // compaction pass the last moment that all shards have.
        Instant end = Instant.now().plusSeconds(7);
        until(
                "other shards went on for a while",
                () ->
                        clients.told().records.values().stream()
                                .anyMatch(sent ->
                                        sent.call.isAcknowledged()
                                                && sent.call.acknowledged.time().isAfter(end)));
        cluster.start();
    }

    /// Has one broker write segments now. It may fail: the segmenter comes by itself too.
    void writeSegments() throws IOException, InterruptedException {
        var _ = ask("POST", "archive/flush?segments=true");
    }

    private JsonNode ask(String method, String path) throws IOException, InterruptedException {
        List<String> addresses = cluster.http();
        return AdminApi.ask(addresses.get(random.nextInt(addresses.size())), method, path);
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }
}
