// SPDX-License-Identifier: Apache-2.0
/// Keeps the copy of the bucket in `archive.copy.bucket`.
@NullMarked
package io.varve.broker.feature.copy;

import org.jspecify.annotations.NullMarked;
