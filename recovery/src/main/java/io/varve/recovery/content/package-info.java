// SPDX-License-Identifier: Apache-2.0
/// The records of partitions as the bucket holds them, and the reading of them in order.
@NullMarked
package io.varve.recovery.content;

import org.jspecify.annotations.NullMarked;
