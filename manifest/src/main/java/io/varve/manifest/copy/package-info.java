// SPDX-License-Identifier: Apache-2.0
/// The state of a bucket that is a copy of another, and how its readers see it.
@NullMarked
package io.varve.manifest.copy;

import org.jspecify.annotations.NullMarked;
