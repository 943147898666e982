// SPDX-License-Identifier: Apache-2.0
/// Rebuilds a shard that has lost its majority.
@NullMarked
package io.varve.broker.feature.rebuild;

import org.jspecify.annotations.NullMarked;
