// SPDX-License-Identifier: Apache-2.0
/// Compares a running cluster with what its restore promised.
@NullMarked
package io.varve.recovery.verify;

import org.jspecify.annotations.NullMarked;
