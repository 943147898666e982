// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.mount;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one broker knows of a mount: of the partitions that it leads, and as the controller of the
/// writer's metadata.
///
/// @param staleMs time since it last read all that in the writer's bucket
public record MountReport(
        String topic,
        long staleMs,
        @Nullable String writerSeenAt,
        List<MountStatus.Partition> readable,
        List<String> problems,
        List<String> notes) {}
