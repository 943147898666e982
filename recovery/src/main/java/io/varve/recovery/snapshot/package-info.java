// SPDX-License-Identifier: Apache-2.0
/// A cluster as its bucket has it at one moment. The entry is `BucketSnapshot`.
@NullMarked
package io.varve.recovery.snapshot;

import org.jspecify.annotations.NullMarked;
