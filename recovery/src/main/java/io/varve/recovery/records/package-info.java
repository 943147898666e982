// SPDX-License-Identifier: Apache-2.0
/// Reads the committed records of a range of offsets from the bucket.
@NullMarked
package io.varve.recovery.records;

import org.jspecify.annotations.NullMarked;
