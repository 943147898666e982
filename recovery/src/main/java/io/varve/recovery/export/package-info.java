// SPDX-License-Identifier: Apache-2.0
/// The committed records and the group offsets of topics, read from a bucket for an export.
@NullMarked
package io.varve.recovery.export;

import org.jspecify.annotations.NullMarked;
