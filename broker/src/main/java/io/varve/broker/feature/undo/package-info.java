// SPDX-License-Identifier: Apache-2.0
/// The undos that leave a topic in its place, on the broker that was asked (decision 0081).
@NullMarked
package io.varve.broker.feature.undo;

import org.jspecify.annotations.NullMarked;
