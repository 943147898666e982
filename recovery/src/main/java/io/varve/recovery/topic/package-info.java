// SPDX-License-Identifier: Apache-2.0
/// Brings single topics back into a running cluster.
@NullMarked
package io.varve.recovery.topic;

import org.jspecify.annotations.NullMarked;
