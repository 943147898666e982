// SPDX-License-Identifier: Apache-2.0
/// From a snapshot to a plan, and from a plan to the next generation of the cluster.
@NullMarked
package io.varve.recovery.restore;

import org.jspecify.annotations.NullMarked;
