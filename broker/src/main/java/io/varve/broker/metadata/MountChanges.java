// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.manifest.PartitionId;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.MountPlace;
import io.varve.manifest.metadata.MountRewind;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.metadata.ShardDirectories;
import io.varve.manifest.metadata.ShardRow;
import io.varve.manifest.metadata.ShardTable;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// The controller's changes to mounted topics. Thread-safe; nothing blocks.
public final class MountChanges {

    private static final long REMOVE_LIMIT_MS = 20_000;

    private final Controller controller;
    private final TopicPlans plans;
    private final InstantSource clock;

    /// All that the metadata has of a mount.
    ///
    /// @param places by partition
    /// @param configs of the topic in this cluster
    /// @param hidden what the writer has left out; its topic ids do not count
    public record Mount(
            MountRow row,
            List<MountPlace> places,
            Map<String, String> configs,
            List<HiddenStretch> hidden) {
        public Mount {
            hidden =
                    hidden.stream()
                            .map(stretch -> stretch.inTopic(Uuid.ZERO_UUID, _ -> Long.MAX_VALUE))
                            .toList();
        }

        public static Optional<Mount> of(MetadataImage image, Uuid id) {
            return MountRow.of(image.configs(), id)
                    .map(row ->
                            new Mount(
                                    row,
                                    MountPlace.all(image.configs(), id),
                                    ClusterMetadata.topicConfigs(
                                            image, image.topics().getTopic(id).name()),
                                    HiddenStretch.of(image.configs(), id)));
        }
    }

    /// Where the writer has gone back to, in one partition.
    ///
    /// @param epoch see [MountRewind#writerEpoch]
    public record WentBack(int partition, long endOffset, int epoch) {}

    MountChanges(Controller controller, TopicPlans plans, InstantSource clock) {
        this.clock = clock;
        this.controller = controller;
        this.plans = plans;
    }

    /// Creates the topic and its rows in one batch.
    public CompletableFuture<ApiError> create(String name, Mount mount) {
        return errorOf(
                controller.changeTopics(
                        image -> {
                            ApiError older = Capabilities.MOUNTS.checkCluster(image);
                            if (older.isFailure()) {
                                return refused(name, older);
                            }
                            Plan<List<TopicResult>> topic =
                                    plans.create(
                                            image,
                                            List.of(
                                                    new NewTopic(
                                                            name,
                                                            mount.places().size(),
                                                            (short) -1,
                                                            Map.of(),
                                                            Map.of())),
                                            false);
                            return withRows(image, topic, mount, List.of());
                        },
                        List.of(name)));
    }

    /// Changes a mount, unless something else has changed it meanwhile.
    public CompletableFuture<ApiError> replace(
            TopicImage topic, Mount before, Mount after, List<WentBack> back) {
        return errorOf(
                controller.changeTopics(
                        image ->
                                Mount.of(image, topic.id()).equals(Optional.of(before))
                                        ? withRows(
                                                image,
                                                plans.grow(image, topic, after.places().size()),
                                                after,
                                                rewinds(image, topic, after, back))
                                        : refused(
                                                topic.name(),
                                                new ApiError(
                                                        Errors.INVALID_REQUEST,
                                                        "the mount has changed meanwhile: topic="
                                                                + topic.name()
                                                                + "; try again")),
                        List.of(topic.name())));
    }

    /// No record is deleted, so `delete.topic.enable` does not apply.
    public CompletableFuture<ApiError> remove(TopicImage topic) {
        return errorOf(
                controller.deleteTopics(
                        List.of(new TopicToDelete.ById(topic.id())), REMOVE_LIMIT_MS));
    }

    /// The metadata may lack a shard's last elections, but they are fewer than the step of a shift.
    private List<MountRewind> rewinds(
            MetadataImage image, TopicImage topic, Mount after, List<WentBack> back) {
        ShardTable shards = ShardTable.of(image.configs());
        List<MountRewind> rewinds = new ArrayList<>();
        for (WentBack each : back) {
            PartitionRegistration own =
                    Objects.requireNonNull(topic.partitions().get(each.partition()));
            long term =
                    shards.row(ShardDirectories.shardOf(own.directories[0]).orElseThrow())
                            .map(ShardRow::term)
                            .orElse(0L);
            rewinds.add(
                    new MountRewind(
                            new PartitionId(topic.id(), each.partition()),
                            each.endOffset(),
                            each.epoch(),
                            Math.toIntExact(
                                    own.leaderEpoch
                                            + term
                                            + after.places().get(each.partition()).epochShift()),
                            clock.millis()));
        }
        return rewinds;
    }

    private static Plan<List<TopicResult>> withRows(
            MetadataImage image,
            Plan<List<TopicResult>> plan,
            Mount mount,
            List<MountRewind> rewinds) {
        TopicResult topic = plan.result().getFirst();
        if (!topic.ok()) {
            return plan;
        }
        List<ApiMessageAndVersion> records = new ArrayList<>(plan.records());
        records.add(mount.row().record(topic.id()));
        rewinds.forEach(rewind -> records.add(rewind.record()));
        for (int number = 0; number < mount.places().size(); number++) {
            PartitionId id = new PartitionId(topic.id(), number);
            MountPlace place = mount.places().get(number);
            if (!MountPlace.of(image.configs(), id).equals(Optional.of(place))) {
                records.add(place.record(id));
            }
        }
        mount.configs()
                .forEach((key, value) ->
                        records.add(
                                Records.config(
                                        ConfigResource.Type.TOPIC.id(), topic.name(), key, value)));
        List<HiddenStretch> known = HiddenStretch.of(image.configs(), topic.id());
        List<HiddenStretch> wanted =
                mount.hidden().stream()
                        .map(stretch -> stretch.inTopic(topic.id(), _ -> Long.MAX_VALUE))
                        .toList();
        if (!known.equals(wanted)) {
            records.addAll(HiddenStretch.forgotten(known));
            records.addAll(HiddenStretch.records(wanted));
        }
        return new Plan<>(records, plan.result());
    }

    private static Plan<List<TopicResult>> refused(String name, ApiError error) {
        return new Plan<>(List.of(), List.of(TopicResult.failed(name, error)));
    }

    private static CompletableFuture<ApiError> errorOf(
            CompletableFuture<List<TopicResult>> change) {
        return change.thenApply(results -> results.getFirst().error());
    }
}
