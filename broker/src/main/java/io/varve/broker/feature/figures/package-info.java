// SPDX-License-Identifier: Apache-2.0
/// Tells the rates and sizes of topics.
@NullMarked
package io.varve.broker.feature.figures;

import org.jspecify.annotations.NullMarked;
