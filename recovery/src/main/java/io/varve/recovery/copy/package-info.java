// SPDX-License-Identifier: Apache-2.0
/// Copies a cluster's bucket into another, and keeps the copy up to date.
@NullMarked
package io.varve.recovery.copy;

import org.jspecify.annotations.NullMarked;
