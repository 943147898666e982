// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.link;

import io.varve.broker.config.HostPort;
import io.varve.broker.peers.PeerJson;
import io.varve.broker.peers.ShardLeaders;
import io.varve.broker.raft.PeerClient;
import io.varve.broker.raft.PeerHandler;
import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.LinkAccidents;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsImage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the leaders of linked partitions how far they are, and answers when others ask.
/// Thread-safe.
///
/// ```
/// question: fresh (1), then for each partition: topic id (16), partition (4)
/// answer:   a JSON array of PartitionProgress, in the same order
/// ```
public final class ProgressCalls {

    /// How long a leader waits for the source in a fresh call.
    static final Duration FRESH_LIMIT = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger(ProgressCalls.class);
    private static final String METHOD = "link-progress";
    private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);
    private static final int PARTITION_BYTES = 20;

    /// With a message each, so many fit into one answer between brokers.
    private static final int PARTITIONS_PER_CALL = 2_000;

    /// The partitions that this broker leads.
    @FunctionalInterface
    public interface Here {
        /// One answer for each partition. Does not block.
        CompletableFuture<List<PartitionProgress>> of(List<PartitionId> partitions, boolean fresh);
    }

    private final ShardLeaders leaders;
    private final PeerClient client;
    private volatile Here here =
            (partitions, _) ->
                    CompletableFuture.completedFuture(
                            partitions.stream().map(PartitionProgress::unknown).toList());

    public ProgressCalls(ShardLeaders leaders, PeerClient client) {
        this.leaders = leaders;
        this.client = client;
    }

    /// Names who answers for this broker.
    ///
    /// @return what other brokers may ask, by name
    public Map<String, PeerHandler> serve(Here led) {
        here = led;
        return Map.of(METHOD, question -> answer(ByteBuffer.wrap(question)));
    }

    /// One answer for each partition, in their order. Blocks for at most five seconds.
    ///
    /// @param fresh whether the leaders ask the source first
    public List<PartitionProgress> of(List<PartitionId> partitions, boolean fresh) {
        Map<Integer, List<PartitionId>> byLeader = new HashMap<>();
        for (PartitionId id : partitions) {
            leaders.peers()
                    .metadata()
                    .placement(id)
                    .map(place -> leaders.of(place.shard()))
                    .orElse(OptionalInt.empty())
                    .ifPresent(leader ->
                            byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(id));
        }
        Map<PartitionId, PartitionProgress> found = new ConcurrentHashMap<>();
        List<CompletableFuture<?>> calls = new ArrayList<>();
        byLeader.forEach((leader, led) -> {
            for (int from = 0; from < led.size(); from += PARTITIONS_PER_CALL) {
                List<PartitionId> some =
                        led.subList(from, Math.min(led.size(), from + PARTITIONS_PER_CALL));
                calls.add(
                        send(leader, some, fresh)
                                .thenAccept(answers -> {
                                    for (int i = 0; i < some.size(); i++) {
                                        found.put(some.get(i), answers.get(i));
                                    }
                                })
                                .exceptionally(failure -> {
                                    LOG.debug(
                                            "a leader of linked partitions does not answer: broker={}",
                                            leader,
                                            failure);
                                    return null;
                                }));
            }
        });
        calls.forEach(CompletableFuture::join);
        ConfigurationsImage configs = leaders.peers().metadata().image().configs();
        return partitions.stream()
                .map(id ->
                        found.getOrDefault(id, PartitionProgress.unknown(id))
                                .with(LinkAccidents.of(configs, id)))
                .toList();
    }

    private CompletableFuture<List<PartitionProgress>> send(
            int leader, List<PartitionId> partitions, boolean fresh) {
        if (leader == leaders.peers().nodeId()) {
            return here.of(partitions, fresh);
        }
        Optional<HostPort> address = leaders.peers().aliveAt(leader);
        if (address.isEmpty()) {
            return CompletableFuture.failedFuture(
                    new IOException("broker is not alive: broker=" + leader));
        }
        ByteBuffer question =
                ByteBuffer.allocate(1 + PARTITION_BYTES * partitions.size())
                        .put((byte) (fresh ? 1 : 0));
        for (PartitionId id : partitions) {
            question.putLong(id.topicId().getMostSignificantBits())
                    .putLong(id.topicId().getLeastSignificantBits())
                    .putInt(id.partition());
        }
        Duration limit = fresh ? ANSWER_LIMIT.plus(FRESH_LIMIT) : ANSWER_LIMIT;
        return client.ask(address.get().toString(), METHOD, question.array(), limit)
                .thenApply(answer -> List.of(PeerJson.read(answer, PartitionProgress[].class)));
    }

    private CompletableFuture<byte[]> answer(ByteBuffer question) {
        boolean fresh = question.get() == 1;
        List<PartitionId> partitions = new ArrayList<>();
        while (question.hasRemaining()) {
            Uuid topic = new Uuid(question.getLong(), question.getLong());
            partitions.add(new PartitionId(topic, question.getInt()));
        }
        return here.of(partitions, fresh).thenApply(PeerJson::write);
    }
}
