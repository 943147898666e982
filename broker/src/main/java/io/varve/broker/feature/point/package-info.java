// SPDX-License-Identifier: Apache-2.0
/// Makes, lists and expires restore points.
@NullMarked
package io.varve.broker.feature.point;

import org.jspecify.annotations.NullMarked;
