// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.manifest.metadata.LinkRow;
import io.varve.manifest.metadata.LinkedTopic;
import io.varve.manifest.metadata.RestoredRow;
import io.varve.manifest.state.PartitionState.ManifestRef;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Makes the metadata of a linked topic whose link is paused, for tests that append in its place.
public final class LinkedRows {
    public static final int BASE_EPOCH = 65_536 + (1 << 24);

    private static final LinkRow LINK =
            new LinkRow(
                    "prod",
                    new LinkRow.Source("127.0.0.1:1", "source", Map.of(), Optional.empty()),
                    new LinkRow.Options(List.of(), List.of(), false, false, Map.of()),
                    true,
                    false);

    private LinkedRows() {}

    /// With one partition.
    public static void create(
            Controller controller,
            int generation,
            String name,
            Uuid id,
            int replicas,
            Map<String, String> configs) {
        RestoredRow empty = new RestoredRow(BASE_EPOCH, 0, 0, ManifestRef.NONE, List.of());
        TopicToRestore topic =
                new TopicToRestore(
                        name,
                        id,
                        generation,
                        (short) replicas,
                        configs,
                        List.of(empty),
                        Optional.empty());
        assertThat(controller.restores().restoreTopic(topic, false).join().error())
                .isEqualTo(ApiError.NONE);
        change(controller, image -> LINK.records(image.configs()));
        set(controller, name, id, LinkedTopic.State.FOLLOWING);
    }

    public static void set(Controller controller, String name, Uuid id, LinkedTopic.State state) {
        change(
                controller,
                _ ->
                        List.of(
                                new LinkedTopic(
                                                "prod",
                                                name,
                                                Uuid.ZERO_UUID,
                                                state,
                                                "",
                                                Map.of(),
                                                Set.of())
                                        .record(id)));
    }

    public static void promote(Controller controller, Uuid id) {
        change(controller, image -> LinkedTopic.forgotten(image.configs(), id));
    }

    private static void change(
            Controller controller, Function<MetadataImage, List<ApiMessageAndVersion>> records) {
        assertThat(
                        controller
                                .change(
                                        image -> new Plan<>(records.apply(image), ApiError.NONE),
                                        Function.identity())
                                .join())
                .isEqualTo(ApiError.NONE);
    }
}
