// SPDX-License-Identifier: Apache-2.0
/// Runs rehearsals of a restore beside the broker, by schedule or on request.
@NullMarked
package io.varve.broker.feature.rehearsal;

import org.jspecify.annotations.NullMarked;
