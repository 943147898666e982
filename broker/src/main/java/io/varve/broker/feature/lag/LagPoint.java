// SPDX-License-Identifier: Apache-2.0
package io.varve.broker.feature.lag;

import org.jspecify.annotations.Nullable;

/// A group's lag at a past time; null where it was not known.
public record LagPoint(String time, @Nullable Long records, @Nullable Long timeMs) {}
