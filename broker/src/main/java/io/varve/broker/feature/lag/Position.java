// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import io.varve.manifest.PartitionId;

/// The offset at which a group goes on in a partition.
record Position(PartitionId partition, long offset) {}
