// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import java.time.Duration;
import java.util.List;

/// The groups of this broker at one time. Immutable.
///
/// @param loaded false while the coordinator loads: there are no groups in it then
/// @param size groups and their partitions
record LagSample(
        long timeMs,
        CoordinatedGroups.Led led,
        boolean loaded,
        List<SampledGroup> groups,
        int size,
        Duration took) {}
