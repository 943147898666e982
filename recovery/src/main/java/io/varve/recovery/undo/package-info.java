// SPDX-License-Identifier: Apache-2.0
/// Plans the undos that leave a topic in its place: deleted records are put back, a stretch of time
/// is left out, and keys get earlier values (decision 0081). Writes nothing.
@NullMarked
package io.varve.recovery.undo;

import org.jspecify.annotations.NullMarked;
