// SPDX-License-Identifier: Apache-2.0
/// Tells the state of the broker and the cluster, and takes the commands that steer them.
@NullMarked
package io.varve.broker.feature.status;

import org.jspecify.annotations.NullMarked;
