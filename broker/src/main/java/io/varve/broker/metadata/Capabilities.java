// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import io.varve.broker.config.TopicConfigs;
import io.varve.broker.metadata.Capability.Use;
import io.varve.manifest.metadata.HiddenStretch;
import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.MountRow;
import io.varve.manifest.metadata.PutBackRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;

/// The capabilities whose rows the controller itself keeps. A service names its own. Stateless.
public final class Capabilities {
    /// An older broker would ignore the key, and answer at once.
    public static final Capability ARCHIVE_BEFORE_ACK =
            new Capability(
                    "varve.archive.before.ack",
                    "archive.before.ack",
                    image ->
                            image.topics().topicsByName().keySet().stream()
                                    .filter(topic ->
                                            TopicConfigs.archivesBeforeAck(
                                                    ClusterMetadata.topicConfigs(image, topic)))
                                    .findFirst()
                                    .map(topic ->
                                            new Use(
                                                    "it would ignore archive.before.ack",
                                                    ", or remove the key",
                                                    ", topic=" + topic)));

    /// Journals may name direct segments. The release that brought this also reads borrowed rows.
    public static final Capability PACKS_2 = new Capability("varve.pack.v2", "direct segments");

    /// An older broker would let producers write into linked topics.
    public static final Capability LINKS =
            new Capability(
                    "varve.links",
                    "links",
                    image ->
                            Stream.concat(
                                            LinkRow.names(image.configs()).stream(),
                                            LinkedTopic.all(image.configs()).values().stream()
                                                    .map(LinkedTopic::link))
                                    .findFirst()
                                    .map(link ->
                                            new Use(
                                                    "it knows no links",
                                                    ", or delete the link",
                                                    ", link=" + link)));

    public static final Capability MOUNTS =
            new Capability(
                    "varve.mounts",
                    "mounts",
                    image ->
                            MountRow.all(image.configs()).isEmpty()
                                    ? Optional.empty()
                                    : Optional.of(
                                            new Use(
                                                    "it knows no mounts",
                                                    ", or unmount all topics",
                                                    "")));

    public static final Capability RECORD_UNDO =
            new Capability(
                    "varve.record.undo",
                    "undo of records",
                    image ->
                            HiddenStretch.rowsIn(image.configs()).isEmpty()
                                            && !PutBackRow.isAnyIn(image.configs())
                                    ? Optional.empty()
                                    : Optional.of(
                                            new Use("records were put back or left out", "", "")));

    /// The controller notes this one for every broker that it registers.
    static final Capability MOVES = new Capability("varve.partition.moves", "moves of partitions");

    public static final List<Capability> ALL =
            List.of(ARCHIVE_BEFORE_ACK, PACKS_2, LINKS, MOUNTS, RECORD_UNDO);

    private Capabilities() {}

    /// Tells whether a topic may have these configs.
    static ApiError checkTopic(MetadataImage image, Map<String, String> configs) {
        List<Integer> older =
                TopicConfigs.archivesBeforeAck(configs)
                        ? ARCHIVE_BEFORE_ACK.lackedBy(image)
                        : List.of();
        return older.isEmpty()
                ? ApiError.NONE
                : new ApiError(
                        Errors.INVALID_CONFIG,
                        "archive.before.ack would be ignored by brokers of an older version; upgrade them, or remove those that are gone: brokers="
                                + older);
    }
}
