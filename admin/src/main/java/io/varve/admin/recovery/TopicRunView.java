// SPDX-License-Identifier: Apache-2.0
package io.varve.admin.recovery;

import io.varve.admin.recovery.PlanView.Found;
import io.varve.broker.feature.restore.TopicRestoreView.Topic;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a restore of topics did, as it is printed.
///
/// @param clusterId, generation of the cluster that has them now
/// @param cut null for the newest state
/// @param copied whether records were copied; otherwise the topics borrow them
/// @param seconds from the start of the command until all was done
/// @param lost nothing: a run refuses when something is
public record TopicRunView(
        String clusterId,
        int generation,
        @Nullable CutView cut,
        boolean copied,
        List<Topic> topics,
        List<Group> groups,
        double seconds,
        List<Found> lost,
        List<Found> notes) {

    /// @param offsets how many it was to get
    /// @param set false when it has members, and a coordinator of an earlier version
    public record Group(String group, int offsets, boolean set) {}
}
