// SPDX-License-Identifier: Apache-2.0
package io.varve.manifest.metadata;

import java.util.List;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.ConfigurationsImage;
import org.apache.kafka.server.common.ApiMessageAndVersion;

/// When a restored cluster began to serve its group offsets. The time in which the bucket lay
/// unused does not count towards `offsets.retention.minutes`. Stateless.
public final class RestoredOffsets {
    private static final ConfigRows ROWS = new ConfigRows("restored-group-offsets");
    private static final String OPENED = "opened";

    private RestoredOffsets() {}

    /// The record that a restore writes.
    public static ApiMessageAndVersion unopened() {
        return ROWS.record(OPENED, "");
    }

    /// The records that note the time, when that is still to do.
    public static List<ApiMessageAndVersion> opening(ConfigurationsImage configs, long nowMs) {
        return "".equals(ROWS.in(configs).get(OPENED))
                ? List.of(ROWS.record(OPENED, String.valueOf(nowMs)))
                : List.of();
    }

    /// Whether the cluster has run for too short a time since its restore for any offset to expire.
    public static boolean areKept(ConfigurationsImage configs, long retentionMs, long nowMs) {
        String opened = ROWS.in(configs).get(OPENED);
        return opened != null && (opened.isEmpty() || nowMs - Long.parseLong(opened) < retentionMs);
    }

    public static boolean isRecord(ConfigRecord record) {
        return ROWS.has(record);
    }
}
