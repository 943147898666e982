// SPDX-License-Identifier: Apache-2.0
/// What retention would delete of restored topics, and the guards against that.
@NullMarked
package io.varve.recovery.retention;

import org.jspecify.annotations.NullMarked;
