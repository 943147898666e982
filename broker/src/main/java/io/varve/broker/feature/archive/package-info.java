// SPDX-License-Identifier: Apache-2.0
/// Tells which topics are paused, and what the last audit of the bucket found.
@NullMarked
package io.varve.broker.feature.archive;

import org.jspecify.annotations.NullMarked;
