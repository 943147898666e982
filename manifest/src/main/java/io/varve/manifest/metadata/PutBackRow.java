// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// Notes in the metadata that a topic may borrow objects that it once owned, so that the controller
/// looks after their hold (docs/formats/put-back-v1.md). Stateless.
public final class PutBackRow {
    private static final ConfigRows ROWS = new ConfigRows("put-back");

    private PutBackRow() {}

    public static boolean isIn(ConfigurationsImage configs, Uuid topicId) {
        return ROWS.in(configs).containsKey(topicId.toString());
    }

    public static boolean isAnyIn(ConfigurationsImage configs) {
        return !ROWS.in(configs).isEmpty();
    }

    public static ApiMessageAndVersion record(Uuid topicId) {
        return ROWS.record(topicId.toString(), "true");
    }

    /// The records that make the metadata forget a topic's row; none when it has none.
    public static List<ApiMessageAndVersion> forgotten(ConfigurationsImage configs, Uuid topicId) {
        return isIn(configs, topicId) ? List.of(ROWS.record(topicId.toString(), null)) : List.of();
    }
}
